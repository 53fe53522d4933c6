// How bad an alert is, at a glance. The more corners a sign has, the more urgent it is.

import { h } from "../dom/h.js";
import { withQuery } from "../model/address.js";
import { countSeverities } from "../model/severity.js";
import { formatNumber, joinPresent } from "../text/words.js";
import { icon } from "./controls.js";

/**
 * Filled while firing, a coloured outline once acknowledged, a dashed one while unconfirmed, a grey one otherwise.
 * @param {Pick<Severity, "level" | "color">} severity
 * @param {string} [label]
 */
export function severitySign({ level, color }, label, condition = "firing") {
  const look = { firing: "", acknowledged: "acknowledged", unconfirmed: "unconfirmed" }[condition] ?? "quiet";
  return icon(level, label, { class: ["sign", level, look], style: look ? undefined : { "--fill": color } });
}

/** @param {Alert} alert */
export function alertSign({ severity, state, condition, isUnconfirmed }) {
  if (!isUnconfirmed) return severitySign(severity, `${severity.name}, ${condition}`, condition);
  const label = joinPresent([severity.name, condition !== "firing" && condition, "unconfirmed"]);
  return severitySign(severity, label, state === "firing" ? "unconfirmed" : condition);
}

/**
 * "5 unconfirmed" beside the count of a severity, which includes them. Nothing if there are none.
 * @param {Alert[]} unconfirmed
 * @param {Severity} severity
 */
export function unconfirmedCount(unconfirmed, severity) {
  const count = unconfirmed.filter((alert) => alert.severity.name === severity.name).length;
  return count > 0 && h("small.unconfirmed-count", ` (${formatNumber(count)}\u00a0unconfirmed)`);
}

/**
 * The number of alerts of each severity.
 * @param {Alert[]} alerts
 */
export function tally(alerts) {
  return h(
    "span.tally",
    alerts.length === 0 && h("span.faint", "no alerts"),
    countSeverities(alerts).map(([severity, count]) =>
      h("span", severitySign(severity, severity.name), formatNumber(count)),
    ),
  );
}

/**
 * The texture of a state.
 * @param {string} state
 */
export const swatch = (state) => h("span.swatch", { class: state });

/**
 * The alerts in any state that a filter finds.
 * @param {string} filter
 */
export const alertsLink = (filter) =>
  withQuery("#/alerts", { filter, silenced: "true", inhibited: "true", muted: "true" });
