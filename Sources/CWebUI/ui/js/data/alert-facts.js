// Gathers what the server knows about one alert.

import { equalMatchers, writeMatcher } from "../filter/matcher.js";
import { recordedSilences } from "../model/episodes.js";
import { isoTime } from "../text/calendar.js";
import { WEEK } from "../text/duration.js";
import { messageOf } from "../text/words.js";
import { now } from "./clock.js";
import { fetchRecords } from "./history.js";
import { API_OWN, getJson } from "./http.js";
import { Query } from "./query.js";
import { store } from "./store.js";

export const alertFacts = new Query(fetchFacts);

/**
 * @param {string} fingerprint
 * @returns {Promise<AlertFacts>}
 */
async function fetchFacts(fingerprint) {
  const alert = store.alertsById.get(fingerprint);
  // Very long values would not fit into a URL.
  const filter = equalMatchers(alert?.labels ?? {})
    .map(writeMatcher)
    .filter((text) => text.length < 200);
  const [groups, rules, history] = await Promise.all([
    alert && store.has("groups") ? fetchGroups(fingerprint, filter) : [],
    alert?.raw.status.inhibitedBy.length && store.has("inhibitions")
      ? getJson(`${API_OWN}/inhibitions`, { fingerprint })
      : [],
    // Who is notified matters most when the disk fails, and the history with it.
    fetchHistory(fingerprint, filter).catch((error) => ({ records: [], historyError: messageOf(error) })),
  ]);
  return { groups, rules, ...history };
}

/**
 * @param {string} fingerprint
 * @param {string[]} filter
 */
async function fetchHistory(fingerprint, filter) {
  const alert = store.alertsById.get(fingerprint);
  const [records, silences] = await Promise.all([
    /^[0-9a-f]{16}$/.test(fingerprint)
      ? fetchRecords({ fingerprint, maxAlerts: 0, start: isoTime(now() - WEEK) }, 500)
      : [],
    alert ? fetchRecords({ kind: "silence", filter, start: alert.raw.startsAt }, 50) : [],
  ]);
  const own = silences.filter((record) => {
    const [silence] = recordedSilences([record]);
    return alert && silence.matches(alert.labels) && !silence.leavesOut(alert.id);
  });
  return { records: [...records, ...own] };
}

/**
 * `groups` has the timers, `explain` the state of the alert in each group.
 * @param {string} fingerprint
 * @param {string[]} filter
 */
async function fetchGroups(fingerprint, filter) {
  /** @type {[ApiGroup[], {alert: ApiAlert, groups: ApiGroup[]}[]]} */
  const [groups, explained] = await Promise.all([
    getJson(`${API_OWN}/groups`, { fingerprint }),
    getJson(`${API_OWN}/explain`, { filter }),
  ]);
  const more = explained.find(({ alert }) => alert.fingerprint === fingerprint)?.groups;
  return groups.map((group) => ({
    ...more?.find(({ key, receiver }) => key === group.key && receiver === group.receiver),
    ...group,
  }));
}
