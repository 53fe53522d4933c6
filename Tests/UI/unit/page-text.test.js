// What "Page another team" offers to send.

import { deepEqual, ok } from "node:assert/strict";
import { test } from "node:test";
import { LineWriter } from "../../../Sources/CWebUI/ui/js/model/lines.js";
import { MAX_PAGE_TEXT, pageTextFor } from "../../../Sources/CWebUI/ui/js/model/manual-page.js";
import { DEFAULT_SETTINGS } from "../../../Sources/CWebUI/ui/js/model/settings.js";
import { makeAlert } from "./samples.js";

/**
 * @param {Labels} labels
 * @param {Labels} annotations
 */
function offered(labels, annotations = {}) {
  const alert = makeAlert({ alertname: "Full", severity: "critical", ...labels });
  alert.raw.annotations = annotations;
  const settings = { ...DEFAULT_SETTINGS, hiddenLabels: ["chart"] };
  return pageTextFor(alert, new LineWriter([alert], settings).lineOf(alert));
}

test("a page names the alert, and each value of its row once", () => {
  const labels = { namespace: "shop", pod: "db-0", chart: "hidden", __id__: "hidden" };
  deepEqual(
    [
      offered({}),
      offered({ instance: "db1:9100" }),
      offered(labels, { summary: "A volume\nis full." }),
      offered(labels, { summary: "A volume is full.", description: "The volume of db-0 is full." }),
    ],
    [
      "Full",
      "Full (instance db1:9100)",
      "Full: A volume is full. (pod db-0, namespace shop)",
      "Full: The volume of db-0 is full. (namespace shop)",
    ],
  );
});

test("many labels do not push out the pod, and the exporter's are left out", () => {
  const others = Object.fromEntries([..."abcdefg"].map((name) => [`label_${name}`, `value-of-${name}`]));
  const source = { job: "postgres", prometheus: "monitoring/k8s" };
  const text = offered({ ...others, ...source, pod: "postgres-0" }, { summary: "A volume is full." });
  ok(text.includes("pod postgres-0") && !text.includes("monitoring"), text);
});

test("a text of any length fits the page, and keeps its object and its labels", () => {
  for (const letter of ["x", "😀"]) {
    for (let length = 0; length < 700; length += 7) {
      const description = `${letter.repeat(length)} on orders-db-0`;
      const text = offered(
        { pod: "orders-db-0", cluster: "eu-1", arn: `${"a".repeat(900)}:end` },
        { description },
      );
      ok([...text].length <= MAX_PAGE_TEXT && text.isWellFormed(), text);
      ok(
        ["Full: ", "orders-db-0", "cluster eu-1", "a:end"].every((part) => text.includes(part)),
        text,
      );
    }
  }
  deepEqual([...offered({ alertname: "A".repeat(600), pod: "db-0" })].length, MAX_PAGE_TEXT);
});

test("a manual page is passed on without its sender and its target", () => {
  const labels = { alertname: "ManualPage", __amserver_page__: "1", amserver_on_call: "db", team: "db" };
  const summary = "x".repeat(MAX_PAGE_TEXT);
  deepEqual(offered(labels, { summary, description: "Paged by support." }), summary);
});
