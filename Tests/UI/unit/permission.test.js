// What the user's rights and the policy allow.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { matcherToApi, writeSelector } from "../../../Sources/CWebUI/ui/js/filter/matcher.js";
import { parseFilter } from "../../../Sources/CWebUI/ui/js/filter/parse.js";
import { Permission } from "../../../Sources/CWebUI/ui/js/model/permission.js";
import { pinnedValues } from "../../../Sources/CWebUI/ui/js/model/pins.js";
import { DEFAULT_SETTINGS } from "../../../Sources/CWebUI/ui/js/model/settings.js";
import { SilenceDraft } from "../../../Sources/CWebUI/ui/js/model/silence-draft.js";
import {
  latestEnd,
  matcherBreaches,
  policyBreaches,
  presetsWithin,
} from "../../../Sources/CWebUI/ui/js/model/silence-policy.js";
import { DAY, HOUR, SECOND } from "../../../Sources/CWebUI/ui/js/text/duration.js";
import { makeAlert, NOON } from "./samples.js";

/** @param {string[]} filters */
const grants = (...filters) => filters.map((filter) => ({ matchers: parseFilter(filter).map(matcherToApi) }));

/** @param {string[]} filters one for each grant */
const confined = (...filters) =>
  new Permission({ readOnly: false, can: ["silence"], confinedTo: { silence: grants(...filters) } });

test("a label is pinned by a value or by a list without an empty one", () => {
  const pinned = (/** @type {string} */ value, operator = "=~") =>
    pinnedValues({ name: "a", operator, value });
  deepEqual(pinned("db.*", "="), ["db.*"]);
  deepEqual(pinned("db|cache"), ["db", "cache"]);
  deepEqual(pinned("(db|cache)"), ["db", "cache"]);
  deepEqual(pinned(String.raw`a\.b|c\|d|e\\`), ["a.b", "c|d", "e\\"]);
  const tooMany = Array.from({ length: 257 }, (_, index) => index).join("|");
  for (const value of ["", "db|", "db.*", "a.b", "a+", tooMany]) deepEqual(pinned(value), null, value);
  deepEqual(pinned("", "="), null);
  for (const operator of ["!=", "!~"]) deepEqual(pinned("db", operator), null, operator);
  for (const value of ["db-[12]", "db[.]", "(a|b)c"]) deepEqual(pinned(value), [], value);
});

test("without the right nothing is allowed, and all by a server that knows no rights", () => {
  const matchers = parseFilter("a=1");
  deepEqual(new Permission({ readOnly: false, can: ["read"] }).allows(matchers), false);
  deepEqual(new Permission({ readOnly: true }).allows(matchers), false);
  deepEqual(new Permission({ readOnly: false }).allows(matchers), true);
  deepEqual(new Permission({ readOnly: false }).bypassesPolicy(matchers), false);
});

test("the matcher of a grant counts if the silence requires its label", () => {
  deepEqual(confined("ns=~shop-.*").allows(parseFilter("ns=~shop-.*")), true);
  deepEqual(confined("ns=~shop-.*").allows(parseFilter("ns=~shop.*")), false);
  deepEqual(confined("ns!~kube-.*").allows(parseFilter("ns!~kube-.*")), false);
  deepEqual(confined("ns!~kube-.*").allows(parseFilter("ns!~kube-.*, ns=~.+")), true);
});

test("one grant must allow the whole silence", () => {
  const permission = confined('team=~"db|cache"', "team=web, env!=prod");
  const allowed = ["team=db, a=~x.*", 'team=~"db|cache"', "team=web, env=test", 'team=~"d[b]"'];
  const refused = [
    "a=1",
    "team=~db.*",
    "team!=web",
    'team=~"db|web", env=test',
    "team=web",
    "team=web, env=prod",
  ];
  deepEqual(
    [...allowed, ...refused].filter((filter) => permission.allows(parseFilter(filter))),
    allowed,
  );
});

