// Ends an alert whose recovery will not come. It asks first, because only the sender can make it fire again.

import { connection } from "../data/connection.js";
import { API_OWN, postJson } from "../data/http.js";
import { changeSettings } from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { nameAlerts } from "../model/target-names.js";
import { bindText, button, labelled } from "./controls.js";
import { openDialog } from "./dialog.js";
import { showToast } from "./toast.js";

/** @param {Alert} alert */
export const resolveButton = (alert) =>
  store.permission.own([alert]).length > 0 && button("Resolve", () => askToResolve(alert));

/** @param {Alert} alert */
function askToResolve(alert) {
  const isKnown = Boolean(store.user);
  const answer = { name: "" };
  openDialog({
    title: `Resolve ${nameAlerts([alert], store.lines)}?`,
    action: "Resolve",
    waits: true,
    content: () => [
      h("p", "It ends as if its sender had reported the recovery. The next failure notifies again."),
      !isKnown && labelled("Your name", h("input.field", { required: true, ...bindText(answer, "name") })),
    ],
    submit: () => {
      if (!isKnown) changeSettings({ creator: answer.name.trim() });
      return resolve(alert);
    },
  });
}

/** @param {Alert} alert */
async function resolve({ id, name }) {
  const { resolved, repeated } = await postJson(`${API_OWN}/alerts/resolve`, {
    fingerprints: [id],
    createdBy: store.user,
  });
  if (repeated.length > 0) throw new Error("Its sender would post it again. Silence it instead.");
  await connection.refresh();
  showToast(resolved.length > 0 ? `Resolved ${name}` : `${name} had ended already`);
}
