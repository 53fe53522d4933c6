// How long an acknowledgement lasts. `PageAcknowledgementTests` reads the same cases for amtool.

import { equal } from "node:assert/strict";
import { test } from "node:test";
import { wantedAckDuration } from "../../../Sources/CWebUI/ui/js/model/ack-duration.js";
import { isoTime } from "../../../Sources/CWebUI/ui/js/text/calendar.js";
import { HOUR, MINUTE } from "../../../Sources/CWebUI/ui/js/text/duration.js";
import examples from "../../Vectors/pages/acknowledgements.json" with { type: "json" };
import { makeAlert, NOON } from "./samples.js";

/** @param {{name?: string, page?: string, endsIn: number}} example */
function alertEndingIn({ page, name = page ? "ManualPage" : "Disk", endsIn }) {
  const alert = makeAlert({ alertname: name, ...(page && { __amserver_page__: page }) });
  alert.raw.endsAt = isoTime(NOON + endsIn * MINUTE);
  return alert;
}

for (const { name, alerts, maxDuration = Infinity, lasts } of examples)
  test(`the acknowledgement of ${name} lasts ${lasts} minutes, or as long as was chosen`, () => {
    equal(Math.min(wantedAckDuration(alerts.map(alertEndingIn), 0, NOON) / MINUTE, maxDuration), lasts);
    equal(wantedAckDuration(alerts.map(alertEndingIn), 3600, NOON), HOUR);
  });
