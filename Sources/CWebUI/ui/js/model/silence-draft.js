// What the silence form holds, and what keeps it from being saved.

import { equalMatchers, matcherToApi, sortMatchers } from "../filter/matcher.js";
import { parseFilter } from "../filter/parse.js";
import { isoTime, parseTime } from "../text/calendar.js";
import { DAY, parseDuration, SECOND, writeDuration } from "../text/duration.js";
import { termsOfQuery } from "./address.js";
import { unique } from "./collections.js";
import { firstOccurrence, windowEnd } from "./repetition.js";

export class SilenceDraft {
  /** @type {MatcherRow[]} */
  rows = [];
  /**
   * Parts of a link's filter that a silence cannot have. Leaving them out would silence more.
   * @type {Term[]}
   */
  refused = [];
  /**
   * Null is the moment of saving.
   * @type {number | null}
   */
  start = null;
  /**
   * A duration as it was typed, or a time.
   * @type {string | number}
   */
  end = "";
  /** What the field of the end showed before it was typed into, if that was less than a day after the start. */
  #offeredEnd = NaN;
  createdBy = "";
  comment = "";
  /** @type {[string, string][]} */
  annotations = [];
  /**
   * The silence to change.
   * @type {string | undefined}
   */
  id;

  /**
   * @param {URLSearchParams} query
   * @param {Settings} settings
   */
  static fromLink(query, settings) {
    const draft = new SilenceDraft();
    const [start, end] = [query.get("start"), query.get("end")];
    draft.addTerms(termsOfQuery(query));
    draft.addTerms(query.getAll("off").flatMap(parseFilter), false);
    // A template writes an absent label as `name=`.
    for (const row of draft.rows) row.needsValue = false;
    if (draft.rows.length === 0) draft.addRow();
    draft.start = start ? parseTime(start) : null;
    draft.end = end
      ? parseTime(end)
      : (query.get("duration") ?? writeDuration(settings.silenceDuration * SECOND));
    draft.createdBy = query.get("createdBy") ?? settings.creator;
    draft.comment = query.get("comment") ?? "";
    return draft;
  }

  /**
   * Edits a silence, or repeats an expired one from now on.
   * @param {Silence} silence
   * @param {Settings} settings
   */
  static fromSilence(silence, settings) {
    const draft = SilenceDraft.fromLink(new URLSearchParams(), settings);
    const isOver = silence.state === "expired";
    draft.rows = silence.matchers.map((matcher) => ({ ...matcher, enabled: true }));
    draft.comment = silence.raw.comment;
    draft.annotations = Object.entries(silence.raw.annotations ?? {}).filter(
      ([name]) => !isOver || !/^amserver_(ack|ack_alerts|matched)$/.test(name),
    );
    if (isOver) return draft;
    draft.id = silence.id;
    draft.start = silence.startsAt;
    draft.end = silence.endsAt;
    draft.createdBy = silence.raw.createdBy;
    return draft;
  }

  /**
   * Switches these on, and the alert's other labels off.
   * @param {Matcher[]} matchers
   * @param {Labels} labels
   */
  choose(matchers, labels) {
    const others = equalMatchers(labels).filter(({ name }) => !matchers.some((one) => one.name === name));
    this.rows = sortMatchers([...matchers, ...others]).map((matcher) => ({
      ...matcher,
      enabled: matchers.includes(matcher),
    }));
  }

  addRow() {
    this.rows.push({ name: "", operator: "=", value: "", enabled: true });
  }

  /** @param {Term[]} terms */
  addTerms(terms, enabled = true) {
    this.rows = this.rows.filter((row) => row.name || row.value);
    for (const term of terms.map(asServerTerm)) {
      if (term.kind === "label") this.rows.push({ ...term, enabled });
      else this.refused.push(term);
    }
  }

