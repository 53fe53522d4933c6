// What can be done to one silence or several.

import { askForText, openDialog } from "../components/dialog.js";
import { showToast } from "../components/toast.js";
import { now } from "../data/clock.js";
import { serverUrl } from "../data/navigation.js";
import { calendar } from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { describeExpiry } from "../model/silence.js";
import { tooLongText } from "../model/silence-policy.js";
import { isoTime } from "../text/calendar.js";
import { DAY, formatDuration, HOUR, MINUTE } from "../text/duration.js";
import { silenceAsCommand } from "../text/export.js";
import { capitalize, plural } from "../text/words.js";
import { copyMenu } from "./clipboard.js";
import { applyChanges, deleteSilence, postSilence, updateSilence } from "./write.js";

/** @param {Silence[]} silences */
const nameOf = (silences) => (silences.length === 1 ? silences[0].noun : plural(silences.length, "silence"));

/**
 * @param {Silence[]} silences
 * @param {number} duration
 */
export function extendSilences(silences, duration) {
  if (!store.canChange(silences)) return showToast(store.permission.explanation);
  return applyChanges(
    silences.map((silence) => () => updateSilence(silence, { endsAt: isoTime(silence.endsAt + duration) })),
    `${capitalize(nameOf(silences))} extended by ${formatDuration(duration)}`,
  );
}

/**
 * @param {Silence[]} silences
 * @returns {MenuItem[]}
 */
export function extendMenu(silences) {
  const durations = [30 * MINUTE, HOUR, 2 * HOUR, DAY].filter((duration) =>
    silences.every((silence) => silence.endsAt + duration <= store.latestEndOf(silence)),
  );
  return [
    ...durations.map((duration) => ({
      label: `By ${formatDuration(duration)}`,
      action: () => extendSilences(silences, duration),
    })),
    { label: "Until…", action: () => askForEnd(silences) },
  ];
}

/** @param {Silence[]} silences */
function askForEnd(silences) {
  askForText(
    {
      title: `Extend ${nameOf(silences)}`,
      label: `Until (${calendar.zone} time)`,
      action: "Extend",
      type: "datetime-local",
      value: calendar.toField(silences[0].endsAt),
    },
    (text) => {
      const end = calendar.fromField(text);
      if (!(end > now())) throw new Error("Enter a time in the future.");
      const limited = silences.find((silence) => end > store.latestEndOf(silence));
      if (limited) throw new Error(tooLongText(store.longestFor(limited.matchers)));
      applyChanges(
        silences.map((silence) => () => updateSilence(silence, { endsAt: isoTime(end) })),
        `Extended until ${calendar.moment(end)}`,
      );
    },
  );
}

/**
 * Says first who will be notified.
 * @param {Silence[]} silences
 */
export function expireSilences(silences) {
  const changes = silences.map(({ raw }) => async () => {
    await deleteSilence(raw.id);
    return () => postSilence({ ...raw, id: undefined });
  });
  openDialog({
    title: `Expire ${nameOf(silences)}?`,
    action: "Expire",
    content: () => [
      h("p.text", describeExpiry(silences, store.alerts, store.routes)),
      silences.some(({ raw }) => raw.annotations?.amserver_repeat) &&
        h("p.text", "It will no longer repeat."),
    ],
    submit: () => applyChanges(changes, `${capitalize(nameOf(silences))} expired`),
  });
}

/** @param {Silence[]} silences */
export function changeComments(silences) {
  askForText(
    {
      title: `Comment on ${nameOf(silences)}`,
      label: "Comment",
      action: "Save",
      type: "lines",
      value: silences[0].raw.comment,
    },
    (comment) =>
      applyChanges(
        silences.map((silence) => () => updateSilence(silence, { comment })),
        "Comment changed",
      ),
  );
}

/** @param {Silence[]} silences */
export const silencesAsJson = (silences) =>
  JSON.stringify(
    silences.map(({ raw }) => raw),
    null,
    2,
  );

/**
 * @param {Silence[]} silences
 * @returns {MenuItem[]}
 */
export function copySilencesMenu(silences) {
  return copyMenu({
    Link: () => silences.map(({ id }) => `${serverUrl}#/silences/${id}`).join("\n"),
    JSON: () => silencesAsJson(silences),
    "amtool command": () => silences.map((silence) => silenceAsCommand(silence, serverUrl)).join("\n"),
  });
}
