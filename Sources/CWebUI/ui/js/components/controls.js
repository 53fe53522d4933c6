// Icons, buttons and other small pieces that know nothing about alerts.

import { address, changeQuery } from "../data/navigation.js";
import { h } from "../dom/h.js";
import { formatNumber } from "../text/words.js";

/**
 * A symbol of index.html; decoration unless it has a label.
 * @param {string} name
 * @param {string} [label]
 * @param {Props} [props]
 */
export function icon(name, label, props) {
  const meaning = label ? { role: "img", "aria-label": label } : { "aria-hidden": true };
  return h("svg.icon", { ...meaning, ...props }, h("use", { href: `#i-${name}` }));
}

/**
 * @param {Child} label
 * @param {Props["onclick"]} onclick
 * @param {Props} [props]
 */
export const button = (label, onclick, props) =>
  h("button.button", { type: "button", onclick, ...props }, label);

/**
 * @param {Child} label
 * @param {Props["onclick"]} onclick
 */
export const textButton = (label, onclick) => h("button.link", { type: "button", onclick }, label);

/**
 * @param {string} name
 * @param {string} title
 * @param {Props["onclick"]} onclick
 * @param {Props} [props]
 */
export function iconButton(name, title, onclick, props) {
  return h("button.button.bare.square", { type: "button", title, onclick, ...props }, icon(name, title));
}

/**
 * A row of buttons of which one is pressed.
 * @param {string} label
 * @param {Record<string, Child>} options
 * @param {string} chosen
 * @param {(value: string) => unknown} choose
 */
export function choice(label, options, chosen, choose) {
  return h(
    "div.choice",
    { role: "group", "aria-label": label },
    Object.entries(options).map(([value, text]) =>
      h("button", { type: "button", "aria-pressed": value === chosen, onclick: () => choose(value) }, text),
    ),
  );
}

/**
 * @param {string} label
 * @param {string[][]} options values and their labels
 * @param {string} value
 * @param {(value: string) => unknown} choose
 */
export function dropdown(label, options, value, choose) {
  return h(
    "select.field",
    { "aria-label": label, value, onchange: ({ target }) => choose(target.value) },
    options.map(([one, text = one]) => h("option", { value: one }, text)),
  );
}

/**
 * The properties that tie a text field to a member of an object.
 * @template {PropertyKey} Key
 * @param {Record<NoInfer<Key>, string>} object
 * @param {Key} key
 * @returns {Props}
 */
export function bindText(object, key) {
  return {
    value: object[key],
    oninput: ({ target }) => {
      object[key] = target.value;
    },
  };
}

/**
 * A search whose text is the parameter `find` of the address.
 * @param {string} label
 */
export function searchField(label) {
  return h("input.field", {
    id: "filter",
    type: "search",
    "aria-label": label,
    placeholder: label,
    value: address.query.get("find") ?? "",
    oninput: ({ target }) => changeQuery({ find: target.value || null }, { replace: true }),
  });
}

/**
 * @param {string} id
 * @param {string[]} values
 */
export const dataList = (id, values) =>
  h(
    "datalist",
    { id },
    values.map((value) => h("option", { value })),
  );

/**
 * @param {string} label
 * @param {Child} field
 */
export const labelled = (label, field) => h("label.label", h("span", label), field);

/**
 * What can be done to the selected items.
 * @param {number} count
 * @param {Child} actions
 * @param {() => void} clear
 */
export function selectionBar(count, actions, clear) {
  return (
    count > 0 &&
    h(
      "section.selection",
      { "aria-label": "Selection" },
      h("strong", `${formatNumber(count)} selected`),
      actions,
      iconButton("close", "Clear the selection", clear),
    )
  );
}

/**
 * A box without a text. The label around it takes the taps that just miss it.
 * @param {Props} props
 */
export const checkbox = (props) => h("label.checkbox", h("input", { type: "checkbox", ...props }));
