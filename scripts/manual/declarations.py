"""Reads the declarations of the integrations' settings from the Swift sources."""

import re
import sys
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
STRING = re.compile(r'"(?:\\.|[^"\\])*"')

# A type and one of its properties.
Member = tuple[str, str]


def string_end(text: str, start: int) -> int:
    literal = STRING.match(text, start) or sys.exit(f"no closing quote: {text[start : start + 60]}")
    return literal.end()


def closing(text: str, start: int) -> int:
    """The index of the bracket that closes the one at `start`, strings aside."""
    depth, place = 0, start
    while place < len(text):
        if text[place] == '"':
            place = string_end(text, place)
            continue
        depth += {"(": 1, "[": 1, "{": 1, ")": -1, "]": -1, "}": -1}.get(text[place], 0)
        if depth == 0:
            return place
        place += 1
    sys.exit(f"no closing bracket: {text[start : start + 60]}")


def arguments(text: str, is_open: bool = False) -> list[str]:
    """The arguments of a call, without its brackets; with `is_open`, the first one of a longer text."""
    parts: list[str] = []
    start, place = 0, 0
    while place < len(text):
        if text[place] in "([{":
            place = closing(text, place)
        elif text[place] == '"':
            place = string_end(text, place) - 1
        elif is_open and text[place] in ",)":
            return [text[:place].strip()]
        elif text[place] == ",":
            parts.append(text[start:place])
            start = place + 1
        place += 1
    return [part.strip() for part in parts + [text[start:]] if part.strip()]


def own_fields(text: str) -> Iterator[str]:
    """The key, or the name of the `GlobalKey`, of each `Field` with `.own()`, also by name or in a list."""
    starts = [found.start() for found in re.finditer(r"\[\s*Field\(", text)]
    lists = [range(start, closing(text, start)) for start in starts]
    marked = [span for span in lists if re.match(r"\]\.map \{\s*\$0\.own\(\)", text[span.stop :])]
    for found in re.finditer(r'(?:let (\w+) = )?\bField(\()\s*"?(\w+)', text):
        if (
            re.match(r"\)\s*\.own\(\)", text[closing(text, found.start(2)) :])
            or (found[1] and f" {found[1]}.own()" in text)
            or any(found.start() in span for span in marked)
        ):
            yield found[3]


