// Who the user is on call, for the bar and the page "On call".

import { API_OWN, getJson } from "./http.js";
import { ScheduleQuery } from "./schedule-query.js";
import { store } from "./store.js";

/** @type {ScheduleQuery<string, ApiOwnShifts>} */
const ownShiftsQuery = new ScheduleQuery((name) =>
  getJson(`${API_OWN}/oncall/me`, { createdBy: name || null }),
);

/** Undefined until the server has answered, and if it has no schedules. */
export function ownShifts() {
  return store.has("pages") ? ownShiftsQuery.read(store.user) : undefined;
}

export const ownShiftsError = () => ownShiftsQuery.error;
