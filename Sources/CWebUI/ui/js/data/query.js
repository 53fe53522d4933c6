// An answer that only some view needs. Reading it asks the server when necessary and redraws on arrival.

import { redraw, redrawLive } from "../dom/render.js";
import { MINUTE, SECOND } from "../text/duration.js";
import { messageOf } from "../text/words.js";
import { now } from "./clock.js";
import { connection } from "./connection.js";
import { store } from "./store.js";

const LONGEST_AGE = MINUTE;

const changeCount = () => connection.changes + store.turnover;

/** @template Input, Value */
export class Query {
  /**
   * The last answer, which may be for an earlier input.
   * @type {Value | undefined}
   */
  latest;
  error = "";
  #load;
  #timer = 0;
  #redrawTime = 0;
  #isLoading = false;
  #loaded = { key: "", at: 0, changes: 0, demands: 0 };

  /**
   * @param {(input: Input) => Promise<Value>} load
   * @param {number} shortestAge how long an answer is kept although the server has news
   */
  constructor(load, shortestAge = 2 * SECOND) {
    this.#load = load;
    this.shortestAge = shortestAge;
  }

  /**
   * Undefined until there is an answer for this input.
   * @param {Input} input
   */
  read(input) {
    const key = JSON.stringify([input]);
    const isKnown = key === this.#loaded.key;
    const remaining = isKnown ? this.#outdatedAt() - now() : 0;
    if (!this.#isLoading && remaining <= 0) this.#ask(input, key);
    else if (remaining > 0 && remaining <= this.shortestAge) this.#redrawAt(this.#outdatedAt());
    return isKnown ? this.latest : undefined;
  }

  #outdatedAt() {
    const { at, changes, demands } = this.#loaded;
    if (connection.outage) return Infinity;
    if (demands !== connection.demands) return 0;
    if (connection.mode === "off") return Infinity;
    if (this.error) return at + Math.min(this.shortestAge, LONGEST_AGE);
    return at + Math.max(this.shortestAge, changes === changeCount() ? LONGEST_AGE : 0);
  }

  /** @param {number} time */
  #redrawAt(time) {
    if (time === this.#redrawTime) return;
    this.#redrawTime = time;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#redrawTime = 0;
      redrawLive();
    }, time - now());
  }

  /**
   * @param {Input} input
   * @param {string} key
   */
  async #ask(input, key) {
    const [changes, demands] = [changeCount(), connection.demands];
    const draw = this.#loaded.key ? redrawLive : redraw;
    this.#isLoading = true;
    // Views call this while they draw, and starting a request would hold up their frame.
    await new Promise((resolve) => setTimeout(resolve));
    try {
      this.latest = await this.#load(input);
      this.error = "";
    } catch (error) {
      if (key !== this.#loaded.key) this.latest = undefined;
      this.error = messageOf(error);
    }
    this.#loaded = { key, at: now(), changes, demands };
    this.#isLoading = false;
    draw();
  }
}
