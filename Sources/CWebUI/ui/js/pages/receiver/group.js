// One group on the page of a receiver.

import {
  acknowledgeButton,
  linkButtons,
  mayReturn,
  noteIfForeign,
  silenceButton,
  silenceResolvedButton,
} from "../../components/alert-buttons.js";
import { ageText, linkedText } from "../../components/content.js";
import { icon } from "../../components/controls.js";
import { escalateButton } from "../../components/escalate-button.js";
import { labelWords, wholeLine } from "../../components/line.js";
import { alertSign, alertsLink, swatch } from "../../components/signs.js";
import { endingText, storySign } from "../../components/story.js";
import { calendar } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { equalMatchers, writeSelector } from "../../filter/matcher.js";
import { unique } from "../../model/collections.js";
import { describePlace, nextEscalation } from "../../model/explain.js";
import { unacknowledged } from "../../model/groups.js";
import { commonLabels, groupTitle } from "../../model/labels.js";
import { labelsAfter, textsOf } from "../../model/lines.js";
import { isManualPage } from "../../model/page-labels.js";
import { isUnsent, recipientIn } from "../../model/sent.js";
import { noLongerSent, unconfirmedOf } from "../../model/unconfirmed.js";
import {
  capitalize,
  formatNumber,
  isolateText,
  joinPresent,
  plural,
  shortenMiddle,
} from "../../text/words.js";
import { detailsLink } from "../alerts/details-link.js";
import { conditionText } from "../alerts/row.js";

const MOST_ENTRIES = 4;
const MAX_COMMENTS = 5;
/** A longer label value loses its middle. Cloud IDs are shorter, and may differ only there. */
const MAX_SENT_VALUE_LENGTH = 300;

/**
 * @param {import("../../model/sent.js").SentGroup} group
 * @param {string} receiver
 * @param {import("../../model/lines.js").LineWriter} lines
 */
export function sentGroupView(group, receiver, lines) {
  const { key, labels, alerts, stories } = group;
  const all = [...alerts, ...stories];
  const [first] = all;
  const { title, subtitle } = groupTitle(
    labels.alertname || all.some(({ name }) => name !== first.name)
      ? labels
      : { ...labels, alertname: first.name },
  );
  const { summary } = textsOf(first);
  const hasSummary =
    all.every((one) => textsOf(one).summary === summary) &&
    !isManualPage(first.labels) &&
    lines.lineOf(first).text !== summary.replace(/\s+/g, " ");
  const isFiring = alerts[0]?.state === "firing";
  const isPressing = alerts[0]?.isUrgent && !alerts[0].isUnconfirmed && !isUnsent(group, receiver);
  const hidden = all.length - MOST_ENTRIES;
  const listed = all.slice(0, MOST_ENTRIES);
  const shared = isManualPage(first.labels) ? labels : { ...labels, ...commonLabels(all) };
  const isLone = all.length === 1;
  // A lone alert shares all its labels, so its line would have none.
  const notOnLines = isLone ? labels : shared;
  /** @param {Alert | Story} alert */
  const lineOf = (alert) => withShortValues(lines.lineOf(alert));
  /** @param {Alert | Story} alert */
  const entry = (alert) =>
    sentEntry(alert, lineOf(alert), { title, notOnLines, hasEnding: alerts.length > 0, isLone });
  return h(
    "section.sent-group",
    { key, class: [isFiring && `edge-${first.severity.level}`, alerts[0]?.isUnconfirmed && "unconfirmed"] },
    h("h2", title),
    h(
      "p.soft",
      h("strong.tone", { class: [isFiring && first.severity.level] }, first.severity.name),
      [alerts.length === 0 && "resolved", subtitle].map((part) => part && ` · ${part}`),
    ),
    hasSummary && h("p.text", summary),
    h("div.entries", listed.map(entry)),
    hidden > 0 &&
      alerts.length > 0 &&
      h(
        "a.link",
        { href: alertsLink(writeSelector(equalMatchers(labels))) },
        `and ${formatNumber(hidden)} more`,
      ),
    hidden > 0 && alerts.length === 0 && h("p.soft", `and ${formatNumber(hidden)} more`),
    h(
      "div.actions.handle",
      acknowledgeButton(alerts, { class: [isPressing && "main"] }),
      escalateButton(alerts, group.state ? [group.state] : []),
      isLone && stories.length > 0
        ? silenceResolvedButton(stories[0])
        : silenceButton(alerts, equalMatchers(labels)),
      linkButtons(first.annotations),
    ),
    noteIfForeign([...alerts, ...stories.filter(mayReturn)]),
    standingList(group, receiver),
    sentLabels(listed.filter((alert) => !isManualPage(alert.labels)).map(lineOf), shared, labels),
  );
}

/**
 * A group lists the resolved alerts of a week, and one silence for all would be too wide. So each has its own button.
 * @param {Alert | Story} alert
 * @param {AlertLine} line
 * @param {{title: string, notOnLines: Labels, hasEnding: boolean, isLone: boolean}} group
 */
function sentEntry(alert, line, { title, notOnLines, hasEnding, isLone }) {
  const isBlank = !line.text && labelsAfter(line, notOnLines).length === 0;
  return h(
    "div.entry",
    { key: alert.id },
    "raw" in alert ? alertSign(alert) : storySign(alert),
    h(
      "a",
      { href: detailsLink(alert.id) },
      (alert.name !== title || isBlank) && h("span.name", alert.name),
      wholeLine(line, notOnLines),
      "raw" in alert && alert.isUnconfirmed && h("span.ending", "unconfirmed: no longer sent"),
      !("raw" in alert) && hasEnding && h("span.ending", endingText(alert)),
    ),
    "raw" in alert
      ? ageText(alert.startsAt)
      : !isLone && silenceResolvedButton(alert, { title: "Silence only this alert" }),
  );
}

