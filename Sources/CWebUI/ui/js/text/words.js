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
 * "a, b and 5 more"
 * @param {string[]} words
 * @param {number} maxNamed
 */
export function listFirst(words, maxNamed) {
  const rest = words.length - maxNamed;
  return listWords(rest > 0 ? [...words.slice(0, maxNamed), `${formatNumber(rest)} more`] : words);
}

/**
 * Joins the parts that are not empty.
 * @param {unknown[]} parts
 */
export const joinPresent = (parts, separator = ", ") => parts.filter(Boolean).join(separator);

/**
 * Replaces the middle of a longer text by an ellipsis, because names such as ARNs differ at their end.
 * @param {string} text
 * @param {number} maxLength in code points
 */
export function shortenMiddle(text, maxLength) {
  const [letters, half] = [[...text], Math.floor(maxLength / 2)];
  if (letters.length <= maxLength) return text;
  return [...letters.slice(0, maxLength - half - 1), "…", ...letters.slice(-half)].join("");
}

/** The Unicode blocks of right-to-left scripts, and the right-to-left mark. */
const RIGHT_TO_LEFT =
  /[\u0590-\u08ff\u200f\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;
/** Embeddings, overrides and isolates. Unbalanced ones could end the isolation early or outlast it. */
const DIRECTION_CONTROLS = /[\u202a-\u202e\u2066-\u2069]/g;

/**
 * Does for a part of a string what `<bdi>` does for an element. Without it, a Hebrew name in "by NAME, 59 min left"
 * changes places with the number. Left-to-right text gets no invisible characters, which would be copied with it.
 * @param {string} text
 */
export function isolateText(text = "") {
  const plain = text.replace(DIRECTION_CONTROLS, "");
  return RIGHT_TO_LEFT.test(plain) ? `\u2068${plain}\u2069` : plain;
}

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
