// The matchers that a silence begins with if it starts from alerts. All but those for a host name the alerts, because
// other labels, such as a group's, are shared with alerts that nobody has seen yet.

import { equalMatchers, labelValue, oneOf, writeMatcher } from "../filter/matcher.js";
import { escapeRegex } from "../filter/regex.js";
import { leadingGroup } from "./groups.js";
import { pickLabels } from "./labels.js";
import { requiresLabel } from "./pins.js";
import { pathMatchers } from "./routes.js";
import { coveringMatchers, valuesMatcher } from "./selectors.js";

export const ANY_PORT = "(:[0-9]+)?";
/** A host with an optional port. A URL is none. */
const HOST_AND_PORT = /^(\[[^\]/]+\]|[^:/]+)(:\d+)?$/;
/** These name another machine for each Prometheus. */
const LOOPBACK = /^(localhost(\..*)?|127(\.\d+){3}|0\.0\.0\.0|\[::1?\])$/i;

/**
 * The choice for the host of an alert, within its cluster and its team; none if it has no host. The `instance` of
 * kube-state-metrics is the exporter, which all workloads of a cluster share.
 * @param {Labels} labels
 * @param {(matchers: Matcher[]) => boolean} isAllowed
 */
function hostScopes(labels, isAllowed) {
  const names = ["node", "host", "hostname", ...(labels.job === "kube-state-metrics" ? [] : ["instance"])];
  const name = names.find((one) => labelValue(labels, one));
  if (!name) return [];
  const kept = equalMatchers(pickLabels(labels, ["cluster", "team"]));
  const exact = [...equalMatchers({ [name]: labels[name] }), ...kept];
  const [, host, port] = HOST_AND_PORT.exec(labels[name]) ?? [];
  if (host && !port && name !== "instance") return [{ id: "host", label: "This host", matchers: exact }];
  if (host && !LOOPBACK.test(host)) {
    /** @type {Matcher[]} */
    const matchers = [{ name, operator: "=~", value: escapeRegex(host) + ANY_PORT }, ...kept];
    if (isAllowed(matchers)) return [{ id: "host", label: "This host", matchers }];
  }
  return [{ id: "host", label: "This instance", matchers: exact }];
}

/**
 * These alerts of one group, and those of the same names that join it later, such as that of a replacement pod.
 * @param {Alert[]} alerts
 * @param {ApiRoute[]} routes by id
 */
function groupMatchers(alerts, routes) {
  const { route, labels = {} } = leadingGroup(alerts[0], routes) ?? {};
  const groupBy = route === undefined ? [] : (routes[route]?.groupBy ?? []);
  const absent = groupBy.filter((name) => name !== "..." && !labelValue(labels, name));
  const own = [...equalMatchers(labels), ...absent.map((name) => oneOf(name, [""]))];
  // Group labels alone would also match alerts that take another route.
  const ofRoute = pathMatchers(routes, route).filter(({ name }) => !own.some((one) => one.name === name));
  const all = [valuesMatcher("alertname", alerts), ...own, ...ofRoute];
  return [...new Map(all.map((matcher) => [writeMatcher(matcher), matcher])).values()];
}

/**
 * The narrowest first, each with the alerts that it must cover. A choice that would match an alert without any label
 * is left out, because the server rejects it.
 * @param {Alert[]} members the alert to start from, and then the others of its group
 * @param {ApiRoute[]} routes by id
 * @param {(matchers: Matcher[]) => boolean} isAllowed whether the user may silence every port of a host
 */
export function scopesOf(members, routes, isAllowed = () => true) {
  const alerts = members.slice(0, 1);
  const scopes = [
    { id: "alert", label: "This alert", alerts, matchers: coveringMatchers(alerts) },
    ...hostScopes(alerts[0].labels, isAllowed).map((scope) => ({ ...scope, alerts })),
    { id: "group", label: "Its group", alerts: members, matchers: groupMatchers(members, routes) },
    { id: "name", label: "All of this name", alerts, matchers: [valuesMatcher("alertname", alerts)] },
  ];
  return scopes.filter(({ matchers }) => matchers.some(requiresLabel));
}

/**
 * @param {Matcher[]} a
 * @param {Matcher[]} b
 */
export function areSameMatchers(a, b) {
  const [one, other] = [a, b].map((matchers) => matchers.map(writeMatcher).sort().join());
  return one === other;
}
