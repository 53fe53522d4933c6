// One button that answers a storm.

import { acknowledge } from "../actions/alerts.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { unique } from "../model/collections.js";
import { unacknowledged } from "../model/groups.js";
import { formatNumber } from "../text/words.js";
import { ackLabel } from "./alert-buttons.js";
import { button } from "./controls.js";
import { filterTerms } from "./filter-chips.js";

/**
 * Those that fire, are the user's own, and that nobody has acknowledged.
 * @param {Alert[]} alerts
 */
const openAlerts = (alerts) =>
  store.canAcknowledge
    ? unacknowledged(store.permission.own(alerts).filter(({ state }) => state === "firing"))
    : [];

/**
 * For the alerts that a filter finds. Without a filter they would be everybody's.
 * @param {Alert[]} shown
 */
export function acknowledgeFoundButton(shown) {
  const open = filterTerms().on.length ? openAlerts(shown) : [];
  return (
    open.length > 1 && button(ackLabel(open, ` all ${formatNumber(open.length)}`), () => acknowledge(open))
  );
}

/**
 * For the groups that a receiver was sent.
 * @param {import("../model/sent.js").SentGroup[]} groups
 */
export function acknowledgeSentButton(groups) {
  const open = groups.map(({ alerts }) => openAlerts(alerts)).filter((alerts) => alerts.length);
  const label = ackLabel(open.flat(), ` all ${formatNumber(open.length)} groups`);
  return (
    open.length > 1 &&
    h(
      "div.actions.handle.acknowledge-all",
      button(label, () => acknowledge(unique(open.flat())), { class: "main" }),
    )
  );
}
