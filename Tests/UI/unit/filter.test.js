// The filter language.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { parseFilter } from "../../../Sources/CWebUI/ui/js/filter/parse.js";
import { compileRegex } from "../../../Sources/CWebUI/ui/js/filter/regex.js";
import { suggest } from "../../../Sources/CWebUI/ui/js/filter/suggest.js";
import { applyFilter, unfinishedTerms, writeFilter } from "../../../Sources/CWebUI/ui/js/filter/terms.js";
import { makeAlert, makeSilence, NOON } from "./samples.js";

const alerts = [
  makeAlert({ host: "db1", severity: "critical" }),
  makeAlert({ host: "db2" }, [makeSilence("host=db2")]),
  makeAlert({ host: "web" }, [], { inhibitedBy: ["f00"] }),
];

/** @param {Term[]} terms */
const hosts = (terms) =>
  applyFilter(alerts, terms, NOON)
    .map(({ labels }) => labels.host)
    .join(" ");

for (const [filter, expected] of Object.entries({
  "host = db1": "db1",
  "host!=db1 full": "db2 web",
  "host=~db": "",
  "host!~db.": "web",
  'severity=""': "db2 web",
  'constructor=""': "db1 db2 web",
  'ALERTS{host=~"db\\d{1,2}"}': "db1 db2",
  '"is full" -db': "web",
  "@severity=critical": "db1",
  "@state=suppressed": "db2 web",
  "@receiver!=chat": "",
  "@age>59m @age<1.5h": "db1 db2 web",
  "@age>1h": "",
  "@inhibited_by=f00": "web",
  "@author=oncall": "db2",
  "@comment=planned": "db2",
  "@fingerprint=web": "web",
})) {
  test(`${filter} finds "${expected}"`, () => deepEqual(hosts(parseFilter(filter)), expected));
}

for (const [filter, error] of Object.entries({
  "a=~(": "not a regular expression at position 4",
  "a!~b(?i)c": "the browser cannot run the pattern at position 4",
  'a="b': "a quote is not closed at position 3",
  "a==b": "unexpected = at position 3",
  "=b": "a label name is missing at position 1",
  "a>1": "expected =, !=, =~ or !~ at position 2",
  "@age>soon": "not a duration at position 6",
  "@other=1": "unknown field at position 1",
  "@state=on": "unknown state at position 8",
  '{a="b"': "unexpected { at position 1",
})) {
  test(`${filter} is refused, finds nothing, and stays in the link`, () => {
    const terms = parseFilter(filter);
    deepEqual([terms[0].error, hosts(terms), writeFilter(terms).flatMap(parseFilter)], [error, "", terms]);
  });
}

test("a value that is still being typed is a prefix", () =>
  deepEqual(hosts(unfinishedTerms("host=d")), "db1 db2"));

test("a silence is found by the values it asks for and by its own matchers", () => {
  const silences = [makeSilence("a=1 b=~x|y")];
  deepEqual(
    ["a=~1|2", "b=~x|y", "a=2"].map((text) => applyFilter(silences, parseFilter(text), NOON).length),
    [1, 1, 0],
  );
});

test("regular expressions have the server's syntax", () => {
  const matching = {
    "(?i)DB": "db",
    "(?P<n>a)": "a",
    "[[:digit:]]+": "12",
    "\\pL\\p{Greek}": "äλ",
    "\\Qa.b\\E": "a.b",
    "\\Aa\\-b\\z": "a-b",
    ".": "😀",
  };
  for (const [pattern, value] of Object.entries(matching))
    deepEqual(compileRegex(pattern)?.test(value), true, pattern);
  for (const pattern of ["(?=a)", "(a)\\1", "a)(b"]) deepEqual(compileRegex(pattern), null, pattern);
});

test("suggestions go from names over operators to values", () => {
  deepEqual(
    ["ho", "host", "host!=D"].map((typed) => suggest(typed, alerts).map(({ text }) => text)),
    [
      ["host=", "@author="],
      ["host=", "host!=", "host=~", "host!~"],
      ["host!=db1", "host!=db2"],
    ],
  );
});
