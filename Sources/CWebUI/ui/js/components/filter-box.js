// The box in which a filter is typed. Text applies while it is typed; Enter turns it into chips.

import { now } from "../data/clock.js";
import { h } from "../dom/h.js";
import { parseFilter } from "../filter/parse.js";
import { suggest } from "../filter/suggest.js";
import { applyFilter, unfinishedTerms, writeTerm } from "../filter/terms.js";
import { clamp, Memo } from "../model/collections.js";
import { MINUTE } from "../text/duration.js";
import { formatNumber } from "../text/words.js";
import { emptyState } from "./content.js";
import { button, icon, textButton } from "./controls.js";
import { filterChip, filterTerms, setFilter } from "./filter-chips.js";

/** @template {Filterable} Item */
export class FilterBox {
  text = "";
  #isSuggesting = false;
  #highlighted = -1;
  /** @type {Memo<{byChips: Item[], counts: number[]}>} */
  #chipped = new Memo();
  /** @type {Memo<Item[]>} */
  #matching = new Memo();
  /** @type {{among: Item[], found: Item[]} | undefined} */
  #last;

  /** @param {string} placeholder */
  constructor(placeholder) {
    this.placeholder = placeholder;
  }

  get terms() {
    return [...filterTerms().on, ...unfinishedTerms(this.text)];
  }

  /**
   * The items that pass.
   * @param {Item[]} items
   */
  apply(items) {
    const { byChips } = this.#applyChips(items);
    return this.#matching.get([byChips, this.text], () => {
      const found = applyFilter(byChips, unfinishedTerms(this.text), now());
      // Most keys of a word find the same items. The same array then spares sorting and counting them again.
      const last = this.#last;
      const isSame =
        last?.among === byChips &&
        last.found.length === found.length &&
        last.found.every((item, index) => item === found[index]);
      this.#last = isSame ? last : { among: byChips, found };
      return this.#last.found;
    });
  }

  clear() {
    this.text = "";
    setFilter([], []);
  }

  /** @param {Item[]} items */
  view(items) {
    const { on, off } = filterTerms();
    const { byChips, counts } = this.#applyChips(items);
    const suggestions = this.#isSuggesting ? suggest(this.text, byChips) : [];
    const isUsed = Boolean(on.length || off.length || this.text);
    return h(
      "div.filter",
      { role: "search", class: [isUsed && "used"] },
      icon("find"),
      [...on, ...off].map((term, index) => filterChip(term, counts[index], (text) => this.#type(text))),
      h("input", {
        id: "filter",
        value: this.text,
        placeholder: isUsed ? "" : this.placeholder,
        autocomplete: "off",
        autocapitalize: "off",
        spellcheck: "false",
        role: "combobox",
        "aria-label": "Filter",
        "aria-controls": "suggestions",
        "aria-expanded": suggestions.length > 0,
        "aria-activedescendant": suggestions[this.#highlighted] && `suggestion-${this.#highlighted}`,
        oninput: ({ target }) => this.#type(target.value),
        onkeydown: (event) => this.#onKey(event, suggestions),
        onblur: () => {
          this.#isSuggesting = false;
        },
      }),
      isUsed
        ? h("span.count", `${formatNumber(this.apply(items).length)} of ${formatNumber(items.length)}`)
        : h("kbd", { "aria-hidden": true }, "/"),
      h(
        "ul.suggestions",
        {
          id: "suggestions",
          role: "listbox",
          "aria-label": "Suggestions",
          hidden: suggestions.length === 0,
          onpointerdown: (event) => event.preventDefault(),
        },
        suggestions.map((suggestion, index) =>
          h(
            "li",
            {
              id: `suggestion-${index}`,
              role: "option",
              "aria-selected": index === this.#highlighted,
              onclick: () => this.#accept(suggestion),
            },
            h("span.mono.cut-off", suggestion.text),
            h("span.faint", suggestion.note),
          ),
        ),
      ),
    );
  }

  /**
   * Says which term hides how many items, with a way to undo each.
   * @param {Item[]} items
   * @param {string} noun in the plural
   * @param {Child} [more]
   */
  nothingFound(items, noun, more) {
    const { on } = filterTerms();
    const { counts } = this.#applyChips(items);
    const clear = button("Clear the filter", () => this.clear());
    const invalid = on.find((term) => term.error);
    if (invalid)
      return emptyState(
        invalid.forServer ? "The browser cannot run this filter" : "This filter is not valid",
        `No ${noun} are shown until the part in red is corrected or removed.`,
        clear,
      );
    const causes = on.map(
      (term, index) =>
        counts[index] < items.length &&
        h(
          "p",
          h("code", writeTerm(term)),
          ` hides ${formatNumber(items.length - counts[index])}. `,
          textButton("Remove", () => setFilter(on.toSpliced(index, 1))),
        ),
    );
    return emptyState(`No ${noun} match this filter`, null, more, causes, clear);
  }

  /** @param {Item[]} items */
  #applyChips(items) {
    const { on } = filterTerms();
    // `@age` changes with the time alone.
    return this.#chipped.get([items, on, Math.floor(now() / MINUTE)], () => ({
      byChips: applyFilter(items, on, now()),
      counts: on.map((term) => applyFilter(items, [term], now()).length),
    }));
  }

  /** @param {string} text */
  #type(text) {
    this.text = text;
    this.#isSuggesting = text !== "";
    this.#highlighted = -1;
  }

  /** @param {{text: string, complete: boolean}} suggestion */
  #accept({ text, complete }) {
    this.#type(complete ? "" : text);
    if (complete) setFilter([...filterTerms().on, ...parseFilter(text)]);
  }

  /**
   * @param {KeyboardEvent} event
   * @param {{text: string, complete: boolean}[]} suggestions
   */
  #onKey(event, suggestions) {
    const { on } = filterTerms();
    if (event.key === "ArrowDown" || event.key === "ArrowUp") {
      this.#isSuggesting = true;
      this.#highlighted = clamp(
        this.#highlighted + (event.key === "ArrowDown" ? 1 : -1),
        -1,
        suggestions.length - 1,
      );
    } else if (event.key === "Enter") {
      this.#accept(suggestions[this.#highlighted] ?? { text: this.text, complete: true });
    } else if (event.key === "Escape" && suggestions.length) {
      this.#isSuggesting = false;
    } else if (event.key === "Backspace" && !this.text && !event.repeat && on.length) {
      this.#type(writeTerm(on[on.length - 1]));
      setFilter(on.slice(0, -1));
    } else {
      return;
    }
    event.preventDefault();
  }
}
