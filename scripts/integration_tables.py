#!/usr/bin/env python3
"""Writes the tables of docs/reference/integrations.md to standard output.

Keys, types and defaults come from the declarations of the sections, their meaning from the doc comments of
the properties, the title, description and example from examples/integrations/. In a doc comment,
"Default: ..." and "Required." fill the column of defaults, and "Nil: ..." is for readers of the code alone.
"""
import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent
PLAIN = {
    "string": "string", "tlsVersion": "string", "template": "template", "htmlTemplate": "HTML template",
    "secret": "secret", "secretTemplate": "secret, template", "templateURL": "secret URL, template",
    "secretURL": "secret URL", "url": "URL", "proxyURL": "URL", "lateURL": "URL", "hostPort": "`host:port`",
    "bool": "boolean", "int": "integer", "int64": "integer", "uint64": "integer", "duration": "duration",
    "goDuration": "duration", "textDuration": "duration", "anyMap": "map", "templateMap": "map of templates",
    "templateTree": "any value",
}
PLURAL = {
    "string": "strings", "template": "templates", "secret": "secrets", "list of secrets": "lists of secrets",
}
# Sections that several integrations use have one table for all of them.
SHARED = {
    "HTTPClientSettings": "http_config", "BasicAuthSettings": "basic_auth",
    "AuthorizationSettings": "authorization", "OAuth2Settings": "oauth2", "TLSClientSettings": "tls_config",
    "HeaderSettings": "http_headers",
}


def closing(text, start):
    """The place of the bracket that closes the one at `start`, strings aside."""
    depth, place = 0, start
    while place < len(text):
        if text[place] == '"':
            place = re.compile(r'"(?:\\.|[^"\\])*"').match(text, place).end()
            continue
        depth += {"(": 1, "[": 1, "{": 1, ")": -1, "]": -1, "}": -1}.get(text[place], 0)
        if depth == 0:
            return place
        place += 1
    sys.exit(f"no closing bracket: {text[start:start + 60]}")


def arguments(text, is_open=False):
    """The arguments of a call, without its brackets; with `is_open`, the first one of a longer text."""
    parts, start, place = [], 0, 0
    while place < len(text):
        if text[place] in "([{":
            place = closing(text, place)
        elif text[place] == '"':
            place = re.compile(r'"(?:\\.|[^"\\])*"').match(text, place).end() - 1
        elif is_open and text[place] in ",)":
            return [text[:place].strip()]
        elif text[place] == ",":
            parts.append(text[start:place])
            start = place + 1
        place += 1
    return [part.strip() for part in parts + [text[start:]] if part.strip()]


class Declarations:
    """Types with their properties, lists of fields and standard values, as the sources declare them."""

    def __init__(self):
        self.properties, self.initial, self.fields, self.kinds = {}, {}, {}, {}
        for folder in ["AMConfig", "AMNotify"]:
            for path in sorted((ROOT / "Sources" / folder).rglob("*.swift")):
                self.read(path.read_text())

    def read(self, text):
        """Reads a file: its types one by one, nested ones with the name of the outer one."""
        outer = r"^(?:package )?(?:struct|extension) ([\w.]+)[^\n]*\{\n(.*?)^\}"
        nested = r"^    (?:package )?struct (\w+)[^\n]*\{\n(.*?)^    \}"
        for match in re.finditer(outer, text, re.M | re.S):
            for inner in re.finditer(nested, match[2], re.M | re.S):
                self.read_type(f"{match[1]}.{inner[1]}", inner[2], " " * 8)
            self.read_type(match[1], match[2], " " * 4)

    def read_type(self, name, body, indent):
        kind = re.search(r'static let kind = "(\w+)"', body)
        if kind:
            self.kinds[kind[1]] = name
        comment = []
        for line in body.split("\n"):
            found = re.match(indent + r"(?:package )?var (\w+)(?:: ([^=]+?))?(?: = (.*))?$", line)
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
            self.fields[name, found[1]] = arguments(body[found.end():], is_open=True)[0]
        for found in re.finditer(r"static let (\w+): \[Field<.*>\] = (?=\[)", body):
            self.fields[name, found[1]] = body[found.end():closing(body, found.end()) + 1]

    def rows(self, name, expression=None):
        """The fields of a type: key, property with its owner, type."""
        expression = expression or self.fields.get((name, "section")) or self.fields[name, "mapping"]
        rows, place = [], 0
        for part in re.finditer(r"\[|([\w.]+)(?=[\s+.(]|$)[^+\[]*", expression):
            if part.start() < place:
                continue
            if part[0] == "[":
                place = closing(expression, part.start())
                for field in arguments(expression[part.start() + 1:place]):
                    call = field[field.index("(") + 1:closing(field, field.index("("))]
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

    def owner(self, name, path):
        """The type that declares a property, and its name there: it may belong to a part of the type."""
        if (name, path) not in self.properties and "." in path:
            part, path = path.split(".")
            name = self.initial.get((name, part), "").removesuffix("()")
        if not self.properties.get((name, path)):
            sys.exit(f"{name}.{path} has no doc comment")
        return name, path


