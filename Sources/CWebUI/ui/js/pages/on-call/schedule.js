// One on-call receiver: who has its shift, its overrides, and its calendar.

import { endOverride, reportAbsence, takeOver } from "../../actions/overrides.js";
import { pageSchedule } from "../../actions/pages.js";
import { linkedText, timeText } from "../../components/content.js";
import { button } from "../../components/controls.js";
import { percentOf, placeIn } from "../../components/lane.js";
import { now } from "../../data/clock.js";
import { calendar } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { withQuery } from "../../model/address.js";
import {
  huesOfPeople,
  joinShifts,
  overridesOf,
  shiftsOf,
  standInsFor,
  timesWithoutBackup,
} from "../../model/shifts.js";
import { joinPresent } from "../../text/words.js";

/**
 * @param {ApiOnCall} schedule from now on
 * @param {KnownShifts} known
 * @param {ApiChain[]} routes
 */
export function scheduleView(schedule, { current, shown, sheet }, routes) {
  const { receiver } = schedule;
  const [first, next] = joinShifts(shiftsOf(schedule));
  /** @param {Period} period */
  const until = ({ to }) => Number.isFinite(to) && [" until ", timeText(to)];
  const shifts = shiftsOf(shown.find((one) => one.receiver === receiver));
  const marks = {
    hues: huesOfPeople([...current, ...shown]),
    gaps: timesWithoutBackup(receiver, shown, routes),
  };
  const gap = marks.gaps.find(({ to }) => to > now());
  const mayChange = store.canWrite && standInsFor(schedule, current).length > 0;
  return h(
    "section.rule.on-call-schedule",
    { key: receiver },
    h(
      "div",
      h("h2.faint", receiver),
      h(
        "p",
        h("strong", first.member),
        h("span.soft", first.replaces && ` for ${first.replaces}`, until(first)),
      ),
      next && h("p.soft", `then ${next.member}`, until(next)),
      gap && h("p.no-backup", "No backup", gap.from > now() && [" from ", timeText(gap.from)], until(gap)),
      h(
        "div.actions",
        store.canPage && button("Page", () => pageSchedule(receiver)),
        mayChange && button("Take over", () => takeOver(schedule, current)),
        mayChange && button("Away", () => reportAbsence(schedule, current)),
        h("a.button.bare", { href: withQuery("#/routes", { find: receiver }) }, "Its routes"),
      ),
      h(
        "ul.overrides",
        overridesOf(schedule, store.overrides).map((one) => overrideLine(one, mayChange)),
      ),
    ),
    h(
      sheet.daysInRow > 1 ? "div.shift-weeks" : "div.shifts",
      Array.from({ length: sheet.rows }, (_, row) =>
        calendarRow(shifts, calendar.dayAt(sheet.start, row * sheet.daysInRow), sheet.daysInRow, marks),
      ),
    ),
  );
}

/**
 * @param {Silence} override
 * @param {boolean} mayChange
 */
function overrideLine(override, mayChange) {
  const { id, state, startsAt, endsAt, labels, raw, standIn } = override;
  const time =
    state === "active" ? `until ${calendar.moment(endsAt)}` : calendar.span({ from: startsAt, to: endsAt });
  return h(
    "li",
    { key: id },
    h(
      "div",
      h("p", h("b", standIn), labels.amserver_member ? ` for ${labels.amserver_member}` : "", `, ${time}`),
      h("p.small.faint.text", linkedText(joinPresent([raw.createdBy, raw.comment], ": "))),
    ),
    mayChange && button(state === "active" ? "End" : "Remove", () => endOverride(override)),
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
    const date = calendar.dayAndMonth(day);
    const namesMonth = (index === 0 && dayCount > 1) || date.startsWith("1 ");
    return h(day === calendar.dayAt(now(), 0) ? "b" : "span", namesMonth ? date : calendar.day(day));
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
  const time = Number.isFinite(from + to) && calendar.span(shift);
  return h(
    "span.cut-off",
    {
      class: [from <= now() && now() < to && "current", replaces && "override", !shift.member && "unknown"],
      style: { ...placeIn(shift, row), "--hue": hue },
      title: joinPresent([replaces ? `${member} for ${replaces}` : member, time]),
    },
    member,
    note && h("span.soft", ` ${note}`),
  );
}
