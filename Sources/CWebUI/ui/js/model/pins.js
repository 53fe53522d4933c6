// Which values a silence pins a label to, as the server judges it for rights and for the policy.

import { isNegative, isRegex } from "../filter/matcher.js";
import { compileRegex, unescapeRegex } from "../filter/regex.js";
import { unique } from "./collections.js";

const MOST_PINNED = 256;
/** One value of a list: characters that stand for themselves, and escaped signs. */
const LITERAL = String.raw`(?:[^\\^$.*+?()[\]{}|]|\\[^\w])*`;
const LITERAL_LIST = new RegExp(`^${LITERAL}(?:\\|${LITERAL})*$`);

/** @param {string} pattern */
const withoutGroup = (pattern) => pattern.replace(/^\((?:\?:)?([^()]*)\)$/, "$1");

/**
 * The values of `a="b"` or `a=~"b|c"`, where "" stands for an absent label. Null for any other matcher.
 * @param {Matcher} matcher
 * @returns {string[] | null}
 */
export function listedValues(matcher) {
  if (isNegative(matcher)) return null;
  if (!isRegex(matcher)) return [matcher.value];
  const list = withoutGroup(matcher.value);
  if (!LITERAL_LIST.test(list)) return null;
  const written = `${list}|`.match(/(?:\\.|[^\\|])*\|/gs) ?? [];
  return unique(written.map((text) => unescapeRegex(text.slice(0, -1))));
}

/**
 * The only values that a matcher accepts. Null if it does not pin its label. An empty list if only the server
 * can tell, as of `db-[12]`: no test fails on that, so the server decides.
 * @param {Matcher} matcher
 * @returns {string[] | null}
 */
export function pinnedValues(matcher) {
  if (isNegative(matcher)) return null;
  const values = listedValues(matcher);
  if (values) return values.includes("") || values.length > MOST_PINNED ? null : values;
  return /[.*+]/.test(matcher.value.replace(/\\Q.*?(?:\\E|$)|\\.|\[(?:\\.|[^\]])*\]/gs, "")) ? null : [];
}

/**
 * Whether a matcher rejects an alert without its label, or only the server can tell.
 * @param {Matcher} matcher
 */
export function requiresLabel(matcher) {
  const matchesEmpty = isRegex(matcher) ? compileRegex(matcher.value)?.test("") : matcher.value === "";
  return matchesEmpty === undefined || matchesEmpty === isNegative(matcher);
}

/** One matcher of a grant. */
export class LabelLimit {
  /** @param {Matcher} matcher */
  constructor(matcher) {
    this.matcher = matcher;
    this.name = matcher.name;
    this.regex = isRegex(matcher) ? compileRegex(matcher.value) : undefined;
  }

  /**
   * Whether a silence may pin the label to this value.
   * @param {string} value
   */
  accepts(value) {
    if (value === "" || this.regex === null) return value !== "";
    return (this.regex?.test(value) ?? value === this.matcher.value) !== isNegative(this.matcher);
  }

  /** @param {Matcher[]} matchers */
  isPinnedBy(matchers) {
    const named = matchers.filter(({ name }) => name === this.name);
    const { operator, value: own } = this.matcher;
    return (
      named.some((one) => pinnedValues(one)?.every((value) => this.accepts(value))) ||
      (named.some((one) => one.operator === operator && one.value === own) && named.some(requiresLabel))
    );
  }
}
