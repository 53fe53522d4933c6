// The inhibition rules, and what each of them inhibits now.

import { emptyState, pendingNote } from "../../components/content.js";
import { alertLine } from "../../components/line.js";
import { API_OWN, getJson } from "../../data/http.js";
import { Query } from "../../data/query.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { withQuery } from "../../model/address.js";
import { plural } from "../../text/words.js";
import { inhibitionRule } from "../alerts/suppressions.js";

/** @type {Query<number, ApiInhibition[]>} */
const rules = new Query(() => getJson(`${API_OWN}/inhibitions`, { limit: 20 }));

export function inhibitionList() {
  // The count is the input, so that the rules are loaded again when it changes.
  const list =
    rules.read(store.alerts.filter((alert) => alert.raw.status.inhibitedBy.length).length) ?? rules.latest;
  if (!list) return pendingNote(rules);
  return list.length
    ? h("div", list.map(ruleSection))
    : emptyState("No inhibition rules", "The configuration has no inhibit_rules.");
}

/** @param {ApiInhibition} rule */
function ruleSection(rule) {
  const bySource = Map.groupBy(rule.inhibited, ({ source }) => source);
  return h(
    "section.rule",
    h(
      "div.stack",
      h("h2", rule.name || `Rule ${rule.index + 1}`),
      inhibitionRule(rule),
      h(
        "p.soft",
        `${plural(rule.sourceCount, "source")} firing, ${plural(rule.targetCount, "alert")} inhibited.`,
      ),
    ),
    h(
      "div",
      Array.from(bySource, ([source, targets]) => [
        line(source),
        h(
          "div.targets",
          targets.map(({ target }) => line(target)),
        ),
      ]),
      rule.targetCount > rule.inhibited.length &&
        h(
          "a.link",
          { href: withQuery("#/alerts", { filter: "@state=inhibited" }) },
          "Show all inhibited alerts",
        ),
    ),
  );
}

/** @param {string} id */
function line(id) {
  const alert = store.alertsById.get(id);
  return alert && alertLine(alert);
}
