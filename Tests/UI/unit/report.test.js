// The figures of the report. `HistoryPagesTests` has the same cases of pages for amtool.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { buildReport } from "../../../Sources/CWebUI/ui/js/model/report.js";
import { ackExpectation } from "../../../Sources/CWebUI/ui/js/model/schedule-pages.js";
import { Calendar } from "../../../Sources/CWebUI/ui/js/text/calendar.js";
import { DAY, MINUTE } from "../../../Sources/CWebUI/ui/js/text/duration.js";
import { ackRecord, firedRecords, NOON, STANDARD_SCALE, sentRecord } from "./samples.js";

const DISK = { alertname: "Disk", severity: "page" };
const DOWN = { alertname: "Down", severity: "critical" };
const LOAD = { alertname: "Load", severity: "warning" };

/**
 * The report of the day from noon.
 * @param {HistoryRecord[]} shown
 * @param {Partial<import("../../../Sources/CWebUI/ui/js/model/report.js").ReportSource>} source
 */
function reportOf(shown, source = {}) {
  const calendar = new Calendar("UTC", false, () => NOON + DAY);
  const whole = { records: shown, members: [], awaitsAck: () => true, ...source };
  return buildReport(shown, { from: NOON, to: NOON + DAY }, STANDARD_SCALE, calendar, whole);
}

test("the report counts noise, pages by night and the time to acknowledge", () => {
  const records = [
    ...[sentRecord(0, DISK), sentRecord(5, DISK, { reason: "not acknowledged" }), sentRecord(3, LOAD)],
    ...[sentRecord(14 * 60, DISK), sentRecord(4, DISK, { outcome: "failed" }), sentRecord(-2000, LOAD)],
    ...[
      ackRecord(7, "alertname=Disk"),
      ackRecord(8, "severity=page", "eu-2"),
      ackRecord(9, "alertname=None"),
    ],
    ...firedRecords(0, 10, DISK),
  ];
  const report = reportOf(records);
  deepEqual(report.names, [
    { name: "Disk", pages: 2, notifications: 3, escalations: 1, fired: 1, lasted: 10 * MINUTE },
    { name: "Load", pages: 0, notifications: 1, escalations: 0, fired: 0, lasted: undefined },
  ]);
  deepEqual(report.receivers, [{ name: "pager", pages: 2, delivered: 4, escalations: 1, failed: 1 }]);
  deepEqual(
    report.days.map(({ day, night }) => [day, night]),
    [
      [1, 1],
      [0, 0],
    ],
  );
  deepEqual([report.waits, report.authors], [[7 * MINUTE], [["eu-1", 1]]]);
});

/** @type {Partial<NotificationRecord>} */
const CALL = { integration: "twilio[0]", reason: "not acknowledged" };
/** @type {[string, NotificationRecord[], number, number][]} */
const PAGINGS = [
  ["a second channel", [sentRecord(0, DISK, { integration: "twilio[1]" })], 1, 0],
  ["the person's own call", [sentRecord(15, DISK, CALL)], 1, 0],
  ["a notice", [sentRecord(30, DISK, { reason: "acknowledged" })], 1, 0],
  ["the chat's copy", [sentRecord(0, DISK, { receiver: "chat" })], 1, 0],
  ["the watchdog", [sentRecord(60, { ...DISK, alertname: "Watchdog" })], 1, 0],
  ["a second group at once", [sentRecord(1, LOAD)], 1, 0],
  ["a repeat", [sentRecord(20, DISK)], 2, 0],
  [
    "a step by two channels",
    [
      sentRecord(15, DISK, { receiver: "all", reason: "not acknowledged" }),
      sentRecord(20, DISK, { ...CALL, receiver: "all" }),
    ],
    2,
    1,
  ],
];
for (const [name, more, pages, escalations] of PAGINGS) {
  test(`a page and ${name} are ${pages} in the report`, () => {
    const { days, names } = reportOf([sentRecord(0, DISK), ...more], { members: ["pager"] });
    deepEqual([days[0].day, names[0].escalations], [pages, escalations]);
    deepEqual(
      names.filter((one) => one.name === "Watchdog"),
      [],
    );
  });
}

