// Which pages got an answer. An incident is the alerts of one group that page a person, from the first page until
// somebody answers or all of them have ended.

import { MINUTE } from "../text/duration.js";
import { recordedSilences } from "./episodes.js";

/**
 * @typedef {object} Incident
 * @property {boolean} isAnswered whether somebody acknowledged, silenced, escalated or resolved one of its alerts
 * @property {Map<string, Labels>} firing its alerts that have not ended, by fingerprint
 */

/**
 * @param {import("./paging.js").PagingMessage[]} messages those that ask for an acknowledgement
 * @param {HistoryRecord[]} records with the alerts, the silences and the notifications
 */
export function countIncidents(messages, records) {
  const log = new IncidentLog();
  const alerts = records.filter((record) => record.kind === "alert");
  // At equal times this order holds: an alert ends before its next start, and is answered after its page.
  const events = [
    ...[...alerts.filter(({ endsAt }) => endsAt), ...alerts.filter(({ endsAt }) => !endsAt)].map(
      (record) => ({
        at: Date.parse(record.time),
        apply: () => log.change(record),
      }),
    ),
    ...messages.map((message) => ({ at: message.at, apply: () => log.page(message) })),
    ...records.flatMap((record) =>
      record.kind === "notification" && record.reason?.startsWith("escalated by ")
        ? { at: Date.parse(record.time), apply: () => log.answerAlerts(record.alerts) }
        : [],
    ),
    ...answersIn(records).map(({ at, silence }) => ({ at, apply: () => log.answer(silence) })),
  ];
  for (const { apply } of events.sort((a, b) => a.at - b.at)) apply();
  const unanswered = log.incidents.filter(({ isAnswered }) => !isAnswered);
  return {
    all: log.incidents.length,
    unanswered: unanswered.length,
    stillFiring: unanswered.filter(({ firing }) => firing.size > 0).length,
  };
}

/**
 * The acknowledgements and silences that people made to take effect at once. A change counts too, because a link adds
 * new alerts to its earlier acknowledgement.
 * @param {HistoryRecord[]} records
 */
function answersIn(records) {
  return records
    .filter((record) => record.kind === "silence" && record.action !== "expired" && !record.byServer)
    .map((record) => ({ at: Date.parse(record.time), silence: recordedSilences([record])[0] }))
    .filter(({ at, silence }) => !silence.standIn && silence.startsAt < at + MINUTE);
}

class IncidentLog {
  /** @type {Incident[]} */
  incidents = [];
  /** @type {Map<string, Incident>} The one that new alerts of a group join, by the group's key. */
  #waiting = new Map();
  /** @type {Map<string, Incident>} By the fingerprints of firing alerts. */
  #ofAlert = new Map();
  /** @type {Set<string>} A message that was retried may list these alerts as firing, but nobody can answer them. */
  #ended = new Set();

  /** @param {AlertRecord} record */
  change({ fingerprint, endsAt, annotations }) {
    if (!endsAt) {
      this.#ended.delete(fingerprint);
      return;
    }
    if (annotations?.amserver_resolved_by) this.answerAlerts([{ fingerprint }]);
    this.#ended.add(fingerprint);
    this.#ofAlert.get(fingerprint)?.firing.delete(fingerprint);
    this.#ofAlert.delete(fingerprint);
  }

  /** @param {import("./paging.js").PagingMessage} message */
  page({ record: { groupKey }, alerts }) {
    for (const { fingerprint, labels } of alerts) {
      if (this.#ofAlert.has(fingerprint) || this.#ended.has(fingerprint)) continue;
      let incident = this.#waiting.get(groupKey);
      if (!incident?.firing.size || incident.isAnswered) {
        incident = { isAnswered: false, firing: new Map() };
        this.incidents.push(incident);
        this.#waiting.set(groupKey, incident);
      }
      incident.firing.set(fingerprint, labels);
      this.#ofAlert.set(fingerprint, incident);
    }
  }

  /** @param {{fingerprint: string}[]} alerts that somebody has escalated or resolved */
  answerAlerts(alerts) {
    for (const { fingerprint } of alerts) {
      const incident = this.#ofAlert.get(fingerprint);
      if (incident) incident.isAnswered = true;
    }
  }

  /** @param {Silence} silence */
  answer(silence) {
    for (const [groupKey, incident] of this.#waiting) {
      const alerts = [...incident.firing];
      incident.isAnswered ||= alerts.some(
        ([id, labels]) => silence.matches(labels) && !silence.leavesOut(id),
      );
      if (incident.isAnswered || alerts.length === 0) this.#waiting.delete(groupKey);
    }
  }
}
