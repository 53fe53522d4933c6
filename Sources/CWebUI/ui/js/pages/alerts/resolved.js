// What a filter found before its alerts resolved. A link in a notification is often opened after that.

import { filterTerms } from "../../components/filter-chips.js";
import { storyLine } from "../../components/story.js";
import { now } from "../../data/clock.js";
import { settings, severityScale } from "../../data/preferences.js";
import { Query } from "../../data/query.js";
import { fetchMatching } from "../../data/resolved.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { writeMatcher } from "../../filter/matcher.js";
import { applyFilter, writeFilter } from "../../filter/terms.js";
import { withQuery } from "../../model/address.js";
import { memoize } from "../../model/collections.js";
import { LineWriter } from "../../model/lines.js";
import { filterableRecords } from "../../model/records.js";
import { lastStories } from "../../model/story.js";

const MOST_STORIES = 10;

export class ResolvedMatches {
  #query = new Query(fetchMatching);
  #find = memoize(matchingStories);

  view() {
    const { on } = filterTerms();
    if (!store.has("history") || on.length === 0 || on.some(({ error }) => error)) return null;
    const records = this.#query.read(on.filter(({ kind }) => kind === "label").map(writeMatcher));
    if (!records) return h("p.pad.bad", this.#query.error);
    const { stories, lines } = this.#find(records, on, store.alerts);
    const href = withQuery("#/history", { filter: writeFilter(on) });
    return h(
      "section.resolved",
      stories.length > 0 && h("h2", "Resolved in the last 24 hours"),
      stories.slice(0, MOST_STORIES).map((story) => storyLine(story, lines.lineOf(story))),
      h("a.link", { href }, "Search the history with this filter"),
    );
  }
}

/**
 * @param {HistoryRecord[]} records
 * @param {Term[]} terms
 * @param {Alert[]} alerts
 */
function matchingStories(records, terms, alerts) {
  const found = new Set(
    applyFilter(filterableRecords(records, severityScale), terms, now()).map(({ record }) => record),
  );
  const kept = records.filter((record) => record.kind === "silence" || found.has(record));
  const stories = lastStories(kept, store.alertsById, severityScale);
  return { stories, lines: new LineWriter([...alerts, ...stories], settings) };
}
