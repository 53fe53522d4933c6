// The fragment of the URL: Alertmanager's links, also as templates, mail and chat clients distort them.

import { parseFilter } from "../filter/parse.js";
import { compileRegex, escapeRegex } from "../filter/regex.js";

/** @type {[RegExp, string][]} */
const PAGES = [
  [/^\/(?:alerts)?$/, "alerts"],
  [/^\/alert\/([^/]+)$/, "alerts"],
  [/^\/silences$/, "silences"],
  [/^\/silences\/new$/, "silenceForm"],
  [/^\/silences\/([^/]+)\/edit$/, "silenceForm"],
  [/^\/silences\/([^/]+)$/, "silence"],
  [/^\/history$/, "history"],
  [/^\/on-call$/, "oncall"],
  [/^\/routes$/, "routes"],
  [/^\/status$/, "status"],
  [/^\/shadow$/, "shadow"],
  [/^\/settings$/, "settings"],
  [/^\/board$/, "board"],
];

const LINK_PARAMETER =
  /^(filter|receiver|silenced|inhibited|muted|active|group|customGrouping|comment|duration|createdBy)=/;
/** With any of these, a link asks for the list of alerts. */
const LIST_PARAMETERS = "filter off active silenced inhibited muted customGrouping view sort".split(" ");
const QUOTE_ENTITY = /&(?:amp;)?(?:quot|#34|#x22);/gi;

/**
 * @param {string} fragment
 * @returns {Address}
 */
export function parseAddress(fragment) {
  const [start, search = ""] = fragment.replace(/^#/, "").split(/\?(.*)/s);
  const path = start.replace(/\/$/, "") || "/";
  const [pattern, page = "unknown"] = PAGES.find(([one]) => one.test(path)) ?? [];
  const [id, query] = [pattern?.exec(path)?.[1] ?? "", parseQuery(search)];
  return { page: page === "alerts" && !id && linkedReceiver(query) ? "receiver" : page, id, path, query };
}

/**
 * The receiver, if the link is that of a notification: it names one and asks for nothing else.
 * @param {URLSearchParams} query
 */
export function linkedReceiver(query) {
  const [pattern = "", another] = query.getAll("receiver");
  const isPattern = /[*|]|\.\+/.test(pattern.replace(/\\\W/g, "")) || !compileRegex(pattern);
  if (another || isPattern || LIST_PARAMETERS.some((name) => query.has(name))) return "";
  return pattern.replace(/\\(\W)/g, "$1");
}

/**
 * Appends a query to a path. The values replace those of `base`; null removes one.
 * @param {string} path
 * @param {QueryValues} values
 * @param {URLSearchParams} [base]
 */
export function withQuery(path, values, base) {
  const query = new URLSearchParams(base);
  for (const [name, value] of Object.entries(values)) {
    query.delete(name);
    for (const one of [value ?? []].flat()) query.append(name, String(one));
  }
  return query.size ? `${path}?${query}` : path;
}

/**
 * The filter of a link, including its `receiver`.
 * @param {URLSearchParams} query
 */
export function termsOfQuery(query) {
  return [...query.getAll("filter"), ...query.getAll("receiver").filter(Boolean).map(receiverFilter)].flatMap(
    parseFilter,
  );
}

/**
 * `receiver` is a regular expression, but the default templates put a name there without escaping it.
 * @param {string} pattern
 */
function receiverFilter(pattern) {
  const name = pattern.replace(/\\(\W)/g, "$1");
  const unescaped = pattern.replace(/\\\W/g, "");
  if (escapeRegex(unescaped) === unescaped) return `@receiver=${JSON.stringify(name)}`;
  const mayBeName = !/[*|\\]/.test(pattern) && compileRegex(pattern)?.test(pattern) === false;
  return `@receiver=~${JSON.stringify(mayBeName ? `${pattern}|${escapeRegex(pattern)}` : pattern)}`;
}

/** @param {string} text */
function parseQuery(text) {
  /** @type {string[]} */
  const parts = [];
  for (const piece of text
    .replace(QUOTE_ENTITY, '"')
    .replace(/&(?:apos|#39|#x27);/gi, "'")
    .split(/&(?:amp;)?/)) {
    const continues = endsInsideQuotes(parts.at(-1) ?? "") && !LINK_PARAMETER.test(piece);
    parts.push(continues ? `${parts.pop()}&${piece}` : piece);
  }
  const query = new URLSearchParams();
  for (const part of parts) {
    const [name, value] = part.split(/=(.*)/s);
    if (value !== undefined)
      query.append(name, name === "filter" ? decodeFilter(value) : decode(value.replaceAll("+", " ")));
  }
  return query;
}

/**
 * In a filter that was not encoded, an ampersand may belong to a value.
 * @param {string} part
 */
function endsInsideQuotes(part) {
  return part.startsWith("filter=") && !/(\}|%7D)$/i.test(part) && part.split(/"|%22/).length % 2 === 0;
}

/** @param {string} value */
function decodeFilter(value) {
  const hasRawRegex = /[=!]~/.test(value);
  let text = decode(hasRawRegex ? value.replaceAll(",+", ", ") : value.replaceAll("+", " "));
  const isEncodedTwice = /%3D|%7B/i.test(text) && !/["{=]/.test(text);
  if (isEncodedTwice) text = decode(text.replaceAll("+", " "));
  if (!text.includes('"')) text = text.replace(QUOTE_ENTITY, '"');
  const hasEscapedQuotes = /^[^"]*[=~]\s*\\"/.test(text);
  return hasEscapedQuotes ? text.replace(/\\(["\\])/g, "$1") : text;
}

/**
 * Leaves a percent sign alone if it encodes nothing.
 * @param {string} text
 */
function decode(text) {
  return text.replace(/(?:%[0-9a-f]{2})+/gi, (bytes) => {
    try {
      return decodeURIComponent(bytes);
    } catch {
      return bytes;
    }
  });
}
