// Alerts and silences for the tests of pure modules.

import { matcherToApi } from "../../../Sources/CWebUI/ui/js/filter/matcher.js";
import { parseFilter } from "../../../Sources/CWebUI/ui/js/filter/parse.js";
import { Alert } from "../../../Sources/CWebUI/ui/js/model/alert.js";
import { pickLabels } from "../../../Sources/CWebUI/ui/js/model/labels.js";
import { DEFAULT_SETTINGS } from "../../../Sources/CWebUI/ui/js/model/settings.js";
import { SeverityScale } from "../../../Sources/CWebUI/ui/js/model/severity.js";
import { Silence } from "../../../Sources/CWebUI/ui/js/model/silence.js";
import { isoTime } from "../../../Sources/CWebUI/ui/js/text/calendar.js";
import { HOUR, MINUTE } from "../../../Sources/CWebUI/ui/js/text/duration.js";

/** A Friday. */
export const NOON = Date.parse("2026-03-27T12:00:00Z");
export const STANDARD_SCALE = new SeverityScale(DEFAULT_SETTINGS);

/**
 * An alert that started an hour before noon.
 * @param {Labels} labels
 * @param {Silence[]} silences
 * @param {Partial<ApiAlert["status"]>} status
 */
export function makeAlert(labels, silences = [], status = {}) {
  const raw = {
    labels,
    fingerprint: Object.values(labels).join("-"),
    annotations: { summary: "Disk is Full" },
    startsAt: isoTime(NOON - HOUR),
    endsAt: isoTime(NOON + HOUR),
    updatedAt: isoTime(NOON),
    receivers: [{ name: "pager" }, { name: "chat" }],
    status: { silencedBy: silences.map(({ id }) => id), inhibitedBy: [], ...status },
  };
  const alert = new Alert(
    raw,
    [{ receiver: "pager", labels: pickLabels(labels, ["alertname"]) }],
    STANDARD_SCALE.of(labels),
  );
  alert.classify(new Map(silences.map((silence) => [silence.id, silence])));
  return alert;
}

/**
 * A delivered notification of one firing alert, some minutes after noon.
 * @param {number} minute
 * @param {Labels} labels
 * @param {Partial<NotificationRecord>} more
 * @returns {NotificationRecord}
 */
export const sentRecord = (minute, labels, more = {}) => ({
  kind: "notification",
  time: isoTime(NOON + minute * MINUTE),
  receiver: "pager",
  integration: "webhook[0]",
  groupKey: labels.alertname,
  groupLabels: pickLabels(labels, ["alertname"]),
  outcome: "delivered",
  firing: 1,
  alerts: [{ fingerprint: Object.values(labels).join("-"), labels, status: "firing" }],
  ...more,
});

/**
 * The records of the end and the start of an alert, in minutes after noon.
 * @param {number} from
 * @param {number} to
 * @param {Labels} labels
 * @returns {AlertRecord[]}
 */
export function firedRecords(from, to, labels) {
  const [startsAt, endsAt] = [from, to].map((minute) => isoTime(NOON + minute * MINUTE));
  const alert = { fingerprint: Object.values(labels).join("-"), labels, startsAt };
  return [
    { ...alert, kind: "alert", status: "resolved", time: endsAt, endsAt },
    { ...alert, kind: "alert", status: "firing", time: startsAt, annotations: { summary: "Disk is Full" } },
  ];
}

/**
 * @param {number} minute after noon
 * @param {string} filter
 * @returns {SilenceRecord}
 */
export function ackRecord(minute, filter, createdBy = "eu-1") {
  const time = isoTime(NOON + minute * MINUTE);
  const { raw } = makeSilence(filter, { startsAt: time, createdBy, annotations: { amserver_ack: "true" } });
  return { ...raw, id: time, kind: "silence", action: "created", time };
}

/**
 * A silence from 11:30 to 13:00.
 * @param {string} filter
 * @param {Partial<ApiSilence>} more
 */
export function makeSilence(filter, more = {}) {
  return new Silence({
    id: filter,
    matchers: parseFilter(filter).map(matcherToApi),
    startsAt: isoTime(NOON - HOUR / 2),
    endsAt: isoTime(NOON + HOUR),
    updatedAt: isoTime(NOON),
    createdBy: "oncall",
    comment: "Planned work",
    status: { state: "active" },
    ...more,
  });
}