test("one press is one acknowledgement, and a missed call is no failure", () => {
  const records = [
    sentRecord(0, DISK),
    sentRecord(2, LOAD),
    sentRecord(3, LOAD, { outcome: "failed", error: "no-answer" }),
    ...["Disk", "Load"].map((id) => ({ ...ackRecord(5, `alertname=${id}`), id })),
  ];
  const report = reportOf(records);
  deepEqual([report.waits, report.authors, report.receivers[0].failed], [[5 * MINUTE], [["eu-1", 1]], 0]);
});

const CHAT = { receiver: "chat", integration: "slack[0]" };

/** @param {HistoryRecord[]} records */
function pageRows(records) {
  const { names, receivers } = reportOf(records, { members: ["pager"] });
  return [
    ...names.map(({ name, pages, notifications }) => `${name} ${pages} ${notifications}`),
    ...receivers.map(({ name, pages, delivered }) => `${name} ${pages} ${delivered}`),
  ];
}

test("messages within ten minutes are one page, which counts for each of their names", () => {
  const records = [sentRecord(0, DISK), sentRecord(9, DOWN), sentRecord(10, DISK)];
  deepEqual(pageRows(records), ["Disk 2 2", "Down 1 1", "pager 2 3"]);
});

test("a copy is no page, but a step that rings is", () => {
  const records = [
    sentRecord(0, DISK),
    sentRecord(0, DISK, { receiver: "tickets" }),
    sentRecord(15, DISK, { ...CHAT, reason: "not acknowledged" }),
    sentRecord(20, DISK, { ...CALL, receiver: "supervisor" }),
  ];
  deepEqual(pageRows(records), ["Disk 2 4", "pager 1 1", "supervisor 1 1", "chat 0 1", "tickets 0 1"]);
});

test("what pages ranks above what repeats in a chat", () => {
  const records = [sentRecord(5, DISK), ...[0, 20, 40].map((minute) => sentRecord(minute, LOAD, CHAT))];
  deepEqual(pageRows(records), ["Disk 1 1", "Load 0 3", "pager 1 1", "chat 0 3"]);
});

const OTHER_DISK = { ...DISK, instance: "db2" };
const ACK = ackRecord(5, "alertname=Disk");
/** Disk pages at noon, and ends half an hour later. */
const PAGED = [...firedRecords(0, 30, DISK), sentRecord(0, DISK)];

