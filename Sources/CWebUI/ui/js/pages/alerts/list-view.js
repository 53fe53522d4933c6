// Draws the list of alerts, as groups or as a table.

import { acknowledgeButton, silenceButton } from "../../components/alert-buttons.js";
import { lane } from "../../components/lane.js";
import { severityWord } from "../../components/line.js";
import { severitySign, tally } from "../../components/signs.js";
import { now } from "../../data/clock.js";
import { lastDay, recentHistory } from "../../data/history.js";
import { address } from "../../data/navigation.js";
import { calendar, settings, severityScale } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { isNarrow, isPhone, widestName } from "../../dom/layout.js";
import { clamp, Memo, memoize } from "../../model/collections.js";
import { currentEpisode } from "../../model/episodes.js";
import { groupTitle, labelsKey, labelsText, pickLabels } from "../../model/labels.js";
import { isManualPage } from "../../model/page-labels.js";
import { groupingMatchers } from "../../model/silence-scope.js";
import { unconfirmedShare } from "../../model/unconfirmed.js";
import { MINUTE } from "../../text/duration.js";
import { formatNumber, joinPresent, plural } from "../../text/words.js";
import { ackLine } from "./ack-line.js";
import { labelLine } from "./label-line.js";
import { notifiedList, notifiedPhrase } from "./notified.js";
import { alertRow, cursorProps } from "./row.js";
import { groupHeadings, tableHeadings } from "./toolbar.js";

const nameWidth = memoize((/** @type {Alert[]} */ alerts) => widestName(alerts.map(({ name }) => name)));

/** @param {AlertList} list */
export function alertListView(list) {
  const { row, padding, heading, footer, labels } = list.sizes;
  const hasExtras = !list.isTable && !address.id && !isNarrow();
  const columns = settings.columns.map(() => "minmax(0, 6.5rem)").join(" ");
  return h(
    "div",
    {
      class: [list.isTable ? "table" : "groups", hasExtras && "extras", store.has("history") && "with-lanes"],
      style: {
        "--row": `${row}px`,
        "--padding": `${padding}px`,
        "--heading": `${heading}px`,
        "--footer": `${footer}px`,
        "--label-line": `${labels}px`,
        "--label-columns": columns,
        "--name-column": list.isTable ? `clamp(9rem, ${nameWidth(list.alerts)}px, 32cqw)` : undefined,
      },
      onpointerup: () => list.hold(),
    },
    list.isTable ? tableHeadings() : groupHeadings(list, hasExtras),
    h("div.news", { "aria-live": "polite" }, newsButton(list)),
    list.groups.view((group, props, visible) => {
      if (list.isTable) return h("div", { ...props, key: group.key }, rowsView(list, group, visible));
      const { worst } = group;
      return h(
        "div.group",
        {
          ...props,
          key: group.key,
          class: [
            worst.state === "firing" && `edge-${worst.severity.level}`,
            worst.isUnconfirmed && "unconfirmed",
            list.rowCount(group) > 5 && "tall",
            list.rowHeight(group, row) < row && "lone",
          ],
        },
        h("div.members", groupHeader(list, group), rowsView(list, group, visible), restButton(list, group)),
        hasExtras && [store.has("history") && groupLane(group), notifiedList(group)],
        linesBelow(list, group),
        footer > 0 && h("div.group-foot", notifiedPhrase(group), groupButtons(group)),
      );
    }),
    h("p.position", { "aria-live": "polite" }, cursorPosition(list)),
  );
}

/**
 * @param {AlertList} list
 * @param {Group} group
 */
function linesBelow(list, group) {
  const lines = [labelLine(list, group), ackLine(list, group)];
  return lines.some(Boolean) && h("div.lines-below", lines);
}

/** @param {AlertList} list */
function newsButton(list) {
  const { text, worst } = list.news ?? {};
  return (
    text &&
    h(
      "button",
      { class: [worst?.isUrgent && "urgent"], onclick: () => list.showNews() },
      worst && severitySign(worst.severity),
      `${text}: show`,
    )
  );
}

/**
 * @param {AlertList} list
 * @param {Group} group
 * @param {Period} visible
 */
