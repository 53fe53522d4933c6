// Who the user is on call, for the bar and the page "On call".

import { MINUTE } from "../text/duration.js";
import { API_OWN, getJson } from "./http.js";
import { Query } from "./query.js";
import { store } from "./store.js";

/** @type {Query<{name: string, overrides: string[]}, ApiOwnShifts>} */
const ownShiftsQuery = new Query(
  ({ name }) => getJson(`${API_OWN}/oncall/me`, { createdBy: name || null }),
  MINUTE,
);

/** Undefined until the server has answered, and if it has no schedules or is older than 0.6.0. */
export function ownShifts() {
  if (!store.has("pages")) return undefined;
  const overrides = store.overrides.map(({ id, raw }) => `${id} ${raw.updatedAt}`);
  return ownShiftsQuery.read({ name: store.user, overrides }) ?? ownShiftsQuery.latest;
}

export const ownShiftsError = () => ownShiftsQuery.error;
