// The records of the history in words, and as something to filter.

import { isoTime } from "../text/calendar.js";
import { formatDuration } from "../text/duration.js";
import { isolateText, joinPresent, listWords, plural } from "../text/words.js";
import { indexBy, unique } from "./collections.js";
import { recordedSilences } from "./episodes.js";
import { labelsText } from "./labels.js";
import { silenceFinder } from "./silence.js";

/**
 * "Resolved", or what has ended an alert in place of a recovery.
 * @param {Labels} [annotations]
 */
export function endTitle({ amserver_ended: cause, amserver_resolved_by: author } = {}) {
  if (cause) return cause[0].toUpperCase() + cause.slice(1);
  return author ? `Resolved by ${isolateText(author)}` : "Resolved";
}

/** @type {Record<string, string>} */
const CONFIG_TITLES = {
  loaded: "Server started",
  reloaded: "Configuration reloaded",
  failed: "Reload failed",
};

/**
 * @param {HistoryRecord} record
 * @returns {TimelineEvent}
 */
export function describeRecord(record) {
  const at = Date.parse(record.time);
  switch (record.kind) {
    case "notification": {
      const { receiver, error, unreached, reason, byPeer } = record;
      // The index says something only from the second integration of a kind.
      const integration = record.medium ?? record.integration.replace("[0]", "");
      if (isMissedCall(error)) return { at, title: `${receiver} did not answer the call`, note: error };
      if (record.outcome === "failed")
        return {
          at,
          title: `Notifying ${receiver} failed`,
          note: `${integration}: ${error}`,
          tone: "failed",
        };
      if (unreached)
        return {
          at,
          title: `${deliveryTitle(receiver, reason)} in part`,
          note: `${integration} did not reach ${unreached}`,
          tone: "failed",
        };
      return {
        at,
        title: !record.firing
          ? `${receiver} got the resolved notification`
          : record.medium === "call"
            ? `${receiver} was called`
            : deliveryTitle(receiver, reason),
        note: joinPresent([
          ...deliveryWords(record.firing ? reason : "", integration),
          byPeer && "from a peer",
        ]),
      };
    }
    case "alert": {
      const start = Date.parse(record.startsAt);
      if (!record.endsAt) return { at: start, title: "Started firing" };
      const end = Date.parse(record.endsAt);
      return { at: end, title: endTitle(record.annotations), note: `after ${formatDuration(end - start)}` };
    }
    case "silence": {
      const { amserver_ack: isAcknowledgement, amserver_override: standIn } = record.annotations ?? {};
      const noun = standIn ? "Override" : isAcknowledgement ? "Acknowledgement" : "Silence";
      return {
        at,
        title: `${noun} ${record.action}`,
        note: joinPresent([standIn && `${standIn} stands in`, silenceNote(record)], "; "),
      };
    }
    case "config":
      return {
        at,
        title: CONFIG_TITLES[record.action],
        note: record.changedBy && `by ${isolateText(record.changedBy)}`,
        tone: record.action === "failed" ? "failed" : undefined,
      };
    case "member":
      return { at, title: `Peer ${record.address} ${record.action}` };
    case "mute":
      return {
        at,
        title: muteTitle(record),
        note: joinPresent([muteDetail(record), `for ${record.receiver}`], "; "),
      };
    case "turn": {
      const { member, receiver, override } = record;
      const cover = override && `for ${isolateText(override.replaces)}; ${authorText(override)}`;
      return { at, title: `${member} on call`, note: joinPresent([receiver, cover]) };
    }
  }
}

/** @param {MuteRecord} record */
export function muteTitle({ silence, inhibitedBy, timeIntervals, isOutside }) {
  if (silence) return `Silenced by ${isolateText(silence.createdBy)}`;
  if (inhibitedBy) return `Inhibited by ${inhibitedBy.labels.alertname ?? "another alert"}`;
  if (!timeIntervals) return "No longer muted";
  return `${isOutside ? "Outside" : "Muted by the time interval"} ${listWords(timeIntervals)}`;
}

/** @param {MuteRecord} record */
function muteDetail({ silence, inhibitedBy }) {
  if (!inhibitedBy) return silence?.comment;
  const { alertname, ...others } = inhibitedBy.labels;
  return joinPresent([inhibitedBy.rule && `rule ${inhibitedBy.rule}`, labelsText(others)], "; ");
}

/**
 * The mutes of one alert, for its time line. A silence with a record of its own stands there already, and a
 * start of the server repeats the others.
 * @param {HistoryRecord[]} records the newest first within each kind
 */
