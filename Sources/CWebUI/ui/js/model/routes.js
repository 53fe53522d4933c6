// The route tree.

import { labelsTest, matcherFromApi } from "../filter/matcher.js";
import { parseFilter } from "../filter/parse.js";
import { writeTerm } from "../filter/terms.js";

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
export function routeFinder(route) {
  const children = route.routes.map((child) => ({
    matches: labelsTest(child.matchers.map(matcherFromApi)),
    find: routeFinder(child),
  }));
  return (labels) => children.find((child) => child.matches(labels))?.find(labels) ?? route;
}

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
 * Reads typed labels, one per line or as a selector.
 * @param {string} text
 */
export function parseLabels(text) {
  const terms = text.split("\n").flatMap(parseFilter);
  const wrong = terms.find((term) => term.kind !== "label" || term.operator !== "=");
  return {
    labels: Object.fromEntries(terms.map(({ name, value }) => [name, value])),
    problem: wrong && `${writeTerm(wrong)}: ${wrong.error ?? "expected name=value"}`,
  };
}
