// Reads the filter language: matchers (a="b"), fields (@age>15m) and free text. Nothing is dropped: what
// cannot be read becomes an invalid term with the reason.

import { parseDuration } from "../text/duration.js";
import { isRegex, isRunnable, OPERATORS } from "./matcher.js";
import { isMalformedRegex } from "./regex.js";

export const FIELDS = [
  "state",
  "receiver",
  "severity",
  "age",
  "silenced-by",
  "inhibited-by",
  "fingerprint",
  "author",
  "comment",
];

const STATE_NAMES =
  /^(firing|active|(un)?acknowledged|unconfirmed|suppressed|silenced|inhibited|muted|pending|expired|resolved)$/;
const DOUBLE_QUOTED = String.raw`"(?:\\.|[^"\\])*"`;
const QUOTED = String.raw`${DOUBLE_QUOTED}|'(?:\\.|[^'\\])*'`;
const OPERATOR = "=~|!~|!=|=|<|>";

// A term ends at a comma, and outside of braces also at white space. Quotes and counts ({1,3}) stay whole.
const UNBROKEN = String.raw`\s*(?:${OPERATOR})\s*(?:${QUOTED})?|${DOUBLE_QUOTED}|\{\d+,\d*\}`;
const TERM_IN_BRACES = new RegExp(`(?:${UNBROKEN}|[^,])+`, "gs");
const BARE_TERM = new RegExp(String.raw`(?:${UNBROKEN}|[^,\s])+`, "gs");
const COMPARISON = new RegExp(String.raw`^(${QUOTED}|[^"=!~<>{}]*?)\s*(${OPERATOR})\s*(.*)$`, "s");
const LEADING_STRING = new RegExp(`^(?:${QUOTED})`, "s");

/**
 * Reads typed terms or a selector. A name before the braces is the alert's, as in amtool.
 * @param {string} text
 * @returns {Term[]}
 */
export function parseFilter(text) {
  const [, name, inner] = /^\s*([\w:]*)\s*\{(.*)\}\s*$/s.exec(text) ?? [];
  const sources = inner === undefined ? text.match(BARE_TERM) : inner.match(TERM_IN_BRACES);
  const terms = (sources ?? [])
    .map((source) => source.trim())
    .filter(Boolean)
    .map(parseTerm);
  return name && name !== "ALERTS" ? [parseTerm(`alertname=${name}`), ...terms] : terms;
}

/**
 * @param {string} source
 * @returns {Term}
 */
function parseTerm(source) {
  const [, name, operator, value] = COMPARISON.exec(source) ?? [];
  if (!operator) return parseText(source);
  if (!name) return invalid(source, "a label name is missing", 0);
  const isField = name.startsWith("@");
  /** @type {Term} */
  const term = {
    kind: isField ? "field" : "label",
    name: isField ? name.slice(1).replace("_", "-") : unquote(name),
    operator,
    value: unquote(value),
    ...(value === "" && { needsValue: true }),
  };
  if (isField && !FIELDS.includes(term.name)) return invalid(source, "unknown field", 0);
  const isAge = isField && term.name === "age";
  if (isAge === OPERATORS.includes(operator)) {
    return invalid(source, isAge ? "expected < or >" : "expected =, !=, =~ or !~", name.length);
  }
  const problem = quotingProblem(value) ?? valueProblem(term);
  const position = source.length - value.length;
  if (problem) return invalid(source, problem, position);
  if (isRunnable(term)) return term;
  return { ...invalid(source, "the browser cannot run the pattern", position), forServer: term };
}

/**
 * @param {string} source
 * @returns {Term}
 */
function parseText(source) {
  if (source.startsWith("@")) return invalid(source, "an operator is missing", source.length);
  const negated = /^-./.test(source);
  const text = negated ? source.slice(1) : source;
  const stray = LEADING_STRING.test(text) ? -1 : source.search(/[{}!~]/);
  if (stray >= 0) return invalid(source, `unexpected ${source[stray]}`, stray);
  const problem = quotingProblem(text);
  if (problem) return invalid(source, problem, 0);
  return { kind: "text", name: "", operator: negated ? "!=" : "=", value: unquote(text) };
}

/** @param {string} value */
function quotingProblem(value) {
  const [quoted] = LEADING_STRING.exec(value) ?? [];
  if (quoted) return quoted === value ? undefined : "text follows the quoted value";
  if (/^'|"/.test(value)) return "a quote is not closed";
  return value.startsWith("=") ? "unexpected =" : undefined;
}

/** @param {Term} term */
function valueProblem(term) {
  if (isRegex(term)) return isMalformedRegex(term.value) ? "not a regular expression" : undefined;
  if (term.kind !== "field") return undefined;
  if (term.name === "age" && Number.isNaN(parseDuration(term.value))) return "not a duration";
  return term.name === "state" && !STATE_NAMES.test(term.value) ? "unknown state" : undefined;
}

/** @param {string} text */
function unquote(text) {
  if (!LEADING_STRING.test(text)) return text;
  try {
    return String(JSON.parse(text));
  } catch {
    // As in the server's classic syntax, unknown escapes such as \d keep their backslash.
    return text.slice(1, -1).replace(/\\(["'\\n])/g, (_, escaped) => (escaped === "n" ? "\n" : escaped));
  }
}

/**
 * @param {string} source
 * @param {string} problem
 * @param {number} index
 * @returns {Term}
 */
function invalid(source, problem, index) {
  return {
    kind: "invalid",
    name: "",
    operator: "",
    value: source,
    error: `${problem} at position ${index + 1}`,
  };
}
