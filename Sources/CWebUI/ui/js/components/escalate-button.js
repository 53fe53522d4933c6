// The button that makes the next step of an escalation due at once.

import { connection } from "../data/connection.js";
import { API_OWN, getJson, HttpError, postJson } from "../data/http.js";
import { changeSettings } from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { redraw } from "../dom/render.js";
import { withQuery } from "../model/address.js";
import { describeEscalation, escalationTarget } from "../model/escalation.js";
import { unacknowledged } from "../model/groups.js";
import { nameAlerts } from "../model/target-names.js";
import { capitalize, messageOf, plural } from "../text/words.js";
import { bindText, button, labelled } from "./controls.js";
import { openDialog } from "./dialog.js";
import { wholeLine } from "./line.js";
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
  const confirmed = own.filter(({ isUnconfirmed }) => !isUnconfirmed);
  const hasNext = groups.some(({ escalation }) =>
    escalation?.next.some((step) => !step.integration && step.if !== "failed"),
  );
  // An acknowledged group plans no steps, so only the dialog can find out whether it has one left.
  const obstacle = confirmed.length
    ? unacknowledged(confirmed).length > 0 && !hasNext && "There is no next step"
    : "Unconfirmed alerts do not escalate";
  return button("Escalate now", () => confirmEscalation(confirmed), {
    disabled: Boolean(obstacle),
    title: obstacle || undefined,
  });
}

/**
 * It asks first and says whom it wakes, because a page cannot be undone.
 * @param {Alert[]} alerts
 */
function confirmEscalation(alerts) {
  const { query, released } = escalationTarget(alerts, store.alerts);
  const url = withQuery(`${API_OWN}/alerts/escalate`, query);
  const author = { name: "" };
  /** @type {EscalationPreview} */
  let preview = { text: "Finding out who is next…" };
  previewEscalation(
    withQuery(`${API_OWN}/alerts/escalate`, { ...query, createdBy: store.user || null }),
  ).then((loaded) => {
    preview = loaded;
    redraw();
  });
  openDialog({
    title: `Notify the next step of ${nameAlerts(alerts, store.lines)} now?`,
    action: "Escalate",
    waits: true,
    isBlocked: () => Boolean(preview.isRefused),
    content: () => [
      h("p", { "aria-live": "polite" }, h("strong", preview.text)),
      !preview.isRefused && [
        h("p.text", consequences(released, alerts.length)),
        !store.user &&
          labelled("Your name", h("input.field", { required: true, ...bindText(author, "name") })),
      ],
    ],
    async submit() {
      if (!store.user) changeSettings({ creator: author.name.trim() });
      // With `shownAt`, a step that the timer has paged meanwhile is not followed by one that nobody was promised.
      const answer = await postJson(url, { createdBy: store.user, shownAt: preview.shownAt });
      showToast(describeEscalation("Escalated to", answer));
      connection.refresh();
    },
  });
}

/** @typedef {{text: string, shownAt?: string, isRefused?: boolean}} EscalationPreview */

/**
 * @param {string} url
 * @returns {Promise<EscalationPreview>}
 */
async function previewEscalation(url) {
  try {
    /** @type {ApiEscalation} */
    const answer = await getJson(url);
    return { text: describeEscalation("This wakes", answer), shownAt: answer.shownAt };
  } catch (error) {
    const reason = capitalize(messageOf(error)).replace(/\.?$/, ".");
    if (error instanceof HttpError && error.status === 409) return { text: reason, isRefused: true };
    // A lost request must not keep anybody from asking for help.
    return { text: `It is not known who is next. ${reason}` };
  }
}

/**
 * @param {Alert[]} released those that lose their acknowledgement
 * @param {number} count how many alerts the button stands for
 */
function consequences(released, count) {
  if (released.length === 0) return "Later steps keep their times, and the alerts stay unacknowledged.";
  const subject =
    released.length < count
      ? ["The alert “", wholeLine(store.lines.lineOf(released[0])), "” is"]
      : count > 1
        ? `The ${plural(count, "alert")} are`
        : "The alert is";
  return [
    subject,
    " then no longer acknowledged, and the steps go on until somebody acknowledges. You are not paged again.",
  ];
}
