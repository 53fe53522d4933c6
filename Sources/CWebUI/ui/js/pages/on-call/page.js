// Who is on call now and in the next weeks, whom an alert reaches after what time, and the heartbeats.

import { copyText } from "../../actions/clipboard.js";
import { pageHead } from "../../components/content.js";
import { button, choice, iconButton, searchField } from "../../components/controls.js";
import { menuButton } from "../../components/dialog.js";
import { pagePollCount } from "../../components/page-status.js";
import { showToast } from "../../components/toast.js";
import { now } from "../../data/clock.js";
import { API_OWN, getJson } from "../../data/http.js";
import { address, changeQuery, chosenInQuery } from "../../data/navigation.js";
import { ownShifts, ownShiftsError } from "../../data/own-shifts.js";
import { calendar, settings } from "../../data/preferences.js";
import { Query } from "../../data/query.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { unique } from "../../model/collections.js";
import { ownHeadline } from "../../model/own-shifts.js";
import { isoTime, parseTime } from "../../text/calendar.js";
import { SECOND, WEEK } from "../../text/duration.js";
import { listWords, messageOf, plural } from "../../text/words.js";
import { chainList } from "./chains.js";
import { heartbeatList } from "./heartbeats.js";
import { identityNote, ownPagesView, ownShiftsView } from "./own.js";
import { scheduleView } from "./schedule.js";

const CALENDAR_VIEWS = { weeks: "Weeks", days: "Days" };

/** @implements {Page} */
export class OnCallPage {
  title = "On call";
  #shifts = new Query(fetchShifts);
  /** @type {Query<null, ApiChains>} */
  #chains = new Query(() => getJson(`${API_OWN}/escalations`));
  /** @type {Query<number, ApiHeartbeat[]>} */
  #heartbeats = new Query(() => getJson(`${API_OWN}/heartbeats`));
  /** @type {Query<[string, number], {pages: ApiPage[]}>} */
  #pages = new Query(([name]) => getJson(`${API_OWN}/pages`, { createdBy: name || null }));
  /** @type {ApiPage[]} */
  #knownPages = [];

