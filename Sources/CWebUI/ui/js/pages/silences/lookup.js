// Finds the silence that the address names. Expired ones are not in the store.

import { pageHead } from "../../components/content.js";
import { API_V2, getJson, nullIfMissing } from "../../data/http.js";
import { address } from "../../data/navigation.js";
import { Query } from "../../data/query.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { Silence } from "../../model/silence.js";

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

const fetched = new Query(async (/** @type {string} */ id) => {
  const raw = await getJson(`${API_V2}/silence/${id}`).catch(nullIfMissing);
  return raw ? new Silence(raw) : null;
});

/**
 * Draws the silence, or says why there is none.
 * @param {(silence: Silence) => Child} view
 */
export function withSilence(view) {
  const { id } = address;
  const search = h("a", { href: "#/silences" }, "Search the silences");
  if (!UUID.test(id)) return pageHead("Not a silence ID", search);
  const silence = store.silencesById.get(id) ?? fetched.read(id);
  const ignored = store.overrides.find((one) => one.id === id)?.raw.ignored;
  if (silence?.standIn)
    return pageHead(
      ignored ? `This override is ignored: ${ignored}` : `This override gives shifts to ${silence.standIn}`,
      h("a", { href: "#/on-call" }, "Show who is on call"),
    );
  if (silence) return view(silence);
  return silence === null
    ? pageHead("This silence does not exist (any more)", search)
    : pageHead("Silence", fetched.error || "Loading…");
}
