// Why nobody is notified of an alert: who or what holds it, for how long, and what can be done about it.

import { expireSilences, extendMenu } from "../../actions/silences.js";
import { linkedText, matcherChips, timeText } from "../../components/content.js";
import { textButton } from "../../components/controls.js";
import { openMenu } from "../../components/dialog.js";
import { wholeLine } from "../../components/line.js";
import { now } from "../../data/clock.js";
import { calendar } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { labelsTest, matcherFromApi } from "../../filter/matcher.js";
import { outsideIntervals } from "../../model/intervals.js";
import { routesOfAlert } from "../../model/routes.js";
import { noLongerSent } from "../../model/unconfirmed.js";
import { formatDuration } from "../../text/duration.js";
import { capitalize, isolateText, listWords } from "../../text/words.js";
import { detailsLink } from "./details-link.js";

/**
 * @param {Alert} alert
 * @param {AlertFacts} facts
 */
export function suppressions(alert, { rules, groups }) {
  const { inhibitedBy } = alert.raw.status;
  const mutedBy = alert.raw.status.mutedBy ?? [];
  const outside = outsideIntervals(mutedBy, routesOfAlert(alert, store.routes));
  return [
    alert.isUnconfirmed && unconfirmedBox(alert),
    alert.silences.map(silenceBox),
    inhibitedBy.map((id) => inhibitionBox(id, rules)),
    mutedBy.map((name) => intervalBox(name, outside.includes(name), groups)),
  ];
}

/** @param {Alert} alert */
function unconfirmedBox(alert) {
  return h(
    "div.suppression.unconfirmed",
    h("p", h("strong", "Unconfirmed. "), noLongerSent([alert], calendar)),
    h(
      "p.soft",
      "Its rule may have been changed or deleted, or Prometheus may be restarting. ",
      "If the problem is over, resolve it, so that the next failure pages.",
    ),
  );
}

/** @param {Silence} silence */
function silenceBox(silence) {
  const state = silence.isAcknowledgement ? "acknowledged" : "silenced";
  return h(
    "div.suppression",
    { key: silence.id, class: state },
    h(
      "p",
      h("strong", `${capitalize(state)} by ${isolateText(silence.raw.createdBy)}`),
      ", ",
      timeText(silence.endsAt, `${formatDuration(silence.endsAt - now())} left`),
    ),
    silence.raw.comment !== "Acknowledged" && h("p.soft", linkedText(silence.raw.comment)),
    h(
      "div.actions",
      store.canChange([silence]) && [
        textButton("Extend", (event) => openMenu(event, "Extend", () => extendMenu([silence]))),
        textButton("Expire", () => expireSilences([silence])),
      ],
      h("a.link", { href: `#/silences/${silence.id}` }, "Details"),
    ),
  );
}

/**
 * @param {string} id of the inhibiting alert
 * @param {ApiInhibition[]} rules
 */
function inhibitionBox(id, rules) {
  const source = store.alertsById.get(id);
  const applying = rules.filter(
    (rule) => source && labelsTest(rule.sourceMatchers.map(matcherFromApi))(source.labels),
  );
  return h(
    "div.suppression.inhibited",
    h("p", h("strong", "Inhibited by "), h("a.link", { href: detailsLink(id) }, source?.name ?? id)),
    source && h("p.soft", wholeLine(store.lines.lineOf(source))),
    applying.map(inhibitionRule),
  );
}

/** @param {ApiInhibition} rule */
export function inhibitionRule({ sourceMatchers, targetMatchers, equal }) {
  const [sources, targets] = [sourceMatchers, targetMatchers].map((matchers) =>
    matchers.length ? matcherChips(matchers.map(matcherFromApi)) : h("span", "any alert"),
  );
  return h(
    "p.matchers",
    sources,
    h("span.soft", "inhibits"),
    targets,
    equal.length > 0 && h("span.soft", `with the same ${listWords(equal)}`),
  );
}

/**
 * @param {string} name
 * @param {boolean} isOutside
 * @param {ApiGroup[]} groups
 */
function intervalBox(name, isOutside, groups) {
  const until = groups.find((group) => group.mutedBy.includes(name))?.mutedUntil;
  return h(
    "div.suppression.muted",
    h("p", h("strong", "Muted", until && [" until ", timeText(until)])),
    h(
      "p.soft",
      isOutside ? "Outside " : "Time interval: ",
      store.has("intervals") ? h("a", { href: "#/routes?tab=intervals" }, name) : name,
    ),
  );
}
