// What is said of many alerts at once, and what an escalation of them names.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { byPriority } from "../../../Sources/CWebUI/ui/js/model/alert.js";
import { describeEscalation, escalationTarget } from "../../../Sources/CWebUI/ui/js/model/escalation.js";
import { notificationCounts } from "../../../Sources/CWebUI/ui/js/model/records.js";
import { DEFAULT_SETTINGS } from "../../../Sources/CWebUI/ui/js/model/settings.js";
import { countNames, fittingCount, sharedLabels } from "../../../Sources/CWebUI/ui/js/model/storm.js";
import {
  byRarity,
  byTotalAge,
  rarestFirst,
  sortByUrgency,
} from "../../../Sources/CWebUI/ui/js/model/urgency.js";
import { DAY, HOUR, MINUTE, SECOND } from "../../../Sources/CWebUI/ui/js/text/duration.js";
import { makeAlert, makeSilence, NOON, sentRecord } from "./samples.js";

const ACK = makeSilence("pod=~.*", { annotations: { amserver_ack: "true" } });

/** @type {(count: number, labelsOf: (n: number) => Labels) => Alert[]} */
const many = (count, labelsOf) =>
  Array.from({ length: count }, (_, n) =>
    makeAlert({ alertname: "ABC"[n % 3], pod: `p${n}`, ...labelsOf(n) }),
  );

test("the most severe and then the rarest name leads a receiver's page and its summary", () => {
  const alerts = [
    ...many(50, (n) => ({ alertname: "Pod", severity: n ? "critical" : "info" })),
    ...many(1, () => ({ alertname: "Disk", severity: "warning" })),
    ...many(3, () => ({ alertname: "etcd", severity: "critical" })),
  ].sort(byPriority);
  deepEqual(
    countNames(alerts, byRarity).map(({ lead, count }) => `${count} ${lead.name}`),
    ["3 etcd", "49 Pod", "1 Disk", "1 Pod"],
  );
  deepEqual([...new Set(rarestFirst(alerts).map(({ name }) => name))], ["etcd", "Pod", "Disk"]);
});

/** @type {(alertname: string, count: number, age: number, severity?: string, silences?: Silence[]) => Alert[]} */
const aged = (alertname, count, age, severity = "warning", silences = []) =>
  Array.from({ length: count }, (_, n) =>
    Object.assign(makeAlert({ alertname, severity, pod: `p${n}` }, silences), { startsAt: NOON - age }),
  );

/** @param {number} age */
const leftovers = (age) => [1, 2, 3].flatMap((n) => aged(`Old${n}`, 1, age + n * MINUTE));

/** @type {[string, Alert[][], string][]} */
const AGE_SCENES = [
  [
    "leftovers of three days follow an incident",
    [
      leftovers(3 * DAY),
      aged("Pod", 180, 10 * MINUTE),
      aged("Target", 40, 12 * MINUTE),
      aged("Node", 2, 20 * MINUTE),
    ],
    "Node Pod Target Old1 Old2 Old3",
  ],
  [
    "leftovers of three hours do not hide the storm",
    [
      leftovers(3 * HOUR),
      aged("Pod", 180, 10 * MINUTE),
      aged("Target", 40, 12 * MINUTE),
      aged("Node", 2, 20 * MINUTE),
    ],
    "Node Pod Old1 Old2 Old3 Target",
  ],
  [
    "a storm of two hours stays second",
    [leftovers(3 * HOUR), aged("Pod", 180, 2 * HOUR), aged("Node", 2, 130 * MINUTE)],
    "Old1 Pod Old2 Old3 Node",
  ],
  [
    "a storm with the smallest sum stays first",
    [leftovers(3 * DAY), aged("Pod", 180, 10 * MINUTE)],
    "Pod Old1 Old2 Old3",
  ],
  ["a quiet day has the newest first", [leftovers(DAY), aged("Disk", 1, HOUR)], "Disk Old1 Old2 Old3"],
  [
    "the storm is not an old backlog with more alerts",
    [
      aged("Backlog", 100, 5 * DAY),
      aged("Pod", 30, 10 * MINUTE),
      aged("Node", 1, HOUR),
      aged("Disk", 1, 2 * HOUR),
    ],
    "Node Pod Disk Backlog",
  ],
  [
    "the storm is not a few alerts of this minute",
    [aged("Pod", 50, 30 * MINUTE), aged("Job", 3, MINUTE), aged("Disk", 1, MINUTE)],
    "Disk Pod Job",
  ],
  [
    "the storm's age is the mean of its alerts",
    [aged("Pod", 1, 3 * HOUR), aged("Pod", 39, MINUTE), aged("Job", 20, 5 * MINUTE), aged("Disk", 1, MINUTE)],
    "Disk Pod Job",
  ],
  [
    "an old alert does not hide the new ones of its name",
    [leftovers(2 * DAY), aged("Job", 18, 6 * DAY), aged("Pod", 1, 9 * DAY), aged("Pod", 3, 3 * MINUTE)],
    "Pod Old1 Old2 Old3 Job",
  ],
  [
    "an old alert hides neither the cause of a storm nor the storm",
    [
      leftovers(3 * HOUR),
      ...[aged("Node", 1, 8 * DAY), aged("Node", 2, 20 * MINUTE)],
      ...[aged("Pod", 1, 300 * DAY), aged("Pod", 60, 10 * MINUTE), aged("Job", 20, 40 * MINUTE)],
    ],
    "Node Pod Old1 Old2 Old3 Job",
  ],
  [
    "one new alert does not make a backlog the storm",
    [
      aged("Backlog", 100, 5 * DAY),
      aged("Backlog", 1, 9 * MINUTE),
      aged("Pod", 30, HOUR),
      aged("Disk", 1, MINUTE),
    ],
    "Disk Pod Backlog",
  ],
  [
    "an alert counts for three hours before the newest of its name",
    [
      ...[aged("Within", 1, 10 * MINUTE), aged("Within", 1, 190 * MINUTE), aged("Disk", 1, HOUR)],
      ...[aged("Beyond", 1, 10 * MINUTE), aged("Beyond", 1, 191 * MINUTE)],
    ],
    "Beyond Disk Within",
  ],
  [
    "an age is at least a minute, also for a start in the future",
    [aged("Pod", 50, SECOND), aged("Ahead", 3, -HOUR), aged("Job", 2, 0), aged("Disk", 1, 90 * SECOND)],
    "Disk Pod Job Ahead",
  ],
  [
    "each severity has its own order, and what is acknowledged comes last",
    [
      aged("Held", 1, MINUTE, "critical", [ACK]),
      aged("Pod", 180, MINUTE),
      aged("Disk", 1, MINUTE),
      aged("Backup", 1, 3 * DAY, "critical"),
      aged("Errors", 9, HOUR, "critical"),
    ],
    "Errors Backup Disk Pod Held",
  ],
  ["no alerts have no names", [], ""],
];

