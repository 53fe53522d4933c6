// Why somebody was notified of an alert or not, what has happened to it, and what comes next.

import { capitalize, joinPresent, listWords } from "../text/words.js";
import { describeRecord } from "./records.js";

/** @type {Record<string, string>} */
const WAITING = {
  group_wait: "its group waits for more alerts (group_wait)",
  group_interval: "its group waits for the next check (group_interval)",
  start_delay: "the server has just started",
  cluster_settling: "the cluster is settling",
  cluster_position: "it is a peer's turn to send first",
  retry: "an attempt is being repeated",
  sending: "the notification is being sent",
};

/**
 * One sentence about one of the alert's groups.
 * @param {Alert} alert
 * @param {AlertFacts["groups"][number]} group
 * @param {Calendar} calendar
 */
export function explainGroup(alert, group, calendar) {
  const who = group.onCall ? `${group.receiver} (${group.onCall} is on call)` : group.receiver;
  const failed = group.integrations.find((integration) => integration.failed)?.failed;
  const told = lastNotified(group);
  if (group.mutedBy.length)
    return `${who} is not notified because of the time interval ${listWords(group.mutedBy)}.`;
  if (alert.condition !== "firing") return `${who} is not notified while the alert is ${alert.condition}.`;
  if (group.integrations.length === 0) return `${who} has no integrations, so nothing is sent.`;
  if (failed) return `${who} cannot be notified: ${failed.error}`;
  if (wasIncluded(alert, group)) return `${who} was last notified at ${calendar.moment(told)}.`;
  return `${who} is yet to be notified: ${WAITING[group.waiting] ?? WAITING.group_interval}.`;
}

/**
 * An alert may have reached its group after the last notification, although it started before.
 * @param {Alert} alert
 * @param {ApiExplainedGroup} group
 */
const wasIncluded = (alert, group) => group.state === "active" && lastNotified(group) >= alert.startsAt;

/**
 * Minus infinity if it never was.
 * @param {{integrations: ApiIntegration[]}} group
 */
export const lastNotified = (group) =>
  Math.max(...group.integrations.flatMap(({ told }) => (told ? Date.parse(told.at) : [])));

/**
 * @param {Alert} alert
 * @param {AlertFacts} facts
 * @returns {TimelineEvent[]}
 */
export function pastEvents(alert, { groups, records }) {
  const attempts = records.filter((record) => record.kind === "notification").map(describeRecord);
  const ended = records
    .filter((record) => record.kind === "silence" && !alert.raw.status.silencedBy.includes(record.id))
    .map(describeRecord);
  const events = [
    ...(attempts.length ? attempts : groups.filter(({ state }) => state === "active").flatMap(lastAttempts)),
    ...ended,
  ];
  return [
    { at: alert.startsAt, title: "Started firing", tone: alert.severity.level },
    ...condenseEvents(events.filter(({ at }) => at >= alert.startsAt)),
    ...alert.silences.map((silence) => ({
      at: Math.max(silence.startsAt, alert.startsAt),
      title: silence.isAcknowledgement ? "Acknowledged" : "Silenced",
      note: `by ${silence.raw.createdBy}`,
    })),
  ];
}

/**
 * Keeps the first and the last of events that repeat.
 * @param {TimelineEvent[]} events
 */
export function condenseEvents(events) {
  const series = Map.groupBy(
    events.toSorted((a, b) => a.at - b.at),
    ({ title }) => title,
  );
  return [...series.values()].flatMap((all) => {
    const last = all[all.length - 1];
    return all.length > 2 ? [all[0], { ...last, title: `${last.title} ${all.length - 1} more times` }] : all;
  });
}

/**
 * @param {Alert} alert
 * @param {AlertFacts} facts
 * @returns {TimelineEvent[]}
 */
export function comingEvents(alert, { groups }) {
  const events = alert.silences.map((silence) => ({
    at: silence.endsAt,
    title: `${capitalize(silence.noun)} ends`,
  }));
  if (alert.raw.status.inhibitedBy.length)
    events.push({ at: Infinity, title: "The inhibiting alert resolves" });
  return [
    ...events,
    ...groups.flatMap((group) => {
      if (group.mutedUntil)
        return { at: Date.parse(group.mutedUntil), title: `${group.receiver} is no longer muted` };
      return alert.condition === "firing" ? [...nextNotification(alert, group), ...escalations(group)] : [];
    }),
  ];
}

/**
 * What a server without a history remembers.
 * @param {ApiExplainedGroup} group
 * @returns {TimelineEvent[]}
 */
function lastAttempts(group) {
  return group.integrations
    .flatMap(({ name, told, failed, receiver = group.receiver }) => [
      told && {
        at: Date.parse(told.at),
        title: `${receiver} notified`,
        note: joinPresent([name, told.reason]),
      },
      failed && {
        at: Date.parse(failed.at),
        title: `Notifying ${receiver} failed`,
        note: failed.error,
        tone: "failed",
      },
    ])
    .filter((event) => event !== undefined);
}

/**
 * @param {Alert} alert
 * @param {ApiGroup} group
 */
function nextNotification(alert, group) {
  const { receiver, integrations, dueAt } = group;
  const due = dueAt ? Date.parse(dueAt) : Infinity;
  if (integrations.length === 0) return [];
  if (integrations.some(({ failed }) => failed))
    return [{ at: due, title: `Next attempt to notify ${receiver}` }];
  if (!wasIncluded(alert, group)) return [{ at: due, title: `${receiver} is notified` }];
  const at = Math.min(...integrations.flatMap(({ repeatAt }) => (repeatAt ? Date.parse(repeatAt) : [])));
  return [{ at, title: `${receiver} is notified again`, note: "if still firing" }];
}

/** @param {ApiExplainedGroup} group */
function escalations({ receiver, escalation }) {
  return (escalation?.next ?? []).map((step) => ({
    at: Date.parse(step.at),
    title: `Escalates to ${step.receiver}`,
    note: joinPresent(
      [
        step.if === "failed" ? `if ${receiver} still fails` : "unless acknowledged",
        step.member && `${step.member} is on call`,
      ],
      "; ",
    ),
  }));
}
