// A short message at the bottom of the window, with a way back.

import { h } from "../dom/h.js";
import { redraw } from "../dom/render.js";

import { textButton } from "./controls.js";

/** @type {{text: string, undo?: () => unknown} | undefined} */
let toast;
let count = 0;

/**
 * @param {string} text
 * @param {() => unknown} [undo]
 */
export function showToast(text, undo) {
  toast = { text, undo };
  count++;
  redraw();
}

export function undoLast() {
  toast?.undo?.();
  hideToast();
}

export const toastView = () =>
  toast &&
  h(
    "div.toast",
    { key: count, onanimationend: hideToast },
    h("span", toast.text),
    toast.undo && textButton("Undo", undoLast),
  );

function hideToast() {
  toast = undefined;
  redraw();
}
