// The figures of a period of the history: what was noisy, who was paged at night, how soon somebody took it.

import { MINUTE } from "../text/duration.js";
import { compareText } from "../text/words.js";
import { countBy, indexBy, unique } from "./collections.js";
import { recordedSilences } from "./episodes.js";
import { countIncidents } from "./incidents.js";
import { isNoise, joinChannels, pagesOf, pagingMessages } from "./paging.js";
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
 * @typedef {object} ReportSource
 * @property {HistoryRecord[]} records also those that the filter leaves out
 * @property {string[]} members of all schedules, and whoever else held a shift
 * @property {(record: NotificationRecord) => boolean} awaitsAck from `ackExpectation`
 */

/**
 * @param {HistoryRecord[]} shown the records that pass the filter
 * @param {Period} period
 * @param {{of(labels: Labels): Severity}} scale
 * @param {Calendar} calendar
 * @param {ReportSource} source
 */
export function buildReport(shown, period, scale, calendar, source) {
  const isInPeriod = (/** @type {HistoryRecord} */ { time }) =>
    Date.parse(time) >= period.from && Date.parse(time) <= period.to;
  const records = shown.filter(isInPeriod);
  // What became of an alert also counts if the filter is about its receiver, which only notifications have.
  const outcomes = source.records.filter(({ kind }) => kind === "alert" || kind === "silence");
  const attempts = records.filter((record) => record.kind === "notification");
  const notifications = joinChannels(attempts.filter(({ outcome }) => outcome === "delivered"));
  const sent = notifications.map(([first]) => first);
  const isCritical = (/** @type {Labels} */ labels) =>
    scale.of(labels).level === "critical" && isNoise(labels.alertname);
  const messages = pagingMessages(notifications, isCritical, source.members);
  const pages = pagesOf(messages);
  const pagesTo = countBy(pages, ({ receiver }) => receiver);
  const sentTo = Map.groupBy(sent, ({ receiver }) => receiver);
  const acks = recordedSilences(
    outcomes.filter(
      (record) => record.kind === "silence" && record.action === "created" && isInPeriod(record),
    ),
  ).filter(({ isAcknowledgement }) => isAcknowledgement);
  const taken = acknowledgementTimes(acks, unique([...shown, ...outcomes]));
  return {
    names: noisiest(records, sent, pages),
    receivers: Array.from(
      Map.groupBy(attempts, ({ receiver }) => receiver),
      ([name, own]) => {
        const delivered = sentTo.get(name) ?? [];
        const failed = own.filter(
          ({ outcome, error }) => outcome === "failed" && !isMissedCall(error),
        ).length;
        const escalations = delivered.filter(({ reason }) => isEscalation(reason)).length;
        return { name, pages: pagesTo.get(name) ?? 0, delivered: delivered.length, escalations, failed };
      },
    ).sort((a, b) => b.pages - a.pages || b.delivered - a.delivered || compareText(a.name, b.name)),
    days: pagesByDay(
      pages.map(({ at }) => at),
      period,
      calendar,
    ),
    // A message about resolved alerts also lists the firing ones, which may have been acknowledged before the period.
    incidents: countIncidents(
      messages.filter(
        ({ record, reachesPerson }) =>
          reachesPerson && record.reason !== "some alerts resolved" && source.awaitsAck(record),
      ),
      source.records,
    ),
    waits: taken.map(({ wait }) => wait),
    authors: [...countBy(taken, ({ author }) => author)].sort(
      (a, b) => b[1] - a[1] || compareText(a[0], b[0]),
    ),
  };
}

/**
 * @param {HistoryRecord[]} records
 * @param {NotificationRecord[]} sent
 * @param {{names: Set<string>}[]} pages
 */
function noisiest(records, sent, pages) {
  /** @param {{labels: Labels}} alert */
  const nameOf = ({ labels }) => labels.alertname ?? "";
  const changes = Map.groupBy(
    records.filter((record) => record.kind === "alert"),
    nameOf,
  );
  const notified = indexBy(sent, ({ alerts }) => unique(alerts.map(nameOf)));
  const paged = indexBy(pages, ({ names }) => [...names]);
  return unique([...notified.keys(), ...changes.keys()])
    .filter(isNoise)
    .map((name) => {
      const [own, notifications] = [changes.get(name) ?? [], notified.get(name) ?? []];
      return {
        name,
        pages: paged.get(name)?.length ?? 0,
        notifications: notifications.length,
        escalations: notifications.filter(({ reason }) => isEscalation(reason)).length,
        fired: own.filter(({ endsAt }) => !endsAt).length,
        lasted: medianOf(
          own.flatMap(({ startsAt, endsAt }) => (endsAt ? Date.parse(endsAt) - Date.parse(startsAt) : [])),
        ),
      };
    })
    .sort(
      (a, b) =>
        b.pages - a.pages ||
        b.notifications - a.notifications ||
        b.fired - a.fired ||
        compareText(a.name, b.name),
    );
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
