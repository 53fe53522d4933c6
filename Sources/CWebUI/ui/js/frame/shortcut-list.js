// The list that `?` shows.

import { openDialog } from "../components/dialog.js";
import { h } from "../dom/h.js";

const SHORTCUTS = {
  "/": "Filter",
  "j k": "Next, previous",
  Enter: "Details",
  Esc: "Back",
  "h l": "Collapse, expand group",
  "H L": "Collapse, expand all",
  "x X": "Select alert, group",
  s: "Silence",
  "a A": "Acknowledge alert, group",
  e: "Extend silence by 1 h",
  u: "Undo",
  c: "Copy link",
  n: "New silence",
  r: "Refresh",
  p: "Pause",
  t: "Light or dark theme",
  "+ -": "Zoom the history",
  "g a": "Alerts",
  "g s": "Silences",
  "g h": "History",
  "g o": "On call",
  "g r": "Routes",
  "g t": "Status",
};

export function showShortcuts() {
  const rows = Object.entries(SHORTCUTS).map(([keys, effect]) =>
    h(
      "div",
      h("dt", effect),
      h(
        "dd",
        keys.split(" ").map((key) => [h("kbd", key), " "]),
      ),
    ),
  );
  openDialog({ title: "Keyboard shortcuts", content: () => h("dl.keys", rows) });
}