  /**
   * Ends the typing in a row's label field. Matchers replace the row, a plain name stays, and anything else stays
   * as it was typed.
   * @param {MatcherRow} row
   * @returns {boolean} whether the row was replaced
   */
  finishTyping(row) {
    if (!row.isTyped || !this.rows.includes(row)) return false;
    const terms = typedTerms(row);
    row.isFinished = true;
    if (typingError(row)) return false;
    Object.assign(row, { name: row.name.trim(), isTyped: false, needsValue: true });
    if (!terms) return false;
    const rows = terms.map((term) => ({ ...term, enabled: row.enabled }));
    this.rows.splice(this.rows.indexOf(row), 1, ...rows);
    return true;
  }

  /** @param {string} name */
  annotation(name) {
    return this.annotations.find((pair) => pair[0] === name)?.[1];
  }

  /**
   * @param {string} name
   * @param {string} text empty to remove it
   */
  setAnnotation(name, text) {
    this.annotations = this.annotations.filter((pair) => pair[0] !== name);
    if (text) this.annotations.push([name, text]);
  }

  /**
   * With those in a label field that has not been left yet: a tap on Save may not leave it.
   * @returns {Omit<MatcherRow, "enabled">[]}
   */
  get matchers() {
    return this.rows
      .filter((row) => row.enabled && row.name && !typingError(row))
      .flatMap((row) => /** @type {Matcher[] | null} */ (typedTerms(row)) ?? [row]);
  }

  /** The first name that was typed without a value. As `Word=""` it would narrow nothing. */
  get bareName() {
    return this.matchers.find(isBareName)?.name.trim();
  }

  /** @param {Matcher} matcher what `bareName` stands for */
  replaceBareName(matcher) {
    for (const row of [...this.rows]) this.finishTyping(row);
    const bare = this.matchers.find(isBareName);
    this.rows = this.rows.map((row) => (row === bare ? { ...matcher, enabled: true } : row));
  }

  /** Whether a label field has a matcher that cannot be read. Leaving it out would silence more. */
  get hasUnreadableRow() {
    return this.rows.some((row) => row.enabled && typingError(row));
  }

  /**
   * Null if the silence will start when it is saved. The server takes a start in the past for that too, unless the
   * silence has that start already, or repeats at that time of day.
   * @param {number} now
   * @param {Silence} [edited]
   */
  effectiveStart(now, edited) {
    const isKept = this.start === edited?.startsAt || this.annotation("amserver_repeat");
    return this.start !== null && this.start < now && !isKept ? null : this.start;
  }

  /** The days and the zone of a new series. Empty for a single silence and for an edit. */
  get newRepetition() {
    return (!this.id && this.annotation("amserver_repeat")) || "";
  }

