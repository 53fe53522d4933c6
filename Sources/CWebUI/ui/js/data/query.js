// An answer that only some view needs. Reading it asks the server when necessary and redraws on arrival.

import { redraw } from "../dom/render.js";
import { MINUTE, SECOND } from "../text/duration.js";
import { messageOf } from "../text/words.js";
import { now } from "./clock.js";
import { connection } from "./connection.js";

const LONGEST_AGE = MINUTE;

/** @template Input, Value */
export class Query {
  /**
   * The last answer, which may be for an earlier input.
   * @type {Value | undefined}
   */
  latest;
  error = "";
  #load;
  #shortestAge;
  #isLoading = false;
  #loaded = { key: "", at: 0, changes: 0, demands: 0 };

  /**
   * @param {(input: Input) => Promise<Value>} load
   * @param {number} shortestAge how long an answer is kept although the server has news
   */
  constructor(load, shortestAge = 2 * SECOND) {
    this.#load = load;
    this.#shortestAge = shortestAge;
  }

  /**
   * Undefined until there is an answer for this input.
   * @param {Input} input
   */
  read(input) {
    const key = JSON.stringify([input]);
    const isKnown = key === this.#loaded.key;
    if (!this.#isLoading && (!isKnown || this.#isOutdated())) this.#ask(input, key);
    return isKnown ? this.latest : undefined;
  }

  #isOutdated() {
    const { at, changes, demands } = this.#loaded;
    if (connection.outage) return false;
    if (demands !== connection.demands) return true;
    return (
      connection.mode !== "off" &&
      now() - at > (changes === connection.changes ? LONGEST_AGE : this.#shortestAge)
    );
  }

  /**
   * @param {Input} input
   * @param {string} key
   */
  async #ask(input, key) {
    const { changes, demands } = connection;
    this.#isLoading = true;
    try {
      this.latest = await this.#load(input);
      this.error = "";
    } catch (error) {
      if (key !== this.#loaded.key) this.latest = undefined;
      this.error = messageOf(error);
    }
    this.#loaded = { key, at: now(), changes, demands };
    this.#isLoading = false;
    redraw();
  }
}
