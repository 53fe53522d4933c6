// Finds the links in a comment or an annotation.

import { compileRegex } from "../filter/regex.js";

/** @typedef {{text: string, url?: string}} Piece */

const WEB_ADDRESS = { pattern: String.raw`https?://[^\s<>"]*[^\s<>".,;:!?)\]']`, url: "$0" };

/**
 * Only these become links, so that `javascript:` in an alert stays text.
 * @param {string} url
 */
export const isWebUrl = (url) => /^https?:\/\/\S/i.test(url) && URL.canParse(url);

/**
 * Cuts text into plain pieces, web addresses and ticket numbers.
 * @param {string} text
 * @param {Settings["ticketLinks"]} tickets
 */
export function findLinks(text, tickets) {
  /** @type {Piece[]} */
  let pieces = [{ text }];
  for (const { pattern, url } of [WEB_ADDRESS, ...tickets]) {
    const regex = compileRegex(pattern, { anchored: false });
    if (regex) pieces = pieces.flatMap((piece) => (piece.url ? piece : cut(piece.text, regex, url)));
  }
  return pieces.filter((piece) => piece.text);
}

/**
 * @param {string} text
 * @param {RegExp} regex
 * @param {string} template
 */
function cut(text, regex, template) {
  /** @type {Piece[]} */
  const pieces = [];
  let end = 0;
  for (const match of text.matchAll(regex)) {
    const url = template.replace(/\$(\d)/g, (_, group) => match[group] ?? "");
    if (!isWebUrl(url)) continue;
    pieces.push({ text: text.slice(end, match.index) }, { text: match[0], url });
    end = match.index + match[0].length;
  }
  return [...pieces, { text: text.slice(end) }];
}
