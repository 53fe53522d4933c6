// The rows of matchers in the silence form.

import {
  bindText,
  checkbox,
  dataList,
  dropdown,
  iconButton,
  labelled,
  textButton,
} from "../../components/controls.js";
import { openDialog } from "../../components/dialog.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { focusOn } from "../../dom/render.js";
import {
  isNegative,
  isRunnable,
  labelsTest,
  OPERATORS,
  oneOf,
  valueTest,
  writeMatcher,
} from "../../filter/matcher.js";
import { parseFilter } from "../../filter/parse.js";
import { frequentNames, frequentValues } from "../../filter/suggest.js";
import { negateTerm, writeTerm } from "../../filter/terms.js";
import { memoize, toggleAll } from "../../model/collections.js";
import { typingError, whyRefused } from "../../model/silence-draft.js";
import { formatNumber, plural } from "../../text/words.js";

const MOST_OFFERED = 200;

const offeredNames = memoize((/** @type {Alert[]} */ alerts) =>
  dataList(
    "label-names",
    frequentNames(alerts)
      .slice(0, MOST_OFFERED)
      .map(([name]) => name),
  ),
);
const offeredValues = memoize((/** @type {Alert[]} */ alerts, /** @type {string} */ name) =>
  dataList(
    "label-values",
    frequentValues(alerts, name)
      .slice(0, MOST_OFFERED)
      .map(([value]) => value),
  ),
);

/** @param {MatcherRow} row */
const shownError = (row) => (row.isFinished ? typingError(row) : "");

/** The label whose value is being typed. */
let focusedName = "";

/**
 * @param {SilenceDraft} draft
 * @param {(id: string) => Props} field
 */
export function matcherFields(draft, field) {
  return [
    draft.refused.map((term, index) =>
      h(
        "p.matchers",
        h("span.chip.invalid", writeTerm(term)),
        h("span.bad", whyRefused(term)),
        textButton("Remove", () => draft.refused.splice(index, 1)),
      ),
    ),
    h(
      "div.stack",
      { ...field("matchers"), role: "group", "aria-label": "Matchers", tabindex: -1 },
      draft.rows
        .map(shownError)
        .map((error, index) => [
          matcherRow(draft, index),
          error && h("p.bad", { id: `error-${index}`, role: "alert" }, `Cannot be read: ${error}`),
        ]),
    ),
    h(
      "p",
      textButton("Add matcher", () => focusNewRow(draft)),
      h("span.faint", ' or enter a="b", c=~"d" as a label'),
    ),
    offeredNames(store.alerts),
    offeredValues(store.alerts, focusedName),
  ];
}

/**
 * The two things that a name without a value can mean.
 * @param {SilenceDraft} draft
 */
export function bareNameChoices(draft) {
  const name = draft.bareName;
  if (!name) return null;
  /**
   * @param {Matcher} matcher
   * @param {string} meaning
   */
  const offer = (matcher, meaning) => {
    const onclick = () => {
      draft.replaceBareName(matcher);
      focusOn("matchers");
    };
    return h(
      "p.matchers",
      h("span", meaning),
      h("button.chip", { type: "button", onclick }, h("span", writeMatcher(matcher))),
    );
  };
  return h(
    "div.stack",
    offer(oneOf("alertname", [name]), "Alerts of this name:"),
    offer(oneOf(name, [""]), "Alerts without this label:"),
  );
}

/**
 * @param {SilenceDraft} draft
 * @param {number} index
 */
