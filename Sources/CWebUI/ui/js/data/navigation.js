// The address of the page. It holds everything that can be linked to.

import { redraw } from "../dom/render.js";
import { parseAddress, withQuery } from "../model/address.js";

export let address = parseAddress(location.hash);

/** Sends "change". */
export const addressEvents = new EventTarget();

/** The URL of the server, as the browser reaches it. */
export const serverUrl = new URL(".", location.origin + location.pathname).href;

/** @param {string} link a fragment */
export function navigate(link, { replace = false } = {}) {
  if (link === location.hash) return;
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

function readAddress() {
  const next = parseAddress(location.hash);
  // An unchanged query stays the same object, so that opening an alert does not filter the list again.
  address = String(next.query) === String(address.query) ? { ...next, query: address.query } : next;
  addressEvents.dispatchEvent(new Event("change"));
}

addEventListener("hashchange", () => {
  readAddress();
  redraw();
});
