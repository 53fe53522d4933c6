// What a filter of the history finds besides the records that match it.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { matcherToApi } from "../../../Sources/CWebUI/ui/js/filter/matcher.js";
import { parseFilter } from "../../../Sources/CWebUI/ui/js/filter/parse.js";
import { applyFilter } from "../../../Sources/CWebUI/ui/js/filter/terms.js";
import { filterableRecords, withAcknowledgements } from "../../../Sources/CWebUI/ui/js/model/records.js";
import { scheduleFinder } from "../../../Sources/CWebUI/ui/js/model/schedule-pages.js";
import { isoTime } from "../../../Sources/CWebUI/ui/js/text/calendar.js";
import { MINUTE } from "../../../Sources/CWebUI/ui/js/text/duration.js";
import { ackRecord, firedRecords, makeAlert, NOON, STANDARD_SCALE, sentRecord } from "./samples.js";

const route = (filter, receiver, steps = [], routes = []) => ({
  matchers: parseFilter(filter).map(matcherToApi),
  receiver,
  escalate: steps.map((receiver) => ({ receiver })),
  routes,
});

/** Shifts of an hour each, from noon. */
const schedule = (receiver, ...members) => ({
  receiver,
  shifts: members.map((member, hour) => ({
    member,
    startsAt: isoTime(NOON + hour * 60 * MINUTE),
    endsAt: isoTime(NOON + (hour + 1) * 60 * MINUTE),
  })),
});

const schedulesOf = scheduleFinder(
  [schedule("primary", "one", "two", ""), schedule("backup", "two", "one", "")],
  [
    route(
      "",
      "chat",
      [],
      [
        route("team=db", "primary", ["backup"], [route('"app-name"=~"a\\\\.\\"b\\t"', "one")]),
        route("team=lab", "one"),
      ],
    ),
    route("to=primary", "primary"),
  ],
);

for (const [name, [expected, minute, receiver, groupKey]] of Object.entries({
  "the route's schedule": [["primary"], 10, "one", '{}/{team="db"}:{}'],
  "a step's schedule": [["backup"], 10, "two", '{}/{team="db"}:{}'],
  "a page at the handover": [["backup"], 60, "one", '{}/{team="db"}:{}'],
  "a time without a record": [[], 130, "one", '{}/{team="db"}:{}'],
  "another receiver": [[], 10, "chat", '{}/{team="db"}:{}'],
  "a route to the person": [[], 10, "one", '{}/{team="lab"}:{}'],
  "a route below the schedule's": [[], 10, "one", '{}/{team="db"}/{app-name=~"a\\\\.\\"b\t"}:{}'],
  "a manual page": [["primary"], 10, "one", '{to="primary"}:{}'],
  "a route that was edited since": [["primary"], 10, "one", '{}/{team="database"}:{}'],
  "a handover notice": [[], 10, "one", "oncall/other"],
})) {
  test(`the schedules of a notification: ${name}`, () =>
    deepEqual(schedulesOf(sentRecord(minute, { alertname: "A" }, { receiver, groupKey })), expected));
}

/** The records that pass a filter, and the acknowledgements of their alerts. */
function found(filter, records, firing = []) {
  const entries = filterableRecords(records, STANDARD_SCALE, schedulesOf);
  const passing = applyFilter(entries, parseFilter(filter), NOON).map(({ record }) => record);
  return withAcknowledgements(passing, firing, records);
}

const CRITICAL = { alertname: "Disk", severity: "critical" };

test("a schedule's name finds its pages, their alerts and their acknowledgements", () => {
  const records = [
    sentRecord(10, CRITICAL, { receiver: "one", groupKey: '{}/{team="db"}:{}' }),
    ackRecord(11, "alertname=Disk"),
    ...firedRecords(9, 20, CRITICAL),
  ];
  deepEqual(
    ["primary", "one", "backup"].map((name) => found(`@receiver=${name}`, records).length),
    [4, 4, 0],
  );
});

test("a filter keeps only the acknowledgements that covered one of its alerts", () => {
  const listing = ackRecord(13, "alertname=Disk", "listing");
  listing.annotations = { amserver_ack: "true", amserver_ack_alerts: "another" };
  const records = [
    ...firedRecords(10, 20, CRITICAL),
    ...firedRecords(0, 60, { alertname: "Disk", severity: "warning" }),
    ackRecord(5, "alertname=Disk", "before"),
    ackRecord(11, "alertname=Disk", "during"),
    ackRecord(12, "alertname=Load", "load"),
    listing,
    { ...ackRecord(14, "alertname=Disk", "silence"), annotations: {} },
    ackRecord(25, "alertname=Disk", "after"),
  ];
  const authors = (firing) =>
    found("severity=critical", records, firing).flatMap((one) => one.createdBy ?? []);
  deepEqual(authors([]), ["during"]);
  deepEqual(authors([makeAlert({ alertname: "Load", severity: "critical" })]), ["during", "load"]);
});
