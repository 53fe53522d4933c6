// The records of the history in words.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { describeRecord } from "../../../Sources/CWebUI/ui/js/model/records.js";

const time = "2026-03-27T12:00:00Z";

/** @param {Partial<SilenceRecord>} change */
const silenceNote = (change) =>
  describeRecord({
    kind: "silence",
    time,
    action: "expired",
    id: "s",
    matchers: [],
    startsAt: time,
    endsAt: time,
    createdBy: "day",
    comment: "work",
    ...change,
  }).note;

test("who changed a silence is told from its author", () => {
  deepEqual(silenceNote({ changedBy: "night" }), "by night, author day: work");
  deepEqual(silenceNote({ byServer: true }), "by the server, author day: work");
  deepEqual(silenceNote({}), "author day: work");
  deepEqual(silenceNote({ action: "created", changedBy: "day" }), "day: work");
});

test("a partial delivery names whom it missed", () => {
  const { title, note } = describeRecord({
    kind: "notification",
    time,
    receiver: "db",
    integration: "email[0]",
    groupLabels: {},
    outcome: "delivered",
    unreached: "db@example.org",
    alerts: [],
  });
  deepEqual(title, "db notified in part");
  deepEqual(note, "email[0] did not reach db@example.org");
});
