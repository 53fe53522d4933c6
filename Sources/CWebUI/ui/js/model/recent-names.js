// The alert names that a silence would have muted lately, besides those that fire now.

import { labelValue, writeMatcher } from "../filter/matcher.js";
import { escapeRegex } from "../filter/regex.js";
import { compareText, listFirst } from "../text/words.js";
import { muteTest } from "./page-labels.js";
import { listedValues } from "./pins.js";

export const RECENT_DAYS = 7;
const MAX_REQUESTS = 10;
/** In characters after encoding. nginx rejects a request line of more than 8 kB. */
const MAX_EXCLUDED_LENGTH = 4000;

/** @typedef {{name: string, severity: Severity}} RecentName */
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
 * found behind any number of a frequent one.
 * @param {Matcher[]} matchers
 * @param {{labels: Labels}[]} current the alerts that match now
 * @param {{of: (labels: Labels) => Severity}} scale
 * @param {(filter: string[], cursor?: string) => Promise<RecordPage>} fetchPage
 * @returns {Promise<{names: RecentName[], mayBeMore: boolean}>} with the current names; the most severe first
 */
export async function findRecentNames(matchers, current, scale, fetchPage) {
  const mutes = muteTest(matchers);
  const alerts = [...current];
  /** @type {string | undefined} */
  let cursor;
  let [requests, isDamaged] = [0, false];
  do {
    const page = await fetchPage([...matchers, ...exclusion(alerts)].map(writeMatcher), cursor);
    alerts.push(...page.records);
    isDamaged ||= Boolean(page.warning);
    cursor = page.cursor;
  } while (cursor && ++requests < MAX_REQUESTS);
  const byName = Map.groupBy(
    alerts.filter(({ labels }) => mutes(labels)),
    alertnameOf,
  );
  const names = Array.from(byName, ([name, alike]) => ({
    name,
    severity: alike.map(({ labels }) => scale.of(labels)).reduce((a, b) => (b.rank < a.rank ? b : a)),
  }));
  names.sort((a, b) => a.severity.rank - b.severity.rank || compareText(a.name, b.name));
  return { names, mayBeMore: Boolean(cursor) || isDamaged };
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
 * @param {RecentName[]} names
 * @param {{labels: Labels}[]} current
 */
export function withoutCurrent(names, current) {
  const firing = new Set(current.map(alertnameOf));
  return names.filter(({ name }) => !firing.has(name));
}

/** @param {RecentName} recent */
export const recentTitle = ({ name }) => name || "Unnamed alert";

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
