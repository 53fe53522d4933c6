// The label line of a group: the labels that its alerts share, and how much of them fits.

import { needsName, tieRank } from "./label-order.js";
import { isListedLabel } from "./lines.js";
import { isManualPage } from "./page-labels.js";

/** @typedef {{label: LineLabel, hasName: boolean}} FittedLabel */
/**
 * @typedef {object} LabelSpace
 * @property {number[]} widths of each line of text
 * @property {number} countWidth what "+N" takes from the last line
 * @property {(label: LineLabel, hasName: boolean) => number} widthOf including the gap after the label
 */

/** The first labels keep their names within this part of the space, even if later values then do not fit. */
const NAMED_SHARE = 0.25;
/** No screen has room for more. */
const MAX_FITTED_LABELS = 100;

/**
 * Returns a test of whether a label of the group's first alert belongs on the line. A group label does only if the
 * title is too long to show it, as with `group_by: ['...']`.
 * @param {{alerts: {labels: Labels}[], labels: Labels}} group
 * @param {Settings} settings
 * @param {number} titleRoom how many characters the title has for labels
 * @returns {(name: string) => boolean}
 */
export function labelLineTest({ alerts, labels: groupLabels }, settings, titleRoom) {
  let length = 0;
  const inTitle = Object.keys(groupLabels).filter((name) => {
    if (name !== "alertname") length += name.length + groupLabels[name].length + 3;
    return length <= titleRoom;
  });
  return (name) => {
    const value = alerts[0].labels[name];
    return (
      isListedLabel(name, settings) &&
      !inTitle.includes(name) &&
      alerts.every(({ labels }) => labels[name] === value && !isManualPage(labels))
    );
  };
}

/**
 * Sorts a row's labels for the line. A row puts last what all alerts have, but in an outage that is the failed cluster.
 * @param {LineLabel[]} labels
 */
export function sortForLabelLine(labels) {
  const isLast = (/** @type {LineLabel} */ label) => Number(Boolean(label.isMinor) && needsName(label));
  const others = labels.filter((label) => !label.isLeading);
  return [
    ...labels.filter((label) => label.isLeading),
    ...others.sort((a, b) => isLast(a) - isLast(b) || tieRank(a.name) - tieRank(b.name)),
  ];
}

/**
 * Drops names before values: the first labels have their names, the others follow as bare values, and the rest are
 * counted.
 * @param {LineLabel[]} labels in order
 * @param {LabelSpace} space
 * @param {LineLabel} [subject] gets its space early, as the host does
 */
export function fitLabels(labels, space, subject) {
  const whole = placeLabels(labels, labels.length, space.widths, space, subject);
  if (whole.omitted === 0) return whole;
  const widths = space.widths.with(-1, (space.widths.at(-1) ?? 0) - space.countWidth);
  let share = NAMED_SHARE * space.widths.reduce((sum, width) => sum + width);
  let namedCount = 0;
  for (; namedCount < labels.length; namedCount++) {
    share -= space.widthOf(labels[namedCount], true);
    if (share < 0) break;
  }
  let best = placeLabels(labels, namedCount, widths, space, subject);
  while (namedCount++ < Math.min(labels.length, MAX_FITTED_LABELS)) {
    const next = placeLabels(labels, namedCount, widths, space, subject);
    if (![...best.values].every((value) => next.values.has(value))) break;
    best = next;
  }
  return best;
}

/**
 * Puts each label on the first line that has room for it. The first `namedCount` labels have their names.
 * @param {LineLabel[]} labels
 * @param {number} namedCount
 * @param {number[]} widths
 * @param {LabelSpace} space
 * @param {LineLabel} [subject]
 */
function placeLabels(labels, namedCount, widths, { widthOf }, subject) {
  const lines = widths.map((room) => ({
    room,
    items: /** @type {(FittedLabel & {index: number})[]} */ ([]),
  }));
  const wanted = labels
    .map((label, index) => ({
      label,
      index,
      isEarly: index === 0 || label === subject || Boolean(label.isHost),
    }))
    .sort((a, b) => Number(b.isEarly) - Number(a.isEarly))
    .slice(0, MAX_FITTED_LABELS);
  /** @type {Set<string>} */
  const values = new Set();
  let omitted = labels.length;
  for (const { label, index } of wanted) {
    // A number such as `partition 3` can be all that tells two groups apart.
    const hasName = index < namedCount || (label.isLeading && needsName(label));
    if (!hasName && needsName(label)) continue;
    if (hasName || !values.has(label.value)) {
      const width = widthOf(label, hasName);
      const line = lines.find(({ room }) => width <= room);
      if (!line) continue;
      line.room -= width;
      line.items.push({ label, hasName, index });
      values.add(label.value);
    }
    omitted--;
  }
  return { lines: lines.map(({ items }) => items.sort((a, b) => a.index - b.index)), values, omitted };
}
