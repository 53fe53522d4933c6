// Exchanging shifts of the user for shifts of a colleague.

import { bindText, dropdown, labelled } from "../components/controls.js";
import { openDialog } from "../components/dialog.js";
import { INVALID_RANGE, RangeFields, ShiftPreview } from "../components/shift-form.js";
import { showToast } from "../components/toast.js";
import { now } from "../data/clock.js";
import { connection } from "../data/connection.js";
import { API_OWN, getJson, postJson } from "../data/http.js";
import { calendar } from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { unique } from "../model/collections.js";
import { shiftsToSwap, swapPartners } from "../model/shifts.js";
import { isoTime } from "../text/calendar.js";
import { DAY } from "../text/duration.js";
import { isolateText, listWords, messageOf, plural } from "../text/words.js";
import { expireChange } from "./overrides.js";
import { deleteSilence, undoChanges } from "./write.js";

/**
 * @param {string} member the user's receiver
 * @param {string} [schedule] the only schedule whose shifts the user gives away
 */
export async function swapShifts(member, schedule) {
  try {
    const schedules = await getJson(`${API_OWN}/oncall`, { end: isoTime(now() + 89 * DAY) });
    const own = shiftsToSwap(schedules).filter(
      (shift) => shift.member === member && (!schedule || shift.receiver === schedule),
    );
    if (own.length > 0) openSwapDialog(own, schedules);
    else showToast("You have no shift that ends in the next months and that you may give away.");
  } catch (error) {
    showToast(`Failed: ${messageOf(error)}`);
  }
}

/** One person's half of the form: a run of shifts from a list, whose range can then be changed. */
class SwapSide {
  index = "";
  /** @type {RangeFields | undefined} */
  range;

  /** @param {(Shift & {receiver: string})[]} runs */
  constructor(runs) {
    this.runs = runs;
  }

  /** @param {string} index */
  choose(index) {
    this.index = index;
    this.range = index ? new RangeFields(this.runs[Number(index)]) : undefined;
  }

  /** For the API, or undefined while it is incomplete. */
  get shifts() {
    if (!this.range?.times) return undefined;
    const { receiver, member } = this.runs[Number(this.index)];
    return { receiver, member, ...this.range.times };
  }
}

/**
 * @param {(Shift & {receiver: string})[]} runs the user's
 * @param {ApiOnCall[]} schedules
 */
function openSwapDialog(runs, schedules) {
  const [own, other] = [new SwapSide(runs), new SwapSide([])];
  const form = { comment: "" };
  const preview = new ShiftPreview("swap");
  /** @param {string} index */
  const chooseOwn = (index) => {
    own.choose(index);
    other.runs = swapPartners(runs[Number(index)], schedules);
    other.choose("");
  };
  chooseOwn("0");
  const chosen = () =>
    own.shifts &&
    other.shifts && { shifts: [own.shifts, other.shifts], createdBy: store.user || runs[0].member };
  openDialog({
    title: "Swap shifts",
    action: "Swap",
    waits: true,
    isBlocked: () => !other.index || preview.isRejected,
    content: () => {
      const yours = runs.map((run, index) => [String(index), swapSpan(run)]);
      const theirs = [
        ["", "Choose…"],
        ...other.runs.map((run, index) => [String(index), `${isolateText(run.member)}, ${swapSpan(run)}`]),
      ];
      return [
        labelled("Your shifts", dropdown("Your shifts", yours, own.index, chooseOwn)),
        own.range?.view("Your range"),
        labelled(
          "A colleague’s shifts",
          dropdown("A colleague’s shifts", theirs, other.index, (index) => other.choose(index)),
        ),
        other.range?.view("Their range"),
        labelled("Comment (optional)", h("input.field", bindText(form, "comment"))),
        preview.view(chosen()),
      ];
    },
    async submit() {
      const swap = chosen();
      if (!swap) throw new Error(INVALID_RANGE);
      await preview.confirm(swap);
      /** @type {ApiShiftChange} */
      const { id } = await postJson(`${API_OWN}/oncall/swap`, { ...swap, comment: form.comment.trim() });
      // Another preview would fail now.
      other.choose("");
      await connection.refresh();
      showToast(
        `Swapped with ${swap.shifts[1].member}`,
        id ? () => undoChanges([() => deleteSilence(id)]) : undefined,
      );
    },
  });
}

/** @param {Period & {receiver: string}} run */
const swapSpan = (run) => `${run.receiver}, ${calendar.remainingSpan(run)}`;

/** @param {Silence[]} parts the overrides of the swap that have not ended */
export function undoSwap(parts) {
  const people = listWords(unique(parts.map(({ standIn }) => isolateText(standIn))));
  openDialog({
    title: `Undo the whole swap of ${people}?`,
    action: "Undo swap",
    waits: true,
    content: () =>
      h(
        "p.text",
        `This gives back ${plural(parts.length, "shift")}. Past shifts and later changes stay as they are.`,
      ),
    submit: () => expireChange(parts[0].id, `Swap undone: ${people}`),
  });
}
