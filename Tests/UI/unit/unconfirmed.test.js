// Where unconfirmed alerts stand, and how they are found.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { parseFilter } from "../../../Sources/CWebUI/ui/js/filter/parse.js";
import { applyFilter } from "../../../Sources/CWebUI/ui/js/filter/terms.js";
import { byPriority } from "../../../Sources/CWebUI/ui/js/model/alert.js";
import { groupAlerts } from "../../../Sources/CWebUI/ui/js/model/groups.js";
import { countNames } from "../../../Sources/CWebUI/ui/js/model/storm.js";
import { byTotalAge, namesFirst, sortByUrgency } from "../../../Sources/CWebUI/ui/js/model/urgency.js";
import { HOUR, MINUTE } from "../../../Sources/CWebUI/ui/js/text/duration.js";
import { makeAlert, makeSilence, NOON } from "./samples.js";

const ACK = makeSilence("pod=~.*", { annotations: { amserver_ack: "true" } });

/** @type {(alertname: string, count: number, age: number, labels?: Labels, silences?: Silence[]) => Alert[]} */
const live = (alertname, count, age, labels = {}, silences = []) =>
  Array.from({ length: count }, (_, n) =>
    Object.assign(makeAlert({ alertname, severity: "critical", pod: `p${n}`, ...labels }, silences), {
      startsAt: NOON - age,
    }),
  );
/** @type {typeof live} */
const gone = (...values) => live(...values).map((alert) => Object.assign(alert, { isUnconfirmed: true }));

/** @type {[string, Alert[][], string][]} */
const UNCONFIRMED_SCENES = [
  ["a deleted rule follows an older outage", [gone("Gone", 1, MINUTE), live("Down", 2, HOUR)], "Down Gone"],
  [
    "it stays before a lower severity and before what is acknowledged",
    [
      live("Warning", 1, MINUTE, { severity: "warning" }),
      live("Held", 1, MINUTE, {}, [ACK]),
      gone("Gone", 1, HOUR),
    ],
    "Gone Warning Held",
  ],
  [
    "its storm does not take the place of a real one",
    [
      gone("Gone", 500, MINUTE),
      live("Cause", 1, MINUTE),
      live("Old", 1, HOUR),
      live("Storm", 100, 10 * MINUTE),
    ],
    "Cause Storm Old Gone",
  ],
  [
    "a name with one firing alert keeps its place",
    [gone("Mixed", 1, MINUTE), live("Mixed", 1, 2 * MINUTE, { team: "db" }), live("Down", 1, HOUR)],
    "Mixed Down",
  ],
  [
    "during a restart the order stays",
    [gone("Old", 1, HOUR), gone("Storm", 100, 10 * MINUTE), gone("Cause", 1, MINUTE)],
    "Cause Storm Old",
  ],
];
for (const [name, kinds, expected] of UNCONFIRMED_SCENES)
  test(`on the board and in the summary, ${name}`, () => {
    const alerts = kinds.flat().sort(byPriority);
    const tiles = namesFirst(groupAlerts(sortByUrgency(alerts, NOON), ["alertname"]));
    deepEqual(tiles.map(({ alerts: [lead] }) => lead.name).join(" "), expected);
    const summary = countNames(alerts, byTotalAge(NOON));
    deepEqual(summary.map(({ lead }) => lead.name).join(" "), expected);
  });

test("a firing alert leads its tile, and a firing name's second tile precedes an unconfirmed one", () => {
  const alerts = [
    ...[gone("Lag", 1, MINUTE, { team: "a" }), live("Disk", 1, HOUR, { team: "a" })],
    ...[live("Lag", 1, 2 * MINUTE, { team: "b" }), live("Lag", 1, 3 * MINUTE, { team: "c" })],
    gone("Gone", 1, MINUTE, { team: "d" }),
  ].flat();
  const tiles = namesFirst(groupAlerts(sortByUrgency(alerts, NOON), ["team"]));
  deepEqual(
    tiles.map(({ alerts: [lead] }) => `${lead.name} ${lead.labels.team}`),
    ["Lag b", "Disk a", "Lag c", "Gone d"],
  );
});

test("the filter finds acknowledged and silenced ones too, and they keep their other states", () => {
  const alerts = [
    ...[live("Live", 1, HOUR), gone("Gone", 1, HOUR), gone("Held", 1, HOUR, {}, [ACK])],
    gone("Silenced", 1, HOUR, {}, [makeSilence("pod=p0")]),
  ].flat();
  const found = (/** @type {string} */ text) =>
    applyFilter(alerts, parseFilter(text), NOON).map(({ name }) => name);
  deepEqual(found("@state=unconfirmed"), ["Gone", "Held", "Silenced"]);
  deepEqual(found("@state!=unconfirmed"), ["Live"]);
  deepEqual(found("@state=firing"), ["Live", "Gone", "Held"]);
});
