// The user's own shifts and pages.

import { copyText } from "../../actions/clipboard.js";
import { swapShifts } from "../../actions/swap.js";
import { dateTimeText } from "../../components/content.js";
import { button, textButton } from "../../components/controls.js";
import { askForText } from "../../components/dialog.js";
import { pageStatus } from "../../components/page-status.js";
import { now } from "../../data/clock.js";
import { changeSettings } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { comingShifts } from "../../model/own-shifts.js";
import { isolateText } from "../../text/words.js";

/** More would push the rest of the page off a phone's screen. */
const FIRST_OWN_SHIFTS = 4;
let showsAllOwnShifts = false;

/**
 * @param {ApiOwnShifts | undefined} own
 * @param {ApiOnCall[]} schedules
 */
export function ownShiftsView(own, schedules) {
  const shifts = comingShifts(own, now());
  if (!own || (shifts.length === 0 && !schedules.some(({ members }) => members.includes(own.member))))
    return null;
  const { member, calendarURL } = own;
  const hidden = showsAllOwnShifts ? 0 : Math.max(0, shifts.length - FIRST_OWN_SHIFTS);
  const showAll = () => {
    showsAllOwnShifts = true;
  };
  return h(
    "section.rule.own-shifts",
    { key: "own shifts" },
    h(
      "div",
      h("h2.faint", "Your shifts"),
      h("p", h("strong", member)),
      h(
        "div.actions",
        store.canWrite && shifts.length > 0 && button("Swap", () => swapShifts(member)),
        calendarURL && button("Your calendar link", () => copyText("Calendar link", calendarURL)),
      ),
    ),
    h(
      "div",
      shifts.length === 0 && h("p.soft", "You have no shift in the next 90 days."),
      h("ol", shifts.slice(0, shifts.length - hidden).map(ownShiftLine)),
      hidden > 0 && textButton(`Show ${hidden} more`, showAll),
    ),
  );
}

/** @param {Period & {receiver: string}} shift */
function ownShiftLine({ receiver, from, to }) {
  return h(
    "li",
    h("b", receiver),
    h(
      "span",
      from <= now() ? "now" : dateTimeText(from),
      Number.isFinite(to) ? [" to ", dateTimeText(to)] : ", with no end in sight",
    ),
  );
}

/**
 * How the user gets their own shifts to show, if the server knows no receiver of theirs.
 * @param {ApiOwnShifts | undefined} own
 */
export function identityNote(own) {
  if (!own || own.member) return null;
  const unknown = own.user && ` No receiver has the name or the user “${isolateText(own.user)}”.`;
  if (store.server.user) return unknown;
  const ask = () =>
    askForText({ title: "Who are you?", label: "Your name", action: "Save", value: store.user }, (creator) =>
      changeSettings({ creator }),
    );
  return [unknown, " ", textButton(own.user ? "Change your name" : "Show my shifts", ask)];
}

/** @param {ApiPage[]} pages */
export function ownPagesView(pages) {
  return pages.map((page) =>
    h(
      "section.rule.own-page",
      { key: page.id },
      h(
        "div",
        h("h2.faint", "Your page to"),
        h("p", h("strong", page.receiver)),
        h("p.soft", "sent ", dateTimeText(Date.parse(page.startsAt))),
      ),
      pageStatus(page),
    ),
  );
}
