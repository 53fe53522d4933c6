// The history: what fired, who was notified and what changed, as lanes, as a table or in figures.

import { emptyState, pageHead } from "../../components/content.js";
import { button, choice, iconButton } from "../../components/controls.js";
import { dateField } from "../../components/date-field.js";
import { FilterBox } from "../../components/filter-box.js";
import { filterTerms } from "../../components/filter-chips.js";
import { now } from "../../data/clock.js";
import { fetchRecords, fetchShiftsDuring, MOST_RECORDS } from "../../data/history.js";
import { API_OWN, getJson } from "../../data/http.js";
import { address, changeQuery, chosenInQuery, linkWith } from "../../data/navigation.js";
import { calendar, severityScale } from "../../data/preferences.js";
import { Query } from "../../data/query.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { writeMatcher } from "../../filter/matcher.js";
import { Alert } from "../../model/alert.js";
import { memoize, unique } from "../../model/collections.js";
import { currentEpisode, pastEpisodes } from "../../model/episodes.js";
import { ONLY_NOISE } from "../../model/paging.js";
import {
  filterableRecords,
  notificationCounts,
  recordKind,
  withAcknowledgements,
} from "../../model/records.js";
import { ackExpectation, scheduleFinder } from "../../model/schedule-pages.js";
import { peopleOf } from "../../model/shifts.js";
import { isoTime } from "../../text/calendar.js";
import { MINUTE, SECOND } from "../../text/duration.js";
import { plural, splitList } from "../../text/words.js";
import { HistoryLanes, laneLegend } from "./lanes.js";
import { HistoryReport } from "./report.js";
import { HistoryTable } from "./table.js";
import { TimeRange } from "./time-range.js";

const RANGES = { "1h": "1 h", "6h": "6 h", "24h": "24 h", "7d": "7 d", "30d": "30 d" };
const LAYOUTS = { groups: "Groups", names: "Names", table: "Table", report: "Report" };
/** Of each kind. */
const MOST_REPORTED = 20_000;
const MOST_EARLIER_MUTES = 1000;
/** By `recordKind`. */
const KINDS = {
  alert: "Alerts",
  delivered: "Delivered",
  failed: "Failed",
  silence: "Silences",
  server: "Server",
};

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
  #report = new HistoryReport();
  #ofKinds = memoize(recordsOfKinds);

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
    this.#query.shortestAge = layout === "report" ? 30 * SECOND : 5 * SECOND;
    const answer = this.#query.read(historyRequest(period, layout)) ?? this.#query.latest;
    if (!answer) return pageHead("History", this.#query.error || "Loading…");
    const entries = this.#entries(answer, store.alerts);
    const shown = this.#split(this.#filter.apply(entries), answer.records);
    const content = this.#content(layout, shown, answer);
    const nothing = () =>
      this.#filter.terms.length
        ? this.#filter.nothingFound(entries, "events")
        : emptyState("Nothing happened in this period", null);
    return [
      pageHead(
        historyHeading(shown, period),
        [
          layout !== "report" && notificationCounts(shown.records, period),
          layout === "report" && "Notices and the watchdog are not counted.",
          answer.completeFrom > 0 &&
            " There are more records than are shown: narrow the period or filter by a label. ",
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
      h(
        "div.find-bar.period-bar",
        { class: [!address.query.has("start") && "preset"] },
        this.#dateFields(),
        layout === "table" && kindSwitches(),
      ),
      h("div.split", content || nothing()),
      (layout === "groups" || layout === "names") && laneLegend(),
    ];
  }

  /**
   * @param {string} layout
   * @param {ReturnType<typeof splitEntries>} shown
   * @param {Awaited<ReturnType<typeof fetchHistory>>} answer
   */
  #content(layout, shown, answer) {
    const all = answer.records;
    const { period } = this.#range;
    if (layout === "table")
      return this.#table.view(this.#ofKinds(shown.records, address.query.get("kind") ?? ""), period);
    if (layout !== "report") return this.#lanes.view(shown, all, layout);
    return this.#report.view(shown.records, period, answer);
  }

  #dateFields() {
    const { from, to } = this.#range.period;
    /**
     * @param {string} label
     * @param {"start" | "end"} name
     * @param {number} shown
     */
    const field = (label, name, shown) => {
      /** @param {number | null} time */
      const setTime = (time) => {
        // While a year is typed, it passes through the first centuries.
        if (time !== null && !(time > 0)) return;
        changeQuery(
          { range: null, start: isoTime(from), [name]: time ? isoTime(time) : null },
          { replace: true },
        );
      };
      return h("label.date", h("span.soft", label), dateField(shown, setTime));
    };
    return [field("From", "start", from), field("To", "end", address.query.has("end") ? to : now())];
  }

  #rangeControls() {
    const range = this.#range;
    const evening = calendar.dayAt(now(), calendar.dayAt(now(), 0, 18) < now() ? 0 : -1, 18);
    return [
      h(
        "a.button.since",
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
        "div.not-phone",
        iconButton("left", "Earlier", () => range.pan(-0.25)),
        iconButton("minus", "Zoom out", () => range.zoom(2)),
        iconButton("plus", "Zoom in", () => range.zoom(0.5)),
        iconButton("right", "Later", () => range.pan(0.25)),
      ),
    ];
  }
}

