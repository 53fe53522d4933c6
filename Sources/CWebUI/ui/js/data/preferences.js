// The settings in force: this browser's, then the operator's, then the built-in ones.

import { alertmanagerSettings, DEFAULT_SETTINGS, validSettings } from "../model/settings.js";
import { SeverityScale } from "../model/severity.js";
import { Calendar } from "../text/calendar.js";
import { now } from "./clock.js";

const STORAGE_KEY = "amserver.settings";

/** @type {Partial<Settings>} */
let operatorSettings = {};
export let ownSettings = readStored();
export let settings = DEFAULT_SETTINGS;
export let calendar = new Calendar("local");
export let severityScale = new SeverityScale(settings);

/** Sends "change". */
export const settingsEvents = new EventTarget();

/** @param {Partial<Settings>} changes */
export const changeSettings = (changes) => replaceSettings({ ...ownSettings, ...changes });

/** @param {Partial<Settings>} values */
export function replaceSettings(values) {
  ownSettings = values;
  try {
    localStorage.setItem(STORAGE_KEY, JSON.stringify(values));
  } catch {
    // Without storage the settings last until the page is closed.
  }
  apply();
}

/** @param {Partial<Settings>} values */
export function setOperatorSettings(values) {
  const valid = validSettings(values);
  if (JSON.stringify(valid) === JSON.stringify(operatorSettings)) return;
  operatorSettings = valid;
  apply();
}

export function toggleTheme() {
  const isDark =
    settings.theme === "dark" ||
    (settings.theme !== "light" && matchMedia("(prefers-color-scheme: dark)").matches);
  changeSettings({ theme: isDark ? "light" : "dark" });
}

function readStored() {
  try {
    const stored = localStorage.getItem(STORAGE_KEY);
    return stored ? validSettings(JSON.parse(stored)) : alertmanagerSettings(localStorage);
  } catch {
    return {};
  }
}

function apply() {
  const views = new Map(
    [...(operatorSettings.views ?? []), ...(ownSettings.views ?? [])].map((view) => [view.name, view]),
  );
  settings = { ...DEFAULT_SETTINGS, ...operatorSettings, ...ownSettings, views: [...views.values()] };
  calendar = new Calendar(settings.timeZone, settings.clock === "12h", now);
  severityScale = new SeverityScale(settings);
  Object.assign(document.documentElement.dataset, { theme: settings.theme, density: settings.density });
  settingsEvents.dispatchEvent(new Event("change"));
}

replaceSettings(ownSettings);

// Another tab has changed them.
addEventListener("storage", () => {
  ownSettings = readStored();
  apply();
});
