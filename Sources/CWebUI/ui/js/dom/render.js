// Makes the document match the views. Elements that stay are changed in place, so that focus, selected text
// and scroll positions survive new data. All views are drawn again after each event that they handle.

import { watchButtons } from "./aim.js";
import { VNode } from "./h.js";

/** @typedef {{source: VNode | string, node: ChildNode, children?: Map<string, Drawn>}} Drawn */

const SVG_TAGS = new Set(["svg", "use", "path"]);

/** @type {Set<() => void>} */
const painters = new Set();
/** @type {WeakMap<EventTarget, Props>} */
const currentProps = new WeakMap();
/** @type {Promise<void> | undefined} */
let scheduled;
let isLiveRedraw = false;

// A date field catches up on what it was spared while it had the focus.
addEventListener("focusout", async ({ target }) => {
  if (!isDateField(target)) return;
  await redraw();
  const value = currentProps.get(target)?.value;
  if (value) setFieldState(target, "value", value);
});

/**
 * Keeps the content of an element equal to a view. Returns a function that ends this.
 * @param {Element} element
 * @param {() => Child} view
 */
export function mount(element, view) {
  /** @type {Map<string, Drawn> | undefined} */
  let drawn;
  const paint = () => {
    drawn = patchChildren(element, [view()], drawn);
  };
  element.replaceChildren();
  painters.add(paint);
  paint();
  return () => painters.delete(paint);
}

/** Draws all views once the running code has finished. Await it to use the new elements. */
export function redraw() {
  scheduled ??= Promise.resolve().then(() => {
    scheduled = undefined;
    const focused = document.activeElement;
    const region = focused?.parentElement?.closest("[tabindex='-1']");
    const paint = isLiveRedraw ? () => watchButtons(paintAll) : paintAll;
    isLiveRedraw = false;
    paint();
    if (focused !== document.body && document.activeElement === document.body) {
      const heir = [focused, region, document.querySelector("main")].find((element) => element?.isConnected);
      if (heir instanceof HTMLElement) heir.focus({ preventScroll: true });
    }
  });
  return scheduled;
}

/** A redraw that the user has not asked for, and so cannot foresee. */
export function redrawLive() {
  isLiveRedraw = true;
  return redraw();
}

function paintAll() {
  for (const paint of painters) paint();
}

/**
 * Focuses an element after the next redraw.
 * @param {string} id
 * @param {FocusOptions} [options]
 */
export async function focusOn(id, options) {
  await redraw();
  document.getElementById(id)?.focus(options);
}

/**
 * For a view: focuses an element of the redraw that is under way, without asking for another.
 * @param {string} id
 */
export function focusWhenDrawn(id) {
  queueMicrotask(() => document.getElementById(id)?.focus({ preventScroll: true }));
}

/**
 * Names each child by its key, or else by its position in the view.
 * @param {Child[]} children
 * @param {Map<string, VNode | string>} named
 */
function nameChildren(children, named = new Map(), path = "") {
  children.forEach((child, index) => {
    if (Array.isArray(child)) nameChildren(child, named, `${path}${index}.`);
    else if (child instanceof VNode) named.set(`${path}${child.tag}:${child.props.key ?? index}`, child);
    else if (child || child === 0) named.set(path + index, String(child));
  });
  return named;
}

/**
 * @param {Element} parent
 * @param {Child[]} children
 * @param {Map<string, Drawn>} [before]
 */
function patchChildren(parent, children, before) {
  const wanted = nameChildren(children);
  before?.forEach(({ node }, name) => {
    if (!wanted.has(name)) node.remove();
  });
  /** @type {Map<string, Drawn>} */
  const after = new Map();
  let next = parent.firstChild;
  wanted.forEach((source, name) => {
    const drawn = patch(source, before?.get(name));
    if (drawn.node === next) next = next.nextSibling;
    else parent.insertBefore(drawn.node, next);
    after.set(name, drawn);
  });
  return after;
}

/**
 * @param {VNode | string} source
 * @param {Drawn} [before]
 * @returns {Drawn}
 */
function patch(source, before) {
  if (source === before?.source) return before;
  if (typeof source === "string") {
    const node = before?.node ?? new Text();
    node.nodeValue = source;
    return { source, node };
  }
  const node = /** @type {HTMLElement} */ (before?.node ?? createElement(source.tag));
  const children = patchChildren(node, source.children, before?.children);
  const old = currentProps.get(node) ?? {};
  for (const name in old) {
    if (!(name in source.props) && old[name] !== undefined) patchProp(node, name, source.props, old);
  }
  for (const name in source.props) {
    if (source.props[name] !== old[name]) patchProp(node, name, source.props, old);
  }
  currentProps.set(node, source.props);
  return { source, node, children };
}

/** @param {string} tag */
function createElement(tag) {
  return SVG_TAGS.has(tag)
    ? document.createElementNS("http://www.w3.org/2000/svg", tag)
    : document.createElement(tag);
}

/**
 * @param {HTMLElement} element
 * @param {string} name
 * @param {Props} props
 * @param {Props} old
 */
function patchProp(element, name, props, old) {
  const value = props[name];
  if (name.startsWith("on")) {
    if (!old[name]) element.addEventListener(name.slice(2), dispatch, { passive: false });
  } else if (name === "style") {
    for (const property in { ...old.style, ...props.style }) {
      const setting = props.style?.[property];
      if (setting !== old.style?.[property]) element.style.setProperty(property, String(setting ?? ""));
    }
  } else if ((name === "value" && element.localName !== "option") || name === "checked") {
    // An option needs the attribute instead: without it, its value would follow its text.
    setFieldState(element, name, value);
  } else if (value === undefined || (value === false && !name.startsWith("aria-"))) {
    element.removeAttribute(name);
  } else if (name !== "key") {
    element.setAttribute(name, String(value));
  }
}

/**
 * @param {unknown} element
 * @returns {element is HTMLInputElement}
 */
function isDateField(element) {
  return element instanceof HTMLInputElement && element.type.startsWith("date");
}

/**
 * Leaves a focused date field alone. Between two digits it holds an empty or a wrong date, such as 01:00 on the way to
 * 11:00, and a correction would discard the first digit.
 * @param {HTMLElement} element
 * @param {string} name
 * @param {unknown} value
 */
function setFieldState(element, name, value) {
  if (isDateField(element) && element === document.activeElement) return;
  if (Reflect.get(element, name) !== value) Reflect.set(element, name, value ?? "");
}

/**
 * @this {HTMLElement}
 * @param {Event} event
 */
function dispatch(event) {
  const handler = currentProps.get(this)?.[`on${event.type}`];
  if (typeof handler !== "function") return;
  handler(event);
  // A key that was left to the browser is followed by an input event.
  if (event.type !== "keydown" || event.defaultPrevented) redraw();
}
