// Chooses the page for the address.

import { pageHead } from "../components/content.js";
import { textButton } from "../components/controls.js";
import { connection } from "../data/connection.js";
import { address, linkWith, redirect } from "../data/navigation.js";
import { settings } from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { focusWhenDrawn, redraw } from "../dom/render.js";
import { viewLink } from "../model/alert-query.js";
import { AlertsPage } from "../pages/alerts/page.js";

/** @type {Record<string, new () => Page>} */
let pages = { alerts: AlertsPage };
let hasFailed = false;
/** @type {{key: string, page: Page} | undefined} */
let opened;

/** The alerts come first; the code of the other pages follows while they are being read. */
export async function loadOtherPages() {
  try {
    pages = { ...pages, ...(await import("../pages/index.js")).OTHER_PAGES };
  } catch {
    hasFailed = true;
  }
  redraw();
}

/** @returns {Page} */
export function currentPage() {
  const PageClass = pages[address.page];
  if (address.page === "unknown")
    return notice("Page not found", h("a", { href: "#/alerts" }, "Go to the alerts"));
  if (!PageClass && hasFailed)
    return notice(
      "This page could not be loaded",
      textButton("Reload", () => location.reload()),
    );
  if (!store.isLoaded || !PageClass)
    return notice(connection.outage ? "No data yet" : "Loading", "Waiting for the server.");
  if (address.path === "/") redirect(startLink());

  // A form is filled from its link once, so another link is another form.
  const key = address.page === "silenceForm" ? linkWith({}) : address.page;
  if (opened?.key !== key) {
    if (opened) focusWhenDrawn("main");
    opened = { key, page: new PageClass() };
    scrollTo(0, 0);
  }
  return opened.page;
}

function startLink() {
  if (address.query.size) return linkWith({}, "/alerts");
  return viewLink(
    settings.views.find(({ name }) => name === settings.startView) ?? { name: "", filter: settings.filter },
  );
}

/**
 * @param {string} title
 * @param {Child} note
 */
const notice = (title, note) => ({ title, view: () => [pageHead(title, note), h("div.split")] });
