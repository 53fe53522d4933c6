// What the user's rights and the policy have against the silence in the form, before it is sent.

import { severitySign } from "../../components/signs.js";
import { now } from "../../data/clock.js";
import { store } from "../../data/store.js";
import { h } from "../../dom/h.js";
import { policyBreaches } from "../../model/silence-policy.js";
import { joinPresent } from "../../text/words.js";

/** @typedef {{field: string, text: string, isWaived?: boolean}} Objection */

/**
 * @param {SilenceDraft} draft
 * @returns {Objection[]}
 */
export function objectionsTo(draft) {
  const refusal = store.permission.refusal(draft.matchers);
  const isWaived = store.permission.bypassesPolicy(draft.matchers);
  return [
    ...(refusal ? [{ field: "matchers", text: refusal }] : []),
    ...policyBreaches(store.policy, draft, store.alerts, now()).map((breach) => ({ ...breach, isWaived })),
  ];
}

/**
 * All that keeps a draft from being sent, by field.
 * @param {SilenceDraft} draft
 */
export function obstaclesTo(draft) {
  const problems = draft.problems(now());
  for (const { field, text, isWaived } of objectionsTo(draft))
    if (!isWaived) problems[field] = joinPresent([problems[field], text], " ");
  return problems;
}

/**
 * The lines under one field.
 * @param {Objection[]} objections
 * @param {string} id
 */
export function objectionNotes(objections, id) {
  return h(
    "div.objections",
    { "aria-live": "polite" },
    objections
      .filter(({ field }) => field === id)
      .map(({ text, isWaived }) =>
        h(
          "p.caution",
          severitySign({ level: isWaived ? "warning" : "info" }),
          isWaived ? `${text} You may override this rule.` : text,
        ),
      ),
  );
}
