// What the silence form begins with if it starts from alerts, and how it says that.

import { deepEqual, ok } from "node:assert/strict";
import { test } from "node:test";
import {
  labelsTest,
  matcherFromApi,
  matcherToApi,
  sortMatchers,
  writeSelector,
} from "../../../Sources/CWebUI/ui/js/filter/matcher.js";
import { parseFilter } from "../../../Sources/CWebUI/ui/js/filter/parse.js";
import { applyFilter } from "../../../Sources/CWebUI/ui/js/filter/terms.js";
import { parseAddress } from "../../../Sources/CWebUI/ui/js/model/address.js";
import { listFilter } from "../../../Sources/CWebUI/ui/js/model/alert-query.js";
import { pickLabels } from "../../../Sources/CWebUI/ui/js/model/labels.js";
import { Permission } from "../../../Sources/CWebUI/ui/js/model/permission.js";
import { flattenRoutes, routeFinder } from "../../../Sources/CWebUI/ui/js/model/routes.js";
import { DEFAULT_SETTINGS } from "../../../Sources/CWebUI/ui/js/model/settings.js";
import { SilenceDraft } from "../../../Sources/CWebUI/ui/js/model/silence-draft.js";
import { SilencePrefill } from "../../../Sources/CWebUI/ui/js/model/silence-prefill.js";
import { describeReach, explainUnbounded } from "../../../Sources/CWebUI/ui/js/model/silence-reach.js";
import { makeAlert } from "./samples.js";

const VALUES = {
  alertname: ["DiskFull", "Disk.ull", "Kube|Down", "PostgresDown"],
  severity: ["critical", "warning", "info"],
  namespace: ["shop", "data"],
  pod: ["cart-1", 'a "b", c+d'],
  node: ["n1", "n2"],
  team: ["db", "web", "ops"],
};
const ROUTE_MATCHERS = [
  "severity=critical",
  "severity!=critical",
  'namespace=""',
  'team=~"db|web"',
  'alertname=~"Disk.*"',
  "alertname=PostgresDown",
  'alertname!~"Kube.*"',
];
const GRANTS = [[""], [""], ["team=db"], ['team=~"db|web"'], ["team=ops", "namespace=shop"]];

/** Numbers from 0 to 1 that depend only on the seed. */
function generator(seed) {
  let state = seed * 7919;
  const next = () => {
    state = (state * 48271) % 2147483647;
    return state / 2147483647;
  };
  return {
    chance: (share) => next() < share,
    pick: (items) => items[Math.floor(next() * items.length)],
  };
}

const route = (filter, groupBy, routes = []) => ({
  matchers: parseFilter(filter).map(matcherToApi),
  groupBy,
  routes,
});

/** Routes the alerts as the server does. Each grant is a filter. */
function world(root, labelSets, grants = [""]) {
  const routes = flattenRoutes(root).map((one, id) => Object.assign(one, { id }));
  const findRoute = routeFinder(root);
  const alerts = labelSets.map((labels) => {
    const { id, groupBy } = findRoute(labels);
    const alert = makeAlert(labels);
    alert.update(alert.raw, [{ route: id, receiver: "pager", labels: pickLabels(labels, groupBy) }]);
    return alert;
  });
  const silence = grants.map((filter) => ({ matchers: parseFilter(filter).map(matcherToApi) }));
  const permission = new Permission({ readOnly: false, confinedTo: { silence } });
  const filtered = (filter, { states = ["firing"], ...settings } = {}) =>
    new SilencePrefill(
      { alerts, routes, permission, policy: {} },
      { ...DEFAULT_SETTINGS, ...settings },
      listFilter(parseFilter(filter), states, 0),
    );
  return { alerts, permission, prefill: filtered(""), filtered };
}

function randomWorld({ chance, pick }) {
  const names = Object.keys(VALUES);
  const groupBy = () => (chance(0.1) ? ["..."] : names.filter(() => chance(0.25)));
  const children = (depth) =>
    Array.from({ length: depth && pick([0, 1, 2]) }, () =>
      route(pick(ROUTE_MATCHERS), groupBy(), children(depth - 1)),
    );
  const labelSets = Array.from({ length: 14 }, () =>
    Object.fromEntries(
      names
        .filter((name) => chance(name === "alertname" ? 0.9 : 0.6))
        .map((name) => [name, pick(VALUES[name])]),
    ),
  ).filter((labels) => Object.keys(labels).length > 0);
  return world(route("", groupBy(), children(2)), labelSets, pick(GRANTS));
}

/** What the form would send for a link. */
const matchersOf = (link) =>
  SilenceDraft.fromLink(parseAddress(link).query, DEFAULT_SETTINGS).toApi(0).matchers.map(matcherFromApi);
const selectorOf = (link) => writeSelector(sortMatchers(matchersOf(link)));
const groupsOf = (alerts) => [
  ...Map.groupBy(alerts, ({ memberships }) => JSON.stringify(memberships)).values(),
];