test("a grant's pattern that the browser cannot compile is left to the server", () => {
  const silence = [{ matchers: [{ name: "team", value: "(?U)db", isRegex: true }] }];
  const permission = new Permission({ readOnly: false, can: ["silence"], confinedTo: { silence } });
  deepEqual(permission.allows(parseFilter("team=db")), true);
  deepEqual(permission.allows(parseFilter("a=1")), false);
});

test("override has grants of its own", () => {
  const confinedTo = { override: grants("team=db") };
  const permission = new Permission({ readOnly: false, can: ["silence", "override"], confinedTo });
  deepEqual(permission.bypassesPolicy(parseFilter("team=db")), true);
  deepEqual(permission.bypassesPolicy(parseFilter("team=web")), false);
});

test("the refusal names what the nearest grant misses", () => {
  deepEqual(
    confined("team=db, env=test", "team=web, env=prod").refusal(parseFilter("team=web")),
    'You may silence and acknowledge only alerts with team="db" and env="test", or with team="web" and ' +
      'env="prod". Set env to such a value, or to a list like a|b.',
  );
});

test("what is proposed for the user's alerts is allowed", () => {
  const permission = confined('team=~"db|cache"', "team!=shop, env=test");
  const [db, cache, web, foreign, bare] = [
    makeAlert({ alertname: "A", team: "db" }),
    makeAlert({ alertname: "A", team: "cache" }),
    makeAlert({ alertname: "A", team: "web", env: "test" }),
    makeAlert({ alertname: "A", team: "web" }),
    makeAlert({ alertname: "A", env: "test" }),
  ];
  const all = [web, db, cache, foreign, bare];
  deepEqual(permission.own(all), [web, db, cache]);
  deepEqual(permission.forOneSilence(all), [db, cache]);
  deepEqual(permission.divide(all), [[web], [db], [cache]]);
  deepEqual(
    writeSelector(permission.pin(parseFilter("a=1, team=~.+"), [db, cache])),
    '{a="1", team=~"cache|db"}',
  );
  deepEqual(
    permission.choices([web], []).map(({ matchers }) => writeSelector(matchers)),
    Array(3).fill('{alertname="A", team="web", env="test"}'),
  );
  deepEqual(writeSelector(confined("team=db, env!=prod").firstMatchers), '{team="db", env=""}');
});

/**
 * The keys of the rules that a link's silence breaks, with two alerts firing.
 * @param {ApiSilencePolicy} policy
 * @param {string} query
 * @param {Labels} annotations
 */
function brokenKeys(policy, query, annotations = {}) {
  const draft = SilenceDraft.fromLink(new URLSearchParams(query), DEFAULT_SETTINGS);
  draft.annotations = Object.entries(annotations);
  const alerts = ["1", "2"].map((pod) => makeAlert({ team: "db", pod }));
  return policyBreaches(policy, draft, alerts, NOON).map(({ text }) => /\((\w+)\)\.$/.exec(text)?.[1]);
}

/**
 * @param {Labels} labels
 * @param {Permission} permission
 * @param {ApiSilencePolicy} policy
 */
function hostChoice(labels, permission = new Permission({ readOnly: false }), policy = {}) {
  const alerts = [makeAlert(labels), makeAlert({ ...labels, instance: "db1:9187" })];
  const host = permission
    .choices([alerts[0]], [], (matchers) => matcherBreaches(policy, matchers, alerts).length === 0)
    .find(({ id }) => id === "host");
  return `${host?.label}: ${host?.matchers.map(({ name, operator, value }) => name + operator + value).join(" ")}`;
}

