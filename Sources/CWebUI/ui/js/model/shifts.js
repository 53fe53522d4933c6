// The shifts of an on-call receiver, and the overrides that change them.

import { DAY, HOUR, WEEK } from "../text/duration.js";
import { unique } from "./collections.js";

/**
 * @param {ApiOnCall | undefined} schedule
 * @returns {Shift[]}
 */
export function shiftsOf(schedule) {
  return (schedule?.shifts ?? []).map(({ member, startsAt, endsAt, override }) => ({
    member,
    replaces: override?.replaces === member ? undefined : override?.replaces,
    from: startsAt ? Date.parse(startsAt) : -Infinity,
    to: endsAt ? Date.parse(endsAt) : Infinity,
  }));
}

/**
 * Joins the shifts that one participant has in a row.
 * @param {Shift[]} shifts
 * @param {(first: Shift, second: Shift) => boolean} mayJoin
 */
export function joinShifts(shifts, mayJoin = () => true) {
  /** @type {Shift[]} */
  const joined = [];
  for (const shift of shifts) {
    const last = joined.at(-1);
    if (last?.member === shift.member && mayJoin(last, shift)) last.to = shift.to;
    else joined.push({ ...shift });
  }
  return joined;
}

/**
 * The shifts as the calendar shows them: one that was taken over stays apart from the person's own.
 * @param {ApiOnCall | undefined} schedule
 */
export const distinctShifts = (schedule) =>
  joinShifts(shiftsOf(schedule), (a, b) => a.replaces === b.replaces);

/**
 * Whether the coming week has more handovers than a daily rotation, as with day and night shifts.
 * @param {ApiOnCall} schedule from now on
 * @param {number} time
 */
export const hasShortShifts = (schedule, time) =>
  distinctShifts(schedule).filter(({ to }) => to <= time + WEEK).length > 8;

/**
 * Drops the shifts that have ended since the schedule was fetched, except for the last.
 * @param {ApiOnCall} schedule
 * @param {number} time
 */
export function withoutPast(schedule, time) {
  const first = schedule.shifts.findIndex(({ endsAt }) => !endsAt || Date.parse(endsAt) > time);
  return { ...schedule, shifts: schedule.shifts.slice(first) };
}

/**
 * Those for which the member is on call, then their other schedules, then the rest.
 * @param {ApiOnCall[]} schedules from now on
 * @param {string} member
 */
export function ownFirst(schedules, member) {
  /** @param {ApiOnCall} schedule */
  const rank = (schedule) =>
    Number(schedule.shifts[0].member === member) + Number(peopleOf(schedule).includes(member));
  return schedules.toSorted((a, b) => rank(b) - rank(a));
}

/**
 * Its participants, and those who stand in for them.
 * @param {ApiOnCall} schedule
 */
export const peopleOf = ({ members, shifts }) => unique([...members, ...shifts.map(({ member }) => member)]);

/**
 * Those to whom the user may give shifts of a schedule, its own participants first; empty if the user may
 * not.
 * @param {ApiOnCall} schedule
 * @param {ApiOnCall[]} all
 */
export function standInsFor(schedule, all) {
  const members = unique([schedule, ...all].flatMap((one) => one.members));
  return members.filter((member) => schedule.standIns?.includes(member) ?? true);
}

/**
 * Joins each person's shifts of up to a week that are less than a day apart, such as a week of nights. The limits
 * allow an hour for daylight saving time.
 * @param {Shift[]} shifts
 */
function runsOfShifts(shifts) {
  return [...Map.groupBy(shifts, ({ member }) => member).values()].flatMap((own) =>
    joinShifts(
      own,
      (run, next) =>
        run.replaces === next.replaces &&
        next.from - run.to < DAY - HOUR &&
        next.to - run.from <= WEEK + HOUR,
    ),
  );
}

/**
 * The runs of shifts that have an end, in the schedules that the user may change; by their start.
 * @param {ApiOnCall[]} schedules
 */
export function shiftsToSwap(schedules) {
  return schedules
    .filter((schedule) => standInsFor(schedule, schedules).length > 0)
    .flatMap((schedule) =>
      runsOfShifts(distinctShifts(schedule)).map((shift) => ({ ...shift, receiver: schedule.receiver })),
    )
    .filter(({ to }) => Number.isFinite(to))
    .sort((a, b) => Math.max(a.from, 0) - Math.max(b.from, 0));
}

