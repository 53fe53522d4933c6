// What is said of many alerts at once, and what an escalation of them names.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { byPriority } from "../../../Sources/CWebUI/ui/js/model/alert.js";
import { describeEscalation, escalationTarget } from "../../../Sources/CWebUI/ui/js/model/escalation.js";
import { notificationCounts } from "../../../Sources/CWebUI/ui/js/model/records.js";
import { DEFAULT_SETTINGS } from "../../../Sources/CWebUI/ui/js/model/settings.js";
import { countNames, fittingCount, sharedLabels } from "../../../Sources/CWebUI/ui/js/model/storm.js";
import { rarestFirst } from "../../../Sources/CWebUI/ui/js/model/urgency.js";
import { HOUR } from "../../../Sources/CWebUI/ui/js/text/duration.js";
import { makeAlert, makeSilence, NOON, sentRecord } from "./samples.js";

const ACK = makeSilence("pod=~.*", { annotations: { amserver_ack: "true" } });

/** @type {(count: number, labelsOf: (n: number) => Labels) => Alert[]} */
const many = (count, labelsOf) =>
  Array.from({ length: count }, (_, n) =>
    makeAlert({ alertname: "ABC"[n % 3], pod: `p${n}`, ...labelsOf(n) }),
  );

test("the most severe and then the rarest name leads the summary and a receiver's page", () => {
  const alerts = [
    ...many(50, (n) => ({ alertname: "Pod", severity: n ? "critical" : "info" })),
    ...many(1, () => ({ alertname: "Disk", severity: "warning" })),
    ...many(3, () => ({ alertname: "etcd", severity: "critical" })),
  ].sort(byPriority);
  deepEqual(
    countNames(alerts).map(({ lead, count }) => `${count} ${lead.name}`),
    ["3 etcd", "49 Pod", "1 Disk", "1 Pod"],
  );
  deepEqual([...new Set(rarestFirst(alerts).map(({ name }) => name))], ["etcd", "Pod", "Disk"]);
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
