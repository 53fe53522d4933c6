// The comment that is typed in the details before acknowledging.

import { acknowledge } from "../../actions/alerts.js";
import { bindText } from "../../components/controls.js";
import { showToast } from "../../components/toast.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { elementById } from "../../dom/layout.js";
import { unacknowledged } from "../../model/groups.js";
import { conditionText } from "./row.js";

/** The comment for the alert in the panel. */
let ackDraft = { id: "", comment: "" };

/**
 * It keeps its place after acknowledging, so that the buttons below do not move. While it is in use, it stays whatever
 * becomes of the alert. Enter acknowledges.
 * @param {string} id of the alert in the panel
 * @param {Alert[]} members what the main button is for
 */
export function commentField(id, members) {
  if (ackDraft.id !== id) ackDraft = { id, comment: "" };
  const own = store.canAcknowledge ? store.permission.own(members) : [];
  const firing = own.filter(({ state }) => state === "firing");
  const open = unacknowledged(firing);
  const isInUse = ackDraft.comment !== "" || document.activeElement?.id === "ack-comment";
  const label = "Comment for the acknowledgement (optional)";
  /** @param {KeyboardEvent} event */
  const onkeydown = (event) => {
    if (event.key !== "Enter") return;
    // The same key would submit the dialog that asks for the name.
    event.preventDefault();
    if (open.length === 0) return showToast(`Nothing was sent. ${whyNothingIsOpen(id, own)}`);
    elementById("details").focus({ preventScroll: true });
    acknowledgeWithComment(open);
  };
  return (
    (firing.length > 0 || isInUse) &&
    h("input.field.ack-comment", {
      id: "ack-comment",
      "aria-label": label,
      placeholder: label,
      disabled: open.length === 0 && !isInUse,
      onkeydown,
      ...bindText(ackDraft, "comment"),
    })
  );
}

/** @param {Alert[]} alerts */
export function acknowledgeWithComment(alerts) {
  if (acknowledge(alerts, ackDraft.comment.trim())) ackDraft.comment = "";
}

/**
 * @param {string} id
 * @param {Alert[]} own the members that the user may acknowledge
 */
function whyNothingIsOpen(id, own) {
  const alert = store.alertsById.get(id);
  if (!alert) return "The alert has resolved.";
  return own.length ? `${alert.name} is already ${conditionText(alert)}.` : store.permission.explanation;
}
