// An alert, prepared for sorting and filtering. It stays the same object for as long as it fires, so a list
// that is being read can show its changes without moving it.

import { compareText } from "../text/words.js";
import { unique } from "./collections.js";
import { summaryOf } from "./lines.js";

export const STATES = ["firing", "silenced", "inhibited", "muted"];

export class Alert {
  /** One of `STATES`, or "resolved". An acknowledged alert is firing. */
  state = "firing";
  /** @type {Silence[]} */
  silences = [];
  /** @type {Silence | undefined} */
  acknowledgement;
  /** When it appeared or changed visibly, if that was after the page loaded. */
  changedAt = 0;
  startsAt = 0;
  /** Whether it has expired, and the server waits for its sender. It may be acknowledged or suppressed too. */
  isUnconfirmed = false;
  /** When an unconfirmed alert resolves unless it is sent again, or 0. */
  resolvesAt = 0;
  /** Lowest for what needs attention most: firing, then severe, then not acknowledged. */
  priority = 0;
  /** Equal for alerts of one notification group that go to the same receivers. */
  groupKey = "";
  /** @type {Membership[]} */
  memberships = [];
  /** @type {string[]} */
  receivers = [];
  #searchText = "";

  /**
   * @param {ApiAlert} raw
   * @param {Membership[]} memberships
   * @param {Severity} severity
   */
  constructor(raw, memberships, severity) {
    this.id = raw.fingerprint;
    this.labels = raw.labels;
    this.name = raw.labels.alertname ?? "Unnamed alert";
    this.severity = severity;
    this.raw = raw;
    this.update(raw, memberships);
  }

  /**
   * @param {ApiAlert} raw
   * @param {Membership[]} memberships
   */
  update(raw, memberships) {
    this.raw = raw;
    this.memberships = memberships;
    this.startsAt = Date.parse(raw.startsAt);
    this.isUnconfirmed = Boolean(raw.unconfirmed);
    this.resolvesAt = raw.resolvesAt ? Date.parse(raw.resolvesAt) : 0;
    this.receivers = unique(raw.receivers.map(({ name }) => name));
    this.groupKey = JSON.stringify([memberships[0]?.labels, this.receivers]);
    this.#searchText = "";
  }

  /**
   * Works out the state. The API lists acknowledgements among the silences.
   * @param {Map<string, Silence>} silencesById
   */
  classify(silencesById) {
    const { silencedBy, inhibitedBy, mutedBy } = this.raw.status;
    this.silences = silencedBy.length
      ? silencedBy.flatMap((id) => silencesById.get(id) ?? []).sort((a, b) => b.endsAt - a.endsAt)
      : [];
    if (silencedBy.some((id) => !silencesById.get(id)?.isAcknowledgement)) this.state = "silenced";
    else if (inhibitedBy.length) this.state = "inhibited";
    else if (mutedBy?.length) this.state = "muted";
    else this.state = "firing";
    this.acknowledgement = this.state === "firing" ? this.silences[0] : undefined;
    // Ranks differ by an eighth or more.
    this.priority =
      (this.state === "firing" ? 0 : 1000) + this.severity.rank + (this.acknowledgement ? 1 / 16 : 0);
  }

  resolve() {
    this.state = "resolved";
    this.acknowledgement = undefined;
    this.isUnconfirmed = false;
  }

  get annotations() {
    return this.raw.annotations;
  }

  get summary() {
    return summaryOf(this);
  }

  /** The state, with acknowledged alerts told apart. */
  get condition() {
    return this.acknowledgement ? "acknowledged" : this.state;
  }

  /** Whether it is critical and nobody has it. */
  get isUrgent() {
    return this.condition === "firing" && this.severity.level === "critical";
  }

  get searchText() {
    this.#searchText ||= [
      ...Object.keys(this.labels),
      ...Object.values(this.labels),
      ...Object.values(this.annotations),
    ]
      .join("\n")
      .toLowerCase();
    return this.#searchText;
  }

  /**
   * @param {string} name
   * @returns {string[]}
   */
  field(name) {
    switch (name) {
      case "state": {
        const states =
          this.state === "firing"
            ? ["firing", "active", this.acknowledgement ? "acknowledged" : "unacknowledged"]
            : [this.state, "suppressed"];
        if (this.isUnconfirmed) states.push("unconfirmed");
        return states;
      }
      case "receiver":
        // A notification links to the name of the participant or the step that got it.
        return unique([...this.receivers, ...this.memberships.flatMap(({ recipients }) => recipients ?? [])]);
      case "severity":
        return unique([this.severity.name, this.severity.level]);
      case "fingerprint":
        return [this.id];
      case "silenced-by":
        return this.raw.status.silencedBy;
      case "inhibited-by":
        return this.raw.status.inhibitedBy;
      case "author":
      case "comment":
        return this.silences.flatMap((silence) => silence.field(name));
      default:
        return [];
    }
  }
}

/**
 * Among alerts of one priority, the unconfirmed ones come last.
 * @param {Alert} a
 * @param {Alert} b
 */
export const byNeed = (a, b) => a.priority - b.priority || Number(a.isUnconfirmed) - Number(b.isUnconfirmed);

/**
 * @param {Alert} a
 * @param {Alert} b
 */
export const byPriority = (a, b) => byNeed(a, b) || b.startsAt - a.startsAt || compareText(a.id, b.id);
