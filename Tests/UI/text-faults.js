// Runs in the page, and finds text that cannot be read: printed over other text, sliced, broken, or outside the window.

/** @typedef {{left: number, right: number, top: number, bottom: number}} Box */
/**
 * What the ancestors of a text do to it.
 * @typedef {object} Surroundings
 * @property {Box} shown outside of which nothing is painted
 * @property {Box} whole outside of which text is lost without a sign, such as an ellipsis or a scroll bar
 * @property {Element | null} layer the element that floats over the page with it, and may cover other text
 */

/** In pixels. */
const TOLERANCE = 2;
/** @type {Box} */
const EVERYWHERE = { left: -Infinity, right: Infinity, top: -Infinity, bottom: Infinity };

/**
 * @param {Box} a
 * @param {Box} b
 */
const intersection = (a, b) => ({
  left: Math.max(a.left, b.left),
  right: Math.min(a.right, b.right),
  top: Math.max(a.top, b.top),
  bottom: Math.min(a.bottom, b.bottom),
});
const widthOf = (/** @type {Box} */ box) => box.right - box.left;
const heightOf = (/** @type {Box} */ box) => box.bottom - box.top;
const hasArea = (/** @type {Box} */ box) => widthOf(box) > TOLERANCE && heightOf(box) > TOLERANCE;

/**
 * @param {Element | null} element
 * @param {Map<Element, Surroundings>} known
 * @returns {Surroundings}
 */
function surroundingsOf(element, known) {
  if (!element || element === document.body) return { shown: EVERYWHERE, whole: EVERYWHERE, layer: null };
  const found = known.get(element) ?? narrowed(surroundingsOf(element.parentElement, known), element);
  known.set(element, found);
  return found;
}

/**
 * @param {Surroundings} outer
 * @param {Element} element
 * @returns {Surroundings}
 */
function narrowed(outer, element) {
  const style = getComputedStyle(element);
  const { left, right, top, bottom } = element.getBoundingClientRect();
  const clip = {
    ...EVERYWHERE,
    ...(style.overflowX !== "visible" && { left, right }),
    ...(style.overflowY !== "visible" && { top, bottom }),
    // Only for screen readers.
    ...(style.clipPath === "inset(50%)" && { left, right: left }),
  };
  const scrolls = /auto|scroll/.test(style.overflow);
  const isMarked = style.textOverflow === "ellipsis" || style.maskImage !== "none";
  const loss = { ...clip, ...(isMarked && { left: -Infinity, right: Infinity }) };
  const { shown, whole } = style.position === "fixed" ? { shown: EVERYWHERE, whole: EVERYWHERE } : outer;
  return {
    shown: intersection(shown, clip),
    whole: scrolls
      ? EVERYWHERE
      : intersection(
          isMarked && right <= whole.right + TOLERANCE ? { ...whole, right: Infinity } : whole,
          loss,
        ),
    layer: ["fixed", "sticky"].includes(style.position) ? element : outer.layer,
  };
}

/**
 * Each line of each text that is painted, as high as its capital letters.
 * @param {Element} root
 */
function paintedLines(root) {
  const known = new Map();
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  const range = new Range();
  const lines = [];
  for (let node = walker.nextNode(); node; node = walker.nextNode()) {
    const [element, text] = [node.parentElement, node.textContent?.trim()];
    if (!text || !element?.checkVisibility({ visibilityProperty: true, opacityProperty: true })) continue;
    if (element.closest("option, textarea, [inert]")) continue;
    const { shown, whole, layer } = surroundingsOf(element, known);
    const half = 0.4 * Number.parseFloat(getComputedStyle(element).fontSize);
    const name = `${element.parentElement?.className} > ${element.localName} "${text.slice(0, 40)}"`;
    range.selectNode(node);
    for (const { left, right, top, bottom } of range.getClientRects()) {
      const letters = { left, right, top: (top + bottom) / 2 - half, bottom: (top + bottom) / 2 + half };
      const painted = intersection(letters, shown);
      // What waits far to the left until it has the focus is not painted either.
      if (hasArea(painted) && painted.right > 0) lines.push({ node, name, layer, letters, painted, whole });
    }
  }
  return lines;
}

/**
 * The ordinary words of a text that are spread over two lines. Only long names may be.
 * @param {Node} node
 */
function brokenWords(node) {
  const range = new Range();
  return [...(node.textContent ?? "").matchAll(/(?<=^|\s)[A-Za-z][a-z]{1,9}(?=[.,]?(\s|$))/g)].filter(
    ({ 0: word, index }) => {
      range.setStart(node, index);
      range.setEnd(node, index + word.length);
      return new Set(Array.from(range.getClientRects(), ({ top }) => top)).size > 1;
    },
  );
}

function textFaults(root = document.body) {
  const lines = paintedLines(root);
  const { clientWidth, scrollWidth } = document.documentElement;
  const faults = scrollWidth > clientWidth ? ["the page scrolls sideways"] : [];
  for (const [index, { node, name, layer, letters, painted, whole }] of lines.entries()) {
    // Once for each text that has a second line.
    if (lines[index - 1]?.node === node && lines[index - 2]?.node !== node)
      faults.push(...brokenWords(node).map(([word]) => `${name} breaks "${word}"`));
    const kept = intersection(letters, whole);
    if (heightOf(letters) - heightOf(kept) > TOLERANCE) faults.push(`${name} is sliced`);
    if (widthOf(letters) - widthOf(kept) > TOLERANCE) faults.push(`${name} is cut without an ellipsis`);
    if (painted.left < -TOLERANCE || painted.right > clientWidth + TOLERANCE)
      faults.push(`${name} leaves the window`);
    for (const other of lines.slice(index + 1)) {
      if (other.node !== node && other.layer === layer && hasArea(intersection(painted, other.painted)))
        faults.push(`${name} overlaps ${other.name}`);
    }
  }
  return lines.length > 0 ? faults : ["the page has no text"];
}

Object.assign(window, { textFaults });
