// The turns of an on-call receiver, and the overrides that change them.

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
 * Those that name the receiver or, without a receiver, one of its members; by their start.
 * @param {ApiOnCall} rotation
 * @param {Silence[]} overrides
 */
export function overridesOf({ receiver, members }, overrides) {
  return overrides
    .filter(({ labels }) =>
      labels.amserver_on_call
        ? labels.amserver_on_call === receiver
        : members.includes(labels.amserver_member),
    )
    .sort((a, b) => a.startsAt - b.startsAt);
}
