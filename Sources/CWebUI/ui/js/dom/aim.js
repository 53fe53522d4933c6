// Tells whether a click can have been aimed at the button that it hit.

/** How long a hand goes on with a click after its target has moved, in milliseconds. */
const REACTION_TIME = 700;
/** How long after a rejected click the next one counts as its retry, in milliseconds. */
const RETRY_TIME = 60_000;

/**
 * Where a button was before each of its recent moves. A button that is new, or was disabled, has no `box`.
 * @type {WeakMap<Element, {at: number, box?: DOMRect}[]>}
 */
const buttonMoves = new WeakMap();
let pressedAt = 0;
let rejectedAt = -Infinity;
/** @type {{event: MouseEvent, isRetry: boolean} | undefined} */
let latestClick;

addEventListener("pointerdown", notePress, { capture: true });
addEventListener("click", noteClick, { capture: true });
addEventListener("hashchange", () => {
  rejectedAt = -Infinity;
});

function notePress() {
  pressedAt = performance.now();
}

/** @param {MouseEvent} event */
function noteClick(event) {
  latestClick = { event, isRetry: performance.now() - rejectedAt < RETRY_TIME };
  if (event.detail < 2) rejectedAt = -Infinity;
}

/** The buttons of a dialog are left out, because its target does not change when they move. */
function measureButtons() {
  const buttons = document.querySelectorAll("main button:is(.button, .link):enabled");
  return new Map(Array.from(buttons, (button) => [button, button.getBoundingClientRect()]));
}

/**
 * Records the buttons that a redraw moves or adds.
 * @param {() => void} paint
 */
export function watchButtons(paint) {
  const before = measureButtons();
  paint();
  const after = measureButtons();
  const at = performance.now();
  for (const [button, { x, y, width }] of after) {
    const box = before.get(button);
    if (box?.x === x && box.y === y && box.width === width) continue;
    const recent = buttonMoves.get(button)?.filter((move) => at - move.at < REACTION_TIME) ?? [];
    buttonMoves.set(button, [...recent, { at, box }]);
  }
}

/** The click that is being handled, if a mouse or a finger made it. */
const pointerClick = () =>
  latestClick?.event.eventPhase && latestClick.event.detail ? latestClick : undefined;

/** Whether the click that is being handled is the second of a double click. */
export const isRepeatedClick = () => (pointerClick()?.event.detail ?? 0) > 1;

/**
 * Whether the click that is being handled hit a button that had just come under the pointer. If so, the next click
 * is accepted whatever moves, because in a storm the buttons never rest.
 */
export function rejectsMovedClick() {
  const click = pointerClick();
  if (!click || click.isRetry) return false;
  const { target, clientX, clientY } = click.event;
  const button = target instanceof Element && target.closest("button");
  // The coordinates of a click are whole pixels.
  const wasElsewhere = (/** @type {DOMRect | undefined} */ box) =>
    !box || clientX + 1 < box.left || clientX > box.right || clientY + 1 < box.top || clientY > box.bottom;
  const moves = (button && buttonMoves.get(button)) || [];
  if (!moves.some(({ at, box }) => pressedAt - at < REACTION_TIME && wasElsewhere(box))) return false;
  rejectedAt = performance.now();
  return true;
}
