// How the configuration treats alerts: routes, inhibition rules and time intervals.

import { pageHead } from "../../components/content.js";
import { choice } from "../../components/controls.js";
import { changeQuery, chosenInQuery } from "../../data/navigation.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { inhibitionList } from "./inhibitions.js";
import { intervalList } from "./intervals.js";
import { RouteTest } from "./test.js";
import { RouteTree } from "./tree.js";

const ROUTE_TABS = { routes: "Routes", inhibitions: "Inhibition", intervals: "Time intervals" };

/** @implements {Page} */
export class RoutesPage {
  title = "Routes";
  #tree = new RouteTree();
  #test = new RouteTest();

  view() {
    if (!store.has("routes"))
      return pageHead(
        "This server does not list its routes",
        h("a", { href: "#/status" }, "Show its configuration"),
      );
    const tab = chosenInQuery("tab", ROUTE_TABS);
    const tabs = choice("Part of the configuration", ROUTE_TABS, tab, (value) => changeQuery({ tab: value }));
    if (tab === "inhibitions")
      return [
        pageHead("What inhibits what", "While a source alert fires, its targets notify nobody.", tabs),
        h("div.split", inhibitionList()),
      ];
    if (tab === "intervals")
      return [
        pageHead(
          "When time intervals apply",
          "They mute routes or set the hours of rotations. This week, each in its own time zone.",
          tabs,
        ),
        h("div.split", intervalList()),
      ];
    const trial = this.#test.run();
    return [
      pageHead(
        "Who gets notified",
        "Routes are tried from top to bottom. The first match takes the alert, unless it continues.",
        tabs,
      ),
      h("div.split", this.#tree.view(trial), this.#test.view(trial)),
    ];
  }
}
