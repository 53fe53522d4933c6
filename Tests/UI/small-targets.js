// Runs in the page, and finds what is too small for a finger.

const LEAST = 44;
const TARGETS = "a[href], button, input, select, textarea, summary, [role='option']";

/**
 * What a tap can land on: the element, its label, or the parent that its `::after` covers.
 * @param {HTMLElement} element
 */
function tapSizes(element) {
  const after = getComputedStyle(element, "::after");
  return [
    (element.closest("label") ?? element).getBoundingClientRect(),
    { width: Number.parseFloat(after.width), height: Number.parseFloat(after.height) },
  ];
}

/**
 * WCAG exempts links within a line of text.
 * @param {HTMLElement} element
 */
const isInSentence = (element) =>
  getComputedStyle(element).display === "inline" &&
  element.parentElement?.textContent.trim() !== element.textContent.trim();

function smallTargets() {
  return [.../** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(TARGETS))]
    .filter((element) => element.checkVisibility() && !isInSentence(element))
    .filter(
      (element) =>
        !tapSizes(element).some(({ width, height }) => Math.round(Math.min(width, height)) >= LEAST),
    )
    .map(
      ({ parentElement, localName, className, offsetWidth, offsetHeight, textContent }) =>
        `.${parentElement?.className} > ${localName}.${className} "${textContent}": ${offsetWidth} × ${offsetHeight}`,
    );
}

Object.assign(window, { smallTargets });
