// What the dialogs that change a schedule have in common: a range of time, and the preview of the change.

import { now } from "../data/clock.js";
import { connection } from "../data/connection.js";
import { API_OWN, queryJson } from "../data/http.js";
import { ownShifts } from "../data/own-shifts.js";
import { calendar } from "../data/preferences.js";
import { Query } from "../data/query.js";
import { h } from "../dom/h.js";
import { isoTime } from "../text/calendar.js";
import { capitalize, isolateText } from "../text/words.js";
import { labelled } from "./controls.js";
import { dateField } from "./date-field.js";

export const INVALID_RANGE = "Enter an end that is after the start and in the future.";

export class RangeFields {
  #offered;
  #texts;

  /** @param {Period} period what the fields begin with, without its past */
  constructor({ from, to }) {
    this.#offered = { from: Math.max(from, now()), to };
    this.#texts = { from: calendar.toField(this.#offered.from), to: calendar.toField(to) };
  }

  /** The times for the API, or undefined if they are invalid. */
  get times() {
    const [from, to] = [this.#time("from"), this.#time("to")];
    return to > Math.max(from, now()) ? { startsAt: isoTime(from), endsAt: isoTime(to) } : undefined;
  }

  get isEdited() {
    return this.#time("from") !== this.#offered.from || this.#time("to") !== this.#offered.to;
  }

  /** @param {string} [name] tells several ranges apart for screen readers */
  view(name) {
    /** @param {keyof Period} key */
    const field = (key) => {
      /** @param {number | null} time */
      const setTime = (time) => {
        this.#texts[key] = calendar.toField(time ?? NaN);
      };
      return dateField(this.#time(key), setTime, { required: true });
    };
    return h(
      "div.range-fields",
      { role: "group", "aria-label": name },
      labelled(`From (${calendar.zone} time)`, field("from")),
      labelled("Until", field("to")),
    );
  }

  /**
   * An unchanged field keeps its seconds. Otherwise the rest of a shift would be a shift of its own.
   * @param {keyof Period} key
   */
  #time(key) {
    const [text, offered] = [this.#texts[key], this.#offered[key]];
    return text === calendar.toField(offered) ? offered : calendar.fromField(text);
  }
}

export class ShiftPreview {
  #load;
  /** @type {Query<object, ApiShiftChange>} */
  #query;
  /** @type {ApiShiftChange | undefined} */
  #shown;

  /** @param {"preview" | "swap"} endpoint */
  constructor(endpoint) {
    this.#load = (/** @type {object} */ body) =>
      queryJson(`${API_OWN}/oncall/${endpoint}`, { ...body, dryRun: true });
    this.#query = new Query(this.#load);
  }

  /** @param {object | undefined} change undefined while the form is incomplete */
  view(change) {
    const error = change && this.#query.error;
    this.#shown = change && this.#query.read(change);
    return h(
      "div.shift-preview",
      { "aria-live": "polite" },
      error ? h("p.bad", withLocalTimes(error)) : this.#shown && changeResult(this.#shown),
    );
  }

  /**
   * Throws if the change would no longer do what the dialog shows.
   * @param {object} change
   */
  async confirm(change) {
    const shown = this.#shown;
    if (!shown) return;
    /** @type {ApiShiftChange} */
    const current = await this.#load(change);
    if (effectOf(current) === effectOf(shown)) return;
    await connection.refresh();
    throw new Error("The schedule has changed meanwhile. Check the result again.");
  }

  get isRejected() {
    return Boolean(this.#query.error);
  }
}

/**
 * Rewrites the UTC timestamps in a sentence of the server.
 * @param {string} text
 */
export const withLocalTimes = (text) =>
  capitalize(text).replace(/\d{4}-\d\d-\d\dT[\d:]{8}Z/g, (time) => calendar.dateTime(Date.parse(time)));

/** @param {ApiShiftChange["shifts"][number]} shift */
const transferText = ({ receiver, replaces, startsAt, endsAt }) =>
  `${receiver}${replaces ? ` from ${isolateText(replaces)}` : ""}, ${calendar.remainingSpan({ from: Date.parse(startsAt), to: Date.parse(endsAt) })}`;

/** @param {ApiShiftChange} change */
const transfersOf = ({ shifts, steps = [] }) => [
  ...shifts,
  ...steps.map((step) => ({ ...step, receiver: `the escalation step of ${step.receiver}` })),
];

/** @param {ApiShiftChange} change */
const effectOf = (change) =>
  transfersOf(change)
    .map((shift) => `${shift.member} ${transferText(shift)}`)
    .join("\n");

/** @param {ApiShiftChange} change */
function changeResult(change) {
  const own = ownShifts()?.member;
  const lines = transfersOf(change).map((shift) =>
    h("li", h("b", shift.member === own ? "You take " : `${shift.member} takes `), transferText(shift)),
  );
  return [
    h("h3.small.faint", "Afterwards"),
    lines.length > 0 ? h("ol", { tabindex: 0 }, lines) : h("p", "No shift changes hands."),
    change.warnings.map((text) => h("p.page-warning", withLocalTimes(text))),
  ];
}
