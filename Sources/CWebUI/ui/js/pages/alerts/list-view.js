// Draws the list of alerts, as groups or as a table.

import { lane } from "../../components/lane.js";
import { tally } from "../../components/signs.js";
import { now } from "../../data/clock.js";
import { lastDay, recentHistory } from "../../data/history.js";
import { address } from "../../data/navigation.js";
import { calendar, settings } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { isNarrow } from "../../dom/layout.js";
import { clamp, Memo } from "../../model/collections.js";
import { currentEpisode } from "../../model/episodes.js";
import { groupTitle, labelsKey, labelsText, pickLabels } from "../../model/labels.js";
import { MINUTE } from "../../text/duration.js";
import { formatNumber, joinPresent, plural } from "../../text/words.js";
import { notifiedList, notifiedPhrase } from "./notified.js";
import { alertRow, cursorProps, shownLabels } from "./row.js";
import { groupHeadings, tableHeadings } from "./toolbar.js";

/** @param {AlertList} list */
export function alertListView(list) {
  const { row, padding, heading } = list.sizes;
  const hasExtras = !list.isTable && !address.id && !isNarrow();
  const columns = settings.columns.map(() => "minmax(0, 3fr)").join(" ");
  return h(
    "div",
    {
      class: [list.isTable ? "table" : "groups", hasExtras && "extras", store.has("history") && "with-lanes"],
      style: {
        "--row": `${row}px`,
        "--padding": `${padding}px`,
        "--heading": `${heading}px`,
        "--label-columns": columns,
      },
    },
    list.isTable ? tableHeadings() : groupHeadings(list, hasExtras),
    h(
      "div.news",
      { "aria-live": "polite" },
      list.news && h("button", { onclick: () => list.showNews() }, `${list.news}: show`),
    ),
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
            list.rowCount(group) > 5 && "tall",
          ],
        },
        groupHeader(list, group),
        h("div", rowsView(list, group, visible), restButton(list, group)),
        hasExtras && [store.has("history") && groupLane(group), notifiedList(group)],
      );
    }),
    h("p.position", { "aria-live": "polite" }, cursorPosition(list)),
  );
}

/**
 * @param {AlertList} list
 * @param {Group} group
 * @param {Period} visible
 */
function rowsView(list, group, visible) {
  const { row } = list.sizes;
  const count = list.rowCount(group);
  const [first, end] = [Math.floor(visible.from / row), Math.ceil(visible.to / row)].map((index) =>
    clamp(index, 0, count),
  );
  return (
    count > 0 &&
    h(
      "div",
      { role: "list", style: { "padding-top": `${first * row}px`, height: `${count * row}px` } },
      group.alerts.slice(first, end).map((alert, index) => alertRow(list, group, alert, first + index)),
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
  const shared = shownLabels(group.common, group.labels).map(([, value]) => value);
  return h(
    "h2",
    h(
      "button",
      {
        tabindex: -1,
        "aria-expanded": isOpen,
        title: labelsText(group.common),
        onclick: () => list.fold(group, isOpen),
      },
      h("b.cut-off", title),
      h("span.cut-off", joinPresent([subtitle, count, ...shared])),
    ),
    isNarrow() && notifiedPhrase(group),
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
  const place = `${formatNumber(before + cursorGroup.alerts.indexOf(cursor) + 1)} of ${formatNumber(alerts.length)}`;
  return `${place}, ${cursor.severity.name} since ${calendar.full(cursor.startsAt)}`;
}
