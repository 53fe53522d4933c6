// Chains of steps, and which on-call receiver an override belongs to.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { matcherFromApi } from "../../../Sources/CWebUI/ui/js/filter/matcher.js";
import { stagesOf } from "../../../Sources/CWebUI/ui/js/model/chains.js";
import { dutySentence } from "../../../Sources/CWebUI/ui/js/model/own-shifts.js";
import { muteTest } from "../../../Sources/CWebUI/ui/js/model/page-labels.js";
import { joinShifts, overridesOf, withoutPast } from "../../../Sources/CWebUI/ui/js/model/shifts.js";
import { Silence } from "../../../Sources/CWebUI/ui/js/model/silence.js";
import { Calendar } from "../../../Sources/CWebUI/ui/js/text/calendar.js";
import { NOON } from "./samples.js";

test("steps and later integrations are in the order of time, and steps after a failure are last", () => {
  const integrations = [
    { name: "twilio", after: 300, ackButton: true },
    { name: "pushover", after: 0 },
  ];
  const steps = [
    { receiver: "chat", after: 60, if: "failed" },
    { receiver: "eu-2", after: 300, if: "unacknowledged" },
  ];
  const stages = stagesOf(
    { id: 1, matchers: [], receiver: "duty", repeatInterval: 3600, steps },
    new Map(["eu-1", "eu-2"].map((name) => [name, { name, integrations }])),
    new Map([["duty", "eu-1"]]),
  );
  deepEqual(
    stages.map(({ after, recipients }) => [
      after / 1000,
      ...recipients.map((one) => `${one.name} ${one.ways}`),
    ]),
    [
      [0, "eu-1 pushover"],
      [300, "eu-1 twilio with a button", "eu-2 pushover"],
      [600, "eu-2 twilio with a button"],
      [60, "chat "],
    ],
  );
});

test("an override belongs to the receiver that it names, or to those of its member", () => {
  const all = [
    { amserver_on_call: "duty" },
    { amserver_member: "eu-1" },
    { amserver_member: "us-1" },
    { amserver_on_call: "backup", amserver_member: "eu-1" },
    { amserver_on_call: "duty", team: "db" },
  ].map(
    (labels, index) =>
      new Silence({
        id: String(index),
        status: { state: "active" },
        matchers: Object.entries(labels).map(([name, value]) => ({ name, value, isRegex: false })),
        startsAt: "2026-01-05T08:00:00Z",
        endsAt: "2026-01-06T08:00:00Z",
        updatedAt: "2026-01-05T08:00:00Z",
        createdBy: "eu-2",
        comment: "",
        annotations: { amserver_override: "eu-2" },
      }),
  );
  const overrides = all.filter(({ standIn }) => standIn);
  const own = overridesOf({ receiver: "duty", members: ["eu-1"], shifts: [] }, overrides);
  deepEqual(
    own.map(({ id }) => id),
    ["0", "1"],
  );
});

test("a member who goes on as a stand-in is on call until that ends", () => {
  const shifts = ["eu-1", "eu-1", "eu-2"].map((member, index) => ({ member, from: index, to: index + 1 }));
  deepEqual(joinShifts(shifts), [
    { member: "eu-1", from: 0, to: 2 },
    { member: "eu-2", from: 2, to: 3 },
  ]);
});

test("a handover needs no new response", () => {
  const shifts = ["05", "12"].map((day) => ({
    member: day,
    startsAt: null,
    endsAt: `2026-01-${day}T09:00Z`,
  }));
  const onCall = ["04", "05", "13"].map(
    (day) =>
      withoutPast({ receiver: "duty", members: [], shifts }, Date.parse(`2026-01-${day}T09:00Z`)).shifts[0]
        .member,
  );
  deepEqual(onCall, ["05", "12", "12"]);
});

test("a pattern for the name mutes a page only if it spells out ManualPage", () => {
  const page = { alertname: "ManualPage", amserver_on_call: "db", __amserver_page__: "1" };
  /** @type {(name: string, value: string) => boolean} */
  const mutes = (name, value) =>
    muteTest([matcherFromApi({ name, value, isRegex: true, isEqual: true })])(page);
  deepEqual(
    [mutes("alertname", ".+"), mutes("alertname", "A|ManualPage"), mutes("amserver_on_call", ".+")],
    [false, true, true],
  );
});

test("the user's duty names its schedules, unless the only one is named on-call", () => {
  /** @param {string[]} names */
  const sentence = (...names) => {
    const shifts = names.map((receiver) => ({ receiver }));
    return dutySentence({ user: "eu-1", member: "eu-1", shifts }, new Calendar("UTC", false, () => NOON));
  };
  deepEqual(
    [sentence("on-call"), sentence("OnCall"), sentence("db-on-call"), sentence("db", "web"), sentence()],
    [
      "You are on call",
      "You are on call",
      "You are on call for db-on-call",
      "You are on call for db and web",
      "",
    ],
  );
});
