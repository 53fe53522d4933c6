// States, order, groups, history and explanations of alerts.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { byPriority } from "../../../Sources/CWebUI/ui/js/model/alert.js";
import {
  countPerSlot,
  currentEpisode,
  episodeSegments,
  overlaySegments,
} from "../../../Sources/CWebUI/ui/js/model/episodes.js";
import { condenseEvents, explainGroup } from "../../../Sources/CWebUI/ui/js/model/explain.js";
import { describeChanges, groupAlerts } from "../../../Sources/CWebUI/ui/js/model/groups.js";
import { DEFAULT_SETTINGS } from "../../../Sources/CWebUI/ui/js/model/settings.js";
import { SeverityScale } from "../../../Sources/CWebUI/ui/js/model/severity.js";
import { Calendar, isoTime } from "../../../Sources/CWebUI/ui/js/text/calendar.js";
import { DAY, HOUR } from "../../../Sources/CWebUI/ui/js/text/duration.js";
import { makeAlert, makeSilence, NOON } from "./samples.js";

const ack = makeSilence("a=1", { annotations: { amserver_ack: "true" } });

test("suppression takes precedence over an acknowledgement", () => {
  const alerts = [
    makeAlert({}, [ack]),
    makeAlert({}, [ack, makeSilence("b=1")]),
    makeAlert({}, [ack], { inhibitedBy: ["f"] }),
    makeAlert({}, [ack], { mutedBy: ["night"] }),
  ];
  deepEqual(
    alerts.map(({ condition }) => condition),
    ["acknowledged", "silenced", "inhibited", "muted"],
  );
});

test("what needs attention most comes first", () => {
  const critical = { severity: "Critical" };
  const sorted = [
    makeAlert(critical),
    makeAlert(critical, [ack]),
    makeAlert({ severity: "info" }),
    makeAlert({}),
    makeAlert(critical, [makeSilence("b=1")]),
  ];
  deepEqual(sorted.toReversed().sort(byPriority), sorted);
});

test("an operator's own severities get signs by their rank", () => {
  const scale = new SeverityScale({
    ...DEFAULT_SETTINGS,
    severityLabel: "p",
    severities: ["P1", "warning", "P3"],
  });
  deepEqual(
    ["P1", "warning", "P3", "P9"].map((p) => scale.of({ p }).level),
    ["critical", "warning", "warning", "none"],
  );
});

test("groups follow the server or any labels", () => {
  const alerts = ["A1", "B1", "B2"].map(([alertname, zone]) => makeAlert({ alertname, zone, job: "j" }));
  deepEqual(
    groupAlerts(alerts, null, "count").map(({ common }) => common),
    [{ alertname: "B", job: "j" }, { alertname: "A" }],
  );
  deepEqual(
    groupAlerts(alerts, ["zone"]).map(({ labels }) => labels.zone),
    ["1", "2"],
  );
});

test("changes to a list are counted by kind", () => {
  const [stays, resolves, leaves, comes] = [..."abcd"].map((a) => makeAlert({ a }));
  resolves.resolve();
  deepEqual(describeChanges([stays, resolves, leaves], [comes, stays]), "1 new, 1 resolved, 1 changed");
});

test("a lane shows the worst state of each moment, and what is planned", () => {
  const period = { from: NOON - 2 * HOUR, to: NOON + 2 * HOUR };
  const held = episodeSegments(currentEpisode(makeAlert({}, [ack])), [ack], NOON);
  const free = episodeSegments(currentEpisode(makeAlert({})), [], NOON);
  /** @param {Segment[]} segments */
  const hours = (segments) =>
    overlaySegments(segments, period, 8).map(({ state, to }) => `${state} ${(to - NOON) / HOUR}`);
  deepEqual(hours(held), ["firing -0.5", "acknowledged 1"]);
  deepEqual(hours([...free, ...held]), ["firing 0", "acknowledged 1"]);
  deepEqual(countPerSlot([...free, period], period, 4), [1, 2, 1, 1]);
});

test("a notification from before the alert started or arrived does not count for it", () => {
  const cases = [
    { at: NOON, state: "active" },
    { at: NOON - DAY, state: "active" },
    { at: NOON, state: "unprocessed" },
  ];
  const sentences = cases.flatMap(({ at, state }) =>
    explainGroup(
      makeAlert({}),
      {
        key: "",
        route: 0,
        state,
        receiver: "pager",
        labels: {},
        mutedBy: [],
        waiting: "cluster_settling",
        integrations: [{ name: "sns", index: 0, told: { at: isoTime(at) } }],
      },
      new Calendar("UTC", false, () => NOON),
    ),
  );
  deepEqual(sentences, [
    "pager was last notified at 12:00.",
    "pager is yet to be notified: the cluster is settling.",
    "pager is yet to be notified: the cluster is settling.",
  ]);
});

test("each member and step answers only for its own integrations", () => {
  const [told, failed] = [{ told: { at: isoTime(NOON) } }, { failed: { at: isoTime(NOON), error: "503" } }];
  /** @type {[Partial<ApiIntegration>, string][]} */
  const outcomes = [
    [told, "was last notified at 12:00."],
    [failed, "cannot be notified by sns: 503"],
    [{}, ""],
  ];
  for (const [member, memberText] of outcomes) {
    for (const [step, stepText] of outcomes) {
      const integrations = [
        { name: "sns", index: 0, receiver: "eu-1", ...member },
        { name: "sns", index: 0, receiver: "team", ...step },
      ];
      const group = { key: "", route: 0, receiver: "duty", labels: {}, mutedBy: [], waiting: "retry" };
      deepEqual(
        explainGroup(
          makeAlert({}),
          { ...group, onCall: "eu-1", integrations },
          new Calendar("UTC", false, () => NOON),
        ),
        [
          `eu-1 (duty) ${memberText || "is yet to be notified: an attempt is being repeated."}`,
          ...(stepText ? [`team ${stepText}`] : []),
        ],
      );
    }
  }
});

test("repeated events are condensed", () => {
  deepEqual(condenseEvents([4, 3, 2, 1].map((at) => ({ at, title: "sent" }))), [
    { at: 1, title: "sent" },
    { at: 4, title: "sent 3 more times" },
  ]);
});
