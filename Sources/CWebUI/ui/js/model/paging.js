// What people have got, as opposed to what was delivered: one notification by several channels counts once, and
// so does one interruption by several notifications.

import { MINUTE } from "../text/duration.js";
import { QUIET_KINDS } from "./quiet-kinds.js";
import { isEscalation } from "./records.js";

/** Alerts that are meant to fire all the time, and the notices of shifts. */
export const NO_NOISE = ["Watchdog", "DeadMansSwitch", "OnCallHandover", "OnCallReminder", "OnCallChange"];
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
 * When people were paged. A chat that gets a copy of somebody's page is not paged, and neither is another
 * receiver that gets a copy of what a participant of a schedule gets, unless a step escalates to it.
 * @param {NotificationRecord[][]} notifications from `joinChannels`
 * @param {(labels: Labels) => boolean} isCritical
 * @param {string[]} members of all schedules
 */
export function pageTimes(notifications, isCritical, members) {
  const urgent = notifications.flatMap((channels) => {
    const [{ receiver, reason = "", time, alerts }] = channels;
    const ids = alerts.flatMap((one) =>
      one.status === "firing" && isCritical(one.labels) ? one.fingerprint : [],
    );
    const rings = channels.some(({ integration }) => !QUIET_KINDS.includes(integration.split("[")[0]));
    const rank = members.includes(receiver) ? 2 : Number(rings);
    return ids.length
      ? { receiver, ids, rank, at: Date.parse(time), isStep: rings && isEscalation(reason) }
      : [];
  });
  /** @type {Map<string, number>} */
  const highest = new Map();
  for (const { ids, rank } of urgent)
    for (const id of ids) highest.set(id, Math.max(rank, highest.get(id) ?? 0));
  /** @type {Map<string, number>} */
  const pagedAt = new Map();
  return urgent.flatMap(({ receiver, ids, rank, at, isStep }) => {
    const isCopy = !isStep && ids.every((id) => (highest.get(id) ?? 0) > rank);
    if (isCopy || at - (pagedAt.get(receiver) ?? -Infinity) < TOGETHER) return [];
    pagedAt.set(receiver, at);
    return at;
  });
}
