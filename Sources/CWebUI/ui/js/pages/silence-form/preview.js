// Shows, while the form is being filled in, which alerts the silence will hold.

import { pairs } from "../../components/content.js";
import { textButton } from "../../components/controls.js";
import { alertLines } from "../../components/line.js";
import { alertsLink, severitySign } from "../../components/signs.js";
import { now } from "../../data/clock.js";
import { API_OWN, queryJson } from "../../data/http.js";
import { settings, severityScale } from "../../data/preferences.js";
import { Query } from "../../data/query.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { isRegex, isRunnable, matcherToApi, writeSelector } from "../../filter/matcher.js";
import { isMalformedRegex } from "../../filter/regex.js";
import { frequentValues } from "../../filter/suggest.js";
import { STATES } from "../../model/alert.js";
import { muteTest } from "../../model/page-labels.js";
import { severityCount } from "../../model/severity.js";
import { previewLocally, silenceWarnings } from "../../model/silence-preview.js";
import { explainUnbounded } from "../../model/silence-reach.js";
import { formatNumber, joinPresent, plural } from "../../text/words.js";
import { RecentNames } from "./recent.js";

const FIRST_ALERTS = 10;
const MOST_PREVIEWED = 200;
const MOST_VALUES = 3;
const MOST_DIFFERENCES = 6;

export class SilencePreview {
  /**
   * The gravest warning of the last view, for where the preview is out of sight.
   * @type {Child}
   */
  caution;
  /** The number of alerts in the last view. */
  summary = "";
  #limit = FIRST_ALERTS;
  #query = new Query(fetchPreview);
  #recent = new RecentNames();

  /** What else it would have muted, if that is critical. */
  get note() {
    return this.#recent.note;
  }

