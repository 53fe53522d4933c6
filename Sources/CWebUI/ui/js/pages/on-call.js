// Who is on call now, who is next, and the shifts of a week.

import { pageHead, timeText } from "../components/content.js";
import { button, iconButton } from "../components/controls.js";
import { percentOf, placeIn } from "../components/lane.js";
import { now } from "../data/clock.js";
import { API_OWN, getJson } from "../data/http.js";
import { address, changeQuery } from "../data/navigation.js";
import { calendar } from "../data/preferences.js";
import { Query } from "../data/query.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { withQuery } from "../model/address.js";
import { isoTime, parseTime } from "../text/calendar.js";
import { WEEK } from "../text/duration.js";
import { listWords } from "../text/words.js";

/** @implements {Page} */
export class OnCallPage {
  title = "On call";
  #query = new Query(fetchShifts);

  view() {
    if (!store.has("oncall")) return pageHead("No receiver has shifts", "They are configured with on_call.");
    const start = calendar.dayAt(parseTime(address.query.get("start") ?? "") || now(), 0);
    const answer = this.#query.read(start) ?? this.#query.latest;
    if (!answer) return pageHead("On call", this.#query.error || "Loading…");
    /** @param {number} days */
    const move = (days) => changeQuery({ start: isoTime(calendar.dayAt(start, days)) });
    const members = [...new Set(answer.current.map(({ shifts }) => shifts[0].member))];
    return [
      pageHead(
        members.length > 3
          ? "Who is on call"
          : `${listWords(members)} ${members.length > 1 ? "are" : "is"} on call`,
        this.#query.error ||
          `Seven days from ${calendar.toField(start).slice(0, 10)}, in ${calendar.zone} time.`,
        [
          iconButton("left", "Earlier week", () => move(-7)),
          button("Today", () => changeQuery({ start: null })),
          iconButton("right", "Later week", () => move(7)),
        ],
      ),
      h(
        "div.split",
        h(
          "div",
          answer.current.map((rotation) =>
            rotationView(
              rotation,
              answer.week.find(({ receiver }) => receiver === rotation.receiver),
              answer.start,
            ),
          ),
        ),
      ),
    ];
  }
}

/** @param {number} start */
async function fetchShifts(start) {
  /** @type {ApiOnCall[][]} */
  const [current, week] = await Promise.all([
    getJson(`${API_OWN}/oncall`, { end: isoTime(now() + 5 * WEEK) }),
    getJson(`${API_OWN}/oncall`, { start: isoTime(start), end: isoTime(calendar.dayAt(start, 7)) }),
  ]);
  return { current, week, start };
}

/**
 * @param {ApiOnCall} rotation from now on
 * @param {ApiOnCall | undefined} week
 * @param {number} start
 */
function rotationView({ receiver, shifts: [current, next] }, week, start) {
  /** @param {{endsAt: string | null}} shift */
  const until = ({ endsAt }) => endsAt && [" until ", timeText(endsAt)];
  const shifts = (week?.shifts ?? []).map(({ member, startsAt, endsAt }) => ({
    member,
    from: startsAt ? Date.parse(startsAt) : -Infinity,
    to: endsAt ? Date.parse(endsAt) : Infinity,
  }));
  return h(
    "section.rule.rotation",
    h(
      "div",
      h("h2.faint", receiver),
      h("p", h("strong", current.member), h("span.soft", until(current))),
      next && h("p.soft", `then ${next.member}`, until(next)),
      h("a.link", { href: withQuery("#/routes", { find: receiver }) }, "Its routes"),
    ),
    h(
      "div.shifts",
      Array.from({ length: 7 }, (_, day) =>
        shiftsOfDay(shifts, { from: calendar.dayAt(start, day), to: calendar.dayAt(start, day + 1) }),
      ),
    ),
  );
}

/**
 * @param {(Period & {member: string})[]} shifts
 * @param {Period} day
 */
function shiftsOfDay(shifts, day) {
  const isToday = day.from <= now() && now() < day.to;
  return [
    h(isToday ? "b" : "span", calendar.day(day.from)),
    h(
      "div.shift-day",
      shifts
        .filter(({ from, to }) => from < day.to && to > day.from)
        .map((shift) => {
          const since = shift.from > day.from ? `${calendar.clock(shift.from)} ` : "";
          const isCurrent = shift.from <= now() && now() < shift.to;
          return h(
            "span.cut-off",
            { class: [isCurrent && "current"], style: placeIn(shift, day), title: since + shift.member },
            h("span.soft", since),
            shift.member,
          );
        }),
      isToday && h("u", { style: { left: percentOf(now(), day) } }),
    ),
  ];
}
