// The buttons that stand on a group and in the details. Each keeps its place when the state changes, so that
// nothing slides under a finger.

import { acknowledge } from "../actions/alerts.js";
import { now } from "../data/clock.js";
import { address, navigate } from "../data/navigation.js";
import { settings } from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { equalMatchers } from "../filter/matcher.js";
import { unfinishedTerms } from "../filter/terms.js";
import { lastsWithPages, untilPagesEnd, wantedAckDuration } from "../model/ack-duration.js";
import { statesOfQuery } from "../model/alert-query.js";
import { unacknowledged } from "../model/groups.js";
import { isManualPage } from "../model/page-labels.js";
import { formatNumber } from "../text/words.js";
import { externalLink } from "./content.js";
import { button, icon } from "./controls.js";
import { filterTerms } from "./filter-chips.js";
import { offersSignIn, signInLink } from "./sign-in.js";

/**
 * The text on a button that acknowledges these alerts. It says so if that lasts until manual pages end.
 * @param {Alert[]} alerts
 * @param {string} count such as " all 3"
 */
export function ackLabel(alerts, count = "") {
  const lasts =
    lastsWithPages(alerts, settings.ackDuration) &&
    wantedAckDuration(alerts, settings.ackDuration, now()) <=
      store.longestFor(equalMatchers(alerts[0].labels));
  return `Acknowledge${count}${lasts ? ` ${untilPagesEnd(alerts)}` : ""}`;
}

/**
 * For those of a group's alerts that nobody has acknowledged, as far as they are the user's own.
 * @param {Alert[]} alerts
 * @param {Props} [props]
 * @param {(alerts: Alert[]) => unknown} [action]
 */
export function acknowledgeButton(alerts, props, action = acknowledge) {
  const firing = alerts.filter(({ state }) => state === "firing").length;
  const own = store.permission.own(alerts).filter(({ state }) => state === "firing");
  const open = unacknowledged(own);
  if (!store.canAcknowledge || own.length === 0) return null;
  if (open.length === 0)
    return button([icon("done"), "Acknowledged"], undefined, { disabled: true, class: "done" });
  const count =
    own.length < firing
      ? ` ${formatNumber(open.length)} of ${formatNumber(firing)}`
      : `${open.length === firing ? " all" : " the other"} ${formatNumber(open.length)}`;
  return button(ackLabel(open, firing > 1 ? count : ""), () => action(open), props);
}

/**
 * The links to the silence form for the list as it is shown, which text in the filter box narrows before Enter.
 * @param {Matcher[]} heading the labels of a listed group, which may be narrower than the notification group
 */
export function listPrefill(heading = []) {
  const box = document.getElementById("filter");
  const terms = [
    ...filterTerms().on,
    ...unfinishedTerms(box instanceof HTMLInputElement ? box.value : ""),
    ...heading.map((matcher) => /** @type {Term} */ ({ ...matcher, kind: "label" })),
  ];
  return store.prefill(terms, statesOfQuery(address.query, terms));
}

/**
 * For one alert, or for several: their notification group if they have one, or else just these.
 * @param {Alert[]} wanted
 * @param {Matcher[]} [heading] the labels under which they are listed
 * @param {Props} [props]
 */
export function silenceButton(wanted, heading, props) {
  const isOffered = store.permission.forOneSilence(wanted).length > 0;
  return isOffered && button("Silence", () => navigate(listPrefill(heading).groupLink(wanted)), props);
}

/**
 * Whether a resolved alert can fire again. Each manual page has an ID of its own, so none can.
 * @param {Story} story
 */
export const mayReturn = ({ labels }) => !isManualPage(labels);

/**
 * For a resolved alert, which would notify again if it returned.
 * @param {Story} story
 * @param {Props} [props]
 */
export function silenceResolvedButton(story, props) {
  const isOffered = mayReturn(story) && store.permission.forOneSilence([story]).length > 0;
  return isOffered && button("Silence", () => navigate(listPrefill().selectionLink([story])), props);
}

/** Stands where the user would look for actions that they do not have. */
export const permissionNote = () =>
  h("p.soft.permission", store.permission.explanation, offersSignIn() && [" ", signInLink("link")]);

/**
 * The note, unless the user may act on all of these.
 * @param {Described[]} alerts
 */
export const noteIfForeign = (alerts) =>
  store.permission.own(alerts).length < alerts.length && permissionNote();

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
