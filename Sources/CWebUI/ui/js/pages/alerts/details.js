// One alert: what is wrong, why it is quiet, who was notified, and what comes next.

import { acknowledge, copyAlertMenu, silenceLink } from "../../actions/alerts.js";
import {
  externalLink,
  linkedText,
  matcherChips,
  pairs,
  timeline,
  timeText,
} from "../../components/content.js";
import { button, icon, iconButton } from "../../components/controls.js";
import { menuButton } from "../../components/dialog.js";
import { labelFilterProps } from "../../components/filter-chips.js";
import { lane, timeScale } from "../../components/lane.js";
import { alertSign } from "../../components/signs.js";
import { alertFacts } from "../../data/alert-facts.js";
import { now } from "../../data/clock.js";
import { lastDay, recentHistory } from "../../data/history.js";
import { address, linkWith, navigate } from "../../data/navigation.js";
import { calendar, settings, severityScale } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { equalMatchers, matcherFromApi, writeMatcher } from "../../filter/matcher.js";
import { withQuery } from "../../model/address.js";
import { memoize } from "../../model/collections.js";
import { currentEpisode, pastEpisodes } from "../../model/episodes.js";
import { comingEvents, condenseEvents, explainGroup, pastEvents } from "../../model/explain.js";
import { groupTitle, orderedLabels } from "../../model/labels.js";
import { describeRecord } from "../../model/records.js";
import { formatDuration } from "../../text/duration.js";
import { joinPresent } from "../../text/words.js";
import { suppressions } from "./suppressions.js";

const querySuffix = memoize((/** @type {URLSearchParams} */ query) => withQuery("", {}, query));

/** @param {string} id */
export const detailsLink = (id) => `#/alert/${id}${querySuffix(address.query)}`;

export const closeDetails = () => navigate(linkWith({}, "/alerts"));

/** @param {string} id */
export function detailsPanel(id) {
  const alert = store.alertsById.get(id);
  const facts = alertFacts.read(id) ?? { groups: [], records: [], rules: [] };
  return h(
    "section.panel",
    { id: "details", tabindex: -1, "aria-label": "Details" },
    h(
      "div.panel-top",
      alert && [
        alertSign(alert),
        h("strong.tone", { class: [alert.state === "firing" && alert.severity.level] }, alert.severity.name),
        h("span.soft", timeText(alert.startsAt, `for ${formatDuration(now() - alert.startsAt)}`)),
      ],
      h(
        "span.end",
        alert && menuButton("Copy", () => copyAlertMenu(alert), { class: "bare" }),
        iconButton("close", "Close", closeDetails),
      ),
    ),
    h("p.bad", alertFacts.error || facts.historyError),
    alert ? knownAlert(alert, facts) : unknownAlert(facts.records),
  );
}

/**
 * @param {string} title
 * @param {Child[]} content
 */
const section = (title, ...content) => h("section", h("h3", title), content);

/**
 * @param {Alert} alert
 * @param {AlertFacts} facts
 */
function knownAlert(alert, facts) {
  const { summary, description, ...others } = alert.annotations;
  const labels = orderedLabels(alert.labels, ["alertname", ...settings.firstLabels]);
  const recent = recentHistory();
  const episodes = [currentEpisode(alert), ...pastEpisodes(facts.records, severityScale)];
  const attempts = facts.records.filter(({ kind }) => kind === "notification").map(describeRecord);
  return [
    h("h2.title", summary?.trim() ? linkedText(summary) : alert.name),
    summary?.trim() &&
      h("p.faint", joinPresent([alert.name, groupTitle(alert.memberships[0]?.labels ?? {}).subtitle])),
    description && h("p.text", linkedText(description)),
    actionButtons(alert),
    suppressions(alert, facts),
    section(
      "Notifications",

      h(
        "div.explanation",
        facts.groups.flatMap((group) => explainGroup(alert, group, calendar)).map((text) => h("p", text)),
      ),
      timeline(pastEvents(alert, facts, now()), comingEvents(alert, facts)),
    ),
    recent &&
      section(
        "Last 24 hours",
        lane(episodes.flatMap(recent.segmentsOf), lastDay(), attempts),
        timeScale(lastDay(), 5),
      ),
    section(
      "Labels",
      pairs(labels.map(([name, value]) => [name, h("button", labelFilterProps(name, value), value)])),
    ),
    Object.keys(others).length > 0 &&
      section("Annotations", pairs(Object.entries(others).map(([name, text]) => [name, linkedText(text)]))),
    section(
      "Receivers",
      alert.memberships.map((membership) => routeLine(alert, membership)),
    ),
    section(
      "Record",
      pairs([
        ["Started", calendar.full(alert.startsAt)],
        ["Last received", timeText(alert.raw.updatedAt)],
        ["Resolves", [timeText(alert.raw.endsAt), " unless sent again"]],
        ["Fingerprint", h("code", alert.id)],
      ]),
    ),
  ];
}

/** @param {Alert} alert */
function actionButtons(alert) {
  const { runbook_url, runbook, dashboard_url, dashboard } = alert.annotations;
  const links = {
    Runbook: runbook_url ?? runbook,
    Dashboard: dashboard_url ?? dashboard,
    Source: alert.raw.generatorURL,
  };
  return h(
    "div.actions",
    store.canAcknowledge &&
      alert.condition === "firing" &&
      button("Acknowledge", () => acknowledge([alert]), { class: "main" }),
    store.canWrite && h("a.button", { href: silenceLink([alert]) }, "Silence"),
    Object.entries(links).map(([label, url]) => externalLink(url, [label, icon("out")], { class: "button" })),
  );
}

/**
 * @param {Alert} alert
 * @param {Membership} membership
 */
function routeLine(alert, { receiver, route }) {
  if (route === undefined) return h("p", receiver);
  const href = withQuery("#/routes", { labels: equalMatchers(alert.labels).map(writeMatcher).join("\n") });
  return h(
    "p.matchers",
    h("a.link", { href }, receiver),
    matcherChips(store.routes[route]?.matchers.map(matcherFromApi) ?? []),
  );
}

/** @param {HistoryRecord[]} records */
function unknownAlert(records) {
  const last = records.find((record) => record.kind === "alert");
  if (!last)
    return [h("h2.title", "Resolved or unknown"), h("p.text", "No alert with this fingerprint is firing.")];
  return [
    h("h2.title", `${last.labels.alertname ?? "The alert"} has resolved`),
    section("History", timeline(condenseEvents(records.map(describeRecord)), [])),
    section("Labels", pairs(Object.entries(last.labels))),
  ];
}
