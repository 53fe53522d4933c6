// An alert that has resolved, in a line.

import { calendar } from "../data/preferences.js";
import { h } from "../dom/h.js";
import { endTitle } from "../model/records.js";
import { formatDuration } from "../text/duration.js";
import { joinPresent } from "../text/words.js";
import { wholeLine } from "./line.js";
import { severitySign } from "./signs.js";

/** @param {Story} story */
export const storySign = ({ severity }) => severitySign(severity, `${severity.name}, resolved`, "resolved");

/**
 * "Resolved at 03:12 after 9 min"
 * @param {Period & {annotations?: Labels}} period
 */
export function endingText({ from, to, annotations }) {
  return to
    ? `${endTitle(annotations)} at ${calendar.moment(to)} after ${formatDuration(to - from)}`
    : "Resolved";
}

/**
 * @param {Story} story
 * @param {AlertLine} line
 */
export function storyLine(story, line) {
  return h(
    "div.entry.suppressed",
    storySign(story),
    h(
      "a",
      { href: `#/alert/${story.id}` },
      h("span.name", story.name),
      wholeLine(line),
      h("span.ending", `${joinPresent([endingText(story), story.handling], ". ")}.`),
    ),
  );
}
