// The time intervals, each with a calendar of this week in its own time zone.

import { emptyState, pairs, pendingNote } from "../../components/content.js";
import { percentOf, placeIn } from "../../components/lane.js";
import { now } from "../../data/clock.js";
import { API_OWN, getJson } from "../../data/http.js";
import { calendar, settings } from "../../data/preferences.js";
import { Query } from "../../data/query.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { unique } from "../../model/collections.js";
import { Calendar, isoTime, isTimeZone } from "../../text/calendar.js";
import { listWords } from "../../text/words.js";

const intervals = new Query(fetchWeeks);

export function intervalList() {
  const list = intervals.read(settings.firstDayOfWeek);
  if (!list) return pendingNote(intervals);
  return list.length
    ? h("div", list.map(intervalSection))
    : emptyState("No time intervals", "The configuration has no time_intervals.");
}

/**
 * The week begins at another moment in each zone.
 * @param {string} firstDay
 */
async function fetchWeeks(firstDay) {
  /** @type {ApiInterval[]} */
  const all = await getJson(`${API_OWN}/intervals`);
  const weeks = unique(all.map(({ location }) => location)).map(async (location) => {
    const zone = new Calendar(isTimeZone(location) ? location : "UTC", calendar.twelveHours, now);
    const start = zone.startOfWeek(now(), firstDay);
    /** @type {ApiInterval[]} */
    const week = await getJson(`${API_OWN}/intervals`, { from: isoTime(start) });
    return week
      .filter((interval) => interval.location === location)
      .map((interval) => ({ interval, zone, start }));
  });
  return (await Promise.all(weeks)).flat();
}

/** @param {{interval: ApiInterval, zone: Calendar, start: number}} week */
function intervalSection({ interval, zone, start }) {
  /** @param {number[]} ids */
  const receivers = (ids) => listWords(unique(ids.map((id) => store.routes[id]?.receiver)));
  const spans = interval.calendar.map(({ startsAt, endsAt }) => ({
    from: Date.parse(startsAt),
    to: Date.parse(endsAt),
  }));
  const days = Array.from({ length: 7 }, (_, day) => ({
    from: zone.dayAt(start, day),
    to: zone.dayAt(start, day + 1),
  }));
  return h(
    "section.rule",
    h(
      "div.stack",
      h("h2", interval.name),
      pairs([
        [
          "Now",
          [
            interval.active ? "in effect" : "not in effect",
            interval.nextChange && ` until ${zone.moment(interval.nextChange)}`,
          ],
        ],
        ["Time zone", zone.zone],
        ["Mutes", receivers(interval.mutes)],
        ["Activates", receivers(interval.activates)],
        ["Routes", interval.mutes.length + interval.activates.length === 0 && "none uses it"],
      ]),
    ),
    h(
      "div.week",
      days.map((day) => dayRow(day, spans, zone, interval.mutes.length > 0)),
    ),
  );
}

/**
 * @param {Period} day
 * @param {Period[]} spans
 * @param {Calendar} zone
 * @param {boolean} mutes
 */
function dayRow(day, spans, zone, mutes) {
  const parts = spans
    .map(({ from, to }) => ({ from: Math.max(from, day.from), to: Math.min(to, day.to) }))
    .filter(({ from, to }) => from < to);
  const times = parts.map(({ from, to }) =>
    from === day.from && to === day.to ? "all day" : `${zone.clock(from)}–${zone.clock(to)}`,
  );
  const isToday = day.from <= now() && now() < day.to;
  return [
    h(isToday ? "b" : "span", zone.day(day.from)),
    h(
      "div.lane",
      parts.map((part) => h(mutes ? "i.muted" : "i.hours", { style: placeIn(part, day) })),
      isToday && h("u.now", { style: { left: percentOf(now(), day) } }),
    ),
    h("span.small.soft", times.join(", ")),
  ];
}
