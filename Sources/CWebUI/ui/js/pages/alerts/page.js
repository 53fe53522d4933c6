// The alerts: a headline, the filter, the list, and the details of one alert beside it.

import { acknowledge, alertUrl } from "../../actions/alerts.js";
import { copyText } from "../../actions/clipboard.js";
import { extendSilences } from "../../actions/silences.js";
import { acknowledgeFoundButton } from "../../components/acknowledge-all.js";
import { ackLabel, listPrefill, mayReturn, noteIfForeign } from "../../components/alert-buttons.js";
import { emptyState } from "../../components/content.js";
import { button, selectionBar, textButton } from "../../components/controls.js";
import { FilterBox } from "../../components/filter-box.js";
import { labelFilterProps } from "../../components/filter-chips.js";
import { resolveUnconfirmedButton } from "../../components/resolve.js";
import { StormSummary } from "../../components/storm-summary.js";
import { showToast } from "../../components/toast.js";
import { connection } from "../../data/connection.js";
import { awaitsFirstAlert } from "../../data/first-alert.js";
import { address, changeQuery, navigate } from "../../data/navigation.js";
import { calendar } from "../../data/preferences.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { isPhone, rem, windowWidth } from "../../dom/layout.js";
import { focusWhenDrawn } from "../../dom/render.js";
import { stateParameter, statesOfQuery } from "../../model/alert-query.js";
import { countBy, Memo, toggleAll, unique } from "../../model/collections.js";
import { isStorm } from "../../model/storm.js";
import { byTotalAge } from "../../model/urgency.js";
import { HOUR } from "../../text/duration.js";
import { formatNumber } from "../../text/words.js";
import { closeDetails, detailsPanel, resolvedStories } from "./details.js";
import { detailsLink } from "./details-link.js";
import { headline } from "./headline.js";
import { AlertList } from "./list.js";
import { alertListView } from "./list-view.js";
import { ResolvedMatches } from "./resolved.js";
import { senderInstructions } from "./sender-instructions.js";
import { layoutChoice, silenceTheseButton, stateSwitches } from "./toolbar.js";

/** @implements {Page} */
export class AlertsPage {
  title = "Alerts";
  /** @type {FilterBox<Alert>} */
  #filter = new FilterBox("Filter: cluster=eu-1, @age>1h or any word");
  #list = new AlertList();
  /** @type {Memo<Alert[]>} */
  #shown = new Memo();
  #resolved = new ResolvedMatches();
  #storm = new StormSummary(byTotalAge, labelFilterProps);
  #openId = "";

