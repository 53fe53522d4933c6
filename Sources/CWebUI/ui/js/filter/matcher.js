// Label matchers: testing and writing them, and their form in the API.

import { compareText } from "../text/words.js";
import { compileRegex, escapeRegex } from "./regex.js";

export const OPERATORS = ["=", "!=", "=~", "!~"];

/** @param {Matcher} matcher */
export const isRegex = ({ operator }) => operator.endsWith("~");

/** @param {Matcher} matcher */
export const isNegative = ({ operator }) => operator.startsWith("!");

/**
 * Whether the browser can test values with it. If not, only the server knows what it matches.
 * @param {Matcher} matcher
 */
export const isRunnable = (matcher) => !isRegex(matcher) || compileRegex(matcher.value) !== null;

/**
 * A missing label is empty, even if every object inherits its name ("constructor").
 * @param {Labels} labels
 * @param {string} name
 */
export function labelValue(labels, name) {
  const value = labels[name];
  return typeof value === "string" ? value : "";
}

/**
 * Tests a value as if the matcher were not negated.
 * @param {Matcher} matcher
 * @returns {(value: string) => boolean}
 */
export function valueTest(matcher) {
  if (!isRegex(matcher)) return (value) => value === matcher.value;
  const regex = compileRegex(matcher.value);
  return (value) => regex?.test(value) ?? false;
}

/**
 * @param {Matcher[]} matchers
 * @returns {(labels: Labels) => boolean}
 */
export function labelsTest(matchers) {
  const tests = matchers.map((one) => ({ name: one.name, test: valueTest(one), wanted: !isNegative(one) }));
  return (labels) => tests.every(({ name, test, wanted }) => test(labelValue(labels, name)) === wanted);
}

/**
 * A matcher for exactly these values.
 * @param {string} name
 * @param {string[]} values
 * @returns {Matcher}
 */
export function oneOf(name, values) {
  if (values.length === 1) return { name, operator: "=", value: values[0] };
  return { name, operator: "=~", value: values.map(escapeRegex).join("|") };
}

/** @param {Labels} labels */
export const equalMatchers = (labels) => Object.entries(labels).map(([name, value]) => oneOf(name, [value]));

/**
 * By name, with `alertname` first.
 * @param {Matcher[]} matchers
 */
export function sortMatchers(matchers) {
  return matchers.toSorted(
    (a, b) => Number(b.name === "alertname") - Number(a.name === "alertname") || compareText(a.name, b.name),
  );
}

/** @param {string} name */
export const writeName = (name) => (/^[a-zA-Z_][\w.:]*$/.test(name) ? name : JSON.stringify(name));

/** @param {Matcher} matcher */
export const writeMatcher = ({ name, operator, value }) => writeName(name) + operator + JSON.stringify(value);

/** @param {Matcher[]} matchers */
export const writeSelector = (matchers) => `{${matchers.map(writeMatcher).join(", ")}}`;

/**
 * @param {ApiMatcher} matcher
 * @returns {Matcher}
 */
export function matcherFromApi({ name, value, isRegex, isEqual = true }) {
  const [positive, negative] = isRegex ? ["=~", "!~"] : ["=", "!="];
  return { name, operator: isEqual ? positive : negative, value };
}

/**
 * @param {Matcher} matcher
 * @returns {ApiMatcher}
 */
export function matcherToApi(matcher) {
  return {
    name: matcher.name,
    value: matcher.value,
    isRegex: isRegex(matcher),
    isEqual: !isNegative(matcher),
  };
}
