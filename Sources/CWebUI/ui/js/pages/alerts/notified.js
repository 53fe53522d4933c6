// Who was notified of a group, and when.

import { ageText } from "../../components/content.js";
import { icon } from "../../components/controls.js";
import { swatch } from "../../components/signs.js";
import { serverGroup } from "../../data/groups.js";
import { calendar } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { unique } from "../../model/collections.js";
import { recipientsOf } from "../../model/explain.js";

/** @typedef {{receiver: string, mark?: Child, text?: Child, error?: string, isStep?: boolean}} Line */

const MOST_LINES = 4;

/**
 * Known before the state is loaded, so that the list does not move.
 * @param {Group} group
 */
export function notifiedLineCount({ groupBy, alerts: [{ receivers, memberships }] }) {
  const escalates = memberships.some(({ route = 0 }) => store.routes[route]?.escalate);
  return groupBy ? 1 : Math.min(receivers.length + Number(escalates), MOST_LINES);
}

/** @param {Group} group */
export function notifiedList(group) {
  if (group.groupBy)
    return h("p.notified.cut-off", unique(group.alerts.flatMap((alert) => alert.receivers)).join(", "));
  const states = receiverStates(group);
  const room = notifiedLineCount(group);
  const shown =
    states.length > room
      ? states.toSorted((a, b) => Number(!a.error) - Number(!b.error)).slice(0, room - 1)
      : states;
  return h(
    "div.notified",
    shown.map(({ receiver, mark, text, error }) =>
      h(
        "p",
        { class: [error && "bad"], title: error },
        mark,
        h("span.cut-off", receiver),
        h("span.when", text),
      ),
    ),
    shown !== states && h("p.faint", `and ${states.length - shown.length} more`),
  );
}

/**
 * The same in one phrase.
 * @param {Group} group
 */
export function notifiedPhrase(group) {
  const states = group.groupBy ? [] : receiverStates(group);
  const state = states.find(({ error }) => error) ?? states.find(({ isStep }) => isStep) ?? states[0];
  return (
    state &&
    h(
      "span.brief",
      { class: [state.error && "bad"] },
      state.mark,
      h("span", h("span.cut-off", state.receiver), h("span", state.error ? "failing" : state.text)),
    )
  );
}

/**
 * A line for each receiver, and one for the escalation.
 * @param {Group} group
 * @returns {Line[]}
 */
function receiverStates({ worst, alerts }) {
  const groups = new Map(
    worst.memberships.map((membership) => [membership.receiver, serverGroup(worst, membership)]),
  );
  const escalating = [...groups.values()].find((group) => group?.escalation);
  return [
    ...Array.from(groups, ([receiver, group]) => ({
      receiver: group?.onCall ? `${group.onCall} (${receiver})` : receiver,
      ...(group && deliveryState(group, worst)),
    })),
    ...(escalating && alerts.some(({ condition }) => condition === "firing")
      ? escalationLines(escalating).slice(0, 1)
      : []),
  ];
}

/**
 * The steps that fail, those that were taken with the latest first, and those to come.
 * @param {ApiGroup} group
 * @returns {Line[]}
 */
function escalationLines(group) {
  const { since = "", taken = [], next = [] } = group.escalation ?? {};
  // The others also include whoever was on call before a handover.
  const steps = recipientsOf(group, Date.parse(since))
    .others.filter(({ name }) => taken.includes(name))
    .sort((a, b) => Number(!a.failed) - Number(!b.failed) || b.toldAt - a.toldAt);
  return [
    ...steps.map((recipient) => ({ receiver: recipient.name, ...lastAttempt(recipient) })),
    ...next.map(({ receiver, member, integration, medium = integration, at }) => ({
      receiver: member ? `${member} (${receiver})` : receiver,
      mark: icon("waiting", "escalates to"),
      text: `${medium ? `${medium} ` : ""}due ${calendar.moment(at)}`,
      isStep: true,
    })),
  ];
}

/**
 * @param {ApiGroup} group
 * @param {Alert} worst
 */
function deliveryState(group, worst) {
  const { own } = recipientsOf(group);
  if (group.mutedUntil)
    return { mark: swatch("muted"), text: `not until ${calendar.moment(group.mutedUntil)}` };
  if (group.mutedBy.length) return { mark: swatch("muted"), text: "muted" };
  if (worst.state !== "firing") return { mark: swatch(worst.state), text: worst.state };
  if (own.failed || own.place || (own.toldAt > 0 && group.waiting !== "group_wait")) return lastAttempt(own);
  if (own.integrations.length === 0) return { mark: icon("minus"), text: "sends nothing" };
  // Beside a name, "acknowledged" would credit the participant who took over after the acknowledgement.
  if (worst.acknowledgement) return { mark: icon("minus"), text: "not notified" };
  return { mark: icon("waiting"), text: group.dueAt ? `due ${calendar.moment(group.dueAt)}` : "sending" };
}

/** @param {import("../../model/explain.js").Recipient} recipient */
function lastAttempt({ failed, missed, place, toldAt }) {
  if (place && !failed) return { mark: icon("waiting"), text: `number ${place.position} in the queue` };
  if (missed && !failed) return { mark: icon("missed"), text: `no answer at ${calendar.moment(missed.at)}` };
  if (!failed) return { mark: icon("done", "notified"), text: ageText(toldAt, " ago") };
  return {
    mark: icon("problem"),
    text: `failing since ${calendar.moment(failed.since ?? failed.at)}`,
    error: failed.error,
  };
}
