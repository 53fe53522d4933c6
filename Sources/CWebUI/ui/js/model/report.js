// The figures of a period of the history: what was noisy, who was paged at night, how soon somebody took it.

import { MINUTE } from "../text/duration.js";
import { compareText } from "../text/words.js";
import { countBy, indexBy, unique } from "./collections.js";
import { recordedSilences } from "./episodes.js";
import { joinChannels, NO_NOISE, pageTimes } from "./paging.js";
import { isEscalation, isMissedCall } from "./records.js";

/** The hours at which the night begins and ends. */
export const NIGHT = { from: 22, to: 7 };
/** The upper ends of the bars of the time to acknowledge. */
export const ACK_STEPS = [1, 5, 15, 60, Infinity].map((minutes) => minutes * MINUTE);

/**
 * The lower of two middle values, as amtool has it; undefined if there are none.
 * @param {number[]} values
 */
export const medianOf = (values) => values.toSorted((a, b) => a - b).at((values.length - 1) >> 1);

/**
 * @param {HistoryRecord[]} all
 * @param {Period} period
 * @param {{of(labels: Labels): Severity}} scale
 * @param {Calendar} calendar
 * @param {string[]} members of all schedules
 */
export function buildReport(all, period, scale, calendar, members = []) {
  const records = all.filter(({ time }) => Date.parse(time) >= period.from && Date.parse(time) <= period.to);
  const attempts = records.filter((record) => record.kind === "notification");
  const notifications = joinChannels(attempts.filter(({ outcome }) => outcome === "delivered"));
  const sent = notifications.map(([first]) => first);
  const isCritical = (/** @type {Labels} */ labels) =>
    scale.of(labels).level === "critical" && !NO_NOISE.includes(labels.alertname);
  const pages = pageTimes(notifications, isCritical, members);
  const sentTo = Map.groupBy(sent, ({ receiver }) => receiver);
  const acks = recordedSilences(
    records.filter((record) => record.kind === "silence" && record.action === "created"),
  ).filter(({ isAcknowledgement }) => isAcknowledgement);
  const taken = acknowledgementTimes(acks, all);
  return {
    names: noisiest(records, sent),
    receivers: Array.from(
      Map.groupBy(attempts, ({ receiver }) => receiver),
      ([name, own]) => {
        const delivered = sentTo.get(name) ?? [];
        const failed = own.filter(
          ({ outcome, error }) => outcome === "failed" && !isMissedCall(error),
        ).length;
        const escalations = delivered.filter(({ reason }) => isEscalation(reason)).length;
        return { name, delivered: delivered.length, escalations, failed };
      },
    ).sort((a, b) => b.delivered - a.delivered || compareText(a.name, b.name)),
    days: pagesByDay(pages, period, calendar),
    waits: taken.map(({ wait }) => wait),
    authors: [...countBy(taken, ({ author }) => author)].sort(
      (a, b) => b[1] - a[1] || compareText(a[0], b[0]),
    ),
  };
}

/**
 * @param {HistoryRecord[]} records
 * @param {NotificationRecord[]} sent
 */
function noisiest(records, sent) {
  /** @param {{labels: Labels}} alert */
  const nameOf = ({ labels }) => labels.alertname ?? "";
  const changes = Map.groupBy(
    records.filter((record) => record.kind === "alert"),
    nameOf,
  );
  const notified = indexBy(sent, ({ alerts }) => unique(alerts.map(nameOf)));
  return unique([...notified.keys(), ...changes.keys()])
    .filter((name) => !NO_NOISE.includes(name))
    .map((name) => {
      const [own, notifications] = [changes.get(name) ?? [], notified.get(name) ?? []];
      return {
        name,
        notifications: notifications.length,
        escalations: notifications.filter(({ reason }) => isEscalation(reason)).length,
        fired: own.filter(({ endsAt }) => !endsAt).length,
        lasted: medianOf(
          own.flatMap(({ startsAt, endsAt }) => (endsAt ? Date.parse(endsAt) - Date.parse(startsAt) : [])),
        ),
      };
    })
    .sort((a, b) => b.notifications - a.notifications || b.fired - a.fired || compareText(a.name, b.name));
}

/**
 * A day begins in the morning, so that a night stays whole.
 * @param {number[]} times
 * @param {Period} period
 * @param {Calendar} calendar
 */
function pagesByDay(times, { from, to }, calendar) {
  const days = [];
  let start = calendar.dayAt(from, from < calendar.dayAt(from, 0, NIGHT.to) ? -1 : 0, NIGHT.to);
  while (start <= Math.min(to, calendar.now())) {
    const [dusk, end] = [calendar.dayAt(start, 0, NIGHT.from), calendar.dayAt(start, 1, NIGHT.to)];
    const own = times.filter((time) => time >= start && time < end);
    const night = own.filter((time) => time >= dusk).length;
    days.push({ start, day: own.length - night, night });
    start = end;
  }
  return days;
}

/**
 * For each acknowledgement, the time since the first notification of one of its alerts. A renewal does not
 * count, and neither does one that came before any notification. One press may make many silences, which
 * all have one author and one end.
 * @param {Silence[]} acks
 * @param {HistoryRecord[]} records
 */
function acknowledgementTimes(acks, records) {
  /** @type {Map<string, {labels: Labels, at: number}>} */
  const waiting = new Map();
  /** @type {Map<string, {wait: number, author: string}>} */
  const waits = new Map();
  const steps = [
    ...records.map((record) => ({ at: Date.parse(record.time), record, ack: undefined })),
    ...acks.map((ack) => ({ at: Date.parse(ack.raw.updatedAt), record: undefined, ack })),
  ].sort((a, b) => a.at - b.at);
  for (const { at, record, ack } of steps) {
    if (record?.kind === "alert" && record.endsAt) waiting.delete(record.fingerprint);
    if (record?.kind === "notification" && record.outcome === "delivered") {
      for (const { fingerprint, labels, status } of record.alerts)
        if (status === "firing" && !waiting.has(fingerprint)) waiting.set(fingerprint, { labels, at });
    }
    if (!ack) continue;
    const taken = [...waiting]
      .filter(([id, alert]) => alert.at < Infinity && ack.matches(alert.labels) && !ack.leavesOut(id))
      .map(([, alert]) => alert);
    if (taken.length === 0) continue;
    const press = `${ack.endsAt} ${ack.raw.createdBy}`;
    const wait = Math.max(waits.get(press)?.wait ?? 0, ...taken.map((alert) => at - alert.at));
    waits.set(press, { wait, author: ack.raw.createdBy });
    for (const alert of taken) alert.at = Infinity;
  }
  return [...waits.values()];
}
