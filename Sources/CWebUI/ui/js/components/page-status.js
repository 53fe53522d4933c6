// What has become of a manual page.

import { now } from "../data/clock.js";
import { connection } from "../data/connection.js";
import { API_OWN, getJson, request } from "../data/http.js";
import { calendar, changeSettings } from "../data/preferences.js";
import { Query } from "../data/query.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { redrawLive } from "../dom/render.js";
import { withQuery } from "../model/address.js";
import { comingWakeUps, pageState, pageWarnings } from "../model/manual-page.js";
import { SECOND } from "../text/duration.js";
import { isolateText } from "../text/words.js";
import { timeText } from "./content.js";
import { bindText, button, labelled } from "./controls.js";
import { openDialog } from "./dialog.js";
import { showToast } from "./toast.js";

const PAGE_POLL_INTERVAL = 2 * SECOND;
let isPagePollPlanned = false;

/**
 * A number that changes every two seconds while a view asks for it. As part of a query's input it makes the query poll,
 * because the stream does not announce what another node has delivered.
 */
export function pagePollCount() {
  const poll = () => {
    isPagePollPlanned = false;
    redrawLive();
  };
  if (!isPagePollPlanned) setTimeout(poll, PAGE_POLL_INTERVAL);
  isPagePollPlanned = true;
  return Math.floor(now() / PAGE_POLL_INTERVAL);
}

/**
 * Follows a page in a dialog.
 * @param {string} id
 * @param {ApiPage} [sent] stands in until the answer comes; a peer may not have the page at once
 */
export function followPage(id, sent) {
  /** @type {Query<number, ApiPage>} */
  const query = new Query(() => getJson(`${API_OWN}/pages/${encodeURIComponent(id)}`));
  let page = sent;
  openDialog({
    title: sent ? `Paged ${sent.receiver}` : "Delivery of this page",
    content: () => {
      if (page?.state !== "resolved") page = query.read(pagePollCount()) ?? query.latest ?? page;
      return [
        // It takes the focus from "Resolve", where a repeated Enter would arrive.
        h(
          "div",
          { tabindex: -1, autofocus: true },
          page ? pageStatus(page) : !query.error && h("p.soft", "Loading…"),
        ),
        query.error && h("p.bad", `Its current state is not known: ${query.error}`),
      ];
    },
  });
}

/** @param {ApiPage} page */
export function pageStatus(page) {
  const isOpen = page.state !== "acknowledged" && page.state !== "resolved";
  return h(
    "div.stack.page-status",
    { key: page.id },
    h("p.text", page.summary),
    h(
      "p",
      { "aria-live": "polite" },
      h("b", { class: [page.state === "failing" && "bad"] }, pageState(page)),
    ),
    page.acknowledgementComment &&
      h("p.text", `${isolateText(page.acknowledgedBy)} wrote: ${isolateText(page.acknowledgementComment)}`),
    page.deliveries.length > 0 &&
      h(
        "ul",
        page.deliveries.map(({ receiver, medium, integration, at, delivered, error }) =>
          h(
            "li.text",
            { class: delivered ? "soft" : "bad" },
            `${delivered ? "Reached" : "Failed to reach"} ${receiver} (${medium ?? integration.split("[")[0]}) at `,
            timeText(at),
            error && `: ${error}`,
          ),
        ),
      ),
    isOpen && pageOutlook(page, "Next"),
    page.resolvable &&
      h(
        "div",
        button("Resolve", () => askToResolvePage(page)),
      ),
  );
}

/**
 * @param {ApiPageOutlook} outlook
 * @param {string} title
 */
export function pageOutlook(outlook, title) {
  const wakeUps = comingWakeUps(outlook, now());
  return h(
    "div.page-outlook",
    wakeUps.length > 0 && [
      h("h3.small.faint", title),
      h(
        "ol",
        wakeUps.map(({ who, when }) => h("li", h("b", who), " ", h("span.soft", when))),
      ),
    ],
    pageWarnings(outlook, calendar).map((text) => h("p.page-warning", text)),
  );
}

/**
 * It asks first, because the second click of a double click on "Page" could land on the button.
 * @param {ApiPage} page
 */
function askToResolvePage({ id, receiver }) {
  const author = { name: "", isAsked: !store.user };
  openDialog({
    title: `Resolve the page to ${receiver}?`,
    action: "Resolve",
    waits: true,
    content: () => [
      h("p", "Nobody is woken for it any more."),
      author.isAsked &&
        labelled("Your name", h("input.field", { required: true, ...bindText(author, "name") })),
    ],
    async submit() {
      if (author.isAsked) changeSettings({ creator: author.name.trim() });
      await request(withQuery(`${API_OWN}/pages/${id}`, { createdBy: store.user }), { method: "DELETE" });
      connection.refresh();
      showToast(`Resolved the page to ${receiver}`);
    },
  });
}
