// The settings of this browser. Each takes effect at once.

import { copyText } from "../actions/clipboard.js";
import { pageHead } from "../components/content.js";
import { button, choice, dropdown, textButton } from "../components/controls.js";
import { askForText } from "../components/dialog.js";
import { severitySign } from "../components/signs.js";
import { showToast } from "../components/toast.js";
import {
  changeSettings,
  ownSettings,
  replaceSettings,
  settings,
  severityScale,
} from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { deleteView } from "../frame/saved-views.js";
import { unique } from "../model/collections.js";
import { parseSettings, SETTING_CHOICES } from "../model/settings.js";
import { splitList } from "../text/words.js";

/** @implements {Page} */
export class SettingsPage {
  title = "Settings";

  view() {
    const question = {
      title: "Import settings",
      label: "Exported settings",
      action: "Import",
      type: "lines",
    };
    const sections = { General: general(), Time: times(), Alerts: alerts(), "Saved views": views() };
    return [
      pageHead("Settings", "Kept in this browser.", [
        button("Export", () => copyText("Settings", JSON.stringify(ownSettings, null, 2))),
        button("Import", () => askForText(question, (text) => replaceSettings(parseSettings(text)))),
        button("Reset", reset),
      ]),
      h(
        "div.split",
        h(
          "div.settings",
          Object.entries(sections).map(([title, rows]) => h("section", h("h2", title), rows)),
        ),
      ),
    ];
  }
}

function reset() {
  const before = ownSettings;
  replaceSettings({});
  showToast("Settings reset", () => replaceSettings(before));
}

const general = () => [
  !store.server.user && field("creator", "Your name", "For silences and acknowledgements"),
  options("theme", "Theme"),
  options("density", "Density"),
  options("refresh", "Refresh", "While you read a list, new alerts wait until you ask for them"),
  onOff("keyboardShortcuts", "Single-key shortcuts", "Press ? for the list"),
];

function times() {
  const zones = unique(["local", "UTC", settings.timeZone, ...Intl.supportedValuesOf("timeZone")]).map(
    (zone) => [zone],
  );
  return [
    row(
      "Time zone",
      "",
      dropdown("Time zone", zones, settings.timeZone, (timeZone) => changeSettings({ timeZone })),
    ),
    options("times", "Ages"),
    options("clock", "Clock"),
    options("firstDayOfWeek", "First day of the week"),
  ];
}

const alerts = () => [
  field("filter", "Default filter", "Applies when you open the start page"),
  field("severityLabel", "Severity label"),
  field("severities", "Severities", "The most severe first. Usual words such as page or P1 are known"),
  row(
    "Severity colours",
    "",
    h(
      "div.presets",
      settings.severities.map(colorField),
      textButton("Standard", () => changeSettings({ severityColors: {} })),
    ),
  ),
  field("columns", "Columns", "Labels that have a column in the table"),
  field("firstLabels", "Labels to put first"),
  field("hiddenLabels", "Labels to hide", "The details always show them"),
  field(
    "narrowLabels",
    "Narrow labels",
    "Left out at first when you silence an alert, so that it applies to any value",
  ),
];

function views() {
  if (settings.views.length === 0)
    return h("p.soft", 'Filter the alerts, then choose "Save this view" in the menu.');
  const names = [["", "None"], ...settings.views.map(({ name }) => [name])];
  return [
    settings.views.map((view) =>
      row(
        view.name,
        view.filter,
        ownSettings.views?.includes(view)
          ? textButton("Delete", () => deleteView(view.name))
          : h("span.faint", "Set by the operator"),
      ),
    ),
    row(
      "Start page",
      "",
      dropdown("Start page", names, settings.startView, (startView) => changeSettings({ startView })),
    ),
    row(
      "Desktop notification",
      "For new alerts in this view, while a tab is open",
      dropdown("Desktop notification", names, settings.notifyView, watchView),
    ),
    onOff("sound", "Sound", "With each notification"),
  ];
}

/** @param {string} notifyView */
async function watchView(notifyView) {
  changeSettings({ notifyView });
  if (notifyView && (await window.Notification?.requestPermission()) !== "granted")
    showToast("The browser does not allow notifications from this page");
}

/**
 * @param {string} label
 * @param {string | undefined} note
 * @param {Child} control
 */
const row = (label, note, control) =>
  h("div.setting", h("div", h("p", label), note && h("p.small.faint", note)), control);

/**
 * @param {keyof Settings} name
 * @param {string} label
 * @param {string} [note]
 */
function options(name, label, note) {
  return row(
    label,
    note,
    choice(label, SETTING_CHOICES[name], String(settings[name]), (value) =>
      changeSettings({ [name]: value }),
    ),
  );
}

/**
 * @param {keyof Settings} name
 * @param {string} label
 * @param {string} note
 */
function onOff(name, label, note) {
  return row(
    label,
    note,
    choice(label, { on: "On", off: "Off" }, settings[name] ? "on" : "off", (value) =>
      changeSettings({ [name]: value === "on" }),
    ),
  );
}

/**
 * A text, or a list with commas.
 * @param {keyof Settings} name
 * @param {string} label
 * @param {string} [note]
 */
function field(name, label, note) {
  const value = settings[name];
  const isList = Array.isArray(value);
  return row(
    label,
    note,
    h("input.field", {
      "aria-label": label,
      value: isList ? value.join(", ") : value,
      onchange: ({ target }) =>
        changeSettings({ [name]: isList ? splitList(target.value) : target.value.trim() }),
    }),
  );
}

/** @param {string} name */
function colorField(name) {
  const severity = severityScale.named(name);
  return h(
    "label.button.color",
    severitySign(severity),
    name,
    h("input", {
      type: "color",
      value: severity.color ?? "#808080",
      onchange: ({ target }) =>
        changeSettings({ severityColors: { ...settings.severityColors, [name]: target.value } }),
    }),
  );
}