function rowsView(list, group, visible) {
  const row = list.rowHeight(group);
  const count = list.rowCount(group);
  const [first, end] = [Math.floor(visible.from / row), Math.ceil(visible.to / row)].map((index) =>
    clamp(index, 0, count),
  );
  const hasAckLine = Boolean(list.lineAcknowledgement(group));
  return (
    count > 0 &&
    h(
      "div",
      { role: "list", style: { "padding-top": `${first * row}px`, height: `${count * row}px` } },
      group.alerts
        .slice(first, end)
        .map((alert, index) => alertRow(list, group, alert, first + index, hasAckLine)),
    )
  );
}

/**
 * @param {AlertList} list
 * @param {Group} group
 */
function groupHeader(list, group) {
  const { title, subtitle } = groupTitle(group.labels);
  const isOpen = list.rowCount(group) > 0;
  const count = group.alerts.length > 1 && plural(group.alerts.length, "alert");
  // A lone alert's row says it.
  const unconfirmed = (count || !isOpen) && unconfirmedShare(group.alerts);
  return h(
    "div.group-head",
    h(
      "h2",
      h(
        "button",
        {
          tabindex: -1,
          "aria-expanded": isOpen,
          title: labelsText(group.labels),
          onclick: () => list.fold(group, isOpen),
        },
        h("b.cut-off", title),
        group.severity && severityWord(group.severity),
        h("span.cut-off", joinPresent([subtitle, !isPhone() && count, unconfirmed])),
      ),
    ),
    !isPhone() && [isNarrow() && notifiedPhrase(group), groupButtons(group)],
  );
}

/**
 * The keyboard has `A` and `X` for them, so the list stays one stop for Tab.
 * @param {Group} group
 */
function groupButtons({ alerts, worst, labels, groupBy }) {
  if (severityScale.isRoutine(worst.labels) || worst.state === "resolved") return null;
  const firing = alerts.filter(({ state }) => state !== "resolved");
  return h(
    "div.group-buttons",
    acknowledgeButton(firing, {
      tabindex: -1,
      class: [(!worst.isUrgent || worst.isUnconfirmed) && "bare", isManualPage(worst.labels) && "of-page"],
    }),
    silenceButton(firing, groupingMatchers(labels, groupBy ?? []), { tabindex: -1, class: "bare" }),
  );
}

/**
 * Stands for the alerts of a group that have no row.
 * @param {AlertList} list
 * @param {Group} group
 */
function restButton(list, group) {
  const count = list.rowCount(group);
  const rest = group.alerts.length - count;
  const focus = count ? { tabindex: -1 } : cursorProps(list, group.alerts[0]);
  return (
    rest > 0 &&
    h(
      "button.more",
      { ...focus, onclick: () => list.fold(group, false) },
      h("span.link", count ? `and ${formatNumber(rest)} more` : `Show ${plural(rest, "alert")}`),
      tally(group.alerts.slice(count)),
    )
  );
}

/**
 * A lane looks at every alert of its group, which is too much for each frame of scrolling.
 * @type {WeakMap<Group, Memo<Child>>}
 */
const drawnLanes = new WeakMap();

/** @param {Group} group */
function groupLane(group) {
  const memo = drawnLanes.get(group) ?? new Memo();
  drawnLanes.set(group, memo);
  return memo.get([recentHistory(), store.alerts, Math.floor(now() / MINUTE)], () => drawLane(group));
}

/** @param {Group} group */
function drawLane(group) {
  const recent = recentHistory();
  if (!recent) return lane([], lastDay());
  const { groupBy, key } = group;
  const past = groupBy
    ? recent.episodes.filter(({ labels }) => JSON.stringify(pickLabels(labels, groupBy)) === key)
    : recent.byGroup.get(labelsKey(group.labels));
  return lane([...(past ?? []), ...group.alerts.map(currentEpisode)].flatMap(recent.segmentsOf), lastDay());
}

/** @param {AlertList} list */
function cursorPosition({ cursor, cursorGroup, groups, alerts }) {
  if (!cursor || !cursorGroup) return "";
  const before = groups.items
    .slice(0, groups.items.indexOf(cursorGroup))
    .reduce((sum, group) => sum + group.alerts.length, 0);
  const place = [before + cursorGroup.alerts.indexOf(cursor) + 1, alerts.length]
    .map(formatNumber)
    .join(" of ");
  return `${place}, ${cursor.severity.name} since ${calendar.full(cursor.startsAt)}`;
}
