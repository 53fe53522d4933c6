// Durations, times, links and exported text.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { adjustClock, now } from "../../../Sources/CWebUI/ui/js/data/clock.js";
import { endPresets } from "../../../Sources/CWebUI/ui/js/model/silence-draft.js";
import { Calendar, isoTime } from "../../../Sources/CWebUI/ui/js/text/calendar.js";
import {
  DAY,
  formatDuration,
  formatTypedDuration,
  HOUR,
  MINUTE,
  parseDuration,
  WEEK,
} from "../../../Sources/CWebUI/ui/js/text/duration.js";
import {
  alertAsMarkdown,
  prometheusSection,
  shellCommand,
  silenceAsCommand,
} from "../../../Sources/CWebUI/ui/js/text/export.js";
import { findLinks } from "../../../Sources/CWebUI/ui/js/text/links.js";
import { isolateText, shortenMiddle } from "../../../Sources/CWebUI/ui/js/text/words.js";
import examples from "../../Vectors/pages/urls.json" with { type: "json" };
import { makeAlert, makeSilence, NOON } from "./samples.js";

const berlin = new Calendar("Europe/Berlin", false, () => NOON);

test("durations are read as Alertmanager's form reads them", () => {
  deepEqual(["1.5h", "30m 1d", "1 w", "5", "1h x", "", "9999999w"].map(parseDuration), [
    90 * MINUTE,
    DAY + 30 * MINUTE,
    WEEK,
    NaN,
    NaN,
    NaN,
    NaN,
  ]);
});

test("durations are shown in at most two units", () => {
  deepEqual(
    [-5, 59_900, 185 * MINUTE, 52 * HOUR].map((one) => formatDuration(one).replaceAll("\u00a0", "")),
    ["0s", "1min", "3h 5min", "2d 4h"],
  );
});

test("a typed duration is never rounded", () => {
  deepEqual(
    ["10m", "90m", "0s", "90s", "10h30m", "500ms", "1y", "soon"].map((one) =>
      formatTypedDuration(one).replaceAll("\u00a0", " "),
    ),
    ["10 min", "1 h 30 min", "0 s", "90s", "10h30m", "500ms", "1y", "soon"],
  );
});

test("until Monday 9:00 keeps its local time across a change of clocks", () => {
  deepEqual(
    endPresets(berlin)
      .slice(4, 6)
      .map(([end]) => isoTime(Number(end))),
    ["2026-03-28T08:00:00.000Z", "2026-03-30T07:00:00.000Z"],
  );
});

test("until Monday 9:00 is today early on a Monday, and next week from then on", () => {
  const ends = ["01:30", "09:00"].map((time) => {
    const monday = new Calendar("UTC", false, () => Date.parse(`2026-03-23T${time}:00Z`));
    return isoTime(Number(endPresets(monday)[5][0]));
  });
  deepEqual(ends, ["2026-03-23T09:00:00.000Z", "2026-03-30T09:00:00.000Z"]);
});

test("a skipped hour moves forward, and of a repeated one the first counts", () => {
  deepEqual(
    ["2026-03-29T02:30", "2026-10-25T02:30"].map((text) => isoTime(berlin.fromField(text))),
    ["2026-03-29T01:30:00.000Z", "2026-10-25T00:30:00.000Z"],
  );
});

test("a moment names its day unless that is today", () => {
  deepEqual(
    [0, 2, -9].map((days) => berlin.moment(NOON + days * DAY)),
    ["13:00", "Sun 14:00", "2026-03-18 13:00"],
  );
  deepEqual(new Calendar("Asia/Kolkata", true).clock(NOON), "5:30\u00a0pm");
});

test("the end of a period names its day unless it is that of the start", () => {
  deepEqual(
    [HOUR, 27 * HOUR].map((length) => berlin.span({ from: NOON - DAY, to: NOON - DAY + length })),
    ["Thu 13:00 to 14:00", "Thu 13:00 to today 16:00"],
  );
});

test("the week begins on the chosen day", () => {
  deepEqual(
    ["monday", "saturday"].map((day) => berlin.day(berlin.startOfWeek(NOON, day))),
    ["Mon 23", "Sat 21"],
  );
});

test("only web addresses and tickets become links", () => {
  const text = "(https://a.example/OPS-1), OPS-2 javascript:x";
  const pieces = findLinks(text, [
    { pattern: "OPS-(\\d+)", url: "https://t.example/$1" },
    { pattern: "java.*", url: "$0" },
  ]);
  deepEqual(
    pieces.flatMap(({ url }) => url ?? []),
    ["https://a.example/OPS-1", "https://t.example/2"],
  );
  deepEqual(pieces.map((piece) => piece.text).join(""), text);
});

test("a URL ends where the server's examples say", () => {
  const found = (/** @type {string} */ text) => findLinks(text, []).flatMap(({ url }) => url ?? []);
  for (const url of examples.urls)
    for (const sentence of examples.sentences) deepEqual(found(sentence.split("URL").join(url)), [url]);
  for (const { text, urls } of examples.others) deepEqual(found(text), urls);
});

test("text stays text in a shell and in Markdown", () => {
  deepEqual(shellCommand(["a=b", "it's $HOME", ""]), "a=b 'it'\\''s $HOME' ''");
  deepEqual(
    alertAsMarkdown(makeAlert({ alertname: "[a]\n<b>" }), "u").split("\n")[0],
    "**[\\[a\\] \\<b\\>](u)**: Disk is Full",
  );
});

test("a command makes the same kind of silence", () => {
  /** @param {Labels} annotations */
  const command = (annotations) =>
    silenceAsCommand(makeSilence("a=1", { annotations }), "u").replace(/ --author.*1h30m/, "");
  deepEqual(
    [
      command({ amserver_ack: "true" }),
      command({ amserver_repeat: "mon,tue UTC", amserver_matched: "true" }),
    ],
    [
      `amtool --alertmanager.url=u ack 'a="1"'`,
      `amtool --alertmanager.url=u silence add '--annotation=amserver_repeat="mon,tue UTC"' 'a="1"'`,
    ],
  );
});

test("a slow answer is not taken for a wrong clock", () => {
  const offsets = [-1, 1, 4].map((days) => {
    adjustClock(isoTime(NOON + days * DAY), { from: NOON, to: NOON + 3 * DAY });
    return Math.round((now() - Date.now()) / DAY) || 0;
  });
  deepEqual(offsets, [-1, 0, 1]);
});

test("the lines for Prometheus have the scheme, the port and the prefix of the page", () => {
  const endOf = (/** @type {string} */ url) => prometheusSection(url).split("targets: ")[1];
  deepEqual(endOf("http://[::1]:9093/"), "['[::1]:9093']\n");
  deepEqual(
    endOf("https://example.com/alerts/"),
    "['example.com:443']\n      scheme: https\n      path_prefix: /alerts/\n",
  );
});

test("only right-to-left text is isolated, and its own controls cannot end that", () => {
  deepEqual(["eu-1", "Prüfer 当番", "", "תורן", "مناوب 2", "a\u2069\u202eb", "\u2069תורן"].map(isolateText), [
    "eu-1",
    "Prüfer 当番",
    "",
    "\u2068תורן\u2069",
    "\u2068مناوب 2\u2069",
    "ab",
    "\u2068תורן\u2069",
  ]);
});

test("only a text over the limit loses its middle", () => {
  deepEqual(
    ["abcdef", "😀".repeat(6), "abcdefg"].map((text) => shortenMiddle(text, 6)),
    ["abcdef", "😀".repeat(6), "ab…efg"],
  );
});
