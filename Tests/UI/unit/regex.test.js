// The browser matches what Go matches, or leaves the pattern to the server.

import { deepEqual, ok } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { compileRegex, isMalformedRegex } from "../../../Sources/CWebUI/ui/js/filter/regex.js";

const { cases } = JSON.parse(readFileSync(new URL("../../Vectors/regexp/go.json", import.meta.url), "utf8"));
const valid = cases.filter(({ error }) => !error);

test("no pattern that Go accepts is called malformed", () =>
  deepEqual(valid.map(({ pattern }) => pattern).filter(isMalformedRegex), []));

test("a pattern that the browser runs finds a match where Go does", () => {
  const runnable = valid.filter(({ pattern }) => compileRegex(pattern));
  for (const { pattern, texts, spans } of runnable) {
    const regex = compileRegex(pattern, { anchored: false });
    deepEqual(
      texts.map((text) => text.search(regex) >= 0),
      spans.map(Boolean),
      pattern,
    );
  }
  ok(runnable.length >= 300, `only ${runnable.length} of ${valid.length}`);
});

for (const [pattern, matching, other] of [
  ["^(?i)prod$", "PROD", "preprod"],
  [".*(?i)db.*", "my-DB-1", "web"],
  ["^.*(?i)db|web", "WEB", "my-web"],
  ["[\\w-.]+", "a-b.c", "a,b"],
  ["[]a-]+", "]-a", "b"],
  ["[(?=]\\:{", "=:{", "a:{"],
  ["\\pL\\-\\d{2}", "ä-12", "p{L}-12"],
  ["\\S\\s", "\u00a0 ", "a\u00a0"],
  ["(?m)a$", "a", "a\nb"],
]) {
  test(`${pattern} matches as in Go`, () =>
    deepEqual(
      [matching, other].map((value) => compileRegex(pattern).test(value)),
      [true, false],
    ));
}

test("a flag after a letter is left to the server, and a broken pattern is not", () => {
  for (const pattern of ["db(?i)x", "\\.*a(?i)x", "(?U)a+", "[[:^digit:]]"])
    deepEqual([compileRegex(pattern), isMalformedRegex(pattern)], [null, false], pattern);
  for (const pattern of ["(", "a)", "[a", "*.db", "a\\", "(?!a)", "(a)\\1", "a(?i)(b"])
    ok(isMalformedRegex(pattern), pattern);
});
