// Runs the server's regular expressions (RE2 syntax) in the browser.

/** @type {Record<string, string>} */
const POSIX_CLASSES = {
  alnum: "0-9A-Za-z",
  alpha: "A-Za-z",
  ascii: "\\x00-\\x7f",
  blank: "\\t ",
  cntrl: "\\x00-\\x1f\\x7f",
  digit: "0-9",
  graph: "!-~",
  lower: "a-z",
  print: " -~",
  punct: "!-/:-@\\[-`{-~",
  space: "\\t-\\r ",
  upper: "A-Z",
  word: "\\w",
  xdigit: "0-9A-Fa-f",
};

/**
 * The members of the sets that are wider or narrower in JavaScript.
 * @type {Record<string, string>}
 */
const SPACE_CLASSES = { s: "\\t\\n\\f\\r ", S: "\\0-\\x08\\v\\x0e-\\x1f!-\\u{10ffff}" };
/** Unlike ^ and $, these do not depend on the flag m. */
const TEXT_START = "^(?<![^])";
const TEXT_END = "$(?![^])";

const RE2_POSIX = String.raw`\[:\^?\w+:\]`;
const RE2_SET = String.raw`\\[pP](?:\{[^{}]*\}|.)|\\[dDsSwW]`;
const RE2_CHARACTER = String.raw`\\x\{\w+\}|\\x\w\w|\\0[0-7]{0,2}|\\[1-7][0-7]{1,2}|\\.|[^\\]`;
const RE2_MEMBER = String.raw`${RE2_POSIX}|\\.|(?!${RE2_POSIX})[^\]\\]`;
const RE2_RANGE = new RegExp(`(${RE2_POSIX}|${RE2_SET})|(${RE2_CHARACTER})(?:-(${RE2_CHARACTER}))?`, "gsu");
const RE2_TOKEN = new RegExp(
  [
    String.raw`\\Q(?<quoted>.*?)(?:\\E|$)`,
    String.raw`\[(?<negation>\^|(?!\^))(?<members>(?:\]|${RE2_MEMBER})(?:${RE2_MEMBER})*)\]`,
    // An open bracket, a final backslash or a back-reference, and all that follows.
    String.raw`(?<broken>\[|\\$|\\[89]|\\[1-7](?![0-7])).*`,
    String.raw`(?<opening>\(\?(?:P?<\w+>|[imsU-]*:))`,
    // A list of plain values is one token, because that of a selection can have thousands.
    String.raw`(?<unchanged>(?:[\w :/-]|\\\.|\|\w)+|\(\?[imsU-]*\)|[.^$]|\\[bB])`,
    String.raw`(?<operator>[()|*+?]|\{(?:0|[1-9]\d*)(?:,(?:0|[1-9]\d*)?)?\})`,
    `(?<set>${RE2_SET})`,
    RE2_CHARACTER,
  ].join("|"),
  "gsu",
);

/** @param {string} text */
export const escapeRegex = (text) => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");

/** @param {string} pattern */
export const unescapeRegex = (pattern) => pattern.replace(/\\(\W)/g, "$1");

/**
 * Null if the pattern is not valid, or if only the server can run it.
 * @param {string} pattern
 */
export function compileRegex(pattern, { anchored = true } = {}) {
  if (isMalformedRegex(pattern)) return null;
  // JavaScript takes flags only for the whole pattern. Case means nothing to ^ and .*, so (?i) may pass them.
  const hoisted = pattern.replace(/^(\^?(?:\.\*)?)\(\?i\)/, "(?i)$1");
  const [prefix = "", modes = ""] = /^\(\?([ims]+)\)/.exec(hoisted) ?? [];
  const source = Array.from(hoisted.slice(prefix.length).matchAll(RE2_TOKEN), translateToken).join("");
  return anchored
    ? tryRegex(`${TEXT_START}(?:${source})${TEXT_END}`, `${modes}u`)
    : tryRegex(source, `${modes}gu`);
}

/**
 * Whether the server is sure to reject a pattern. This checks only its structure, such as its parentheses.
 * @param {string} pattern
 */
export function isMalformedRegex(pattern) {
  const structure = Array.from(pattern.matchAll(RE2_TOKEN), ({ groups = {} }) =>
    groups.broken ? "[" : groups.opening ? "(" : (groups.operator ?? "a"),
  );
  return !tryRegex(structure.join(""), "u");
}

/**
 * @param {string} source
 * @param {string} flags
 */
function tryRegex(source, flags) {
  try {
    return new RegExp(source, flags);
  } catch {
    return null;
  }
}

/**
 * What has no translation stays as it is. Unicode mode then rejects it, instead of reading it as something else.
 * @param {RegExpExecArray} token
 */
function translateToken({ 0: text, groups = {} }) {
  const { quoted, negation, members, opening, unchanged, operator, set } = groups;
  if (quoted !== undefined) return escapeRegex(quoted);
  if (members || set) return `[${negation ?? ""}${(members ?? set).replace(RE2_RANGE, translateRange)}]`;
  if (opening) return opening.replace("(?P", "(?");
  if (text === "\\A") return TEXT_START;
  if (text === "\\z") return TEXT_END;
  return unchanged ?? operator ?? translateCharacter(text);
}

/**
 * One member of a class: a set, a character, or a range of characters.
 * @param {string} text
 * @param {string | undefined} set
 * @param {string} first
 * @param {string | undefined} last
 */
function translateRange(text, set, first, last) {
  if (!set) return translateCharacter(first) + (last ? `-${translateCharacter(last)}` : "");
  if (text.startsWith("["))
    return Object.hasOwn(POSIX_CLASSES, text.slice(2, -2))
      ? POSIX_CLASSES[text.slice(2, -2)]
      : `\\p{${text}}`;
  const name = text.slice(2).replace(/[{}]/g, "");
  return name ? `\\${text[1]}{${name.length > 2 ? "Script=" : ""}${name}}` : (SPACE_CLASSES[text[1]] ?? text);
}

/** @param {string} text one character, or an escape for one */
function translateCharacter(text) {
  const byCode = (/** @type {number} */ code) => `\\u{${code.toString(16)}}`;
  if (/^\\[0-7]/.test(text)) return byCode(Number.parseInt(text.slice(1), 8));
  // Unicode mode takes neither a lone brace nor a needless escape, such as \-.
  if (/^\\?[ -/:-@[-`{-~]$/.test(text)) return byCode(text.charCodeAt(text.length - 1));
  return text.replace("\\x{", "\\u{");
}
