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
import {
  comingEvents,
  condenseEvents,
  describeRest,
  explainGroup,
  pastEvents,
  plannedNotifications,
} from "../../../Sources/CWebUI/ui/js/model/explain.js";
import { describeChanges, groupAlerts } from "../../../Sources/CWebUI/ui/js/model/groups.js";
import { DEFAULT_SETTINGS } from "../../../Sources/CWebUI/ui/js/model/settings.js";
import {
  countSeverities,
  SeverityScale,
  severityCount,
} from "../../../Sources/CWebUI/ui/js/model/severity.js";
import { Calendar, isoTime } from "../../../Sources/CWebUI/ui/js/text/calendar.js";
import { DAY, HOUR } from "../../../Sources/CWebUI/ui/js/text/duration.js";
import { makeAlert, makeSilence, NOON, STANDARD_SCALE } from "./samples.js";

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
    makeAlert({ severity: "warn" }),
    makeAlert({ severity: "unheard-of" }),
    makeAlert({ severity: "unheard-of" }, [ack]),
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
    ["critical", "warning", "warning", "other"],
  );
});

test("the usual severities are known, in any spelling", () => {
  for (const [level, words] of Object.entries({
    critical: "page P1 fatal CRITICAL sev-1",
    error: "high P2",
    warning: "warn P3 ticket",
    info: "P4 p5 low",
    other: "business constructor",
  })) {
    for (const severity of words.split(" "))
      deepEqual(STANDARD_SCALE.of({ severity }).level, level, severity);
  }
});

test("a level that the operator's list lacks ranks between its neighbours", () => {
  const scale = new SeverityScale({ ...DEFAULT_SETTINGS, severities: ["warning", "info"] });
  const sorted = ["page", "high", "warning", "business", "info", ""];
  deepEqual(
    sorted.toReversed().sort((a, b) => scale.named(a).rank - scale.named(b).rank),
    sorted,
  );
});

test("words for one level count together, and an unknown one by itself", () => {
  const alerts = ["page", "critical", "P3", "P3", "a", "b"].map((severity) => makeAlert({ severity }));
  deepEqual(
    countSeverities(alerts).map(([severity, count]) => severityCount(severity, count)),
    ["2 critical", "2 P3", "1 a", "1 b"],
  );
});

test("the rest of a group is named with the step that comes next", () => {
  const next = [{ receiver: "backup", member: "us-2", at: isoTime(NOON + HOUR), if: "unacknowledged" }];
  const group = {
    key: "",
    route: 0,
    receiver: "pager",
    labels: {},
    mutedBy: [],
    waiting: "",
    integrations: [],
  };
  const calendar = new Calendar("UTC", false, () => NOON);
  const at = new Date(NOON + 300_000).toISOString();
  const call = { receiver: "us-1", integration: "twilio[1]", medium: "call", at, if: "unacknowledged" };
  deepEqual(
    [
      describeRest(2, [{ ...group, escalation: { since: "", next } }], calendar),
      describeRest(2, [{ ...group, escalation: { since: "", next: [call, ...next] } }], calendar),
      describeRest(1, [group], calendar),
      describeRest(0, [group], calendar),
    ],
    [
      "2 other alerts of the group are not acknowledged, so it still escalates to us-2 (backup) at 13:00.",
      "2 other alerts of the group are not acknowledged, so it still escalates to us-1 by call at 12:05, then to us-2 (backup) at 13:00.",
      "1 other alert of the group is not acknowledged, so it is still notified.",
      "",
    ],
  );
});

test("a step for the rest of a group is shown only while the rest is open", () => {
  const page = { receiver: "backup", integration: "webhook[0]", reason: "escalation" };
  const step = { ...page, at: isoTime(NOON + HOUR), if: "unacknowledged", forOtherAlerts: true };
  const group = {
    key: "",
    route: 0,
    receiver: "pager",
    labels: {},
    mutedBy: [],
    waiting: "",
    integrations: [],
  };
  const facts = { groups: [{ ...group, forecast: [step] }], records: [], rules: [] };
  /** @param {number} open */
  const notes = (open) =>
    comingEvents(makeAlert({ alertname: "A" }), facts, () => open).map(({ note }) => note);
  deepEqual([notes(2), notes(0)], [["for 2 other alerts of the group"], []]);
});

test("groups follow the server or any labels", () => {
  const alerts = ["A1", "B1", "B2"].map(([alertname, zone]) => makeAlert({ alertname, zone, job: "j" }));
  deepEqual(
    groupAlerts(alerts, null, "count").map(({ labels }) => labels),
    [{ alertname: "B" }, { alertname: "A" }],
  );
  deepEqual(
    groupAlerts(alerts, ["zone"]).map(({ labels }) => labels.zone),
    ["1", "2"],
  );
});

