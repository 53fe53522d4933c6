// Describes elements. Strings always become text nodes, so nothing from an alert is ever read as HTML.

import { joinPresent } from "../text/words.js";

/**
 * `plain` is shared by all elements that have no properties of their own.
 * @type {Map<string, {tag: string, plain: Props}>}
 */
const selectors = new Map();

export class VNode {
  /**
   * @param {string} tag
   * @param {Props} props
   * @param {Child[]} children
   */
  constructor(tag, props, children) {
    this.tag = tag;
    this.props = props;
    this.children = children;
  }
}

/**
 * `h("a.button", { href }, "Edit")`. Children that are false, null or undefined are left out.
 * @param {string} selector a tag and its classes
 * @param {Props | Child} [first]
 * @param {Child[]} rest
 */
export function h(selector, first, ...rest) {
  const { tag, plain } = selectors.get(selector) ?? parseSelector(selector);
  if (!isProps(first)) return new VNode(tag, plain, [first, ...rest]);
  const added = Array.isArray(first.class) ? joinPresent(first.class, " ") : first.class;
  const classes = added ? joinPresent([plain.class, added], " ") : plain.class;
  return new VNode(tag, { ...first, class: classes }, rest);
}

/** @param {string} selector */
function parseSelector(selector) {
  const [tag, ...classes] = selector.split(".");
  const parsed = { tag, plain: { class: classes.join(" ") || undefined } };
  selectors.set(selector, parsed);
  return parsed;
}

/**
 * @param {Props | Child} value
 * @returns {value is Props}
 */
function isProps(value) {
  return Boolean(value) && Object.getPrototypeOf(value) === Object.prototype;
}
