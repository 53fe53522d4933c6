// The days and the window of a repeating silence. `Repetition` in the server works out the later occurrences.

import { Calendar, isTimeZone } from "../text/calendar.js";
import { DAY, formatDuration } from "../text/duration.js";
import { capitalize, listWords, splitList } from "../text/words.js";
import { unique } from "./collections.js";

export const REPEAT_DAYS = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
/** Two weeks, because a clock change can take one occurrence of a weekly series. */
const MAX_DAYS_AHEAD = 14;

/** Reads "tue,thursday Europe/Berlin", "mon-fri" or "daily". */
export function parseRepetition(text = "") {
  const [days = "", zone = "UTC"] = splitList(splitList(text).join(), " ");
  return { days: unique(splitList(days.toLowerCase()).flatMap(daysOfEntry)), zone };
}

/** @param {string} entry a day, "daily", or a range, which may pass the weekend */
function daysOfEntry(entry) {
  if (entry === "daily") return REPEAT_DAYS;
  const [first, last = first] = entry.split("-").map((day) => REPEAT_DAYS.indexOf(day.slice(0, 3)));
  if (first < 0 || last < 0) return [];
  return [...REPEAT_DAYS, ...REPEAT_DAYS].slice(first, last + (last < first ? 8 : 1));
}

/**
 * In the evening, the field of the end offers tomorrow's date, and a start at 02:00 has today's. If the end still has
 * that date, only its time of day was typed, and the window is no longer than a day.
 * @param {string} repetition
 * @param {Period} typed
 * @param {number} offeredEnd
 */
export function windowEnd(repetition, { from, to }, offeredEnd) {
  const { zone } = parseRepetition(repetition);
  if (!(to > from && offeredEnd && isTimeZone(zone))) return to;
  const local = new Calendar(zone);
  const dayBefore = local.fromWall(local.toWall(to) - DAY);
  return dayBefore > from && local.dayAt(to, 0) === local.dayAt(offeredEnd, 0) ? dayBefore : to;
}

/**
 * The typed times on the first chosen day, from the typed one on, on which they are not over. The server repeats the
 * local times of the first occurrence, so that is never on a day on which a clock change skips one of them.
 * @param {string} repetition
 * @param {number} start
 * @param {{to: number} | {duration: number}} end
 * @param {number} now
 * @returns {Period | undefined} nothing if the input is not valid
 */
export function firstOccurrence(repetition, start, end, now) {
  const { days, zone } = parseRepetition(repetition);
  const typedEnd = "to" in end ? end.to : start + end.duration;
  if (!(typedEnd > start) || !isTimeZone(zone)) return undefined;
  const local = new Calendar(zone);
  const wallStart = local.toWall(start);
  const wallEnd = "to" in end ? local.toWall(end.to) : wallStart + end.duration;
  const daysPassed = Math.max(0, Math.floor((local.toWall(now) - wallEnd) / DAY));
  for (let day = daysPassed; day <= daysPassed + MAX_DAYS_AHEAD; day++) {
    const walls = [wallStart, wallEnd].map((wall) => wall + day * DAY);
    const [from, to] = walls.map((wall) => local.fromWall(wall));
    const isChosen = days.includes(REPEAT_DAYS[(local.weekday(from) + 6) % 7]);
    const exists = local.toWall(from) === walls[0] && local.toWall(to) === walls[1];
    if (isChosen && exists && to > now) return { from, to };
  }
  return undefined;
}

/**
 * "Repeats every day from 02:00 to 03:00 (1 h, Europe/Berlin). Begins Sun 3 Jan 02:00." Empty if the input is not valid.
 * @param {string} repetition
 * @param {Period} first
 * @param {Calendar} calendar
 */
export function describeRepetition(repetition, { from, to }, calendar) {
  const { days, zone } = parseRepetition(repetition);
  if (days.length === 0 || !(to > from) || !isTimeZone(zone)) return "";
  const local = new Calendar(zone, calendar.twelveHours, calendar.now);
  const when = days.length === REPEAT_DAYS.length ? "every day" : `on ${listWords(days.map(capitalize))}`;
  const length = formatDuration(local.toWall(to) - local.toWall(from));
  const start = from > calendar.now() ? local.dateTime(from) : "when you save";
  return `Repeats ${when} from ${local.clock(from)} to ${local.clock(to)} (${length}, ${zone}). Begins ${start}.`;
}