function matcherRow(draft, index) {
  const row = draft.rows[index];
  const name = row.name || `matcher ${index + 1}`;
  const matches = labelsTest([row]);
  // Without a form, a field cannot submit one. Android's Enter may count as composing, and then `onRowKey` misses it.
  const plain = { autocapitalize: "off", spellcheck: "false", form: "" };
  return h(
    "div.matcher",
    { class: [!row.enabled && "off"], onkeydown: (event) => onRowKey(event, draft, index) },
    checkbox({
      "aria-label": `Use ${name}`,
      form: "",
      checked: row.enabled,
      onchange: ({ target }) => {
        row.enabled = target.checked;
      },
    }),
    h("input.field", {
      id: `name-${index}`,
      list: "label-names",
      placeholder: "label",
      "aria-label": `Label ${index + 1}`,
      "aria-invalid": Boolean(shownError(row)),
      "aria-describedby": shownError(row) ? `error-${index}` : undefined,
      ...plain,
      value: row.name,
      oninput: ({ target }) => Object.assign(row, { name: target.value, isTyped: true, isFinished: false }),
      // The field keeps the focus if only the window loses it, such as to copy a value.
      onblur: (/** @type {Event} */ { target }) =>
        document.activeElement !== target && draft.finishTyping(row),
      onpaste: (event) => pasteSelector(event, draft),
    }),
    dropdown(
      `Operator of ${name}`,
      OPERATORS.map((operator) => [operator]),
      row.operator,
      (operator) => {
        row.operator = operator;
      },
    ),
    h("input.field.value", {
      id: `value-${index}`,
      list: "label-values",
      placeholder: "value",
      "aria-label": `Value of ${name}`,
      ...plain,
      ...bindText(row, "value"),
      onfocus: () => {
        focusedName = row.name;
      },
    }),
    iconButton("alerts", `Choose values of ${name}`, () => chooseValues(row), {
      class: "choose",
      disabled: !row.name,
    }),
    iconButton(
      "any",
      `Match any ${name}`,
      () => Object.assign(row, { operator: "=~", value: ".+", enabled: true }),
      { class: "any", disabled: !row.name },
    ),
    h(
      "span.small.faint.right",
      { title: "What this matcher alone matches" },
      row.name &&
        isRunnable(row) &&
        plural(store.alerts.filter(({ labels }) => matches(labels)).length, "alert"),
    ),
    iconButton("close", `Remove ${name}`, () => draft.rows.splice(index, 1)),
  );
}

/**
 * In Alertmanager, Enter adds a matcher and the next one can follow. So here it never saves the silence.
 * @param {KeyboardEvent} event
 * @param {SilenceDraft} draft
 * @param {number} index
 */
function onRowKey(event, draft, index) {
  if (event.key !== "Enter" || event.target instanceof HTMLButtonElement) return;
  event.preventDefault();
  if (event.target !== document.getElementById(`name-${index}`)) return;
  const row = draft.rows[index];
  if (draft.finishTyping(row)) focusNewRow(draft);
  else if (row.name && !shownError(row)) focusOn(`value-${index}`);
}

/** @param {SilenceDraft} draft */
function focusNewRow(draft) {
  draft.addRow();
  focusOn(`name-${draft.rows.length - 1}`);
}

/**
 * @param {ClipboardEvent} event
 * @param {SilenceDraft} draft
 */
function pasteSelector(event, draft) {
  const terms = parseFilter(event.clipboardData?.getData("text") ?? "");
  if (terms.every(({ kind }) => kind === "text")) return;
  event.preventDefault();
  draft.addTerms(terms);
}

/**
 * Several values become one regular expression.
 * @param {Matcher} row
 */
function chooseValues(row) {
  const values = frequentValues(store.alerts, row.name);
  const chosen = new Set(values.map(([value]) => value).filter(valueTest(row)));
  const search = { text: "" };
  openDialog({
    title: `Values of ${row.name}`,
    action: "Use these",
    content: () => [
      labelled("Search", h("input.field", bindText(search, "text"))),
      h(
        "div.values",
        values
          .filter(([value]) => value.includes(search.text))
          .slice(0, MOST_OFFERED)
          .map(([value, count]) =>
            h(
              "label",
              { key: value },
              h("input", {
                type: "checkbox",
                checked: chosen.has(value),
                onchange: () => toggleAll(chosen, [value]),
              }),
              h("span.cut-off", value),
              h("span.faint", formatNumber(count)),
            ),
          ),
      ),
    ],
    submit() {
      if (chosen.size === 0) throw new Error("Choose at least one value.");
      const matcher = oneOf(row.name, [...chosen].sort());
      Object.assign(row, isNegative(row) ? negateTerm({ ...matcher, kind: "label" }) : matcher, {
        enabled: true,
      });
    },
  });
}
