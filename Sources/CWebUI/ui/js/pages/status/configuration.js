// The configuration, with line numbers and a search.

import { copyText } from "../../actions/clipboard.js";
import { button, icon, searchField } from "../../components/controls.js";
import { address } from "../../data/navigation.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { withQuery } from "../../model/address.js";
import { memoize } from "../../model/collections.js";

/** Lines that are shown before and after each one that the search finds. */
const CONTEXT = 3;

const drawLines = memoize(linesView);

/** @param {string} text */
export function configurationView(text) {
  return h(
    "section.config",
    h(
      "header",
      h("h2", "Configuration"),
      searchField("Search the configuration"),
      button([icon("copy"), "Copy"], () => copyText("Configuration", text)),
    ),
    drawLines(text, address.query.get("find")?.toLowerCase() ?? "", store.routes),
  );
}

/**
 * @param {string} text
 * @param {string} search
 * @param {ApiRoute[]} routes
 */
function linesView(text, search, routes) {
  const lines = text.trimEnd().split("\n");
  const found = lines.map((line) => line.toLowerCase().includes(search));
  const receivers = new Set(routes.flatMap(({ receiver, recipients }) => recipients ?? receiver));
  if (!found.includes(true)) return h("p.pad.soft", "No line contains this.");
  return h(
    "ol",
    lines.map(
      (line, index) =>
        found.slice(Math.max(0, index - CONTEXT), index + CONTEXT + 1).includes(true) &&
        h(
          "li",
          { "data-number": index + 1, class: [search && found[index] && "found"] },
          highlight(line, receivers),
        ),
    ),
  );
}

/**
 * @param {string} line
 * @param {Set<string>} receivers
 */
function highlight(line, receivers) {
  const [, indent, key = "", value] = /^(\s*(?:- )?)([\w.-]+:(?: |$))?(.*)$/s.exec(line) ?? [];
  if (value.startsWith("#") && !key) return h("span.faint", line);
  const name = value.replace(/^["']|["']$/g, "");
  const isReceiver = /^(name|receiver):/.test(key) && receivers.has(name);
  return [
    indent,
    h("b", key),
    isReceiver ? h("a", { href: withQuery("#/routes", { find: name }) }, value) : value,
  ];
}
