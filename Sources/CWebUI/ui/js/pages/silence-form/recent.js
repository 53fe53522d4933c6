// The part of the preview that shows which other alerts the matchers would have muted lately.

import { severitySign } from "../../components/signs.js";
import { now } from "../../data/clock.js";
import { API_OWN, getJson } from "../../data/http.js";
import { severityScale } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { redraw } from "../../dom/render.js";
import { oneOf, sortMatchers, writeSelector } from "../../filter/matcher.js";
import { withQuery } from "../../model/address.js";
import {
  describeCriticalNames,
  findRecentNames,
  listsAlertNames,
  RECENT_DAYS,
  recentTitle,
  withoutCurrent,
} from "../../model/recent-names.js";
import { isoTime } from "../../text/calendar.js";
import { DAY } from "../../text/duration.js";

/** In milliseconds. */
const TYPING_PAUSE = 400;
const RECORDS_PER_REQUEST = 100;

export class RecentNames {
  /** The sentence about the critical names of the last view, for the place beside Save. */
  note = "";
  #selector = "";
  #timer = 0;
  #search = new AbortController();
  /** @type {Awaited<ReturnType<typeof findRecentNames>> | undefined} */
  #found;

  /**
   * Never says that nothing else matched: the history may be incomplete, and new alerts may come.
   * @param {Matcher[]} matchers none while there is nothing to preview
   * @param {Alert[]} current the alerts that match now
   */
  view(matchers, current) {
    this.#follow(matchers, current);
    const names = withoutCurrent(this.#found?.names ?? [], current);
    const mayBeMore = Boolean(this.#found?.mayBeMore);
    this.note = describeCriticalNames(names, mayBeMore);
    const items = names.map((recent) =>
      h(
        "li",
        { key: recent.name },
        severitySign(recent.severity, recent.severity.name),
        h(
          "a.link",
          { href: historyLink(recent.name, matchers), target: "_blank" },
          h("bdi", recentTitle(recent)),
        ),
      ),
    );
    return (
      items.length > 0 && [
        h("h3.faint", `In the last ${RECENT_DAYS} days, it would also have muted`),
        h("ul.recent-names", items, mayBeMore && h("li.soft", "and maybe more")),
      ]
    );
  }

  /**
   * Searches once for each change of the matchers. Live updates do not count, because a search can read the whole
   * history.
   * @param {Matcher[]} matchers
   * @param {Alert[]} current
   */
  #follow(matchers, current) {
    const selector = writeSelector(sortMatchers(matchers));
    if (selector === this.#selector) return;
    this.#selector = selector;
    this.#found = undefined;
    clearTimeout(this.#timer);
    this.#search.abort();
    if (matchers.length === 0 || listsAlertNames(matchers) || !store.has("history")) return;
    this.#search = new AbortController();
    const { signal } = this.#search;
    // The rows of the form change in place.
    const asked = matchers.map((matcher) => ({ ...matcher }));
    this.#timer = setTimeout(async () => {
      // The list is only an aid, so the form stays as it is if the history fails.
      const found = await findRecentNames(asked, current, severityScale, firingRecords(signal)).catch(
        () => undefined,
      );
      if (signal.aborted) return;
      this.#found = found;
      redraw();
    }, TYPING_PAUSE);
  }
}

/**
 * @param {AbortSignal} signal ends the search before its next request
 * @returns {Parameters<typeof findRecentNames>[3]}
 */
function firingRecords(signal) {
  const start = isoTime(now() - RECENT_DAYS * DAY);
  return (filter, cursor) => {
    signal.throwIfAborted();
    const query = { kind: "alert", status: "firing", start, filter, limit: RECORDS_PER_REQUEST, cursor };
    return getJson(`${API_OWN}/history`, query);
  };
}

/**
 * @param {string} name
 * @param {Matcher[]} matchers
 */
function historyLink(name, matchers) {
  const filter = writeSelector([oneOf("alertname", [name]), ...matchers]);
  return withQuery("#/history", { filter, range: `${RECENT_DAYS}d` });
}
