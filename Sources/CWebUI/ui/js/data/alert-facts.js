// Gathers what the server knows about one alert.

import { equalMatchers, writeMatcher } from "../filter/matcher.js";
import { recordedSilences } from "../model/episodes.js";
import { isoTime } from "../text/calendar.js";
import { WEEK } from "../text/duration.js";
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
  const [groups, rules, records, silences] = await Promise.all([
    alert && store.has("groups") ? fetchGroups(fingerprint, filter) : [],
    alert?.raw.status.inhibitedBy.length && store.has("inhibitions")
      ? getJson(`${API_OWN}/inhibitions`, { fingerprint })
      : [],
    /^[0-9a-f]{16}$/.test(fingerprint)
      ? fetchRecords({ fingerprint, maxAlerts: 0, start: isoTime(now() - WEEK) }, 500)
      : [],
    alert ? fetchRecords({ kind: "silence", filter, start: alert.raw.startsAt }, 50) : [],
  ]);
  const own = silences.filter((record) => alert && recordedSilences([record])[0].matches(alert.labels));
  return { groups, rules, records: [...records, ...own] };
}

/**
 * `groups` has the timers, `explain` who is on call and the escalation.
 * @param {string} fingerprint
 * @param {string[]} filter
 */
async function fetchGroups(fingerprint, filter) {
  /** @type {[ApiGroup[], {alert: ApiAlert, groups: ApiExplainedGroup[]}[]]} */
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