/**
 * The shifts for which one can be exchanged: those of its own schedule first, then those of the colleagues there in
 * other schedules.
 * @param {Shift & {receiver: string}} own
 * @param {ApiOnCall[]} schedules
 */
export function swapPartners(own, schedules) {
  const byName = new Map(schedules.map((schedule) => [schedule.receiver, schedule]));
  /**
   * @param {string} member
   * @param {string} receiver
   */
  const mayTake = (member, receiver) => byName.get(receiver)?.standIns?.includes(member) ?? true;
  const colleagues = schedules.filter(({ receiver }) => receiver === own.receiver).flatMap(peopleOf);
  return shiftsToSwap(schedules)
    .filter(({ member }) => member !== own.member && colleagues.includes(member))
    .filter(({ member, receiver }) => mayTake(member, own.receiver) && mayTake(own.member, receiver))
    .sort((a, b) => Number(b.receiver === own.receiver) - Number(a.receiver === own.receiver));
}

/**
 * Those that name the receiver or, without a receiver, one of its participants or stand-ins; by their start.
 * @param {ApiOnCall} schedule
 * @param {Silence[]} overrides
 */
export function overridesOf({ receiver, members }, overrides) {
  const people = new Set(members);
  /** @param {Silence} override */
  const concerns = ({ labels }) =>
    labels.amserver_on_call ? labels.amserver_on_call === receiver : people.has(labels.amserver_member);
  for (let known = -1; known < people.size; ) {
    known = people.size;
    for (const { standIn } of overrides.filter(concerns)) if (standIn) people.add(standIn);
  }
  return overrides.filter(concerns).sort((a, b) => a.startsAt - b.startsAt);
}

/**
 * The overrides as users entered them: without the server's copies, and with all parts of a swap together.
 * @param {Silence[]} overrides
 */
export function allChanges(overrides) {
  const ids = new Set(overrides.map(({ id }) => id));
  const originals = overrides
    .filter(({ raw }) => !ids.has(raw.annotations?.override_copy_of ?? ""))
    .sort((a, b) => a.startsAt - b.startsAt);
  return [...Map.groupBy(originals, ({ id, raw }) => raw.annotations?.override_swap ?? id).values()];
}

/**
 * The changes that have a part in this schedule.
 * @param {ApiOnCall} schedule
 * @param {Silence[]} overrides
 */
export function changesOf(schedule, overrides) {
  const changes = allChanges(overrides);
  const own = new Set(overridesOf(schedule, changes.flat()));
  return changes.filter((parts) => parts.some((part) => own.has(part)));
}

/**
 * When the first step after a schedule would page the very person who has not answered.
 * @param {string} receiver
 * @param {ApiOnCall[]} schedules
 * @param {ApiChain[]} routes
 * @returns {Period[]}
 */
export function timesWithoutBackup(receiver, schedules, routes) {
  /** @param {string} name */
  const shiftsByName = (name) => {
    const schedule = schedules.find((one) => one.receiver === name);
    return schedule ? joinShifts(shiftsOf(schedule)) : [{ member: name, from: -Infinity, to: Infinity }];
  };
  const backups = routes
    .filter((route) => route.receiver === receiver)
    .flatMap(({ steps }) => {
      const [first] = steps.filter((step) => step.if !== "failed").sort((a, b) => a.after - b.after);
      return first?.receiver ?? [];
    });
  const theirs = unique(backups).flatMap(shiftsByName);
  return shiftsByName(receiver).flatMap((own) =>
    theirs
      .filter(({ member, from, to }) => member && member === own.member && from < own.to && own.from < to)
      .map(({ from, to }) => ({ from: Math.max(from, own.from), to: Math.min(to, own.to) })),
  );
}

/**
 * A hue for each person, the same in all schedules. The golden angle keeps neighbours in a rotation far apart.
 * @param {ApiOnCall[]} schedules
 */
export function huesOfPeople(schedules) {
  const people = unique([...schedules.flatMap(({ members }) => members), ...schedules.flatMap(peopleOf)]);
  return new Map(people.map((name, index) => [name, (250 + index * 137.5) % 360]));
}
