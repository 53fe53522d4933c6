// A short message at the bottom of the window, with a way back.

import { h } from "../dom/h.js";
import { redraw } from "../dom/render.js";
import { SECOND } from "../text/duration.js";
import { textButton } from "./controls.js";

const SHOWN_FOR = 10 * SECOND;

/** @type {{text: string, undo?: () => unknown} | undefined} */
let toast;
let timer = 0;

/**
 * @param {string} text
 * @param {() => unknown} [undo]
 */
export function showToast(text, undo) {
  toast = { text, undo };
  clearTimeout(timer);
  timer = setTimeout(hideToast, SHOWN_FOR);
  redraw();
}

export function undoLast() {
  toast?.undo?.();
  hideToast();
}

export const toastView = () =>
  toast && h("div.toast", h("span", toast.text), toast.undo && textButton("Undo", undoLast));

function hideToast() {
  toast = undefined;
  redraw();
}
