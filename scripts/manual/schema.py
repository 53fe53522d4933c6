"""The JSON Schema of the configuration, from the declarations of its sections.

It has keys and types, and leaves the rules between keys to `check-config`. As in the server, every value
may be null, and every scalar may stand for a string.
"""

import json
import re
import sys
from collections.abc import Iterator

from declarations import Member, arguments, closing
from integrations import PLAIN, SHARED, Tables
from settings import global_keys

Schema = dict[str, object]
# The key, its property, and the Swift expression of its type.
Field = tuple[str, Member, str]

# `${` begins a variable of --config.expand-env.
VARIABLE = r"|\$\{"
PROMETHEUS_DURATION = "^(0|" + "".join(f"([0-9]+{unit})?" for unit in [*"ywdhms", "ms"]) + ")$" + VARIABLE
GO_DURATION = r"^[-+]?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$" + VARIABLE
# The only number that is a duration without a unit is zero.
WITH_UNIT: Schema = {"type": ["string", "integer", "null"], "minimum": 0, "maximum": 0, "minLength": 1}

SCALARS: dict[str, Schema] = {
    "string": {"type": ["string", "number", "boolean", "null"]},
    # The server reads YAML 1.1, in which `yes` is true. Editors read YAML 1.2, in which it is a text.
    "boolean": {
        "type": ["boolean", "string", "null"],
        "pattern": "^([yYnN]|[yY]es|YES|[nN]o|NO|[oO]n|ON|[oO]ff|OFF)$",
    },
    "integer": {"type": ["integer", "null"]},
    "number": {"type": ["number", "null"]},
    "duration": WITH_UNIT | {"pattern": PROMETHEUS_DURATION},
    "textDuration": WITH_UNIT | {"pattern": GO_DURATION},
    # Go reads a number as nanoseconds.
    "goDuration": {"type": ["string", "number", "null"], "pattern": GO_DURATION},
}
# Types with a decoder of their own, and local names, by what they read.
ALIASES = {
    "matchers": ".list(.string)",
    "ranges": ".list(.string)",
    "labels": ".list(.string)",
    "regexps": ".map(.string)",
    "labelSet": ".map(.string)",
    "endpointParameters": ".map(.string)",
    "anyMap": ".map(.templateTree)",
    "templateMap": ".map(.templateTree)",
    "HeaderSettings.table": ".map(HeaderSettings.type)",
    "float64": "number",
    "count": "integer",
    "location": "string",
    "localTime": "string",
    "pattern": "string",
    "conditionType": "string",
    "clientTypes": "string",
    "clockRange": "ClockRange.type",
    "lazy": "RouteSettings.type",
    "receiver": "ReceiverSettings.type",
    "interval.type": "NamedIntervalSettings.type",
    "muteInterval.type": "NamedIntervalSettings.type",
}


def reference(name: str) -> Schema:
    return {"$ref": f"#/definitions/{name}"}


class Sections:
    """Collects the definitions of the sections that a type uses."""

    def __init__(self, tables: Tables) -> None:
        self.tables, self.declarations = tables, tables.declarations
        self.definitions = dict(SCALARS)

    def of_type(self, kind: str, owner: str) -> Schema:
        head, bracket, _ = kind.partition("(")
        word = head.removeprefix(".").removesuffix(".ofSecrets").removesuffix(".hidingNumbers")
        if word in ALIASES:
            return self.of_type(ALIASES[word], owner)
        if bracket and word in ("optional", "deferred", "list", "nullableList", "map"):
            inner = self.of_type(arguments(kind[len(head) + 1 :], is_open=True)[0], owner)
            if word == "map":
                return {"type": ["object", "null"], "additionalProperties": inner}
            return inner if word in ("optional", "deferred") else {"type": ["array", "null"], "items": inner}
        if word == "templateTree":
            return {}
        if word in PLAIN or word in SCALARS:
            plain = word if word in SCALARS else PLAIN[word]
            return reference(plain if plain in SCALARS else "string")
        name = word.partition(".")[0]
        name = f"{owner}.{name}" if f"{owner}.{name}" in self.declarations.bodies else name
        if name not in self.declarations.bodies:
            sys.exit(f"{owner}: add the type {kind} to ALIASES in {__file__}")
        if name not in self.definitions:
            # A route contains routes.
            self.definitions[name] = {}
            self.definitions[name] = self.of_section(name)
        return {"anyOf": [reference("string"), reference(name)]} if name == "JiraText" else reference(name)

    def of_section(self, name: str) -> Schema:
        is_documented = name in SHARED or name in self.declarations.kinds.values()
        meanings = {row.names[0]: row.meaning for row in self.tables.rows(name)} if is_documented else {}
        properties: dict[str, Schema] = {}
        for key, (owner, _), kind in self.fields(name):
            meaning = re.sub(r"\[([^]]*)\]\([^)]*\)", r"\1", meanings.get(key, ""))
            properties.setdefault(
                key, self.of_type(kind, owner) | ({"description": meaning} if meaning else {})
            )
        return {"type": ["object", "null"], "additionalProperties": False, "properties": properties}

    def fields(self, name: str) -> Iterator[Field]:
        is_listed = self.declarations.fields.get((name, "section"), "fields") != "fields"
        yield from self.declarations.rows(name) if is_listed else self.literal_fields(name)
        if name in self.declarations.kinds.values():
            is_alertmanagers = "isTimeoutOwn: Bool { false }" in self.declarations.bodies[name]
            yield "timeout", (name, ""), ".goDuration" if is_alertmanagers else ".textDuration"
            yield from (field for field in self.literal_fields("SharedKeys") if field[0] != "timeout")
        elif name == "GlobalSettings":
            yield from ((key, (name, ""), kind) for key, kind, _ in global_keys())
        elif name == "ReceiverSettings":
            for kind, section in sorted(self.declarations.kinds.items()):
                yield f"{kind}_configs", (name, ""), f".list({section}.type)"
        elif name == "DocumentSettings":
            # Only the files of --config.dir have it.
            yield "routes", (name, ""), ".list(RouteSettings.type)"

    def literal_fields(self, name: str) -> Iterator[Field]:
        """The fields of a type that builds its section in a function."""
        body = self.declarations.bodies[name]
        for found in re.finditer(r'\bField(?=\(\s*")', body):
            key, path, kind = arguments(body[found.end() + 1 : closing(body, found.end())])[:3]
            yield key.strip('"'), (name, path), kind


def laid_out(value: object, indent: str = "", has_settings: bool = False) -> str:
    """JSON with one line for each setting."""
    if not isinstance(value, dict):
        return json.dumps(value, ensure_ascii=False)
    inner = indent + "  "
    lines = [
        f'{inner}"{key}": '
        + (json.dumps(member) if has_settings else laid_out(member, inner, key == "properties"))
        for key, member in value.items()
    ]
    return "{\n" + ",\n".join(lines) + f"\n{indent}}}"


def schema(tables: Tables) -> str:
    sections = Sections(tables)
    document = {
        "$schema": "http://json-schema.org/draft-07/schema#",
        "$comment": "Generated by make docs.",
        "title": "The configuration of AMServer",
        **sections.of_section("DocumentSettings"),
        "definitions": dict(sorted(sections.definitions.items())),
    }
    return laid_out(document) + "\n"
