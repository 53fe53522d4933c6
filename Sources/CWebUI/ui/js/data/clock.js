// The server's time. A wrong clock in the browser must not shift ages or the end of a silence.

import { clamp } from "../model/collections.js";

let offset = 0;

export const now = () => Date.now() + offset;

/**
 * Corrects only the difference that the duration of the request cannot explain.
 * @param {string} serverTime
 * @param {Period} request by the browser's clock
 */
export function adjustClock(serverTime, { from, to }) {
  const time = Date.parse(serverTime);
  offset = time - clamp(time, from, to);
}
