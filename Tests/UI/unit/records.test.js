// The records of the history in words.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { describeRecord, foldFailures } from "../../../Sources/CWebUI/ui/js/model/records.js";
import { byLatestMessage, isUnsent, sentGroups } from "../../../Sources/CWebUI/ui/js/model/sent.js";
import { storiesOf } from "../../../Sources/CWebUI/ui/js/model/story.js";
import { DAY, MINUTE } from "../../../Sources/CWebUI/ui/js/text/duration.js";
import { ackRecord, firedRecords, makeAlert, NOON, STANDARD_SCALE, sentRecord } from "./samples.js";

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
  const { title, note } = describeRecord(
    sentRecord(0, {}, { receiver: "db", integration: "email[1]", unreached: "db@example.org" }),
  );
  deepEqual(title, "db notified in part");
  deepEqual(note, "email[1] did not reach db@example.org");
});

const DISK = { alertname: "Disk", severity: "page" };
const LOAD = { alertname: "Load", severity: "warning" };

test("failed attempts are folded for each group, until one is delivered", () => {
  const failures = [1, 2, 3, 5, 6].map((minute) => sentRecord(minute, DISK, { outcome: "failed" }));
  const records = [...failures, sentRecord(4, DISK), sentRecord(2.5, LOAD, { outcome: "failed" })];
  deepEqual(
    foldFailures(records).map(({ count, since }) => `${count} since ${(since - NOON) / MINUTE}`),
    ["2 since 5", "1 since 4", "3 since 1", "1 since 2.5"],
  );
});

test("each time that an alert fired is a story of its own", () => {
  const records = [
    ...firedRecords(20, 30, DISK),
    ...firedRecords(0, 10, DISK),
    ...[sentRecord(21, DISK), sentRecord(11, DISK, { firing: 0 }), sentRecord(1, DISK)],
    ackRecord(2, "alertname=Disk"),
    ackRecord(22, "alertname=Other"),
  ];
  const stories = storiesOf("Disk-page", records, STANDARD_SCALE);
  deepEqual(
    stories.map(({ events }) => events.toSorted((a, b) => a.at - b.at).map(({ title }) => title)),
    [
      ["Started firing", "pager notified", "Resolved"],
      [
        "Started firing",
        "pager notified",
        "Acknowledged by eu-1",
        "Resolved",
        "pager got the resolved notification",
      ],
    ],
  );
  deepEqual(stories[0].annotations, { summary: "Disk is Full" });
});

test("the page of a receiver begins with what it heard of last, even if that has resolved", () => {
  const sent = [
    { notifications: [sentRecord(30, DISK)], records: firedRecords(29, 32, DISK) },
    { notifications: [sentRecord(0, LOAD)], records: [] },
  ];
  const alerts = [makeAlert({ alertname: "Unsent" }), makeAlert(LOAD)];
  const groups = byLatestMessage(sentGroups("pager", alerts, () => undefined, sent, STANDARD_SCALE));
  deepEqual(
    groups.map(({ labels, alerts, stories }) => [labels.alertname, alerts.length, stories.length]),
    [
      ["Disk", 0, 1],
      ["Load", 1, 0],
      ["Unsent", 1, 0],
    ],
  );
});

test("the story of an alert that nobody was notified of says what muted it, once", () => {
  const records = firedRecords(0, 10, DISK);
  /** @type {MuteRecord[]} */
  const mutes = [5, 1].map((minute) => ({
    kind: "mute",
    action: "muted",
    time: sentRecord(minute, DISK).time,
    fingerprint: "Disk-page",
    labels: DISK,
    receiver: "pager",
    inhibitedBy: { fingerprint: "f", labels: { alertname: "NodeDown" } },
  }));
  const [story] = storiesOf("Disk-page", [...records, ...mutes], STANDARD_SCALE);
  deepEqual(story.handling, "Inhibited by NodeDown");
  deepEqual(
    story.events.map(({ title }) => title),
    ["Started firing", "Inhibited by NodeDown", "Resolved"],
  );
});

test("what a step got of an earlier incident was not sent of this one", () => {
  const alert = makeAlert(DISK);
  const state = { key: "", route: 0, receiver: "db", labels: {}, mutedBy: [], waiting: "", integrations: [] };
  /** @param {number} sentAt */
  const unsent = (sentAt) =>
    isUnsent({ key: "", labels: {}, alerts: [alert], stories: [], state, sentAt }, "backup");
  deepEqual([0, alert.startsAt - DAY, alert.startsAt + MINUTE].map(unsent), [true, true, false]);
});

test("a reload names who has asked for it", () => {
  deepEqual(
    describeRecord({ kind: "config", time, action: "reloaded", changedBy: "token:ci" }).note,
    "by token:ci",
  );
});

test("a story has the comment of an acknowledgement if a person wrote it", () => {
  const notes = {
    "Resizing, do not restart": "Resizing, do not restart",
    "Acknowledged, but still looking": "Acknowledged, but still looking",
    "Resizing (acknowledged with the link)": "Resizing",
    Acknowledged: "",
    "Acknowledged.": "",
    "Acknowledged with the link in a notification.": "",
    "Acknowledged with the button of a notification.": "",
  };
  for (const [comment, note] of Object.entries(notes)) {
    const records = [...firedRecords(0, 10, DISK), { ...ackRecord(2, "alertname=Disk"), comment }];
    const [{ events }] = storiesOf("Disk-page", records, STANDARD_SCALE);
    deepEqual(events.find(({ title }) => title === "Acknowledged by eu-1")?.note, note);
  }
});
