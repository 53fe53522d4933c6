// Describes elements. Strings always become text nodes, so nothing from an alert is ever read as HTML.

import { joinPresent } from "../text/words.js";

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
  const [tag, ...fixed] = selector.split(".");
  const props = isProps(first) ? first : {};
  const classes = joinPresent([...fixed, ...(Array.isArray(props.class) ? props.class : [props.class])], " ");
  return new VNode(tag, { ...props, class: classes || undefined }, isProps(first) ? rest : [first, ...rest]);
}

/**
 * @param {Props | Child} value
 * @returns {value is Props}
 */
function isProps(value) {
  return Boolean(value) && Object.getPrototypeOf(value) === Object.prototype;
}
