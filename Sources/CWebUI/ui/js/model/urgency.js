// The order of the wall board, which is that of a page (`PageSummary` in the server).

import { formatNumber } from "../text/words.js";
import { countBy } from "./collections.js";

/** @param {Alert} alert */
const needOfAttention = ({ condition }) => ({ firing: 0, acknowledged: 1 })[condition] ?? 2;

/**
 * A kind is the alerts of one priority and one name. Within a priority the rarest name comes first, because one
 * cause has many consequences.
 * @param {Alert[]} alerts
 */
function kindsOf(alerts) {
  return [...Map.groupBy(alerts, ({ priority }) => priority).values()].flatMap((level) =>
    [...Map.groupBy(level, ({ name }) => name).values()].sort((a, b) => a.length - b.length),
  );
}

/**
 * Unacknowledged before acknowledged, then the most severe and the rarest name.
 * @param {Alert[]} alerts
 */
export const kindsByUrgency = (alerts) =>
  kindsOf(alerts).sort(
    ([a], [b]) => needOfAttention(a) - needOfAttention(b) || a.severity.rank - b.severity.rank,
  );

/**
 * In the order of their kinds, and within a kind the latest start first.
 * @param {Alert[]} alerts
 */
export const sortByUrgency = (alerts) =>
  kindsByUrgency(alerts).flatMap((kind) => kind.sort((a, b) => b.startsAt - a.startsAt));

/**
 * The order on a receiver's page. Unlike on the board, an acknowledged alert stays with those of its severity.
 * @param {Alert[]} alerts by priority
 */
export const rarestFirst = (alerts) => kindsOf(alerts).flat();

/**
 * Among equally urgent groups, each name gets its first place before any gets a second one.
 * @template {{alerts: Alert[]}} Item
 * @param {Item[]} groups of alerts from `sortByUrgency` or `rarestFirst`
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
