// The first occurrence of a new repeating silence.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { describeRepetition } from "../../../Sources/CWebUI/ui/js/model/repetition.js";
import { DEFAULT_SETTINGS } from "../../../Sources/CWebUI/ui/js/model/settings.js";
import { SilenceDraft } from "../../../Sources/CWebUI/ui/js/model/silence-draft.js";
import { Calendar } from "../../../Sources/CWebUI/ui/js/text/calendar.js";
import { DAY, HOUR } from "../../../Sources/CWebUI/ui/js/text/duration.js";
import { NOON } from "./samples.js";

/** In March 2026, in UTC. It is noon on Friday the 27th, and Berlin skips 02:00 to 03:00 on the 29th. */
const march = (time) => Date.parse(`2026-03-${time}Z`);

function draftOf(start, end, repetition, id) {
  const draft = SilenceDraft.fromLink(
    new URLSearchParams("filter=a=1&comment=c&createdBy=db"),
    DEFAULT_SETTINGS,
  );
  draft.setAnnotation("amserver_repeat", repetition);
  return Object.assign(draft, {
    start: start && march(start),
    end: end.includes("T") ? march(end) : end,
    id,
  });
}

for (const [name, [saved, ...typed]] of Object.entries({
  "a window that is over begins tomorrow": ["28T02:00 28T03:00", "27T02:00", "1h", "daily"],
  "a typed end moves with its start": ["28T02:00 28T03:30", "27T02:00", "27T03:30", "fri-mon"],
  "it begins on a chosen day": ["31T02:00 31T03:00", "27T02:00", "1h", "tuesday, fri UTC"],
  "the days are those of its zone": ["27T17:00 27T18:00", "26T17:00", "1h", "sat Asia/Tokyo"],
  "a running window keeps its end": ["27T11:30 27T12:30", "27T11:30", "1h", "daily"],
  "an old start finds the running window": ["26T22:00 27T13:00", "01T22:00", "15h", "daily"],
  "a later start stays on a chosen day": ["27T22:00 27T23:00", "27T22:00", "1h", "fri"],
  "a later start moves to a chosen day": ["30T22:00 31T02:00", "27T22:00", "4h", "mon"],
  "a running window moves to a chosen day": ["28T11:30 28T12:30", "27T11:30", "1h", "sat"],
  "a later date is not moved back": ["31T22:00 31T23:00", "29T22:00", "1h", "sat,tue"],
  "no start is now": ["27T12:00 27T13:00", null, "1h", "mon"],
  "the local time outlasts a clock change": ["30T00:00 30T01:00", "27T01:00", "1h", "mon Europe/Berlin"],
  "a skipped hour is not the first": ["05T00:00 05T01:00", "27T01:00", "1h", "sun Europe/Berlin"],
  "a single silence counts from now": ["27T02:00 27T13:00", "27T02:00", "1h", ""],
  "an edit counts from now": ["27T02:00 27T13:00", "27T02:00", "1h", "daily", "id"],
})) {
  test(name, () => {
    const draft = draftOf(...typed);
    const { startsAt, endsAt } = draft.toApi(NOON);
    deepEqual([`${startsAt.slice(8, 16)} ${endsAt.slice(8, 16)}`, draft.problems(NOON)], [saved, {}]);
  });
}

function typeEnd(draft, end, now) {
  draft.noteOfferedEnd(now);
  draft.end = end;
}

/** All orders of some steps. */
const ordersOf = (steps) =>
  steps.length
    ? steps.flatMap((step, at) => ordersOf(steps.toSpliced(at, 1)).map((rest) => [step, ...rest]))
    : [[]];

test("typed times of day give one window, at any hour and in any order", () => {
  for (let hour = 4; hour < 24; hour++) {
    const now = march("27T00:30") + hour * HOUR;
    for (const order of ordersOf(["start", "end", "days"])) {
      const draft = draftOf(null, "2h", "");
      const steps = {
        start: () => Object.assign(draft, { start: march("27T02:00") }),
        end: () => typeEnd(draft, Math.floor(draft.typedPeriod(now).to / DAY) * DAY + 3 * HOUR, now),
        days: () => draft.setAnnotation("amserver_repeat", "mon"),
      };
      for (const step of order) steps[step]();
      deepEqual(
        draft.savedPeriod(now),
        { from: march("30T02:00"), to: march("30T03:00") },
        `${hour} ${order}`,
      );
    }
  }
});

test("an end keeps its date if that was chosen, and in a single silence", () => {
  const [evening, end] = [march("27T22:30"), march("28T03:00")];
  for (const [name, now, duration, before, repetition] of [
    ["a typed date", NOON, "2h", "", "fri"],
    ["a duration of a day", evening, "1d", "", "fri"],
    ["typed with the days chosen", evening, "2h", "fri", "fri"],
    ["a single silence", evening, "2h", "", ""],
  ]) {
    const draft = draftOf("27T02:00", duration, before);
    typeEnd(draft, end, now);
    draft.setAnnotation("amserver_repeat", repetition);
    deepEqual(draft.savedPeriod(now).to, end, name);
  }
  const corrected = draftOf("27T02:00", "2h", "");
  typeEnd(corrected, end, evening);
  corrected.setAnnotation("amserver_repeat", "fri");
  typeEnd(corrected, end, evening);
  deepEqual(corrected.savedPeriod(evening).to, end);
});

test("a window that cannot be worked out is not saved", () => {
  for (const [field, ...typed] of [
    ["start", "incomplete", "1h", "daily"],
    ["duration", "27T02:00", "soon", "daily"],
    ["end", "27T02:00", "27T01:00", "daily"],
    ["end", "27T02:00", "1h", "daily Nowhere"],
    ["end", "27T02:00", "1h", "never"],
  ]) {
    const draft = draftOf(...typed);
    const sentence = describeRepetition(draft.newRepetition, draft.savedPeriod(NOON), new Calendar("UTC"));
    deepEqual([Object.keys(draft.problems(NOON)), sentence], [[field], ""]);
  }
});