  /** @param {SilenceDraft} draft */
  view(draft) {
    const obstacle = whyNoPreview(draft);
    const matchers = obstacle ? [] : draft.matchers;
    const answer = obstacle ? undefined : this.#query.read({ matchers, total: store.alerts.length });
    const preview = answer ?? this.#query.latest;
    const matched = obstacle ? [] : previewedAlerts(matchers, answer);
    [this.caution, this.summary] = [null, ""];
    return [
      obstacle || !preview
        ? unavailable(obstacle || this.#query.error || "Loading…")
        : this.#current(draft, preview, matched),
      // An acknowledgement does not apply to alerts that start later.
      this.#recent.view(draft.annotation("amserver_ack") ? [] : matchers, matched),
    ];
  }

  /**
   * @param {SilenceDraft} draft
   * @param {ApiPreview} preview
   * @param {Alert[]} matched by priority
   */
  #current(draft, preview, matched) {
    const { matchers } = draft;
    const isComplete = matchers.every(isRunnable) || matched.length === preview.count;
    this.summary = plural(preview.count, "alert");
    const { from, to } = draft.period(now());
    const alerts = matched.toSorted((a, b) => a.severity.rank - b.severity.rank).slice(0, this.#limit);
    const ids = [draft.id, store.nextOccurrence(store.silencesById.get(draft.id ?? ""))?.id];
    const warnings = silenceWarnings(preview, { duration: to - from, ids }, settings);
    const cautions = warnings.map(({ level, text, silenceId }) =>
      h(
        "p.caution",
        severitySign({ level }),
        silenceId ? h("a", { href: `#/silences/${silenceId}` }, text) : text,
      ),
    );
    const gravest = warnings.find(({ level }) => level === "critical") ?? warnings.at(0);
    this.caution = gravest && h("p.caution", { "aria-hidden": true }, severitySign(gravest), gravest.text);
    return [
      h(
        "h2",
        { "aria-live": "polite" },
        preview.count ? `${this.summary} will be silenced` : "No alerts match now",
      ),
      preview.count > 0 && shares(preview),
      cautions,
      alertLines(alerts, { target: "_blank" }),
      matched.length > alerts.length && this.#showMore(matchers),
      preview.count > 1 && isComplete && differences(preview, matched),
    ];
  }

  /** @param {Matcher[]} matchers */
  #showMore(matchers) {
    if (this.#limit === MOST_PREVIEWED)
      return h(
        "a.link",
        { href: alertsLink(writeSelector(matchers)), target: "_blank" },
        "Show all in a new tab",
      );
    return textButton("Show more", () => {
      this.#limit = MOST_PREVIEWED;
    });
  }
}

/**
 * By priority. If the browser cannot run a pattern, they are those that the server has listed.
 * @param {Matcher[]} matchers
 * @param {ApiPreview | undefined} preview
 */
function previewedAlerts(matchers, preview) {
  const matches = muteTest(matchers);
  if (matchers.every(isRunnable)) return store.alerts.filter(({ labels }) => matches(labels));
  const listed = new Set(preview?.alerts?.map(({ fingerprint }) => fingerprint));
  return store.alerts.filter(({ id }) => listed.has(id));
}

/**
 * The values of the labels in which the alerts differ, those with the fewest first.
 * @param {ApiPreview} preview
 * @param {Alert[]} matched
 */
function differences({ differingLabels }, matched) {
  const telling = new Set(
    matched
      .slice(0, MOST_PREVIEWED)
      .flatMap((alert) => store.lines.lineOf(alert).labels.map(({ name }) => name)),
  );
  const rows = Object.keys(differingLabels)
    .filter((name) => telling.has(name) || name === "alertname")
    .sort((a, b) => differingLabels[a] - differingLabels[b])
    .slice(0, MOST_DIFFERENCES)
    .map((name) => {
      const values = frequentValues(matched, name).map(([value]) => value);
      const more = values.length - MOST_VALUES;
      return [
        name,
        values.slice(0, MOST_VALUES).join(", ") + (more > 0 ? ` and ${formatNumber(more)} more` : ""),
      ];
    });
  return rows.length > 0 && [h("h3.faint", "They differ in"), pairs(rows)];
}

/** @param {SilenceDraft} draft */
function whyNoPreview({ matchers, refused, hasUnreadableRow }) {
  const invalid = matchers.find((matcher) => isRegex(matcher) && isMalformedRegex(matcher.value));
  if (refused.length) return "Remove the parts in red first.";
  if (hasUnreadableRow) return "Complete the matcher in the label field.";
  if (matchers.length === 0) return "Add a matcher to see which alerts it silences.";
  if (explainUnbounded(matchers)) return "At least one matcher must not accept an empty value.";
  if (invalid) return `The value of ${invalid.name} is not a regular expression.`;
  const isCountable = store.has("preview") || matchers.every(isRunnable);
  return isCountable ? "" : "The browser cannot run one of the patterns. You can still save the silence.";
}

/** @param {string} reason */
const unavailable = (reason) => [h("h2", "Preview"), h("p.soft", reason)];

/**
 * `total` is part of the input so that the preview is renewed when alerts come or go.
 * @param {{matchers: Matcher[], total: number}} input
 * @returns {Promise<ApiPreview>}
 */
async function fetchPreview({ matchers }) {
  if (!store.has("preview")) return previewLocally(matchers, store);
  /** @type {ApiPreview} */
  const preview = await queryJson(`${API_OWN}/silences/preview`, {
    matchers: matchers.map(matcherToApi),
    limit: matchers.every(isRunnable) ? 0 : MOST_PREVIEWED,
    severityLabel: settings.severityLabel,
  });
  // The API counts acknowledged alerts as silenced.
  const held = previewedAlerts(matchers, preview).filter((alert) => alert.acknowledgement).length;
  preview.byState.silenced = Math.max(0, preview.byState.silenced - held);
  return preview;
}

/**
 * The matching alerts by severity and state, and their share of all.
 * @param {ApiPreview} preview
 */
function shares({ bySeverity, byState, count, total }) {
  const parts = Object.entries(bySeverity)
    .map(([name, alerts]) => ({ severity: severityScale.named(name), alerts }))
    .sort((a, b) => a.severity.rank - b.severity.rank);
  const already = joinPresent(
    STATES.map((state) => byState[state] && `${formatNumber(byState[state])} ${state}`),
  );
  return [
    h(
      "p.soft",
      `${parts.map(({ severity, alerts }) => severityCount(severity, alerts)).join(", ")}. `,
      already && `${already} already.`,
    ),
    h(
      "div.share",
      { "aria-hidden": true },
      parts.map(({ severity, alerts }) =>
        h("i", { class: severity.level, style: { "flex-grow": alerts, "--fill": severity.color } }),
      ),
      h("i.rest", { style: { "flex-grow": total - count } }),
    ),
  ];
}
