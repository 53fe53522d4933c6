// Giving a turn to somebody else, and taking that back.

import { bindText, dropdown, labelled } from "../components/controls.js";
import { openDialog } from "../components/dialog.js";
import { showToast } from "../components/toast.js";
import { now } from "../data/clock.js";
import { connection } from "../data/connection.js";
import { API_V2, request } from "../data/http.js";
import { calendar } from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { matcherToApi, oneOf } from "../filter/matcher.js";
import { unique } from "../model/collections.js";
import { turnsOf } from "../model/turns.js";
import { isoTime } from "../text/calendar.js";
import { DAY } from "../text/duration.js";
import { capitalize, joinPresent, messageOf } from "../text/words.js";
import { applyChanges, deleteSilence, postSilence, undoChanges } from "./write.js";

const MOST_TURNS = 30;

/**
 * Asks who takes over, and for what time. It offers the rest of the current turn first.
 * @param {ApiOnCall} rotation from now on
 * @param {ApiOnCall[]} all their members can stand in too
 */
export function takeOver(rotation, all) {
  const turns = turnsOf(rotation).slice(0, MOST_TURNS);
  const members = unique([rotation, ...all].flatMap((one) => one.members));
  const others = members.filter((member) => member !== turns[0].member);
  const form = {
    member: others.find((member) => member === store.user) ?? others[0] ?? members[0],
    turn: "0",
    from: "",
    until: "",
    comment: "",
  };
  /** @param {string} index */
  const chooseTurn = (index) => {
    const { from, to } = turns[Number(index)];
    const start = Math.max(from, now());
    const until = calendar.toField(Number.isFinite(to) ? to : start + DAY);
    Object.assign(form, { turn: index, from: calendar.toField(start), until });
  };
  chooseTurn("0");
  /** @param {"from" | "until"} key */
  const timeField = (key) =>
    h("input.field", { type: "datetime-local", required: true, ...bindText(form, key) });
  openDialog({
    title: `Take over ${rotation.receiver}`,
    action: "Take over",
    content: () => [
      labelled(
        "Who",
        dropdown(
          "Who",
          members.map((member) => [member]),
          form.member,
          (member) => Object.assign(form, { member }),
        ),
      ),
      turns.length > 1 && labelled("Turn", dropdown("Turn", turns.map(turnOption), form.turn, chooseTurn)),
      labelled(`From (${calendar.zone} time)`, timeField("from")),
      labelled("Until", timeField("until")),
      labelled("Comment (optional)", h("input.field", bindText(form, "comment"))),
    ],
    submit: () => {
      const turn = turns[Number(form.turn)];
      const [from, to] = [Math.max(exactTime(form.from, turn.from), now()), exactTime(form.until, turn.to)];
      if (!(to > from)) throw new Error("Enter an end that is after the start and in the future.");
      postOverride(rotation.receiver, form.member, { from, to }, form.comment.trim());
    },
  });
}

/**
 * A field has no seconds, and the rest of a turn would be a turn of its own.
 * @param {string} field
 * @param {number} offered
 */
const exactTime = (field, offered) =>
  field === calendar.toField(offered) ? offered : calendar.fromField(field);

/**
 * @param {Turn} turn
 * @param {number} index
 */
function turnOption({ member, from, to }, index) {
  const start = index === 0 ? "now" : calendar.moment(from);
  return [
    String(index),
    `${member}, from ${start}${Number.isFinite(to) ? ` to ${calendar.moment(to)}` : ""}`,
  ];
}

/**
 * The server may accept it with a warning, for example that the backup is now the same person.
 * @param {string} receiver
 * @param {string} member
 * @param {Period} period
 * @param {string} comment
 */
async function postOverride(receiver, member, period, comment) {
  try {
    const response = await request(`${API_V2}/silences`, {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify({
        matchers: [matcherToApi(oneOf("amserver_on_call", [receiver]))],
        startsAt: isoTime(period.from),
        endsAt: isoTime(period.to),
        createdBy: store.user || member,
        comment,
        annotations: { amserver_override: member },
      }),
    });
    const { silenceID } = await response.json();
    const warning = /"(.*)"/.exec(response.headers.get("Warning") ?? "")?.[1].replace(/\\(.)/g, "$1") ?? "";
    await connection.refresh();
    showToast(
      joinPresent([`${member} takes over, ${calendar.span(period)}`, capitalize(warning)], ". "),
      () => undoChanges([() => deleteSilence(silenceID)]),
    );
  } catch (error) {
    showToast(`Failed: ${messageOf(error)}`);
  }
}

/** @param {Silence} override */
export function endOverride({ raw, state, standIn }) {
  const isActive = state === "active";
  const expire = async () => {
    await deleteSilence(raw.id);
    return () => postSilence({ ...raw, id: undefined });
  };
  openDialog({
    title: isActive ? `End the turn of ${standIn}?` : `Remove the turn of ${standIn}?`,
    action: isActive ? "End" : "Remove",
    content: () =>
      h(
        "p.text",
        isActive
          ? "Whoever gets the turn back is notified at once of what is neither acknowledged nor muted."
          : "The turn stays with the member who has it without this override.",
      ),
    submit: () => applyChanges([expire], isActive ? "Override ended" : "Override removed"),
  });
}
