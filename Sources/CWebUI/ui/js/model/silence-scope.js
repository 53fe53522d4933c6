// How far a silence that starts from an alert reaches: the choices, and any matchers in a sentence.

import { equalMatchers, labelValue, sortMatchers, writeMatcher } from "../filter/matcher.js";
import { listWords, plural } from "../text/words.js";
import { unique } from "./collections.js";
import { leadingGroup } from "./groups.js";
import { pickLabels } from "./labels.js";
import { pathMatchers } from "./routes.js";

const MOST_CONDITIONS = 3;
/** What people mean by "which one". */
const PLACES = ["instance", "host", "node", "pod", "container", "namespace", "cluster"];
/** @type {Record<string, string>} */
const RELATIONS = { "=": "", "!=": "other than ", "=~": "like ", "!~": "not like " };

/**
 * The label that names the host of an alert, with its cluster; none if it has no host. The `instance` of
 * kube-state-metrics is the exporter, which all workloads of a cluster share.
 * @param {Labels} labels
 */
export function hostLabels(labels) {
  const names = ["node", "host", "hostname", ...(labels.job === "kube-state-metrics" ? [] : ["instance"])];
  const host = names.find((name) => labelValue(labels, name));
  return pickLabels(labels, host ? [host, "cluster"] : []);
}

/**
 * The narrowest first. A choice that would match every alert is left out.
 * @param {Alert} alert
 * @param {ApiRoute[]} routes by id
 */
export function scopesOf(alert, routes) {
  const group = leadingGroup(alert, routes);
  const { alertname } = alert.labels;
  // Group labels alone would also match alerts that take another route.
  const ofRoute = pathMatchers(routes, group?.route).filter(
    ({ name }) => !labelValue(group?.labels ?? {}, name),
  );
  const scopes = [
    { id: "alert", label: "This alert", matchers: equalMatchers(alert.labels) },
    { id: "host", label: "This host", matchers: equalMatchers(hostLabels(alert.labels)) },
    { id: "group", label: "Its group", matchers: [...equalMatchers(group?.labels ?? {}), ...ofRoute] },
    { id: "name", label: "All of this name", matchers: equalMatchers(alertname ? { alertname } : {}) },
  ];
  return scopes.filter(({ matchers }) => matchers.length > 0);
}

/**
 * @param {Matcher[]} a
 * @param {Matcher[]} b
 */
export function areSameMatchers(a, b) {
  const [one, other] = [a, b].map((matchers) => matchers.map(writeMatcher).sort().join());
  return one === other;
}

/**
 * @param {Matcher[]} matchers
 * @param {{labels: Labels}[]} matched the alerts that match now
 */
export function describeReach(matchers, matched) {
  const name = matchers.find((one) => one.name === "alertname" && one.operator === "=");
  const conditions = sortMatchers(matchers.filter((one) => one !== name));
  const free = unique(matched.flatMap(({ labels }) => Object.keys(labels))).filter(
    (label) => !matchers.some((one) => one.name === label),
  );
  const [fixed, open] = [conditions.map((one) => one.name), free].map((names) =>
    PLACES.filter((place) => names.includes(place)),
  );
  if (matched.length === 1 && free.length === 0 && matchers.every(({ operator }) => operator === "=")) {
    const place = fixed.includes("pod") ? "pod" : fixed[0];
    return `Silences only this alert.${place ? ` The same on another ${place} still notifies.` : ""}`;
  }
  const having =
    conditions.length > MOST_CONDITIONS
      ? `these ${plural(matchers.length, "label")}`
      : listWords(conditions.map((one) => `${one.name} ${RELATIONS[one.operator]}${one.value || '""'}`));
  return [
    `Silences every ${name ? `${name.value} ` : ""}alert`,
    having && ` with ${having}`,
    open.length > 0 && `, on any ${listWords(open).replace(/ and (?=\w+$)/, " or ")}`,
    ", also those that start later.",
  ]
    .filter(Boolean)
    .join("");
}
