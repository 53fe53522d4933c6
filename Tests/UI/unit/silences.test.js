// Selectors, the silence form's rules, and imports.

import { deepEqual, throws } from "node:assert/strict";
import { test } from "node:test";
import { labelsTest } from "../../../Sources/CWebUI/ui/js/filter/matcher.js";
import { parseFilter } from "../../../Sources/CWebUI/ui/js/filter/parse.js";
import { parseAddress } from "../../../Sources/CWebUI/ui/js/model/address.js";
import { parseLabels } from "../../../Sources/CWebUI/ui/js/model/routes.js";
import { exactSelectors } from "../../../Sources/CWebUI/ui/js/model/selectors.js";
import { DEFAULT_SETTINGS, parseSettings } from "../../../Sources/CWebUI/ui/js/model/settings.js";
import { describeExpiry, parseSilences } from "../../../Sources/CWebUI/ui/js/model/silence.js";
import { SilenceDraft } from "../../../Sources/CWebUI/ui/js/model/silence-draft.js";
import { previewLocally, silenceWarnings } from "../../../Sources/CWebUI/ui/js/model/silence-preview.js";
import { describeReach } from "../../../Sources/CWebUI/ui/js/model/silence-reach.js";
import { scopesOf } from "../../../Sources/CWebUI/ui/js/model/silence-scope.js";
import { isoTime } from "../../../Sources/CWebUI/ui/js/text/calendar.js";
import { DAY, WEEK } from "../../../Sources/CWebUI/ui/js/text/duration.js";
import { makeAlert, makeSilence, NOON } from "./samples.js";

test("an acknowledgement with a list leaves out the other alerts", () => {
  const [listed, other] = ["00000000000000a1", "00000000000000b2"];
  /** @param {Labels} annotations */
  const leftOut = (annotations) =>
    [listed, other].filter((id) => makeSilence("a=b", { annotations }).leavesOut(id));
  deepEqual(leftOut({ amserver_ack: "true", amserver_ack_alerts: listed }), [other]);
  deepEqual(leftOut({ amserver_ack: "true" }), []);
  deepEqual(leftOut({ amserver_ack_alerts: listed }), []);
});

/** @param {string} query */
const draftOf = (query) =>
  SilenceDraft.fromLink(parseAddress(`#/?${query}&comment=c&createdBy=me`).query, DEFAULT_SETTINGS);

test("the selectors of any selection match it and nothing else", () => {
  const alerts = ["a=1 b=1", "a=1 b=2", "a=2 b=1", "a=2 b=2", "a=1", "a=1 b=1 c=1", "a=.", "d=1"].map(
    parseLabels,
  );
  for (let mask = 1; mask < 2 ** alerts.length; mask++) {
    const selected = alerts.filter((_, index) => mask & (1 << index));
    const tests = exactSelectors(
      selected,
      alerts.filter((alert) => !selected.includes(alert)),
    ).map(labelsTest);
    deepEqual(
      alerts.filter(({ labels }) => tests.some((matches) => matches(labels))),
      selected,
    );
  }
});

for (const [query, field] of Object.entries({
  "filter=": "matchers",
  "filter=a=1,word": "matchers",
  "filter=a=1,@age>1h": "matchers",
  "filter=a=1,b=~(": "matchers",
  "filter=a=1&duration=soon": "duration",
  "filter=a=1&start=soon": "start",
  "filter=a=1&end=soon": "end",
  "filter=a=1&start=%2B275760-09-13": "start",
  "filter=a=1&end=2020-01-01T00:00Z": "end",
})) {
  test(`a silence from ${query} cannot be saved`, () =>
    deepEqual(Object.keys(draftOf(query).problems(NOON)), [field]));
}

test("a silence starts when it is saved, without the matchers that are off", () => {
  const { startsAt, endsAt, matchers } = draftOf("filter=a=1&off=b=2&duration=1d").toApi(NOON);
  deepEqual([startsAt, endsAt, matchers.length], [isoTime(NOON), isoTime(NOON + DAY), 1]);
});

