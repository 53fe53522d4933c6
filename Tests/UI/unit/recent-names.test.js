// The search for the names that a silence would have muted lately.

import { deepEqual, ok } from "node:assert/strict";
import { test } from "node:test";
import { labelsTest } from "../../../Sources/CWebUI/ui/js/filter/matcher.js";
import { parseFilter } from "../../../Sources/CWebUI/ui/js/filter/parse.js";
import {
  describeCriticalNames,
  findRecentNames,
  listsAlertNames,
  withoutCurrent,
} from "../../../Sources/CWebUI/ui/js/model/recent-names.js";
import { DEFAULT_SETTINGS } from "../../../Sources/CWebUI/ui/js/model/settings.js";
import { SeverityScale } from "../../../Sources/CWebUI/ui/js/model/severity.js";
import { STANDARD_SCALE } from "./samples.js";

const fired = (alertname, severity = "warning", more = {}) => ({
  labels: { alertname, severity, namespace: "shop", ...more },
  severity: STANDARD_SCALE.named(severity),
});

/** Searches records as the server does: newest first, 100 at a time, and among at most `reach` for each request. */
async function search(records, { current = [], reach = Infinity, warning } = {}) {
  const filters = [];
  const fetchPage = async (filter, cursor = "0") => {
    filters.push(filter);
    const matches = labelsTest(filter.flatMap(parseFilter));
    const page = [];
    let index = Number(cursor);
    for (const end = Math.min(index + reach, records.length); index < end && page.length < 100; index++)
      if (matches(records[index].labels)) page.push(records[index]);
    return { records: page, cursor: index < records.length ? String(index) : undefined, warning };
  };
  const found = await findRecentNames(parseFilter("namespace=shop"), current, STANDARD_SCALE, fetchPage);
  return { ...found, others: withoutCurrent(found.names, current).map(({ name }) => name), filters };
}

test("a rare alert is found behind any number of frequent ones, and the most severe comes first", async () => {
  const records = [...Array(5000).fill(fired("Slow.1")), fired("Today"), fired("PostgresDown", "critical")];
  const { others, mayBeMore, filters } = await search(records, { current: [fired("Today")] });
  deepEqual([others, mayBeMore], [["PostgresDown", "Slow.1"], false]);
  deepEqual(filters.slice(1), [
    ['namespace="shop"', 'alertname!~"PostgresDown|Today"'],
    ['namespace="shop"', String.raw`alertname!~"Slow\\.1|PostgresDown|Today"`],
  ]);
});

test("an empty page with a cursor is not the end", async () => {
  const records = [...Array(250).fill(fired("A", "info", { namespace: "data" })), fired("B")];
  const { others, mayBeMore, filters } = await search(records, { reach: 100 });
  deepEqual([others, mayBeMore, filters.length], [["B"], false, 6]);
});

test("the search stops after ten requests, and then there may be more", async () => {
  const records = Array.from({ length: 901 }, (_, index) => fired(`KubeDeploymentReplicasMismatch${index}`));
  const { others, mayBeMore, filters } = await search(records);
  deepEqual([others.length, mayBeMore, filters.length], [900, true, 10]);
  ok(filters.every((filter) => String(new URLSearchParams({ filter })).length < 4200));
  deepEqual((await search(records.slice(1))).mayBeMore, false);
});

test("a firing name is listed only if it was critical and is not now", async () => {
  const records = [fired("Disk", "critical"), fired("Down", "critical"), fired("Load", "error")];
  const current = [fired("Disk"), fired("Down"), fired("Down", "critical"), fired("Load")];
  const { names, others, filters } = await search(records, { current });
  deepEqual([others, filters[0].at(-1)], [["Disk"], 'alertname!~"Down"']);
  ok(describeCriticalNames(withoutCurrent(names, current), false).endsWith("muted Disk (critical)."));
});

test("a critical alert is found behind the warnings of its name, and behind a frequent critical one", async () => {
  const records = [
    ...Array(500).fill(fired("Disk")),
    ...Array(500).fill(fired("Down", "page")),
    fired("Disk", "SEV-1"),
  ];
  const { names, mayBeMore } = await search(records);
  deepEqual([names.map(({ severity }) => severity.name), mayBeMore], [["SEV-1", "page"], false]);
});

test("critical alerts get three requests, and then there may be more", async () => {
  const records = [...Array(400).fill(fired("Disk")), fired("Disk", "critical")];
  const { filters, mayBeMore } = await search(records, { reach: 100 });
  deepEqual([filters.filter((filter) => filter[1]?.startsWith("severity")).length, mayBeMore], [3, true]);
});

test("the critical values are those of the scale", () => {
  const scale = new SeverityScale({
    ...DEFAULT_SETTINGS,
    severityLabel: "level",
    severities: ["A+", "urgent"],
  });
  const matches = labelsTest([scale.criticalMatcher]);
  for (const level of ["A+", "a+", "AA", "urgent", "Critical", "sev_1", "p10", "warning", ""])
    deepEqual(matches({ level }), scale.of({ level }).level === "critical", level);
});

test("a damaged history may have more", async () =>
  deepEqual((await search([fired("A")], { warning: "damaged" })).mayBeMore, true));

test("a manual page is not named, because the silence would not have muted it", async () => {
  const page = fired("ManualPage", "critical", { __amserver_page__: "1" });
  deepEqual((await search([...Array(300).fill(page), fired("A")])).others, ["A"]);
});

test("an alert that resolves while the form is open is named from then on", async () => {
  const { names } = await search([], { current: [fired("A")] });
  deepEqual(withoutCurrent(names, []), [{ name: "A", severity: STANDARD_SCALE.named("warning") }]);
});

test("only critical names are mentioned beside Save", async () => {
  const critical = ["PostgresDown", "RedisDown", "SiteDown"].map((name) => fired(name, "page"));
  const note = async (records, mayBeMore) => describeCriticalNames((await search(records)).names, mayBeMore);
  const start = "In the last 7 days, this would also have muted PostgresDown";
  deepEqual(await note([fired("A"), ...critical], false), `${start} and 2 more.`);
  deepEqual(await note([fired("PostgresDown"), critical[0]], true), `${start}, and maybe more.`);
  deepEqual(await note([fired("A")], true), "");
});

test("the history is not needed for matchers that list their names", () =>
  deepEqual(
    ["alertname=A", 'alertname=~"A|B"', 'alertname=~"A.*"', "alertname!=A", "job=A"].map((filter) =>
      listsAlertNames(parseFilter(filter)),
    ),
    [true, true, false, false, false],
  ));