for (const [title, parts, expected] of AGE_SCENES)
  test(`in the summary and on the board, ${title}`, () => {
    const alerts = parts.flat().sort(byPriority);
    const inSummary = countNames(alerts, byTotalAge(NOON)).map(({ lead }) => lead.name);
    const onBoard = [...new Set(sortByUrgency(alerts, NOON).map(({ name }) => name))];
    deepEqual([inSummary.join(" "), onBoard.join(" ")], [expected, expected]);
  });

test("shared labels are counted exactly, without those about the source", () => {
  const alerts = many(2001, (n) => ({
    env: "prod",
    cluster: n < 1001 ? "eu" : n < 1802 ? "us" : "stage",
    os: n === 1 ? "windows" : "linux",
    prometheus: "k8s",
    severity: "warning",
    ...(n === 0 && { constructor: "rare" }),
  }));
  deepEqual(
    sharedLabels(alerts, DEFAULT_SETTINGS).map(({ value, percent }) => `${value} ${percent}`),
    ["linux 99", "eu 50", "us 40", "prod 100"],
  );
});

test("what fits leaves room at the end, and is never nothing", () => {
  deepEqual(
    [fittingCount([6, 6, 3], 10, 2, 2), fittingCount([6, 6, 3, 3], 10, 2, 2), fittingCount([20, 1], 10, 1)],
    [3, 2, 1],
  );
});

test("a call about many groups is not answered once", () => {
  const records = [1, 5].flatMap((minute) =>
    Array.from("ABC", (alertname) =>
      sentRecord(minute, { alertname }, { outcome: "failed", error: "no-answer" }),
    ),
  );
  deepEqual(
    notificationCounts(records, { from: NOON, to: NOON + HOUR }),
    "0 notifications sent, 0 attempts failed, 2 calls not answered.",
  );
});

test("an escalation never selects an alert outside its group", () => {
  const group = ["1", "2"].map((pod) => makeAlert({ alertname: "A", pod }, [ACK]));
  const open = makeAlert({ alertname: "A", pod: "3" });
  const all = [...group, open];
  deepEqual(escalationTarget(group, group), { query: { filter: ['alertname="A"'] }, released: group });
  deepEqual(escalationTarget(group, all), { query: { fingerprint: "A-1" }, released: [group[0]] });
  deepEqual(escalationTarget(all, all), { query: { fingerprint: "A-3" }, released: [] });
});

test("a step that was paged meanwhile is not said to be woken", () => {
  const groups = [{ receivers: ["backup"], alreadyNotified: true }, { receivers: ["db-1", "db-2"] }];
  deepEqual(
    describeEscalation("This wakes", { groups }),
    "This wakes db-1 and db-2. backup has been notified already.",
  );
});