test("a host is silenced on every port, within its cluster and its team", () => {
  deepEqual(
    hostChoice({ instance: "db1.eu:9100", cluster: "eu", team: "db", job: "node" }),
    String.raw`This host: instance=~db1\.eu(:[0-9]+)? cluster=eu team=db`,
  );
  deepEqual(hostChoice({ instance: "db1" }), "This host: instance=~db1(:[0-9]+)?");
  deepEqual(hostChoice({ instance: "[fd00::1]:80" }), String.raw`This host: instance=~\[fd00::1\](:[0-9]+)?`);
  deepEqual(hostChoice({ node: "n1", instance: "10.0.0.1:80" }), "This host: node=n1");
  deepEqual(
    hostChoice({ instance: "db1:9100", owner: "db" }, confined("owner=db")),
    "This host: instance=~db1(:[0-9]+)? owner=db",
  );
});

test("localhost and URLs are never widened", () => {
  for (const instance of [
    "localhost:9100",
    "localhost",
    "127.0.0.1:80",
    "[::1]:80",
    ":9100",
    "https://shop:8443",
    "shop:80/health",
  ])
    deepEqual(hostChoice({ instance }), `This instance: instance=${instance}`);
});

test("the choice is the instance where a grant or the policy rejects the host", () => {
  const [labels, exact] = [{ instance: "db1:9100" }, "This instance: instance=db1:9100"];
  deepEqual(hostChoice(labels, confined('instance=~"db.*"')), exact);
  for (const policy of [{ requireOneOf: ["instance"] }, { maxAlerts: 1 }])
    deepEqual(hostChoice(labels, undefined, policy), exact);
  const bypassing = new Permission({ readOnly: false, can: ["silence", "override"] });
  deepEqual(hostChoice(labels, bypassing, { maxAlerts: 1 }), "This host: instance=~db1(:[0-9]+)?");
});

test("each rule of the policy is named, and only the duration binds an acknowledgement", () => {
  const policy = {
    maxDuration: 3600,
    commentPattern: "OPS-[0-9]+",
    requireOneOf: ["pod", "host"],
    maxAlerts: 1,
  };
  const good = "filter=pod=1&duration=1h&comment=see OPS-1.";
  const bad = "filter=team=db,pod=~.*&duration=61m&comment=OPS-";
  deepEqual(brokenKeys(policy, good), []);
  deepEqual(brokenKeys(policy, bad), ["max_duration", "comment_pattern", "require_one_of", "max_alerts"]);
  deepEqual(brokenKeys(policy, bad, { amserver_ack: "true" }), ["max_duration"]);
  deepEqual(brokenKeys(policy, good, { amserver_repeat: "mon" }), ["max_duration"]);
  deepEqual(brokenKeys(policy, `${good}&start=2030-01-01T00:00:00Z`), []);
  deepEqual(brokenKeys({}, bad, { amserver_repeat: "mon" }), []);
});

test("patterns that the browser cannot judge are left to the server", () => {
  for (const commentPattern of ["(?U)OPS", String.raw`OPS\-\p{Letter}`, "[[:^alpha:]]"])
    deepEqual(brokenKeys({ commentPattern }, "filter=a=1&comment=c"), [], commentPattern);
  const draft = new SilenceDraft();
  draft.rows = [{ name: "pod", operator: "!~", value: "(?U)1", enabled: true }];
  deepEqual(policyBreaches({ maxAlerts: 1 }, draft, [makeAlert({ pod: "1" }), makeAlert({})], NOON), []);
});

test("the quick choices end with the longest duration", () => {
  /** @param {number} longest */
  const ends = (longest) =>
    presetsWithin(
      ["1h", NOON + DAY, "7d"].map((end) => [end, ""]),
      longest,
      NOON,
    ).map(([end]) => end);
  deepEqual(ends(Infinity), ["1h", NOON + DAY, "7d"]);
  deepEqual(ends(2 * DAY), ["1h", NOON + DAY, "2d"]);
  deepEqual(ends(HOUR), ["1h"]);
});

test("the latest end of a silence that has begun allows for the server's clock", () => {
  deepEqual(latestEnd(NOON, NOON, HOUR), NOON + HOUR);
  deepEqual(latestEnd(NOON - DAY, NOON, HOUR), NOON + HOUR - 5 * SECOND);
});
