// Draws the line with the labels that a group's alerts share.

import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { isPhone, isTouch, rem, smallTextWidth } from "../../dom/layout.js";
import { Memo } from "../../model/collections.js";
import { fitLabels, sortForLabelLine } from "../../model/label-line.js";
import { plural } from "../../text/words.js";
import { detailsLink } from "./details-link.js";
import { labelButton } from "./row.js";

/**
 * Fitting is too much work for each frame of scrolling.
 * @type {WeakMap<Group, Memo<Child>>}
 */
const drawnLabelLines = new WeakMap();

/**
 * @param {AlertList} list
 * @param {Group} group
 */
export function labelLine(list, group) {
  if (!list.hasLabelLine(group)) return null;
  const memo = drawnLabelLines.get(group) ?? new Memo();
  drawnLabelLines.set(group, memo);
  const [first] = group.alerts;
  const [line, shared, link] = [store.lines.lineOf(first), list.lineLabels(group), detailsLink(first.id)];
  const width = list.lineWidth;
  return memo.get([line, shared, link, width], () => {
    const labels = line.labels.filter(({ name }) => Object.hasOwn(shared, name));
    const { lines, omitted } = fitLabels(sortForLabelLine(labels), labelSpace(width), line.subject);
    const title = `Show ${plural(omitted, "more label")}`;
    return h(
      "div.label-line",
      lines.map((items, index) =>
        h(
          "div.labels",
          items.map(({ label, hasName }) => labelButton(label, hasName)),
          index === lines.length - 1 &&
            omitted > 0 &&
            h("a", { href: link, tabindex: -1, title }, `+${omitted}`),
        ),
      ),
    );
  });
}

/**
 * The sizes are those of `.label-line` in the style sheet.
 * @param {number} width
 * @returns {import("../../model/label-line.js").LabelSpace}
 */
function labelSpace(width) {
  const gap = rem(0.75);
  const target = rem(isTouch() && !isPhone() ? 2.75 : 1.5);
  const [min, max] = [isPhone() ? 0 : target, Math.min(width, rem(32))];
  return {
    widths: Array(isPhone() ? 2 : 1).fill(width + gap),
    countWidth: target + gap,
    widthOf({ name, value }, hasName) {
      const own = smallTextWidth(value) + (hasName ? smallTextWidth(`${name} `) : 0);
      // Only a value that is too long by itself is cut.
      if (own > max && smallTextWidth(value) <= max) return Infinity;
      return Math.min(Math.max(own, min), max) + gap;
    },
  };
}
