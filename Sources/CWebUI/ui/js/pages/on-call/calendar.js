// The calendar of one schedule, and the controls that choose its days.

import { button, choice, iconButton } from "../../components/controls.js";
import { percentOf, placeIn } from "../../components/lane.js";
import { now } from "../../data/clock.js";
import { address, changeQuery, chosenInQuery } from "../../data/navigation.js";
import { calendar, settings } from "../../data/preferences.js";
import { h } from "../../dom/h.js";
import { isPhone } from "../../dom/layout.js";
import { distinctShifts, hasShortShifts, huesOfPeople, timesWithoutBackup } from "../../model/shifts.js";
import { isoTime, parseTime } from "../../text/calendar.js";
import { isolateText, joinPresent } from "../../text/words.js";

const CALENDAR_VIEWS = { weeks: "Weeks", days: "Days" };

/**
 * @param {ApiOnCall} schedule from now on
 * @returns {CalendarSheet}
 */
export function chosenSheet(schedule) {
  // On a phone, a week of short shifts leaves room for only a letter or two of each name.
  const usual = isPhone() && hasShortShifts(schedule, now()) ? "days" : "weeks";
  const start = parseTime(address.query.get("start") ?? "") || now();
  return chosenInQuery("view", CALENDAR_VIEWS, usual) === "days"
    ? { start: calendar.dayAt(start, 0), rows: 7, daysInRow: 1 }
    : { start: calendar.startOfWeek(start, settings.firstDayOfWeek), rows: 4, daysInRow: 7 };
}

/**
 * @param {ApiOnCall} schedule
 * @param {ShiftCalendars | undefined} calendars
 * @param {ApiChain[]} routes
 */
export function calendarView(schedule, calendars, routes) {
  return h(
    "div",
    calendarControls(chosenSheet(schedule)),
    calendars && calendarRows(schedule.receiver, calendars, routes),
  );
}

/** @param {CalendarSheet} sheet */
function calendarControls({ start, rows, daysInRow }) {
  /** @param {number} sheets */
  const move = (sheets) => changeQuery({ start: isoTime(calendar.dayAt(start, sheets * rows * daysInRow)) });
  return h(
    "div.actions.calendar-controls",
    h("p.soft", `${calendar.date(start)} to ${calendar.date(calendar.dayAt(start, rows * daysInRow - 1))}`),
    choice("Calendar", CALENDAR_VIEWS, daysInRow > 1 ? "weeks" : "days", (view) => changeQuery({ view })),
    iconButton("left", "Earlier", () => move(-1)),
    button("Today", () => changeQuery({ start: null })),
    iconButton("right", "Later", () => move(1)),
  );
}

/**
 * @param {string} receiver
 * @param {ShiftCalendars} calendars
 * @param {ApiChain[]} routes
 */
function calendarRows(receiver, { schedules, sheet }, routes) {
  const shifts = distinctShifts(schedules.find((one) => one.receiver === receiver));
  const marks = { hues: huesOfPeople(schedules), gaps: timesWithoutBackup(receiver, schedules, routes) };
  return h(
    sheet.daysInRow > 1 ? "div.shift-weeks" : "div.shifts",
    Array.from({ length: sheet.rows }, (_, row) =>
      calendarRow(shifts, calendar.dayAt(sheet.start, row * sheet.daysInRow), sheet.daysInRow, marks),
    ),
  );
}

/**
 * The names of some days, and their shifts from left to right.
 * @param {Shift[]} shifts
 * @param {number} start
 * @param {number} dayCount
 * @param {{hues: Map<string, number>, gaps: Period[]}} marks
 */
function calendarRow(shifts, start, dayCount, { hues, gaps }) {
  const row = { from: start, to: calendar.dayAt(start, dayCount) };
  const days = Array.from({ length: dayCount }, (_, index) => {
    const day = calendar.dayAt(start, index);
    const name = calendar.day(day);
    return h(
      day === calendar.dayAt(now(), 0) ? "b" : "span",
      name,
      h("span.month", calendar.date(day).slice(name.length)),
    );
  });
  const isInRow = (/** @type {Period} */ { from, to }) => from < row.to && to > row.from;
  return [
    h("div.day-names", days),
    h(
      "div.shift-day",
      shifts.filter(isInRow).map((shift) => shiftBar(shift, row, hues.get(shift.member) ?? 0)),
      gaps
        .filter(isInRow)
        .map((gap) =>
          h("i", { style: placeIn(gap, row), title: "No backup: the first step would page the same person" }),
        ),
      row.from <= now() && now() < row.to && h("u", { style: { left: percentOf(now(), row) } }),
    ),
  ];
}

/**
 * @param {Shift} shift
 * @param {Period} row
 * @param {number} hue
 */
function shiftBar(shift, row, hue) {
  const { from, to, replaces } = shift;
  const member = shift.member || "not known";
  const note = joinPresent([replaces && `for ${replaces}`, from > row.from && calendar.clock(from)]);
  const time = Number.isFinite(from + to) && `${calendar.dateTime(from)} to ${calendar.dateTime(to)}`;
  return h(
    "span.cut-off",
    {
      class: [from <= now() && now() < to && "current", replaces && "override", !shift.member && "unknown"],
      style: { ...placeIn(shift, row), "--hue": hue },
      title: joinPresent([joinPresent([member, replaces].map(isolateText), " for "), time]),
    },
    member,
    note && h("span.soft", ` ${note}`),
  );
}
