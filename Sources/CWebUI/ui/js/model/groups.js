// Sorts and groups alerts for a list. Every alert is listed once, however many receivers it has.

import { compareText, formatNumber, joinPresent } from "../text/words.js";
import { byNeed } from "./alert.js";
import { pickLabels } from "./labels.js";
import { withoutBorrowed } from "./page-labels.js";

export class Group {
  /** @type {boolean | undefined} */
  #isUniform;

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
    return this.groupBy
      ? pickLabels(withoutBorrowed(first.labels), this.groupBy)
      : (first.memberships[0]?.labels ?? {});
  }

  /** The severity, if all its alerts have the same. */
  get severity() {
    const [{ severity }] = this.alerts;
    this.#isUniform ??= this.alerts.every((alert) => alert.severity === severity);
    return this.#isUniform ? severity : undefined;
  }

  /** The acknowledgement that all its alerts have. One click may create several that read the same. */
  get acknowledgement() {
    const [{ acknowledgement: first }] = this.alerts;
    const isShared = this.alerts.every(
      ({ acknowledgement: other }) =>
        first &&
        other?.endsAt === first.endsAt &&
        other.raw.createdBy === first.raw.createdBy &&
        other.raw.comment === first.raw.comment,
    );
    return isShared ? first : undefined;
  }

  get worst() {
    return this.alerts.reduce((worst, alert) => (byNeed(alert, worst) < 0 ? alert : worst));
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
    groupBy ? JSON.stringify(pickLabels(withoutBorrowed(alert.labels), groupBy)) : alert.groupKey,
  );
  const groups = Array.from(byKey, ([key, members]) => new Group(key, members, groupBy));
  return order === "count" ? groups.sort((a, b) => b.alerts.length - a.alerts.length) : groups;
}

/**
 * The alerts in one notification group.
 * @param {Alert[]} alerts
 * @param {Membership} group
 */
export function membersOf(alerts, { route, receiver, labels }) {
  const pairs = Object.entries(labels);
  return alerts.filter(
    (alert) =>
      pairs.every(([name, value]) => alert.labels[name] === value) &&
      alert.memberships.some(
        (one) =>
          one.route === route && one.receiver === receiver && Object.keys(one.labels).length === pairs.length,
      ),
  );
}

/**
 * Those that fire and that nobody has acknowledged.
 * @param {Alert[]} alerts
 */
export const unacknowledged = (alerts) => alerts.filter(({ condition }) => condition === "firing");

/**
 * The group that people are paged for: the one that escalates, or else the first.
 * @param {Alert} alert
 * @param {ApiRoute[]} routes by id
 * @returns {Membership | undefined}
 */
export function leadingGroup({ memberships }, routes) {
  return memberships.find(({ route }) => route !== undefined && routes[route]?.escalate) ?? memberships[0];
}

/**
 * "3 new, 1 resolved", or nothing if both lists have the same alerts; with the worst of the new ones.
 * @param {Alert[]} listed
 * @param {Alert[]} current by priority
 */
export function describeChanges(listed, current) {
  const gone = new Set(listed);
  const added = current.filter((alert) => !gone.delete(alert));
  const urgent = added.filter(({ isUrgent }) => isUrgent).length;
  const resolved = [...gone].filter((alert) => alert.state === "resolved").length;
  const counts = {
    "new critical": urgent,
    [urgent ? "more" : "new"]: added.length - urgent,
    resolved,
    changed: gone.size - resolved,
  };
  const parts = Object.entries(counts).map(([word, count]) => count && `${formatNumber(count)} ${word}`);
  return { text: joinPresent(parts), worst: added.at(0) };
}
