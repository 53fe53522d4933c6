// The schedules and steps for which a recorded notification was sent. `ScheduleFilter` in amtool has the same rule.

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
 * Whether a notification asks for an acknowledgement here: it is for a schedule, or a step follows without one. A team
 * with neither may acknowledge in its paging service.
 * @param {(record: NotificationRecord) => string[]} schedulesOf from `scheduleFinder`
 * @param {ApiRoute[]} roots of the tree, and the implicit routes
 * @returns {(record: NotificationRecord) => boolean}
 */
export function ackExpectation(schedulesOf, roots) {
  const escalating = roots.flatMap((root) => keyedRoutes(root, "")).filter(({ escalates }) => escalates);
  return (record) =>
    record.reason === "not acknowledged" ||
    schedulesOf(record).length > 0 ||
    escalating.some(
      ({ keyPrefix, addressees }) =>
        record.groupKey.startsWith(keyPrefix) && addressees.includes(record.receiver),
    );
}

/**
 * A route and all below it: how its group keys begin, the receivers that it and its steps name, and whether it has a
 * step for unacknowledged alerts.
 * @param {ApiRoute} route
 * @param {string} above the parent's key and a slash, or empty
 * @returns {{keyPrefix: string, addressees: string[], escalates: boolean}[]}
 */
function keyedRoutes(route, above) {
  const key = `${above}{${route.matchers.map(matcherFromApi).map(matcherInKey).join()}}`;
  const steps = route.escalate ?? [];
  return [
    {
      keyPrefix: `${key}:`,
      addressees: [route, ...steps].map(({ receiver }) => receiver),
      escalates: steps.some((step) => step.if === "unacknowledged"),
    },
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
