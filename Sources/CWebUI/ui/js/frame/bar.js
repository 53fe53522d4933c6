// The bar says three things on every page: where you are, how bad it is, and how old the data is.

import { icon, iconButton } from "../components/controls.js";
import { openMenu } from "../components/dialog.js";
import { filterTerms } from "../components/filter-chips.js";
import { freshness } from "../components/freshness.js";
import { offersSignIn, signInLink, signInMenu } from "../components/sign-in.js";
import { severitySign } from "../components/signs.js";
import { connection } from "../data/connection.js";
import { address, navigate } from "../data/navigation.js";
import { ownShifts } from "../data/own-shifts.js";
import { calendar, toggleTheme } from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { focusOn } from "../dom/render.js";
import { writeFilter } from "../filter/terms.js";
import { withQuery } from "../model/address.js";
import { dutySentence } from "../model/own-shifts.js";
import { formatNumber } from "../text/words.js";
import { savedViewsMenu } from "./saved-views.js";
import { showShortcuts } from "./shortcut-list.js";

const TABS = [
  { page: "alerts", label: "Alerts", key: "a" },
  { page: "silences", label: "Silences", key: "s" },
  { page: "history", label: "History", key: "h", isOptional: true },
  { page: "oncall", label: "On call", key: "o", isOptional: true },
  { page: "routes", label: "Routes", key: "r", isOptional: true },
  { page: "status", label: "Status", key: "t" },
].map((tab) => ({ ...tab, link: `#/${tab.label.toLowerCase().replace(" ", "-")}` }));

export const availableTabs = () =>
  TABS.filter(({ page, isOptional }) => !isOptional || store.has(page) || (page === "oncall" && hasPaging()));

/** Heartbeats and steps need no on-call receiver. */
const hasPaging = () => store.has("heartbeats") || store.routes.some((route) => route.escalate);

export function topBar() {
  /** @type {Record<string, number>} */
  const counts = {
    alerts: store.firing.length,
    silences: store.silences.filter(({ state }) => state === "active").length,
  };
  const current = address.page.startsWith("silence") ? "silences" : address.page;
  return h(
    "header.bar",
    { class: [address.page === "receiver" && "tabs-only"] },
    h("button.skip", { onclick: () => focusOn("main") }, "Skip to content"),
    h(
      "a.brand",
      { href: "#/", "aria-label": "AMServer" },
      severitySign(store.firing[0]?.severity ?? { level: "none" }),
      h("span", "AMServer"),
    ),
    h(
      "nav",
      { "aria-label": "Pages" },
      availableTabs().map(({ page, label, link }) =>
        h(
          "a",
          { href: link, "aria-current": page === current ? "page" : undefined },
          icon(page),
          label,
          counts[page] > 0 && h("span.count", formatNumber(counts[page])),
        ),
      ),
    ),
    h(
      "div.bar-end",
      dutyBadge(),
      freshness(),
      current === "alerts" &&
        iconButton("find", "Find alerts", () => focusOn("filter"), { class: "phone-only" }),
      iconButton("menu", "Menu", (event) => openMenu(event, "Menu", mainMenu)),
      store.canWrite && h("a.button.not-phone", { href: "#/silences/new" }, "New silence"),
      !store.permission.allowsAny &&
        h("span.faint.not-phone", { title: store.permission.explanation }, "Read-only"),
      offersSignIn() && signInLink("button not-phone"),
    ),
  );
}

function dutyBadge() {
  const sentence = dutySentence(ownShifts(), calendar);
  return (
    sentence &&
    h(
      "a.on-duty",
      { href: "#/on-call", title: sentence },
      h("span", icon("oncall"), h("span", "You are on call")),
    )
  );
}

function mainMenu() {
  return [
    ...signInMenu(),
    ...savedViewsMenu(),
    { label: "Refresh", action: () => connection.refresh() },
    {
      label: "Wall board",
      action: () =>
        navigate(
          withQuery("#/board", { filter: address.page === "alerts" ? writeFilter(filterTerms().on) : null }),
        ),
    },
    { label: "Light or dark theme", action: toggleTheme },
    { label: "Keyboard shortcuts", action: showShortcuts },
    { label: "Settings", action: () => navigate("#/settings") },
  ];
}
