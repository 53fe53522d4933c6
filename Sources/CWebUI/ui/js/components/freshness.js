// How old the data is. A click pauses the updates.

import { connection } from "../data/connection.js";
import { calendar } from "../data/preferences.js";
import { h } from "../dom/h.js";

export function freshness() {
  const { outage, isPaused, isLive, updatedAt, mode } = connection;
  if (!updatedAt) return null;
  const prefix = isLive ? "live," : "as of";
  return h(
    "button.freshness",
    {
      class: [outage && "old", mode === "off" && "paused"],
      title: isPaused ? "Resume updates (p)" : "Pause updates (p)",
      onclick: () => connection.togglePause(),
    },
    `${isPaused ? "paused," : prefix} ${calendar.moment(updatedAt)}`,
  );
}
