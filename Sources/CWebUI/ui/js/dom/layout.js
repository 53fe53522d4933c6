// The sizes that scripts share with the style sheets.

const phoneMedia = matchMedia("(max-width: 44rem)");
const narrowMedia = matchMedia("(max-width: 68rem)");
const touchMedia = matchMedia("(pointer: coarse)");
const remSize = Number.parseFloat(getComputedStyle(document.documentElement).fontSize);
const rootFontFamily = getComputedStyle(document.documentElement).fontFamily;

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

/** @type {OffscreenCanvasRenderingContext2D | null | undefined} */
let smallRuler;
/** @type {Map<string, number>} */
const smallWidths = new Map();

/**
 * The width of the first 200 characters of a text in the size `--t-12`, in pixels.
 * @param {string} text
 */
export function smallTextWidth(text) {
  if (smallRuler === undefined) {
    smallRuler = new OffscreenCanvas(1, 1).getContext("2d");
    if (smallRuler) smallRuler.font = `${rem(0.75)}px ${rootFontFamily}`;
  }
  if (smallWidths.size > 5000) smallWidths.clear();
  const start = text.slice(0, 200);
  const width = smallWidths.get(start) ?? smallRuler?.measureText(start).width ?? start.length * rem(0.45);
  smallWidths.set(start, width);
  return width;
}

/**
 * An element that is known to exist.
 * @param {string} id
 */
export const elementById = (id) => /** @type {HTMLElement} */ (document.getElementById(id));
