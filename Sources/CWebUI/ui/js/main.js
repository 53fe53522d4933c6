// Starts the interface. docs/internals/web-interface.md explains the folders.

import { connection } from "./data/connection.js";
import { address, addressEvents } from "./data/navigation.js";
import { settingsEvents } from "./data/preferences.js";
import { store } from "./data/store.js";
import { elementById } from "./dom/layout.js";
import { mount, redraw, redrawLive } from "./dom/render.js";
import { checkIconPolicy, frameView } from "./frame/frame.js";
import { addPages } from "./frame/router.js";
import { notifyOfNewAlerts } from "./frame/saved-views.js";
import { handleShortcut, ignoreComposition } from "./frame/shortcuts.js";
import { SECOND } from "./text/duration.js";

/** How often ages are brought up to date. */
const TICK = 5 * SECOND;

let ticker = 0;

/** Redraws regularly while the page is visible: each second during the countdown of an outage. */
function tick() {
  clearTimeout(ticker);
  if (document.hidden) return;
  ticker = setTimeout(tick, connection.outage ? SECOND : TICK);
  redrawLive();
}

mount(elementById("app"), frameView);
addEventListener("keydown", ignoreComposition, { capture: true });
addEventListener("keydown", handleShortcut);
addEventListener("resize", redraw);
addressEvents.addEventListener("change", () => connection.schedule());
store.addEventListener("change", notifyOfNewAlerts);
settingsEvents.addEventListener("change", () => {
  store.classifyAll();
  store.index();
  connection.schedule();
  redraw();
});
document.addEventListener("visibilitychange", () => {
  connection.schedule();
  tick();
});

// Another window has to take over the stream.
addEventListener("pagehide", () => connection.endStream());
addEventListener("pageshow", ({ persisted }) => persisted && connection.refresh());

const firstData = connection.refresh().then(tick);
// The alerts come first; the code of the other pages follows while they are being read.
if (address.page === "alerts" || address.page === "receiver") await firstData;
addPages(import("./other-pages.js").then((module) => module.OTHER_PAGES));
checkIconPolicy();
