// Dialogs and menus. Both are modal `<dialog>` elements, which hold the focus, return it, and close with Escape.

import { calendar } from "../data/preferences.js";
import { h } from "../dom/h.js";
import { mount, redraw } from "../dom/render.js";
import { clamp } from "../model/collections.js";
import { messageOf } from "../text/words.js";
import { bindText, button, icon, labelled } from "./controls.js";
import { dateField } from "./date-field.js";
import { rejectsClick } from "./stray-click.js";

/**
 * @param {string} label
 * @param {string} className
 * @param {(close: () => void) => Child} view
 */
function showModal(label, className, view) {
  const dialog = Object.assign(document.createElement("dialog"), { className, ariaLabel: label });
  const unmount = mount(dialog, () => view(() => dialog.close()));
  dialog.addEventListener("close", () => {
    unmount();
    dialog.remove();
  });
  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}

/**
 * If `submit` throws, the dialog stays open and shows the error. With `waits` it does so for the promise that
 * `submit` returns. While `isBlocked` says so, the action is disabled. `other` is a last button, which also closes
 * the dialog.
 * @param {{title: string, content: () => Child, action?: string, submit?: () => unknown, waits?: boolean,
 *   isBlocked?: () => boolean, other?: MenuItem}} options
 */
export function openDialog({ title, content, action, submit, waits, isBlocked, other }) {
  if (action && rejectsClick()) return;
  /** @param {MouseEvent} event */
  const onclick = (event) => rejectsClick() && event.preventDefault();
  let [problem, isBusy] = ["", false];
  showModal(title, "dialog", (close) => {
    /** @param {Event} event */
    const onsubmit = async (event) => {
      event.preventDefault();
      if (isBusy) return;
      isBusy = true;
      try {
        const result = submit?.();
        if (waits) await result;
        close();
      } catch (error) {
        problem = messageOf(error);
        redraw();
      }
      isBusy = false;
    };
    return h(
      "form.stack",
      { onsubmit },
      h("h2", title),
      content(),
      problem && h("p.bad", { role: "alert" }, problem),
      h(
        "div.actions",
        action && h("button.button.main", { disabled: isBlocked?.(), onclick }, action),
        button(action ? "Cancel" : "Close", close),
        other &&
          button(other.label, () => {
            close();
            other.action();
          }),
      ),
    );
  });
}

/**
 * @param {{title: string, label: string, action: string, type?: string, value?: string, about?: () => Child}} question
 *   `type` is that of an input, or "lines"; `about` is shown above the field
 * @param {(text: string) => unknown} accept
 */
export function askForText({ title, label, action, type, value = "", about }, accept) {
  const answer = { value };
  const [tag, shape] = type === "lines" ? ["textarea.field", { rows: 6 }] : ["input.field", { type }];
  /** @param {number | null} time */
  const setTime = (time) => {
    answer.value = calendar.toField(time ?? NaN);
  };
  const field = () =>
    type === "datetime-local"
      ? dateField(calendar.fromField(answer.value), setTime, { required: true })
      : h(tag, { ...shape, required: true, ...bindText(answer, "value") });
  openDialog({
    title,
    action,
    content: () => [about?.(), labelled(label, field())],
    submit: () => accept(answer.value.trim()),
  });
}

/**
 * Opens a menu at the element that handles an event.
 * @param {Event} event
 * @param {string} label
 * @param {() => MenuItem[]} items
 */
export function openMenu(event, label, items) {
  if (rejectsClick()) return;
  const anchor = /** @type {Element} */ (event.currentTarget).getBoundingClientRect();
  const menu = showModal(label, "menu", (close) =>
    items().map((item) => {
      if (!item) return null;
      const onclick = () => {
        close();
        item.action();
      };
      return h("button", { onclick, onkeydown: moveInMenu }, item.label);
    }),
  );
  menu.style.left = `${clamp(anchor.left, 0, document.body.clientWidth - menu.offsetWidth - 8)}px`;
  menu.style.top = `${clamp(anchor.bottom + 4, 0, innerHeight - menu.offsetHeight - 8)}px`;
  menu.addEventListener("click", () => menu.close());
}

/**
 * @param {string} label
 * @param {() => MenuItem[]} items
 * @param {Props} [props]
 */
export function menuButton(label, items, props) {
  return button([label, icon("down")], (event) => openMenu(event, label, items), {
    "aria-haspopup": "dialog",
    ...props,
  });
}

/** @param {KeyboardEvent} event */
function moveInMenu(event) {
  const item = /** @type {Element} */ (event.currentTarget);
  const next = { ArrowDown: item.nextElementSibling, ArrowUp: item.previousElementSibling }[event.key];
  if (next !== undefined) event.preventDefault();
  if (next instanceof HTMLElement) next.focus();
}
