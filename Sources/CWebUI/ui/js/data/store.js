// What the server has told us. Lists are replaced when anything in them changes, so views can memoize on them.

import { Alert, byPriority, STATES } from "../model/alert.js";
import { listFilter } from "../model/alert-query.js";
import { indexBy, Memo } from "../model/collections.js";
import { LineWriter } from "../model/lines.js";
import { Permission } from "../model/permission.js";
import { Silence } from "../model/silence.js";
import { latestEnd, longestDuration } from "../model/silence-policy.js";
import { SilencePrefill } from "../model/silence-prefill.js";
import { now } from "./clock.js";
import { settings, severityScale } from "./preferences.js";

class Store extends EventTarget {
  isLoaded = false;
  /** Counts the alerts that have come or gone. */
  turnover = 0;
  /** Whether there has been an alert since the server last sent the whole list, as it does after a restart. */
  hasHadAlerts = false;
  /** @type {ApiBootstrap} */
  server = { features: [], readOnly: false, defaults: {} };
  /**
   * By priority.
   * @type {Alert[]}
   */
  alerts = [];
  /**
   * The firing alerts, without those that fire when all is well.
   * @type {Alert[]}
   */
  firing = [];
  /** @type {Alert | undefined} */
  watchdog;
  /** @type {Map<string, Alert>} */
  alertsById = new Map();
  /** @type {Map<string, Alert[]>} */
  alertsBySilence = new Map();
  /**
   * Active and pending, without overrides.
   * @type {Silence[]}
   */
  silences = [];
  /** @type {Silence[]} */
  overrides = [];
  /** @type {Map<string, Silence>} */
  silencesById = new Map();
  /**
   * By id; the root is first.
   * @type {ApiRoute[]}
   */
  routes = [];
  /** @type {ApiRoute[]} The last of `routes`: one for each schedule or person that can be paged. */
  implicitRoutes = [];
  /** @type {ApiFailure[]} */
  failures = [];
  /** @type {Memo<LineWriter>} */
  #lines = new Memo();
  /** @type {Memo<Permission>} */
  #permission = new Memo();

  /** Says of each alert what tells it from the others. */
  get lines() {
    return this.#lines.get([this.turnover, settings], () => new LineWriter(this.alerts, settings));
  }

  /**
   * Whether the server has a feature beyond API v2.
   * @param {string} feature
   */
  has(feature) {
    return this.server.features.includes(feature);
  }

  get permission() {
    return this.#permission.get([this.server], () => new Permission(this.server));
  }

  get policy() {
    return this.server.silencePolicy ?? {};
  }

  /** Whether the user may create any silence at all. */
  get canWrite() {
    return this.isLoaded && this.permission.allowsAny;
  }

  /**
   * Whether there are silences, and the user may change each.
   * @param {Silence[]} silences
   */
  canChange(silences) {
    return silences.length > 0 && silences.every((silence) => this.permission.allowsChange(silence));
  }

  /**
   * How long the user may make such a silence.
   * @param {Matcher[]} matchers
   */
  longestFor(matchers) {
    return this.permission.bypassesPolicy(matchers) ? Infinity : longestDuration(this.policy);
  }

  /** @param {{startsAt: number, matchers: Matcher[]}} silence */
  latestEndOf({ startsAt, matchers }) {
    return latestEnd(startsAt, now(), this.longestFor(matchers));
  }

  /** @param {Term[]} terms the filter of the list that the silence starts from */
  prefill(terms = [], states = STATES) {
    return new SilencePrefill(this, settings, listFilter(terms, states, now()));
  }

  /**
   * The pending occurrence after a running one of a repeating silence. The series has moved on to it, so a change
   * of the running one does not reach it.
   * @param {Silence | undefined} silence
   */
  nextOccurrence(silence) {
    return silence && this.silences.find((other) => other.state === "pending" && silence.isFollowedBy(other));
  }

  get canAcknowledge() {
    return this.canWrite && this.has("ack");
  }

  get canPage() {
    return this.has("pages") && Boolean(this.server.can?.includes("page"));
  }

  get user() {
    return this.server.user || settings.creator;
  }

  /** @param {ApiSilence[]} silences */
  setSilences(silences) {
    const all = silences.filter((raw) => raw.status.state !== "expired").map((raw) => new Silence(raw));
    this.silences = all.filter(({ standIn }) => !standIn);
    this.overrides = all.filter(({ standIn }) => standIn);
    this.silencesById = new Map(this.silences.map((silence) => [silence.id, silence]));
    this.classifyAll();
  }

  /** @param {AlertChanges} changes */
  changeAlerts({ full, changed, removed }) {
    const gone = new Set(full ? this.alertsById.keys() : removed);
    const added = [];
    for (const { raw, memberships } of changed) {
      const known = this.alertsById.get(raw.fingerprint);
      const alert = known ?? new Alert(raw, memberships, severityScale.of(raw.labels));
      if (this.isLoaded && (!known || visiblePart(known.raw) !== visiblePart(raw))) alert.changedAt = now();
      if (known) known.update(raw, memberships);
      else added.push(alert);
      alert.classify(this.silencesById);
      this.alertsById.set(alert.id, alert);
      gone.delete(alert.id);
    }
    for (const id of gone) {
      this.alertsById.get(id)?.resolve();
      this.alertsById.delete(id);
    }
    this.alerts = this.alerts.filter((alert) => alert.state !== "resolved").concat(added);
    this.turnover += added.length + gone.size;
    this.hasHadAlerts = changed.length > 0 || (this.hasHadAlerts && !full);
    this.isLoaded = true;
  }

  /** Works out severities and states again, after a change of silences or settings. */
  classifyAll() {
    for (const alert of this.alerts) {
      alert.severity = severityScale.of(alert.labels);
      alert.classify(this.silencesById);
    }
  }

  /** Renews the lists after any change, and sends "change". */
  index() {
    this.alerts = this.alerts.toSorted(byPriority);
    this.firing = this.alerts.filter(
      (alert) => alert.state === "firing" && !severityScale.isRoutine(alert.labels),
    );
    this.watchdog = this.alerts.find((alert) => alert.name === (settings.watchdog || "Watchdog"));
    this.alertsBySilence = indexBy(
      this.alerts.filter((alert) => alert.silences.length),
      (alert) => alert.raw.status.silencedBy,
    );
    this.dispatchEvent(new Event("change"));
  }

  /**
   * The alerts that a silence holds, or would hold if it were active.
   * @param {Silence} silence
   */
  alertsOf(silence) {
    if (silence.state === "active") return this.alertsBySilence.get(silence.id) ?? [];
    return this.alerts.filter((alert) => silence.matches(alert.labels) && !silence.leavesOut(alert.id));
  }
}

/**
 * Leaves out the times that change whenever Prometheus sends the alert again.
 * @param {ApiAlert} raw
 */
const visiblePart = (raw) => JSON.stringify([raw.status, raw.annotations]);

export const store = new Store();
