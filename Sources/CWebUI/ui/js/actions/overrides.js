// Giving a shift to somebody else, and taking that back.

import { bindText, dropdown, labelled } from "../components/controls.js";
import { openDialog } from "../components/dialog.js";
import { showToast } from "../components/toast.js";
import { now } from "../data/clock.js";
import { connection } from "../data/connection.js";
import { API_V2, request } from "../data/http.js";
import { ownShifts } from "../data/own-shifts.js";
import { calendar } from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { matcherToApi, oneOf } from "../filter/matcher.js";
import { peopleOf, shiftsOf, standInsFor } from "../model/shifts.js";
import { isoTime } from "../text/calendar.js";
import { DAY, WEEK } from "../text/duration.js";
import { capitalize, joinPresent } from "../text/words.js";
import { applyChanges, deleteSilence, postSilence, undoChanges } from "./write.js";

const MOST_SHIFTS = 30;

/**
 * Asks who takes over, and for what time. It offers the user, and the first shift that is not theirs already.
 * @param {ApiOnCall} schedule from now on
 * @param {ApiOnCall[]} all their participants can stand in too
 */
export function takeOver(schedule, all) {
  const shifts = shiftsOf(schedule).slice(0, MOST_SHIFTS);
  const members = standInsFor(schedule, all);
  const form = { member: ownName(members), shift: "0", from: "", until: "", comment: "" };
  /** @param {string} index */
  const chooseShift = (index) => {
    const { from, to } = shifts[Number(index)];
    const start = Math.max(from, now());
    const until = calendar.toField(Number.isFinite(to) ? to : start + DAY);
    Object.assign(form, { shift: index, from: calendar.toField(start), until });
  };
  const firstOfOthers = shifts.findIndex(({ member }) => member !== form.member);
  chooseShift(String(Math.max(firstOfOthers, 0)));
  openDialog({
    title: `Take over ${schedule.receiver}`,
    action: "Take over",
    waits: true,
    content: () => [
      personField("Who", members, form, "member"),
      shifts.length > 1 &&
        labelled("Shift", dropdown("Shift", shifts.map(shiftOption), form.shift, chooseShift)),
      periodFields(form),
    ],
    submit: () => {
      const shift = shifts[Number(form.shift)];
      const period = { from: exactTime(form.from, shift.from), to: exactTime(form.until, shift.to) };
      return postOverride(oneOf("amserver_on_call", [schedule.receiver]), form, period);
    },
  });
}

/**
 * Asks who is away and for what time, and gives all their shifts to somebody else.
 * @param {ApiOnCall} schedule from now on
 * @param {ApiOnCall[]} all
 */
export function reportAbsence(schedule, all) {
  const [people, members] = [peopleOf(schedule), standInsFor(schedule, all)];
  const [from, until] = [now(), now() + WEEK].map((time) => calendar.toField(time));
  const form = { away: ownName(people), member: "", from, until, comment: "" };
  openDialog({
    title: "Somebody is away",
    action: "Hand over all shifts",
    waits: true,
    content: () => [
      personField("Who is away", people, form, "away"),
      personField("Who stands in", members, form, "member"),
      periodFields(form),
      h("p.small.soft", "This covers every schedule, and also shifts that the person has taken over."),
    ],
    submit: () => {
      if (form.member === form.away) throw new Error("Choose somebody else to stand in.");
      const period = { from: calendar.fromField(form.from), to: calendar.fromField(form.until) };
      return postOverride(oneOf("amserver_member", [form.away]), form, period);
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
 */
function personField(label, names, form, key) {
  return labelled(
    label,
    h(
      "select.field",
      { "aria-label": label, required: true, ...bindText(form, key) },
      h("option", { value: "" }, "Choose…"),
      names.map((name) => h("option", { value: name }, name)),
    ),
  );
}

/** @param {{from: string, until: string, comment: string}} form */
function periodFields(form) {
  /** @param {"from" | "until"} key */
  const timeField = (key) =>
    h("input.field", { type: "datetime-local", required: true, ...bindText(form, key) });
  return [
    labelled(`From (${calendar.zone} time)`, timeField("from")),
    labelled("Until", timeField("until")),
    labelled("Comment (optional)", h("input.field", bindText(form, "comment"))),
  ];
}

/**
 * A field has no seconds, and the rest of a shift would be a shift of its own.
 * @param {string} field
 * @param {number} offered
 */
const exactTime = (field, offered) =>
  field === calendar.toField(offered) ? offered : calendar.fromField(field);

/**
 * @param {Shift} shift
 * @param {number} index
 */
function shiftOption({ member, from, to }, index) {
  const start = index === 0 ? "now" : calendar.moment(from);
  return [
    String(index),
    `${member}, from ${start}${Number.isFinite(to) ? ` to ${calendar.moment(to)}` : ""}`,
  ];
}

/**
 * The server may accept it with a warning, for example that the backup is now the same person.
 * @param {Matcher} shifts
 * @param {{member: string, away?: string, comment: string}} form
 * @param {Period} wanted
 */
async function postOverride(shifts, { member, away, comment }, wanted) {
  const period = { from: Math.max(wanted.from, now()), to: wanted.to };
  if (!(period.to > period.from)) throw new Error("Enter an end that is after the start and in the future.");
  const response = await request(`${API_V2}/silences`, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify({
      matchers: [matcherToApi(shifts)],
      startsAt: isoTime(period.from),
      endsAt: isoTime(period.to),
      createdBy: store.user || away || member,
      comment: comment.trim(),
      annotations: { amserver_override: member },
    }),
  });
  const { silenceID } = await response.json();
  const warning = /"(.*)"/.exec(response.headers.get("Warning") ?? "")?.[1].replace(/\\(.)/g, "$1") ?? "";
  await connection.refresh();
  showToast(joinPresent([`${member} takes over, ${calendar.span(period)}`, capitalize(warning)], ". "), () =>
    undoChanges([() => deleteSilence(silenceID)]),
  );
}

/** @param {Silence} override */
export function endOverride({ raw, state, standIn }) {
  const isActive = state === "active";
  const expire = async () => {
    await deleteSilence(raw.id);
    return () => postSilence({ ...raw, id: undefined });
  };
  openDialog({
    title: isActive ? `End the shift of ${standIn}?` : `Remove the shift of ${standIn}?`,
    action: isActive ? "End" : "Remove",
    content: () =>
      h(
        "p.text",
        isActive
          ? "Whoever gets the shift back is notified at once of what is neither acknowledged nor muted."
          : "The shift stays with the participant who has it without this override.",
      ),
    submit: () => applyChanges([expire], isActive ? "Override ended" : "Override removed"),
  });
}