test("each prefilled silence covers its alerts, is valid, and matches no other name", () => {
  const seen = { groups: 0, selections: 0, choices: 0, unbounded: 0 };
  for (let seed = 1; seed <= 400; seed++) {
    const random = generator(seed);
    const { alerts, permission, prefill } = randomWorld(random);
    const check = (kind, link, chosen) => {
      const matchers = matchersOf(link);
      const [matches, context] = [labelsTest(matchers), `seed ${seed}, ${kind}: ${writeSelector(matchers)}`];
      const names = chosen.map(({ labels }) => labels.alertname ?? "");
      const others = ["", "Other", ...VALUES.alertname].filter((name) => !names.includes(name));
      for (const { labels } of chosen) {
        ok(matches(labels), context);
        for (const alertname of others) ok(!matches({ ...labels, alertname }), context);
      }
      ok(permission.allows(matchers), context);
      const hasSharedLabel = Object.keys(VALUES).some((name) => chosen.every(({ labels }) => labels[name]));
      deepEqual([!matches({}), !explainUnbounded(matchers)], [hasSharedLabel, hasSharedLabel], context);
      seen[hasSharedLabel ? kind : "unbounded"]++;
      ok(hasSharedLabel || kind !== "choices", context);
    };
    for (const group of groupsOf(alerts)) {
      const own = permission.forOneSilence(group);
      if (own.length > 0) check("groups", prefill.groupLink(group), own);
      for (const alert of own.length === group.length ? group : []) {
        for (const scope of prefill.choices(alert).filter(({ id }) => id !== "host"))
          check("choices", prefill.choiceLink(scope, alert), scope.id === "group" ? group : [alert]);
      }
    }
    for (const share of [0.1, 0.2, 0.6]) {
      const selected = alerts.filter(() => random.chance(share));
      const own = permission.forOneSilence(selected);
      if (own.length > 0) check("selections", prefill.selectionLink(selected), own);
    }
  }
  for (const [kind, count] of Object.entries(seen)) ok(count > 30, `only ${count} ${kind}`);
});

test("a group's silence matches no critical stage of its warnings and infos, and nothing that the filter hides", () => {
  const seen = { mild: 0, hidden: 0 };
  for (let seed = 1; seed <= 400; seed++) {
    const random = generator(seed);
    const { alerts, permission, filtered } = randomWorld(random);
    const filter = random.pick(["", "node=n1", "team!=web", 'severity=~"warning|info"']);
    const shown = applyFilter(alerts, parseFilter(filter), 0);
    const hidden = alerts.filter((alert) => !shown.includes(alert));
    const prefill = filtered(filter);
    for (const group of groupsOf(shown).filter(
      (all) => permission.forOneSilence(all).length === all.length,
    )) {
      const scope = prefill.choices(group[0]).find(({ id }) => id === "group");
      if (!scope) continue;
      const isMild =
        group.some(({ labels }) => labels.severity) &&
        group.every(({ labels }) => labels.severity !== "critical");
      for (const matchers of group.length > 1
        ? [scope.matchers, matchersOf(prefill.groupLink(group))]
        : [scope.matchers]) {
        const [matches, context] = [labelsTest(matchers), `seed ${seed}: ${writeSelector(matchers)}`];
        for (const { labels } of group)
          ok(matches(labels) && !(isMild && matches({ ...labels, severity: "critical" })), context);
        for (const { labels } of hidden) ok(!matches(labels), context);
      }
      seen.mild += isMild && group.length > 1;
      seen.hidden += hidden.length > 0 && group.length > 1;
    }
  }
  for (const [kind, count] of Object.entries(seen)) ok(count > 30, `only ${count} ${kind}`);
});

/** The routes of kube-prometheus. */
const kubeRoutes = () => route("", ["namespace"], [route("severity=critical", ["namespace"])]);
const critical = (alertname, labels) => ({ alertname, severity: "critical", ...labels });

test("a group without a namespace is silenced by its names, and only without a namespace", () => {
  const { alerts, prefill } = world(kubeRoutes(), [critical("SchedulerDown"), critical("ManagerDown")]);
  deepEqual(
    selectorOf(prefill.groupLink(alerts)),
    '{alertname=~"ManagerDown|SchedulerDown", namespace="", severity="critical"}',
  );
});

for (const [severities, added, severityLabel = "severity"] of [
  [["warning", "warning"], ', severity="warning"'],
  [["warning", "info"], ', severity=~"info|warning"'],
  [["warning", ""], ', severity=~"|warning"'],
  [["P3", "P4"], ', priority=~"P3|P4"', "priority"],
  [["warning", "page"], ""],
  [["", ""], ""],
]) {
  test(`a group with the severities "${severities}" adds "${added}"`, () => {
    const labelSets = severities.map((value, pod) => ({
      alertname: "A",
      pod: `${pod}`,
      ...(value && { [severityLabel]: value }),
    }));
    const { alerts, filtered } = world(route("", []), labelSets);
    deepEqual(selectorOf(filtered("", { severityLabel }).groupLink(alerts)), `{alertname="A"${added}}`);
  });
}

