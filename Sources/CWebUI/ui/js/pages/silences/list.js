// The silences: how much longer, what, why, by whom, and how many alerts each one holds.

import { copyText, downloadJson } from "../../actions/clipboard.js";
import { importSilences } from "../../actions/import.js";
import {
  changeComments,
  copySilencesMenu,
  expireSilences,
  extendMenu,
  extendSilences,
  silencesAsJson,
} from "../../actions/silences.js";
import { permissionNote } from "../../components/alert-buttons.js";
import { emptyState, pageHead, pendingNote } from "../../components/content.js";
import { button, choice, selectionBar, textButton } from "../../components/controls.js";
import { menuButton } from "../../components/dialog.js";
import { FilterBox } from "../../components/filter-box.js";
import { now } from "../../data/clock.js";
import { API_V2, getJson } from "../../data/http.js";
import { changeQuery, chosenInQuery, navigate, serverUrl } from "../../data/navigation.js";
import { Query } from "../../data/query.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { focusOn } from "../../dom/render.js";
import { VirtualList } from "../../dom/virtual-list.js";
import { clamp, memoize, toggleAll } from "../../model/collections.js";
import { Silence } from "../../model/silence.js";
import { formatDuration, HOUR, SECOND, WEEK } from "../../text/duration.js";
import { capitalize, formatNumber, joinPresent, plural } from "../../text/words.js";
import { silenceRow, silenceRowHeight } from "./row.js";

/** @type {Record<string, (a: Silence, b: Silence) => number>} */
const TAB_ORDERS = {
  active: (a, b) => a.endsAt - b.endsAt,
  pending: (a, b) => a.startsAt - b.startsAt,
  expired: (a, b) => b.endsAt - a.endsAt,
};

/** @type {Record<string, {label: string, test: (silence: Silence) => boolean}>} */
const QUICK_FILTERS = {
  mine: { label: "Mine", test: (silence) => silence.raw.createdBy === store.user },
  ending: { label: "Ends within 1 h", test: (silence) => silence.endsAt - now() < HOUR },
  unused: { label: "Mutes nothing", test: (silence) => !store.alertsBySilence.has(silence.id) },
  old: { label: "Older than a week", test: (silence) => now() - silence.startsAt > WEEK },
};

/** @implements {Page} */
export class SilencesPage {
  title = "Silences";
  /** @type {FilterBox<Silence>} */
  #filter = new FilterBox("Filter: team=db, @author=… or any word");
  /** @type {VirtualList<Silence>} */
  #list = new VirtualList("silence-list", "Silences");
  #expired = new Query(fetchExpired, 10 * SECOND);
  #inTab = memoize(silencesInTab);
  /**
   * By id, since silences are replaced when they are loaded again.
   * @type {{cursor: string, selected: Set<string>}}
   */
  #marks = { cursor: "", selected: new Set() };

