// Whether an empty list means that all is well, or that nothing sends alerts to the server.

import { API_OWN, getJson } from "./http.js";
import { Query } from "./query.js";
import { store } from "./store.js";

const isUnused = new Query(async () => {
  /** @type {ApiServerStatus} */
  const { alertsReceived, history } = await getJson(`${API_OWN}/status`);
  // The count begins anew at each start, and a restart during a quiet night does not make a server a new one.
  return alertsReceived === 0 && !history?.oldest.alerts;
});

/** Whether the server has received no alert, and remembers none. Undefined until it has answered. */
export function awaitsFirstAlert() {
  if (store.hasHadAlerts || !store.has("status")) return false;
  return isUnused.read(null) ?? (isUnused.error ? false : undefined);
}

/** What to say while nothing fires. */
export function quietTitle() {
  const awaits = awaitsFirstAlert();
  if (awaits === undefined) return "Loading";
  return awaits ? "No alerts yet" : "All quiet";
}
