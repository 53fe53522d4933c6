// The labels of a manual page. Besides its own, it has some that are borrowed from a route, and only route it.
// `ManualPage` in the server has the same rules.

import { isNegative, labelsTest } from "../filter/matcher.js";

export const PAGE_ID_LABEL = "__amserver_page__";
export const PAGE_TARGET_LABEL = "amserver_on_call";
export const OWN_PAGE_LABELS = [PAGE_ID_LABEL, "alertname", PAGE_TARGET_LABEL];

/** @param {Labels} labels of an alert or a group */
export const isManualPage = (labels) => labels.alertname === "ManualPage" && Boolean(labels[PAGE_ID_LABEL]);

/**
 * The labels to show: of a manual page only its name and its target.
 * @param {Labels} labels
 * @returns {Labels}
 */
export const withoutBorrowed = (labels) =>
  isManualPage(labels)
    ? { alertname: labels.alertname, [PAGE_TARGET_LABEL]: labels[PAGE_TARGET_LABEL] ?? "" }
    : labels;

/**
 * Tests whether a silence or an inhibition's target with these matchers applies to an alert.
 * @param {Matcher[]} matchers
 * @returns {(labels: Labels) => boolean}
 */
export function muteTest(matchers) {
  const matches = labelsTest(matchers);
  const addressesPages = matchers.some(
    (one) =>
      !isNegative(one) &&
      OWN_PAGE_LABELS.includes(one.name) &&
      (one.name !== "alertname" || one.value.includes("ManualPage")),
  );
  return addressesPages ? matches : (labels) => matches(labels) && !isManualPage(labels);
}
