// Keeps a click from writing if it was meant for something else.

import { isRepeatedClick, rejectsMovedClick } from "../dom/aim.js";
import { showToast } from "./toast.js";

/**
 * Whether the click that is being handled must not write, nor open a dialog or a menu that does. The second click of
 * a double click is dropped in silence, because the first has acted. It may have hit what the first one uncovered.
 */
export function rejectsClick() {
  if (isRepeatedClick()) return true;
  if (!rejectsMovedClick()) return false;
  showToast("Nothing was sent: that button had just moved under the pointer. Check it, and click again.");
  return true;
}
