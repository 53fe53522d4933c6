// Decides when to load: on the stream's announcements, by polling, or again after a failure.

import { redraw, redrawLive } from "../dom/render.js";
import { MINUTE, parseDuration, SECOND } from "../text/duration.js";
import { messageOf } from "../text/words.js";
import { now } from "./clock.js";
import { SessionError } from "./http.js";
import { forgetServerKind, loadTopics } from "./load.js";
import { address } from "./navigation.js";
import { settings } from "./preferences.js";
import { store } from "./store.js";
import { openStream } from "./stream.js";

const TOPICS = ["status", "alerts", "silences"];
const POLL_INTERVAL = 10 * SECOND;
const LONGEST_RETRY = 15 * SECOND;
/** Announcements that the server sends together are loaded together. */
const GATHER_TIME = 20;

class Connection {
  /** When the data was last known to be current. */
  updatedAt = 0;
  /** Counts the changes that may have outdated answers outside the store. */
  changes = 0;
  /** Counts the times that the user has written something or asked for new data. */
  demands = 0;
  isPaused = false;
  isLive = false;
  /** @type {{error: string, needsSignIn: boolean, attempts: number, retryAt: number} | undefined} */
  outage;

  /** @type {Set<string>} */
  #wanted = new Set();
  /** @type {string | undefined} */
  #announced;
  /** @type {(() => void) | undefined} */
  #closeStream;
  #streamFailedAt = 0;
  #timer = 0;
  #queue = Promise.resolve();

  /** "live", "off" or an interval. Nobody attends to a wall board, so it always updates. */
  get mode() {
    const chosen = this.isPaused ? "off" : settings.refresh;
    const wanted = address.page === "board" ? "live" : chosen;
    if (!document.hidden) return wanted;
    // A hidden tab may be frozen at any time, so it must not hold the stream. Its title is still read.
    if (settings.notifyView && !this.isPaused) return "10s";
    return wanted === "off" ? "off" : "30s";
  }

  /** Loads everything now. */
  refresh() {
    this.demands++;
    return this.#poll();
  }

  togglePause() {
    this.isPaused = !this.isPaused;
    this.schedule();
  }

  /** Opens or closes the stream and sets the timer, as the mode requires. */
  schedule() {
    const { mode, outage } = this;
    const wantsStream =
      mode === "live" && !outage && store.has("stream") && now() - this.#streamFailedAt > MINUTE;
    if (wantsStream) this.#closeStream ??= openStream(this.#onEvent, this.#onStreamFailure);
    else this.endStream();
    clearTimeout(this.#timer);
    if (wantsStream || mode === "off" || !(store.isLoaded || outage)) return;
    const due = outage?.retryAt ?? this.updatedAt + (parseDuration(mode) || POLL_INTERVAL);
    this.#timer = setTimeout(() => this.#poll(), due - now());
  }

  /**
   * @param {string} topic
   * @param {string} [revision]
   */
  #onEvent = (topic, revision) => {
    if (topic === "alerts" && (this.#announced || !this.#wanted.has(topic))) this.#announced = revision;
    if (topic !== "alerts" && topic !== "heartbeat") this.changes++;
    this.isLive = true;
    this.#wanted.add(topic);
    setTimeout(() => this.#enqueue(), GATHER_TIME);
  };

  #onStreamFailure = () => {
    this.#streamFailedAt = now();
    this.endStream();
    this.#poll();
  };

  /** Until the next `schedule`. */
  endStream() {
    this.#closeStream?.();
    this.#closeStream = undefined;
    this.isLive = false;
  }

  #poll() {
    this.changes++;
    this.#wanted = new Set(TOPICS);
    this.#announced = undefined;
    return this.#enqueue();
  }

  /** Loads run one at a time, since each continues from the revision of the one before. */
  #enqueue() {
    this.#queue = this.#queue.then(() => this.#load());
    return this.#queue;
  }

  async #load() {
    if (this.#wanted.size === 0) return;
    const topics = this.outage ? new Set(TOPICS) : this.#wanted;
    this.#wanted = new Set();
    const draw = store.isLoaded ? redrawLive : redraw;
    try {
      await loadTopics(topics, this.#announced);
      this.updatedAt = now();
      this.outage = undefined;
    } catch (error) {
      const attempts = (this.outage?.attempts ?? 0) + 1;
      this.outage = {
        error: messageOf(error),
        needsSignIn: error instanceof SessionError,
        attempts,
        retryAt: now() + Math.min(2 ** attempts * SECOND, LONGEST_RETRY),
      };
      this.#streamFailedAt = 0;
      forgetServerKind();
    }
    this.schedule();
    draw();
  }
}

export const connection = new Connection();
