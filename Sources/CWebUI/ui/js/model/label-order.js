// The order in which a row shows labels, and which of them its text already contains. `LabelOrder` in the server
// has the same rules for a page, and Tests/Vectors/pages/labels.json tests both.

import { labelValue } from "../filter/matcher.js";

/** The labels that Prometheus and its operator add to a scraped series, and the ID of a Kubernetes object. */
const SCRAPE_LABELS =
  "instance pod namespace service container job endpoint metrics_path prometheus prometheus_replica uid".split(
    " ",
  );
const HOST_LABELS = ["node", "host", "hostname", "instance"];
const UUID_OR_HASH = /[\da-f-]{32}/;
const NUMBER_OR_BOOLEAN = /^(-?\d*(\.\d*)?|true|false)$/i;
const WORD_CHARACTER = /[\p{Alphabetic}\p{Nd}_-]/u;

/**
 * Whether a label is internal to its sender, like Grafana's `__alert_rule_uid__`.
 * @param {string} name
 */
export const isHiddenLabel = (name) => name.startsWith("__");

/**
 * Ordinary names come first, with a negative rank, then the scrape labels. A name of three or more words, such as
 * `app_kubernetes_io_name`, is usually copied metadata, and comes between `container` and `job`.
 * @param {string} name
 */
export const tieRank = (name) =>
  name.split(/[_./ -]/).filter(Boolean).length >= 3
    ? SCRAPE_LABELS.indexOf("container") + 0.5
    : SCRAPE_LABELS.indexOf(name);

/**
 * Whether a value says nothing without its name, because it is an ID, a number or a boolean.
 * @param {{name: string, value: string}} label
 */
export const needsName = ({ name, value }) =>
  name === "uid" || UUID_OR_HASH.test(value) || NUMBER_OR_BOOLEAN.test(value);

/**
 * The name of the label that says best on which host an alert fires.
 * @param {Labels} labels
 */
export const hostLabelOf = (labels) => HOST_LABELS.find((name) => Object.hasOwn(labels, name));

/**
 * How many values each label has among some alerts. Lacking it counts as one. The count is 0 for an opaque ID that
 * distinguishes no more alerts than the readable labels do, such as `uid` beside `pod`, so that it sorts last.
 * @param {{labels: Labels}[]} alerts
 */
export function countValues(alerts) {
  const names = [...new Set(alerts.flatMap(({ labels }) => Object.keys(labels)))];
  const valuesOf = (/** @type {string} */ name) => alerts.map(({ labels }) => labelValue(labels, name));
  const counts = new Map(names.map((name) => [name, new Set(valuesOf(name)).size]));
  const ids = names.filter(
    (name) => name === "uid" || valuesOf(name).every((value) => !value || UUID_OR_HASH.test(value)),
  );
  const readable = names.filter((name) => !ids.includes(name) && !isHiddenLabel(name));
  const distinctBy = (/** @type {string[]} */ some) =>
    new Set(alerts.map(({ labels }) => JSON.stringify(some.map((name) => labelValue(labels, name))))).size;
  for (const id of ids) if (distinctBy([...readable, id]) === distinctBy(readable)) counts.set(id, 0);
  return counts;
}

/**
 * The labels that differ among the alerts of a name, most values first; then those that other alerts lack; then
 * those of all alerts. Ties are decided by `tieRank`, and then alphabetically.
 * @param {string[]} names
 * @param {Map<string, number>} valueCounts among the alerts of the name
 * @param {Labels} shared the labels that all alerts have
 */
export function sortLabelNames(names, valueCounts, shared) {
  return names
    .filter((name) => !isHiddenLabel(name))
    .sort(
      (a, b) =>
        (valueCounts.get(b) ?? 1) - (valueCounts.get(a) ?? 1) ||
        Number(Object.hasOwn(shared, a)) - Number(Object.hasOwn(shared, b)) ||
        tieRank(a) - tieRank(b) ||
        (a < b ? -1 : 1),
    );
}

/**
 * Where a label's value ends in a text that contains it as whole words, or else infinity. A number must follow
 * the label's name: "for 5 minutes" does not say `partition=5`.
 * @param {string} text
 * @param {{name: string, value: string}} label
 */
export function endOfValue(text, { name, value }) {
  if (!/^\d+$/.test(value)) return endOfWords(text, value);
  const ends = [" ", "=", ":", ": "].map((gap) =>
    endOfWords(text.toLowerCase(), name.toLowerCase() + gap + value),
  );
  return Math.min(...ends);
}

/**
 * @param {string} text
 * @param {string} words
 */
function endOfWords(text, words) {
  for (let at = text.indexOf(words); words && at >= 0; at = text.indexOf(words, at + 1)) {
    const end = at + words.length;
    if (!WORD_CHARACTER.test((text[at - 1] ?? "") + (text[end] ?? ""))) return end;
  }
  return Infinity;
}