/** None that is pressed means all. */
function kindSwitches() {
  const chosen = splitList(address.query.get("kind") ?? "");
  return h(
    "div.presets",
    { role: "group", "aria-label": "Show only" },
    h("span.soft.not-phone", "Show only"),
    Object.entries(KINDS).map(([kind, label]) => {
      const toggled = chosen.includes(kind) ? chosen.filter((one) => one !== kind) : [...chosen, kind];
      return button(label, () => changeQuery({ kind: toggled.join() || null }), {
        class: "bare",
        "aria-pressed": chosen.includes(kind),
      });
    }),
  );
}

/**
 * @param {HistoryRecord[]} records
 * @param {string} kinds with commas; empty for all
 */
function recordsOfKinds(records, kinds) {
  const chosen = splitList(kinds);
  return chosen.length ? records.filter((record) => chosen.includes(recordKind(record))) : records;
}

/**
 * Rounded outwards, so that small movements need no request.
 * @param {Period} period
 * @param {string} layout
 */
function historyRequest({ from, to }, layout) {
  const step = 15 * MINUTE;
  return {
    start: isoTime(Math.floor(from / step) * step),
    end: to < now() ? isoTime(Math.ceil(to / step) * step) : null,
    filter: filterTerms()
      .on.filter(({ kind }) => kind === "label")
      .map(writeMatcher),
    layout,
  };
}

/**
 * Asks for each kind by itself, so that one failing receiver cannot push out the alerts.
 * @param {ReturnType<typeof historyRequest>} request
 */
async function fetchHistory({ start, end, filter: chosen, layout }) {
  const isReport = layout === "report";
  const most = isReport ? MOST_REPORTED : MOST_RECORDS;
  // A watchdog's notifications would use up the records.
  const filter = isReport ? [...chosen, ONLY_NOISE] : chosen;
  const notifications = { kind: "notification", start, end, filter };
  let isDamaged = false;
  /** @param {QueryValues} query */
  const fetchKind = (query) =>
    fetchRecords(query, most, () => {
      isDamaged = true;
    });
  /** @type {[ApiOnCall[], ApiServerStatus | undefined]} */
  const [schedules, status] = await Promise.all([
    isReport && store.has("oncall") ? getJson(`${API_OWN}/oncall`) : [],
    isReport ? getJson(`${API_OWN}/status`) : undefined,
  ]);
  const lists = await Promise.all([
    // Lanes need no end: an alert that resolved later may have fired in the period.
    fetchKind({ kind: "alert", start, end: isReport ? end : null, filter }),
    fetchKind({ ...notifications, outcome: "delivered", maxAlerts: filter.length ? 100 : 10 }),
    fetchKind({ ...notifications, outcome: "failed", maxAlerts: chosen.length ? 100 : 10 }),
    fetchKind({ kind: "silence,config,member,turn", start, end: isReport ? end : null }),
    isReport ? [] : fetchKind({ kind: "mute", start, end, filter }),
    // A lane may begin in the middle of a mute.
    isReport || layout === "table"
      ? []
      : fetchRecords({ kind: "mute", end: start, filter }, MOST_EARLIER_MUTES),
  ]);
  const records = lists.flat();
  const shifts = await fetchShiftsDuring(records.filter(({ kind }) => kind === "notification"));
  const roots = [...store.routes.slice(0, 1), ...store.implicitRoutes];
  const schedulesOf = scheduleFinder(shifts, roots);
  return {
    records,
    schedulesOf,
    awaitsAck: ackExpectation(schedulesOf, roots),
    isDamaged,
    completeFrom: Math.max(0, ...lists.map((list) => Date.parse(list[most - 1]?.time ?? "") || 0)),
    keptFrom: Date.parse(status?.history?.oldest.others ?? ""),
    members: unique([...schedules, ...shifts].flatMap(peopleOf)),
  };
}

/**
 * What the filter applies to: the alerts that still fire, and the records.
 * @param {Awaited<ReturnType<typeof fetchHistory>>} answer
 * @param {Alert[]} alerts
 */
function entriesOf({ records, schedulesOf }, alerts) {
  return [...alerts, ...recordEntries(records, severityScale, schedulesOf)];
}

const recordEntries = memoize(filterableRecords);

/**
 * @param {(Filterable & {record?: HistoryRecord})[]} entries those that pass the filter
 * @param {HistoryRecord[]} all
 */
function splitEntries(entries, all) {
  const firing = entries.filter((entry) => entry instanceof Alert);
  const records = withAcknowledgements(unique(entries.flatMap(({ record }) => record ?? [])), firing, all);
  return { records, episodes: [...firing.map(currentEpisode), ...pastEpisodes(records, severityScale)] };
}

/**
 * @param {{episodes: Episode[]}} shown
 * @param {Period} period
 */
function historyHeading({ episodes }, { from, to }) {
  const count = plural(
    episodes.filter((episode) => episode.from >= from && episode.from <= to).length,
    "new alert",
  );
  return to < now()
    ? `${count} from ${calendar.span({ from, to })}`
    : `${count} since ${calendar.moment(from)}`;
}
