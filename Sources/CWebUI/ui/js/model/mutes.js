// When inhibitions and time intervals have muted an alert, by the records of the history.

import { MINUTE } from "../text/duration.js";
import { indexBy } from "./collections.js";

/** @typedef {Period & {state: string}} MutedPeriod */

/** A mute is recorded by a flush. One this soon after the start has kept back the first notification. */
const FIRST_FLUSH = 5 * MINUTE;

/**
 * A mute lasts until it has ended for all receivers, or until somebody is notified of the alert after all: another
 * route may be open, and an end during a stop of the server has no record.
 * @param {HistoryRecord[]} records
 * @returns {(episode: Episode) => MutedPeriod[]}
 */
export function muteFinder(records) {
  const byAlert = indexBy(records, (record) => {
    if (record.kind === "mute") return [record.fingerprint];
    const isSent = record.kind === "notification" && record.outcome === "delivered";
    return isSent ? record.alerts.map(({ fingerprint }) => fingerprint) : [];
  });
  return ({ id, from, to }) => {
    const changes = (byAlert.get(id) ?? [])
      .map((record) => ({ record, at: Date.parse(record.time) }))
      .filter(({ at }) => from <= at && at < to)
      .sort((a, b) => a.at - b.at);
    /** @type {Map<string, string>} */
    const states = new Map();
    return changes.flatMap(({ record, at }, index) => {
      if (record.kind !== "mute") states.clear();
      else if (record.inhibitedBy) states.set(record.receiver, "inhibited");
      else if (record.timeIntervals) states.set(record.receiver, "muted");
      else states.delete(record.receiver);
      const [state] = states.values();
      const start = index === 0 && at - from <= FIRST_FLUSH ? from : at;
      return state ? { state, from: start, to: changes[index + 1]?.at ?? to } : [];
    });
  };
}
