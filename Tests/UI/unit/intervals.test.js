import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { matcherToApi } from "../../../Sources/CWebUI/ui/js/filter/matcher.js";
import { parseFilter } from "../../../Sources/CWebUI/ui/js/filter/parse.js";
import { describeIntervals, withIntervalKind } from "../../../Sources/CWebUI/ui/js/model/intervals.js";
import { describeRecord } from "../../../Sources/CWebUI/ui/js/model/records.js";

/**
 * @param {string[]} active
 * @param {string[]} mute
 */
const uses = (active, mute = []) => ({ activeTimeIntervals: active, muteTimeIntervals: mute });

test("an alert is outside active intervals, and muted by mute intervals", () => {
  /** @type {[string[], ReturnType<typeof uses>[], string][]} */
  const table = [
    [["day"], [uses(["day"])], "outside day"],
    [["day", "weekend"], [uses(["weekend", "day"])], "outside day and weekend"],
    [["night"], [uses([], ["night", "holiday"])], "muted by night"],
    [["day"], [uses(["day"], ["holiday"])], "outside day"],
    [["holiday"], [uses(["day"], ["holiday"])], "muted by holiday"],
    // One interval is in both lists of a route.
    [["day"], [uses(["day", "weekend"], ["day"])], "muted by day"],
    [["day", "weekend"], [uses(["day", "weekend"], ["day"])], "outside day and weekend"],
    [["day"], [uses(["day"], ["day"])], "muted by day"],
    // Several routes.
    [["day", "holiday"], [uses(["day"]), uses([], ["holiday"])], "outside day, muted by holiday"],
    [["day", "holiday"], [uses(["day"]), uses([], ["day", "holiday"])], "outside day, muted by holiday"],
    [["day", "holiday"], [uses(["day"], ["holiday"]), uses([], ["day"])], "muted by day and holiday"],
    // Alertmanager.
    [["day"], [], "muted (day)"],
  ];
  for (const [mutedBy, routes, expected] of table) deepEqual(describeIntervals(mutedBy, routes), expected);
});

/**
 * @param {string} filter
 * @param {Partial<ApiRoute>} more
 */
const route = (filter, more) =>
  /** @type {ApiRoute} */ ({
    matchers: parseFilter(filter).map(matcherToApi),
    receiver: "chat",
    routes: [],
    ...uses([]),
    ...more,
  });

test("a record is worded by the route that its alert takes to its receiver", () => {
  const root = route("", {
    routes: [
      route("team=web", { ...uses(["day"]), continue: true }),
      route("team=web", { ...uses([], ["day"]), receiver: "pager" }),
      route("team=db", uses(["day"])),
      route("team=ops", { ...uses(["day"]), continue: true }),
      route("team=~db|ops|data", uses([], ["day"])),
    ],
  });
  const table = [
    ["web", "chat", "Outside day"],
    ["web", "pager", "Muted by the time interval day"],
    ["db", "chat", "Outside day"],
    ["data", "chat", "Muted by the time interval day"],
    // Either of two routes, and a route that no longer exists.
    ["ops", "chat", "Muted by the time interval day"],
    ["former", "chat", "Muted by the time interval day"],
  ];
  for (const [team, receiver, expected] of table) {
    const about = { time: "", fingerprint: "", labels: { team }, receiver, timeIntervals: ["day"] };
    const record = withIntervalKind({ ...about, kind: "mute", action: "muted" }, root);
    deepEqual(describeRecord(record).title, expected);
  }
});
