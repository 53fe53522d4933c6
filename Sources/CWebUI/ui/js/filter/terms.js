// Writes, negates and applies the terms of a filter.

import { unique } from "../model/collections.js";
import { parseDuration } from "../text/duration.js";
import { isNegative, isRegex, labelValue, valueTest, writeMatcher } from "./matcher.js";
import { parseFilter } from "./parse.js";
import { escapeRegex } from "./regex.js";

/** @type {Record<string, string>} */
const OPPOSITES = { "=": "!=", "!=": "=", "=~": "!~", "!~": "=~", "<": ">", ">": "<" };

/** @param {string} value */
export const quoteIfNeeded = (value) => (/^\w[\w./:-]*$/.test(value) ? value : JSON.stringify(value));

/** @param {Term} term */
export function writeTerm(term) {
  switch (term.kind) {
    case "label":
      return writeMatcher(term);
    case "field":
      return `@${term.name}${term.operator}${quoteIfNeeded(term.value)}`;
    case "text":
      return (isNegative(term) ? "-" : "") + quoteIfNeeded(term.value);
    case "invalid":
      return term.value;
  }
}

/**
 * The values of `filter` in a link. Invalid terms stand alone, since an open quote would take in what
 * follows.
 * @param {Term[]} terms
 */
export function writeFilter(terms) {
  const valid = unique(terms.filter((term) => !term.error).map(writeTerm));
  const invalid = terms.filter((term) => term.error).map(writeTerm);
  return [valid.join(", "), ...invalid].filter(Boolean).map((text) => `{${text}}`);
}

/** @param {Term} term */
export const negateTerm = (term) => ({ ...term, operator: OPPOSITES[term.operator] });

/**
 * The terms of text that is still being typed: `a=b` also finds values that begin with b.
 * @param {string} text
 */
export function unfinishedTerms(text) {
  return parseFilter(text)
    .filter((term) => !term.error && term.value)
    .map((term) =>
      term.kind !== "text" && term.operator === "="
        ? { ...term, operator: "=~", value: `${escapeRegex(term.value)}.*`, prefix: term.value }
        : term,
    );
}

/**
 * @template {Filterable} Item
 * @param {Item[]} items
 * @param {Term[]} terms
 * @param {number} now
 */
export function applyFilter(items, terms, now) {
  return terms.reduce((rest, term) => rest.filter(termTest(term, now)), items);
}

/**
 * @param {Term} term
 * @param {number} now
 * @returns {(item: Filterable) => boolean}
 */
function termTest(term, now) {
  if (term.kind === "invalid") return () => false;
  const wanted = !isNegative(term);
  const lowered = term.value.toLowerCase();
  if (term.kind === "text")
    return (item) => (item.searchText.includes(lowered) || Boolean(item.selects?.(term.value))) === wanted;
  const test = valueTest(term);
  if (term.kind === "label") {
    // A silence is also found by a value that it selects, and by one of its own matchers.
    const written = writeMatcher(term);
    const value = isRegex(term) ? term.prefix : term.value;
    /** @param {Filterable} item */
    const isFound = (item) =>
      test(labelValue(item.labels, term.name)) || Boolean(value && item.selects?.(value, term.name));
    return (item) => isFound(item) === wanted || item.field("matcher").includes(written);
  }
  if (term.name === "age") {
    const limit = now - parseDuration(term.value);
    return (item) => (term.operator === ">" ? item.startsAt < limit : item.startsAt > limit);
  }
  if (term.name === "comment" && !isRegex(term)) {
    return (item) => item.field("comment").some((text) => text.toLowerCase().includes(lowered)) === wanted;
  }
  return (item) => item.field(term.name).some(test) === wanted;
}
