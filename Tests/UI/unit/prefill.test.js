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
import { parseAddress } from "../../../Sources/CWebUI/ui/js/model/address.js";
import { pickLabels } from "../../../Sources/CWebUI/ui/js/model/labels.js";
import { Permission } from "../../../Sources/CWebUI/ui/js/model/permission.js";
import { flattenRoutes, routeFinder } from "../../../Sources/CWebUI/ui/js/model/routes.js";
import { DEFAULT_SETTINGS } from "../../../Sources/CWebUI/ui/js/model/settings.js";
import { SilenceDraft } from "../../../Sources/CWebUI/ui/js/model/silence-draft.js";
import { choiceLink, SilencePrefill } from "../../../Sources/CWebUI/ui/js/model/silence-prefill.js";
import { describeReach, explainUnbounded } from "../../../Sources/CWebUI/ui/js/model/silence-reach.js";
import { makeAlert } from "./samples.js";

const VALUES = {
  alertname: ["DiskFull", "Disk.ull", "Kube|Down", "PostgresDown"],
  severity: ["critical", "warning"],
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
  const prefill = new SilencePrefill(
    { alerts, routes, permission, policy: {} },
    DEFAULT_SETTINGS.narrowLabels,
  );
  return { alerts, permission, prefill };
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
          check("choices", choiceLink(scope, alert), scope.id === "group" ? group : [alert]);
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

test("a group's silence covers a replacement pod, but not that of a filtered group", () => {
  const pods = ["a", "b", "c"].map((pod) => critical("Crash", { namespace: "shop", pod }));
  const { alerts, prefill } = world(kubeRoutes(), pods);
  deepEqual(
    [alerts, alerts.slice(1)].map((shown) => selectorOf(prefill.groupLink(shown))),
    [
      '{alertname="Crash", namespace="shop", severity="critical"}',
      '{alertname="Crash", namespace="shop", pod=~"b|c", severity="critical"}',
    ],
  );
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