/** @type {[string, HistoryRecord[], string][]} Unanswered, all, and unanswered ones that still fire. */
const INCIDENTS = [
  ["a page without an answer", PAGED, "1 1 0"],
  ["a page that still fires", [sentRecord(0, DISK)], "1 1 1"],
  [
    "repeats and steps",
    [...PAGED, sentRecord(20, DISK), sentRecord(15, DISK, { ...CALL, receiver: "all" })],
    "1 1 0",
  ],
  [
    "two alerts of one group",
    [...PAGED, ...firedRecords(1, 40, OTHER_DISK), sentRecord(2, OTHER_DISK)],
    "1 1 0",
  ],
  ["one alert on two routes", [...PAGED, sentRecord(1, DISK, { groupKey: "other" })], "1 1 0"],
  ["an alert that returns at once", [...firedRecords(30, 40, DISK), ...PAGED, sentRecord(31, DISK)], "2 2 0"],
  ["an acknowledgement", [...PAGED, ACK], "0 1 0"],
  ["an acknowledgement that expires", [...PAGED, ACK, sentRecord(25, DISK)], "0 1 0"],
  ["an acknowledgement that a link extends", [...PAGED, { ...ACK, action: "updated" }], "0 1 0"],
  ["a silence", [...PAGED, { ...ACK, annotations: {} }], "0 1 0"],
  ["a silence for later", [...PAGED, { ...ACK, annotations: {}, startsAt: ACK.endsAt }], "1 1 0"],
  [
    "an override of a manual page's schedule",
    [
      sentRecord(0, { alertname: "ManualPage", __amserver_page__: "1", amserver_on_call: "db" }),
      { ...ackRecord(5, "amserver_on_call=db"), annotations: { amserver_override: "eu-2" } },
    ],
    "1 1 1",
  ],
  ["an acknowledgement of other labels", [...PAGED, ackRecord(5, "alertname=Down")], "1 1 0"],
  [
    "an acknowledgement of other alerts",
    [...PAGED, { ...ACK, annotations: { amserver_ack: "true", amserver_ack_alerts: "other" } }],
    "1 1 0",
  ],
  ["an acknowledgement after the end", [...PAGED, ackRecord(31, "alertname=Disk")], "1 1 0"],
  ["a new alert after an acknowledgement", [...PAGED, ACK, sentRecord(10, OTHER_DISK)], "1 2 1"],
  ["a retry after the end", [...PAGED, ACK, sentRecord(31, DISK)], "0 1 0"],
  ["a warning", [sentRecord(0, LOAD)], "0 0 0"],
  ["a message to a chat", [sentRecord(0, DISK, CHAT)], "0 0 0"],
  ["a message about other alerts' end", [sentRecord(0, DISK, { reason: "some alerts resolved" })], "0 0 0"],
  ["a page before the period", [sentRecord(-5, DISK)], "0 0 0"],
];
for (const [name, records, expected] of INCIDENTS)
  test(`the unanswered incidents with ${name}`, () => {
    const { unanswered, all, stillFiring } = reportOf(records).incidents;
    deepEqual(`${unanswered} ${all} ${stillFiring}`, expected);
  });

test("a filter for a receiver keeps the ends and the acknowledgements of its alerts", () => {
  const shown = [sentRecord(0, DISK), sentRecord(40, DISK)];
  const records = [
    ...shown,
    ...firedRecords(0, 30, DISK),
    ...firedRecords(40, 50, DISK),
    ackRecord(42, "alertname=Disk"),
  ];
  const { incidents, waits } = reportOf(shown, { records });
  deepEqual([incidents, waits], [{ all: 2, unanswered: 1, stillFiring: 0 }, [2 * MINUTE]]);
});

test("only a schedule or a step for unacknowledged alerts awaits an acknowledgement", () => {
  /** @type {(team: string, ...conditions: string[]) => object} */
  const route = (team, ...conditions) => ({
    matchers: [{ name: "team", value: team, isRegex: false }],
    receiver: "pager",
    escalate: conditions.map((condition) => ({ receiver: "lead", if: condition })),
    routes: [],
  });
  const routes = [route("plain"), route("fallback", "failed"), route("steps", "failed", "unacknowledged")];
  const root = /** @type {ApiRoute} */ (/** @type {unknown} */ ({ matchers: [], receiver: "chat", routes }));
  const awaitsAck = ackExpectation(({ receiver }) => (receiver === "engineer" ? ["on-call"] : []), [root]);
  /** @type {[string, Partial<NotificationRecord>, number][]} */
  const cases = [
    ["plain", {}, 0],
    ["fallback", {}, 0],
    ["fallback", { receiver: "lead", reason: "notification failed: pager/pagerduty[0]" }, 0],
    ["steps", {}, 1],
    ["steps", { receiver: "archive" }, 0],
    ["plain", { receiver: "engineer" }, 1],
    ["removed", CALL, 1],
  ];
  for (const [team, more, expected] of cases) {
    const record = sentRecord(0, DISK, { groupKey: `{}/{team="${team}"}:{}`, ...more });
    deepEqual(reportOf([record], { awaitsAck }).incidents.all, expected, JSON.stringify([team, more]));
  }
});
