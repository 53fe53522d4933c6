// What a line says about an alert.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { LineWriter, labelsBeside, lineText } from "../../../Sources/CWebUI/ui/js/model/lines.js";
import { parseLabels } from "../../../Sources/CWebUI/ui/js/model/routes.js";
import { DEFAULT_SETTINGS } from "../../../Sources/CWebUI/ui/js/model/settings.js";

const SOURCE = "cluster=eu-1 endpoint=http job=kubelet service=kubelet prometheus=k8s severity=warning";

/** @param {string} labels */
const described = (labels, summary = "", description = "") => ({
  labels: parseLabels(`${SOURCE} ${labels}`).labels,
  annotations: { summary, description },
});
const OTHERS = [..."BCDEFGHI"].map((name) => described(`alertname=${name}`));

/** @param {Described[]} alerts */
function lines(alerts, settings = DEFAULT_SETTINGS) {
  const writer = new LineWriter([...alerts, ...OTHERS], settings);
  return alerts.map((alert) => writer.lineOf(alert));
}

/** @type {[string, Described[], string[]][]} */
const CASES = [
  [
    "the description stands in for a summary that is shared",
    ["a", "b"].map((pod) =>
      described(`alertname=A pod=web-${pod} namespace=shop`, "Down.", `Pod shop/web-${pod} is down.`),
    ),
    ["Pod shop/web-a is down.", "Pod shop/web-b is down."],
  ],
  [
    "it does so for an alert that is alone, if only it names the place",
    [described("alertname=A node=n7 effect=NoSchedule", "Node is down.", "n7 is down on cluster eu-1.")],
    ["n7 is down on cluster eu-1."],
  ],
  [
    "a summary that names the place stays",
    ["a", "b"].map((host) =>
      described(`alertname=A host=db-${host}`, `db-${host} is full`, `The disk of db-${host} …`),
    ),
    ["db-a is full", "db-b is full"],
  ],
  [
    "without a description the label that differs is shown, not the exporter's address",
    ["1", "2"].map((n) =>
      described(`alertname=A claim=data-${n} instance=10.0.0.${n}:10250 zone=b`, "Full."),
    ),
    ["Full. · claim data-1", "Full. · claim data-2"],
  ],
  [
    "an address is shown if nothing else differs",
    ["1", "2"].map((n) => described(`alertname=A instance=10.0.0.${n}:9100`, "Down.")),
    ["Down. · instance 10.0.0.1:9100", "Down. · instance 10.0.0.2:9100"],
  ],
  [
    "a label that nearly all share is shown where it alone differs",
    ["eu-1", "us-1"].map((cluster) => described(`alertname=A cluster=${cluster}`, "Down.")),
    ["Down. · cluster eu-1", "Down. · cluster us-1"],
  ],
  [
    "a value that differs from that of nearly all is shown",
    [described("alertname=A cluster=us-1 app=web", "web is down.")],
    ["web is down. · cluster us-1"],
  ],
  ["an alert without texts is its labels", [described("alertname=A disk=sda")], ["disk sda"]],
];

for (const [name, alerts, expected] of CASES)
  test(name, () => deepEqual(lines(alerts).map(lineText), expected));

test("a value that stands beyond the room of the line is repeated as a label", () => {
  const [line] = lines([described("alertname=A claim=data-1", "Full.", `${"word ".repeat(20)}data-1`)]);
  deepEqual([labelsBeside(line, 60).length, labelsBeside(line, 120).length], [1, 0]);
});

test("the settings put labels first and hide others", () => {
  const settings = { ...DEFAULT_SETTINGS, firstLabels: ["job"], hiddenLabels: ["disk"] };
  deepEqual(lines([described("alertname=A disk=sda")], settings).map(lineText), ["job kubelet"]);
});
