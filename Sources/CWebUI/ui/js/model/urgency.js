// The order of the wall board, which is that of a page (`PageSummary` in the server).

import { formatNumber } from "../text/words.js";
import { countBy } from "./collections.js";

/** @param {Alert} alert */
const needOfAttention = ({ condition }) => ({ firing: 0, acknowledged: 1 })[condition] ?? 2;

/** @param {Alert} alert */
const kindOfAlert = (alert) => `${needOfAttention(alert)} ${alert.severity.rank} ${alert.name}`;

/**
 * Unacknowledged before acknowledged, then the most severe, the rarest name and the latest start.
 * @param {Alert[]} alerts
 */
export function sortByUrgency(alerts) {
  return [...Map.groupBy(alerts, kindOfAlert).values()]
    .map((kind) => kind.sort((a, b) => b.startsAt - a.startsAt))
    .sort(
      (a, b) =>
        needOfAttention(a[0]) - needOfAttention(b[0]) ||
        a[0].severity.rank - b[0].severity.rank ||
        a.length - b.length,
    )
    .flat();
}

/**
 * Among equally urgent groups, each name gets its first place before any gets a second one.
 * @template {{alerts: Alert[]}} Item
 * @param {Item[]} groups of alerts from `sortByUrgency`
 */
export function namesFirst(groups) {
  const levels = Map.groupBy(
    groups,
    ({ alerts: [lead] }) => `${needOfAttention(lead)} ${lead.severity.rank}`,
  );
  return [...levels.values()].flatMap((level) => {
    const kinds = [...Map.groupBy(level, ({ alerts }) => alerts[0].name).values()];
    return [...kinds.map(([first]) => first), ...kinds.flatMap((kind) => kind.slice(1))];
  });
}

/**
 * "1 DatabaseDown · 40 PodDown · 3 more"
 * @param {Alert[]} alerts from `sortByUrgency`
 * @param {number} most how many names
 */
export function nameCounts(alerts, most) {
  const counts = [...countBy(alerts, ({ name }) => name)];
  const others = counts.slice(most).reduce((sum, [, count]) => sum + count, 0);
  const named = counts.slice(0, most).map(([name, count]) => `${formatNumber(count)}\u00a0${name}`);
  return [...named, ...(others ? [`${formatNumber(others)}\u00a0more`] : [])].join(" · ");
}