/**
 * @param {AlertLine} line
 * @returns {AlertLine}
 */
function withShortValues(line) {
  const labels = line.labels.map((label) => ({
    ...label,
    value: shortenMiddle(label.value, MAX_SENT_VALUE_LENGTH),
  }));
  return { ...line, labels };
}

/**
 * A row with the labels that the alerts share. A row for each alert follows, unless their lines have all other labels.
 * @param {AlertLine[]} lines
 * @param {Labels} shared
 * @param {Labels} inTitle
 */
function sentLabels(lines, shared, inTitle) {
  const common = (lines[0]?.labels ?? []).filter(
    ({ name }) => Object.hasOwn(shared, name) && !Object.hasOwn(inTitle, name),
  );
  const own = lines.map(({ labels }) => labels.filter(({ name }) => !Object.hasOwn(shared, name)));
  const areOnLines = lines.every((line, index) => labelsAfter(line, shared).length === own[index].length);
  const rows = [common, ...(areOnLines ? [] : own)].filter((row) => row.length > 0);
  /** @param {LineLabel} label */
  const pair = (label) => h("span.pair", labelWords(label));
  return (
    rows.length > 0 &&
    h(
      "ul.sent-labels",
      { "aria-label": "Labels" },
      rows.map((row) => h("li", row.map(pair))),
    )
  );
}

/**
 * @param {import("../../model/sent.js").SentGroup} group
 * @param {string} receiver
 */
function standingList(group, receiver) {
  return h(
    "ul.standing",
    standingOf(group, receiver).map(
      ([mark, text, tone]) => text && h("li", { class: [tone === "bad" && "bad"] }, mark, h("span", text)),
    ),
  );
}

/**
 * Who has the group, what the receiver has heard, and what comes next.
 * @param {import("../../model/sent.js").SentGroup} group
 * @param {string} receiver
 * @returns {Child[][]} marks, texts and tones
 */
function standingOf(group, receiver) {
  const { alerts, stories, state, sentAt } = group;
  const unconfirmed = unconfirmedOf(alerts);
  const open = unacknowledged(alerts).filter(({ isUnconfirmed }) => !isUnconfirmed).length;
  const held = alerts.filter(({ condition }) => condition !== "firing");
  const { failed, missed, place } = (state && recipientIn(state, receiver)) ?? {};
  const escalation = open > 0 && nextEscalation([state], calendar);
  const rest = held.some(({ acknowledgement }) => acknowledgement)
    ? `${formatNumber(open)} ${open === 1 ? "is" : "are"} not acknowledged`
    : "Nobody has acknowledged it";
  const ended = {
    from: Math.min(...stories.map(({ from }) => from)),
    to: Math.max(...stories.map(({ to }) => to)),
  };
  const lastMessage = missed
    ? [icon("missed"), `The call at ${calendar.moment(missed.at)} was not answered.`]
    : [icon("done"), ["Last sent ", ageText(sentAt, " ago"), "."]];
  return [
    [icon("done"), alerts.length === 0 && `${endingText(ended)}.`],
    ...unique(stories.map(({ handling }) => handling)).map((text) => [
      icon("acknowledged"),
      alerts.length === 0 && text && `${text}.`,
    ]),
    ...Array.from(Map.groupBy(held, conditionText), ([text, [alert]]) => [
      alert.acknowledgement ? icon("acknowledged") : swatch(alert.state),
      `${capitalize(text)}.`,
    ]).slice(0, 3),
    ...commentRows(alerts.length > 0 ? alerts : stories),
    [
      icon("unconfirmed"),
      unconfirmed.length > 0 &&
        `${plural(unconfirmed.length, "alert is", "alerts are")} unconfirmed. ${noLongerSent(unconfirmed, calendar)}`,
    ],
    [icon("waiting"), store.has("ack") && open > 0 && `${joinPresent([rest, escalation], ". It ")}.`],
    [
      icon("problem"),
      failed && `Failing since ${calendar.moment(failed.since ?? failed.at)}: ${failed.error}`,
      "bad",
    ],
    [icon("waiting"), place && `A message ${describePlace(place, calendar)}.`],
    sentAt && !isUnsent(group, receiver)
      ? lastMessage
      : [icon("minus"), state && !failed && `Not sent so far. It goes to ${state.onCall ?? state.receiver}.`],
  ];
}

/**
 * What people wrote when they acknowledged, the newest first. A later acknowledgement does not hide the comment of an
 * earlier one that still holds.
 * @param {(Alert | Story)[]} alerts
 * @returns {Child[][]} marks and texts
 */
function commentRows(alerts) {
  const written = unique(alerts.flatMap(({ silences }) => silences))
    .filter((silence) => silence.isAcknowledgement && silence.writtenComment)
    .sort((a, b) => b.startsAt - a.startsAt);
  // One press of the button can create several acknowledgements.
  const distinct = Map.groupBy(written, (one) => JSON.stringify([one.raw.createdBy, one.writtenComment]));
  const rows = Array.from(distinct.values(), ([{ raw, writtenComment }]) => [
    h("span.icon"),
    [`${isolateText(raw.createdBy)} wrote: `, h("bdi.ack-note", linkedText(writtenComment))],
  ]);
  const hidden = rows.length - MAX_COMMENTS;
  return [
    ...rows.slice(0, MAX_COMMENTS),
    [h("span.icon"), hidden > 0 && `and ${plural(hidden, "earlier comment")}`],
  ];
}
