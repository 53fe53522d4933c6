// The order of alert names. A receiver's page has the order of a page (`PageSummary` in the server). The wall board and
// the list's summary also show alerts that have fired for days, so they order by age too.

import { HOUR, MINUTE } from "../text/duration.js";
import { formatNumber } from "../text/words.js";
import { countBy, unique } from "./collections.js";

/** @typedef {(kinds: Alert[][]) => Alert[][]} KindOrder orders the kinds of one priority */

/** The alerts of a name that began within this time of its newest decide its place. */
const RECENT_SPAN = 3 * HOUR;

/** @param {Alert} alert */
const needOfAttention = ({ condition }) => ({ firing: 0, acknowledged: 1 })[condition] ?? 2;

/**
 * The rarest name comes first, because one cause has many consequences.
 * @type {KindOrder}
 */
export const byRarity = (kinds) => kinds.toSorted((a, b) => a.length - b.length);

/**
 * The smallest sum of ages comes first, so a rare and recent name precedes both its many consequences and a lone alert
 * of last week. The storm has a large sum, and would sink among the old alerts. So the name with the greatest
 * count² ÷ mean age comes second, unless it is first. Only a name's recent alerts count, or one forgotten alert would
 * sink the new ones with it.
 * @param {number} now
 * @returns {KindOrder}
 */
export const byTotalAge = (now) => (kinds) => {
  const sorted = kinds
    .map((kind) => {
      const ages = kind.map(({ startsAt }) => Math.max(now - startsAt, MINUTE));
      const newest = ages.reduce((a, b) => Math.min(a, b));
      const recent = ages.filter((age) => age <= newest + RECENT_SPAN);
      const totalAge = recent.reduce((sum, age) => sum + age, 0);
      return { kind, totalAge, intensity: recent.length ** 2 / (totalAge / recent.length) };
    })
    .sort((a, b) => a.totalAge - b.totalAge);
  const storm = sorted.reduce((most, one) => (one.intensity > most.intensity ? one : most));
  return unique([sorted[0], storm, ...sorted]).map(({ kind }) => kind);
};

/**
 * Splits items into those that are not unconfirmed and those that are, and leaves out an empty half.
 * @template Item
 * @param {Item[]} items
 * @param {(item: Item) => boolean} isUnconfirmed
 */
const confirmedAndNot = (items, isUnconfirmed) =>
  [items.filter((item) => !isUnconfirmed(item)), items.filter(isUnconfirmed)].filter((half) => half.length);

/** @param {Alert[]} kind */
const areUnconfirmed = (kind) => kind.every(({ isUnconfirmed }) => isUnconfirmed);

/**
 * A kind is the alerts of one priority and one name. Those that are all unconfirmed come last in their priority.
 * They are ordered apart, or the storm of a deleted rule would take the place of a real one.
 * @param {Alert[]} alerts
 * @param {KindOrder} order
 */
function kindsOf(alerts, order) {
  return [...Map.groupBy(alerts, ({ priority }) => priority).values()].flatMap((level) =>
    confirmedAndNot([...Map.groupBy(level, ({ name }) => name).values()], areUnconfirmed).flatMap(order),
  );
}

/**
 * Unacknowledged before acknowledged, then the most severe, then in the given order.
 * @param {Alert[]} alerts
 * @param {KindOrder} order
 */
export const kindsByUrgency = (alerts, order) =>
  kindsOf(alerts, order).sort(
    ([a], [b]) => needOfAttention(a) - needOfAttention(b) || a.severity.rank - b.severity.rank,
  );

/**
 * Moves the unconfirmed alerts of each priority to its end, so that none leads a group in which an alert as urgent
 * still fires.
 * @param {Alert[]} alerts those of one priority follow each other
 */
const unconfirmedLast = (alerts) =>
  [...Map.groupBy(alerts, ({ priority }) => priority).values()].flatMap((level) =>
    confirmedAndNot(level, ({ isUnconfirmed }) => isUnconfirmed).flat(),
  );

/**
 * The order on the board: that of the kinds, and within a kind the latest start first.
 * @param {Alert[]} alerts
 * @param {number} now
 */
export const sortByUrgency = (alerts, now) =>
  unconfirmedLast(
    kindsByUrgency(alerts, byTotalAge(now)).flatMap((kind) => kind.sort((a, b) => b.startsAt - a.startsAt)),
  );

/**
 * The order on a receiver's page. Unlike on the board, an acknowledged alert stays with those of its severity.
 * @param {Alert[]} alerts by priority
 */
export const rarestFirst = (alerts) => unconfirmedLast(kindsOf(alerts, byRarity).flat());

/**
 * Among equally urgent groups, each name gets its first place before any gets a second one. The groups that an
 * unconfirmed alert leads follow them all.
 * @template {{alerts: Alert[]}} Item
 * @param {Item[]} groups of alerts from `sortByUrgency` or `rarestFirst`
 */
export function namesFirst(groups) {
  const levels = Map.groupBy(
    groups,
    ({ alerts: [lead] }) => `${needOfAttention(lead)} ${lead.severity.rank}`,
  );
  const halves = [...levels.values()].flatMap((level) =>
    confirmedAndNot(level, ({ alerts }) => alerts[0].isUnconfirmed),
  );
  return halves.flatMap((half) => {
    const kinds = [...Map.groupBy(half, ({ alerts }) => alerts[0].name).values()];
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
