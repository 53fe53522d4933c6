// Problems that concern every page: no connection, failing integrations, a broken node, a missing watchdog.

import { icon, textButton } from "../components/controls.js";
import { now } from "../data/clock.js";
import { connection } from "../data/connection.js";
import { address, isInForeignFrame, serverUrl } from "../data/navigation.js";
import { calendar, settings } from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { escapeRegex } from "../filter/regex.js";
import { withQuery } from "../model/address.js";
import { formatDuration } from "../text/duration.js";
import { capitalize, plural } from "../text/words.js";
import { sessionBanner } from "./session.js";

const MOST_FAILURES = 2;

/** @param {boolean} onlyOutage */
export function banners(onlyOutage) {
  const { outage } = connection;
  return h(
    "aside",
    { "aria-label": "Problems" },
    store.has("shadow") && shadowBanner(),
    isInForeignFrame && (store.canWrite || store.canPage) && foreignFrameBanner(),
    outage
      ? outageBanner(outage)
      : [sessionBanner(), !onlyOutage && [failureBanners(), nodeBanners(), watchdogBanner()]],
  );
}

function shadowBanner() {
  return h(
    "div.banner.notice.shadow",
    icon("info"),
    h("strong", h("a", { href: "#/shadow" }, "This server is a shadow and sends nothing")),
    h("span.not-phone", "What it shows as notified was only pretended."),
    address.page !== "shadow" && h("a.link.not-phone", { href: "#/shadow" }, "Compare with the cluster"),
  );
}

function foreignFrameBanner() {
  return h(
    "div.banner.notice",
    icon("info"),
    h("strong", "Changes are not possible inside another site"),
    h("a.link", { href: serverUrl + location.hash, target: "_blank" }, "Open in a new tab"),
  );
}

/** @param {{error: string, needsSignIn: boolean, retryAt: number}} outage */
function outageBanner({ error, needsSignIn, retryAt }) {
  return h(
    "div.banner.outage",
    icon("problem"),
    h("strong", { role: "alert" }, error),
    h(
      "span",
      store.isLoaded && `Showing data from ${calendar.moment(connection.updatedAt)}. `,
      connection.mode !== "off" && `Next attempt in ${formatDuration(retryAt - now())}.`,
    ),
    needsSignIn
      ? textButton("Sign in", () => location.reload())
      : textButton("Retry now", () => connection.refresh()),
  );
}

function failureBanners() {
  const more = store.failures.length - MOST_FAILURES;
  return [
    store.failures
      .slice(0, MOST_FAILURES)
      .map(({ receiver, name, since, at, error, groups }) =>
        h(
          "div.banner",
          icon("problem"),
          h(
            "strong",
            h(
              "a",
              { href: withQuery("#/alerts", { receiver: escapeRegex(receiver) }) },
              groups === 0
                ? `${receiver} failed on this node at ${calendar.moment(at)}; a peer delivered`
                : `${receiver} failing since ${calendar.moment(since)}`,
            ),
          ),
          h("span.cut-off.not-phone", { title: error }, `${name}: ${error}`),
        ),
      ),
    more > 0 &&
      h(
        "div.banner",
        icon("problem"),
        h("a", { href: "#/status" }, `and ${plural(more, "more integration")}`),
      ),
  ];
}

/** The status page lists these problems itself. */
function nodeBanners() {
  if (!store.server.health || address.page === "status") return [];
  const { lostPeers = [], clusterWarnings: warnings, storageFailure } = store.server.health;
  return [
    storageFailure &&
      statusBanner("The disk cannot be written", `A restart would lose recent changes: ${storageFailure}`),
    lostPeers.length > 0 &&
      statusBanner(
        `${plural(lostPeers.length, "peer is", "peers are")} lost`,
        "Silences and notifications are not shared with a lost peer.",
      ),
    warnings.length > 0 &&
      statusBanner(`The cluster has ${plural(warnings.length, "warning")}`, capitalize(warnings[0])),
  ];
}

/**
 * @param {string} title
 * @param {string} detail
 */
function statusBanner(title, detail) {
  return h(
    "div.banner",
    icon("problem"),
    h("strong", h("a", { href: "#/status" }, title)),
    h("span.cut-off.not-phone", { title: detail }, detail),
  );
}

function watchdogBanner() {
  return (
    store.isLoaded &&
    settings.watchdog &&
    !store.watchdog &&
    h(
      "div.banner",
      icon("problem"),
      h("strong", `${settings.watchdog} is not firing`),
      h("span", "Alerts may not be reaching this server."),
    )
  );
}
