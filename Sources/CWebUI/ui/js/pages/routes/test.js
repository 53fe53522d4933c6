// Tries labels on the route tree, at any time.

import { copyText } from "../../actions/clipboard.js";
import { labelled, textButton } from "../../components/controls.js";
import { menuButton } from "../../components/dialog.js";
import { API_OWN, getJson, queryJson } from "../../data/http.js";
import { address, changeQuery, serverUrl } from "../../data/navigation.js";
import { calendar } from "../../data/preferences.js";
import { Query } from "../../data/query.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { equalMatchers, writeMatcher } from "../../filter/matcher.js";
import { unique } from "../../model/collections.js";
import { labelsText } from "../../model/labels.js";
import { inhibitorsOf, parseLabels } from "../../model/routes.js";
import { isoTime, parseTime } from "../../text/calendar.js";
import { amtoolCommand } from "../../text/export.js";
import { isolateText, plural } from "../../text/words.js";
import { mutedNote } from "./tree.js";

const MOST_EXAMPLES = 15;

/** @typedef {ApiRouteTest & {onCall: ApiOnCall[], rules: ApiInhibition[]}} TestResult */

export class RouteTest {
  /** @type {Query<{labels: Labels, at?: string}, TestResult>} */
  #query = new Query(async (body) => ({
    ...(await queryJson(`${API_OWN}/routes/test`, body)),
    onCall: store.has("oncall") ? await getJson(`${API_OWN}/oncall`, { start: body.at }) : [],
    rules: await getJson(`${API_OWN}/inhibitions`, { limit: 0 }),
  }));

  run() {
    const { labels, problem } = parseLabels(address.query.get("labels") ?? "");
    const time = parseTime(address.query.get("at") ?? "");
    if (problem || Object.keys(labels).length === 0) return { labels, time, problem };
    const result = this.#query.read({ labels, at: time ? isoTime(time) : undefined }) ?? this.#query.latest;
    return { labels, time, result, problem: this.#query.error };
  }

  /** @param {ReturnType<RouteTest["run"]>} trial */
  view({ labels, time, result, problem }) {
    /** @param {FieldEvent} event */
    const setTime = ({ target }) => {
      const at = calendar.fromField(target.value);
      changeQuery({ at: at ? isoTime(at) : null }, { replace: true });
    };
    return h(
      "section.panel.result.trial",
      { "aria-label": "Test" },
      h("h2", "Test labels"),
      h("textarea.field.mono", {
        "aria-label": "Labels",
        rows: 5,
        spellcheck: "false",
        autocapitalize: "off",
        placeholder: "severity=critical\nteam=db\nor paste YAML, JSON or a notification's labels",
        value: address.query.get("labels") ?? "",
        oninput: ({ target }) => changeQuery({ labels: target.value || null }, { replace: true }),
      }),
      store.alerts.length > 0 && menuButton("Use the labels of an alert", examples),
      labelled(
        "At another time",
        h("input.field", { type: "datetime-local", value: calendar.toField(time), oninput: setTime }),
      ),
      h(
        "div.stack",
        { "aria-live": "polite" },
        problem && h("p.bad", problem),
        result && outcome(result, labels),
      ),
    );
  }
}

function examples() {
  return [...Map.groupBy(store.alerts, (alert) => alert.name)]
    .slice(0, MOST_EXAMPLES)
    .map(([label, [alert]]) => ({
      label,
      action: () => changeQuery({ labels: equalMatchers(alert.labels).map(writeMatcher).join("\n") }),
    }));
}

/**
 * @param {TestResult} result
 * @param {Labels} labels
 */
function outcome({ matches, silencedBy, onCall, rules }, labels) {
  const inhibitors = unique(inhibitorsOf(labels, rules, store.alerts));
  const held = inhibitors.length ? "inhibited" : silencedBy.length && "silenced";
  const receivers = plural(matches.length, "receiver");
  const members = new Map(
    onCall.map(({ receiver, shifts }) => [
      receiver,
      shifts[0].member ? `${shifts[0].member} is on call` : "who was on call is not known",
    ]),
  );
  return [
    h("h3", held ? `Would go to ${receivers}, but is ${held} now` : `Goes to ${receivers}`),
    h(
      "ol.stack",
      matches.map((match) =>
        h(
          "li",
          h("p.matchers", h("strong", match.receiver), members.get(match.receiver), mutedNote(match)),
          h(
            "p.small.soft",
            labelsText(match.groupLabels)
              ? `In the group ${labelsText(match.groupLabels)}`
              : "In a group without labels",
          ),
        ),
      ),
    ),
    inhibitors.map(({ id, name }) => h("a.link", { href: `#/alert/${id}` }, `Inhibited by ${name}`)),
    silencedBy.map((id) =>
      h(
        "a.link",
        { href: `#/silences/${id}` },
        `Silenced by ${isolateText(store.silencesById.get(id)?.raw.createdBy ?? id)}`,
      ),
    ),
    textButton("Copy amtool command", () =>
      copyText("Command", amtoolCommand(serverUrl, ["config", "routes", "test"], equalMatchers(labels))),
    ),
  ];
}
