// Numbers and lists in English sentences.

/** @param {number} number */
export const formatNumber = (number) => String(number).replace(/\B(?=(\d{3})+$)/g, ",");

/**
 * "1 alert", "5,000 alerts"
 * @param {number} count
 * @param {string} one
 */
export const plural = (count, one, many = `${one}s`) => `${formatNumber(count)} ${count === 1 ? one : many}`;

/** @param {string} text */
export const capitalize = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/**
 * "a, b and c"
 * @param {string[]} words
 */
export function listWords(words) {
  return words.length > 1 ? `${words.slice(0, -1).join(", ")} and ${words.at(-1)}` : words.join("");
}

/**
 * Joins the parts that are not empty.
 * @param {unknown[]} parts
 */
export const joinPresent = (parts, separator = ", ") => parts.filter(Boolean).join(separator);

/**
 * The entries of a typed list, without the white space around them.
 * @param {string} text
 */
export function splitList(text, separator = ",") {
  return text
    .split(separator)
    .map((entry) => entry.trim())
    .filter(Boolean);
}

/**
 * @param {string} a
 * @param {string} b
 */
export const compareText = (a, b) => Number(a > b) - Number(a < b);

/** @param {unknown} error */
export const messageOf = (error) => (error instanceof Error ? error.message : String(error));
