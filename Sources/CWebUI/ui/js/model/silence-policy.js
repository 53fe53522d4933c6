// What `silence_policy` has against a silence. A rule that cannot be judged here is left to the server.

import { isRunnable } from "../filter/matcher.js";
import { compileRegex } from "../filter/regex.js";
import { formatDuration, parseDuration, SECOND, writeDuration } from "../text/duration.js";
import { formatNumber, plural } from "../text/words.js";
import { muteTest } from "./page-labels.js";
import { pinnedValues } from "./pins.js";

/** How far the browser's idea of the server's time may be ahead. */
const CLOCK_MARGIN = 5 * SECOND;

/**
 * In milliseconds; infinite without a limit.
 * @param {ApiSilencePolicy} policy
 */
export const longestDuration = ({ maxDuration = Infinity }) => maxDuration * SECOND;

/**
 * The latest end that the server is sure to take. For a silence that has begun, it counts from its own "now".
 * @param {number} start
 * @param {number} now
 * @param {number} longest
 */
export const latestEnd = (start, now, longest) => Math.max(start, now - CLOCK_MARGIN) + longest;

/** @param {number} longest */
const durationRule = (longest) => `A silence may last at most ${writeDuration(longest)}`;

/** @param {number} longest */
export const tooLongText = (longest) => `${durationRule(longest)} (max_duration).`;

/**
 * The rules that a draft breaks, each with its field in the form.
 * @param {ApiSilencePolicy} policy
 * @param {SilenceDraft} draft
 * @param {{labels: Labels}[]} alerts all that have not resolved
 * @param {number} now
 */
export function policyBreaches(policy, draft, alerts, now) {
  const { commentPattern } = policy;
  const { from, to } = draft.period(now);
  const longest = longestDuration(policy);
  /** @type {{field: string, text: string}[]} */
  const breaches = [];
  if (to - from > longest) breaches.push({ field: "duration", text: tooLongText(longest) });
  else if (longest < Infinity && draft.annotation("amserver_repeat"))
    breaches.push({
      field: "duration",
      text: `${durationRule(longest)}, so it cannot repeat (max_duration).`,
    });
  if (draft.annotation("amserver_ack")) return breaches;

  const pattern = commentPattern && compileRegex(commentPattern, { anchored: false });
  if (pattern && !pattern.test(draft.comment.trim()))
    breaches.push({
      field: "comment",
      text: `The comment must contain a match of ${commentPattern} (comment_pattern).`,
    });
  return [...breaches, ...matcherBreaches(policy, draft.matchers, alerts)];
}

/**
 * The rules that the matchers alone break.
 * @param {ApiSilencePolicy} policy
 * @param {Matcher[]} matchers
 * @param {{labels: Labels}[]} alerts all that have not resolved
 */
export function matcherBreaches({ requireOneOf = [], maxAlerts }, matchers, alerts) {
  /** @type {{field: string, text: string}[]} */
  const breaches = [];
  if (requireOneOf.length && !matchers.some((one) => requireOneOf.includes(one.name) && pinnedValues(one)))
    breaches.push({
      field: "matchers",
      text: `Set ${requireOneOf.join(" or ")} to a value, or to a list like a|b (require_one_of).`,
    });
  const isCountable = matchers.length && matchers.every(isRunnable);
  if (maxAlerts === undefined || !isCountable) return breaches;
  const matches = muteTest(matchers);
  const count = alerts.filter(({ labels }) => matches(labels)).length;
  if (count > maxAlerts)
    breaches.push({
      field: "matchers",
      text: `It matches ${plural(count, "alert")}, and the limit is ${formatNumber(maxAlerts)} (max_alerts).`,
    });
  return breaches;
}

/**
 * The longest duration takes the place of the quick choices that exceed it.
 * @param {[string | number, string][]} presets durations or times, with their labels
 * @param {number} longest
 * @param {number} from
 * @returns {[string | number, string][]}
 */
export function presetsWithin(presets, longest, from) {
  const lengthOf = (/** @type {string | number} */ end) =>
    typeof end === "number" ? end - from : parseDuration(end);
  const kept = presets.filter(([end]) => !(lengthOf(end) > longest));
  if (kept.length === presets.length || kept.some(([end]) => lengthOf(end) === longest)) return kept;
  return [...kept, [writeDuration(longest), formatDuration(longest)]];
}
