// One stream for all windows of a browser, which opens only six connections to a server. The windows agree
// over a channel on the one that listens and passes on what it hears. Web Locks would do that too, but pages
// on plain HTTP do not have them.

import { SECOND } from "../text/duration.js";

/** How long a window waits for an answer before it listens itself. */
const ANSWER_TIME = 300;
/** More than a heartbeat. After it, the listening window is taken to have crashed. */
const QUIET_TIME = 17 * SECOND;

/**
 * @typedef {(topic: string, revision?: string) => void} OnEvent
 * @typedef {{type: "ask" | "leave" | "fail"} | {type: "events", from: number,
 *   events: [string, string | undefined][]}} WindowMessage
 */

export class SharedStream {
  /** Of two windows that listen, the one with the higher id stops. */
  #id = Math.random();
  #timer = 0;
  /** Failures since the last event. A browser may break the stream of a window that it is about to leave. */
  #failures = 0;
  /** @type {(() => void) | undefined} */
  #stopListening;
  /**
   * The last revision of each topic.
   * @type {Map<string, string | undefined>}
   */
  #latest = new Map();
  #channel;
  #open;
  #onEvent;
  #onFailure;

  /**
   * @param {Pick<BroadcastChannel, "postMessage" | "close" | "onmessage">} channel
   * @param {(onEvent: OnEvent, onFailure: () => void) => () => void} open opens the real stream
   * @param {OnEvent} onEvent
   * @param {() => void} onFailure
   */
  constructor(channel, open, onEvent, onFailure) {
    this.#channel = channel;
    this.#open = open;
    this.#onEvent = onEvent;
    this.#onFailure = onFailure;
    channel.onmessage = ({ data }) => this.#receive(data);
    this.#post({ type: "ask" });
    this.#listenAfter(ANSWER_TIME);
  }

  close() {
    clearTimeout(this.#timer);
    if (this.#stopListening) this.#post({ type: "leave" });
    this.#stopListening?.();
    this.#channel.close();
  }

  /** @param {WindowMessage} message */
  #receive(message) {
    if (message.type === "events") {
      if (this.#stopListening && message.from > this.#id) return;
      this.#stopListening?.();
      this.#stopListening = undefined;
      this.#listenAfter(QUIET_TIME + this.#id * SECOND);
      for (const [topic, revision] of message.events) this.#hear(topic, revision);
    } else if (this.#stopListening) {
      if (message.type === "ask") this.#pass([...this.#latest]);
    } else if (message.type === "fail" && ++this.#failures > 1) this.#onFailure();
    else if (message.type !== "ask") this.#listenAfter(this.#id * ANSWER_TIME);
  }

  /** @param {number} delay */
  #listenAfter(delay) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#pass([]);
      this.#stopListening = this.#open(
        (topic, revision) => {
          this.#pass([[topic, revision]]);
          this.#hear(topic, revision);
        },
        () => {
          this.#post({ type: "fail" });
          this.#onFailure();
        },
      );
    }, delay);
  }

  /**
   * What is repeated for another window is no news to this one.
   * @type {OnEvent}
   */
  #hear(topic, revision) {
    this.#failures = 0;
    if (revision !== undefined && this.#latest.get(topic) === revision) return;
    this.#latest.set(topic, revision);
    this.#onEvent(topic, revision);
  }

  /** @param {[string, string | undefined][]} events */
  #pass(events) {
    this.#post({ type: "events", from: this.#id, events });
  }

  /** @param {WindowMessage} message */
  #post(message) {
    this.#channel.postMessage(message);
  }
}
