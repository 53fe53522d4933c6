// Unconfirmed alerts have expired, and the server waits for their sender. They count as firing, or a restart of
// Prometheus would look calm during an outage. So each view says which they are, and when they go.

import { formatNumber } from "../text/words.js";

/** @param {Alert[]} alerts */
export const unconfirmedOf = (alerts) => alerts.filter(({ isUnconfirmed }) => isUnconfirmed);

/**
 * "unconfirmed" if all are, "2 unconfirmed" if some are, and otherwise nothing.
 * @param {Alert[]} alerts
 */
export function unconfirmedShare(alerts) {
  const count = unconfirmedOf(alerts).length;
  if (count === 0) return "";
  return count === alerts.length ? "unconfirmed" : `${formatNumber(count)}\u00a0unconfirmed`;
}

/**
 * "at 22:20" for one alert, or "by 22:20" for several. A peer with an older version does not give the time.
 * @param {Alert[]} alerts that are unconfirmed
 * @param {Calendar} calendar
 */
export function resolveTime(alerts, calendar) {
  const last = alerts.reduce((latest, { resolvesAt }) => Math.max(latest, resolvesAt), 0);
  return last ? `${alerts.length === 1 ? "at" : "by"} ${calendar.moment(last)}` : "soon";
}

/**
 * What "unconfirmed" means, in whole sentences.
 * @param {Alert[]} alerts that are unconfirmed
 * @param {Calendar} calendar
 */
export function noLongerSent(alerts, calendar) {
  const time = resolveTime(alerts, calendar);
  return alerts.length === 1
    ? `No longer sent. Resolves ${time} unless it is sent again.`
    : `No longer sent. They resolve ${time} unless they are sent again.`;
}
