// Giving a shift to somebody else, and taking that back.

import { bindText, dropdown, labelled } from "../components/controls.js";
import { openDialog } from "../components/dialog.js";
import { INVALID_RANGE, RangeFields, ShiftPreview, withLocalTimes } from "../components/shift-form.js";
import { showToast } from "../components/toast.js";
import { now } from "../data/clock.js";
import { connection } from "../data/connection.js";
import { API_V2, request } from "../data/http.js";
import { ownShifts } from "../data/own-shifts.js";
import { calendar } from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { matcherToApi, oneOf } from "../filter/matcher.js";
import { distinctShifts, peopleOf, standInsFor } from "../model/shifts.js";
import { DAY, WEEK } from "../text/duration.js";
import { isolateText, joinPresent } from "../text/words.js";
import { deleteSilence, undoChanges } from "./write.js";

const MOST_SHIFTS = 30;

/** @typedef {{member: string, receiver?: string, away?: string, range: RangeFields, comment: string}} OverrideForm */

/**
 * Asks who takes over, and for what time. It offers the user, and the first shift that the chosen person does not have
 * already. So if whoever is on call chooses a colleague, it offers the current shift, unless they have set the time.
 * @param {ApiOnCall} schedule from now on
 * @param {ApiOnCall[]} all their participants can stand in too
 */
export function takeOver(schedule, all) {
  const shifts = distinctShifts(schedule).slice(0, MOST_SHIFTS);
  const members = standInsFor(schedule, all);
  /** @param {number} index */
  const fieldsOf = (index) => {
    const { from, to } = shifts[index];
    const range = new RangeFields({ from, to: Number.isFinite(to) ? to : Math.max(from, now()) + DAY });
    return { shift: String(index), range };
  };
  /** @param {string} name */
  const offerFor = (name) =>
    fieldsOf(
      Math.max(
        shifts.findIndex((shift) => shift.member !== name),
        0,
      ),
    );
  const member = ownName(members);
  const form = {
    member,
    receiver: schedule.receiver,
    comment: "",
    isShiftChosen: false,
    ...offerFor(member),
  };
  const renewOffer = () => {
    if (!form.isShiftChosen && !form.range.isEdited) Object.assign(form, offerFor(form.member));
  };
  const options = shifts.map((shift, index) => [
    String(index),
    `${isolateText(shift.member)}, ${calendar.remainingSpan(shift)}`,
  ]);
  /** @param {string} index */
  const chooseShift = (index) => Object.assign(form, fieldsOf(Number(index)), { isShiftChosen: true });
  openOverrideDialog(`Take over ${schedule.receiver}`, "Take over", form, () => [
    personField("Who", members, form, "member", renewOffer),
    shifts.length > 1 && labelled("Shift", dropdown("Shift", options, form.shift, chooseShift)),
  ]);
}

/**
 * Asks who is away and for what time, and gives all their shifts to somebody else.
 * @param {ApiOnCall} schedule from now on
 * @param {ApiOnCall[]} all
 */
export function reportAbsence(schedule, all) {
  const [people, members] = [peopleOf(schedule), standInsFor(schedule, all)];
  const range = new RangeFields({ from: now(), to: now() + WEEK });
  const form = { away: ownName(people), member: "", range, comment: "" };
  openOverrideDialog("Somebody is away", "Hand over all shifts", form, () => [
    h("p.soft", "This covers every schedule and escalation step, and shifts that the person takes later."),
    personField("Who is away", people, form, "away"),
    personField("Who stands in", members, form, "member"),
  ]);
}

/**
 * @param {string} title
 * @param {string} action
 * @param {OverrideForm} form
 * @param {() => Child} firstFields
 */
function openOverrideDialog(title, action, form, firstFields) {
  const preview = new ShiftPreview("preview");
  const chosen = () => {
    const { member, receiver, away, range } = form;
    return member && (receiver || away) && range.times
      ? { member, receiver, for: away, ...range.times }
      : undefined;
  };
  openDialog({
    title,
    action,
    waits: true,
    content: () => [
      firstFields(),
      form.range.view(),
      labelled("Comment (optional)", h("input.field", bindText(form, "comment"))),
      preview.view(chosen()),
    ],
    async submit() {
      if (form.member === form.away) throw new Error("Choose somebody else to stand in.");
      const change = chosen();
      if (!change) throw new Error(INVALID_RANGE);
      await preview.confirm(change);
      await postOverride(form, change);
    },
  });
}

/**
 * Empty unless the user's receiver is one of these: a guess would page somebody else.
 * @param {string[]} names
 */
const ownName = (names) => names.find((name) => name === (ownShifts()?.member ?? store.user)) ?? "";

/**
 * @template {string} Key
 * @param {string} label
 * @param {string[]} names
 * @param {Record<NoInfer<Key>, string>} form
 * @param {Key} key
 * @param {() => void} [onChosen] runs when the form has the new name
 */
function personField(label, names, form, key, onChosen) {
  /** @type {Props["oninput"]} */
  const oninput = ({ target }) => {
    form[key] = target.value;
    onChosen?.();
  };
  return labelled(
    label,
    h(
      "select.field",
      { "aria-label": label, required: true, value: form[key], oninput },
      h("option", { value: "" }, "Choose…"),
      names.map((name) => h("option", { value: name }, name)),
    ),
  );
}

/**
 * The server may accept it with a warning, for example that the backup is now the same person.
 * @param {OverrideForm} form
 * @param {{startsAt: string, endsAt: string}} times
 */
async function postOverride({ member, receiver = "", away, comment }, { startsAt, endsAt }) {
  const shifts = away ? oneOf("amserver_member", [away]) : oneOf("amserver_on_call", [receiver]);
  const response = await request(`${API_V2}/silences`, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify({
      matchers: [matcherToApi(shifts)],
      startsAt,
      endsAt,
      createdBy: store.user || away || member,
      comment: comment.trim(),
      annotations: { amserver_override: member },
    }),
  });
  const { silenceID } = await response.json();
  const warning = /"(.*)"/.exec(response.headers.get("Warning") ?? "")?.[1].replace(/\\(.)/g, "$1") ?? "";
  const span = calendar.remainingSpan({ from: Date.parse(startsAt), to: Date.parse(endsAt) });
  await connection.refresh();
  showToast(joinPresent([`${member} takes over, ${span}`, withLocalTimes(warning)], ". "), () =>
    undoChanges([() => deleteSilence(silenceID)]),
  );
}

/**
 * There is no undo: posted again, the override would win over the changes that were made after it.
 * @param {Silence} override
 */
export function endOverride({ raw, state, standIn, startsAt, endsAt }) {
  const isActive = state === "active";
  const shift = `${isolateText(standIn)}, ${calendar.remainingSpan({ from: startsAt, to: endsAt })}`;
  openDialog({
    title: `${isActive ? "End" : "Remove"} the shift of ${shift}?`,
    action: isActive ? "End" : "Remove",
    content: () =>
      h(
        "p.text",
        isActive && !raw.ignored
          ? "Whoever gets the shift back is notified at once of what is neither acknowledged nor muted."
          : "The shift stays with the participant who has it without this override.",
      ),
    waits: true,
    submit: () => expireChange(raw.id, `Override ${isActive ? "ended" : "removed"}: ${shift}`),
  });
}

/**
 * @param {string} id any override of the change
 * @param {string} success
 */
export async function expireChange(id, success) {
  await deleteSilence(id);
  await connection.refresh();
  showToast(success);
}
