// How long an acknowledgement lasts. `DefaultAcknowledgement` in the server has the same rule.

import { HOUR, MINUTE, SECOND } from "../text/duration.js";
import { isManualPage } from "./page-labels.js";

/** By how much an acknowledgement outlasts its pages, which fire a little longer while a peer is missing. */
const PAGE_MARGIN = MINUTE;

/**
 * Whether these are only manual pages, and nobody has chosen a duration. The acknowledgement then lasts until they
 * end, because no sender says that their problem lasts.
 * @param {Alert[]} alerts
 * @param {number} chosen in seconds, or 0
 */
export const lastsWithPages = (alerts, chosen) =>
  !chosen && alerts.length > 0 && alerts.every(({ labels }) => isManualPage(labels));

/**
 * In milliseconds, before the silence policy limits it.
 * @param {Alert[]} alerts
 * @param {number} chosen in seconds, or 0
 * @param {number} now
 */
export function wantedAckDuration(alerts, chosen, now) {
  if (!lastsWithPages(alerts, chosen)) return chosen * SECOND || HOUR;
  return alerts.reduce((last, { raw }) => Math.max(last, Date.parse(raw.endsAt)), now) + PAGE_MARGIN - now;
}

/** @param {Alert[]} pages */
export const untilPagesEnd = (pages) => (pages.length === 1 ? "until it ends" : "until they end");
