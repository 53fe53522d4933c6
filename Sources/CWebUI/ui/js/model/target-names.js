// Names the alerts that an action is for, in a dialog or a confirmation.

import { isolateText, listFirst, shortenMiddle } from "../text/words.js";
import { unique } from "./collections.js";

/** The first form that fits is used, or else the last. `maxText` is for each name and each value. */
const TARGET_FORMS = [
  { maxNames: 3, maxLabels: 2, maxText: 60 },
  { maxNames: 3, maxLabels: 1, maxText: 60 },
  { maxNames: 1, maxLabels: 1, maxText: 36 },
];

/**
 * "DiskFull (instance=db-1)", or "A, B, C and 2 more". The labels are the most telling ones that all the alerts share.
 * @param {Described[]} alerts at least one
 * @param {import("./lines.js").LineWriter} lines
 * @param {number} room in characters
 */
export function nameAlerts(alerts, lines, room = Infinity) {
  const names = unique(alerts.map(({ labels }) => labels.alertname ?? "Unnamed alert"));
  const shared = lines
    .lineOf(alerts[0])
    .labels.filter(({ name, value }) => alerts.every(({ labels }) => labels[name] === value));
  const texts = TARGET_FORMS.map(({ maxNames, maxLabels, maxText }) => {
    const short = (/** @type {string} */ text) => isolateText(shortenMiddle(text, maxText));
    const listed = listFirst(names.map(short), maxNames);
    const labels = shared.slice(0, maxLabels).map(({ name, value }) => `${name}=${short(value)}`);
    return labels.length ? `${listed} (${labels.join(", ")})` : listed;
  });
  return texts.find((text) => text.length <= room) ?? texts[texts.length - 1];
}