export function muteEvents(records) {
  const known = new Set(records.flatMap((record) => (record.kind === "silence" ? record.id : [])));
  const byReceiver = Map.groupBy(
    records.filter((record) => record.kind === "mute").toReversed(),
    ({ receiver }) => receiver,
  );
  /** @param {MuteRecord | undefined} record */
  const isTold = (record) => known.has(record?.silence?.id ?? "");
  return [...byReceiver.values()].flatMap((all) =>
    all
      .filter((record, index) => {
        const before = all[index - 1];
        if (record.action === "unmuted") return !isTold(before);
        return !isTold(record) && !(before && muteTitle(before) === muteTitle(record));
      })
      .map(describeRecord),
  );
}

/** @param {{createdBy?: string, comment?: string}} silence */
const authorText = ({ createdBy, comment }) => joinPresent([createdBy, comment].map(isolateText), ": ");

/**
 * Who changed a silence, then its author and comment. The author must not seem to have ended it.
 * @param {SilenceRecord} record
 */
function silenceNote({ action, changedBy, byServer, createdBy, comment }) {
  const author = authorText({ createdBy, comment });
  const actor = byServer ? "the server" : changedBy;
  if (action !== "expired" && (!actor || actor === createdBy)) return author;
  return joinPresent([actor && `by ${isolateText(actor)}`, `author ${author}`]);
}

/**
 * Why and how. The way comes first where it would be read as that of the failed notification.
 * @param {string | undefined} reason
 * @param {string} way
 */
function deliveryWords(reason, way) {
  const missed = /^notification failed: (.*)\/\w+\[\d+\]$/.exec(reason ?? "")?.[1];
  return missed
    ? [`by ${way}`, `because ${missed} was not reached`]
    : [reason?.replace(/(?<=^escalated by ).+/s, isolateText), `by ${way}`];
}

/** Whether an error only says that nobody took a call. `FinalResult` in the server has the same words. */
export const isMissedCall = (error = "") => ["no-answer", "busy", "no digit was pressed"].includes(error);

export const isEscalation = (reason = "") =>
  /^(not acknowledged|notification failed|escalated by )/.test(reason);

/** @param {string} receiver */
export function deliveryTitle(receiver, reason = "") {
  return isEscalation(reason) ? `Escalated to ${receiver}` : `${receiver} notified`;
}

/**
 * The newest first. The failed attempts of one integration for one group become one entry, until it delivers.
 * @param {HistoryRecord[]} records
 */
export function foldFailures(records) {
  /** @typedef {TimelineEvent & {record: HistoryRecord, count: number, since: number}} Entry */
  /** @type {Map<string, Entry>} */
  const failing = new Map();
  return records
    .map((record) => ({ ...describeRecord(record), record }))
    .sort((a, b) => b.at - a.at)
    .flatMap((event) => {
      const { record } = event;
      const entry = { ...event, count: 1, since: event.at };
      if (record.kind !== "notification") return entry;
      const key = JSON.stringify([record.receiver, record.integration, record.groupKey]);
      const later = failing.get(key);
      if (record.outcome !== "failed") failing.delete(key);
      else if (!later) failing.set(key, entry);
      else {
        Object.assign(later, { count: later.count + 1, since: event.at });
        return [];
      }
      return entry;
    });
}

/**
 * The switch of the history that shows a record.
 * @param {HistoryRecord} record
 */
export function recordKind(record) {
  if (record.kind === "notification") return record.outcome;
  if (record.kind === "mute") return "alert";
  return ["config", "member", "turn"].includes(record.kind) ? "server" : record.kind;
}

/**
 * The label sets that a record is about.
 * @param {HistoryRecord} record
 * @returns {{labels: Labels, fingerprint?: string}[]}
 */
export function recordSubjects(record) {
  switch (record.kind) {
    case "notification":
      return record.alerts.length ? record.alerts : [{ labels: record.groupLabels }];
    case "alert":
    case "mute":
      return [record];
    case "silence":
      return [{ labels: recordedSilences([record])[0].labels }];
    default:
      return [{ labels: {} }];
  }
}

/**
 * One entry for each subject of each record. An alert has the receivers that were notified of it.
 * @param {HistoryRecord[]} records
 * @param {{of(labels: Labels): Severity}} scale
 * @param {(record: NotificationRecord) => string[]} schedulesOf
 */
