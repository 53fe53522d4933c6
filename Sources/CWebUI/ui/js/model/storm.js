// What a long list of alerts amounts to: its names, and the labels that many of them share.

import { labelValue } from "../filter/matcher.js";
import { compareText } from "../text/words.js";
import { isHiddenLabel, tieRank } from "./label-order.js";
import { sampleOf, tellsOfSource } from "./lines.js";
import { unconfirmedShare } from "./unconfirmed.js";
import { kindsByUrgency } from "./urgency.js";

/** Up to this many alerts, the list itself is quickly read. */
const SHORT_LIST = 40;
/** Less than a half, so that both are named when two clusters fail together. */
const LEAST_SHARE = 1 / 3;
/** Lower by three standard errors of a sample. */
const LEAST_SAMPLED_SHARE = 0.26;

/** @param {Alert[]} alerts */
export const isStorm = (alerts) => alerts.length > SHORT_LIST;

/**
 * The most urgent alert of each name and severity, with the number of such alerts and their `unconfirmedShare`.
 * @param {Alert[]} alerts
 * @param {import("./urgency.js").KindOrder} order within a severity
 */
export function countNames(alerts, order) {
  const byName = Map.groupBy(kindsByUrgency(alerts, order), ([{ name, severity }]) =>
    JSON.stringify([name, severity.name]),
  );
  return Array.from(byName, ([key, kinds]) => ({
    key,
    lead: kinds[0].find(({ isUnconfirmed }) => !isUnconfirmed) ?? kinds[0][0],
    count: kinds.reduce((sum, kind) => sum + kind.length, 0),
    unconfirmed: unconfirmedShare(kinds.length === 1 ? kinds[0] : kinds.flat()),
  }));
}

/**
 * The labels that many alerts share. Those by which routes group come first, since they usually name a place.
 * Then a label that narrows the list comes before one that every alert has, such as `env=prod`.
 * The percentage is rounded down, so that 100 means all.
 * @param {Alert[]} alerts
 * @param {Settings} settings
 */
export function sharedLabels(alerts, { severityLabel, hiddenLabels }) {
  const sample = sampleOf(alerts);
  const grouping = new Set(sample.flatMap(({ memberships }) => Object.keys(memberships[0]?.labels ?? {})));
  const names = new Set(
    sample.flatMap(({ labels }) => Object.keys(labels)).filter((name) => !isHiddenLabel(name)),
  );
  for (const name of ["alertname", severityLabel, ...hiddenLabels]) names.delete(name);
  // This runs at each key in the filter, so only the values that are frequent in a sample are counted.
  const candidates = [...names].flatMap((name) =>
    [...Map.groupBy(sample, ({ labels }) => labelValue(labels, name))]
      .filter(([value, having]) => value && having.length >= sample.length * LEAST_SAMPLED_SHARE)
      .filter(([value, [{ labels }]]) => grouping.has(name) || !tellsOfSource(name, value, labels))
      .map(([value]) => ({ name, value, count: 0 })),
  );
  for (const { labels } of alerts) {
    for (const candidate of candidates) if (labels[candidate.name] === candidate.value) candidate.count += 1;
  }
  return candidates
    .filter(({ count }) => count >= alerts.length * LEAST_SHARE)
    .map(({ name, value, count }) => ({ name, value, percent: Math.floor((100 * count) / alerts.length) }))
    .sort(
      (a, b) =>
        Number(grouping.has(b.name)) - Number(grouping.has(a.name)) ||
        Number(a.percent === 100) - Number(b.percent === 100) ||
        b.percent - a.percent ||
        tieRank(a.name) - tieRank(b.name) ||
        compareText(a.name + a.value, b.name + b.value),
    );
}

/**
 * How many items fit into some lines that wrap; at least one.
 * @param {number[]} widths
 * @param {number} room the width of a line
 * @param {number} lines
 * @param {number} reserve what must stay free at the end of the last line if some are left out
 */
export function fittingCount(widths, room, lines, reserve = 0) {
  let [line, used] = [1, 0];
  for (const [index, width] of widths.entries()) {
    if (used > 0 && used + width > room) [line, used] = [line + 1, 0];
    used += width;
    const isFull = line === lines && index < widths.length - 1 && used + reserve > room;
    if (index > 0 && (line > lines || isFull)) return index;
  }
  return widths.length;
}
