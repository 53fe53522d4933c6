// One schedule: a row that says who is on call, and opens its overrides and its calendar.

import { endOverride, reportAbsence, takeOver } from "../../actions/overrides.js";
import { pageSchedule } from "../../actions/pages.js";
import { swapShifts, undoSwap } from "../../actions/swap.js";
import { dateTimeText, linkedText } from "../../components/content.js";
import { button, icon } from "../../components/controls.js";
import { now } from "../../data/clock.js";
import { ownShifts } from "../../data/own-shifts.js";
import { calendar } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { withQuery } from "../../model/address.js";
import {
  allChanges,
  changesOf,
  joinShifts,
  peopleOf,
  shiftsOf,
  standInsFor,
  timesWithoutBackup,
} from "../../model/shifts.js";
import { isolateText, joinPresent, plural } from "../../text/words.js";
import { calendarView } from "./calendar.js";

/**
 * @param {ApiOnCall} schedule from now on
 * @param {{current: ApiOnCall[], calendars?: ShiftCalendars, routes: ApiChain[]}} known
 * @param {boolean} isOpen
 * @param {() => unknown} toggle
 */
export function scheduleView(schedule, { current, calendars, routes }, isOpen, toggle) {
  const { receiver } = schedule;
  const [first, next] = joinShifts(shiftsOf(schedule));
  const own = ownShifts()?.member;
  /** @param {Shift} shift */
  const nameOf = ({ member }) => (member === own ? `${member} (you)` : member);
  /** @param {Period} period */
  const until = ({ to }) => Number.isFinite(to) && [" until ", dateTimeText(to)];
  /** @param {Period} period */
  const when = (period) => (period.from > now() ? [" from ", dateTimeText(period.from)] : until(period));
  const conflict = shiftsOf({ ...schedule, shifts: schedule.conflicts ?? [] }).find(({ to }) => to > now());
  const ignored = changesOf(schedule, store.overrides).filter(isIgnored);
  const gap = timesWithoutBackup(receiver, current, routes).find(({ to }) => to > now());
  return h(
    "section.on-call-schedule",
    { key: receiver },
    h(
      "div.schedule-row",
      h(
        "h2",
        h(
          "button",
          { type: "button", "aria-expanded": isOpen, onclick: toggle },
          icon(isOpen ? "down" : "right"),
          receiver,
        ),
      ),
      h("p", h("b", nameOf(first)), h("span.soft", first.replaces && ` for ${first.replaces}`, until(first))),
      h("p.soft", next && `then ${nameOf(next)}`),
      h(
        "div",
        conflict && h("p.bad", `${conflict.member} is away, but on call`, when(conflict)),
        ignored.length > 0 && h("p.bad", `${plural(ignored.length, "override is", "overrides are")} ignored`),
        gap && h("p.no-backup", "No backup", when(gap)),
      ),
      store.canPage && button("Page", () => pageSchedule(receiver)),
    ),
    isOpen &&
      h(
        "div.schedule-details",
        scheduleChanges(schedule, current, own),
        calendarView(schedule, calendars, routes),
      ),
  );
}

/**
 * @param {ApiOnCall} schedule
 * @param {ApiOnCall[]} all
 * @param {string | undefined} own the user's receiver
 */
function scheduleChanges(schedule, all, own) {
  const mayChange = store.canWrite && standInsFor(schedule, all).length > 0;
  return h(
    "div",
    h(
      "div.actions",
      mayChange && [
        button("Take over", () => takeOver(schedule, all)),
        button("Away", () => reportAbsence(schedule, all)),
        own && peopleOf(schedule).includes(own) && button("Swap", () => swapShifts(own, schedule.receiver)),
      ],
      h("a.button.bare", { href: withQuery("#/routes", { find: schedule.receiver }) }, "Its routes"),
    ),
    h(
      "ul.overrides",
      changesOf(schedule, store.overrides).map((parts) => changeLine(parts, schedule.receiver, mayChange)),
    ),
  );
}

/** @param {Silence[]} parts */
const isIgnored = (parts) => parts.some(({ raw }) => raw.ignored);

/**
 * The ignored overrides that no schedule lists, because their schedule or person was removed.
 * @param {ApiOnCall[]} schedules
 */
export function orphanedOverridesView(schedules) {
  const ignored = allChanges(store.overrides).filter(isIgnored);
  if (ignored.length === 0) return null;
  const listed = new Set(schedules.flatMap((schedule) => changesOf(schedule, store.overrides).flat()));
  const lines = ignored
    .filter(([first]) => !listed.has(first))
    .map((parts) => changeLine(parts, "", store.canWrite));
  return (
    lines.length > 0 &&
    h(
      "section.rule",
      { key: "ignored overrides" },
      h("h2.faint", "Ignored overrides"),
      h("ul.overrides", lines),
    )
  );
}

/**
 * @param {Silence[]} parts one override, or those of a swap
 * @param {string} receiver
 * @param {boolean} mayChange
 */
function changeLine(parts, receiver, mayChange) {
  const [{ id, state, raw }] = parts;
  const sides = [...Map.groupBy(parts, ({ standIn }) => standIn)].map(([standIn, shifts]) => {
    const { amserver_member: absent, amserver_on_call: schedule = receiver } = shifts[0].labels;
    const span = calendar.remainingSpan({ from: shifts[0].startsAt, to: shifts[shifts.length - 1].endsAt });
    return h(
      "p",
      h("b", standIn),
      absent && ` for ${isolateText(absent)}`,
      schedule !== receiver && ` in ${schedule}`,
      shifts.length > 1 && `, ${shifts.length} shifts`,
      `, ${span}`,
      shifts[0].raw.ignored && h("span.bad", ` (ignored: ${shifts[0].raw.ignored})`),
    );
  });
  return h(
    "li",
    { key: id },
    h(
      "div",
      sides,
      h("p.small.faint.text", linkedText(joinPresent([isolateText(raw.createdBy), raw.comment], ": "))),
    ),
    mayChange &&
      (raw.annotations?.override_swap
        ? button("Undo swap", () => undoSwap(parts))
        : button(state === "active" ? "End" : "Remove", () => endOverride(parts[0]))),
  );
}
