// Small functions that the language lacks.

/**
 * @template Item
 * @param {Item[]} items
 */
export const unique = (items) => [...new Set(items)];

/**
 * @template Item, Key
 * @param {Item[]} items
 * @param {(item: Item) => Key} keyOf
 */
export function countBy(items, keyOf) {
  /** @type {Map<Key, number>} */
  const counts = new Map();
  for (const item of items) {
    const key = keyOf(item);
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  return counts;
}

/**
 * Lists each item under every one of its keys.
 * @template Item, Key
 * @param {Item[]} items
 * @param {(item: Item) => Key[]} keysOf
 */
export function indexBy(items, keysOf) {
  /** @type {Map<Key, Item[]>} */
  const index = new Map();
  for (const item of items) {
    for (const key of keysOf(item)) {
      const list = index.get(key);
      if (list) list.push(item);
      else index.set(key, [item]);
    }
  }
  return index;
}

/**
 * Removes the items if the set has them all, and adds them otherwise.
 * @template Item
 * @param {Set<Item>} set
 * @param {Item[]} items
 */
export function toggleAll(set, items) {
  const hasAll = items.every((item) => set.has(item));
  for (const item of items) {
    if (hasAll) set.delete(item);
    else set.add(item);
  }
}

/**
 * @param {number} value
 * @param {number} low
 * @param {number} high
 */
export const clamp = (value, low, high) => Math.max(low, Math.min(high, value));

/**
 * Keeps one result for as long as what it depends on is identical.
 * @template Result
 */
export class Memo {
  /** @type {{inputs: unknown[], result: Result} | undefined} */
  #last;

  /**
   * @param {unknown[]} inputs
   * @param {() => Result} compute
   */
  get(inputs, compute) {
    if (!this.#last?.inputs.every((input, index) => input === inputs[index]))
      this.#last = { inputs, result: compute() };
    return this.#last.result;
  }
}

/**
 * A function that computes again only when its arguments change.
 * @template {unknown[]} Inputs
 * @template Result
 * @param {(...inputs: Inputs) => Result} compute
 * @returns {(...inputs: Inputs) => Result}
 */
export function memoize(compute) {
  /** @type {Memo<Result>} */
  const memo = new Memo();
  return (...inputs) => memo.get(inputs, () => compute(...inputs));
}
