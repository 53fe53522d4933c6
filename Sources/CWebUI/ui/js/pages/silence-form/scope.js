// What the silence form begins with: one choice, what it means in a sentence, and the labels as chips.

import { choice, textButton } from "../../components/controls.js";
import { wholeLine } from "../../components/line.js";
import { address } from "../../data/navigation.js";
import { settings } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { isPhone } from "../../dom/layout.js";
import { equalMatchers, isRunnable } from "../../filter/matcher.js";
import { parseFilter } from "../../filter/parse.js";
import { muteTest } from "../../model/page-labels.js";
import { describeReach, explainUnbounded } from "../../model/silence-reach.js";
import { areSameMatchers } from "../../model/silence-scope.js";
import { matcherFields } from "./matchers.js";

/** On a phone, more chips than these would push the comment off the first screen. */
const FEW_CHIPS = 3;

export class ScopeFields {
  #draft;
  /** Kept, since it may resolve while the form is open. */
  #alert;
  /** Also kept, so that a choice stays the same while its group changes. */
  #scopes;
  #chosen = "";
  /** @type {"summary" | "chips" | "rows"} */
  #detail;

  /** @param {SilenceDraft} draft */
  constructor(draft) {
    const { matchers, rows, refused } = draft;
    this.#draft = draft;
    // The link in a message template has all labels, but no fingerprint.
    this.#alert = draft.id
      ? undefined
      : (store.alertsById.get(address.query.get("alert") ?? "") ??
        store.alerts
          .filter(({ labels }) => Object.keys(labels).length === rows.length)
          .find(({ labels }) => areSameMatchers(equalMatchers(labels), rows)));
    const within = address.query.getAll("within").flatMap(parseFilter);
    this.#scopes = this.#alert ? store.prefill(within).choicesOfLink(this.#alert, matchers) : [];
    if (this.#alert && refused.length === 0) draft.choose(matchers, this.#alert.labels);
    if (matchers.length === 0 || refused.length) this.#detail = "rows";
    else this.#detail = isPhone() && draft.rows.length > FEW_CHIPS ? "summary" : "chips";
    if (matchers.length === 0)
      draft.rows.unshift(...store.permission.firstMatchers.map((matcher) => ({ ...matcher, enabled: true })));
  }

  /** @param {(id: string) => Props} field */
  view(field) {
    const { matchers, refused, hasUnreadableRow } = this.#draft;
    const matches = muteTest(matchers.filter(isRunnable));
    const matched = store.alerts.filter(({ labels }) => matches(labels));
    // Each matcher is incomplete while it is typed, and without any sentence its row would jump.
    const sentence = hasUnreadableRow
      ? "One matcher is incomplete."
      : describeReach(matchers, matched, settings.severityLabel);
    const reach = matchers.length > 0 && refused.length === 0 && sentence;
    // A row that is being typed has no value yet, which needs no explanation.
    const unbounded = this.#detail !== "rows" && explainUnbounded(matchers);
    return [
      this.#alert &&
        h("p.origin", h("strong", this.#alert.name), " ", wholeLine(store.lines.lineOf(this.#alert))),
      this.#choice(),
      h("p.reach", { "aria-live": "polite", class: [unbounded && "bad"] }, unbounded || reach),
      this.#detail === "rows" ? matcherFields(this.#draft, field) : this.#chips(field),
    ];
  }

  #choice() {
    const alert = this.#alert;
    if (!alert) return null;
    const scopes = this.#scopes;
    const fitting = scopes.filter(({ matchers }) => areSameMatchers(matchers, this.#draft.matchers));
    const chosen = fitting.find(({ id }) => id === this.#chosen) ?? fitting[0];
    return choice(
      "Scope",
      Object.fromEntries(scopes.map(({ id, label }) => [id, label])),
      chosen?.id ?? "",
      (id) => {
        this.#chosen = id;
        this.#draft.choose(scopes.find((scope) => scope.id === id)?.matchers ?? [], alert.labels);
      },
    );
  }

  /** @param {(id: string) => Props} field */
  #chips(field) {
    const { rows } = this.#draft;
    /** @param {"chips" | "rows"} detail */
    const show = (detail) => () => {
      this.#detail = detail;
    };
    const chips = rows.map((row) =>
      h(
        "button.chip.toggle",
        {
          type: "button",
          "aria-pressed": row.enabled,
          onclick: () => Object.assign(row, { enabled: !row.enabled }),
        },
        h("span", h("bdi", row.name), row.operator, h("b", row.value || '""')),
      ),
    );
    return h(
      "div.matchers",
      { ...field("matchers"), role: "group", "aria-label": "Matchers", tabindex: -1 },
      this.#detail === "summary"
        ? textButton("Show the labels", show("chips"))
        : [chips, textButton("Edit matchers", show("rows"))],
    );
  }
}
