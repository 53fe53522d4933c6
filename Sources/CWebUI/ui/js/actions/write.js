// Writes silences to the server, and reports how it went.

import { showToast } from "../components/toast.js";
import { connection } from "../data/connection.js";
import { API_V2, postJson, request } from "../data/http.js";
import { messageOf } from "../text/words.js";

/** @typedef {() => Promise<unknown>} Undo */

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
    annotations,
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
  const id = await postSilence(silence);
  return () => deleteSilence(id);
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
 */
export async function applyChanges(changes, success) {
  /** @type {Undo[]} */
  const undos = [];
  let message = success;
  try {
    for (const change of changes) undos.push(await change());
  } catch (error) {
    message = `${undos.length ? `Stopped after ${undos.length} of ${changes.length}` : "Failed"}: ${messageOf(error)}`;
  }
  await connection.refresh();
  showToast(message, undos.length ? () => undoChanges(undos) : undefined);
}

/** @param {Undo[]} undos */
export async function undoChanges(undos) {
  const results = await Promise.allSettled(undos.map((undo) => undo()));
  const failure = results.find((result) => result.status === "rejected");
  await connection.refresh();
  showToast(failure ? `Could not undo: ${messageOf(failure.reason)}` : "Undone");
}