  /** @type {Shortcuts} */
  shortcuts = {
    j: () => this.#list.move(1),
    k: () => this.#list.move(-1),
    ArrowDown: () => this.#list.move(1),
    ArrowUp: () => this.#list.move(-1),
    h: () => this.#list.foldAtCursor(true),
    l: () => this.#list.foldAtCursor(false),
    H: () => this.#list.foldAll(true),
    L: () => this.#list.foldAll(false),
    ArrowLeft: (event) => this.shortcuts[event.shiftKey ? "H" : "h"](event),
    ArrowRight: (event) => this.shortcuts[event.shiftKey ? "L" : "l"](event),
    x: () => this.#list.cursor && toggleAll(this.#list.selected, [this.#list.cursor]),
    X: () => toggleAll(this.#list.selected, this.#list.cursorGroup?.alerts ?? []),
    o: () => this.#list.cursor && navigate(detailsLink(this.#list.cursor.id)),
    c: () => copyText("Link", this.#list.cursor ? alertUrl(this.#list.cursor) : location.href),
    s: () => this.#silence(),
    a: () => this.#acknowledge(),
    A: () => this.#acknowledge(this.#list.groupTargets),
    e: () => this.#extend(),
    Escape: () => (address.id ? closeDetails() : this.#list.selected.clear()),
  };

  view() {
    const list = this.#list;
    const matching = this.#filter.apply(store.alerts);
    const states = statesOfQuery(address.query, this.#filter.terms);
    const shown = this.#shown.get([matching, states.join()], () =>
      matching.filter((alert) => states.includes(alert.state)),
    );
    list.update(shown, `${address.query} ${this.#filter.text}`);
    this.#followDetails();
    const selected = [...list.selected];
    const hasOwn = store.permission.own(selected).length > 0;
    const actions = [
      hasOwn && store.canAcknowledge && button(ackLabel(selected), () => this.#acknowledge()),
      store.permission.forOneSilence(selected).length > 0 && button("Silence", () => this.#silence()),
      resolveUnconfirmedButton(selected, () => list.selected.clear()),
      noteIfForeign(selected),
    ];
    return [
      headline(),
      h(
        "div.tools",
        this.#filter.view(store.alerts),
        acknowledgeFoundButton(shown),
        this.#asksForUnconfirmed && resolveUnconfirmedButton(shown),
        silenceTheseButton(this.#filter.text, shown),
        stateSwitches(matching, states),
        layoutChoice(list),
      ),
      isStorm(list.alerts) && this.#storm.view(list.alerts, windowWidth() - rem(2)),
      h(
        "div.split",
        h(
          "div.list",
          { inert: Boolean(address.id) && isPhone() },
          list.alerts.length ? alertListView(list) : this.#nothing(matching),
        ),
        address.id && detailsPanel(address.id),
      ),
      selectionBar(list.selected.size, actions, () => list.selected.clear()),
    ];
  }

  get #asksForUnconfirmed() {
    return this.#filter.terms.some(
      ({ kind, name, operator, value }) =>
        kind === "field" && name === "state" && operator === "=" && value === "unconfirmed",
    );
  }

  /** The focus goes into the details when they open, and back to their row when they close. */
  #followDetails() {
    // The details may have opened on a resolved alert that now fires again.
    if (address.id) this.#list.cursor ??= store.alertsById.get(address.id);
    if (address.id === this.#openId) return;
    this.#openId = address.id;
    if (address.id) this.#list.cursor = store.alertsById.get(address.id);
    if (address.id && !this.#list.isMoving) focusWhenDrawn("details");
    else this.#list.focusCursor();
  }

  /** @param {Alert[]} hidden what passes the filter, in states that are switched off */
  #nothing(hidden) {
    const switches = Array.from(
      countBy(hidden, (alert) => alert.state),
      ([state, count]) =>
        textButton(`Show ${formatNumber(count)} ${state}`, () =>
          changeQuery({ [stateParameter(state)]: "true" }),
        ),
    );
    if (this.#filter.terms.length)
      return [this.#resolved.view(), this.#filter.nothingFound(store.alerts, "alerts", switches)];
    if (awaitsFirstAlert()) return senderInstructions();
    return emptyState(
      store.firing.length ? "No alerts in these states" : "Nothing is firing",
      `As of ${calendar.moment(connection.updatedAt)}.`,
      switches,
      store.has("history") && h("a.link", { href: "#/history" }, "Show the last 24 hours"),
    );
  }

  #silence() {
    // A resolved alert has no row, so its details open without a cursor.
    /** @type {(Alert | Story)[]} */
    const targets =
      address.id && this.#list.targets.length === 0
        ? resolvedStories(address.id).slice(0, 1).filter(mayReturn)
        : this.#list.targets;
    if (store.permission.forOneSilence(targets).length) navigate(listPrefill().selectionLink(targets));
    else if (targets.length) showToast(store.permission.explanation);
  }

  #acknowledge(targets = this.#list.targets) {
    if (!store.has("ack") || targets.length === 0) return;
    if (acknowledge(targets)) this.#list.selected.clear();
  }

  #extend() {
    const silences = unique(this.#list.targets.flatMap((alert) => alert.silences.slice(0, 1)));
    if (silences.length) extendSilences(silences, HOUR);
  }
}
