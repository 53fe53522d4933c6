// The figures of the report. `HistoryPagesTests` reads the same cases of pages for amtool.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { buildReport } from "../../../Sources/CWebUI/ui/js/model/report.js";
import { ackExpectation } from "../../../Sources/CWebUI/ui/js/model/schedule-pages.js";
import { Calendar } from "../../../Sources/CWebUI/ui/js/text/calendar.js";
import { DAY, MINUTE } from "../../../Sources/CWebUI/ui/js/text/duration.js";
import pageCounts from "../../Vectors/pages/counts.json" with { type: "json" };
import { ackRecord, firedRecords, NOON, STANDARD_SCALE, sentRecord } from "./samples.js";

const DISK = { alertname: "Disk", severity: "page" };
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

/**
 * @param {{minute: number, name?: string, severity?: string, status?: string, receiver?: string, integration?: string,
 *   reason?: string}} sent
 */
function countedRecord({ minute, name = "Disk", severity = "critical", status = "firing", ...more }) {
  const record = sentRecord(
    minute,
    { alertname: name, severity },
    { receiver: "engineer", integration: "twilio[0]", ...more },
  );
  return { ...record, alerts: record.alerts.map((alert) => Object.assign(alert, { status })) };
}

for (const { name, sent, rows } of pageCounts)
  test(name, () => {
    const { names, receivers, days } = reportOf(sent.map(countedRecord), {
      members: ["engineer", "stand-in"],
    });
    deepEqual(
      [
        ...names.map((one) => `${one.name} ${one.pages} ${one.notifications} ${one.escalations}`),
        ...receivers.map((one) => `${one.name} ${one.pages} ${one.delivered} ${one.escalations}`),
      ],
      rows,
    );
    deepEqual(
      days[0].day,
      receivers.reduce((sum, { pages }) => sum + pages, 0),
    );
  });

const OTHER_DISK = { ...DISK, instance: "db2" };
const ACK = ackRecord(5, "alertname=Disk");
/** Disk pages at noon, and ends half an hour later. */
const PAGED = [...firedRecords(0, 30, DISK), sentRecord(0, DISK)];
const [DISK_END] = firedRecords(0, 30, DISK);
const ESCALATED = { receiver: "all", reason: "escalated by eu-1" };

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
  [
    "a resolution by hand",
    [{ ...DISK_END, annotations: { amserver_resolved_by: "eu-1" } }, ...PAGED.slice(1)],
    "0 1 0",
  ],
  ["a timeout", [{ ...DISK_END, annotations: { amserver_ended: "timed out" } }, ...PAGED.slice(1)], "1 1 0"],
  ["an escalation by hand", [...PAGED, sentRecord(5, DISK, ESCALATED)], "0 1 0"],
  [
    "an escalation to a chat that fails",
    [...PAGED, sentRecord(5, DISK, { ...ESCALATED, ...CHAT, outcome: "failed" })],
    "0 1 0",
  ],
  ["an escalation of other alerts", [...PAGED, sentRecord(5, LOAD, ESCALATED)], "1 1 0"],
  [
    "a new alert after an escalation",
    [...PAGED, sentRecord(5, DISK, ESCALATED), sentRecord(20, OTHER_DISK)],
    "1 2 1",
  ],
  [
    "an escalation and a later silence of others",
    [...PAGED, sentRecord(2, DISK, ESCALATED), ackRecord(5, "alertname=Down")],
    "0 1 0",
  ],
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
