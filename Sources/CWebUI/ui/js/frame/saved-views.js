// Named filters: their menu, and the desktop notification for one of them.

import { askForText } from "../components/dialog.js";
import { showToast } from "../components/toast.js";
import { now } from "../data/clock.js";
import { address, navigate } from "../data/navigation.js";
import { changeSettings, ownSettings, settings } from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { writeFilter } from "../filter/terms.js";
import { termsOfQuery } from "../model/address.js";
import { alertsOfView, groupingOfQuery, statesOfQuery, viewLink } from "../model/alert-query.js";
import { lineText } from "../model/lines.js";
import { formatNumber, plural } from "../text/words.js";

/**
 * The alerts of the watched view at the last change.
 * @type {{name: string, alerts: Set<Alert>} | undefined}
 */
let watched;

/** @returns {MenuItem[]} */
export function savedViewsMenu() {
  return [
    ...settings.views.map((view) => ({
      label: [
        h("b", view.name),
        h("span.faint", formatNumber(alertsOfView(view, store.alerts, now()).length)),
      ],
      action: () => navigate(viewLink(view)),
    })),
    address.page === "alerts" && {
      label: "Save this view…",
      action: () => askForText({ title: "Save this view", label: "Name", action: "Save" }, saveView),
    },
  ];
}

/** @param {string} name */
export function deleteView(name) {
  changeSettings({ views: ownSettings.views?.filter((view) => view.name !== name) ?? [] });
}

/** @param {string} name */
function saveView(name) {
  const { query } = address;
  const terms = termsOfQuery(query);
  if (terms.some((term) => term.error)) throw new Error("Correct the filter first.");
  const view = {
    name,
    filter: writeFilter(terms)[0],
    layout: query.get("view") ?? settings.layout,
    sort: query.get("sort") ?? undefined,
    groupBy: groupingOfQuery(query) ?? undefined,
    states: statesOfQuery(query),
  };
  deleteView(name);
  changeSettings({ views: [...(ownSettings.views ?? []), view] });
  showToast(`"${name}" is now in the menu`);
}

export function notifyOfNewAlerts() {
  const view = settings.views.find(({ name }) => name === settings.notifyView);
  const before = watched;
  watched =
    view && store.isLoaded
      ? { name: view.name, alerts: new Set(alertsOfView(view, store.alerts, now())) }
      : undefined;
  if (!watched || before?.name !== watched.name) return;
  const added = [...watched.alerts].filter((alert) => !before.alerts.has(alert));
  if (added.length === 0) return;
  if (settings.sound) beep();
  if (window.Notification?.permission !== "granted") return;
  const notification = new Notification(`${watched.name}: ${plural(added.length, "new alert")}`, {
    body: `${added[0].name}: ${lineText(store.lines.lineOf(added[0]))}`,
    tag: added[0].id,
  });
  notification.onclick = () => {
    window.focus();
    navigate(`#/alert/${added[0].id}`);
  };
}

function beep() {
  const audio = new AudioContext();
  const tone = new OscillatorNode(audio, { frequency: 880 });
  tone.connect(new GainNode(audio, { gain: 0.2 })).connect(audio.destination);
  tone.onended = () => audio.close();
  tone.start();
  tone.stop(audio.currentTime + 0.3);
}