  /**
   * What the fields show. If the start has passed, a duration counts from now, except in a new series.
   * @param {number} now
   * @returns {Period}
   */
  typedPeriod(now) {
    const from = this.newRepetition ? (this.start ?? now) : Math.max(this.start ?? now, now);
    if (typeof this.end === "string") return { from, to: from + parseDuration(this.end) };
    const typed = { from, to: this.end };
    return this.newRepetition ? { from, to: windowEnd(this.newRepetition, typed, this.#offeredEnd) } : typed;
  }

  /**
   * For when the field of the end gets the focus. It keeps its date from then on, unless another is typed.
   * @param {number} now
   */
  noteOfferedEnd(now) {
    const { from, to } = this.typedPeriod(now);
    if (!Object.is(to, this.end)) this.#offeredEnd = to - from < DAY ? to : NaN;
  }

  /**
   * What is sent to the server.
   * @param {number} now
   * @returns {Period}
   */
  savedPeriod(now) {
    const { from, to } = this.typedPeriod(now);
    const end = typeof this.end === "number" ? { to } : { duration: to - from };
    const first =
      this.newRepetition && this.start !== null && firstOccurrence(this.newRepetition, from, end, now);
    return first || { from: this.start ?? now, to };
  }

  /**
   * What is still to come.
   * @param {number} now
   * @returns {Period}
   */
  period(now) {
    const { from, to } = this.savedPeriod(now);
    return { from: Math.max(from, now), to };
  }

  /**
   * Messages by field.
   * @param {number} now
   */
  problems(now) {
    const { from, to } = this.period(now);
    const names = this.annotations.filter(([name, value]) => name || value).map(([name]) => name);
    /** @type {Record<string, string>} */
    const problems = {};
    if (this.refused.length) problems.matchers = "Remove the parts of the filter that a silence cannot have.";
    else if (this.hasUnreadableRow) problems.matchers = "Correct or remove the matcher that cannot be read.";
    else if (this.rows.some((row) => row.enabled && row.value && !row.name))
      problems.matchers = "A matcher has no label name.";
    else if (this.bareName)
      problems.matchers = `${this.bareName} has no value. Enter one, or choose what you mean.`;
    else if (this.matchers.length === 0) problems.matchers = "Add at least one matcher.";
    if (Number.isNaN(from)) problems.start = "Enter a start, or leave it empty for now.";
    else if (Number.isNaN(this.end)) problems.end = "Enter a complete end, or a duration.";
    else if (Number.isNaN(to)) problems.duration = "Enter a duration such as 2h or 1d 12h.";
    else if (to <= from)
      problems.end = to <= now ? "The end is in the past." : "The end is not after the start.";
    if (!this.comment.trim()) problems.comment = "Say why in the comment.";
    if (!this.createdBy.trim()) problems.creator = "Enter your name.";
    if (names.includes("") || unique(names).length < names.length)
      problems.annotations = "Each annotation needs a name of its own.";
    return problems;
  }

  /**
   * @param {number} now
   * @returns {PostableSilence}
   */
  toApi(now) {
    const { from, to } = this.savedPeriod(now);
    return {
      id: this.id,
      matchers: this.matchers.map(matcherToApi),
      startsAt: isoTime(from),
      endsAt: isoTime(to),
      createdBy: this.createdBy.trim(),
      comment: this.comment.trim(),
      annotations: Object.fromEntries(this.annotations.filter(([name]) => name)),
    };
  }
}

/**
 * The server runs a silence, so it may have a pattern that the browser cannot run.
 * @param {Term} term
 */
const asServerTerm = (term) => term.forServer ?? term;

/** @param {Omit<MatcherRow, "enabled">} row */
const isBareName = ({ operator, value, isTyped, needsValue }) =>
  (isTyped || needsValue) && operator === "=" && !value;

/**
 * What was typed into a row's label field, unless that is a plain name. A name that came from a link or a silence
 * may contain any character, so it is never parsed.
 * @param {MatcherRow} row
 */
function typedTerms({ name, isTyped }) {
  const terms = isTyped ? parseFilter(name).map(asServerTerm) : [];
  return terms.every(({ kind }) => kind === "text") ? null : terms;
}

/** @param {MatcherRow} row */
export function typingError(row) {
  const terms = typedTerms(row);
  const refused = terms?.find(({ kind }) => kind !== "label");
  if (refused) return whyRefused(refused);
  // `pod: cart-1` is a valid label name too, but with an empty value every alert would match it.
  const isMistyped = row.isTyped && !terms && !row.value && /[\s:=]/.test(row.name.trim());
  return isMistyped ? 'write a matcher as name="value"' : "";
}

/** @param {Term} term one that is no matcher */
export const whyRefused = (term) => term.error ?? "A silence can only match labels, not fields or free text.";

/**
 * Common values for `SilenceDraft.end`, with their labels.
 * @param {Calendar} calendar
 * @returns {[string | number, string][]}
 */
export function endPresets(calendar) {
  const now = calendar.now();
  const isEarly = now < calendar.dayAt(now, 0, 9);
  const daysToMonday = (8 - calendar.weekday(now)) % 7 || (isEarly ? 0 : 7);
  return [
    ["30m", "30 min"],
    ["1h", "1 h"],
    ["2h", "2 h"],
    ["4h", "4 h"],
    [calendar.dayAt(now, isEarly ? 0 : 1, 9), isEarly ? "until 9:00" : "until tomorrow 9:00"],
    [calendar.dayAt(now, daysToMonday, 9), "until Monday 9:00"],
    ["7d", "1 week"],
  ];
}
