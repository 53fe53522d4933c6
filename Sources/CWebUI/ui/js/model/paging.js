// What people have got, as opposed to what was delivered: one notification by several channels counts once, and
// so does one interruption by several notifications.

import { MINUTE } from "../text/duration.js";
import { QUIET_KINDS } from "./quiet-kinds.js";
import { isEscalation } from "./records.js";
import { ALWAYS_FIRING, isAlwaysFiring } from "./severity.js";

const NOTICES = ["OnCallHandover", "OnCallReminder", "OnCallChange"];
/** A matcher that leaves out the alerts that are meant to fire all the time, and the notices of shifts. */
export const ONLY_NOISE = `alertname!~"(?i:${ALWAYS_FIRING})|${NOTICES.join("|")}"`;
/** @param {string} name */
export const isNoise = (name) => !isAlwaysFiring(name) && !NOTICES.includes(name);
/** What reaches a receiver within this time interrupts it once. */
export const TOGETHER = 10 * MINUTE;

/**
 * The deliveries of each notification, the oldest first, without notices. The call that follows a push message to
 * the same person is part of that notification. `amtool history --summary` counts in the same way.
 * @param {NotificationRecord[]} delivered
 */
export function joinChannels(delivered) {
  /** @type {Map<string, NotificationRecord[]>} */
  const latest = new Map();
  /** @type {NotificationRecord[][]} */
  const all = [];
  for (const record of delivered.toSorted((a, b) => Date.parse(a.time) - Date.parse(b.time))) {
    if (["acknowledged", "silenced", "handover"].includes(record.reason ?? "")) continue;
    const key = JSON.stringify([record.receiver, record.groupKey]);
    const last = latest.get(key);
    if (
      last?.every(({ integration }) => integration !== record.integration) &&
      (isEscalation(record.reason) || Date.parse(record.time) - Date.parse(last[0].time) < TOGETHER)
    ) {
      last.push(record);
    } else {
      all.push([record]);
      latest.set(key, all[all.length - 1]);
    }
  }
  return all;
}

/**
 * @typedef {object} PagingMessage
 * @property {NotificationRecord} record its first delivery
 * @property {number} at
 * @property {NotificationRecord["alerts"]} alerts those that are critical and fire
 * @property {boolean} reachesPerson whether it rings, or goes to a participant of a schedule
 */

/**
 * The notifications that page somebody. A chat that gets a copy of somebody's page is not paged, and neither is another
 * receiver that gets a copy of what a participant of a schedule gets, unless a step escalates to it.
 * @param {NotificationRecord[][]} notifications from `joinChannels`
 * @param {(labels: Labels) => boolean} isCritical
 * @param {string[]} members of all schedules
 * @returns {PagingMessage[]}
 */
export function pagingMessages(notifications, isCritical, members) {
  const urgent = notifications.flatMap((channels) => {
    const [record] = channels;
    const alerts = record.alerts.filter(({ status, labels }) => status === "firing" && isCritical(labels));
    const rings = channels.some(({ integration }) => !QUIET_KINDS.includes(integration.split("[")[0]));
    const rank = members.includes(record.receiver) ? 2 : Number(rings);
    return alerts.length ? { record, alerts, rank, isStep: rings && isEscalation(record.reason) } : [];
  });
  /** @type {Map<string, number>} */
  const highest = new Map();
  for (const { alerts, rank } of urgent)
    for (const { fingerprint: id } of alerts) highest.set(id, Math.max(rank, highest.get(id) ?? 0));
  return urgent
    .filter(
      ({ alerts, rank, isStep }) => isStep || alerts.some((one) => highest.get(one.fingerprint) === rank),
    )
    .map(({ record, alerts, rank }) => ({
      record,
      alerts,
      at: Date.parse(record.time),
      reachesPerson: rank > 0,
    }));
}

/**
 * Each time that a receiver was interrupted, with the names of the alerts in its messages. `PageCounter` in amtool
 * counts in the same way.
 * @param {PagingMessage[]} messages the oldest first
 */
export function pagesOf(messages) {
  /** @type {{receiver: string, at: number, names: Set<string>}[]} */
  const pages = [];
  /** @type {Map<string, (typeof pages)[number]>} */
  const latest = new Map();
  for (const { record, at, alerts } of messages) {
    let page = latest.get(record.receiver);
    if (!page || at - page.at >= TOGETHER) {
      page = { receiver: record.receiver, at, names: new Set() };
      pages.push(page);
      latest.set(record.receiver, page);
    }
    for (const { labels } of alerts) page.names.add(labels.alertname ?? "");
  }
  return pages;
}
