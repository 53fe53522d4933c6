// Matchers for alerts that somebody has selected.

import { labelsTest, labelValue, oneOf } from "../filter/matcher.js";
import { unique } from "./collections.js";

/**
 * A matcher for exactly the values that these alerts have in a label. It accepts an absent label if one of them
 * lacks it.
 * @param {string} name
 * @param {{labels: Labels}[]} alerts
 */
export const valuesMatcher = (name, alerts) =>
  oneOf(name, unique(alerts.map(({ labels }) => labelValue(labels, name))).sort());

/**
 * The narrowest single selector: each label that any of them has, and `alertname` even if none has it.
 * @param {{labels: Labels}[]} alerts
 */
export function coveringMatchers(alerts) {
  const names = unique([...alerts.flatMap(({ labels }) => Object.keys(labels)), "alertname"]);
  return names.map((name) => valuesMatcher(name, alerts));
}

/**
 * Each label that all of them have, with its values.
 * @param {{labels: Labels}[]} alerts
 */
function sharedMatchers(alerts) {
  return Object.keys(alerts[0].labels)
    .filter((name) => alerts.every(({ labels }) => labelValue(labels, name)))
    .map((name) => valuesMatcher(name, alerts));
}

/**
 * Selectors that together match the selected alerts and none of the others.
 * @param {{labels: Labels}[]} selected
 * @param {{labels: Labels}[]} others
 * @returns {Matcher[][]}
 */
export function exactSelectors(selected, others) {
  const matchers = sharedMatchers(selected);
  const matches = labelsTest(matchers);
  const caught = others.filter(({ labels }) => matches(labels));
  if (matchers.length && caught.length === 0) return [matchers];
  if (selected.length > 1) {
    const half = Math.ceil(selected.length / 2);
    return [selected.slice(0, half), selected.slice(half)].flatMap((part) => exactSelectors(part, caught));
  }
  // The others have all labels of this alert, and more.
  const extra = unique(caught.flatMap(({ labels }) => Object.keys(labels))).filter(
    (name) => !labelValue(selected[0].labels, name),
  );
  return [[...matchers, ...extra.map((name) => oneOf(name, [""]))]];
}
