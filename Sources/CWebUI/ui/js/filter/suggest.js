// Completes what is being typed into a filter: names, then operators, then values.

import { memoize } from "../model/collections.js";
import { compareText, formatNumber } from "../text/words.js";
import { labelValue, OPERATORS, writeName } from "./matcher.js";
import { FIELDS } from "./parse.js";
import { escapeRegex } from "./regex.js";
import { quoteIfNeeded } from "./terms.js";

/** @typedef {{text: string, note: string, complete: boolean}} Suggestion */

const MOST = 8;
const MEANINGS = ["is", "is not", "matches", "does not match"];

/**
 * Label names with their counts, the most frequent first.
 * @param {Filterable[]} items
 */
export const frequentNames = (items) => byFrequency(items, (item) => Object.keys(item.labels));

/**
 * @param {Filterable[]} items
 * @param {string} name a label, or a field with its at sign
 */
export function frequentValues(items, name) {
  return byFrequency(items, (item) =>
    name.startsWith("@") ? item.field(name.slice(1)) : [labelValue(item.labels, name)],
  );
}

const namesOf = memoize(frequentNames);
const valuesOf = memoize(frequentValues);

/**
 * @param {string} typed
 * @param {Filterable[]} items
 * @returns {Suggestion[]}
 */
export function suggest(typed, items) {
  const [, name, operator, value] = /^([^=!~<>]*)(=~|!~|!=|=|<|>)?"?(.*)$/s.exec(typed.trim()) ?? [];
  if (name === "@age") {
    return ["@age<15m", "@age>1h", "@age>1d"]
      .filter((text) => text.startsWith(typed))
      .map((text) => ({ text, note: "", complete: true }));
  }
  if (!operator) return suggestNames(name, items);
  return valuesOf(items, name.replaceAll('"', ""))
    .filter(([candidate]) => candidate.toLowerCase().includes(value.toLowerCase()))
    .slice(0, MOST)
    .map(([candidate, count]) => ({
      text: name + operator + quoteIfNeeded(operator.endsWith("~") ? escapeRegex(candidate) : candidate),
      note: formatNumber(count),
      complete: true,
    }));
}

/**
 * @param {string} typed
 * @param {Filterable[]} items
 */
function suggestNames(typed, items) {
  const names = [
    ...namesOf(items).map(([name, count]) => [writeName(name), formatNumber(count)]),
    ...FIELDS.map((name) => [`@${name}`, ""]),
  ];
  return names
    .filter(([name]) => name.toLowerCase().includes(typed.toLowerCase()))
    .flatMap(([name, note]) =>
      name === typed
        ? OPERATORS.map((operator, index) => ({
            text: name + operator,
            note: MEANINGS[index],
            complete: false,
          }))
        : { text: name === "@age" ? name : `${name}=`, note, complete: false },
    )
    .slice(0, MOST);
}

/**
 * @param {Filterable[]} items
 * @param {(item: Filterable) => string[]} wordsOf
 */
function byFrequency(items, wordsOf) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const item of items) {
    for (const word of wordsOf(item)) counts.set(word, (counts.get(word) ?? 0) + 1);
  }
  counts.delete("");
  return [...counts].sort((a, b) => b[1] - a[1] || compareText(a[0], b[0]));
}
