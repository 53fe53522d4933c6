// Keyboard shortcuts: those of the page, then those of the frame.

import { copyText } from "../actions/clipboard.js";
import { showToast, undoLast } from "../components/toast.js";
import { connection } from "../data/connection.js";
import { navigate } from "../data/navigation.js";
import { settings, toggleTheme } from "../data/preferences.js";
import { store } from "../data/store.js";
import { focusOn, redraw } from "../dom/render.js";
import { availableTabs } from "./bar.js";
import { currentPage } from "./router.js";
import { showShortcuts } from "./shortcut-list.js";

/** The key code of a key that an input method has taken. */
const COMPOSITION_KEY_CODE = 229;

let previousKey = "";
/**
 * The field that keys are meant for, until the user leaves it. A live update may remove it before that.
 * @type {Element | undefined}
 */
let typedField;

/** @param {EventTarget | null} target */
const asField = (target) =>
  target instanceof Element && target.matches("input:not([type=checkbox]), textarea, select")
    ? target
    : undefined;

addEventListener("focusin", ({ target }) => {
  typedField = asField(target) ?? typedField;
});
for (const type of ["click", "hashchange"]) {
  addEventListener(
    type,
    ({ target }) => {
      typedField = asField(target);
    },
    { capture: true },
  );
}

/** @type {Shortcuts} */
const GLOBAL = {
  "/": () => focusOn("filter"),
  "?": () => showShortcuts(),
  c: () => copyText("Link", location.href),
  n: () => store.canWrite && navigate("#/silences/new"),
  r: () => connection.refresh(),
  p: () => connection.togglePause(),
  t: () => toggleTheme(),
  u: () => undoLast(),
};

/**
 * Keeps the keys of an input method from all handlers: its Escape cancels a word, and its Enter confirms one. Safari
 * sends that Enter after the composition has ended, so only the key code tells.
 * @param {KeyboardEvent} event
 */
export function ignoreComposition(event) {
  if (event.isComposing || event.keyCode === COMPOSITION_KEY_CODE) event.stopPropagation();
}

/** @param {KeyboardEvent} event */
export function handleShortcut(event) {
  const { key } = event;
  const field = asField(event.target);
  const isFieldGone = !field && typedField && (!typedField.isConnected || typedField.matches(":disabled"));
  typedField = ["Escape", "Tab", "Enter"].includes(key) ? undefined : (field ?? typedField);
  if (
    event.ctrlKey ||
    event.metaKey ||
    event.altKey ||
    event.defaultPrevented ||
    document.querySelector("dialog[open]")
  )
    return;
  if (field) {
    if (key === "Escape") focusOn("main", { preventScroll: true });
    return;
  }
  if (isFieldGone) {
    if (key.length === 1)
      showToast("The field that you were typing in has gone. Press Esc to use the shortcuts.");
    return;
  }
  if (key.length === 1 && !settings.keyboardShortcuts) return;
  const tab = previousKey === "g" && availableTabs().find((one) => one.key === key);
  const action = tab ? () => navigate(tab.link) : (currentPage().shortcuts?.[key] ?? GLOBAL[key]);
  previousKey = key;
  if (!action) return;
  event.preventDefault();
  // A key that is held down must not write to the server again and again.
  if (!(event.repeat && "aAe".includes(key))) action(event);
  redraw();
}
