// One alert: what is wrong, why it is quiet, who was notified, and what comes next.

import { copyAlertMenu, restOfGroup } from "../../actions/alerts.js";
import { pageAboutAlert } from "../../actions/pages.js";
import {
  acknowledgeButton,
  linkButtons,
  listPrefill,
  mayReturn,
  noteIfForeign,
  silenceButton,
  silenceResolvedButton,
} from "../../components/alert-buttons.js";
import { linkedText, matcherChips, pairs, timeline, timeText } from "../../components/content.js";
import { button, iconButton } from "../../components/controls.js";
import { menuButton } from "../../components/dialog.js";
import { escalateButton } from "../../components/escalate-button.js";
import { labelFilterProps } from "../../components/filter-chips.js";
import { lane, timeScale } from "../../components/lane.js";
import { labelWords } from "../../components/line.js";
import { followPage } from "../../components/page-status.js";
import { resolveButton } from "../../components/resolve.js";
import { alertSign } from "../../components/signs.js";
import { endingText, storySign } from "../../components/story.js";
import { alertFacts } from "../../data/alert-facts.js";
import { now } from "../../data/clock.js";
import { lastDay, recentHistory } from "../../data/history.js";
import { linkWith, navigate } from "../../data/navigation.js";
import { calendar, settings, severityScale } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { equalMatchers, matcherFromApi, writeMatcher } from "../../filter/matcher.js";
import { withQuery } from "../../model/address.js";
import { currentEpisode, pastEpisodes } from "../../model/episodes.js";
import { comingEvents, explainGroup, pastEvents } from "../../model/explain.js";
import { leadingGroup, membersOf, unacknowledged } from "../../model/groups.js";
import { groupTitle, orderedLabels } from "../../model/labels.js";
import { textsOf } from "../../model/lines.js";
import { isManualPage, PAGE_ID_LABEL, withoutBorrowed } from "../../model/page-labels.js";
import { describeRecord } from "../../model/records.js";
import { storiesOf } from "../../model/story.js";
import { formatDuration } from "../../text/duration.js";
import { joinPresent } from "../../text/words.js";
import { acknowledgeWithComment, commentField } from "./ack-comment.js";
import { suppressions } from "./suppressions.js";

const MOST_EARLIER = 5;

export const closeDetails = () => navigate(linkWith({}, "/alerts"));

/**
 * What the details show of a resolved alert, the latest first.
 * @param {string} id
 */
export const resolvedStories = (id) =>
  store.alertsById.has(id) ? [] : storiesOf(id, alertFacts.read(id)?.records ?? [], severityScale);

/** @param {string} id */
export function detailsPanel(id) {
  const alert = store.alertsById.get(id);
  const facts = alertFacts.read(id) ?? { groups: [], records: [], rules: [] };
  const stories = resolvedStories(id);
  const [story] = stories;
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
      story && [
        storySign(story),
        h("strong", story.severity.name),
        h("span.soft", story.annotations.amserver_ended ?? "resolved"),
      ],
      h(
        "span.end",
        (alert || story) && menuButton("Copy", () => copyAlertMenu(alert ?? story), { class: "bare" }),
        iconButton("close", "Close", closeDetails),
      ),
    ),
    h("p.bad", alertFacts.error || facts.historyError),
    alert
      ? aboutAlert(alert, groupTitle(alert.memberships[0]?.labels ?? {}).subtitle)
      : story && aboutAlert(story),
    // It stands outside both kinds of details, so that it survives when the alert resolves.
    commentField(id, alert ? membersToAcknowledge(alert) : []),
    alert ? knownAlert(alert, facts) : resolvedAlert(stories, facts),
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
  const recent = recentHistory();
  const episodes = [currentEpisode(alert), ...pastEpisodes(facts.records, severityScale)];
  const attempts = facts.records.filter(({ kind }) => kind === "notification").map(describeRecord);
  const openIn = (/** @type {ApiGroup} */ group) =>
    unacknowledged(membersOf(store.alerts, group)).filter((other) => other !== alert).length;
  const rest = alert.condition !== "firing" && restOfGroup([alert]);
  return [
    actionButtons(alert, facts),
    rest && h("p.outcome", rest),
    suppressions(alert, facts),
    section("Labels", labelChips(alert)),
    section(
      "Notifications",
      h(
        "div.explanation",
        facts.groups
          .flatMap((group) => explainGroup(alert, group, calendar, openIn(group), store.routes))
          .map((text) => h("p", text)),
      ),
      cutNote(facts),
      timeline(pastEvents(alert, facts, now()), comingEvents(alert, facts, openIn)),
    ),
    recent &&
      section(
        "Last 24 hours",
        lane(episodes.flatMap(recent.segmentsOf), lastDay(), attempts),
        timeScale(lastDay(), 5),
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
        alert.isUnconfirmed
          ? ["Expired", timeText(alert.raw.endsAt)]
          : [
              "Resolves",
              [
                timeText(alert.raw.endsAt),
                isManualPage(alert.labels) ? " at the latest" : " unless sent again",
              ],
            ],
        ["Fingerprint", h("code", alert.id)],
      ]),
    ),
  ];
}