export function filterableRecords(records, scale, schedulesOf = () => []) {
  /** @type {Map<NotificationRecord, string[]>} */
  const known = new Map();
  /** @param {NotificationRecord} record */
  const receiversOf = (record) => {
    const names = known.get(record) ?? [record.receiver, ...schedulesOf(record)];
    known.set(record, names);
    return names;
  };
  const sent = indexBy(
    records.filter((record) => record.kind === "notification"),
    ({ alerts }) => alerts.map(({ fingerprint }) => fingerprint),
  );
  return records.flatMap((record) => filterableRecord(record, scale, sent, receiversOf));
}

/**
 * @param {HistoryRecord} record
 * @param {{of(labels: Labels): Severity}} scale
 * @param {Map<string, NotificationRecord[]>} sent by fingerprint
 * @param {(record: NotificationRecord) => string[]} receiversOf
 * @returns {(Filterable & {record: HistoryRecord})[]}
 */
function filterableRecord(record, scale, sent, receiversOf) {
  const { at, title, note } = describeRecord(record);
  return recordSubjects(record).map(({ labels, fingerprint }) => ({
    record,
    labels,
    startsAt: at,
    get searchText() {
      return joinPresent([title, note, labelsText(labels)]).toLowerCase();
    },
    field(name) {
      if (name === "severity") return unique([scale.of(labels).name, scale.of(labels).level]);
      if (name === "fingerprint" && fingerprint) return [fingerprint];
      if (name === "receiver" && record.kind === "notification") return receiversOf(record);
      if (name === "receiver" && fingerprint)
        return unique(sent.get(fingerprint)?.flatMap(receiversOf) ?? []);
      if (name === "state" && record.kind === "alert") return [record.status];
      return record.kind === "silence" ? recordedSilences([record])[0].field(name) : [];
    },
  }));
}

/**
 * Adds the acknowledgements of the alerts that a filter has found. One of `alertname="DiskFull"` does not pass
 * `severity=critical` itself. Each alert that it covered either still fires or has the record of its resolution.
 * `UnrelatedAcknowledgements` in the server has the same rule.
 * @param {HistoryRecord[]} found
 * @param {Alert[]} firing the current alerts that the filter has found
 * @param {HistoryRecord[]} all
 */
export function withAcknowledgements(found, firing, all) {
  if (found.length === all.length) return found;
  const kept = new Set(found);
  const others = new Map(
    all
      .filter((record) => record.kind === "silence" && record.annotations?.amserver_ack && !kept.has(record))
      .map((record) => [recordedSilences([record])[0], record]),
  );
  if (others.size === 0) return found;
  const findAcks = silenceFinder([...others.keys()]);
  /** @type {(id: string, labels: Labels, period: Period) => void} */
  const keepAcks = (id, labels, { from, to }) => {
    for (const ack of findAcks(labels)) {
      const latestStart = Date.parse(ack.raw.annotations?.amserver_ack ?? "") || ack.startsAt;
      const record = others.get(ack);
      if (record && from <= latestStart && ack.startsAt <= to && !ack.leavesOut(id)) kept.add(record);
    }
  };
  for (const { id, labels, startsAt } of firing) keepAcks(id, labels, { from: startsAt, to: Infinity });
  for (const record of found) {
    if (record.kind !== "alert" || !record.endsAt) continue;
    const [from, to] = [record.startsAt, record.time].map(Date.parse);
    keepAcks(record.fingerprint, record.labels, { from, to });
  }
  return all.filter((record) => kept.has(record));
}

/**
 * "12 notifications sent, 1 attempt failed, 2 calls not answered."
 * @param {HistoryRecord[]} records
 * @param {Period} period
 */
export function notificationCounts(records, period) {
  const [start, end] = [period.from, period.to].map(isoTime);
  const attempts = records
    .filter((record) => record.kind === "notification")
    .filter(({ time }) => time >= start && time <= end);
  const {
    delivered = [],
    failed = [],
    missed = [],
  } = Object.groupBy(attempts, ({ error, outcome }) => (isMissedCall(error) ? "missed" : outcome));
  // One call about several groups has a record for each.
  const calls = new Set(
    missed.map(({ time, receiver, integration }) => `${time} ${integration} ${receiver}`),
  );
  const parts = [
    `${plural(delivered.length, "notification")} sent`,
    `${plural(failed.length, "attempt")} failed`,
    calls.size && `${plural(calls.size, "call")} not answered`,
  ];
  return `${joinPresent(parts)}.`;
}
