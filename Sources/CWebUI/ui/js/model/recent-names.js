// The alert names that a silence would have muted lately, besides those that fire now.

import { isRunnable, labelValue, writeMatcher } from "../filter/matcher.js";
import { escapeRegex } from "../filter/regex.js";
import { compareText, listFirst } from "../text/words.js";
import { muteTest } from "./page-labels.js";
import { listedValues } from "./pins.js";

export const RECENT_DAYS = 7;
const MAX_REQUESTS = 10;
const MAX_CRITICAL_REQUESTS = 3;
/** In characters after encoding. nginx rejects a request line of more than 8 kB. */
const MAX_EXCLUDED_LENGTH = 4000;

/** @typedef {{name: string, severity: Severity, isFiring?: boolean}} RecentName */
/** @typedef {{records: {labels: Labels}[], cursor?: string, warning?: string}} RecordPage */

/** @param {{labels: Labels}} alert */
const alertnameOf = ({ labels }) => labelValue(labels, "alertname");

/**
 * Whether the matchers list their alert names, so that no other can match.
 * @param {Matcher[]} matchers
 */
export const listsAlertNames = (matchers) =>
  matchers.some((one) => one.name === "alertname" && listedValues(one));

/**
 * Reads the history page by page. Each request leaves out the names that are known by then, so a rare alert is
 * found behind any number of a frequent one. The critical alerts come first, or a warning would hide the critical
 * stage of its name.
 * @param {Matcher[]} matchers
 * @param {{labels: Labels}[]} current the alerts that match now
 * @param {import("./severity.js").SeverityScale} scale
 * @param {(filter: string[], cursor?: string) => Promise<RecordPage>} fetchPage
 * @returns {Promise<{names: RecentName[], mayBeMore: boolean}>} with the current names; the most severe first
 */
export async function findRecentNames(matchers, current, scale, fetchPage) {
  // The server applies the other matchers.
  const mutes = muteTest(matchers.filter(isRunnable));
  const alerts = [...current];
  let [requests, mayBeMore] = [0, false];
  /**
   * @param {Matcher[]} filter
   * @param {() => {labels: Labels}[]} known
   * @param {number} maxRequests including those of an earlier search
   */
  const search = async (filter, known, maxRequests) => {
    /** @type {string | undefined} */
    let cursor;
    do {
      const page = await fetchPage([...filter, ...exclusion(known())].map(writeMatcher), cursor);
      alerts.push(...page.records);
      mayBeMore ||= Boolean(page.warning);
      cursor = page.cursor;
    } while (++requests < maxRequests && cursor);
    mayBeMore ||= Boolean(cursor);
  };
  const critical = () => alerts.filter(({ labels }) => scale.of(labels).level === "critical");
  await search([...matchers, scale.criticalMatcher], critical, MAX_CRITICAL_REQUESTS);
  await search(matchers, () => alerts, MAX_REQUESTS);
  const byName = Map.groupBy(
    alerts.filter(({ labels }) => mutes(labels)),
    alertnameOf,
  );
  const names = Array.from(byName, ([name, alike]) => ({
    name,
    severity: alike.map(({ labels }) => scale.of(labels)).reduce((a, b) => (b.rank < a.rank ? b : a)),
  }));
  names.sort((a, b) => a.severity.rank - b.severity.rank || compareText(a.name, b.name));
  return { names, mayBeMore };
}

/**
 * A matcher that rejects the names of these alerts. If they do not fit into a URL, it keeps the latest.
 * @param {{labels: Labels}[]} alerts
 * @returns {Matcher[]}
 */
function exclusion(alerts) {
  let length = 0;
  const names = [...new Set(alerts.map(alertnameOf).reverse())].filter((name) => {
    length += encodeURIComponent(`${name}|`).length;
    return length <= MAX_EXCLUDED_LENGTH;
  });
  return names.length > 0
    ? [{ name: "alertname", operator: "!~", value: names.map(escapeRegex).join("|") }]
    : [];
}

/**
 * Leaves out the names that fire, unless one was critical and is not now.
 * @param {RecentName[]} names
 * @param {{labels: Labels, severity: Severity}[]} current
 * @returns {RecentName[]}
 */
export function withoutCurrent(names, current) {
  const firing = Map.groupBy(current, alertnameOf);
  const isCritical = (/** @type {{severity: Severity}} */ { severity }) => severity.level === "critical";
  return names.flatMap((recent) => {
    const alike = firing.get(recent.name);
    if (!alike) return [recent];
    return isCritical(recent) && !alike.some(isCritical) ? [{ ...recent, isFiring: true }] : [];
  });
}

/** @param {RecentName} recent */
export const recentTitle = ({ name, severity, isFiring }) =>
  (name || "Unnamed alert") + (isFiring ? ` (${severity.name})` : "");

/**
 * The line beside Save. Empty unless a name is critical.
 * @param {RecentName[]} names
 * @param {boolean} mayBeMore
 */
export function describeCriticalNames(names, mayBeMore) {
  const critical = names.filter(({ severity }) => severity.level === "critical").map(recentTitle);
  if (critical.length === 0) return "";
  const end = mayBeMore ? ", and maybe more" : "";
  return `In the last ${RECENT_DAYS} days, this would also have muted ${listFirst(critical, 1)}${end}.`;
}
