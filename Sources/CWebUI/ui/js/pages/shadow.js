// Where a shadow and its peers differ: the verdict, then the notifications of each kind.

import { pageHead, timeText } from "../components/content.js";
import { now } from "../data/clock.js";
import { API_OWN, getJson } from "../data/http.js";
import { Query } from "../data/query.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { formatDuration } from "../text/duration.js";
import { formatNumber, listWords, plural } from "../text/words.js";

/** @type {[ShadowKind, string, string][]} */
const DIFFERENCE_KINDS = [
  ["only-theirs", "Only they sent", "This server would have stayed silent."],
  ["only-ours", "Only we would have sent", "The peers sent nothing, or their attempts failed."],
  ["other-alerts", "Other alerts", "Both sides notified, but not of the same alerts."],
  ["would-fail", "Ours would have failed", "The message could not be rendered as configured."],
];

/** @implements {Page} */
export class ShadowPage {
  title = "Shadow";
  /** @type {Query<null, ApiShadow>} */
  #query = new Query(() => getJson(`${API_OWN}/shadow`));

  view() {
    if (!store.has("shadow")) return pageHead("This server is no shadow", "It sends its notifications.");
    const result = this.#query.read(null);
    if (!result) return pageHead("Shadow", this.#query.error || "Loading…");
    const total = DIFFERENCE_KINDS.reduce((sum, [kind]) => sum + result.counts[kind], 0);
    const verdict =
      total > 0 ? plural(total, "difference") : result.same > 0 ? "No difference" : "Nothing compared yet";
    return [
      pageHead(verdict, summary(result)),
      h(
        "div.split",
        h(
          "div",
          pauseNote(result),
          DIFFERENCE_KINDS.map((kind) => differenceSection(result, ...kind)),
        ),
      ),
    ];
  }
}

/** @param {ApiShadow} result */
function summary({ since, same, pending, peers }) {
  return [
    `${formatDuration(now() - Date.parse(since))} beside ${listWords(peers) || "no peer"}. `,
    `${plural(same, "notification is", "notifications are")} the same`,
    pending > 0 ? `, and ${plural(pending, "is", "are")} not judged yet.` : ".",
  ];
}

/** @param {ApiShadow} result */
function pauseNote({ warmUpEndsAt }) {
  if (!warmUpEndsAt) return h("p.pad.bad", "No peer is reached, so nothing is compared.");
  return (
    Date.parse(warmUpEndsAt) > now() &&
    h("p.pad.soft", "Nothing is compared until the warm-up ends at ", timeText(warmUpEndsAt), ".")
  );
}

/**
 * @param {ApiShadow} result
 * @param {ShadowKind} kind
 * @param {string} title
 * @param {string} meaning
 */
function differenceSection({ counts, differences }, kind, title, meaning) {
  const listed = differences.filter((one) => one.kind === kind).toReversed();
  const more = counts[kind] > listed.length && ` The latest ${formatNumber(listed.length)} are listed.`;
  return h(
    "section.differences",
    { key: kind },
    h("h2", title, " ", h("span", { class: listed.length ? "bad" : "soft" }, formatNumber(counts[kind]))),
    listed.length > 0 && [h("p.soft", meaning, more), h("ul", listed.map(differenceLine))],
  );
}

/** @param {ApiShadow["differences"][number]} difference */
function differenceLine({ time, receiver, integration, groupKey, reason }) {
  const labels = groupKey.replace(/^.*\}:(?=\{)/s, "");
  return h(
    "li",
    timeText(time),
    h("span", h("b", receiver), " ", h("span.soft", integration)),
    h("code", { title: groupKey }, labels),
    h("span", reason),
  );
}