/**
 * @param {Alert | Story} alert
 * @param {string} [place]
 */
function aboutAlert(alert, place) {
  const { summary, detail } = textsOf(alert);
  return [
    h("h2.title", summary ? linkedText(summary) : alert.name),
    h("p.faint", joinPresent([summary && alert.name, place])),
    detail && h("p.text", linkedText(detail)),
  ];
}

/**
 * The telling labels first.
 * @param {Described} alert
 */
function labelChips(alert) {
  const telling = store.lines.lineOf(alert).labels.map(({ name }) => name);
  return h(
    "div.matchers.label-chips",
    orderedLabels(withoutBorrowed(alert.labels), [...settings.firstLabels, ...telling]).map(([name, value]) =>
      h("button.chip", labelFilterProps(name, value), h("span.pair", labelWords({ name, value }))),
    ),
  );
}

/** @param {AlertFacts} facts */
const cutNote = ({ isCut }) =>
  isCut && h("p.small.faint.cut-note", "Earlier attempts are only in the history.");

/**
 * People are paged for the group, so that is what the main button takes.
 * @param {Alert} alert
 */
function membersToAcknowledge(alert) {
  const group = leadingGroup(alert, store.routes);
  const isOwn = store.permission.own([alert]).length > 0;
  return isOwn && group && alert.state === "firing" ? membersOf(store.alerts, group) : [alert];
}

/**
 * @param {Alert} alert
 * @param {AlertFacts} facts
 */
function actionButtons(alert, facts) {
  const isOwn = store.permission.own([alert]).length > 0;
  const members = membersToAcknowledge(alert);
  const hasOthers = store.permission
    .own(members)
    .some((other) => other !== alert && other.state === "firing");
  const host =
    isOwn &&
    !isManualPage(alert.labels) &&
    store
      .prefill()
      .choices(alert, [])
      .find(({ id }) => id === "host");
  const pageId = alert.labels[PAGE_ID_LABEL];
  return [
    h(
      "div.actions.handle",
      acknowledgeButton(
        members,
        { class: [!members.every(({ isUnconfirmed }) => isUnconfirmed) && "main"] },
        acknowledgeWithComment,
      ),
      store.canAcknowledge &&
        hasOthers &&
        button("Only this one", () => acknowledgeWithComment([alert]), {
          title: "Acknowledge only this alert (a)",
          disabled: alert.condition !== "firing",
        }),
      escalateButton([alert], facts.groups),
      silenceButton([alert]),
      host &&
        button(host.label.replace("This", "Silence"), () => navigate(listPrefill().choiceLink(host, alert))),
      (facts.isResolvable || alert.isUnconfirmed) && resolveButton(alert),
      store.canPage && pageId && button("Show delivery", () => followPage(pageId)),
      store.canPage && button("Page another team", () => pageAboutAlert(alert)),
      linkButtons(alert.annotations, alert.raw.generatorURL),
    ),
    noteIfForeign(members),
  ];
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
    !isManualPage(alert.labels) && matcherChips(store.routes[route]?.matchers.map(matcherFromApi) ?? []),
  );
}

/**
 * @param {Story[]} stories
 * @param {AlertFacts} facts
 */
function resolvedAlert([story, ...earlier], facts) {
  if (!story)
    return [h("h2.title", "Resolved or unknown"), h("p.text", "No alert with this fingerprint is firing.")];
  const ending = (/** @type {Story} */ one) => `${joinPresent([endingText(one), one.handling], ". ")}.`;
  return [
    h("p.outcome", ending(story)),
    h("div.actions.handle", silenceResolvedButton(story), linkButtons(story.annotations)),
    mayReturn(story) && noteIfForeign([story]),
    section("What happened", cutNote(facts), timeline(story.events)),
    section("Labels", labelChips(story)),
    earlier.length > 0 &&
      section(
        "Earlier",
        earlier
          .slice(0, MOST_EARLIER)
          .map((one) => h("div.earlier", h("p.soft", ending(one)), timeline(one.events))),
        earlier.length > MOST_EARLIER &&
          h(
            "a.link",
            { href: `#/history?range=7d&filter=@fingerprint=${story.id}` },
            "Show all in the history",
          ),
      ),
  ];
}
