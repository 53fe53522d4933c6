// Who is on call now and in the next weeks, whom an alert reaches after what time, and the heartbeats.

import { copyText } from "../../actions/clipboard.js";
import { pageHead } from "../../components/content.js";
import { searchField } from "../../components/controls.js";
import { menuButton } from "../../components/dialog.js";
import { pagePollCount } from "../../components/page-status.js";
import { showToast } from "../../components/toast.js";
import { now } from "../../data/clock.js";
import { API_OWN, getJson } from "../../data/http.js";
import { address } from "../../data/navigation.js";
import { ownShifts, ownShiftsError } from "../../data/own-shifts.js";
import { calendar } from "../../data/preferences.js";
import { Query } from "../../data/query.js";
import { ScheduleQuery } from "../../data/schedule-query.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { unique } from "../../model/collections.js";
import { ownHeadline } from "../../model/own-shifts.js";
import { ownFirst, peopleOf, withoutPast } from "../../model/shifts.js";
import { isoTime } from "../../text/calendar.js";
import { SECOND, WEEK } from "../../text/duration.js";
import { listWords, messageOf, plural } from "../../text/words.js";
import { chosenSheet } from "./calendar.js";
import { chainList } from "./chains.js";
import { heartbeatList } from "./heartbeats.js";
import { identityNote, ownPagesView, ownShiftsView } from "./own.js";
import { orphanedOverridesView, scheduleView } from "./schedule.js";

/** @implements {Page} */
export class OnCallPage {
  title = "On call";
  /** @type {ScheduleQuery<null, ApiOnCall[]>} */
  #shifts = new ScheduleQuery(() => getJson(`${API_OWN}/oncall`, { end: isoTime(now() + 6 * WEEK) }));
  #weeks = new ScheduleQuery(fetchCalendars);
  #days = new ScheduleQuery(fetchCalendars);
  /**
   * The schedules that the user has opened or closed.
   * @type {Map<string, boolean>}
   */
  #opened = new Map();
  /** @type {ScheduleQuery<null, ApiChains>} */
  #chains = new ScheduleQuery(() => getJson(`${API_OWN}/escalations`));
  /** @type {Query<number, ApiHeartbeat[]>} */
  #heartbeats = new Query(() => getJson(`${API_OWN}/heartbeats`));
  /** @type {Query<[string, number], {pages: ApiPage[]}>} */
  #pages = new Query(([name]) => getJson(`${API_OWN}/pages`, { createdBy: name || null }));
  /** @type {ApiPage[]} */
  #knownPages = [];

  view() {
    if (!store.has("escalations"))
      return pageHead("No receiver has rotations", "They are configured with on_call.");
    const shifts = store.has("oncall") ? this.#shifts.read(null) : [];
    const chains = this.#chains.read(null);
    // A beat is no news of the stream.
    const heartbeats = store.has("heartbeats")
      ? (this.#heartbeats.read(Math.floor(now() / (30 * SECOND))) ?? this.#heartbeats.latest ?? [])
      : [];
    const own = ownShifts();
    const pages = this.#ownPages();
    const error =
      this.#shifts.error ||
      this.#weeks.error ||
      this.#days.error ||
      this.#chains.error ||
      this.#heartbeats.error ||
      this.#pages.error ||
      ownShiftsError();
    if (!chains || !shifts) return pageHead("On call", error || "Loading…");
    const current = shifts.map((schedule) => withoutPast(schedule, now()));
    const size = current.length + chains.routes.length + heartbeats.length;
    if (size === 0) return pageHead("No receiver has rotations", "They are configured with on_call.");
    const text = address.query.get("find")?.toLowerCase() ?? "";
    const isFound = (/** @type {string[]} */ words) => words.join(" ").toLowerCase().includes(text);
    const schedules = current.filter((one) => isFound([one.receiver, ...peopleOf(one)]));
    const parts = [
      ...(text ? [] : ownPagesView(pages)),
      ...this.#scheduleList(ownFirst(schedules, own?.member ?? ""), current, chains.routes),
      !text && orphanedOverridesView(current),
      !text && ownShiftsView(own, current),
      chainList(chains, current, isFound),
      heartbeatList(heartbeats.filter(({ name }) => isFound([name]))),
    ].filter(Boolean);
    return [
      pageHead(
        ownHeadline(own, calendar) || onCallHeading(schedules),
        error ? h("span.bad", error) : [onCallNote(heartbeats), identityNote(own)],
        store.has("calendar") && current.length > 0 && calendarLinkMenu(current),
      ),
      (text || size > 8) && h("div.find-bar", searchField("Search receivers, participants and heartbeats")),
      h("div.split", h("div", parts.length > 0 ? parts : h("p.pad.soft", "Nothing has this name."))),
    ];
  }

  /**
   * @param {ApiOnCall[]} listed
   * @param {ApiOnCall[]} current
   * @param {ApiChain[]} routes
   */
  #scheduleList(listed, current, routes) {
    /** @param {ApiOnCall} schedule */
    const isOpen = ({ receiver }) => this.#opened.get(receiver) ?? listed.length === 1;
    /** @param {ApiOnCall} schedule */
    const calendarsOf = (schedule) => {
      if (!isOpen(schedule)) return undefined;
      const sheet = chosenSheet(schedule);
      return (sheet.daysInRow > 1 ? this.#weeks : this.#days).read(sheet);
    };
    return listed.map((one) =>
      scheduleView(one, { current, calendars: calendarsOf(one), routes }, isOpen(one), () =>
        this.#opened.set(one.receiver, !isOpen(one)),
      ),
    );
  }

  #ownPages() {
    if (!store.canPage) return [];
    const answer = this.#pages.read([store.user, this.#knownPages.length > 0 ? pagePollCount() : 0]);
    this.#knownPages = (answer ?? this.#pages.latest)?.pages ?? this.#knownPages;
    return this.#knownPages;
  }
}

/**
 * @param {CalendarSheet} sheet
 * @returns {Promise<ShiftCalendars>}
 */
async function fetchCalendars(sheet) {
  const end = calendar.dayAt(sheet.start, sheet.rows * sheet.daysInRow);
  const schedules = await getJson(`${API_OWN}/oncall`, { start: isoTime(sheet.start), end: isoTime(end) });
  return { schedules, sheet };
}

/** @param {ApiOnCall[]} schedules */
function onCallHeading(schedules) {
  const members = unique(schedules.map(({ shifts }) => shifts[0].member));
  if (members.length === 0) return "Who is paged";
  if (members.length > 3) return "Who is on call";
  return `${listWords(members)} ${members.length > 1 ? "are" : "is"} on call`;
}

/** @param {ApiHeartbeat[]} heartbeats */
function onCallNote(heartbeats) {
  const missing = heartbeats.filter((one) => one.missing).length;
  return [
    missing > 0 && h("b.bad", `${plural(missing, "heartbeat is", "heartbeats are")} missing. `),
    `Shown in ${calendar.zone} time.`,
  ];
}

/** @param {ApiOnCall[]} schedules */
function calendarLinkMenu(schedules) {
  return menuButton("Calendar link", () => [
    { label: "All shifts", action: () => copyCalendarLink({}) },
    ...unique(schedules.flatMap(({ members }) => members)).map((member) => ({
      label: `Shifts of ${member}`,
      action: () => copyCalendarLink({ member }),
    })),
  ]);
}

/** @param {QueryValues} shifts */
async function copyCalendarLink(shifts) {
  try {
    await copyText("Calendar link", (await getJson(`${API_OWN}/oncall/calendar-url`, shifts)).url);
  } catch (error) {
    showToast(`Failed: ${messageOf(error)}`);
  }
}
