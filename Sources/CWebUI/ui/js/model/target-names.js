// Names the alerts that an action is for, in a dialog or a confirmation.

import { isolateText, listFirst, shortenMiddle } from "../text/words.js";
import { unique } from "./collections.js";

const MAX_TARGET_NAMES = 3;
const MAX_TARGET_LABELS = 2;
const MAX_TARGET_TEXT = 60;

/**
 * "DiskFull (instance=db-1)", or "A, B, C and 2 more". The labels are the most telling ones that all the alerts share.
 * @param {Described[]} alerts at least one
 * @param {import("./lines.js").LineWriter} lines
 */
export function nameAlerts(alerts, lines) {
  const short = (/** @type {string} */ text) => isolateText(shortenMiddle(text, MAX_TARGET_TEXT));
  const names = unique(alerts.map(({ labels }) => labels.alertname ?? "Unnamed alert"));
  const listed = listFirst(names.map(short), MAX_TARGET_NAMES);
  const shared = lines
    .lineOf(alerts[0])
    .labels.filter(({ name, value }) => alerts.every(({ labels }) => labels[name] === value))
    .slice(0, MAX_TARGET_LABELS)
    .map(({ name, value }) => `${name}=${short(value)}`);
  return shared.length ? `${listed} (${shared.join(", ")})` : listed;
}
