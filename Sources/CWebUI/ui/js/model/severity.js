// Gives each value of the severity label its rank and its sign.

import { labelValue } from "../filter/matcher.js";
import { escapeRegex } from "../filter/regex.js";
import { formatNumber, plural } from "../text/words.js";
import { unique } from "./collections.js";
import { isManualPage } from "./page-labels.js";

/** The most severe first. A word that nobody has explained may be serious, so it stands above `info`. */
const LEVELS = ["critical", "error", "warning", "other", "info", "none"];

const USUAL_WORDS = new Map(
  Object.entries({
    critical: "critical crit page pager paging fatal emergency emerg disaster urgent p0 p1 sev0 sev1",
    error: "error err high major p2 sev2",
    warning: "warning warn medium moderate average minor ticket p3 sev3",
    info: "info information informational notice low debug p4 p5 sev4 sev5",
    none: "none",
  }).flatMap(([level, words]) => words.split(" ").map((word) => [word, level])),
);

const WORDS = "(?:watchdog|deadman|heartbeat)";
/**
 * A pattern, in any case, for the names of alerts that are meant to fire all the time. It spares a real alert such as
 * `HeartbeatMissing`. The server has the same rule in `AlwaysFiring`.
 */
export const ALWAYS_FIRING = `${WORDS}|.*${WORDS}s?switch`;
const alwaysFiring = new RegExp(`^(?:${ALWAYS_FIRING})$`, "i");

/** @param {string} name */
export const isAlwaysFiring = (name) => alwaysFiring.test(name);

export class SeverityScale {
  /** @type {Severity[]} */
  #listed;
  /** @type {Map<string, Severity>} */
  #byValue = new Map();
  #routine;

  /** @param {Settings} settings */
  constructor({ severityLabel, severities, severityColors, watchdog }) {
    this.label = severityLabel;
    this.#routine = new Set(["InfoInhibitor", watchdog]);
    this.#listed = severities.map((name, rank) => ({
      name,
      rank,
      level: LEVELS.find((level) => level === name.toLowerCase()) ?? (rank < 3 ? LEVELS[rank] : "info"),
      color: severityColors[name],
    }));
  }

  /** @param {string} value */
  named(value) {
    const severity = this.#byValue.get(value) ?? this.#classify(value || "none");
    this.#byValue.set(value, severity);
    return severity;
  }

  /** @param {Labels} labels */
  of(labels) {
    if (isManualPage(labels)) return this.named("critical");
    return this.named(this.isRoutine(labels) ? "none" : labelValue(labels, this.label));
  }

  /**
   * Accepts the critical values, also in spellings such as `SEV-1`.
   * @returns {Matcher}
   */
  get criticalMatcher() {
    const words = unique([...this.#listed.map(({ name }) => name), ...USUAL_WORDS.keys()])
      .filter((word) => this.named(word).level === "critical")
      .map((word) => escapeRegex(word).replace(/(?<=[a-z])\d$/i, "[-_ ]?$&"));
    return { name: this.label, operator: "=~", value: `(?i)${words.join("|")}` };
  }

  /** @param {Labels} labels */
  isRoutine({ alertname }) {
    return this.#routine.has(alertname) || isAlwaysFiring(alertname);
  }

  /**
   * A value that the settings do not list ranks with those of its level, or else between its neighbours.
   * @param {string} name
   * @returns {Severity}
   */
  #classify(name) {
    const word = name.toLowerCase();
    const listed = this.#listed.find((one) => one.name.toLowerCase() === word);
    if (listed) return listed;
    const level = USUAL_WORDS.get(word.replace(/[-_ ]/, "")) ?? "other";
    const alike = this.#listed.find((one) => one.level === level);
    if (alike) return { ...alike, name };
    const place = LEVELS.indexOf(level);
    const above = this.#listed.findLastIndex((one) => LEVELS.indexOf(one.level) < place);
    return { name, level, rank: above + (place + 1) / 8 };
  }
}

/**
 * The worst first. Several words for one level count together, under the name of the level.
 * @param {{severity: Severity}[]} alerts
 * @returns {[Severity, number][]}
 */
export function countSeverities(alerts) {
  const kinds = Map.groupBy(alerts, ({ severity }) =>
    severity.level === "other" ? severity : severity.level,
  );
  /** @type {[Severity, number][]} */
  const counts = Array.from(kinds.values(), (all) => {
    const [{ severity }] = all;
    const isOneWord = all.every((alert) => alert.severity === severity);
    return [isOneWord ? severity : { ...severity, name: severity.level }, all.length];
  });
  return counts.sort(([a], [b]) => a.rank - b.rank);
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

/**
 * Its word, unless the sign says it all.
 * @param {Severity} severity
 */
export const ownWord = ({ name, level }) => (name.toLowerCase() === level && level !== "other" ? "" : name);
