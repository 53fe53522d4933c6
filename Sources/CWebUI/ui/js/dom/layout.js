// The sizes that scripts share with the style sheets.

const phone = matchMedia("(max-width: 44rem)");
const narrow = matchMedia("(max-width: 68rem)");
const touch = matchMedia("(pointer: coarse)");
const remSize = Number.parseFloat(getComputedStyle(document.documentElement).fontSize);

export const isPhone = () => phone.matches;

export const isTouch = () => touch.matches;

/** Whether there is no room for a panel beside the content. */
export const isNarrow = () => narrow.matches;

/**
 * In pixels.
 * @param {number} count
 */
export const rem = (count) => count * remSize;

/**
 * An element that is known to exist.
 * @param {string} id
 */
export const elementById = (id) => /** @type {HTMLElement} */ (document.getElementById(id));
