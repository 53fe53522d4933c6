// Chooses the page for the address.

import { pageHead } from "../components/content.js";
import { textButton } from "../components/controls.js";
import { connection } from "../data/connection.js";
import { address, addressEvents, linkWith, redirect, visit } from "../data/navigation.js";
import { settings } from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { focusWhenDrawn, redraw } from "../dom/render.js";
import { viewLink } from "../model/alert-query.js";
import { AlertsPage } from "../pages/alerts/page.js";
import { ReceiverPage } from "../pages/receiver/page.js";

const MOST_VISITS = 10;

/** @type {Record<string, new () => Page>} */
let pageClasses = { alerts: AlertsPage, receiver: ReceiverPage };
let hasFailed = false;
/** @type {{key: string, page: Page, visit: number, scrolled?: number} | undefined} */
let currentVisit;
/**
 * Pages as they were left, so that Back and Forward find a half-written form and the place in a list.
 * @type {Map<number, {key: string, page: Page, scrolled: number}>}
 */
const leftPages = new Map();

addressEvents.addEventListener("change", () => {
  if (currentVisit) currentVisit.scrolled ??= scrollY;
});

/** @param {Promise<typeof pageClasses>} loading */
export async function addPages(loading) {
  try {
    pageClasses = { ...pageClasses, ...(await loading) };
  } catch {
    hasFailed = true;
  }
  redraw();
}

/** @returns {Page} */
export function currentPage() {
  const PageClass = pageClasses[address.page];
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

  // These are filled from their link once, so another link is another page.
  const key = address.page === "silenceForm" || address.page === "receiver" ? linkWith({}) : address.page;
  const page = currentVisit?.key === key ? currentVisit.page : changePage(key, PageClass);
  currentVisit = { key, page, visit };
  return page;
}

/**
 * @param {string} key
 * @param {new () => Page} PageClass
 */
function changePage(key, PageClass) {
  const left = leftPages.get(visit);
  const known = left?.key === key ? left : undefined;
  if (currentVisit) {
    leftPages.set(currentVisit.visit, { scrolled: 0, ...currentVisit });
    if (leftPages.size > MOST_VISITS) leftPages.delete([...leftPages.keys()][0]);
    focusWhenDrawn("main");
  }
  scrollTo(0, 0);
  if (known) queueMicrotask(() => scrollTo(0, known.scrolled));
  return known?.page ?? new PageClass();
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
