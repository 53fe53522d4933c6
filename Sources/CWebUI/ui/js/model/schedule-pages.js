// The schedules for which a recorded notification was sent. `ScheduleFilter` in amtool has the same rule.

import { matcherFromApi } from "../filter/matcher.js";
import { unique } from "./collections.js";

/**
 * A record names only the person who was notified. It belongs to a schedule if that person held its shift at the
 * time, and the group's route leads to the schedule.
 * @param {ApiOnCall[]} schedules with their recorded shifts, each with both times
 * @param {ApiRoute[]} roots of the tree, and the implicit routes
 * @returns {(record: NotificationRecord) => string[]}
 */
export function scheduleFinder(schedules, roots) {
  const shifts = Map.groupBy(
    schedules.flatMap(({ receiver, shifts }) =>
      shifts.map(({ member, startsAt, endsAt }) => ({
        schedule: receiver,
        member,
        from: Date.parse(startsAt ?? ""),
        to: Date.parse(endsAt ?? ""),
      })),
    ),
    ({ member }) => member,
  );
  const routes = shifts.size ? roots.flatMap((root) => keyedRoutes(root, "")) : [];
  /**
   * If a route of the tree has been changed or removed since, nothing says where it led, so the shift alone decides.
   * @param {string} groupKey
   * @param {string} schedule
   */
  const leadsTo = (groupKey, schedule) => {
    const own = routes.filter(({ keyPrefix }) => groupKey.startsWith(keyPrefix));
    return own.length
      ? own.some(({ addressees }) => addressees.includes(schedule))
      : groupKey.startsWith("{}/");
  };
  return ({ receiver, time, groupKey }) => {
    const at = Date.parse(time);
    const held = shifts.get(receiver)?.filter(({ from, to }) => from <= at && at < to) ?? [];
    return unique(held.map(({ schedule }) => schedule)).filter((schedule) => leadsTo(groupKey, schedule));
  };
}

/**
 * A route and all below it: how its group keys begin, and the receivers that it and its steps name.
 * @param {ApiRoute} route
 * @param {string} above the parent's key and a slash, or empty
 * @returns {{keyPrefix: string, addressees: string[]}[]}
 */
function keyedRoutes(route, above) {
  const key = `${above}{${route.matchers.map(matcherFromApi).map(matcherInKey).join()}}`;
  return [
    { keyPrefix: `${key}:`, addressees: [route, ...(route.escalate ?? [])].map(({ receiver }) => receiver) },
    ...route.routes.flatMap((child) => keyedRoutes(child, `${key}/`)),
  ];
}

/**
 * Unlike `writeMatcher`, the server quotes a name only if it has a reserved character, and escapes less.
 * @param {Matcher} matcher
 */
function matcherInKey({ name, operator, value }) {
  if (/[{}!=~,\\"'`\s]/.test(name)) return JSON.stringify(name) + operator + JSON.stringify(value);
  return `${name}${operator}"${value.replace(/[\\"]/g, "\\$&").replaceAll("\n", "\\n")}"`;
}