test("a group's silence covers a replacement pod, unless it would mute a firing alert that the filter hides", () => {
  const pods = ["x1", "x2", "x3"].map((pod) => critical("Crash", { namespace: "shop", pod }));
  const { alerts, filtered } = world(kubeRoutes(), [
    ...pods,
    critical("Crash", { namespace: "data", pod: "x4" }),
  ]);
  const podMatchers = (prefill, listed = alerts.slice(1, 3)) =>
    writeSelector(matchersOf(prefill.groupLink(listed)).filter(({ name }) => name === "pod"));
  // Without a filter, x1 has joined a list that stands still.
  deepEqual(
    ["", "crash", "-x4", "pod!=x1", "-x1"].map((filter) => podMatchers(filtered(filter))),
    ["{}", "{}", "{}", '{pod!="x1"}', '{pod=~"x2|x3"}'],
  );
  deepEqual(podMatchers(filtered("", { states: ["silenced"] })), '{pod=~"x2|x3"}');
  deepEqual(podMatchers(filtered(""), [alerts[0]]), '{pod="x1"}');
  deepEqual(podMatchers(filtered(""), alerts.slice(2)), '{pod=~"x3|x4"}');
  alerts[0].state = "inhibited";
  deepEqual(podMatchers(filtered("-x1")), "{}");
});

test("Its group covers its alert, also if the filter hides that", () => {
  const { alerts, filtered } = world(route("", []), [{ alertname: "A", cluster: "prod", team: "db" }]);
  const scope = filtered("cluster=staging team=db")
    .choices(alerts[0])
    .find(({ id }) => id === "group");
  deepEqual(writeSelector(scope.matchers), '{alertname="A", team="db"}');
});

test("a group's button leaves out a hidden alert's name, and still opens with Its group", () => {
  const { alerts, prefill } = world(
    kubeRoutes(),
    ["A", "B", "Hidden"].map((name) => critical(name)),
  );
  alerts[2].state = "silenced";
  const names = (link) =>
    prefill.choicesOfLink(alerts[0], matchersOf(link)).find(({ id }) => id === "group").matchers[0].value;
  deepEqual([prefill.groupLink(alerts.slice(0, 2)), prefill.selectionLink([alerts[0]])].map(names), [
    "A|B",
    "A|B|Hidden",
  ]);
});

test("without its names, a group's silence still keeps to its route", () => {
  const root = route("", [], [route('alertname=~"Kube.*"', ["cluster"])]);
  const { alerts, prefill } = world(root, [{ alertname: "KubeA" }, { alertname: "KubeB" }]);
  deepEqual(
    selectorOf(prefill.groupLink(alerts)),
    '{alertname=~"KubeA|KubeB", alertname=~"Kube.*", cluster=""}',
  );
});

test("unlike alerts keep their nodes and pods, and a host keeps all its names", () => {
  const { alerts, prefill } = world(kubeRoutes(), [
    { alertname: "NotReady", node: "n1" },
    { alertname: "Crash", pod: "cart-1" },
  ]);
  deepEqual(
    selectorOf(prefill.selectionLink(alerts)),
    '{alertname=~"Crash|NotReady", node=~"|n1", pod=~"|cart-1"}',
  );
  const host = prefill.choices(alerts[0]).find(({ id }) => id === "host");
  deepEqual(writeSelector(host.matchers), '{node="n1"}');
});

for (const [filter, sentence] of Object.entries({
  'alertname=~"A|B" namespace="" severity=critical':
    "the alerts named A and B, with severity critical and without a namespace",
  'alertname=~"A|B|C"': "the alerts named A, B and C",
  'alertname=~"A|B|C|D|E"': "the alerts named A, B, C and 2 more",
  'alertname=~"A|B" alertname!=B node=~"|n1"': "every A alert with node n1 or none",
  'alertname=~"A.*" instance="" pod=""':
    "every alert with alertname like A.* and without an instance or a pod",
  'alertname="" pod!=""': "every alert with a pod and without an alertname",
  'severity=~"info|warning" severity=~"warning|info" severity!=critical':
    "every alert with severity info or warning",
  'a=1 b=2 c=3 d=4 e=5 severity=~"P2|P3|P4|P5"':
    "every alert with a 1, b 2, c 3, severity P2 or P3 or P4 or P5 and 2 more labels",
  'pod=~"a|b|c|d|e"': "every alert with pod a or b or c or 2 others",
  'a=1 b=2 cluster=eu node=~"|n1" pod=~"|p"':
    "every alert with cluster eu, node n1 or none, pod p or none and 2 more labels",
})) {
  test(`${filter} silences ${sentence}`, () =>
    deepEqual(describeReach(parseFilter(filter), []), `Silences ${sentence}, also those that start later.`));
}

test("only matchers that the server rejects get an explanation", () =>
  deepEqual(
    ['a=~"|1" b=""', 'a=~"|1" b=2', "a!=1"].map((filter) => Boolean(explainUnbounded(parseFilter(filter)))),
    [true, false, false],
  ));
