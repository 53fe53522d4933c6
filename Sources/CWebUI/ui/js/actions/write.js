// Writes silences to the server, and reports how it went.

import { rejectsClick } from "../components/stray-click.js";
import { showToast } from "../components/toast.js";
import { connection } from "../data/connection.js";
import { API_V2, postJson, request } from "../data/http.js";
import { store } from "../data/store.js";
import { messageOf } from "../text/words.js";

/** @typedef {() => Promise<unknown>} Undo */

/** The longest time between the two presses of a double click, in milliseconds. */
const DOUBLE_CLICK_TIME = 500;

/**
 * For each recent action, the time from which it may be repeated. That is `Infinity` while it is under way.
 * @type {Map<string, number>}
 */
const repeatableAt = new Map();

/**
 * @param {PostableSilence} silence
 * @returns {Promise<string>} its id
 */
export async function postSilence({ id, matchers, startsAt, endsAt, createdBy, comment, annotations }) {
  const answer = await postJson(`${API_V2}/silences`, {
    id,
    matchers,
    startsAt,
    endsAt,
    createdBy,
    comment,
    // Without the member, the server would keep its own annotations.
    annotations: annotations ?? {},
  });
  return answer.silenceID;
}

/** @param {string} id */
export const deleteSilence = (id) => request(`${API_V2}/silence/${id}`, { method: "DELETE" });

/**
 * @param {PostableSilence} silence
 * @returns {Promise<Undo>}
 */
export async function createSilence(silence) {
  return (await saveSilence(silence)).undo;
}

/**
 * Creates or changes a silence. If it repeats and has begun, the server adds the next occurrence, which the
 * undo takes back too.
 * @param {PostableSilence} silence
 */
export async function saveSilence(silence) {
  const known = store.silencesById;
  const before = known.get(silence.id ?? "");
  const id = await postSilence(silence);
  const undo = async () => {
    if (silence.annotations?.amserver_repeat) {
      await connection.refresh();
      const saved = store.silencesById.get(id);
      const next = store.silences.find((other) => !known.has(other.id) && saved?.isFollowedBy(other));
      if (next) await deleteSilence(next.id);
    }
    await (before ? postSilence({ ...before.raw, id }) : deleteSilence(id));
  };
  return { id, undo };
}

/**
 * @param {Silence} silence
 * @param {Partial<PostableSilence>} changes
 * @returns {Promise<Undo>}
 */
export async function updateSilence({ raw }, changes) {
  const id = await postSilence({ ...raw, ...changes });
  return () => postSilence({ ...raw, id });
}

/**
 * Makes changes until one fails, and offers to undo those that were made.
 * @param {(() => Promise<Undo>)[]} changes
 * @param {string} success
 * @param {MenuItem} [next] what to offer if all succeed
 * @param {string} [identity] the action and its target, if a quick repeat of it would do harm
 * @param {string} [undoEffect] what the undo does besides restoring the earlier state
 */
export async function applyChanges(changes, success, next, identity, undoEffect) {
  const startedAt = performance.now();
  for (const [other, time] of repeatableAt) if (time <= startedAt) repeatableAt.delete(other);
  if (rejectsClick() || (identity && repeatableAt.has(identity))) return;
  if (identity) repeatableAt.set(identity, Infinity);
  /** @type {Undo[]} */
  const undos = [];
  let message = success;
  try {
    for (const change of changes) undos.push(await change());
  } catch (error) {
    message = `${undos.length ? `Stopped after ${undos.length} of ${changes.length}` : "Failed"}: ${messageOf(error)}`;
  }
  await connection.refresh();
  if (identity) repeatableAt.set(identity, message === success ? startedAt + DOUBLE_CLICK_TIME : 0);
  showToast(
    message,
    undos.length ? () => undoChanges(undos) : undefined,
    message === success ? next : undefined,
    undoEffect,
  );
}

/** @param {Undo[]} undos */
export async function undoChanges(undos) {
  repeatableAt.clear();
  const results = await Promise.allSettled(undos.map((undo) => undo()));
  const failure = results.find((result) => result.status === "rejected");
  await connection.refresh();
  showToast(failure ? `Could not undo: ${messageOf(failure.reason)}` : "Undone");
}