  view() {
    if (!store.has("escalations"))
      return pageHead("No receiver has rotations", "They are configured with on_call.");
    const sheet = chosenSheet();
    const shifts = store.has("oncall") ? (this.#shifts.read(sheet) ?? this.#shifts.latest) : undefined;
    const chains = this.#chains.read(null);
    // A beat is no news of the stream.
    const heartbeats = store.has("heartbeats")
      ? (this.#heartbeats.read(Math.floor(now() / (30 * SECOND))) ?? this.#heartbeats.latest ?? [])
      : [];
    const own = ownShifts();
    const pages = this.#ownPages();
    const error =
      this.#shifts.error ||
      this.#chains.error ||
      this.#heartbeats.error ||
      this.#pages.error ||
      ownShiftsError();
    if (!chains || (store.has("oncall") && !shifts)) return pageHead("On call", error || "Loading…");
    const current = shifts?.current ?? [];
    const size = current.length + chains.routes.length + heartbeats.length;
    if (size === 0) return pageHead("No receiver has rotations", "They are configured with on_call.");
    const text = address.query.get("find")?.toLowerCase() ?? "";
    const isFound = (/** @type {string[]} */ words) => words.join(" ").toLowerCase().includes(text);
    const schedules = current.filter(({ receiver, members }) => isFound([receiver, ...members]));
    const parts = [
      ...(text ? [] : [...ownPagesView(pages), ownShiftsView(own, current)]),
      ...(shifts ? schedules.map((one) => scheduleView(one, shifts, chains.routes)) : []),
      chainList(chains, current, isFound),
      heartbeatList(heartbeats.filter(({ name }) => isFound([name]))),
    ].filter(Boolean);
    return [
      pageHead(
        ownHeadline(own, calendar) || onCallHeading(schedules),
        error ? h("span.bad", error) : [onCallNote(shifts?.sheet, heartbeats), identityNote(own)],
        shifts && calendarControls(sheet, current),
      ),
      (text || size > 8) && h("div.find-bar", searchField("Search receivers, participants and heartbeats")),
      h("div.split", h("div", parts.length > 0 ? parts : h("p.pad.soft", "Nothing has this name."))),
    ];
  }

  #ownPages() {
    if (!store.canPage) return [];
    const answer = this.#pages.read([store.user, this.#knownPages.length > 0 ? pagePollCount() : 0]);
    this.#knownPages = (answer ?? this.#pages.latest)?.pages ?? this.#knownPages;
    return this.#knownPages;
  }
}

/** @returns {CalendarSheet} */
function chosenSheet() {
  const start = parseTime(address.query.get("start") ?? "") || now();
  return chosenInQuery("view", CALENDAR_VIEWS) === "days"
    ? { start: calendar.dayAt(start, 0), rows: 7, daysInRow: 1 }
    : { start: calendar.startOfWeek(start, settings.firstDayOfWeek), rows: 4, daysInRow: 7 };
}

/**
 * @param {CalendarSheet} sheet
 * @returns {Promise<KnownShifts>}
 */
async function fetchShifts(sheet) {
  const end = calendar.dayAt(sheet.start, sheet.rows * sheet.daysInRow);
  const [current, shown] = await Promise.all([
    getJson(`${API_OWN}/oncall`, { end: isoTime(now() + 6 * WEEK) }),
    getJson(`${API_OWN}/oncall`, { start: isoTime(sheet.start), end: isoTime(end) }),
  ]);
  return { current, shown, sheet };
}

/** @param {ApiOnCall[]} schedules */
function onCallHeading(schedules) {
  const members = unique(schedules.map(({ shifts }) => shifts[0].member));
  if (members.length === 0) return "Who is paged";
  if (members.length > 3) return "Who is on call";
  return `${listWords(members)} ${members.length > 1 ? "are" : "is"} on call`;
}

/**
 * @param {CalendarSheet | undefined} sheet
 * @param {ApiHeartbeat[]} heartbeats
 */
function onCallNote(sheet, heartbeats) {
  const missing = heartbeats.filter((one) => one.missing).length;
  return [
    missing > 0 && h("b.bad", `${plural(missing, "heartbeat is", "heartbeats are")} missing. `),
    sheet &&
      `${sheet.daysInRow > 1 ? "Four weeks" : "Seven days"} from ${calendar.toField(sheet.start).slice(0, 10)}, in ${calendar.zone} time.`,
  ];
}

/**
 * @param {CalendarSheet} sheet
 * @param {ApiOnCall[]} schedules
 */
function calendarControls({ start, rows, daysInRow }, schedules) {
  /** @param {number} sheets */
  const move = (sheets) => changeQuery({ start: isoTime(calendar.dayAt(start, sheets * rows * daysInRow)) });
  return [
    choice("Calendar", CALENDAR_VIEWS, daysInRow > 1 ? "weeks" : "days", (view) => changeQuery({ view })),
    iconButton("left", "Earlier", () => move(-1)),
    button("Today", () => changeQuery({ start: null })),
    iconButton("right", "Later", () => move(1)),
    store.has("calendar") &&
      menuButton("Calendar link", () => [
        { label: "All shifts", action: () => copyCalendarLink({}) },
        ...unique(schedules.flatMap(({ members }) => members)).map((member) => ({
          label: `Shifts of ${member}`,
          action: () => copyCalendarLink({ member }),
        })),
      ]),
  ];
}

/** @param {QueryValues} shifts */
async function copyCalendarLink(shifts) {
  try {
    await copyText("Calendar link", (await getJson(`${API_OWN}/oncall/calendar-url`, shifts)).url);
  } catch (error) {
    showToast(`Failed: ${messageOf(error)}`);
  }
}
