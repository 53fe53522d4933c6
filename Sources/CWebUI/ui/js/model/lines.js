// What a line about an alert says: the text that tells it from the others, and its labels in order.

import { unique } from "./collections.js";
import {
  countValues,
  endOfValue,
  hostLabelOf,
  isHiddenLabel,
  sortLabelNames,
  tieRank,
} from "./label-order.js";
import { commonLabels, labelsText } from "./labels.js";
import { isManualPage, PAGE_TARGET_LABEL } from "./page-labels.js";

/** Labels are counted on this many alerts at most. */
const SAMPLE = 400;
/** The labels that all alerts have count as known only once the alerts have a few names. */
const FEW_NAMES = 3;
/** Further labels fill a line that may wrap up to this many characters. */
const WRAPPED_LENGTH = 130;
/** The part of a row that labels may take from the text. */
const LABEL_SHARE = 0.55;
/** The characters that labels may take on a line of their own. */
const LABEL_LINE = 50;

const SOURCE_LABEL = /^(job|endpoint|metrics_path|prometheus(_replica)?|replica|uid|id)$/;
const SOURCE_VALUE = /^(\d+(\.\d+){3}:\d+|[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|true|false)$/;

export class LineWriter {
  #families;
  #settings;
  #common;
  #known;
  /** @type {Map<string, Map<string, number>>} */
  #valueCounts = new Map();
  /** @type {WeakMap<Labels, {annotations: Labels, line: AlertLine}>} */
  #written = new WeakMap();

  /**
   * @param {Described[]} alerts all that a line has to be told from
   * @param {Settings} settings
   */
  constructor(alerts, settings) {
    this.#settings = settings;
    this.#families = Map.groupBy(alerts, ({ labels }) => labels.alertname);
    this.#common = commonLabels(alerts);
    this.#known = this.#families.size >= FEW_NAMES ? this.#common : {};
  }

  /**
   * @param {Described} alert
   * @returns {AlertLine}
   */
  lineOf(alert) {
    if (isManualPage(alert.labels)) return pageLine(alert);
    const known = this.#written.get(alert.labels);
    if (known?.annotations === alert.annotations) return known.line;
    const ordered = this.#labelsOf(alert);
    const named = this.#subjectOf(alert, ordered);
    const text = this.#textOf(alert, named).replace(/\s+/g, " ");
    const labels = ordered.map((label) => ({ ...label, end: endOfValue(text, label) }));
    const line = {
      text,
      labels,
      subject: labels.find(({ name, end }) => name === named?.name && end < Infinity),
    };
    this.#written.set(alert.labels, { annotations: alert.annotations, line });
    return line;
  }

  /** @param {Described} alert */
  #labelsOf({ labels }) {
    const { firstLabels } = this.#settings;
    const counts = this.#valueCountsOf(labels.alertname);
    const first = firstLabels.filter((name) => Object.hasOwn(labels, name));
    return unique([...first, ...sortLabelNames(Object.keys(labels), counts, this.#common)])
      .filter((name) => isListedLabel(name, this.#settings))
      .map((name) => ({
        name,
        value: labels[name],
        isLeading: first.includes(name) || (counts.get(name) ?? 1) > 1,
        isHost: name === hostLabelOf(labels),
        isMinor: tieRank(name) >= 0 || counts.get(name) === 0 || Object.hasOwn(this.#known, name),
      }));
  }

  /**
   * The label by which the alert's texts say which one it is: of those that they name, the one with the most values,
   * and then the longest.
   * @param {Described} alert
   * @param {{name: string, value: string}[]} labels
   */
  #subjectOf(alert, labels) {
    const counts = this.#valueCountsOf(alert.labels.alertname);
    // Many published rules continue their description with a dump of all labels.
    const prose = Object.values(textsOf(alert))
      .map((text) => text.split("\n", 1)[0])
      .join("\n");
    const isCommon = (/** @type {string} */ name) => Number(Object.hasOwn(this.#common, name));
    return labels
      .filter((label) => endOfValue(prose, label) < Infinity)
      .sort(
        (a, b) =>
          (counts.get(b.name) ?? 1) - (counts.get(a.name) ?? 1) ||
          isCommon(a.name) - isCommon(b.name) ||
          b.value.length - a.value.length,
      )
      .at(0);
  }

  /**
   * The summary, unless only the description says which one it is.
   * @param {Described} alert
   * @param {{name: string, value: string}} [subject]
   */
  #textOf(alert, subject) {
    const { summary, detail } = textsOf(alert);
    if (!summary || !detail) return summary || detail;
    if (subject) return endOfValue(summary, subject) < Infinity ? summary : detail;
    const isShared = sampleOf(this.#families.get(alert.labels.alertname) ?? [])
      .map(textsOf)
      .some((other) => other.summary === summary && other.detail !== detail);
    return isShared ? detail : summary;
  }

  /** @param {string} alertname */
  #valueCountsOf(alertname) {
    const counts =
      this.#valueCounts.get(alertname) ?? countValues(sampleOf(this.#families.get(alertname) ?? []));
    this.#valueCounts.set(alertname, counts);
    return counts;
  }
}

/**
 * Whether lists show a label beside an alert's text. Its name and its severity have places of their own.
 * @param {string} name
 * @param {Settings} settings
 */
export const isListedLabel = (name, { firstLabels, hiddenLabels, severityLabel }) =>
  name !== "alertname" &&
  name !== severityLabel &&
  !hiddenLabels.includes(name) &&
  (!isHiddenLabel(name) || firstLabels.includes(name));

/**
 * The line of a manual page: its text, its sender and its target.
 * @param {Described} page
 * @returns {AlertLine}
 */
function pageLine(page) {
  const { summary, detail } = textsOf(page);
  const target = {
    name: PAGE_TARGET_LABEL,
    value: page.labels[PAGE_TARGET_LABEL] ?? "",
    isLeading: true,
    end: Infinity,
  };
  return {
    text: [summary, detail.split("\n")[0]].filter(Boolean).join(" · "),
    labels: [target],
    subject: undefined,
  };
}

/**
 * The labels to show beside a line: those that neither its heading nor the visible part of its text shows. The text
 * is cut for the `leading` ones, which have a fixed allowance, and the `further` ones take the space that is left.
 * @param {AlertLine} line
 * @param {number} room how many characters the line has
 * @param {Labels} elsewhere
 * @param {boolean} areBelow whether the labels have a line of their own
 */
export function labelsBeside({ labels, subject }, room, elsewhere = {}, areBelow = false) {
  const allowance = areBelow ? LABEL_LINE : room * LABEL_SHARE;
  // Labels shorten the text, which can hide another value, so repeat until the text keeps its length.
  for (let visible = room; ; ) {
    const shown = labels.filter(
      ({ name, end }) => !Object.hasOwn(elsewhere, name) && (end === Infinity || end > visible),
    );
    const leading = leadingLabels(shown, allowance, subject);
    const left = leading.reduce((rest, label) => rest - lengthOf(label), room);
    if (areBelow || left >= visible)
      return {
        leading,
        further: shown.filter((label) => !leading.includes(label) && label.end === Infinity),
      };
    visible = left;
  }
}

/** @param {LineLabel} label */
const lengthOf = ({ name, value }) => name.length + value.length + 2;

/**
 * Chooses labels within an allowance, and keeps their order. The label that distinguishes the alert best is chosen
 * first, and the other distinguishing ones shortest first, so that most of them fit. The subject and the host follow.
 * @param {LineLabel[]} labels
 * @param {number} allowance in characters
 * @param {LineLabel} [subject]
 */
function leadingLabels(labels, allowance, subject) {
  const telling = labels.filter((label) => label.isLeading);
  const first = subject?.isLeading ? subject : (telling[0] ?? subject ?? labels[0]);
  const wanted = unique([
    ...labels.filter((label) => label === first),
    ...telling.sort((a, b) => lengthOf(a) - lengthOf(b)),
    ...labels.filter((label) => label === subject),
    ...labels.filter((label) => label.isHost),
    ...labels.filter((label) => !label.isMinor),
  ]);
  let left = allowance;
  const chosen = wanted.filter((label, index) => {
    const fits = index === 0 || lengthOf(label) <= left;
    if (fits) left -= lengthOf(label);
    return fits;
  });
  return labels.filter((label) => chosen.includes(label));
}

/**
 * The labels after a line that may wrap.
 * @param {AlertLine} line
 * @param {Labels} [elsewhere] labels that a heading shows
 */
export function labelsAfter(line, elsewhere) {
  const { leading, further } = labelsBeside(line, Infinity, elsewhere, true);
  let length = line.text.length;
  return [...leading, ...further].filter((label, index) => {
    length += lengthOf(label);
    return index < leading.length || length <= WRAPPED_LENGTH;
  });
}

/**
 * A line as plain text.
 * @param {AlertLine} line
 */
export function lineText(line) {
  const labels = labelsAfter(line).map(({ name, value }) => `${name} ${value}`);
  return [line.text, labels.join(", ")].filter(Boolean).join(" · ");
}

/** @param {Described} alert */
export function textsOf({ annotations: { summary = "", description = "", message = "" } }) {
  return { summary: summary.trim(), detail: description.trim() || message.trim() };
}

/** @param {Described} alert */
export function summaryOf(alert) {
  const { summary, detail } = textsOf(alert);
  return summary || detail || labelsText(alert.labels);
}

/**
 * Whether a label describes the exporter or Prometheus instead of what is wrong. The summary of a storm and the
 * row of a silence, which have room for only a few labels, put these aside.
 * @param {string} name
 * @param {string} value
 * @param {Labels} labels
 */
export function tellsOfSource(name, value, { job }) {
  const isExporter = /^(service|container|pod)$/.test(name) && Boolean(job) && value.includes(job);
  return isExporter || SOURCE_LABEL.test(name) || SOURCE_VALUE.test(value);
}

/**
 * @template Item
 * @param {Item[]} items
 */
export function sampleOf(items) {
  if (items.length <= SAMPLE) return items;
  return Array.from({ length: SAMPLE }, (_, index) => items[Math.floor((index * items.length) / SAMPLE)]);
}
