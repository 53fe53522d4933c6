"""Finds the mutants of a source file, and rewrites the file so that each of them has a switch."""

import collections
import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

from syntax import Code

MAX_TEXT_LENGTH = 80
COUNT = re.compile(r"\.count\b|\b\d+\b|[cC]ount\b|attempts|[nN]umber\b|[pP]osition\b|[iI]ndex\b")
BOUNDARIES = {" < ": " <= ", " <= ": " < ", " > ": " >= ", " >= ": " > "}
EXPRESSION_START = re.compile(
    r"(?: = | =\n +|\breturn |\{ (?:[\w, ]+ in )?|(?:Bool \{| in|\.\w+ \{|\) \{)\n +|\w: )(?=[!($\w])"
)
KEYWORDS = (
    r"if|guard|else|for|while|switch|case|default|let|var|return|throw|break|continue|func|init|do|defer|"
    r"repeat|catch|precondition\w*|assert\w*|fatalError|yield|get|set|_read|_modify|self\.init"
)
STATEMENT_START = re.compile(rf"(?:^ {{8,}}|\{{ )(?=[a-z_(])(?!(?:{KEYWORDS})\b)", re.MULTILINE)


class Edit(NamedTuple):
    """Wraps the text from start to end. `before` has {id} in place of the mutant's number."""

    start: int
    end: int
    kind: str
    before: str
    after: str


class Key(NamedTuple):
    """Names a mutant without its line, so that an edit elsewhere in the file does not rename it."""

    path: str
    function: str
    kind: str
    # Ends in " #2" for the second mutant of a function with the same kind and text, and so on.
    text: str


@dataclass(frozen=True)
class Mutant:
    key: Key
    lines: range
    edit: Edit


def booleans(code: Code, start: int, end: int, values: list[str]) -> Iterator[Edit]:
    """The mutants of a Boolean expression. `values` are the constants that may replace all of it."""
    if len(code.split(start, end, "? ")) > 1:
        return
    for operator, neutral in ("||", "false"), ("&&", "true"):
        operands = code.split(start, end, operator)
        if len(operands) > 1:
            for a, b in operands:
                yield from booleans(code, a, b, [neutral])
            return
    for value in values:
        yield Edit(start, end, value, "mutant({id}, ", f", becomes: {value})")
    text = code.text[start:end]
    # The other comparison is built from the blanked text, which lacks the strings.
    if COUNT.search(text) and "__" not in text:
        for old, new in BOUNDARIES.items():
            sides = [" ".join(code.text[a:b].split()) for a, b in code.split(start, end, old)]
            if len(sides) == 2:
                yield Edit(start, end, "boundary", "mutant({id}, ", f", becomes: {new.join(sides)})")


def conditions(code: Code) -> Iterator[Edit]:
    for match in re.finditer(r"(?<![#.\w])(if|guard)\s", code.text):
        for end in code.outside_brackets(match.end()):
            if code.text[end] == "{" or re.match(r"\selse\b", code.text[end : end + 6]):
                break
        clauses = code.split(match.end(), end, ",")
        values = ["true", "false"] if match[1] == "if" and len(clauses) == 1 else ["true"]
        for a, b in clauses:
            if not re.match(r"(let|var|case)\b|#", code.text[a:b]):
                yield from booleans(code, a, b, values)


def operands(code: Code) -> Iterator[Edit]:
    """The mutants of && and || outside of conditions."""
    for match in EXPRESSION_START.finditer(code.text):
        start, end = match.end(), code.expression_end(match.end())
        top = code.top_level(start, end)
        is_statement = re.search(r" = |\b(if|guard|else|let|var|return|in|for|while|case)\b", top)
        if re.search(r"&&|\|\|", top) and not is_statement:
            yield from booleans(code, start, end, [])


def extremes(code: Code) -> Iterator[Edit]:
    for match in re.finditer(r"(?<![.\w])(?<!func )(min|max)\(", code.text):
        *_, close = code.outside_brackets(match.end())
        if len(code.split(match.end(), close, ",")) == 2:
            yield Edit(match.start(), close + 1, "min-max", f"mutant({{id}}, {match[1]}: ", "")


def has_no_value(head: str, following: str) -> bool:
    """Whether the block after the head is the body of a statement, and not of a closure or an expression."""
    # A closure in the statement's condition is inside a further bracket.
    if sum(map(head.count, "([{")) - sum(map(head.count, ")]}")) > 1:
        return False
    if head.startswith("if "):
        return not following.startswith("} else")
    return head.startswith(("for ", "while ", "defer "))


def statements(code: Code) -> Iterator[Edit]:
    text = code.text
    uninitialized = set(re.findall(r"^ {8,}(?:let|var) (\w+): [^=\n]+$", text, re.MULTILINE))
    for match in STATEMENT_START.finditer(text):
        start, end = match.end(), code.expression_end(match.end())
        top = code.top_level(start, end)
        assigns = re.match(r"[\w.?\[(]+ [-+|&]*=\s", top)
        if not assigns and not re.fullmatch(r"(try\?? )?[\w.?\[(]+(\(| \{)( \{)?", top):
            continue
        previous, following = text[:start].rstrip(), text[end:].lstrip()
        heads = code.heads(start) or [""]
        continues = previous.endswith(("=", ",", "if", "guard")) or following.startswith((",", "{", "."))
        if continues or not heads[0].endswith("{"):
            continue
        # Swift requires that each property and constant is initialized.
        if any(re.search(r"(?<!\.)\binit\b", head) for head in heads) or top.startswith("self."):
            continue
        if uninitialized & set(re.findall(r"\w+", text[start:end].split("=")[0])):
            continue
        # The only expression of a block may be its value.
        is_alone = previous.endswith(("{", ":", " in")) and re.match(r"\}|case |default:", following)
        if assigns or not is_alone or has_no_value(heads[0], following):
            yield Edit(start, end, "skip", "if mutantKeeps({id}) { ", " }")


def find_mutants(path: str, source: str) -> list[Mutant]:
    """The mutants of one file, in the order of their places."""
    code = Code(source)
    edits = {edit for find in (conditions, operands, extremes, statements) for edit in find(code)}
    seen: collections.Counter[Key] = collections.Counter()
    mutants = []
    for edit in sorted(edits):
        text = " ".join(source[edit.start : edit.end].split())[:MAX_TEXT_LENGTH].rstrip()
        key = Key(path, code.declaration(edit.start), edit.kind, text)
        seen[key] += 1
        if seen[key] > 1:
            key = key._replace(text=f"{text} #{seen[key]}")
        lines = range(source.count("\n", 0, edit.start) + 1, source.count("\n", 0, edit.end) + 2)
        mutants.append(Mutant(key, lines, edit))
    return mutants


def with_switches(source: str, mutants: dict[int, Mutant]) -> str:
    """The source with a switch for each of the numbered mutants. Each line keeps its number."""
    insertions = []
    for number, mutant in mutants.items():
        edit = mutant.edit
        removed = len("min(") if edit.kind == "min-max" else 0
        # At one position, wrappers close before others open. Outer ones open first and close last.
        depth = {"skip": 0, "min-max": 2}.get(edit.kind, 1)
        opening = edit.before.replace("{id}", str(number))
        insertions.append(((edit.start, 1, -edit.end, depth, number), removed, opening))
        insertions.append(((edit.end, 0, -edit.start, -depth, -number), 0, edit.after))
    for (position, *_), removed, text in sorted(insertions, reverse=True):
        source = source[:position] + text + source[position + removed :]
    return source
