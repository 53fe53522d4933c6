// The controls above the list: states, layout, order and grouping.

import { listPrefill } from "../../components/alert-buttons.js";
import { button, choice, icon } from "../../components/controls.js";
import { askForText, menuButton } from "../../components/dialog.js";
import { filterTerms } from "../../components/filter-chips.js";
import { swatch } from "../../components/signs.js";
import { address, changeQuery, chosenInQuery, navigate } from "../../data/navigation.js";
import { changeSettings, settings } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { writeSelector } from "../../filter/matcher.js";
import { parseFilter } from "../../filter/parse.js";
import { frequentNames } from "../../filter/suggest.js";
import { withQuery } from "../../model/address.js";
import { STATES } from "../../model/alert.js";
import { groupingOfQuery, groupingValues, stateParameter } from "../../model/alert-query.js";
import { countBy, memoize } from "../../model/collections.js";
import { capitalize, formatNumber, splitList } from "../../text/words.js";
import { ORDERS } from "./list.js";

/** @type {Record<string, string>} */
const STATE_HINTS = {
  firing: "Not suppressed",
  silenced: "Silenced by a person",
  inhibited: "Suppressed by another alert",
  muted: "During a mute interval, or outside the active intervals",
};

const countStates = memoize((/** @type {Alert[]} */ alerts) => countBy(alerts, (alert) => alert.state));

/**
 * @param {Alert[]} matching
 * @param {string[]} states those that are switched on
 */
export function stateSwitches(matching, states) {
  const counts = countStates(matching);
  return h(
    "div.states",
    { role: "group", "aria-label": "States shown" },
    STATES.map((state) => {
      const isOn = states.includes(state);
      return h(
        "button",
        {
          "aria-pressed": isOn,
          title: STATE_HINTS[state],
          onclick: () => changeQuery({ [stateParameter(state)]: String(!isOn) }),
        },
        swatch(state),
        h("span.word", capitalize(state)),
        h("span", formatNumber(counts.get(state) ?? 0)),
      );
    }),
  );
}

/** @param {AlertList} list */
export function layoutChoice(list) {
  return choice(
    "Layout",
    { groups: [icon("groups"), "Groups"], table: [icon("table"), "Table"] },
    list.isTable ? "table" : "groups",
    (layout) => {
      // Going back has to return to the layout that is shown now, not to the remembered one.
      changeQuery({ view: list.isTable ? "table" : "groups" }, { replace: true });
      changeQuery({ view: layout });
      changeSettings({ layout });
    },
  );
}

/**
 * A filter of labels becomes the silence. Any other cannot, so the silence is for the alerts that it finds.
 * @param {string} typed what is in the filter box besides the chips
 * @param {Alert[]} shown
 */
export function silenceTheseButton(typed, shown) {
  const { on } = filterTerms();
  const terms = [...on, ...parseFilter(typed)];
  const isOfLabels = terms.every(({ kind }) => kind === "label");
  const own = on.length ? store.permission.forOneSilence(shown) : [];
  const link = () =>
    isOfLabels
      ? withQuery("#/silences/new", { filter: writeSelector(store.permission.pin(terms, own)) })
      : listPrefill().selectionLink(own);
  return own.length > 0 && button("Silence these", () => navigate(link()));
}

/**
 * @param {AlertList} list
 * @param {boolean} hasExtras
 */
export function groupHeadings(list, hasExtras) {
  const groupBy = groupingOfQuery(address.query);
  const label = groupBy ? `Grouped by ${groupBy.join(", ") || "nothing"}` : "Notification groups";
  return h(
    "div.headings",
    h(
      "div.group-headings",
      menuButton(label, () => groupingMenu(list)),
      orderButton(),
      ageHeading(),
    ),
    hasExtras && [
      store.has("history") && h("span", "Last 24 h"),
      h("span", store.has("groups") && !groupBy ? "Notified" : "Receivers"),
    ],
  );
}

export function tableHeadings() {
  return h(
    "div.headings",
    h(
      "div.row-headings",
      h("span"),
      orderButton(),
      ["Summary", ...settings.columns].map((name) => h("span.cut-off", name)),
      h("span.receivers", "Receivers"),
      ageHeading(),
    ),
  );
}

const ageHeading = () => h("span.right", settings.times === "relative" ? "Age" : "Since");

function orderButton() {
  const labels = new Map(Object.entries(ORDERS));
  return menuButton(labels.get(chosenInQuery("sort", ORDERS)) ?? "", () =>
    Array.from(labels, ([sort, label]) => ({ label, action: () => changeQuery({ sort }) })),
  );
}

/** @param {AlertList} list */
function groupingMenu(list) {
  /** @param {string[] | null} names */
  const groupBy = (names) => changeQuery(groupingValues(names));
  const question = {
    title: "Group by",
    label: "Label names, separated by commas",
    action: "Group",
    value: address.query.get("group") ?? "",
  };
  return [
    { label: "Notification groups", action: () => groupBy(null) },
    ...frequentNames(list.alerts)
      .slice(0, 6)
      .map(([name]) => ({ label: `By ${name}`, action: () => groupBy([name]) })),
    { label: "By other labels…", action: () => askForText(question, (text) => groupBy(splitList(text))) },
    { label: "Expand all", action: () => list.foldAll(false) },
    { label: "Collapse all", action: () => list.foldAll(true) },
  ];
}
