// Reads the server's history.

import { equalMatchers, writeMatcher } from "../filter/matcher.js";
import { memoize } from "../model/collections.js";
import { episodeSegments, pastEpisodes, recordedSilences } from "../model/episodes.js";
import { withIntervalKind } from "../model/intervals.js";
import { labelsKey, routeGroupLabels } from "../model/labels.js";
import { muteFinder } from "../model/mutes.js";
import { routeFinder } from "../model/routes.js";
import { silenceFinder } from "../model/silence.js";
import { isoTime } from "../text/calendar.js";
import { DAY, MINUTE } from "../text/duration.js";
import { now } from "./clock.js";
import { API_OWN, getJson } from "./http.js";
import { severityScale } from "./preferences.js";
import { Query } from "./query.js";
import { store } from "./store.js";

export const MOST_RECORDS = 5000;
/** The longest period of one request for shifts. */
const MAX_SHIFT_RANGE = 90 * DAY;

/**
 * The newest records, at most `most`; none if the server keeps no history.
 * @param {QueryValues} query
 * @param {() => void} [onDamage] called if records may be missing because the history is damaged
 */
export async function fetchRecords(query, most = MOST_RECORDS, onDamage) {
  /** @type {HistoryRecord[]} */
  const records = [];
  if (!store.has("history")) return records;
  /** @type {string | undefined} */
  let cursor;
  do {
    const page = await getJson(`${API_OWN}/history`, {
      ...query,
      limit: Math.min(most, MOST_RECORDS),
      cursor,
    });
    records.push(...page.records);
    if (page.warning) onDamage?.();
    cursor = page.cursor;
  } while (cursor && records.length < most);
  return records.slice(0, most).map((record) => withIntervalKind(record, store.routes[0]));
}

/**
 * Who was on call when these notifications were sent. A schedule is listed again for each 90 days.
 * @param {HistoryRecord[]} notifications
 */
export async function fetchShiftsDuring(notifications) {
  /** @type {ApiOnCall[]} */
  const schedules = [];
  let times = store.has("oncall") ? notifications.map(({ time }) => Date.parse(time)) : [];
  times.sort((a, b) => a - b);
  while (times.length) {
    const part = times.filter((time) => time <= times[0] + MAX_SHIFT_RANGE);
    const [start, end] = [part[0], part[part.length - 1]].map(isoTime);
    /** @type {ApiOnCall[]} */
    const answer = await getJson(`${API_OWN}/oncall`, { start, end });
    // The server leaves out a time far outside the range, which must not reach into another range.
    const after = isoTime(Date.parse(end) + 1);
    for (const shift of answer.flatMap(({ shifts }) => shifts))
      Object.assign(shift, { startsAt: shift.startsAt ?? start, endsAt: shift.endsAt ?? after });
    schedules.push(...answer);
    times = times.slice(part.length);
  }
  return schedules;
}

/**
 * The parameter `filter` for these labels, without very long values, which would not fit into a URL.
 * @param {Labels} labels
 */
export const labelsFilter = (labels) =>
  equalMatchers(labels)
    .map(writeMatcher)
    .filter((text) => text.length < 200);

/**
 * Prepares records for lanes.
 * @param {HistoryRecord[]} records
 * @param {Silence[]} current the silences that have not expired
 * @param {ApiRoute} root
 * @param {typeof severityScale} scale
 */
export function indexRecords(records, current, root, scale) {
  const episodes = pastEpisodes(records, scale);
  const findRoute = routeFinder(root);
  const findMutes = muteFinder(records);
  const findSilences = silenceFinder([
    ...current,
    ...recordedSilences(records).filter(({ id }) => !store.silencesById.has(id)),
  ]);
  /** @param {Labels} labels */
  const groupLabelsOf = (labels) => routeGroupLabels(labels, findRoute(labels).groupBy);
  return {
    episodes,
    groupLabelsOf,
    byGroup: Map.groupBy(episodes, ({ labels }) => labelsKey(groupLabelsOf(labels))),
    /** @param {Episode} episode */
    segmentsOf: (episode) =>
      episodeSegments(episode, findSilences(episode.labels), now(), findMutes(episode)),
  };
}

const recentRecords = new Query(async () => {
  const start = isoTime(now() - DAY);
  const lists = await Promise.all([
    fetchRecords({ start, kind: "alert", status: "resolved" }),
    fetchRecords({ start, kind: "silence" }, 500),
    fetchRecords({ start, kind: "mute" }, 1000),
  ]);
  return lists.flat();
}, MINUTE);
const indexRecent = memoize(indexRecords);

/** The last 24 hours, once they are loaded. */
export function recentHistory() {
  const records = store.has("history") ? recentRecords.read(null) : undefined;
  return records && indexRecent(records, store.silences, store.routes[0], severityScale);
}

export const lastDay = () => ({ from: now() - DAY, to: now() });
