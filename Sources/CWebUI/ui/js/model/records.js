// The records of the history in words, and as something to filter.

import { formatDuration, SECOND } from "../text/duration.js";
import { formatNumber, joinPresent } from "../text/words.js";
import { recordedSilences } from "./episodes.js";
import { labelsText } from "./labels.js";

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
      const { receiver, integration, error, reason, seconds, byPeer } = record;
      const took = seconds !== undefined && `${formatNumber(Math.round(seconds * SECOND))}\u00a0ms`;
      if (record.outcome === "failed")
        return {
          at,
          title: `Notifying ${receiver} failed`,
          note: `${integration}: ${error}`,
          tone: "failed",
        };
      return {
        at,
        title: `${receiver} notified`,
        note: joinPresent([integration, reason, took, byPeer && "by a peer"]),
      };
    }
    case "alert": {
      const start = Date.parse(record.startsAt);
      if (!record.endsAt) return { at: start, title: "Started firing" };
      const end = Date.parse(record.endsAt);
      return { at: end, title: "Resolved", note: `after ${formatDuration(end - start)}` };
    }
    case "silence": {
      const noun = record.annotations?.amserver_ack ? "Acknowledgement" : "Silence";
      return { at, title: `${noun} ${record.action}`, note: `${record.createdBy}: ${record.comment}` };
    }
    case "config":
      return {
        at,
        title: CONFIG_TITLES[record.action],
        tone: record.action === "failed" ? "failed" : undefined,
      };
    case "member":
      return { at, title: `Peer ${record.address} ${record.action}` };
  }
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
      return [record];
    case "silence":
      return [{ labels: recordedSilences([record])[0].labels }];
    default:
      return [{ labels: {} }];
  }
}

/**
 * One entry for each subject of a record.
 * @param {HistoryRecord} record
 * @param {{of(labels: Labels): Severity}} scale
 * @returns {(Filterable & {record: HistoryRecord})[]}
 */
export function filterableRecord(record, scale) {
  const { at, title, note } = describeRecord(record);
  return recordSubjects(record).map(({ labels, fingerprint }) => ({
    record,
    labels,
    startsAt: at,
    get searchText() {
      return joinPresent([title, note, labelsText(labels)]).toLowerCase();
    },
    field(name) {
      if (name === "severity") return [scale.of(labels).name];
      if (name === "fingerprint" && fingerprint) return [fingerprint];
      if (name === "receiver" && record.kind === "notification") return [record.receiver];
      if (name === "state" && record.kind === "alert") return [record.status];
      return record.kind === "silence" ? recordedSilences([record])[0].field(name) : [];
    },
  }));
}
