// The matchers that a silence begins with if it starts from alerts. All but those for a host name the alerts, because
// other labels, such as a group's, are shared with alerts that nobody has seen yet.

import { equalMatchers, labelValue, oneOf, writeMatcher } from "../filter/matcher.js";
import { escapeRegex } from "../filter/regex.js";
import { leadingGroup } from "./groups.js";
import { pickLabels } from "./labels.js";
import { requiresLabel } from "./pins.js";
import { pathMatchers } from "./routes.js";
import { coveringMatchers, valuesMatcher } from "./selectors.js";
import { DEFAULT_SETTINGS } from "./settings.js";

/** @typedef {{severityLabel?: string, within?: Matcher[]}} GroupLimits `within`: from the filter of the list */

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
 * A warning and its critical stage often have one name, so the names alone would also mute the later page.
 * `SilenceLink` in the server has the same rule.
 * @param {Alert[]} alerts
 * @param {string} severityLabel
 */
function severityMatchers(alerts, severityLabel) {
  const isNeeded =
    alerts.some(({ labels }) => labelValue(labels, severityLabel)) &&
    alerts.every(({ severity }) => severity.level !== "critical");
  return isNeeded ? [valuesMatcher(severityLabel, alerts)] : [];
}

/**
 * The labels that make a group. One that it lacks must be absent.
 * @param {Labels} labels
 * @param {string[]} groupBy
 */
export function groupingMatchers(labels, groupBy) {
  const absent = groupBy.filter((name) => name !== "..." && !labelValue(labels, name));
  return [...equalMatchers(labels), ...absent.map((name) => oneOf(name, [""]))];
}

/**
 * These alerts of one group, and those of the same names that join it later, such as that of a replacement pod.
 * @param {Alert[]} alerts
 * @param {ApiRoute[]} routes by id
 * @param {GroupLimits} limits
 */
function groupMatchers(alerts, routes, { severityLabel = DEFAULT_SETTINGS.severityLabel, within = [] }) {
  const { route, labels = {} } = leadingGroup(alerts[0], routes) ?? {};
  const own = groupingMatchers(labels, route === undefined ? [] : (routes[route]?.groupBy ?? []));
  // Group labels alone would also match alerts that take another route.
  const further = [
    ...severityMatchers(alerts, severityLabel),
    ...pathMatchers(routes, route),
    ...within,
  ].filter(({ name }) => !own.some((one) => one.name === name));
  const all = [valuesMatcher("alertname", alerts), ...own, ...further];
  return [...new Map(all.map((matcher) => [writeMatcher(matcher), matcher])).values()];
}

/**
 * The narrowest first, each with the alerts that it must cover. A choice that would match an alert without any label
 * is left out, because the server rejects it.
 * @param {Alert[]} members the alert to start from, and then the others of its group
 * @param {ApiRoute[]} routes by id
 * @param {(matchers: Matcher[]) => boolean} isAllowed whether the user may silence every port of a host
 * @param {GroupLimits} limits
 */
export function scopesOf(members, routes, isAllowed = () => true, limits = {}) {
  const alerts = members.slice(0, 1);
  const scopes = [
    { id: "alert", label: "This alert", alerts, matchers: coveringMatchers(alerts) },
    ...hostScopes(alerts[0].labels, isAllowed).map((scope) => ({ ...scope, alerts })),
    { id: "group", label: "Its group", alerts: members, matchers: groupMatchers(members, routes, limits) },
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
