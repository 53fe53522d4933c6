// Which labels a group's label line has, and how they are fitted.

import { deepEqual } from "node:assert/strict";
import { test } from "node:test";
import { fitLabels, labelLineTest } from "../../../Sources/CWebUI/ui/js/model/label-line.js";
import { needsName } from "../../../Sources/CWebUI/ui/js/model/label-order.js";
import { parseLabels } from "../../../Sources/CWebUI/ui/js/model/routes.js";
import { DEFAULT_SETTINGS } from "../../../Sources/CWebUI/ui/js/model/settings.js";
import values from "../../Vectors/pages/values.json" with { type: "json" };

/** @type {(label: LineLabel, hasName: boolean) => string} */
const words = ({ name, value }, hasName) => (hasName ? `${name}=${value}` : value);

/** @type {(text: string, width: number) => string} */
function fitted(text, width) {
  const labels = Object.entries(parseLabels(text).labels).map(([name, value]) => ({
    name,
    value,
    end: Infinity,
    isLeading: name === "shard",
    isHost: name === "node",
  }));
  const { lines, omitted } = fitLabels(labels, {
    widths: [width + 1],
    countWidth: 3,
    widthOf: (label, hasName) => words(label, hasName).length + 1,
  });
  return (
    lines[0].map(({ label, hasName }) => words(label, hasName)).join(" ") + (omitted ? ` +${omitted}` : "")
  );
}

test("names are dropped before values, and the host stays", () => {
  deepEqual(
    [43, 36, 20, 9].map((width) => fitted("cluster=eu namespace=shop pod=web-0 node=n1", width)),
    [
      "cluster=eu namespace=shop pod=web-0 node=n1",
      "cluster=eu shop web-0 n1",
      "eu shop web-0 n1",
      "eu n1 +2",
    ],
  );
});

test("bare values are distinct, and a number stays only if it distinguishes the alert", () => {
  deepEqual(
    fitted("application=web service=web shard=3 code=502 ready=true env=prod", 22),
    "web shard=3 prod +2",
  );
});

test("as in an SMS, IDs, numbers and booleans need their names", () => {
  const all = [...values.needName, ...values.standAlone];
  deepEqual(
    all.filter((value) => needsName({ name: "a", value })),
    values.needName,
  );
});

/** @type {(texts: string[], titleRoom?: number) => string[]} */
function onLine(texts, titleRoom = 70) {
  const alerts = texts.map((text) => parseLabels(text));
  const settings = { ...DEFAULT_SETTINGS, hiddenLabels: ["team"] };
  return Object.keys(alerts[0].labels).filter(
    labelLineTest({ alerts, labels: { cluster: "eu" } }, settings, titleRoom),
  );
}

test("the line has the shared labels that are neither hidden nor in the title", () => {
  const alerts = ["a", "b"].map(
    (pod) => `alertname=A severity=page cluster=eu team=db __id=1 job=api pod=${pod}`,
  );
  deepEqual(onLine(alerts), ["job"]);
  deepEqual(onLine(alerts.slice(1)), ["job", "pod"]);
  deepEqual(onLine(alerts, 5), ["cluster", "job"]);
});

test("the borrowed labels of a manual page are on no line", () => {
  const page = "alertname=ManualPage __amserver_page__=1 env=prod";
  deepEqual([onLine([page]), onLine(["alertname=A env=prod", page])], [[], []]);
});
