// Says that a change of a repeating silence that has begun does not reach its series.

import { calendar } from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";

/**
 * Nothing if none of the silences returns. A next occurrence that is among them changes too, so it is not named.
 * @param {Silence[]} silences
 * @param {string} action such as "This ends"
 */
export function occurrenceNote(silences, action) {
  const ids = new Set(silences.map(({ id }) => id));
  const next = silences.flatMap((one) => store.nextOccurrence(one) ?? []).filter(({ id }) => !ids.has(id));
  const links = next.map(({ id, startsAt }, index) => [
    index > 0 && ", ",
    h("a.link", { href: `#/silences/${id}`, onclick: closeDialog }, calendar.moment(startsAt)),
  ]);
  return (
    links.length > 0 &&
    h(
      "p.occurrence",
      h("strong", `${action} only this occurrence.`),
      " The series stays as it is, unless you change or expire its next occurrence: ",
      links,
    )
  );
}

function closeDialog() {
  document.querySelector("dialog")?.close();
}
