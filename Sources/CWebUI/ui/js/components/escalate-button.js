// The button that makes the next step of an escalation due at once.

import { connection } from "../data/connection.js";
import { API_OWN, postJson } from "../data/http.js";
import { changeSettings } from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { withQuery } from "../model/address.js";
import { unique } from "../model/collections.js";
import { unacknowledged } from "../model/groups.js";
import { listWords, messageOf } from "../text/words.js";
import { button } from "./controls.js";
import { askForText, openDialog } from "./dialog.js";
import { showToast } from "./toast.js";

/**
 * It keeps its place on a route with steps, also while there is no next one.
 * @param {Alert[]} alerts of one group
 * @param {ApiGroup[]} groups
 */
export function escalateButton(alerts, groups) {
  const own = store.permission.own(alerts).filter(({ state }) => state === "firing");
  const hasSteps = own[0]?.memberships.some(({ route = 0 }) =>
    store.routes[route]?.escalate?.some((step) => step.if !== "failed"),
  );
  if (!store.canAcknowledge || !store.has("escalate") || !hasSteps) return null;
  const [alert] = unacknowledged(own);
  const hasNext = groups.some(({ escalation }) =>
    escalation?.next.some((step) => !step.integration && step.if !== "failed"),
  );
  const obstacle = alert ? !hasNext && "There is no next step" : "Acknowledged alerts do not escalate";
  return button("Escalate now", () => confirmEscalation(alert), {
    disabled: Boolean(obstacle),
    title: obstacle || undefined,
  });
}

/**
 * It asks first, because a page cannot be undone.
 * @param {Alert} alert
 */
function confirmEscalation(alert) {
  const question = { title: "Notify the next step now?", action: "Escalate" };
  if (store.user) {
    const content = () => h("p.text", "Later steps keep their times, and the alerts stay unacknowledged.");
    openDialog({ ...question, content, submit: () => postEscalation(alert) });
  } else {
    askForText({ ...question, label: "Your name" }, (creator) => {
      changeSettings({ creator });
      postEscalation(alert);
    });
  }
}

/** @param {Alert} alert */
async function postEscalation({ id }) {
  try {
    /** @type {{groups: {receivers: string[]}[]}} */
    const { groups } = await postJson(withQuery(`${API_OWN}/alerts/escalate`, { fingerprint: id }), {
      createdBy: store.user,
    });
    showToast(`Escalated to ${listWords(unique(groups.flatMap(({ receivers }) => receivers)))}`);
  } catch (error) {
    showToast(`Not escalated: ${messageOf(error)}`);
  }
  await connection.refresh();
}
