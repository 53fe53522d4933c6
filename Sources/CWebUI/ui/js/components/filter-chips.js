// The filter of the address, as chips that can be edited, negated, switched off and removed.

import { address, changeQuery } from "../data/navigation.js";
import { h } from "../dom/h.js";
import { focusOn } from "../dom/render.js";
import { parseFilter } from "../filter/parse.js";
import { negateTerm, writeFilter, writeTerm } from "../filter/terms.js";
import { termsOfQuery } from "../model/address.js";
import { memoize } from "../model/collections.js";
import { formatNumber } from "../text/words.js";
import { icon } from "./controls.js";
import { openMenu } from "./dialog.js";

const parseQueryTerms = memoize((/** @type {URLSearchParams} */ query) => ({
  on: termsOfQuery(query),
  off: query.getAll("off").flatMap(parseFilter),
}));

/** The terms in force, and those that are switched off. */
export const filterTerms = () => parseQueryTerms(address.query);

/** @param {Term[]} on */
export function setFilter(on, off = filterTerms().off) {
  changeQuery({ receiver: null, filter: writeFilter(on), off: writeFilter(off) });
}

/**
 * The properties of a button that filters by a label: Shift excludes, Alt replaces the filter.
 * @param {string} name
 * @param {string} value
 * @returns {Props}
 */
export function labelFilterProps(name, value) {
  /** @type {Term} */
  const term = { kind: "label", name, operator: "=", value };
  const add = () => setFilter([...filterTerms().on, term]);
  const exclude = () => setFilter([...filterTerms().on, negateTerm(term)]);
  const replace = () => setFilter([term], []);
  return {
    title: `${name}=${value}\nClick to filter, with Shift to exclude, with Alt to replace the filter`,
    onclick({ shiftKey, altKey }) {
      if (shiftKey) exclude();
      else if (altKey) replace();
      else add();
    },
  };
}

/**
 * @param {Term} term
 * @param {number | undefined} count what it alone would leave; none if it is switched off
 * @param {(text: string) => void} edit
 */
export function filterChip(term, count, edit) {
  const all = filterTerms();
  const isOn = all.on.includes(term);
  const [on, off] = [all.on, all.off].map((terms) => terms.filter((other) => other !== term));
  const text = writeTerm(term);
  const remove = () => {
    setFilter(on, off);
    focusOn("filter");
  };
  const takeBack = () => {
    remove();
    edit(text);
  };
  const items = () => [
    { label: "Edit", action: takeBack },
    isOn && { label: "Negate", action: () => setFilter(all.on.with(all.on.indexOf(term), negateTerm(term))) },
    isOn
      ? { label: "Switch off", action: () => setFilter(on, [...off, term]) }
      : { label: "Switch on", action: () => setFilter([...on, term], off) },
  ];
  return h(
    "span.chip",
    { class: [term.error && "invalid", !isOn && "off"] },
    h("button.term", { onclick: term.error ? takeBack : (event) => openMenu(event, text, items) }, text),
    h("span.note", term.error ?? (count === undefined ? "off" : formatNumber(count))),
    h("button.remove", { onclick: remove }, icon("close", `Remove ${text}`)),
  );
}
