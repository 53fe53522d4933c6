// Why somebody was notified of an alert or not, what has happened to it, and what comes next.

import { capitalize, formatNumber, isolateText, joinPresent, listWords, plural } from "../text/words.js";
import { unique } from "./collections.js";
import { recordedSilences } from "./episodes.js";
import { describeIntervals, outsideIntervals } from "./intervals.js";
import { deliveryTitle, describeRecord, isMissedCall, muteEvents } from "./records.js";

/** @type {Record<string, string>} */
const WAITING = {
  group_wait: "its group waits for more alerts (group_wait)",
  group_interval: "its group waits for the next check (group_interval)",
  start_delay: "the server has just started",
  cluster_settling: "the cluster is settling",
  cluster_position: "a node with a lower position sends first",
  retry: "an attempt is being repeated",
  sending: "the notification is being sent",
  pause: "its group waits in a queue (pause)",
};

/**
 * The state of the group's receiver or its participant on call; then that of each escalation step and former
 * member that waits in a queue, or with an attempt since a time.
 * @param {ApiGroup} group
 */
export function recipientsOf({ receiver, onCall = receiver, integrations }, since = 0) {
  const byName = Map.groupBy(integrations, (integration) => integration.receiver ?? receiver);
  const [own, ...others] = unique([onCall, ...byName.keys()]).map((name) => {
    const all = byName.get(name) ?? [];
    const errors = all.flatMap((one) => (one.failed ? { ...one.failed, by: one.name } : []));
    // Infinite for "never".
    const toldAt = Math.max(...all.flatMap(({ told }) => (told ? Date.parse(told.at) : [])));
    return {
      name,
      integrations: all,
      failed: errors.find(({ error }) => !isMissedCall(error)),
      // An unanswered call, unless a message has followed it.
      missed: errors.find(({ error, at }) => isMissedCall(error) && Date.parse(at) >= toldAt),
      place: all.flatMap((one) => (one.place ? { ...one.place, by: one.name } : [])).at(0),
      toldAt,
    };
  });
  return { own, others: others.filter(({ failed, place, toldAt }) => failed || place || toldAt >= since) };
}

/** @typedef {ReturnType<typeof recipientsOf>["own"]} Recipient */

/**
 * "waits in the queue for dingtalk (pause), as number 3, since 04:03"
 * @param {NonNullable<Recipient["place"]>} place
 * @param {Calendar} calendar
 */
export const describePlace = ({ by, position, since }, calendar) =>
  `waits in the queue for ${by} (pause), as number ${formatNumber(position)}, since ${calendar.moment(since)}`;

/**
 * One sentence for each recipient of one of the alert's groups.
 * @param {Alert} alert
 * @param {ApiGroup} group
 * @param {Calendar} calendar
 * @param {number} open how many other alerts of the group fire and are not acknowledged
 * @param {ApiRoute[]} routes by id
 */
export function explainGroup(alert, group, calendar, open = 0, routes = []) {
  const { own, others } = recipientsOf(group, alert.startsAt);
  const who = group.onCall ? `${isolateText(group.onCall)} (${group.receiver})` : group.receiver;
  const route = routes[group.route];
  if (route && outsideIntervals(group.mutedBy, [route]).length)
    return [`${who} is not notified ${describeIntervals(group.mutedBy, [route])}.`];
  if (group.mutedBy.length)
    return [`${who} is not notified because of the time interval ${listWords(group.mutedBy)}.`];
  if (alert.condition !== "firing" && open)
    return [`${who} is still notified of ${plural(open, "other alert")} of this group.`];
  if (alert.condition !== "firing") return [`${who} is not notified while the alert is ${alert.condition}.`];
  const told = own.integrations.flatMap((integration) => integration.told ?? []);
  if (alert.isUnconfirmed && told.length && told.every(({ listsAlert }) => listsAlert === false))
    return [`${who} does not have this alert as firing, and is notified if it is sent again.`];
  if (alert.isUnconfirmed) return [`${who} gets no reminder while the alert is unconfirmed.`];
  return [{ ...own, name: who }, ...others].map(({ name, integrations, failed, missed, place, toldAt }) => {
    if (integrations.length === 0) return `${name} has no integrations, so nothing is sent.`;
    if (failed) return `${name} cannot be notified by ${failed.by}: ${failed.error}`;
    const waits = place && describePlace(place, calendar);
    if (missed && Date.parse(missed.at) >= alert.startsAt && !waits)
      return `${name} did not answer the call at ${calendar.moment(missed.at)}.`;
    if (isListed(integrations) || wasIncluded(alert, group, toldAt))
      return `${name} was last notified at ${calendar.moment(toldAt)}.${waits ? ` A message ${waits}.` : ""}`;
    if (waits) return `${name} is yet to be notified: the message ${waits}.`;
    return `${name} is yet to be notified: ${WAITING[group.waiting] ?? WAITING.group_interval}.`;
  });
}

