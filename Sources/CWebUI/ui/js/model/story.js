// What happened to alerts that no longer fire, told from the records of the history.

import { isolateText } from "../text/words.js";
import { clamp } from "./collections.js";
import { recordedSilences } from "./episodes.js";
import { condenseEvents } from "./explain.js";
import { summaryOf } from "./lines.js";
import { describeRecord, endTitle, muteEvents, muteTitle } from "./records.js";

/** One period in which an alert fired. */
export class Story {
  /** @type {Silence[]} */
  silences = [];
  /** @type {NotificationRecord[]} */
  notifications = [];
  /**
   * The newest first.
   * @type {MuteRecord[]}
   */
  mutes = [];
  /**
   * Those of the silences that match it.
   * @type {HistoryRecord[]}
   */
  silenceRecords = [];

  /**
   * @param {AlertRecord[]} records of its start and its end, as far as they are known; the newest first
   * @param {Severity} severity
   */
  constructor(records, severity) {
    const [last] = records;
    this.id = last.fingerprint;
    this.labels = last.labels;
    this.name = last.labels.alertname ?? "Unnamed alert";
    this.severity = severity;
    /** @type {Labels} */
    this.annotations = Object.assign({}, ...records.toReversed().map(({ annotations }) => annotations));
    this.from = Date.parse(records[records.length - 1].startsAt);
    /** NaN while the end is not recorded. */
    this.to = Date.parse(last.endsAt ?? "");
    /** When the server learnt of the end, which a sender may date back. */
    this.closedAt = last.endsAt ? Math.max(this.to, Date.parse(last.time)) : Infinity;
  }

  get summary() {
    return summaryOf(this);
  }

  /** "Acknowledged by eu-1", or what muted it, or nothing. */
  get handling() {
    const silence = this.silences.find((one) => one.isAcknowledgement) ?? this.silences[0];
    if (silence) return `${verbOf(silence)} by ${isolateText(silence.raw.createdBy)}`;
    const mute = this.mutes.findLast(({ action }) => action === "muted");
    return mute ? muteTitle(mute) : "";
  }

  /** @returns {TimelineEvent[]} */
  get events() {
    return [
      { at: this.from, title: "Started firing", tone: this.severity.level },
      ...condenseEvents([
        ...this.notifications.map(describeRecord),
        ...muteEvents([...this.mutes, ...this.silenceRecords]),
      ]),
      ...this.silences.map((silence) => ({
        at: clamp(silence.startsAt, this.from, this.to || Infinity),
        title: `${verbOf(silence)} by ${isolateText(silence.raw.createdBy)}`,
        note: silence.writtenComment,
      })),
      ...(this.to ? [{ at: this.to, title: endTitle(this.annotations) }] : []),
    ];
  }
}

/** @param {Silence} silence */
const verbOf = ({ isAcknowledgement }) => (isAcknowledgement ? "Acknowledged" : "Silenced");

/**
 * The stories of one alert, the newest first. A notification belongs to the last one that began before it.
 * @param {string} fingerprint
 * @param {HistoryRecord[]} records the newest first within each kind; only its own notifications and mutes
 * @param {{of(labels: Labels): Severity}} scale
 */
export function storiesOf(fingerprint, records, scale) {
  /** @type {AlertRecord[][]} */
  const periods = [];
  for (const record of records) {
    if (record.kind !== "alert" || record.fingerprint !== fingerprint) continue;
    const later = periods.at(-1);
    if (record.status === "firing" && later?.at(-1)?.status === "resolved") later.push(record);
    else periods.push([record]);
  }
  const stories = periods.map((period) => new Story(period, scale.of(period[0].labels)));
  const silences = recordedSilences(records);
  /** @param {number} index */
  const openedAt = (index) =>
    Math.max(
      stories[index].from,
      Math.min(stories[index + 1]?.closedAt ?? 0, Date.parse(periods[index][0].time)),
    );
  for (const [index, story] of stories.entries()) {
    story.silences = silences.filter(
      (silence) =>
        silence.matches(story.labels) &&
        !silence.leavesOut(fingerprint) &&
        (silence.isAcknowledgement ? silence.startsAt : silence.endsAt) >= openedAt(index) &&
        silence.startsAt <= story.closedAt,
    );
    const ids = new Set(story.silences.map(({ id }) => id));
    story.silenceRecords = ids.size
      ? records.filter((record) => record.kind === "silence" && ids.has(record.id))
      : [];
  }
  for (const record of records) {
    if (record.kind !== "notification" && record.kind !== "mute") continue;
    const story = stories.find((_, index) => openedAt(index) <= Date.parse(record.time));
    if (record.kind === "mute") story?.mutes.push(record);
    else story?.notifications.push(record);
  }
  return stories;
}

/**
 * The last story of each alert that does not fire any more, the newest first.
 * @param {HistoryRecord[]} records of alerts and silences
 * @param {{has(fingerprint: string): boolean}} firing
 * @param {{of(labels: Labels): Severity}} scale
 */
export function lastStories(records, firing, scale) {
  const silences = records.filter(({ kind }) => kind === "silence");
  const byAlert = Map.groupBy(
    records.filter((record) => record.kind === "alert"),
    ({ fingerprint }) => fingerprint,
  );
  return [...byAlert]
    .filter(([id]) => !firing.has(id))
    .map(([id, own]) => storiesOf(id, [...own, ...silences], scale)[0]);
}
