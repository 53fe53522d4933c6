// Finds the alerts that a link was about, after they have resolved.

import { escapeRegex } from "../filter/regex.js";
import { isoTime } from "../text/calendar.js";
import { DAY, WEEK } from "../text/duration.js";
import { now } from "./clock.js";
import { fetchRecords, labelsFilter } from "./history.js";
import { store } from "./store.js";

const MOST_SENT = 200;
const MOST_RESOLVED_GROUPS = 10;
const MOST_CHANGES = 200;

const fetchSilenceChanges = () => fetchRecords({ kind: "silence", start: isoTime(now() - WEEK) }, 500);

/**
 * What a receiver was sent in the last week, by group and the newest first; and the records of the alerts in
 * it that no longer fire.
 * @param {string} receiver
 */
export async function fetchSent(receiver) {
  const start = isoTime(now() - WEEK);
  const query = { kind: "notification", outcome: "delivered", receiver: escapeRegex(receiver), start };
  const sent = (await fetchRecords(query, MOST_SENT)).filter((record) => record.kind === "notification");
  const groups = [...Map.groupBy(sent, ({ groupKey }) => groupKey).values()];
  const ended = groups
    .filter((all) => all.some(({ alerts }) => alerts.some((one) => !store.alertsById.has(one.fingerprint))))
    .slice(0, MOST_RESOLVED_GROUPS);
  const [silences, ...changes] = await Promise.all([
    ended.length ? fetchSilenceChanges() : [],
    ...ended.map(([{ groupLabels }]) =>
      fetchRecords({ kind: "alert", filter: labelsFilter(groupLabels), start }, MOST_CHANGES),
    ),
  ]);
  return groups.map((notifications) => ({
    notifications,
    records: [...(changes[ended.indexOf(notifications)] ?? []), ...silences],
  }));
}

/**
 * The records of the alerts of the last day that match, and of silences.
 * @param {string[]} filter
 */
export async function fetchMatching(filter) {
  const lists = await Promise.all([
    fetchRecords({ kind: "alert", filter, start: isoTime(now() - DAY) }, MOST_CHANGES),
    fetchSilenceChanges(),
  ]);
  return lists.flat();
}
