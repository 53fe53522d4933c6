// Draws the line with the acknowledgement that a group's alerts share.

import { icon } from "../../components/controls.js";
import { now } from "../../data/clock.js";
import { h } from "../../dom/h.js";
import { isPhone, rem, smallTextWidth } from "../../dom/layout.js";
import { roughDuration } from "../../text/duration.js";
import { isolateText, joinPresent } from "../../text/words.js";

/** The line height of `.ack-line` in the style sheet, in rem. */
export const ACK_LINE_HEIGHT = 1.1875;

/** @param {Silence} silence */
const ackText = ({ raw, endsAt, writtenComment }) =>
  joinPresent(
    [
      `Acknowledged by ${isolateText(raw.createdBy)}, ${roughDuration(endsAt - now())} left`,
      writtenComment && isolateText(writtenComment),
    ],
    ": ",
  );

/**
 * How many lines of text to reserve. A longer comment is cut, and the details have all of it.
 * @param {Silence} silence
 * @param {number} width of the line with its icon, in pixels
 */
export function ackLineCount(silence, width) {
  const [room, max] = [width - rem(1.25), isPhone() ? 3 : 2];
  let [lines, used] = [1, 0];
  for (const word of ackText(silence).split(/\s+/)) {
    const needed = smallTextWidth(`${word} `);
    if (used > 0 && used + needed > room) [lines, used] = [lines + 1, 0];
    // A word that is longer than a line is broken.
    [lines, used] = [lines + Math.floor(needed / room), used + (needed % room)];
    if (lines >= max) return max;
  }
  return lines;
}

/**
 * @param {AlertList} list
 * @param {Group} group
 */
export function ackLine(list, group) {
  const lines = list.ackLines(group);
  if (lines === 0) return null;
  // While the list stands still, the line keeps its room even if the acknowledgement has ended.
  const silence = list.lineAcknowledgement(group);
  const text = silence && ackText(silence);
  return h(
    "p.ack-line",
    { style: { "--lines": String(lines) }, title: text },
    text && [icon("acknowledged"), h("span", text)],
  );
}
