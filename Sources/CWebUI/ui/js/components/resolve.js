// Ends alerts whose recovery will not come. It asks first, because only the sender can make them fire again.

import { connection } from "../data/connection.js";
import { API_OWN, postJson } from "../data/http.js";
import { changeSettings } from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { nameAlerts } from "../model/target-names.js";
import { unconfirmedOf } from "../model/unconfirmed.js";
import { formatNumber, joinPresent, messageOf, plural } from "../text/words.js";
import { bindText, button, labelled } from "./controls.js";
import { openDialog } from "./dialog.js";
import { showToast } from "./toast.js";

/** As in the server. */
const MAX_RESOLVED_AT_ONCE = 500;

/** @param {Alert} alert */
export const resolveButton = (alert) =>
  store.permission.own([alert]).length > 0 && button("Resolve", () => askToResolve(alert));

/**
 * For the unconfirmed ones among these alerts, as far as they are the user's own.
 * @param {Alert[]} alerts
 * @param {() => void} [afterwards]
 */
export function resolveUnconfirmedButton(alerts, afterwards) {
  const own = store.permission.own(unconfirmedOf(alerts));
  return (
    own.length > 0 &&
    button(`Resolve ${formatNumber(own.length)} unconfirmed`, () =>
      askToResolveUnconfirmed(own, alerts.length - own.length, afterwards),
    )
  );
}

/**
 * @param {string} title
 * @param {Child} explanation
 * @param {() => Promise<void>} resolve
 */
function confirmResolving(title, explanation, resolve) {
  const isKnown = Boolean(store.user);
  const answer = { name: "" };
  openDialog({
    title,
    action: "Resolve",
    waits: true,
    content: () => [
      explanation,
      !isKnown && labelled("Your name", h("input.field", { required: true, ...bindText(answer, "name") })),
    ],
    submit: () => {
      if (!isKnown) changeSettings({ creator: answer.name.trim() });
      return resolve();
    },
  });
}

const restartWarning = () =>
  h(
    "p",
    "Do this if the rule was changed or deleted, or the problem is over. ",
    h("strong", "If Prometheus is only restarting, this reports a false recovery:"),
    " incidents close, and whatever still fails pages again.",
  );

/** @param {Alert} alert */
function askToResolve(alert) {
  const { id, name, isUnconfirmed } = alert;
  const explanation = [
    h("p", "It ends as if its sender had reported the recovery. The next failure notifies again."),
    isUnconfirmed && restartWarning(),
  ];
  confirmResolving(`Resolve ${nameAlerts([alert], store.lines)}?`, explanation, async () => {
    const { resolved, repeated } = await postResolution([id], isUnconfirmed);
    if (repeated.length > 0)
      throw new Error(
        isUnconfirmed
          ? "Its sender has sent it again."
          : "Its sender would post it again. Silence it instead.",
      );
    await connection.refresh();
    showToast(resolved.length > 0 ? `Resolved ${name}` : `${name} had ended already`);
  });
}

/**
 * @param {Alert[]} alerts
 * @param {number} others how many more were offered to the button
 * @param {() => void} [afterwards]
 */
function askToResolveUnconfirmed(alerts, others, afterwards) {
  const explanation = [
    h("p", `${nameAlerts(alerts, store.lines)}: no longer sent.`),
    restartWarning(),
    others > 0 && h("p", `${plural(others, "other alert stays", "other alerts stay")} listed.`),
  ];
  confirmResolving(`Resolve ${plural(alerts.length, "unconfirmed alert")}?`, explanation, async () => {
    let [resolved, repeated] = [0, 0];
    try {
      for (let start = 0; start < alerts.length; start += MAX_RESOLVED_AT_ONCE) {
        const ids = alerts.slice(start, start + MAX_RESOLVED_AT_ONCE).map(({ id }) => id);
        const response = await postResolution(ids, true);
        resolved += response.resolved.length;
        repeated += response.repeated.length;
      }
    } catch (error) {
      if (resolved === 0) throw error;
      throw new Error(`Stopped after ${plural(resolved, "alert")}: ${messageOf(error)}`);
    } finally {
      await connection.refresh();
    }
    afterwards?.();
    const sentAgain = repeated > 0 && `${plural(repeated, "was", "were")} sent again meanwhile`;
    showToast(joinPresent([`Resolved ${plural(resolved, "alert")}`, sentAgain], ". "));
  });
}

/**
 * @param {string[]} fingerprints
 * @param {boolean} onlyUnconfirmed spares an alert that its sender has sent again while the dialog was open
 * @returns {Promise<{resolved: string[], repeated: string[]}>}
 */
const postResolution = (fingerprints, onlyUnconfirmed) =>
  postJson(`${API_OWN}/alerts/resolve`, { fingerprints, onlyUnconfirmed, createdBy: store.user });
