// Exchanging one of the user's shifts for one of a colleague's.

import { bindText, dropdown, labelled } from "../components/controls.js";
import { openDialog } from "../components/dialog.js";
import { showToast } from "../components/toast.js";
import { now } from "../data/clock.js";
import { connection } from "../data/connection.js";
import { API_OWN, getJson, postJson } from "../data/http.js";
import { calendar } from "../data/preferences.js";
import { Query } from "../data/query.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { shiftsToSwap, swapPartners } from "../model/shifts.js";
import { isoTime } from "../text/calendar.js";
import { DAY } from "../text/duration.js";
import { capitalize, messageOf } from "../text/words.js";

/** @param {string} member the user's receiver */
export async function swapShifts(member) {
  try {
    openSwapDialog(member, await getJson(`${API_OWN}/oncall`, { end: isoTime(now() + 89 * DAY) }));
  } catch (error) {
    showToast(`Failed: ${messageOf(error)}`);
  }
}

/**
 * @param {string} member
 * @param {ApiOnCall[]} schedules
 */
function openSwapDialog(member, schedules) {
  const own = shiftsToSwap(schedules).filter((shift) => shift.member === member);
  const form = { own: "0", other: "", comment: "" };
  const partners = () => (own.length > 0 ? swapPartners(own[Number(form.own)], schedules) : []);
  const chosen = () =>
    [own[Number(form.own)], partners()[Number(form.other)]].map(({ receiver, member, from, to }) => ({
      receiver,
      member,
      startsAt: isoTime(Math.max(from, 0)),
      endsAt: isoTime(to),
    }));
  /** @param {object} body */
  const post = (body) => postJson(`${API_OWN}/oncall/swap`, { ...body, createdBy: store.user || member });
  /** @type {Query<object[], ApiSwap>} */
  const preview = new Query((shifts) => post({ shifts, dryRun: true }));
  openDialog({
    title: "Swap shifts",
    action: "Swap",
    waits: true,
    isBlocked: () => !form.other,
    content: () => {
      if (own.length === 0)
        return h("p", "You have no shift that ends in the next months and that you may give away.");
      const result = form.other ? preview.read(chosen()) : undefined;
      const others = partners().map((shift, index) => [String(index), `${shift.member}, ${swapSpan(shift)}`]);
      return [
        labelled(
          "Your shift",
          dropdown(
            "Your shift",
            own.map((shift, index) => [String(index), swapSpan(shift)]),
            form.own,
            (index) => Object.assign(form, { own: index, other: "" }),
          ),
        ),
        labelled(
          "A colleague’s shift",
          dropdown("A colleague’s shift", [["", "Choose…"], ...others], form.other, (other) =>
            Object.assign(form, { other }),
          ),
        ),
        labelled("Comment (optional)", h("input.field", bindText(form, "comment"))),
        h(
          "div.page-outlook",
          { "aria-live": "polite" },
          form.other && preview.error
            ? h("p.bad", capitalize(preview.error))
            : result && swapResult(result, member),
        ),
      ];
    },
    async submit() {
      const shifts = chosen();
      await post({ shifts, comment: form.comment.trim() });
      form.other = "";
      await connection.refresh();
      showToast(`Swapped with ${shifts[1].member}`);
    },
  });
}

/** @param {Period & {receiver: string}} shift */
const swapSpan = ({ receiver, from, to }) =>
  `${receiver}, ${from <= now() ? `now to ${calendar.moment(to)}` : calendar.span({ from, to })}`;

/**
 * @param {ApiSwap} swap
 * @param {string} own
 */
function swapResult({ shifts, warnings }, own) {
  const lines = shifts.map(({ receiver, member, startsAt, endsAt }) =>
    h(
      "li",
      h("b", member === own ? "You take " : `${member} takes `),
      swapSpan({ receiver, from: Date.parse(startsAt), to: Date.parse(endsAt) }),
    ),
  );
  return [
    h("h3.small.faint", "Afterwards"),
    h("ol", lines),
    warnings.map((text) => h("p.page-warning", text)),
  ];
}
