// The buttons that stand on a group and in the details. Each keeps its place when the state changes, so that
// nothing slides under a finger.

import { acknowledge, silenceLink } from "../actions/alerts.js";
import { navigate } from "../data/navigation.js";
import { store } from "../data/store.js";
import { leadingGroup, membersOf, unacknowledged } from "../model/groups.js";
import { scopesOf } from "../model/silence-scope.js";
import { formatNumber } from "../text/words.js";
import { externalLink } from "./content.js";
import { button, icon } from "./controls.js";

/**
 * For those of a group's alerts that nobody has acknowledged.
 * @param {Alert[]} alerts
 * @param {Props} [props]
 */
export function acknowledgeButton(alerts, props) {
  const firing = alerts.filter(({ state }) => state === "firing").length;
  const open = unacknowledged(alerts);
  if (!store.canAcknowledge || firing === 0) return null;
  if (open.length === 0)
    return button([icon("done"), "Acknowledged"], undefined, { disabled: true, class: "done" });
  const count = `${open.length === firing ? " all" : " the other"} ${formatNumber(open.length)}`;
  return button(`Acknowledge${firing > 1 ? count : ""}`, () => acknowledge(open), props);
}

/**
 * For one alert, or for several: their notification group if they have one, or else just these.
 * @param {Alert[]} alerts
 * @param {Props} [props]
 */
export function silenceButton(alerts, props) {
  const silence = () => {
    const group = alerts.length > 1 && leadingGroup(alerts[0], store.routes);
    const members = group ? membersOf(store.alerts, group) : [];
    const chosen = new Set(alerts);
    const isGroup =
      members.filter((alert) => chosen.has(alert)).length === chosen.size &&
      members.every((alert) => chosen.has(alert) || alert.state !== "firing") &&
      scopesOf(alerts[0], store.routes).some(({ id }) => id === "group");
    navigate(isGroup ? silenceLink([alerts[0]], "group") : silenceLink(alerts));
  };
  return store.canWrite && button("Silence", silence, props);
}

/**
 * @param {Labels} annotations
 * @param {string} [source]
 */
export function linkButtons({ runbook_url, runbook, dashboard_url, dashboard }, source) {
  const links = { Runbook: runbook_url ?? runbook, Dashboard: dashboard_url ?? dashboard, Source: source };
  return Object.entries(links).map(([label, url]) =>
    externalLink(url, [label, icon("out")], { class: "button" }),
  );
}