/**
 * "escalates to phone-1 (backup) at 04:03", or nothing if no step is to come. An integration with `after` goes
 * to somebody who was notified already, so the step after it is named too.
 * @param {(ApiGroup | undefined)[]} groups
 * @param {Calendar} calendar
 */
export function nextEscalation(groups, calendar) {
  const steps = groups
    .flatMap((group) => group?.escalation?.next ?? [])
    .sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
  const named = unique([steps[0], steps.find(({ integration }) => !integration)]).flatMap((step) => {
    if (!step) return [];
    const who = step.member ? `${isolateText(step.member)} (${step.receiver})` : step.receiver;
    return `${who}${wayOfStep(step)} at ${calendar.moment(step.at)}`;
  });
  return named.length ? `escalates to ${named.join(", then to ")}` : "";
}

/**
 * " by call", to follow a name; empty for a whole receiver.
 * @param {{integration?: string, medium?: string}} step
 */
const wayOfStep = ({ integration, medium }) => (medium || integration ? ` by ${medium ?? integration}` : "");

/**
 * What goes on after some alerts of a group were acknowledged.
 * @param {number} open how many of its alerts fire and are not acknowledged
 * @param {(ApiGroup | undefined)[]} groups
 * @param {Calendar} calendar
 */
export function describeRest(open, groups, calendar) {
  if (open === 0) return "";
  const rest = `${plural(open, "other alert")} of the group ${open === 1 ? "is" : "are"} not acknowledged`;
  const escalation = nextEscalation(groups, calendar);
  return escalation ? `${rest}, so it still ${escalation}.` : `${rest}, so it is still notified.`;
}

/**
 * An alert may have reached its group after the last notification, although it started before.
 * @param {Alert} alert
 * @param {ApiGroup} group
 * @param {number} toldAt
 */
const wasIncluded = (alert, { state = "active" }, toldAt) => state === "active" && toldAt >= alert.startsAt;

/**
 * Whether the server's notification log has the alert as sent, perhaps before its start, which a restarted sender
 * renews. The integrations must agree, because a recurrence may be owed to only some of them.
 * @param {ApiGroup["integrations"]} integrations
 */
const isListed = (integrations) =>
  integrations.some(({ told }) => told) && integrations.every(({ told }) => !told || told.listsAlert);

/**
 * The notifications of an incident that has got a later start since.
 * @param {Alert} alert
 * @param {ApiGroup} group
 */
function earlierPages(alert, group) {
  const { integrations } = recipientsOf(group).own;
  if (!isListed(integrations)) return [];
  return lastAttempts({ ...group, integrations }).filter(({ at }) => at < alert.startsAt);
}

/**
 * @param {Alert} alert
 * @param {AlertFacts} facts
 * @param {number} now
 * @returns {TimelineEvent[]}
 */
