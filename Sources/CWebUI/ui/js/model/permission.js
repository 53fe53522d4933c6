// Which alerts and silences the user may act on, and how a silence must look for that. The server decides in
// the end, so whatever cannot be judged here counts as allowed.

import { labelValue, matcherFromApi, oneOf, writeMatcher } from "../filter/matcher.js";
import { listWords } from "../text/words.js";
import { unique } from "./collections.js";
import { LabelLimit } from "./pins.js";
import { valuesMatcher } from "./selectors.js";
import { scopesOf } from "./silence-scope.js";

/** @typedef {LabelLimit[]} Grant without limits, it allows every silence */

export class Permission {
  #isReadOnly;
  #grants;
  #bypassGrants;
  /** `#grants`, and those for the manual pages that the user may acknowledge but not silence. */
  #answerGrants;

  /** @param {Pick<ApiBootstrap, "readOnly" | "can" | "confinedTo" | "answerablePages">} server */
  constructor({ readOnly, can = ["silence"], confinedTo, answerablePages = [] }) {
    /** @param {{matchers: ApiMatcher[]}} scope */
    const toGrant = ({ matchers }) => matchers.map((matcher) => new LabelLimit(matcherFromApi(matcher)));
    /** @param {"silence" | "override"} right */
    const grantsOf = (right) =>
      (readOnly || !can.includes(right) ? [] : (confinedTo?.[right] ?? [{ matchers: [] }])).map(toGrant);
    this.#isReadOnly = readOnly;
    this.#grants = grantsOf("silence");
    this.#bypassGrants = grantsOf("override");
    this.#answerGrants = [...this.#grants, ...answerablePages.map(toGrant)];
  }

  get allowsAny() {
    return this.#grants.length > 0;
  }

  /** What stands in the place of actions that are not offered. */
  get explanation() {
    if (this.#isReadOnly) return "This server is read-only.";
    if (!this.allowsAny) return "You may look, but not silence or acknowledge.";
    const labels = this.#grants.map(describeGrant).join(", or with ");
    return `You may silence and acknowledge only alerts with ${labels}.`;
  }

  /**
   * Whether the user may create, change and expire such a silence.
   * @param {Matcher[]} matchers
   */
  allows(matchers) {
    return liesWithin(this.#grants, matchers);
  }

  /** @param {Silence} silence */
  allowsChange({ matchers, isAcknowledgement }) {
    return liesWithin(isAcknowledgement ? this.#answerGrants : this.#grants, matchers);
  }

  /**
   * Whether the policy does not apply to such a silence.
   * @param {Matcher[]} matchers
   */
  bypassesPolicy(matchers) {
    return liesWithin(this.#bypassGrants, matchers);
  }

  /**
   * Those that the user may acknowledge, escalate and resolve.
   * @template {{labels: Labels}} T
   * @param {T[]} alerts
   */
  own(alerts) {
    return alerts.filter(({ labels }) => this.#answerGrants.some((grant) => grantCovers(grant, labels)));
  }

  /**
   * The most of them that one silence may hold: one grant must allow all of it.
   * @template {{labels: Labels}} T
   * @param {T[]} alerts
   */
  forOneSilence(alerts) {
    return mostCovered(this.#grants, alerts);
  }

  /**
   * Divides the user's own alerts so that the labels which each part has in common pin those of a grant.
   * @template {{labels: Labels}} T
   * @param {T[]} alerts
   */
  divide(alerts) {
    const parts = Map.groupBy(this.own(alerts), ({ labels }) =>
      JSON.stringify(this.#grantOf([{ labels }]).map(({ name }) => [name, labels[name]])),
    );
    return [...parts.values()];
  }

  /**
   * Narrows matchers to the values that these alerts have, in the labels that a grant wants pinned.
   * @param {Matcher[]} matchers
   * @param {{labels: Labels}[]} alerts
   */
  pin(matchers, alerts) {
    if (this.allows(matchers)) return matchers;
    const missing = unpinnedLabels(this.#grantOf(alerts), matchers);
    return [
      ...matchers.filter(({ name }) => !missing.includes(name)),
      ...missing.map((name) => valuesMatcher(name, alerts)),
    ];
  }

  /**
   * The form's choices for a silence that starts from an alert.
   * @param {Alert[]} members that alert, and then the others of its group
   * @param {ApiRoute[]} routes by id
   * @param {(matchers: Matcher[]) => boolean} meetsPolicy
   * @param {import("./silence-scope.js").GroupLimits} [limits]
   */
  choices(members, routes, meetsPolicy = () => true, limits) {
    const [alert] = members;
    const isAllowed = (/** @type {Matcher[]} */ matchers) => {
      const pinned = this.pin(matchers, [alert]);
      const isNarrowed = matchers.some((one) => !pinned.includes(one));
      return !isNarrowed && (this.bypassesPolicy(pinned) || meetsPolicy(pinned));
    };
    const grants = this.#grants.filter((grant) => grantCovers(grant, alert.labels));
    const own = grants.length > 0 ? mostCovered(grants, members) : [alert];
    return scopesOf(own, routes, isAllowed, limits).map(({ id, label, matchers, alerts }) => ({
      id,
      label,
      matchers: this.pin(matchers, alerts),
    }));
  }

  /**
   * What an empty form begins with. A value stays empty if the grant's own matcher would not do.
   * @returns {Matcher[]}
   */
  get firstMatchers() {
    return (this.#grants[0] ?? []).map((limit) =>
      limit.isPinnedBy([limit.matcher]) ? limit.matcher : oneOf(limit.name, [""]),
    );
  }

  /**
   * Names the labels that are missing for the nearest grant. Empty if the silence is allowed.
   * @param {Matcher[]} matchers
   */
  refusal(matchers) {
    if (this.allows(matchers)) return "";
    const [missing] = this.#grants
      .map((grant) => unpinnedLabels(grant, matchers))
      .sort((a, b) => a.length - b.length);
    if (!missing) return this.explanation;
    return `${this.explanation} Set ${listWords(missing)} to such a value, or to a list like a|b.`;
  }

  /** @param {{labels: Labels}[]} alerts */
  #grantOf(alerts) {
    const covers = (/** @type {Grant} */ grant) => alerts.every(({ labels }) => grantCovers(grant, labels));
    return (alerts.length > 0 && this.#answerGrants.find(covers)) || [];
  }
}

/**
 * @param {Grant[]} grants
 * @param {Matcher[]} matchers
 */
const liesWithin = (grants, matchers) =>
  grants.some((grant) => grant.every((limit) => limit.isPinnedBy(matchers)));

/**
 * @param {Grant} grant
 * @param {Labels} labels
 */
const grantCovers = (grant, labels) => grant.every((limit) => limit.accepts(labelValue(labels, limit.name)));

/**
 * The most of the alerts that one of the grants covers.
 * @template {{labels: Labels}} T
 * @param {Grant[]} grants
 * @param {T[]} alerts
 */
function mostCovered(grants, alerts) {
  return grants
    .map((grant) => alerts.filter(({ labels }) => grantCovers(grant, labels)))
    .reduce((most, some) => (some.length > most.length ? some : most), []);
}

/**
 * @param {Grant} grant
 * @param {Matcher[]} matchers
 */
const unpinnedLabels = (grant, matchers) =>
  unique(grant.filter((limit) => !limit.isPinnedBy(matchers)).map(({ name }) => name));

/** @param {Grant} grant */
const describeGrant = (grant) => listWords(grant.map(({ matcher }) => writeMatcher(matcher)));