def section(kind, owner, declarations):
    """The type whose table describes a field; none: it is a plain value."""
    found = re.search(r"([A-Z]\w*)\.(?:section\.type|table|type)\b", kind)
    if not found:
        return None
    nested = f"{owner}.{found[1]}"
    return nested if (nested, "section") in declarations.fields else found[1]


def shown_type(kind, inner, heading):
    """The type of a key as users know it."""
    kind = kind.strip().removesuffix(".ofSecrets").removesuffix(".hidingNumbers")
    kind = re.sub(r", named: .*", "", kind, flags=re.S)
    kind = re.sub(r"\(\s+", "(", kind)
    if wrapped := re.fullmatch(r"\.optional\((.*?)\)?", kind):
        return shown_type(wrapped[1], inner, heading)
    if wrapped := re.match(r"\.(list|map)\((.*?)\)?$", kind):
        of = shown_type(wrapped[2], inner, heading)
        return f"{wrapped[1]} of {PLURAL.get(of, of.replace('[object]', '[objects]'))}"
    if inner == "JiraText":
        return f"template or [object](#{heading})"
    if inner:
        return f"map of [objects](#{heading})" if kind.endswith(".table") else f"[object](#{heading})"
    if kind == "endpointParameters":
        return "map of strings"
    name = kind.removeprefix(".")
    return PLAIN.get(name) or sys.exit(f"unknown type {kind}")


def with_folders(text):
    """A link in a comment names a page of the manual without its folder."""
    guides = "|".join(re.escape(page.name) for page in (ROOT / "docs/guides").glob("*.md"))
    return re.sub(rf"\]\(({guides})", r"](../guides/\1", text)


def shown_default(value):
    """A standard value as it is written in a configuration."""
    if call := re.fullmatch(r'(?:BuiltIn\.call|JiraText)\((?:standard: )?"(.*)"\)', value):
        return f'`{{{{ template "{call[1]}" . }}}}`'
    if text := re.fullmatch(r'#?"(.*)"#?', value):
        return f"`{text[1]}`".replace('\\"', '"').replace("|", "\\|") if text[1] else ""
    if unit := re.fullmatch(r"\.(minutes|hours)\((\d+)\)", value):
        return f"`{unit[2]}{unit[1][0]}`"
    if value == "GoDuration.zero":
        return "`0s`"
    return f"`{value}`" if re.fullmatch(r"true|false|-?\d+", value) else ""


class Page:
    """The tables of the page, each under the key that it describes."""

    def __init__(self):
        self.declarations = Declarations()

    def table(self, name, heading):
        """Prints the table of a type, then those of the objects in it."""
        rows, inner = [], {}
        for key, owner, kind in self.declarations.rows(name):
            declared = self.declarations.owner(*owner)
            text = re.sub(r" ?Nil: [^.]*\.", "", self.declarations.properties[declared]).replace("|", "\\|")
            initial = self.declarations.initial
            default = shown_default(initial.get(owner) or initial.get(declared, ""))
            if given := re.search(r" ?Default: (.*)\.$", text):
                text, default = text[:given.start()], given[1]
            elif text.endswith(" Required."):
                text, default = text.removesuffix(" Required."), "required"
            type_name = section(kind, name, self.declarations)
            anchor = SHARED.get(type_name) or inner.get(type_name) or f"{heading}.{key}"
            if type_name and type_name not in SHARED:
                inner[type_name] = anchor
            shown = shown_type(kind, type_name, anchor.replace(".", ""))
            rows.append(f"| `{key}` | {shown} | {default} | {with_folders(text)} |")
        if heading not in SHARED.values() and "." not in heading:
            if not any(row.startswith("| `timeout` ") for row in rows):
                rows.append("| `timeout` | duration | `0s` | [See above](#timeouts). |")
        print(f"\n| `{heading}` | type | default | meaning |\n| --- | --- | --- | --- |")
        print("\n".join(rows))
        for type_name, anchor in inner.items():
            print(f"\n### {anchor}")
            self.table(type_name, anchor)

    @staticmethod
    def title(kind):
        """The first line of the example."""
        return (ROOT / f"examples/integrations/{kind}.yml").read_text().split("\n")[0][2:]

    def integration(self, kind):
        """Prints all about an integration."""
        example = (ROOT / f"examples/integrations/{kind}.yml").read_text().split("\n")
        comment = [line[2:] for line in example if line.startswith("#")]
        code = "\n".join(line for line in example if not line.startswith("#")).strip()
        description = with_folders("\n".join(comment[2:]))
        print(f"\n## {comment[0]}\n\n{description}\n\n```yaml\n{code}\n```")
        self.table(self.declarations.kinds[kind], f"{kind}_configs")


def main():
    page = Page()
    titles = [page.title(kind) for kind in sorted(page.declarations.kinds)]
    print("\n## All integrations\n")
    for title in titles:
        print(f"- [{title}](#{re.sub('[^a-z0-9 -]', '', title.lower()).replace(' ', '-')})")
    for kind in sorted(page.declarations.kinds):
        page.integration(kind)
    print("\n## HTTP client settings")
    for name, heading in SHARED.items():
        print(f"\n### {heading}")
        page.table(name, heading)


main()
