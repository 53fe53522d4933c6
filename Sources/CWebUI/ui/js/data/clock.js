// The server's time. A wrong clock in the browser must not shift ages or the end of a silence.

import { SECOND } from "../text/duration.js";

/** A smaller difference may just be the time that the answer took. */
const TOLERANCE = 5 * SECOND;

let offset = 0;

export const now = () => Date.now() + offset;

/** @param {string} serverTime */
export function adjustClock(serverTime) {
  const difference = Date.parse(serverTime) - Date.now();
  offset = Math.abs(difference) > TOLERANCE ? difference : 0;
}
