// Links to Alertmanager's interface, as they are found in notifications, runbooks and bookmarks.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { writeFilter, writeTerm } from "../../../Sources/CWebUI/ui/js/filter/terms.js";
import { parseAddress, termsOfQuery, withQuery } from "../../../Sources/CWebUI/ui/js/model/address.js";
import { groupingOfQuery, statesOfQuery } from "../../../Sources/CWebUI/ui/js/model/alert-query.js";

const X = 'alertname="X"';

/** A link, then its page, filter and states if they are not "alerts", none and "firing". */
const LINKS = [
  [""],
  ["#"],
  ["#/"],
  ["#/alerts"],
  ["#/alerts/"],
  ["#/alerts?unknown=1"],
  ["#/alerts?silenced"],
  ["#/alerts?filter=%7B%7D"],
  ["#/alerts?receiver="],
  ["#/silences", "silences"],
  ["#/silences/", "silences"],
  ["#/silences/new", "silenceForm"],
  ["#/silences/7", "silence 7"],
  ["#/silences/7/edit/", "silenceForm 7"],
  ["#/alert/ab12", "alerts ab12"],
  ["#/status", "status"],
  ["#/settings", "settings"],
  ["#/other", "unknown"],
  ["#/silences?filter=%7Balertname%3D%22X%22%7D", "silences", X],
  ["#/silences/new?filter=%7Balertname%3D%22X%22%7D&comment=a+b", "silenceForm", X],
  ["#/alerts?silenced=false&inhibited=false&active=true&filter=%7Balertname%3D%22X%22%7D", "alerts", X],
  ...[
    "%7Balertname%3DX%7D",
    "alertname%3D%22X%22",
    "%7Balertname%3D%22X%22%2C%7D",
    "{alertname='X'}",
    '{alertname="X"}',
    "{alertname=%22X%22}",
    "{alertname=&quot;X&quot;}",
    "{alertname=&amp;quot;X&amp;quot;}",
    "%7Balertname%3D%26quot%3BX%26quot%3B%7D",
    '{"alertname"="X"}',
    "%257Balertname%253D%2522X%2522%257D",
    '{alertname=\\"X\\"}',
    '{alertname="X"}&utm_source=mail',
  ].map((filter) => [`#/alerts?filter=${filter}`, "alerts", X]),
  ["#/alerts?filter=%7Ba%3D%221%22,+b%3D%222%22%7D", "alerts", 'a="1" b="2"'],
  ["#/alerts?filter=a=1&filter=b=2", "alerts", 'a="1" b="2"'],
  ['#/alerts?filter={utf8%20n%C3%A4me="ü"}', "alerts", '"utf8 näme"="ü"'],
  ['#/alerts?filter={url="/?a=1&b=2"}&muted=1', "alerts", 'url="/?a=1&b=2"', "firing muted"],
  ['#/alerts?filter={a=~".+",+b="100%"}', "alerts", 'a=~".+" b="100%"'],
  ['#/alerts?filter={a="1', "alerts", "invalid"],
  ["#/alerts?receiver=team+a%2Fb", "receiver", '@receiver="team a/b"'],
  ["#/alerts?receiver=team%5C-a%5C.b", "receiver", "@receiver=team-a.b"],
  ["#/alerts?receiver=a%2Bb", "receiver", '@receiver=~"a+b|a\\\\+b"'],
  ["#/alerts?receiver=a&utm_source=mail", "receiver", "@receiver=a"],
  ["#/alerts?receiver=a&silenced=false", "alerts", "@receiver=a"],
  ["#/alerts?filter=%40receiver%3D%22db.eu%22", "alerts", "@receiver=db.eu"],
  [
    "#/alerts?filter=%40receiver%3D%22a%2C+%5C%22b%5C%22+%26+%28c%5C%5Cd%29%22",
    "alerts",
    String.raw`@receiver="a, \"b\" & (c\\d)"`,
  ],
  ["#/alerts?receiver=team.*", "alerts", '@receiver=~"team.*"'],
  ["#/alerts?receiver=[", "alerts", "invalid"],
  ["#/alerts?silenced=yes&amp;inhibited=FALSE", "alerts", "", "firing silenced"],
  ["#/alerts?active=false&muted=true&muted=false", "alerts", "", "muted"],
  ["#/alerts?filter=@state=muted", "alerts", "@state=muted", "firing silenced inhibited muted"],
];

for (const [link, page = "alerts", filter = "", states = "firing"] of LINKS) {
  test(`the link "${link}" is understood`, () => {
    const read = parseAddress(link);
    const terms = termsOfQuery(read.query).map((term) => (term.error ? "invalid" : writeTerm(term)));
    deepEqual(
      [`${read.page} ${read.id}`.trim(), terms.join(" "), statesOfQuery(read.query).join(" ")],
      [page, filter, states],
    );
  });
}

test("group counts only together with customGrouping", () => {
  const queries = ["group=a", "customGrouping=", "customGrouping=1&group=a,b", "customGrouping=1&group="];
  deepEqual(
    queries.map((query) => groupingOfQuery(parseAddress(`#/alerts?${query}`).query)),
    [null, ["alertname"], ["a", "b"], []],
  );
});

test("any name and value survive a link that the interface writes", () => {
  const pieces = [
    '"',
    "'",
    "\\",
    ",",
    "}",
    "{",
    " ",
    "\n",
    "+",
    "&quot;",
    "&muted=",
    "%22",
    "=~",
    "@",
    "-",
    "😀",
  ];
  for (const text of pieces.flatMap((first) => pieces.map((second) => first + second))) {
    /** @type {Term[]} */
    const terms = [
      { kind: "label", name: text, operator: "=", value: text },
      { kind: "text", name: "", operator: "=", value: text },
      { kind: "field", name: "author", operator: "!=", value: text },
    ];
    const { query } = parseAddress(withQuery("#/alerts", { filter: writeFilter(terms), sort: "age" }));
    deepEqual([termsOfQuery(query), query.get("sort")], [terms, "age"]);
  }
});
