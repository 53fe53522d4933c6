// The route tree.

import { labelsTest, labelValue, matcherFromApi } from "../filter/matcher.js";
import { parseFilter } from "../filter/parse.js";
import { writeTerm } from "../filter/terms.js";
import { isManualPage, muteTest } from "./page-labels.js";

/**
 * A route and all below it, in the order of their ids.
 * @param {ApiRoute} route
 * @returns {ApiRoute[]}
 */
export const flattenRoutes = (route) => [route, ...route.routes.flatMap(flattenRoutes)];

/**
 * Finds the first route of alerts that the server no longer has.
 * @param {ApiRoute} route
 * @returns {(labels: Labels) => ApiRoute}
 */
export const routeFinder = (route) => (labels) => matchingRoutes(route, labels)[0];

/** @type {WeakMap<ApiRoute, (labels: Labels) => boolean>} */
const routeTests = new WeakMap();

/**
 * The routes that notify of an alert, among a route that it has reached and those below it.
 * @param {ApiRoute} route
 * @param {Labels} labels
 * @returns {ApiRoute[]}
 */
export function matchingRoutes(route, labels) {
  const found = [];
  for (const child of route.routes) {
    const matches = routeTests.get(child) ?? labelsTest(child.matchers.map(matcherFromApi));
    routeTests.set(child, matches);
    if (!matches(labels)) continue;
    found.push(...matchingRoutes(child, labels));
    if (!child.continue) break;
  }
  return found.length ? found : [route];
}

/**
 * The routes of an alert's groups. Empty if the server does not list its routes.
 * @param {Alert} alert
 * @param {ApiRoute[]} routes by id
 */
export const routesOfAlert = ({ memberships }, routes) =>
  memberships.flatMap(({ route = -1 }) => routes[route] ?? []);

/**
 * The wanted routes and those that lead to them.
 * @param {ApiRoute} route
 * @param {(route: ApiRoute) => boolean} isWanted
 * @returns {ApiRoute | undefined}
 */
export function pruneRoutes(route, isWanted) {
  const routes = route.routes.flatMap((child) => pruneRoutes(child, isWanted) ?? []);
  return routes.length || isWanted(route) ? { ...route, routes } : undefined;
}

/**
 * The matchers that an alert has to pass on its way to a route.
 * @param {ApiRoute[]} routes by id
 * @param {number} [id]
 * @returns {Matcher[]}
 */
export function pathMatchers(routes, id) {
  if (id === undefined || !routes[id]) return [];
  const parent = routes.find((route) => route.routes.some((child) => child.id === id));
  return [...pathMatchers(routes, parent?.id), ...routes[id].matchers.map(matcherFromApi)];
}

/**
 * The inhibition rules that would hold an alert with these labels now, each with a source.
 * @param {Labels} labels
 * @param {ApiInhibition[]} rules
 * @param {Alert[]} alerts
 */
export function inhibitorsOf(labels, rules, alerts) {
  return rules.flatMap(({ sourceMatchers, targetMatchers, equal }) => {
    const isSource = labelsTest(sourceMatchers.map(matcherFromApi));
    const isTarget = muteTest(targetMatchers.map(matcherFromApi));
    if (!isTarget(labels)) return [];
    // Alerts that are on both sides of a rule do not inhibit each other.
    const source = alerts.find(
      (alert) =>
        isSource(alert.labels) &&
        !isManualPage(alert.labels) &&
        !(isSource(labels) && isTarget(alert.labels)) &&
        equal.every((name) => labelValue(alert.labels, name) === labelValue(labels, name)),
    );
    return source ?? [];
  });
}

/**
 * Labels as JSON, also within an alert, as one line each.
 * @param {string} text
 */
function linesOfJson(text) {
  try {
    const value = JSON.parse(text);
    return Object.entries(value.labels ?? value).map((pair) =>
      pair.map((part) => JSON.stringify(String(part))).join("="),
    );
  } catch {
    return undefined;
  }
}

/**
 * Turns `a: b` of YAML and `- a = b` of the default messages into a matcher.
 * @param {string} line
 */
function asMatcher(line) {
  if (/^\s*labels:\s*$/i.test(line)) return "";
  const [, name, value] = /^\s*(?:- )?([\w.-]+|"[^"]*")(?:: +| = )(.*?)\s*$/.exec(line) ?? [];
  if (!name) return line;
  return `${name}=${/^["']/.test(value) ? value.replace(/,$/, "") : JSON.stringify(value)}`;
}

/**
 * Reads typed or pasted labels: one per line, a selector, YAML, JSON, or the lines of a notification.
 * @param {string} text
 */
export function parseLabels(text) {
  const lines = (text.trim().startsWith("{") && linesOfJson(text)) || text.split("\n").map(asMatcher);
  const terms = lines.flatMap(parseFilter);
  const wrong = terms.find((term) => term.kind !== "label" || term.operator !== "=");
  return {
    labels: Object.fromEntries(terms.map(({ name, value }) => [name, value])),
    problem: wrong && `${writeTerm(wrong)}: ${wrong.error ?? "expected name=value"}`,
  };
}
