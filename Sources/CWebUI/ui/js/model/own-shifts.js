// The user's own shifts, in words.

import { listWords } from "../text/words.js";

/**
 * Those that are not over, by their start.
 * @param {ApiOwnShifts | undefined} own
 * @param {number} time
 * @returns {(Period & {receiver: string})[]}
 */
export function comingShifts(own, time) {
  return (own?.shifts ?? [])
    .map(({ receiver, startsAt, endsAt }) => ({
      receiver,
      from: startsAt ? Date.parse(startsAt) : -Infinity,
      to: endsAt ? Date.parse(endsAt) : Infinity,
    }))
    .filter(({ to }) => to > time);
}

/**
 * "You are on call for db until Mon 4 Jan 09:00", or empty if the user is not on call. If their only
 * schedule is named "on-call", the name is left out.
 * @param {ApiOwnShifts | undefined} own
 * @param {Calendar} calendar
 */
export function dutySentence(own, calendar) {
  const current = comingShifts(own, calendar.now()).filter(({ from }) => from <= calendar.now());
  const parts = [...Map.groupBy(current, ({ to }) => to)].map(([to, shifts]) => {
    const until = Number.isFinite(to) ? ` until ${calendar.dateTime(to)}` : "";
    const names = listWords(shifts.map(({ receiver }) => receiver));
    return /^on[-_ ]?call$/i.test(names) && current.length === 1 ? until : ` for ${names}${until}`;
  });
  return parts.length > 0 ? `You are on call${parts.join(", and")}` : "";
}

/**
 * Empty if the user has no shift in sight.
 * @param {ApiOwnShifts | undefined} own
 * @param {Calendar} calendar
 */
export function ownHeadline(own, calendar) {
  const [next] = comingShifts(own, calendar.now());
  if (!next || next.from <= calendar.now()) return dutySentence(own, calendar);
  return `Your next shift begins on ${calendar.dateTime(next.from)}`;
}