class Declarations:
    """Types with their properties, lists of fields and standard values, as the sources declare them."""

    def __init__(self) -> None:
        self.properties: dict[Member, str] = {}
        self.initial: dict[Member, str] = {}
        self.fields: dict[Member, str] = {}
        self.kinds: dict[str, str] = {}
        self.protocols: dict[str, list[str]] = {}
        # The types with their keys that Alertmanager lacks.
        self.own: set[tuple[str, str]] = set()
        # The text of each type, with that of its extensions.
        self.bodies: dict[str, str] = {}
        for folder in ["AMConfig", "AMNotify"]:
            for path in sorted((ROOT / "Sources" / folder).rglob("*.swift")):
                self.read(path.read_text())

    def read(self, text: str) -> None:
        """Reads a file: its types one by one, nested ones with the name of the outer one."""
        outer = r"^(?:package |private )?(?:struct|extension) ([\w.]+)[^\n]*\{\n(.*?)^\}"
        nested = r"^    (?:package )?struct (\w+)[^\n]*\{\n(.*?)^    \}"
        for match in re.finditer(outer, text, re.M | re.S):
            head = match[0].partition("{")[0]
            self.protocols.setdefault(match[1], []).extend(re.findall(r"[:,] (\w+)", head))
            for inner in re.finditer(nested, match[2], re.M | re.S):
                self.read_type(f"{match[1]}.{inner[1]}", inner[2], " " * 8)
            self.read_type(match[1], match[2], " " * 4)

    def read_type(self, name: str, body: str, indent: str) -> None:
        self.bodies[name] = self.bodies.get(name, "") + body
        self.own |= {(name, key) for key in own_fields(body)}
        kind = re.search(r'static let kind = "(\w+)"', body)
        if kind:
            self.kinds[kind[1]] = name
        comment = []
        for line in body.split("\n"):
            found = re.match(indent + r"(?:@\w+ )?(?:package )?var (\w+)(?:: ([^=]+?))?(?: = (.*))?$", line)
            if line.startswith(indent + "/// "):
                comment.append(line.strip()[4:])
            elif found:
                self.properties[name, found[1]] = " ".join(comment)
                self.initial.setdefault((name, found[1]), found[3] or "nil")
                comment = []
            else:
                comment = []
        for found in re.finditer(r"(?:section|settings)\.([\w.]+) = (.+)$", body, re.M):
            if "static var standard" in body:
                constant = re.search(rf"static let {re.escape(found[2])} = (.+)$", body, re.M)
                self.initial[name, found[1]] = constant[1] if constant else found[2]
        standard = re.search(r"static let standard = \w+\((.*)\)", body)
        for argument in arguments(standard[1]) if standard else []:
            label, value = argument.split(": ")
            self.initial[name, label] = value
        for found in re.finditer(r"static let (\w+)[^\n]* = Section[^(]*\((.*?)fields:\s*", body, re.S):
            self.fields[name, found[1]] = arguments(body[found.end() :], is_open=True)[0]
        for found in re.finditer(r"static let (\w+): \[Field<.*>\] = (?=\[)", body):
            self.fields[name, found[1]] = body[found.end() : closing(body, found.end()) + 1]

    def rows(self, name: str, expression: str = "") -> list[tuple[str, Member, str]]:
        """The fields of a type: key, property with its owner, type."""
        expression = expression or self.fields.get((name, "section")) or self.fields[name, "mapping"]
        rows: list[tuple[str, Member, str]] = []
        place = 0
        for part in re.finditer(r"\[|([\w.]+)(?=[\s+.(]|$)[^+\[]*", expression):
            if part.start() < place:
                continue
            if part[0] == "[":
                place = closing(expression, part.start())
                for field in arguments(expression[part.start() + 1 : place]):
                    call = field[field.index("(") + 1 : closing(field, field.index("("))]
                    key, path, kind = arguments(call)[:3]
                    rows.append((key.strip('"'), (name, path.removeprefix("\\.")), kind))
                continue
            place = part.end()
            words = part[1].removesuffix(".map").split(".")
            owner = words[0] if len(words) > 1 else name
            into = re.search(r"in: \\\w*\.(\w+)", part[0])
            listed = self.fields.get((owner, words[-1]))
            if not listed:
                sys.exit(f"{name}: unknown fields {part[0]}")
            prefix = f"{into[1]}." if into else ""
            for key, (found, path), kind in self.rows(owner, listed):
                rows.append((key, (name, prefix + path) if prefix else (found, path), kind))
        return rows

    def marked_own(self, key: str, member: Member) -> set[tuple[str, str]]:
        """The entries of `own` for a field, which either its section or the type of its property declares."""
        return self.own & {(member[0], key), (self.owner(*member)[0], key)}

    def is_own_kind(self, name: str) -> bool:
        """Whether Alertmanager lacks an integration: its type, or a protocol of it, sets `isOwn`."""
        types = [name, *self.protocols.get(name, [])]
        return any(re.search(r"static \w+ isOwn\b.*\btrue", self.bodies.get(one, "")) for one in types)

    def owner(self, name: str, path: str) -> Member:
        """The type that declares a property, and its name there: it may belong to a part of the type."""
        if (name, path) not in self.properties and "." in path:
            part, path = path.split(".")
            name = self.initial.get((name, part), "").removesuffix("()")
        if not self.properties.get((name, path)):
            sys.exit(f"{name}.{path} has no doc comment")
        return name, path
