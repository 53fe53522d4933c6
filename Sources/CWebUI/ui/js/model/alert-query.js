// What a link to the alerts asks for: states, grouping and saved views.

import { applyFilter } from "../filter/terms.js";
import { splitList } from "../text/words.js";
import { parseAddress, termsOfQuery, withQuery } from "./address.js";
import { STATES } from "./alert.js";

const STATE_FIELDS = ["state", "fingerprint", "silenced-by", "inhibited-by", "author", "comment"];

/** @param {string} state */
export const stateParameter = (state) => (state === "firing" ? "active" : state);

/**
 * Firing alerts by default, and all if the filter itself asks about states or silences.
 * @param {URLSearchParams} query
 */
export function statesOfQuery(query, terms = termsOfQuery(query)) {
  const asksForState = terms.some((term) => term.kind === "field" && STATE_FIELDS.includes(term.name));
  return STATES.filter((state) => {
    const value = query.get(stateParameter(state));
    return value === null ? state === "firing" || asksForState : value.toLowerCase() !== "false";
  });
}

/**
 * @param {Term[]} terms
 * @param {string[]} states those that are shown
 * @param {number} now
 * @returns {ListFilter}
 */
export const listFilter = (terms, states, now) => ({
  matchers: terms
    .filter(({ kind }) => kind === "label")
    .map(({ name, operator, value }) => ({ name, operator, value })),
  hidesAny: (alerts) =>
    applyFilter(alerts, terms, now).filter(({ state }) => states.includes(state)).length < alerts.length,
});

/**
 * Null for the server's notification groups.
 * @param {URLSearchParams} query
 */
export function groupingOfQuery(query) {
  return query.has("customGrouping") ? splitList(query.get("group") ?? "alertname") : null;
}

/** @param {string[] | null} [groupBy] */
export const groupingValues = (groupBy) => ({ customGrouping: groupBy && "true", group: groupBy?.join(",") });

/** @param {SavedView} view */
export function viewLink({ filter, layout, sort, groupBy, states }) {
  const switches = STATES.map((state) => [stateParameter(state), states?.includes(state).toString()]);
  return withQuery("#/alerts", {
    filter: filter || null,
    view: layout,
    sort,
    ...groupingValues(groupBy),
    ...Object.fromEntries(switches),
  });
}

/**
 * @param {SavedView} view
 * @param {Alert[]} alerts
 * @param {number} now
 */
export function alertsOfView(view, alerts, now) {
  const { query } = parseAddress(viewLink(view));
  const states = statesOfQuery(query);
  return applyFilter(alerts, termsOfQuery(query), now).filter((alert) => states.includes(alert.state));
}
