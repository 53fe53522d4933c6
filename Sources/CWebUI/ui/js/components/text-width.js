// Estimates the room that a name needs, without making the browser lay out the page.

import { rem, smallTextWidth } from "../dom/layout.js";

/** How much wider bold letters are in DejaVu Sans. Most fonts need less. */
const BOLD_SCALE = 1.16;

/**
 * The width of a text in bold, as a multiple of the font size.
 * @param {string} text
 */
export const boldEms = (text) => (BOLD_SCALE * smallTextWidth(text)) / rem(0.75);
