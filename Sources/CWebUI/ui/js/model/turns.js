// The turns of an on-call receiver, and the overrides that change them.

import { unique } from "./collections.js";

/**
 * @param {ApiOnCall | undefined} rotation
 * @returns {Turn[]}
 */
export function turnsOf(rotation) {
  return (rotation?.shifts ?? []).map(({ member, startsAt, endsAt, override }) => ({
    member,
    replaces: override?.replaces === member ? undefined : override?.replaces,
    from: startsAt ? Date.parse(startsAt) : -Infinity,
    to: endsAt ? Date.parse(endsAt) : Infinity,
  }));
}

/**
 * Joins the turns that one member has in a row.
 * @param {Turn[]} turns
 */
export function joinTurns(turns) {
  /** @type {Turn[]} */
  const joined = [];
  for (const turn of turns) {
    const last = joined.at(-1);
    if (last?.member === turn.member) last.to = turn.to;
    else joined.push({ ...turn });
  }
  return joined;
}

/**
 * Its members, and those who stand in for them.
 * @param {ApiOnCall} rotation
 */
export const peopleOf = ({ members, shifts }) => unique([...members, ...shifts.map(({ member }) => member)]);

/**
 * Those to whom the user may give turns of a rotation, its own members first; empty if the user may not.
 * @param {ApiOnCall} rotation
 * @param {ApiOnCall[]} all
 */
export function standInsFor(rotation, all) {
  const members = unique([rotation, ...all].flatMap((one) => one.members));
  return members.filter((member) => rotation.standIns?.includes(member) ?? true);
}

/**
 * Those that name the receiver or, without a receiver, one of its members or stand-ins; by their start.
 * @param {ApiOnCall} rotation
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
