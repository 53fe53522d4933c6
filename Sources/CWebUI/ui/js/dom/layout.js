// The sizes that scripts share with the style sheets.

const phoneMedia = matchMedia("(max-width: 44rem)");
const narrowMedia = matchMedia("(max-width: 68rem)");
const touchMedia = matchMedia("(pointer: coarse)");
const remSize = Number.parseFloat(getComputedStyle(document.documentElement).fontSize);

/** Kept, because asking for it makes the browser lay out the page. */
let knownWidth = innerWidth;
addEventListener("resize", () => {
  knownWidth = innerWidth;
});

export const windowWidth = () => knownWidth;

export const isPhone = () => phoneMedia.matches;

export const isTouch = () => touchMedia.matches;

/** Whether there is no room for a panel beside the content. */
export const isNarrow = () => narrowMedia.matches;

/**
 * In pixels.
 * @param {number} count
 */
export const rem = (count) => count * remSize;

/** @type {CanvasRenderingContext2D | null | undefined} */
let ruler;

/**
 * The width of the widest of some names in bold, in pixels.
 * @param {string[]} names
 */
export function widestName(names) {
  ruler ??= document.createElement("canvas").getContext("2d");
  if (!ruler) return rem(16);
  ruler.font = `600 ${rem(0.875)}px ${getComputedStyle(document.body).fontFamily}`;
  const longest = [...new Set(names)].sort((a, b) => b.length - a.length).slice(0, 5);
  return Math.ceil(Math.max(0, ...longest.map((name) => ruler?.measureText(name).width ?? 0))) + 4;
}

/**
 * An element that is known to exist.
 * @param {string} id
 */
export const elementById = (id) => /** @type {HTMLElement} */ (document.getElementById(id));
