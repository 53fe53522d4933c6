// The address of the page. It holds everything that can be linked to.

import { redraw } from "../dom/render.js";
import { parseAddress, withQuery } from "../model/address.js";

export let address = parseAddress(location.hash);

/** Names the entry of the browser's history, to which Back and Forward may return. */
export let visit = nameVisit();

/** Whether Back stays within the interface. */
export let hasNavigated = false;

/** Sends "change". */
export const addressEvents = new EventTarget();

/** The URL of the server, as the browser reaches it. */
export const serverUrl = new URL(".", location.origin + location.pathname).href;

/** Whether a page of another origin shows this one in a frame, directly or through further frames. */
export const isInForeignFrame = hasForeignParent(window);

/**
 * @param {Window} inner
 * @returns {boolean}
 */
function hasForeignParent(inner) {
  try {
    return inner !== inner.parent && (inner.parent.origin !== inner.origin || hasForeignParent(inner.parent));
  } catch {
    // The browser lets nobody read the origin of a foreign page.
    return true;
  }
}

/** @param {string} link a fragment */
export function navigate(link, { replace = false } = {}) {
  if (link === location.hash) return;
  hasNavigated ||= !replace;
  if (replace) history.replaceState(null, "", link);
  else history.pushState(null, "", link);
  readAddress();
  redraw();
}

/**
 * Replaces the address at the start of a redraw, without asking for another.
 * @param {string} link a fragment
 */
export function redirect(link) {
  history.replaceState(null, "", link);
  readAddress();
}

/**
 * A link that keeps the rest of the present query.
 * @param {QueryValues} values
 */
export const linkWith = (values, path = address.path) => withQuery(`#${path}`, values, address.query);

/**
 * @param {QueryValues} values
 * @param {{replace?: boolean}} [options]
 */
export const changeQuery = (values, options) => navigate(linkWith(values), options);

/**
 * A parameter if it is one of the choices, or else the first choice.
 * @param {string} name
 * @param {Record<string, unknown>} choices
 */
export function chosenInQuery(name, choices, fallback = Object.keys(choices)[0]) {
  const value = address.query.get(name) ?? "";
  return Object.hasOwn(choices, value) ? value : fallback;
}

/** @returns {number} */
function nameVisit() {
  if (!history.state?.visit) history.replaceState({ visit: Math.random() }, "");
  return history.state.visit;
}

function readAddress() {
  visit = nameVisit();
  const next = parseAddress(location.hash);
  // An unchanged query stays the same object, so that opening an alert does not filter the list again.
  address = String(next.query) === String(address.query) ? { ...next, query: address.query } : next;
  addressEvents.dispatchEvent(new Event("change"));
}

// The router restores the position, once the page is as long as it was.
history.scrollRestoration = "manual";

addEventListener("hashchange", () => {
  // Only an entry that is new has no name yet.
  hasNavigated = !history.state;
  readAddress();
  redraw();
});
