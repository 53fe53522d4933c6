// Time from left to right: colour while alerts fired, texture while they were suppressed.

import { now } from "../data/clock.js";
import { calendar } from "../data/preferences.js";
import { h } from "../dom/h.js";
import { fractionOf, overlaySegments } from "../model/episodes.js";
import { SECOND } from "../text/duration.js";

/**
 * @param {number} time
 * @param {Period} period
 */
export const percentOf = (time, period) => `${(100 * fractionOf(time, period)).toFixed(2)}%`;

/**
 * The style that places a part of a period.
 * @param {Period} part
 * @param {Period} period
 */
export const placeIn = ({ from, to }, period) => ({
  "--from": percentOf(from, period),
  "--to": percentOf(to, period),
});

/**
 * @param {Segment[]} segments
 * @param {Period} period
 * @param {TimelineEvent[]} marks
 */
export function lane(segments, period, marks = [], slots = 96) {
  const visible = marks.filter(({ at }) => at >= period.from && at <= period.to);
  const distinct = new Map(
    visible.map((mark) => [`${Math.round(fractionOf(mark.at, period) * slots)} ${mark.tone}`, mark]),
  );
  return h(
    "div.lane",
    { "aria-hidden": true },
    overlaySegments(segments, period, slots).map(({ severity, state, from, to }) =>
      h("i", {
        class: [severity.level, state],
        style: { ...placeIn({ from, to }, period), "--fill": severity.color },
        title: `${severity.name}, ${state}, ${calendar.moment(from)} to ${calendar.moment(to)}`,
      }),
    ),
    Array.from(distinct.values(), ({ at, tone, title }) =>
      h("u", {
        class: tone,
        style: { left: percentOf(at, period) },
        title: `${calendar.moment(at)} ${title}`,
      }),
    ),
  );
}

/**
 * The times under a lane. Labels give way to the edges and to "now".
 * @param {Period} period
 * @param {number} most
 */
export function timeScale(period, most) {
  const hasNow = period.from <= now() && now() <= period.to + SECOND;
  const taken = hasNow ? [0, 1, fractionOf(now(), period)] : [0, 1];
  // At the end of a scale, the whole word "now" stands before its place.
  const clearance = (/** @type {number} */ place) => (hasNow && place > 0.999 ? 0.85 : 0.6) / most;
  const ticks = calendar
    .ticks(period, most)
    .filter(({ at }) => taken.every((place) => Math.abs(fractionOf(at, period) - place) > clearance(place)));
  return h(
    "span.scale",
    { "aria-hidden": true },
    ticks.map(({ at, label }) => h("span", { style: { left: percentOf(at, period) } }, label)),
    hasNow && h("span.now", { style: { left: percentOf(now(), period) } }, "now"),
  );
}