  /** @type {Shortcuts} */
  shortcuts = {
    j: () => this.#move(1),
    k: () => this.#move(-1),
    ArrowDown: () => this.#move(1),
    ArrowUp: () => this.#move(-1),
    x: () => toggleAll(this.#marks.selected, [this.#marks.cursor]),
    X: () => this.#selectAll(),
    o: () => this.#marks.cursor && navigate(`#/silences/${this.#marks.cursor}`),
    c: () => copyText("Link", `${serverUrl}#/silences/${this.#marks.cursor}`),
    e: () => this.#extend(),
    Escape: () => this.#marks.selected.clear(),
  };

  view() {
    const tab = chosenInQuery("tab", TAB_ORDERS);
    const only = chosenInQuery("only", QUICK_FILTERS, "");
    const source = tab === "expired" ? this.#expired.read(null) : store.silences;
    const all = this.#inTab(source, tab);
    const matching = this.#filter.apply(all);
    const height = silenceRowHeight();
    this.#list.setItems(only ? matching.filter(QUICK_FILTERS[only].test) : matching, () => height);
    const selected = this.#selected;
    return [
      this.#head(),
      h(
        "div.find-bar",
        this.#tabs(tab),
        this.#filter.view(all),
        h(
          "div.presets",
          Object.entries(QUICK_FILTERS).map(([name, { label }]) =>
            button(label, () => changeQuery({ only: name === only ? null : name }), {
              class: "bare",
              "aria-pressed": name === only,
            }),
          ),
        ),
      ),
      h("div.split", source ? this.#rows(all, tab) : pendingNote(this.#expired)),
      selectionBar(selected.length, bulkActions(selected, tab), () => this.#marks.selected.clear()),
    ];
  }

  /** Only what is listed counts, so that a command never reaches a hidden silence. */
  get #selected() {
    return this.#list.items.filter(({ id }) => this.#marks.selected.has(id));
  }

  #head() {
    const silenced = store.alerts.filter((alert) => alert.state === "silenced").length;
    const nextEnd = store.silences.reduce((end, silence) => Math.min(end, silence.endsAt), Infinity);
    return pageHead(
      silenced ? `${plural(silenced, "alert")} silenced` : "No alerts are silenced",
      joinPresent(
        [
          nextEnd < Infinity && `The next silence ends in ${formatDuration(nextEnd - now())}.`,
          !store.permission.allows([]) && store.permission.explanation,
        ],
        " ",
      ),
      [
        button("Select all", () => this.#selectAll()),
        store.canWrite && [
          button("Import", importSilences),
          h("a.button.main.phone-only", { href: "#/silences/new" }, "New silence"),
        ],
      ],
    );
  }

  /** @param {string} chosen */
  #tabs(chosen) {
    const pending = store.silences.filter(({ state }) => state === "pending").length;
    const counts = {
      active: store.silences.length - pending,
      pending,
      expired: this.#expired.latest?.length,
    };
    const labels = Object.entries(counts).map(([tab, count]) => [
      tab,
      [capitalize(tab), count !== undefined && h("span.soft", formatNumber(count))],
    ]);
    return choice("State", Object.fromEntries(labels), chosen, (tab) => changeQuery({ tab }));
  }

  /**
   * @param {Silence[]} all
   * @param {string} tab
   */
  #rows(all, tab) {
    const { items } = this.#list;
    const stop = items.find(({ id }) => id === this.#marks.cursor) ?? items[0];
    const hidden = this.#filter.apply(all).length;
    if (stop)
      return this.#list.view((silence, props) =>
        silenceRow(silence, props, this.#marks, silence === stop, all),
      );
    if (hidden)
      return emptyState(
        "No such silences",
        null,
        textButton(`Show ${plural(hidden, "other")}`, () => changeQuery({ only: null })),
      );
    return this.#filter.terms.length
      ? this.#filter.nothingFound(all, `${tab} silences`)
      : emptyState(`No ${tab} silences`, null);
  }

  #selectAll() {
    toggleAll(
      this.#marks.selected,
      this.#list.items.map(({ id }) => id),
    );
  }

  /** @param {number} step */
  #move(step) {
    const { items } = this.#list;
    if (items.length === 0) return;
    const index = clamp(items.findIndex(({ id }) => id === this.#marks.cursor) + step, 0, items.length - 1);
    this.#list.reveal(index);
    focusOn(`silence-${items[index].id}`, { preventScroll: true });
  }

  #extend() {
    const targets = this.#selected.length
      ? this.#selected
      : this.#list.items.filter(({ id }) => id === this.#marks.cursor);
    if (targets.length && targets[0].state !== "expired") extendSilences(targets, HOUR);
  }
}

/**
 * @param {Silence[] | undefined} silences
 * @param {string} tab
 */
function silencesInTab(silences, tab) {
  return (silences ?? []).filter(({ state, standIn }) => state === tab && !standIn).sort(TAB_ORDERS[tab]);
}

async function fetchExpired() {
  /** @type {ApiSilence[]} */
  const silences = await getJson(`${API_V2}/silences`, { active: "false", pending: "false" });
  return silences.filter(({ status }) => status.state === "expired").map((raw) => new Silence(raw));
}

/**
 * @param {Silence[]} silences
 * @param {string} tab
 */
function bulkActions(silences, tab) {
  const changes = [
    menuButton("Extend", () => extendMenu(silences)),
    button("Expire", () => expireSilences(silences)),
    button("Comment", () => changeComments(silences)),
  ];
  return [
    tab !== "expired" && (store.canChange(silences) ? changes : permissionNote()),
    menuButton("Copy", () => copySilencesMenu(silences)),
    button("Export", () => downloadJson("silences.json", silencesAsJson(silences))),
  ];
}
