// Who was notified of a group, and when.

import { ageText } from "../../components/content.js";
import { icon } from "../../components/controls.js";
import { swatch } from "../../components/signs.js";
import { API_OWN, getJson } from "../../data/http.js";
import { calendar } from "../../data/preferences.js";
import { Query } from "../../data/query.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { unique } from "../../model/collections.js";
import { lastNotified } from "../../model/explain.js";
import { labelsKey } from "../../model/labels.js";
import { SECOND } from "../../text/duration.js";
import { MOST_RECEIVERS } from "./list.js";

/** @param {{route?: number, labels: Labels}} group */
const keyOf = ({ route, labels }) => `${route} ${labelsKey(labels)}`;

const serverGroups = new Query(async () => {
  /** @type {ApiGroup[]} */
  const groups = await getJson(`${API_OWN}/groups`);
  return new Map(groups.map((group) => [keyOf(group), group]));
}, 15 * SECOND);

/** @param {Group} group */
export function notifiedList(group) {
  if (group.groupBy)
    return h("p.notified.cut-off", unique(group.alerts.flatMap((alert) => alert.receivers)).join(", "));
  const states = receiverStates(group);
  const shown = states.length > MOST_RECEIVERS ? states.slice(0, MOST_RECEIVERS - 1) : states;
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
  const state = states.find(({ error }) => error) ?? states[0];
  return (
    state &&
    h("span.brief", { class: [state.error && "bad"] }, state.mark, state.error ? "failing" : state.text)
  );
}

/** @param {Group} group */
function receiverStates({ worst }) {
  const known = store.has("groups") ? serverGroups.read(null) : undefined;
  const byReceiver = new Map(
    worst.memberships.map((membership) => [membership.receiver, known?.get(keyOf(membership))]),
  );
  return Array.from(byReceiver, ([receiver, group]) => ({ receiver, ...(group && stateOf(group, worst)) }));
}

/**
 * @param {ApiGroup} group
 * @param {Alert} worst
 * @returns {{mark: Child, text: Child, error?: string}}
 */
function stateOf(group, worst) {
  const failed = group.integrations.find((integration) => integration.failed)?.failed;
  const told = lastNotified(group);
  if (group.mutedUntil)
    return { mark: swatch("muted"), text: `not until ${calendar.moment(group.mutedUntil)}` };
  if (group.mutedBy.length) return { mark: swatch("muted"), text: "muted" };
  if (worst.state !== "firing") return { mark: swatch(worst.state), text: worst.state };
  if (failed)
    return {
      mark: icon("close"),
      text: `failing since ${calendar.moment(failed.since ?? failed.at)}`,
      error: failed.error,
    };
  if (told > 0) return { mark: icon("done", "notified"), text: ageText(told, " ago") };
  if (group.integrations.length === 0) return { mark: icon("minus"), text: "sends nothing" };
  if (worst.acknowledgement) return { mark: icon("acknowledged"), text: "acknowledged" };
  return { mark: icon("waiting"), text: group.dueAt ? `due ${calendar.moment(group.dueAt)}` : "sending" };
}
