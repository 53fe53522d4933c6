// A silence, prepared for sorting and filtering.

import { isNegative, labelsTest, matcherFromApi, writeMatcher } from "../filter/matcher.js";
import { listWords, plural } from "../text/words.js";
import { unique } from "./collections.js";

export class Silence {
  #searchText = "";
  /** @type {Labels | undefined} */
  #labels;
  /** @type {string[] | undefined} */
  #written;
  /** @type {((labels: Labels) => boolean) | undefined} */
  #test;

  /** @param {ApiSilence} raw */
  constructor(raw) {
    this.raw = raw;
    this.id = raw.id;
    this.state = raw.status.state;
    this.matchers = raw.matchers.map(matcherFromApi);
    this.startsAt = Date.parse(raw.startsAt);
    this.endsAt = Date.parse(raw.endsAt);
    this.isAcknowledgement = Boolean(raw.annotations?.amserver_ack);
  }

  get noun() {
    return this.isAcknowledgement ? "acknowledgement" : "silence";
  }

  /** The values that its matchers ask for. */
  get labels() {
    this.#labels ??= Object.fromEntries(
      this.matchers.filter((one) => !isNegative(one)).map(({ name, value }) => [name, value]),
    );
    return this.#labels;
  }

  get searchText() {
    const { id, createdBy, comment, annotations } = this.raw;
    this.#searchText ||= [
      id,
      createdBy,
      comment,
      ...this.matchers.map(({ name, value }) => `${name} ${value}`),
      ...Object.values(annotations ?? {}),
    ]
      .join("\n")
      .toLowerCase();
    return this.#searchText;
  }

  /** @param {string} name */
  field(name) {
    switch (name) {
      case "state":
        return this.isAcknowledgement ? [this.state, "acknowledged"] : [this.state];
      case "author":
        return [this.raw.createdBy];
      case "comment":
        return [this.raw.comment];
      case "silenced-by":
        return [this.id];
      case "matcher":
        this.#written ??= this.matchers.map(writeMatcher);
        return this.#written;
      default:
        return [];
    }
  }

  /** @param {Labels} labels */
  matches(labels) {
    this.#test ??= labelsTest(this.matchers);
    return this.#test(labels);
  }
}

/**
 * Finds the silences that match a label set, without trying each of thousands.
 * @param {Silence[]} silences
 * @returns {(labels: Labels) => Silence[]}
 */
export function silenceFinder(silences) {
  if (silences.length === 0) return () => [];
  const byValue = Map.groupBy(
    silences,
    ({ matchers }) => matchers.findLast((one) => one.operator === "=")?.value ?? "",
  );
  return (labels) =>
    unique(["", ...Object.values(labels)])
      .flatMap((value) => byValue.get(value) ?? [])
      .filter((silence) => silence.matches(labels));
}

/**
 * Says who is notified if these silences expire.
 * @param {Silence[]} silences
 * @param {Alert[]} alerts
 */
export function describeExpiry(silences, alerts) {
  const ids = new Set(silences.map(({ id }) => id));
  const released = alerts.filter((alert) => {
    const { silencedBy, inhibitedBy, mutedBy } = alert.raw.status;
    return (
      silencedBy.length && silencedBy.every((id) => ids.has(id)) && !inhibitedBy.length && !mutedBy?.length
    );
  });
  if (released.length === 0) return "Nobody will be notified because of this.";
  const critical = released.filter((alert) => alert.severity.level === "critical").length;
  const subject = plural(released.length, "alert") + (critical ? ` (${critical} critical)` : "");
  return `${subject} will notify ${listWords(unique(released.flatMap((alert) => alert.receivers)))} again.`;
}

/**
 * Reads exported silences. Throws an error that says what is wrong.
 * @param {string} text
 * @returns {PostableSilence[]}
 */
export function parseSilences(text) {
  return [JSON.parse(text.trim())].flat().map((entry, index) => {
    const missing = ["matchers", "startsAt", "endsAt", "createdBy", "comment"].find(
      (key) => entry?.[key] === undefined,
    );
    if (missing) throw new Error(`Silence ${index + 1} has no "${missing}".`);
    return { ...entry, id: undefined };
  });
}
