// What a silence with some matchers reaches, in a sentence.

import { isNegative, isRunnable, labelsTest, sortMatchers } from "../filter/matcher.js";
import { unescapeRegex } from "../filter/regex.js";
import { joinPresent, listFirst, listWords, plural } from "../text/words.js";
import { unique } from "./collections.js";
import { listedValues, requiresLabel } from "./pins.js";
import { DEFAULT_SETTINGS } from "./settings.js";
import { ANY_PORT } from "./silence-scope.js";

/** Of alert names, of conditions, and of the values in a condition. The rest is counted. */
const MAX_NAMED = 3;
/** What people mean by "which one". */
const PLACES = ["instance", "host", "node", "pod", "container", "namespace", "cluster"];
/** @type {Record<string, string>} */
const RELATIONS = { "!=": "other than", "=~": "like", "!~": "not like" };

/**
 * @param {Matcher[]} matchers
 * @param {{labels: Labels}[]} matched the alerts that match now
 */
export function describeReach(matchers, matched, severityLabel = DEFAULT_SETTINGS.severityLabel) {
  const free = unique(matched.flatMap(({ labels }) => Object.keys(labels))).filter(
    (label) => !matchers.some((one) => one.name === label),
  );
  const [fixed, open] = [matchers.filter(requiresLabel).map(({ name }) => name), free].map((names) =>
    PLACES.filter((place) => names.includes(place)),
  );
  if (matched.length === 1 && free.length === 0 && matchers.every(({ operator }) => operator === "=")) {
    const place = fixed.includes("pod") ? "pod" : fixed[0];
    return `Silences only this alert.${place ? ` The same on another ${place} still notifies.` : ""}`;
  }
  const names = namedAlerts(matchers);
  const having = describeConditions(
    withoutImplied(matchers.filter(({ name }) => names.length === 0 || name !== "alertname")),
    severityLabel,
  );
  return joinPresent([
    ...(names.length > 1
      ? [`Silences the alerts named ${listFirst(names, MAX_NAMED)}`, having]
      : [joinPresent(["Silences every", names[0], "alert", having], " ")]),
    open.length > 0 && `on any ${listWords(open).replace(/ and (?=\w+$)/, " or ")}`,
    "also those that start later.",
  ]);
}

/**
 * Why the server will reject matchers that we have filled in, or nothing. As in Alertmanager, it accepts any
 * negative matcher.
 * @param {Matcher[]} matchers
 */
export function explainUnbounded(matchers) {
  if (matchers.length === 0 || matchers.some((one) => isNegative(one) || requiresLabel(one))) return "";
  return (
    "These matchers require no label, so they cannot be saved. " +
    "Alerts that have no label in common need separate silences."
  );
}

/**
 * The names that the matchers are limited to. Empty if they accept any number of names, or an alert without one.
 * @param {Matcher[]} matchers
 */
function namedAlerts(matchers) {
  const ofName = matchers.filter(({ name }) => name === "alertname");
  const accepts = labelsTest(ofName.filter(isRunnable));
  const names = (ofName.map(listedValues).find(Boolean) ?? []).filter((alertname) => accepts({ alertname }));
  return names.includes("") ? [] : names;
}

/**
 * Leaves out a matcher that accepts all the values of another, as a route's `severity!="critical"` does beside
 * `severity="warning"`.
 * @param {Matcher[]} matchers
 */
function withoutImplied(matchers) {
  return matchers.reduceRight((kept, one) => {
    const isImplied = kept.some(
      (other) =>
        other !== one &&
        other.name === one.name &&
        isRunnable(one) &&
        listedValues(other)
          ?.map((value) => ({ [one.name]: value }))
          .every(labelsTest([one])),
    );
    return isImplied ? kept.filter((other) => other !== one) : kept;
  }, matchers);
}

/**
 * "with node n1 or none and without a namespace"
 * @param {Matcher[]} matchers
 * @param {string} severityLabel always named in full, because it decides whether a page is muted
 */
function describeConditions(matchers, severityLabel) {
  // A label that may be absent is the least expected part of a silence, so it is the last to be left out.
  const rankOf = (/** @type {Matcher} */ one) =>
    Number(!PLACES.includes(one.name)) + (listedValues(one)?.includes("") ? 0 : 2);
  const telling = sortMatchers(matchers.filter(({ name }) => name !== severityLabel)).sort(
    (a, b) => rankOf(a) - rankOf(b),
  );
  const counted = telling.length > MAX_NAMED + 1 ? telling.slice(MAX_NAMED) : [];
  const named = sortMatchers(matchers.filter((one) => !counted.includes(one)));
  const absent = named.filter(({ operator, value }) => operator === "=" && !value);
  const present = named
    .filter((one) => !absent.includes(one))
    .map((one) => describeCondition(one, one.name === severityLabel ? Infinity : MAX_NAMED));
  if (named.length < matchers.length) present.push(plural(matchers.length - named.length, "more label"));
  return joinPresent(
    [
      present.length > 0 && `with ${listWords(present)}`,
      absent.length > 0 && `without ${absent.map(({ name }) => withArticle(name)).join(" or ")}`,
    ],
    " and ",
  );
}

/**
 * @param {Matcher} matcher
 * @param {number} maxValues
 */
function describeCondition(matcher, maxValues) {
  const { name, operator, value } = matcher;
  const listed = listedValues(matcher);
  if (listed) {
    const values = listed.filter(Boolean);
    const rest = values.length > maxValues && plural(values.length - maxValues, "other");
    return `${name} ${joinPresent([...values.slice(0, maxValues), rest, listed.includes("") && "none"], " or ")}`;
  }
  if (operator === "=~" && value.endsWith(ANY_PORT))
    return `${name} ${unescapeRegex(value.slice(0, -ANY_PORT.length))} (any port)`;
  return value ? `${name} ${RELATIONS[operator]} ${value}` : withArticle(name);
}

/** @param {string} name */
const withArticle = (name) => `${/^[aeio]/i.test(name) ? "an" : "a"} ${name}`;
