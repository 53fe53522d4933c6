// A short message at the bottom of the window, with a way back.

import { isRepeatedClick } from "../dom/aim.js";
import { h } from "../dom/h.js";
import { isPhone } from "../dom/layout.js";
import { redraw, redrawLive } from "../dom/render.js";

import { textButton } from "./controls.js";

/** @type {{text: string, undo?: () => unknown, next?: MenuItem, undoEffect?: string} | undefined} */
let toast;
let count = 0;

/** About how many characters a message can show without scrolling. */
export const toastRoom = () => (isPhone() ? 180 : Infinity);

/**
 * @param {string} text
 * @param {() => unknown} [undo]
 * @param {MenuItem} [next] something more that the user may want to do
 * @param {string} [undoEffect] what the undo does besides restoring the earlier state
 */
export function showToast(text, undo, next, undoEffect) {
  toast = { text, undo, next, undoEffect };
  count++;
  redraw();
}

export function undoLast() {
  // The first click of a double click can bring up the message under the pointer.
  if (isRepeatedClick()) return;
  toast?.undo?.();
  hideToast();
}

export const toastView = () =>
  toast &&
  h(
    "div.toast",
    { key: count, onanimationend: hideToast },
    h("span", toast.text),
    (toast.next || toast.undo) &&
      h(
        "div",
        toast.next && textButton(toast.next.label, toast.next.action),
        toast.undo && h("p", textButton("Undo", undoLast), toast.undoEffect && ` (${toast.undoEffect})`),
      ),
  );

/** A list that has stood still since the click before the message sorts itself in this redraw. */
function hideToast() {
  toast = undefined;
  redrawLive();
}
