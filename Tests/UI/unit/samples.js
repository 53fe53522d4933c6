// Alerts and silences for the tests of pure modules.

import { matcherToApi } from "../../../Sources/CWebUI/ui/js/filter/matcher.js";
import { parseFilter } from "../../../Sources/CWebUI/ui/js/filter/parse.js";
import { Alert } from "../../../Sources/CWebUI/ui/js/model/alert.js";
import { pickLabels } from "../../../Sources/CWebUI/ui/js/model/labels.js";
import { DEFAULT_SETTINGS } from "../../../Sources/CWebUI/ui/js/model/settings.js";
import { SeverityScale } from "../../../Sources/CWebUI/ui/js/model/severity.js";
import { Silence } from "../../../Sources/CWebUI/ui/js/model/silence.js";
import { isoTime } from "../../../Sources/CWebUI/ui/js/text/calendar.js";
import { HOUR } from "../../../Sources/CWebUI/ui/js/text/duration.js";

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
