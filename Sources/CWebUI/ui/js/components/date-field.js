// A field for a date and a time, in the time zone of the settings.

import { calendar } from "../data/preferences.js";
import { h } from "../dom/h.js";

/**
 * @param {number} time NaN leaves an incomplete date as it was typed
 * @param {(time: number | null) => unknown} setTime gets NaN for an incomplete date, and null for a cleared field
 * @param {Props} [props]
 */
export function dateField(time, setTime, props) {
  /** @param {FieldEvent} event */
  const oninput = ({ target }) =>
    setTime(target.value || target.validity.badInput ? calendar.fromField(target.value) : null);
  // An incomplete field and a cleared one both have an empty value, so no input event tells of a change between them.
  const readIfEmpty = (/** @type {FieldEvent} */ event) => event.target.value || oninput(event);
  return h("input.field", {
    ...props,
    type: "datetime-local",
    value: calendar.toField(time),
    oninput,
    onkeyup: readIfEmpty,
    onblur: readIfEmpty,
  });
}
