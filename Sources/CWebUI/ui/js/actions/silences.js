// What can be done to one silence or several.

import { matcherChips } from "../components/content.js";
import { askForText, openDialog } from "../components/dialog.js";
import { occurrenceNote } from "../components/occurrence.js";
import { showToast } from "../components/toast.js";
import { now } from "../data/clock.js";
import { serverUrl } from "../data/navigation.js";
import { calendar } from "../data/preferences.js";
import { store } from "../data/store.js";
import { h } from "../dom/h.js";
import { describeExpiry } from "../model/silence.js";
import { tellingMatchers } from "../model/silence-line.js";
import { tooLongText } from "../model/silence-policy.js";
import { isoTime } from "../text/calendar.js";
import { DAY, formatDuration, HOUR, MINUTE } from "../text/duration.js";
import { silenceAsCommand } from "../text/export.js";
import { capitalize, formatNumber, isolateText, joinPresent, plural, shortenMiddle } from "../text/words.js";
import { copyMenu } from "./clipboard.js";
import { applyChanges, deleteSilence, postSilence, updateSilence } from "./write.js";

const MAX_LISTED = 3;
const MAX_VALUE_LENGTH = 40;

/** @param {Silence[]} silences */
const nameOf = (silences) => (silences.length === 1 ? silences[0].noun : plural(silences.length, "silence"));

/**
 * Their telling matchers in one line, for a message that offers Undo.
 * @param {Silence[]} silences
 */
function targetsOf(silences) {
  const [first] = silences;
  const matchers = tellingMatchers(first, store.silences, []).map(
    ({ name, operator, value }) => name + operator + isolateText(shortenMiddle(value, MAX_VALUE_LENGTH)),
  );
  const isOccurrence = silences.length === 1 && store.nextOccurrence(first);
  return joinPresent(
    [
      matchers.join(", "),
      silences.length > 1 && `and ${formatNumber(silences.length - 1)} more`,
      isOccurrence && "(only this occurrence)",
    ],
    " ",
  );
}

/**
 * What a dialog is about: the matchers and the comment of each.
 * @param {Silence[]} silences
 */
function targetList(silences) {
  const listed = silences.slice(0, MAX_LISTED);
  return h(
    "ul.silence-targets",
    listed.map(({ matchers, raw }) =>
      h("li", h("p.matchers", matcherChips(matchers)), h("p.soft.cut-off", h("bdi", raw.comment))),
    ),
    silences.length > listed.length &&
      h("li.soft", `and ${formatNumber(silences.length - listed.length)} more`),
  );
}

/**
 * @param {Silence[]} silences
 * @param {number} duration
 */
export function extendSilences(silences, duration) {
  if (!store.canChange(silences)) return showToast(store.permission.explanation);
  return applyChanges(
    silences.map((silence) => () => updateSilence(silence, { endsAt: isoTime(silence.endsAt + duration) })),
    `${capitalize(nameOf(silences))} extended by ${formatDuration(duration)}: ${targetsOf(silences)}`,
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
      about: () => [targetList(silences), occurrenceNote(silences, "This changes")],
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
        `Extended until ${calendar.moment(end)}: ${targetsOf(silences)}`,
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
      targetList(silences),
      h("p.text", describeExpiry(silences, store.alerts, store.routes)),
      silences.some(({ raw }) => raw.annotations?.amserver_repeat) &&
        h("p.text", "It will no longer repeat."),
      occurrenceNote(silences, "This ends"),
    ],
    submit: () => applyChanges(changes, `${capitalize(nameOf(silences))} expired: ${targetsOf(silences)}`),
  });
}

/** @param {Silence[]} silences */
export function changeComments(silences) {
  askForText(
    {
      title: `Comment on ${nameOf(silences)}`,
      about: () => [targetList(silences), occurrenceNote(silences, "This changes")],
      label: "Comment",
      action: "Save",
      type: "lines",
      value: silences[0].raw.comment,
    },
    (comment) =>
      applyChanges(
        silences.map((silence) => () => updateSilence(silence, { comment })),
        `Comment changed: ${targetsOf(silences)}`,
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