test("changes to a list are counted by kind", () => {
  const [stays, resolves, leaves, comes] = [..."abcd"].map((a) => makeAlert({ a }));
  resolves.resolve();
  deepEqual(describeChanges([stays, resolves, leaves], [comes, stays]).text, "1 new, 1 resolved, 1 changed");
  deepEqual(describeChanges([], [makeAlert({ severity: "page" }), comes]).text, "1 new critical, 1 more");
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

test("a notification that lists the alert counts, whatever the alert's start and its state in the group", () => {
  const [alert, calendar] = [makeAlert({}), new Calendar("UTC", false, () => NOON)];
  const waits = "pager is yet to be notified: the cluster is settling.";
  const [before, after] = [10, 12].map((hour) => `pager was last notified at ${hour}:00.`);
  const owed = { name: "email", index: 0, told: { at: isoTime(NOON - 2 * HOUR), listsAlert: false } };
  const [start, page] = ["Started firing", "pager notified"];
  const cases = [
    { hours: 2, state: "active", listsAlert: true, expected: [before, page, start] },
    { hours: 2, state: "unprocessed", listsAlert: true, expected: [before, page, start] },
    { hours: 2, state: "active", listsAlert: false, expected: [waits, start] },
    { hours: 2, state: "active", listsAlert: true, others: [owed], expected: [waits, start] },
    { hours: 2, state: "active", expected: [waits, start] },
    { hours: 0, state: "active", listsAlert: true, expected: [after, start, page] },
    { hours: 0, state: "unprocessed", listsAlert: false, expected: [waits, start] },
  ];
  for (const { hours, state, listsAlert, others = [], expected } of cases) {
    const group = {
      key: "",
      route: 0,
      state,
      receiver: "pager",
      labels: {},
      mutedBy: [],
      waiting: "cluster_settling",
      integrations: [
        { name: "sns", index: 0, told: { at: isoTime(NOON - hours * HOUR), listsAlert } },
        ...others,
      ],
    };
    const events = pastEvents(alert, { groups: [group], records: [], rules: [] }, NOON);
    deepEqual([...explainGroup(alert, group, calendar), ...events.map(({ title }) => title)], expected);
  }
});

test("an unconfirmed alert says whether the receiver still has it as firing", () => {
  const alert = Object.assign(makeAlert({}), { isUnconfirmed: true });
  const sentences = [true, false].flatMap((listsAlert) => {
    const integrations = [{ name: "sns", index: 0, told: { at: isoTime(NOON), listsAlert } }];
    const group = {
      key: "",
      route: 0,
      receiver: "pager",
      labels: {},
      mutedBy: [],
      waiting: "",
      integrations,
    };
    return explainGroup(alert, group, new Calendar("UTC", false, () => NOON));
  });
  deepEqual(sentences, [
    "pager gets no reminder while the alert is unconfirmed.",
    "pager does not have this alert as firing, and is notified if it is sent again.",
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

test("a group that waits in a queue says so, also after an earlier notification", () => {
  const waiting = { name: "dingtalk", index: 0, place: { position: 3, since: isoTime(NOON) } };
  const group = { key: "", route: 0, receiver: "chat", labels: {}, mutedBy: [], waiting: "pause" };
  const calendar = new Calendar("UTC", false, () => NOON);
  const place = "waits in the queue for dingtalk (pause), as number 3, since 12:00.";
  deepEqual(
    [waiting, { ...waiting, told: { at: isoTime(NOON) } }].flatMap((integration) =>
      explainGroup(makeAlert({}), { ...group, integrations: [integration] }, calendar),
    ),
    [
      `chat is yet to be notified: the message ${place}`,
      `chat was last notified at 12:00. A message ${place}`,
    ],
  );
});

test("a later integration is planned for the person, and a step for its receiver", () => {
  const page = {
    receiver: "on-call",
    member: "eu-1",
    reason: "not acknowledged",
    integration: "twilio[0]",
    at: isoTime(NOON),
    if: "unacknowledged",
  };
  const forecast = [
    { ...page, delayed: true, medium: "call" },
    { ...page, delayed: true, medium: "sms" },
    page,
  ];
  const group = {
    key: "",
    route: 0,
    receiver: "on-call",
    labels: {},
    mutedBy: [],
    waiting: "",
    integrations: [],
    forecast,
  };
  deepEqual(
    plannedNotifications(group).map(({ title, note }) => `${title}, ${note}`),
    [
      "eu-1 is called, unless acknowledged",
      "eu-1 is notified by sms, unless acknowledged",
      "Escalates to on-call, unless acknowledged; eu-1 is on call",
    ],
  );
});
