// Gathers what the server knows about one alert.

import { recordedSilences } from "../model/episodes.js";
import { isoTime } from "../text/calendar.js";
import { WEEK } from "../text/duration.js";
import { messageOf } from "../text/words.js";
import { now } from "./clock.js";
import { fetchRecords, labelsFilter } from "./history.js";
import { API_OWN, getJson } from "./http.js";
import { Query } from "./query.js";
import { store } from "./store.js";

const MOST_NOTIFICATIONS = 500;

export const alertFacts = new Query(fetchFacts);

/**
 * @param {string} fingerprint
 * @returns {Promise<AlertFacts>}
 */
async function fetchFacts(fingerprint) {
  const alert = store.alertsById.get(fingerprint);
  const filter = labelsFilter(alert?.labels ?? {});
  const [explanation, rules, history] = await Promise.all([
    alert && store.has("groups") ? fetchOwnGroups(fingerprint, filter) : { groups: [] },
    alert?.raw.status.inhibitedBy.length && store.has("inhibitions")
      ? getJson(`${API_OWN}/inhibitions`, { fingerprint })
      : [],
    // Who is notified matters most when the disk fails, and the history with it.
    fetchOwnRecords(fingerprint).catch((error) => ({ records: [], historyError: messageOf(error) })),
  ]);
  return { ...explanation, rules, ...history };
}

/**
 * Asks for each kind by itself, so that a failing receiver cannot push out the rest.
 * @param {string} fingerprint
 */
async function fetchOwnRecords(fingerprint) {
  if (!/^[0-9a-f]{16}$/.test(fingerprint)) return { records: [] };
  const query = { fingerprint, maxAlerts: 0, start: isoTime(now() - WEEK) };
  const [changes, mutes, ...attempts] = await Promise.all([
    fetchRecords({ ...query, kind: "alert" }, 200),
    fetchRecords({ ...query, kind: "mute" }, 200),
    fetchRecords({ ...query, kind: "notification", outcome: "delivered" }, MOST_NOTIFICATIONS),
    fetchRecords({ ...query, kind: "notification", outcome: "failed" }, MOST_NOTIFICATIONS),
  ]);
  const labels = (store.alertsById.get(fingerprint) ?? changes.find((one) => one.kind === "alert"))?.labels;
  const silences = labels
    ? await fetchRecords({ kind: "silence", filter: labelsFilter(labels), start: query.start }, 100)
    : [];
  const own = silences.filter((record) => {
    const [silence] = recordedSilences([record]);
    return labels && silence.matches(labels) && !silence.leavesOut(fingerprint);
  });
  return {
    records: [...changes, ...mutes, ...attempts.flat(), ...own],
    isCut: attempts.some((list) => list.length === MOST_NOTIFICATIONS),
  };
}

/**
 * `groups` has the timers, `explain` the state of the alert in each group.
 * @param {string} fingerprint
 * @param {string[]} filter
 */
async function fetchOwnGroups(fingerprint, filter) {
  /** @type {[ApiGroup[], {alert: ApiAlert, groups: ApiGroup[], resolvable?: boolean}[]]} */
  const [groups, explained] = await Promise.all([
    getJson(`${API_OWN}/groups`, { fingerprint }),
    getJson(`${API_OWN}/explain`, { filter }),
  ]);
  const more = explained.find(({ alert }) => alert.fingerprint === fingerprint);
  const merged = groups.map((group) => ({
    ...more?.groups.find(({ key, receiver }) => key === group.key && receiver === group.receiver),
    ...group,
  }));
  return { groups: merged, isResolvable: more?.resolvable };
}
