// Sorts and groups alerts for a list. Every alert is listed once, however many receivers it has.

import { compareText, formatNumber, joinPresent } from "../text/words.js";
import { commonLabels, pickLabels } from "./labels.js";

export class Group {
  /** @type {Labels | undefined} */
  #common;

  /**
   * @param {string} key
   * @param {Alert[]} alerts
   * @param {string[] | null} groupBy
   */
  constructor(key, alerts, groupBy) {
    this.key = key;
    this.alerts = alerts;
    this.groupBy = groupBy;
  }

  get labels() {
    const [first] = this.alerts;
    return this.groupBy ? pickLabels(first.labels, this.groupBy) : (first.memberships[0]?.labels ?? {});
  }

  /** The labels that stand in the heading instead of in each row. */
  get common() {
    this.#common ??= this.alerts.length > 1 ? commonLabels(this.alerts) : this.labels;
    return this.#common;
  }

  get worst() {
    return this.alerts.reduce((worst, alert) => (alert.priority < worst.priority ? alert : worst));
  }
}

/**
 * @param {Alert[]} alerts by priority, which also settles ties
 * @param {string} order
 */
export function sortAlerts(alerts, order) {
  switch (order) {
    case "age":
      return alerts.toSorted((a, b) => b.startsAt - a.startsAt);
    case "name":
      return alerts.toSorted((a, b) => compareText(a.name, b.name));
    case "update":
      return alerts.toSorted((a, b) => compareText(b.raw.updatedAt, a.raw.updatedAt));
    case "count":
      return [...Map.groupBy(alerts, (alert) => alert.name).values()]
        .sort((a, b) => b.length - a.length)
        .flat();
    default:
      return alerts;
  }
}

/**
 * @param {Alert[]} alerts sorted; groups follow in the order of their first alerts
 * @param {string[] | null} groupBy null for the server's notification groups
 */
export function groupAlerts(alerts, groupBy, order = "severity") {
  const byKey = Map.groupBy(alerts, (alert) =>
    groupBy ? JSON.stringify(pickLabels(alert.labels, groupBy)) : alert.groupKey,
  );
  const groups = Array.from(byKey, ([key, members]) => new Group(key, members, groupBy));
  return order === "count" ? groups.sort((a, b) => b.alerts.length - a.alerts.length) : groups;
}

/**
 * "3 new, 1 resolved", or nothing if both lists have the same alerts.
 * @param {Alert[]} listed
 * @param {Alert[]} current
 */
export function describeChanges(listed, current) {
  const gone = new Set(listed);
  const added = current.filter((alert) => !gone.delete(alert)).length;
  const resolved = [...gone].filter((alert) => alert.state === "resolved").length;
  const counts = { new: added, resolved, changed: gone.size - resolved };
  return joinPresent(
    Object.entries(counts).map(([word, count]) => count && `${formatNumber(count)} ${word}`),
  );
}
