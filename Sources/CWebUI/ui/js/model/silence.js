// A silence, prepared for sorting and filtering.

import { isNegative, isRegex, labelsTest, matcherFromApi, writeMatcher } from "../filter/matcher.js";
import { unescapeRegex } from "../filter/regex.js";
import { formatDuration, SECOND } from "../text/duration.js";
import { capitalize, isolateText, joinPresent, listWords, plural, shortenMiddle } from "../text/words.js";
import { unique } from "./collections.js";
import { muteTest } from "./page-labels.js";
import { parseRepetition } from "./repetition.js";

/** The comments that the interface, amtool, links and buttons give an acknowledgement if the user writes none. */
const DEFAULT_ACK_COMMENTS = [
  "Acknowledged",
  "Acknowledged.",
  "Acknowledged with the link in a notification.",
  "Acknowledged with the button of a notification.",
];
/** How many characters of its comment identify a silence in the result of an import. */
const MAX_NAMING_COMMENT = 60;
/** A matcher that accepts this value accepts nearly all. */
const UNLIKELY_VALUE = "zq";

export class Silence {
  #searchText = "";
  /** @type {Labels | undefined} */
  #labels;
  /** @type {string[] | undefined} */
  #written;
  /** @type {((labels: Labels) => boolean) | undefined} */
  #test;
  /** @type {Map<string, (value: string) => boolean> | undefined} By label. */
  #valueTests;

  /** @param {ApiSilence} raw */
  constructor(raw) {
    this.raw = raw;
    this.id = raw.id;
    this.state = raw.status.state;
    this.matchers = raw.matchers.map(matcherFromApi);
    this.startsAt = Date.parse(raw.startsAt);
    this.endsAt = Date.parse(raw.endsAt);
    this.isAcknowledgement = Boolean(raw.annotations?.amserver_ack);
    /** Who takes the shifts that it matches, if it is an override. */
    this.standIn = (this.matchers.every(matchesShifts) && raw.annotations?.amserver_override) || "";
  }

  get noun() {
    if (this.standIn) return "override";
    return this.isAcknowledgement ? "acknowledgement" : "silence";
  }

  /** Its comment as far as a person wrote it. `Silence.writtenComment` in the server has the same rule. */
  get writtenComment() {
    const { comment } = this.raw;
    if (!this.isAcknowledgement) return comment;
    return DEFAULT_ACK_COMMENTS.includes(comment)
      ? ""
      : comment.replace(/ \(acknowledged with the link\)$/, "");
  }

  /** Whether it ends by itself or returns, in words. */
  get schedule() {
    const { amserver_until_resolved: quiet, amserver_repeat: repeat } = this.raw.annotations ?? {};
    const { days, zone } = parseRepetition(repeat);
    return joinPresent(
      [
        quiet && `ends ${quiet} after its alerts resolve`,
        repeat && `repeats on ${listWords(days.map(capitalize))} (${zone})`,
      ],
      "; ",
    );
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
      ...this.matchers.filter(isRegex).map(({ value }) => unescapeRegex(value)),
      ...Object.values(annotations ?? {}),
    ]
      .join("\n")
      .toLowerCase();
    return this.#searchText;
  }

  /**
   * Whether its matchers for a label accept the value. Without a label, any will do whose matchers are not as wide
   * as `.+` or `!=`, by which each word would find this silence.
   * @param {string} value
   * @param {string} [name]
   */
  selects(value, name) {
    this.#valueTests ??= new Map(
      Array.from(
        Map.groupBy(this.matchers, (one) => one.name),
        ([label, matchers]) => {
          const matches = labelsTest(matchers);
          return [label, (/** @type {string} */ text) => matches({ [label]: text })];
        },
      ),
    );
    if (name !== undefined) return this.#valueTests.get(name)?.(value) ?? false;
    return [...this.#valueTests.values()].some((accepts) => accepts(value) && !accepts(UNLIKELY_VALUE));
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

  /**
   * Whether the other is its next occurrence. An edit of this one may have changed its comment or its author.
   * @param {Silence} other
   */
  isFollowedBy({ raw, startsAt }) {
    return (
      Boolean(raw.annotations?.amserver_repeat) &&
      startsAt > this.startsAt &&
      (raw.comment === this.raw.comment || raw.createdBy === this.raw.createdBy) &&
      JSON.stringify(raw.matchers) === JSON.stringify(this.raw.matchers)
    );
  }

  /** @param {Labels} labels */
  matches(labels) {
    this.#test ??= (this.isAcknowledgement ? labelsTest : muteTest)(this.matchers);
    return this.#test(labels);
  }

  /**
   * Whether it is an acknowledgement with a list of alerts that lacks this one.
   * @param {string} fingerprint
   */
  leavesOut(fingerprint) {
    const listed = this.raw.annotations?.amserver_ack_alerts;
    return this.isAcknowledgement && listed?.includes(fingerprint) === false;
  }

  /**
   * When it ends for one alert. An acknowledgement ends early for the alerts that were escalated, which the server
   * lists as "TIME=FINGERPRINT,FINGERPRINT TIME=…".
   * @param {string} fingerprint
   */
  endFor(fingerprint) {
    const request = this.raw.annotations?.amserver_ack_escalated
      ?.split(" ")
      .find((one) => one.includes(fingerprint));
    return Math.min(Date.parse(request?.split("=")[0] ?? "") || Infinity, this.endsAt);
  }
}

/** @param {Matcher} matcher */
const matchesShifts = ({ name, operator }) =>
  operator === "=" && (name === "amserver_on_call" || name === "amserver_member");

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
 * Says who is notified if these silences expire, and when.
 * @param {Silence[]} silences
 * @param {Alert[]} alerts
 * @param {Pick<ApiRoute, "groupInterval">[]} routes by id
 */
export function describeExpiry(silences, alerts, routes = []) {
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
  const start = `${subject} will notify ${listWords(unique(released.flatMap((alert) => alert.receivers)))}`;
  if (silences.every((silence) => silence.isAcknowledgement)) return `${start} at once.`;
  const intervals = unique(released.flatMap((alert) => alert.raw.routes ?? [])).flatMap(
    (id) => routes[id]?.groupInterval ?? [],
  );
  if (intervals.length === 0) return `${start} again.`;
  return `${start} within ${formatDuration(Math.max(...intervals) * SECOND)}, or with the next repeat if notified before.`;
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

/**
 * Chooses what the interface imports, and counts the rest. Overrides are left to amtool, because their order decides
 * who is on call. So are acknowledgements, which the server accepts only while their alerts fire.
 * @param {PostableSilence[]} silences in the order of the file
 * @param {number} time
 */
export function planImport(silences, time) {
  const named = silences.map((silence, index) => {
    const comment = shortenMiddle(String(silence.comment).trim(), MAX_NAMING_COMMENT);
    return { silence, name: `Silence ${index + 1}${comment && ` (${isolateText(comment)})`}` };
  });
  const kinds = Object.groupBy(named, ({ silence: { endsAt, annotations } }) => {
    if (Date.parse(endsAt) <= time) return "expired";
    if (annotations?.amserver_override) return "override";
    return annotations?.amserver_ack ? "acknowledgement" : "ordinary";
  });
  return {
    ordinary: kinds.ordinary ?? [],
    expired: kinds.expired?.length ?? 0,
    overrides: kinds.override?.length ?? 0,
    acknowledgements: kinds.acknowledgement?.length ?? 0,
  };
}
