// A list that draws only what is near the view. Heights are known beforehand, so scrolling never jumps.

import { clamp } from "../model/collections.js";
import { h } from "./h.js";
import { rem } from "./layout.js";
import { redraw } from "./render.js";

/** Pixels that are drawn beyond each edge of the window. */
const MARGIN = 160;

let drawnAt = 0;
addEventListener("scroll", () => {
  if (Math.abs(scrollY - drawnAt) < MARGIN / 2 && scrollY > 0) return;
  drawnAt = scrollY;
  redraw();
});

/** @template Item */
export class VirtualList {
  /** @type {Item[]} */
  items = [];
  /** Where each item begins, and where the last one ends. */
  #tops = [0];

  /**
   * @param {string} id
   * @param {string} label
   */
  constructor(id, label) {
    this.id = id;
    this.label = label;
  }

  /**
   * @param {Item[]} items
   * @param {(item: Item) => number} heightOf in pixels
   */
  setItems(items, heightOf) {
    this.items = items;
    this.#tops = [0];
    for (const [index, item] of items.entries()) this.#tops.push(this.#tops[index] + heightOf(item));
  }

  /**
   * @param {(item: Item, props: Props, visible: Period) => Child} drawItem gets the properties that place the
   *   item, and the pixels of it that are near the view
   */
  view(drawItem) {
    const { items } = this;
    const tops = this.#tops;
    const height = tops[items.length];
    const scrolled = Math.min(-this.#top(), Math.max(0, height - innerHeight));
    const [from, to] = [scrolled - MARGIN, scrolled + innerHeight + MARGIN];
    /** @type {Child[]} */
    const rows = [];
    for (let index = Math.max(0, tops.findIndex((top) => top > from) - 1); index < items.length; index++) {
      const top = tops[index];
      if (top > to) break;
      const style = { top: `${top}px`, height: `${tops[index + 1] - top}px` };
      rows.push(
        drawItem(
          items[index],
          { key: index, style, ...listItem(index, items.length) },
          { from: from - top, to: to - top },
        ),
      );
    }
    return h(
      "div.virtual",
      { id: this.id, role: "list", "aria-label": this.label, tabindex: -1, style: { height: `${height}px` } },
      rows,
    );
  }

  /**
   * Scrolls until an item, or a place `offset` pixels into it, is clear of the bars at both edges.
   * @param {number} index
   */
  reveal(index, offset = 0) {
    const top = this.#top() + this.#tops[index] + offset;
    const clearance = Math.min(rem(10), innerHeight / 3);
    scrollBy(0, top - clamp(top, clearance, innerHeight - clearance));
  }

  get hasFocus() {
    return Boolean(document.getElementById(this.id)?.contains(document.activeElement));
  }

  /** A click leaves the focus in the list too, and for good. */
  get hasKeyboardFocus() {
    return this.hasFocus && Boolean(document.activeElement?.matches(":focus-visible"));
  }

  #top() {
    return document.getElementById(this.id)?.getBoundingClientRect().top ?? 0;
  }
}

/**
 * Tells screen readers the place in the whole list, drawn or not.
 * @param {number} index
 * @param {number} count
 */
export const listItem = (index, count) => ({
  role: "listitem",
  "aria-posinset": index + 1,
  "aria-setsize": count,
});
