// The route tree. During a test the path stands out, and every other route says why it was not taken.

import { matcherChips } from "../../components/content.js";
import { button, icon, searchField } from "../../components/controls.js";
import { swatch, tally } from "../../components/signs.js";
import { address, changeQuery } from "../../data/navigation.js";
import { calendar } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { labelValue, matcherFromApi, writeSelector } from "../../filter/matcher.js";
import { countBy, indexBy, memoize, toggleAll } from "../../model/collections.js";
import { pruneRoutes } from "../../model/routes.js";
import { SECOND, writeDuration } from "../../text/duration.js";
import { listWords, plural } from "../../text/words.js";

/** @typedef {{labels: Labels, result?: ApiRouteTest}} Trial */

const alertsByRoute = memoize((/** @type {Alert[]} */ alerts) =>
  indexBy(alerts, (alert) => alert.raw.routes ?? []),
);

export class RouteTree {
  /** @type {Set<number>} */
  #collapsed = new Set();

  /** @param {Trial} trial */
  view(trial) {
    const text = address.query.get("find")?.toLowerCase() ?? "";
    const onlyUsed = address.query.has("used");
    const root = pruneRoutes(
      store.routes[0],
      ({ id, receiver, recipients = [receiver], matchers }) =>
        (!onlyUsed || alertsByRoute(store.alerts).has(id)) &&
        `${recipients.join(" ")} ${writeSelector(matchers.map(matcherFromApi))}`.toLowerCase().includes(text),
    );
    return h(
      "div.tree",
      h(
        "div.find-bar",
        searchField("Search receivers and matchers"),
        button("Only with alerts", () => changeQuery({ used: onlyUsed ? null : "true" }), {
          "aria-pressed": onlyUsed,
        }),
      ),
      root ? h("ul", this.#branch(root, trial, true)) : h("p.soft", "No route matches."),
    );
  }

  /**
   * @param {ApiRoute} route
   * @param {Trial} trial
   * @param {boolean} parentMatches
   * @returns {Child}
   */
  #branch(route, trial, parentMatches) {
    const step = trial.result?.steps.find((one) => one.route === route.id);
    const isOpen = !this.#collapsed.has(route.id);
    const matches = Boolean(step && step.result !== "failed");
    const unreached = parentMatches ? "not reached: an earlier route took the alert" : "not reached";
    const verdict =
      trial.result &&
      !matches &&
      (step?.matcher ? mismatch(matcherFromApi(step.matcher), trial.labels) : unreached);
    return h(
      "li",
      { key: route.id },
      h(
        "div.route",
        { class: [trial.result && (step?.result ?? "failed")] },
        h(
          "div.matchers",
          route.routes.length > 0 &&
            h(
              "button.fold",
              { "aria-expanded": isOpen, onclick: () => toggleAll(this.#collapsed, [route.id]) },
              icon(isOpen ? "down" : "right", `Routes below ${route.receiver}`),
            ),
          routeTitle(route),
        ),
        h("p.small", verdict || routeSettings(route)),
        !verdict && escalationSteps(route),
        h("div.counts", tally(alertsByRoute(store.alerts).get(route.id) ?? []), groupCount(route)),
      ),
      isOpen &&
        route.routes.length > 0 &&
        h(
          "ul",
          route.routes.map((child) => this.#branch(child, trial, matches)),
        ),
    );
  }
}

const groupCounts = memoize((/** @type {Alert[]} */ alerts) => {
  const groups = new Map(
    alerts
      .flatMap((alert) => alert.memberships)
      .map(({ route, labels }) => [JSON.stringify([route, labels]), route]),
  );
  return countBy([...groups.values()], (route) => route);
});

/** @param {ApiRoute} route */
function groupCount({ id }) {
  const count = groupCounts(store.alerts).get(id);
  return count && h("span.small.faint", plural(count, "group"));
}

/** @param {{mutedBy: string[], mutedUntil?: string}} route */
export function mutedNote({ mutedBy, mutedUntil }) {
  return (
    mutedBy.length > 0 &&
    h(
      "span.reason.small",
      swatch("muted"),
      mutedUntil ? `muted until ${calendar.moment(mutedUntil)}` : "muted",
    )
  );
}

/** @param {ApiRoute} route */
function routeTitle(route) {
  return [
    route.matchers.length ? matcherChips(route.matchers.map(matcherFromApi)) : h("span.soft", "all alerts"),
    h("span.faint", "→"),
    h("strong", route.receiver),
    route.continue && h("span.soft.small", "continues"),
    mutedNote(route),
  ];
}

/**
 * What a route sets itself stands out from what it inherits.
 * @param {ApiRoute} route
 */
function routeSettings(route) {
  /** @param {number} seconds */
  const time = (seconds) => writeDuration(seconds * SECOND);
  const phrases = {
    groupBy: route.groupBy.length
      ? `by ${route.groupBy.join(", ").replace("...", "all labels")}`
      : "one group",
    groupWait: `waits ${time(route.groupWait)}`,
    groupInterval: `updates every ${time(route.groupInterval)}`,
    repeatInterval: `repeats every ${time(route.repeatInterval)}`,
    mute: route.muteTimeIntervals.length > 0 && `not during ${listWords(route.muteTimeIntervals)}`,
    active: route.activeTimeIntervals.length > 0 && `only during ${listWords(route.activeTimeIntervals)}`,
  };
  return Object.entries(phrases).map(
    ([name, phrase], index) =>
      phrase && [
        index > 0 && " · ",
        route.inherited.includes(name) ? h("span.faint", { title: "Inherited" }, phrase) : h("b", phrase),
      ],
  );
}

/** @param {ApiRoute} route */
function escalationSteps({ escalate }) {
  return (
    escalate &&
    h(
      "ol.steps.small",
      escalate.map((step) =>
        h(
          "li",
          icon("waiting"),
          h(
            "span",
            "Escalates to ",
            h("b", step.receiver),
            ` after ${writeDuration(step.after * SECOND)} `,
            step.if === "failed" ? "of failures" : "unless acknowledged",
          ),
        ),
      ),
    )
  );
}

/**
 * @param {Matcher} matcher
 * @param {Labels} labels
 */
function mismatch({ name, operator, value }, labels) {
  const reason =
    { "=": `not ${value}`, "=~": `which does not match ${value}` }[operator] ?? "which is excluded";
  return [`${name} is `, h("b", labelValue(labels, name) || "missing"), `, ${reason}`];
}
