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
  space: "\\s",
  upper: "A-Z",
  word: "\\w",
  xdigit: "0-9A-Fa-f",
};

/** What the two dialects may spell differently. */
const CONSTRUCT = /\\Q.*?(?:\\E|$)|\\[pPx]\{\w+\}|\\[pP]\w|\\.|\[:\w+:\]|\(\?P<|\(\?<?[=!]/gs;

/** @param {string} text */
export const escapeRegex = (text) => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");

/** @param {string} pattern */
export const unescapeRegex = (pattern) => pattern.replace(/\\(\W)/g, "$1");

/**
 * Null if the pattern is not valid.
 * @param {string} pattern
 */
export function compileRegex(pattern, { anchored = true } = {}) {
  const [prefix = "", modes = ""] = /^\(\?([ims]+)\)/.exec(pattern) ?? [];
  // Unicode mode is needed for \p, but refuses some patterns that RE2 accepts, such as a lone brace.
  for (const flags of [`${modes}u`, modes]) {
    try {
      const search = new RegExp(pattern.slice(prefix.length).replace(CONSTRUCT, translate), `${flags}g`);
      return anchored ? new RegExp(`^(?:${search.source})$`, flags) : search;
    } catch {
      // Not valid with these flags.
    }
  }
  return null;
}

/** @param {string} construct */
function translate(construct) {
  if (construct === "(?P<") return "(?<";
  if (/^\(|^\\[1-9]/.test(construct)) throw new SyntaxError("RE2 has no look-around and no back-references");
  if (construct.startsWith("[")) return POSIX_CLASSES[construct.slice(2, -2)] ?? construct;
  const name = construct.slice(2).replace(/[{}]/g, "");
  switch (construct[1]) {
    case "Q":
      return escapeRegex(construct.slice(2).replace(/\\E$/, ""));
    case "A":
      return "^";
    case "z":
      return "$";
    case "x":
      return name ? `\\u{${name}}` : construct;
    case "p":
    case "P":
      return `\\${construct[1]}{${name.length > 2 ? "Script=" : ""}${name}}`;
    default:
      return construct;
  }
}
