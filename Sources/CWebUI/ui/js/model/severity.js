// Gives each value of the severity label its rank and its sign.

import { labelValue } from "../filter/matcher.js";
import { formatNumber, plural } from "../text/words.js";
import { countBy } from "./collections.js";

export const LEVELS = ["critical", "error", "warning", "info", "none"];

export class SeverityScale {
  /** @type {Map<string, Severity>} */
  #byName = new Map();
  /** @type {Severity} */
  #other;

  /** @param {Settings} settings */
  constructor({ severityLabel, severities, severityColors }) {
    this.label = severityLabel;
    this.#other = { name: "other", rank: severities.length, level: "none" };
    for (const [rank, written] of severities.entries()) {
      const name = written.toLowerCase();
      const level = LEVELS.includes(name) ? name : LEVELS[Math.min(rank, LEVELS.indexOf("info"))];
      this.#byName.set(name, { name, rank, level, color: severityColors[written] });
    }
  }

  /** @param {string} value */
  named(value) {
    return this.#byName.get(value) ?? this.#byName.get(value.toLowerCase()) ?? this.#other;
  }

  /** @param {Labels} labels */
  of(labels) {
    return this.named(labelValue(labels, this.label));
  }
}

/**
 * The worst first.
 * @param {{severity: Severity}[]} alerts
 */
export function countSeverities(alerts) {
  return [...countBy(alerts, (alert) => alert.severity)].sort(([a], [b]) => a.rank - b.rank);
}

/**
 * "5 critical", "4 errors"
 * @param {Severity} severity
 * @param {number} count
 */
export function severityCount({ name }, count) {
  if (name === "none") return `${formatNumber(count)} without severity`;
  return name === "error" || name === "warning" ? plural(count, name) : plural(count, name, name);
}
