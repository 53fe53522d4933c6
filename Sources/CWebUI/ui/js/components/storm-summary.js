// A few lines above a long list, which say what is firing and where.

import { now } from "../data/clock.js";
import { settings } from "../data/preferences.js";
import { h } from "../dom/h.js";
import { rem, smallTextWidth } from "../dom/layout.js";
import { Memo, memoize } from "../model/collections.js";
import { countNames, fittingCount, sharedLabels } from "../model/storm.js";
import { MINUTE } from "../text/duration.js";
import { formatNumber, plural } from "../text/words.js";
import { labelWords } from "./line.js";
import { alertSign } from "./signs.js";

/** Even on request, since a sender may give each alert a name of its own. */
const MOST_NAMES = 200;

/**
 * In pixels, with the padding and an allowance for bold figures. A wrong estimate only costs a line.
 * @param {string} text
 */
const buttonWidth = (text) => (smallTextWidth(text) * 13) / 12 + rem(1.25);

export class StormSummary {
  /** @type {Memo<ReturnType<typeof countNames>>} */
  #names = new Memo();
  #labels = memoize(sharedLabels);
  #isExpanded = false;
  #orderAt;
  #filterProps;

  /**
   * @param {(now: number) => import("../model/urgency.js").KindOrder} orderAt the order of a severity's names
   * @param {(name: string, value: string) => Props} filterProps of a button that filters by a label
   */
  constructor(orderAt, filterProps) {
    this.#orderAt = orderAt;
    this.#filterProps = filterProps;
  }

  /**
   * @param {Alert[]} alerts
   * @param {number} width in pixels
   */
  view(alerts, width) {
    return h(
      "section.storm",
      { "aria-label": "Summary of the alerts" },
      this.#namesLine(alerts, width),
      this.#labelsLine(alerts, width),
    );
  }

  /**
   * @param {Alert[]} alerts
   * @param {number} room
   */
  #namesLine(alerts, room) {
    // The order can change as the same alerts grow older.
    const names = this.#names.get([alerts, Math.floor(now() / MINUTE)], () =>
      countNames(alerts, this.#orderAt(now())),
    );
    const widths = names
      .slice(0, MOST_NAMES)
      .map(
        ({ lead, count, unconfirmed }) =>
          buttonWidth(`${formatNumber(count)} ${lead.name}${unconfirmed && ` (${unconfirmed})`}`) + rem(1.25),
      );
    const fitting = fittingCount(widths, room, room > rem(64) ? 1 : 2, buttonWidth("999 more names"));
    const toggle = () => {
      this.#isExpanded = !this.#isExpanded;
    };
    return h(
      "p",
      names
        .slice(0, this.#isExpanded ? MOST_NAMES : fitting)
        .map(({ key, lead, count, unconfirmed }) =>
          h(
            "button",
            { key, ...this.#filterProps("alertname", lead.labels.alertname ?? "") },
            alertSign(lead),
            h("b", formatNumber(count)),
            " ",
            h("bdi.cut-off", lead.name),
            unconfirmed && h("span.soft.unconfirmed-share", ` (${unconfirmed})`),
          ),
        ),
      this.#isExpanded &&
        names.length > MOST_NAMES &&
        h("span.soft", `and ${plural(names.length - MOST_NAMES, "more name")}`),
      names.length > fitting &&
        h(
          "button.link",
          { "aria-expanded": this.#isExpanded, onclick: toggle },
          this.#isExpanded ? "Fewer names" : plural(names.length - fitting, "more name"),
        ),
    );
  }

  /**
   * @param {Alert[]} alerts
   * @param {number} room
   */
  #labelsLine(alerts, room) {
    const labels = this.#labels(alerts, settings);
    const widths = labels.map(({ name, value }) => buttonWidth(`${name} ${value} 100 %`));
    return h(
      "p",
      labels
        .slice(0, this.#isExpanded ? undefined : fittingCount(widths, room, 1))
        .map(({ name, value, percent }) =>
          h(
            "button",
            { key: `${name}=${value}`, ...this.#filterProps(name, value) },
            h("span.pair.cut-off", labelWords({ name, value })),
            " ",
            h("b", `${percent}\u00a0%`),
          ),
        ),
    );
  }
}
