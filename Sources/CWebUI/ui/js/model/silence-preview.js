// What a silence would do, and what its author should know before saving it.

import { labelsTest, labelValue, sortMatchers, writeSelector } from "../filter/matcher.js";
import { frequentNames, frequentValues } from "../filter/suggest.js";
import { WEEK } from "../text/duration.js";
import { plural } from "../text/words.js";
import { stateParameter } from "./alert-query.js";
import { countBy } from "./collections.js";
import { commonLabels } from "./labels.js";
import { SeverityScale } from "./severity.js";

/**
 * The same as the server's preview, for servers that have none.
 * @param {Matcher[]} matchers
 * @param {{alerts: Alert[], silences: Silence[]}} data
 * @returns {ApiPreview}
 */
export function previewLocally(matchers, { alerts, silences }) {
  const matches = labelsTest(matchers);
  const matched = alerts.filter((alert) => matches(alert.labels));
  const common = commonLabels(matched);
  const differing = frequentNames(matched).filter(([name]) => !labelValue(common, name));
  const selector = writeSelector(sortMatchers(matchers));
  return {
    count: matched.length,
    total: alerts.length,
    bySeverity: Object.fromEntries(countBy(matched, (alert) => alert.severity.name)),
    byState: Object.fromEntries(countBy(matched, (alert) => stateParameter(alert.state))),
    commonLabels: common,
    differingLabels: Object.fromEntries(
      differing.map(([name]) => [name, frequentValues(matched, name).length]),
    ),
    sameAs: silences
      .filter((one) => writeSelector(sortMatchers(one.matchers)) === selector)
      .map(({ id }) => id),
  };
}

/**
 * @param {ApiPreview} preview
 * @param {{duration: number, ids?: (string | undefined)[]}} silence `ids`: its own and its next occurrence's
 * @param {Settings} settings
 */
export function silenceWarnings(preview, { duration, ids = [] }, settings) {
  const scale = new SeverityScale(settings);
  const critical = Object.entries(preview.bySeverity)
    .filter(([name]) => scale.named(name).level === "critical")
    .reduce((sum, [, count]) => sum + count, 0);
  const duplicate = preview.sameAs.find((other) => !ids.includes(other));
  const most = settings.silenceWarningCount;
  /** @type {{level: string, text: string, silenceId?: string}[]} */
  const warnings = [];
  if (preview.count === 0)
    warnings.push({
      level: "warning",
      text: preview.warning ?? "It will only silence alerts that start later.",
    });
  else if (preview.count === preview.total)
    warnings.push({ level: "critical", text: "This matches every alert." });
  else if (preview.count > most)
    warnings.push({ level: "warning", text: `This matches more than ${plural(most, "alert")}.` });
  if (critical) warnings.push({ level: "critical", text: `Includes ${plural(critical, "critical alert")}.` });
  if (duplicate)
    warnings.push({ level: "warning", text: "The same silence exists already.", silenceId: duplicate });
  if (duration > WEEK) warnings.push({ level: "warning", text: "It lasts longer than a week." });
  if (duration <= 0) warnings.push({ level: "critical", text: "It ends in the past, or before it starts." });
  return warnings;
}
