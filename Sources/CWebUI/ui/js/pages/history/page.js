// The history: what fired, who was notified and what changed, as lanes or as a table.

import { emptyState, pageHead } from "../../components/content.js";
import { choice, iconButton } from "../../components/controls.js";
import { FilterBox } from "../../components/filter-box.js";
import { filterTerms } from "../../components/filter-chips.js";
import { now } from "../../data/clock.js";
import { fetchRecords, MOST_RECORDS } from "../../data/history.js";
import { address, changeQuery, chosenInQuery, linkWith } from "../../data/navigation.js";
import { calendar, severityScale } from "../../data/preferences.js";
import { Query } from "../../data/query.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { writeMatcher } from "../../filter/matcher.js";
import { Alert } from "../../model/alert.js";
import { countBy, memoize, unique } from "../../model/collections.js";
import { currentEpisode, pastEpisodes } from "../../model/episodes.js";
import { filterableRecords } from "../../model/records.js";
import { isoTime } from "../../text/calendar.js";
import { MINUTE, SECOND } from "../../text/duration.js";
import { plural } from "../../text/words.js";
import { HistoryLanes, laneLegend } from "./lanes.js";
import { HistoryTable } from "./table.js";
import { TimeRange } from "./time-range.js";

const RANGES = { "1h": "1 h", "6h": "6 h", "24h": "24 h", "7d": "7 d" };
const LAYOUTS = { groups: "Groups", names: "Names", table: "Table" };

/** @implements {Page} */
export class HistoryPage {
  title = "History";
  /** @type {FilterBox<Filterable>} */
  #filter = new FilterBox("Filter: team=db, @receiver=… or any word");
  #range = new TimeRange();
  #query = new Query(fetchHistory, 5 * SECOND);
  #entries = memoize(entriesOf);
  #split = memoize(splitEntries);
  #lanes = new HistoryLanes(this.#range);
  #table = new HistoryTable();

  /** @type {Shortcuts} */
  shortcuts = {
    "+": () => this.#range.zoom(0.5),
    "-": () => this.#range.zoom(2),
    ArrowLeft: () => this.#range.pan(-0.25),
    ArrowRight: () => this.#range.pan(0.25),
  };

  view() {
    if (!store.has("history")) return pageHead("This server keeps no history");
    const { period } = this.#range;
    const layout = chosenInQuery("view", LAYOUTS);
    const answer = this.#query.read(historyRequest(period)) ?? this.#query.latest;
    if (!answer) return pageHead("History", this.#query.error || "Loading…");
    const entries = this.#entries(answer.records, store.alerts);
    const shown = this.#split(this.#filter.apply(entries));
    const content =
      layout === "table"
        ? this.#table.view(shown.records, period)
        : this.#lanes.view(shown, answer.records, layout);
    const nothing = () =>
      this.#filter.terms.length
        ? this.#filter.nothingFound(entries, "events")
        : emptyState("Nothing happened in this period", null);
    return [
      pageHead(
        heading(shown, period),
        [
          notificationCounts(shown.records, period),
          answer.isCut && " There are more records than are shown: narrow the period or filter by a label. ",
          answer.isDamaged && " The history is damaged, so records may be missing. ",
          this.#query.error,
        ],
        this.#rangeControls(),
      ),
      h(
        "div.find-bar",
        this.#filter.view(entries),
        choice("Layout", LAYOUTS, layout, (view) => changeQuery({ view })),
      ),
      h("div.split", content || nothing()),
      layout !== "table" && laneLegend(),
    ];
  }

  #rangeControls() {
    const range = this.#range;
    const evening = calendar.dayAt(now(), calendar.dayAt(now(), 0, 18) < now() ? 0 : -1, 18);
    return [
      h(
        "a.button",
        { href: linkWith({ start: isoTime(evening), end: null, range: null }) },
        `Since ${calendar.clock(evening)}`,
      ),
      choice(
        "Period",
        RANGES,
        address.query.has("start") ? "" : (address.query.get("range") ?? "24h"),
        (value) => changeQuery({ range: value, start: null, end: null }),
      ),
      h(
        "div",
        iconButton("left", "Earlier", () => range.pan(-0.25)),
        iconButton("minus", "Zoom out", () => range.zoom(2)),
        iconButton("plus", "Zoom in", () => range.zoom(0.5)),
        iconButton("right", "Later", () => range.pan(0.25)),
      ),
    ];
  }
}

/**
 * Rounded outwards, so that small movements need no request.
 * @param {Period} period
 */
function historyRequest({ from, to }) {
  const step = 15 * MINUTE;
  return {
    start: isoTime(Math.floor(from / step) * step),
    end: to < now() ? isoTime(Math.ceil(to / step) * step) : null,
    filter: filterTerms()
      .on.filter(({ kind }) => kind === "label")
      .map(writeMatcher),
  };
}

/**
 * Asks for each kind by itself, so that one failing receiver cannot push out the alerts.
 * @param {ReturnType<typeof historyRequest>} request
 */
async function fetchHistory({ start, end, filter }) {
  let isDamaged = false;
  /** @param {QueryValues} query */
  const fetchKind = (query) =>
    fetchRecords(query, MOST_RECORDS, () => {
      isDamaged = true;
    });
  const lists = await Promise.all([
    // Without an end: an alert that resolved later may have fired in the period.
    fetchKind({ kind: "alert", start, filter }),
    fetchKind({ kind: "notification", start, end, filter, maxAlerts: filter.length ? 100 : 10 }),
    fetchKind({ kind: "silence,config,member", start }),
  ]);
  return { records: lists.flat(), isDamaged, isCut: lists.some((list) => list.length === MOST_RECORDS) };
}

/**
 * What the filter applies to: the alerts that still fire, and the records.
 * @param {HistoryRecord[]} records
 * @param {Alert[]} alerts
 */
function entriesOf(records, alerts) {
  return [...alerts, ...recordEntries(records, severityScale)];
}

const recordEntries = memoize(filterableRecords);

/** @param {(Filterable & {record?: HistoryRecord})[]} entries */
function splitEntries(entries) {
  const records = unique(entries.flatMap(({ record }) => record ?? []));
  const current = entries.filter((entry) => entry instanceof Alert).map(currentEpisode);
  return { records, episodes: [...current, ...pastEpisodes(records, severityScale)] };
}

/**
 * @param {{episodes: Episode[]}} shown
 * @param {Period} period
 */
function heading({ episodes }, { from, to }) {
  const count = plural(
    episodes.filter((episode) => episode.from >= from && episode.from <= to).length,
    "new alert",
  );
  return to < now()
    ? `${count} from ${calendar.moment(from)} to ${calendar.moment(to)}`
    : `${count} since ${calendar.moment(from)}`;
}

/**
 * @param {HistoryRecord[]} records
 * @param {Period} period
 */
function notificationCounts(records, period) {
  const [start, end] = [period.from, period.to].map(isoTime);
  const counts = countBy(
    records,
    (record) =>
      record.kind === "notification" && record.time >= start && record.time <= end && record.outcome,
  );
  return `${plural(counts.get("delivered") ?? 0, "notification")} sent, ${plural(counts.get("failed") ?? 0, "attempt")} failed.`;
}