export function pastEvents(alert, { groups, records }, now) {
  const failing = groups.flatMap(({ integrations }) =>
    integrations.flatMap((one) => one.failed?.error ?? []),
  );
  // An error that lasts stands in the explanation above.
  const attempts = records
    .filter((record) => record.kind === "notification")
    .map((record) => ({
      ...describeRecord(record),
      ...(failing.includes(record.error ?? "") && { note: undefined }),
    }));
  const ended = recordedSilences(records).filter((silence) => {
    const end = silence.endFor(alert.id);
    const hasHeld = Math.max(silence.startsAt, alert.startsAt) < end;
    return hasHeld && end <= now && !alert.raw.status.silencedBy.includes(silence.id);
  });
  /** @param {Silence} silence */
  const beginning = ({ startsAt, isAcknowledgement, raw }, comment = "") => ({
    at: Math.max(startsAt, alert.startsAt),
    title: isAcknowledgement ? "Acknowledged" : "Silenced",
    note: joinPresent([`by ${isolateText(raw.createdBy)}`, isolateText(comment)], ": "),
  });
  const events = [
    ...(attempts.length ? attempts : groups.filter(({ state }) => state === "active").flatMap(lastAttempts)),
    ...muteEvents(records),
    ...ended.flatMap((silence) => [
      // The comment of one that still holds is shown above the timeline.
      beginning(silence, silence.writtenComment),
      { at: silence.endFor(alert.id), title: `${capitalize(silence.noun)} ended` },
    ]),
  ];
  const earlier = groups.flatMap((group) => earlierPages(alert, group));
  const note = earlier.length && alert.startsAt <= now ? "continues the notified incident" : undefined;
  return [
    ...earlier,
    { at: alert.startsAt, title: "Started firing", note, tone: alert.severity.level },
    ...condenseEvents(events.filter(({ at }) => at >= alert.startsAt)),
    ...alert.silences.map((silence) => beginning(silence)),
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
 * @param {(group: ApiGroup) => number} openIn how many other alerts of a group are not acknowledged
 * @returns {TimelineEvent[]}
 */
export function comingEvents(alert, { groups }, openIn) {
  /** @type {TimelineEvent[]} */
  const events = alert.silences.map(({ endsAt, noun }) => ({
    at: endsAt,
    title: `${capitalize(noun)} ends`,
  }));
  if (alert.raw.status.inhibitedBy.length)
    events.push({ at: Infinity, title: "The inhibiting alert resolves" });
  for (const group of groups) {
    if (group.mutedUntil)
      events.push({ at: Date.parse(group.mutedUntil), title: `${group.receiver} is no longer muted` });
    const open = openIn(group);
    const note = `for ${plural(open, "other alert")} of the group`;
    // Just after the last of them was acknowledged, the alerts are newer than the forecast.
    const ofOthers = (group.forecast ?? []).filter((page) => open > 0 && page.forOtherAlerts && page.if);
    events.push(
      ...plannedNotifications(group),
      ...pageEvents(ofOthers, group).map((one) => ({ ...one, note })),
    );
  }
  return events;
}

/**
 * What a server without a history remembers.
 * @param {ApiGroup} group
 * @returns {TimelineEvent[]}
 */
function lastAttempts(group) {
  return group.integrations
    .flatMap(({ name, told, failed, receiver = group.receiver }) => [
      told && {
        at: Date.parse(told.at),
        title: deliveryTitle(receiver, told.reason),
        note: joinPresent([name, told.reason]),
      },
      failed && {
        at: Date.parse(failed.at),
        note: failed.error,
        ...(isMissedCall(failed.error)
          ? { title: `${receiver} did not answer the call` }
          : { title: `Notifying ${receiver} failed`, tone: "failed" }),
      },
    ])
    .filter((event) => event !== undefined);
}

/**
 * The server's forecast, without the pages that are only for other alerts.
 * @param {ApiGroup} group
 */
export function plannedNotifications(group) {
  const pages = (group.forecast ?? []).filter(({ forOtherAlerts }) => !forOtherAlerts);
  return pageEvents(pages, group);
}

/**
 * The integrations of a receiver that are due together make one event.
 * @param {ApiComingPage[]} pages
 * @param {ApiGroup} group
 * @returns {TimelineEvent[]}
 */
function pageEvents(pages, group) {
  const events = pages.map((page) => ({
    at: page.queued ? Infinity : Date.parse(page.at),
    ...describePage(page, group),
  }));
  return [...new Map(events.map((event) => [`${event.at} ${event.title}`, event])).values()];
}

/**
 * @param {ApiComingPage} page
 * @param {ApiGroup} group
 */
function describePage(page, group) {
  const name = page.member ?? page.receiver;
  if (page.retry) return { title: `Next attempt to notify ${name}` };
  if (page.queued) return { title: `${name} is notified`, note: "when it is first in the queue" };
  if (page.if) {
    const condition = page.if === "failed" ? `if ${group.receiver} still fails` : "unless acknowledged";
    if (page.delayed)
      return {
        title: `${name} is ${page.medium === "call" ? "called" : `notified${wayOfStep(page)}`}`,
        note: condition,
      };
    return {
      title: `Escalates to ${page.receiver}`,
      note: joinPresent([condition, page.member && `${page.member} is on call`], "; "),
    };
  }
  const isRepeat = page.reason === "repeat interval elapsed";
  return { title: `${name} is notified${isRepeat ? " again" : ""}`, note: "if still firing" };
}
