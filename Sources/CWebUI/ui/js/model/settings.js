// The settings: their defaults and their valid values. Durations are seconds, as the server sends them.

import { isTimeZone } from "../text/calendar.js";

export const DEFAULT_SETTINGS = {
  theme: "system",
  density: "normal",
  times: "relative",
  timeZone: "local",
  clock: "24h",
  firstDayOfWeek: "monday",
  refresh: "live",
  keyboardShortcuts: true,
  creator: "",
  layout: "groups",
  expandAll: false,
  severityLabel: "severity",
  severities: ["critical", "error", "warning", "info", "none"],
  /** @type {Record<string, string>} */
  severityColors: {},
  /** @type {string[]} */
  columns: [],
  /** @type {string[]} */
  hiddenLabels: [],
  /** @type {string[]} */
  firstLabels: [],
  /** @type {string[]} */
  narrowLabels: [],
  filter: "",
  silenceDuration: 7200,
  silenceWarningCount: 20,
  /** 0 leaves it to `wantedAckDuration`. */
  ackDuration: 0,
  /** @type {string[]} */
  commentTemplates: [],
  /** @type {{pattern: string, url: string}[]} */
  ticketLinks: [],
  watchdog: "",
  boardLabel: "",
  /** @type {SavedView[]} */
  views: [],
  startView: "",
  notifyView: "",
  sound: false,
};

/**
 * The values of settings that have only a few, with their labels.
 * @type {Record<string, Record<string, string>>}
 */
export const SETTING_CHOICES = {
  theme: { system: "System", light: "Light", dark: "Dark", contrast: "High contrast" },
  density: { normal: "Normal", dense: "Dense" },
  times: { relative: "Relative", absolute: "Absolute" },
  clock: { "24h": "24 hours", "12h": "12 hours" },
  firstDayOfWeek: { monday: "Monday", saturday: "Saturday", sunday: "Sunday" },
  refresh: { live: "Live", "10s": "10 s", "30s": "30 s", "1m": "1 min", off: "Off" },
  layout: { groups: "Groups", table: "Table" },
};

/** @param {unknown} value */
const isText = (value) => typeof value === "string";

/** @param {unknown} value */
const isTextList = (value) => Array.isArray(value) && value.every(isText);

/** @param {SavedView | null} view */
const isView = (view) =>
  isTextList([view?.name, view?.filter ?? ""]) && [view?.groupBy ?? [], view?.states ?? []].every(isTextList);

/**
 * @param {string} name
 * @param {unknown} value
 */
export function isValidSetting(name, value) {
  if (!Object.hasOwn(DEFAULT_SETTINGS, name) || value === null) return false;
  const standard = DEFAULT_SETTINGS[/** @type {keyof Settings} */ (name)];
  if (typeof value !== typeof standard) return false;
  if (name in SETTING_CHOICES) return Object.hasOwn(SETTING_CHOICES[name], String(value));
  switch (name) {
    case "timeZone":
      return isTimeZone(String(value));
    case "severityColors":
      return Object.values(Object(value)).every((color) => /^#[0-9a-f]{6}$/i.test(color));
    case "views":
      return Array.isArray(value) && value.every(isView);
    case "ticketLinks":
      return Array.isArray(value) && value.every((link) => isTextList([link?.pattern, link?.url]));
    default:
      if (typeof value === "number") return value >= 0;
      return !Array.isArray(standard) || isTextList(value);
  }
}

/**
 * @param {object} values
 * @returns {Partial<Settings>}
 */
export function validSettings(values) {
  return Object.fromEntries(Object.entries(values).filter(([name, value]) => isValidSetting(name, value)));
}

/**
 * Reads exported settings. Throws an error that says what is wrong.
 * @param {string} text
 */
export function parseSettings(text) {
  const values = JSON.parse(text.trim());
  if (values?.constructor !== Object) throw new Error("Expected a JSON object.");
  const wrong = Object.keys(values).filter((name) => !isValidSetting(name, values[name]));
  if (wrong.length) throw new Error(`Unknown or not valid: ${wrong.join(", ")}.`);
  return validSettings(values);
}

/**
 * What Alertmanager's interface has left in the browser, with or without JSON's quotes.
 * @param {Pick<Storage, "getItem">} storage
 */
export function alertmanagerSettings(storage) {
  const [day, creator, expandAll] = ["firstDayOfWeek", "defaultCreator", "groupExpandAll"].map((key) =>
    storage.getItem(key)?.replace(/^"(.*)"$/, "$1"),
  );
  return validSettings({
    firstDayOfWeek: day?.toLowerCase(),
    creator,
    expandAll: expandAll && expandAll === "true",
  });
}
