// Label sets.

import { labelValue } from "../filter/matcher.js";
import { compareText } from "../text/words.js";
import { unique } from "./collections.js";
import { isHiddenLabel } from "./label-order.js";
import { isManualPage, OWN_PAGE_LABELS, PAGE_TARGET_LABEL, withoutBorrowed } from "./page-labels.js";

/**
 * Equal for equal sets, in whatever order.
 * @param {Labels} labels
 */
export const labelsKey = (labels) =>
  JSON.stringify(Object.entries(labels).sort(([a], [b]) => compareText(a, b)));

/**
 * @param {Labels} labels
 * @param {string[]} names "..." stands for all, as in `group_by`
 */
export function pickLabels(labels, names) {
  if (names.includes("...")) return labels;
  return Object.fromEntries(
    names.filter((name) => labelValue(labels, name)).map((name) => [name, labels[name]]),
  );
}

/**
 * The labels of an alert's group on a route. A manual page has a group of its own.
 * @param {Labels} labels
 * @param {string[]} groupBy
 */
export const routeGroupLabels = (labels, groupBy) =>
  pickLabels(labels, isManualPage(labels) ? [...groupBy, ...OWN_PAGE_LABELS] : groupBy);

/** @param {{labels: Labels}[]} items */
export function commonLabels(items) {
  return Object.fromEntries(
    Object.entries(items[0]?.labels ?? {}).filter(([name, value]) =>
      items.every(({ labels }) => labels[name] === value),
    ),
  );
}

/**
 * "cluster=eu-1, team=db"
 * @param {Labels} labels
 */
export const labelsText = (labels) =>
  Object.entries(withoutBorrowed(labels))
    .map((pair) => pair.join("="))
    .join(", ");

/**
 * What a group with these labels is called.
 * @param {Labels} labels
 */
export function groupTitle(labels) {
  const { alertname, ...others } = labels;
  if (isManualPage(labels)) return { title: alertname, subtitle: `for ${labels[PAGE_TARGET_LABEL]}` };
  if (!alertname) return { title: labelsText(others) || "Ungrouped", subtitle: "" };
  const telling = Object.entries(others).filter(([name]) => !isHiddenLabel(name));
  return { title: alertname, subtitle: telling.map((pair) => pair.join(" ")).join(", ") };
}

/**
 * @param {Labels} labels
 * @param {string[]} first the names to put in front
 */
export function orderedLabels(labels, first) {
  return unique([...first, ...Object.keys(labels)])
    .map((name) => [name, labelValue(labels, name)])
    .filter(([, value]) => value);
}
