// Tells the two ways in which time intervals mute a route. The API's `mutedBy` has the route's active intervals if
// none of them applies, and otherwise those of its mute intervals that apply. Only the routes say which it is.

import { joinPresent, listWords } from "../text/words.js";
import { matchingRoutes } from "./routes.js";

/** @typedef {Pick<ApiRoute, "activeTimeIntervals" | "muteTimeIntervals">} RouteIntervals */

/**
 * Those of the intervals that mute because they do not apply. If that cannot be told, because a route has the same
 * intervals in both of its lists, they count as mute intervals.
 * @param {string[]} mutedBy
 * @param {RouteIntervals[]} routes all of which are muted
 */
export function outsideIntervals(mutedBy, routes) {
  const isNamed = (/** @type {string} */ name) => mutedBy.includes(name);
  const muting = new Set(routes.flatMap((route) => route.muteTimeIntervals));
  const outside = routes.flatMap(({ activeTimeIntervals: active, muteTimeIntervals: mute }) => {
    const hasNoOtherCause = !mute.some(isNamed) || active.some((name) => !muting.has(name));
    return active.every(isNamed) && hasNoOtherCause ? active : [];
  });
  return mutedBy.filter((name) => outside.includes(name));
}

/**
 * "outside office-hours", "muted by migration", or both. Alertmanager does not list its routes, so there the words
 * have to fit either case.
 * @param {string[]} mutedBy
 * @param {RouteIntervals[]} routes all of which are muted
 */
export function describeIntervals(mutedBy, routes) {
  if (routes.length === 0) return `muted (${mutedBy.join(", ")})`;
  const outside = outsideIntervals(mutedBy, routes);
  const muting = mutedBy.filter((name) => !outside.includes(name));
  return joinPresent([
    outside.length > 0 && `outside ${listWords(outside)}`,
    muting.length > 0 && `muted by ${listWords(muting)}`,
  ]);
}

/**
 * Sets `isOutside` in the record of a mute by time intervals. A record names no route, so this relies on the routes
 * that lead the alert to the record's receiver today.
 * @param {HistoryRecord} record
 * @param {ApiRoute | undefined} root
 * @returns {HistoryRecord}
 */
export function withIntervalKind(record, root) {
  if (record.kind !== "mute" || !record.timeIntervals || !root) return record;
  const names = record.timeIntervals;
  const routes = matchingRoutes(root, record.labels).filter(({ receiver }) => receiver === record.receiver);
  const isOutside =
    routes.some((route) => outsideIntervals(names, [route]).length === names.length) &&
    !routes.some((route) => names.every((name) => route.muteTimeIntervals.includes(name)));
  return { ...record, isOutside };
}