test("a start in the past is shown as now, unless it is kept", () => {
  const running = makeSilence("a=1");
  const repeating = draftOf("filter=a=1&start=2026-03-27T02:00Z");
  repeating.setAnnotation("amserver_repeat", "mon");
  deepEqual(
    [
      draftOf("filter=a=1&start=0027-01-09T02:00Z").effectiveStart(NOON),
      draftOf("filter=a=1&start=2026-03-28T12:00Z").effectiveStart(NOON),
      SilenceDraft.fromSilence(running, DEFAULT_SETTINGS).effectiveStart(NOON, running),
      repeating.effectiveStart(NOON),
    ],
    [null, NOON + DAY, running.startsAt, Date.parse("2026-03-27T02:00Z")],
  );
});

test("a running occurrence finds the next one also after its comment has changed", () => {
  const series = { startsAt: isoTime(NOON + DAY), annotations: { amserver_repeat: "sat" } };
  const next = makeSilence("a=1", series);
  deepEqual(
    [
      makeSilence("a=1", { comment: "Longer today" }),
      makeSilence("a=1", { comment: "Unrelated", createdBy: "other" }),
      makeSilence("a=2"),
    ].map((silence) => silence.isFollowedBy(next)),
    [true, false, false],
  );
});

test("an edit keeps what makes it the same silence", () => {
  const silence = makeSilence("b=1 a!~2", {
    annotations: { amserver_ack: "2026-03-27T11:00:00.123456789Z" },
  });
  const { status, updatedAt } = silence.raw;
  deepEqual(
    { ...SilenceDraft.fromSilence(silence, DEFAULT_SETTINGS).toApi(NOON), status, updatedAt },
    silence.raw,
  );
});

test("a broad, long or repeated silence is warned about", () => {
  const preview = previewLocally(parseFilter("a=1"), {
    alerts: [makeAlert({ a: "1", severity: "critical" })],
    silences: [makeSilence("a=1")],
  });
  deepEqual(
    silenceWarnings(preview, { duration: 2 * WEEK }, DEFAULT_SETTINGS).map(({ text }) => text),
    [
      "This matches every alert.",
      "Includes 1 critical alert.",
      "The same silence exists already.",
      "It lasts longer than a week.",
    ],
  );
});

test("expiry counts only alerts that nothing else suppresses", () => {
  const [one, other] = [makeSilence("a=1"), makeSilence("b=1")];
  const alerts = [
    makeAlert({ severity: "critical" }, [one]),
    makeAlert({}, [one, other]),
    makeAlert({}, [one], { mutedBy: ["night"] }),
    makeAlert({}),
  ];
  deepEqual(describeExpiry([one], alerts), "1 alert (1 critical) will notify pager and chat again.");
});

test("an import names what is wrong", () => {
  throws(() => parseSilences('\ufeff[{"matchers": []}]'), /Silence 1 has no "startsAt"/);
  throws(
    () => parseSettings('{"theme": "dark", "timeZone": "Mars", "views": [null], "x": 1}'),
    /: timeZone, views, x\./,
  );
});

test("a silence says its reach in a sentence", () => {
  const alerts = ["a", "b"].map((instance) => makeAlert({ alertname: "Disk", instance, team: "db" }));
  deepEqual(
    [
      describeReach(parseFilter("alertname=Disk instance=a team=db"), alerts.slice(0, 1)),
      describeReach(parseFilter("alertname=Disk team=db"), alerts.slice(0, 1)),
      describeReach(parseFilter("team!=web instance=~a|b"), alerts),
    ],
    [
      "Silences only this alert. The same on another instance still notifies.",
      "Silences every Disk alert with team db, on any instance, also those that start later.",
      "Silences every alert with instance a or b and team other than web, also those that start later.",
    ],
  );
});

test("a group without labels is not offered as a scope", () => {
  deepEqual(
    [makeAlert({ alertname: "A", a: "1" }), makeAlert({ a: "1" })].map((alert) =>
      scopesOf([alert], []).map(({ id }) => id),
    ),
    [["alert", "group", "name"], ["alert"]],
  );
});

for (const text of [
  'a=1\nb="x: y"',
  '{a="1", b="x: y"}',
  "labels:\n  a: 1\n  b: 'x: y'",
  '{"a": 1, "b": "x: y"}',
  '{\n  "labels": {"a": "1", "b": "x: y"}\n}',
  "Labels:\n - a = 1\n - b = x: y",
]) {
  test(`labels are read from ${JSON.stringify(text)}`, () =>
    deepEqual(parseLabels(text), { labels: { a: "1", b: "x: y" }, problem: undefined }));
}
