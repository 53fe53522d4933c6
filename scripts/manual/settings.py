"""The settings outside the integrations.

The table of `global` is generated. The others explain more than the sources do, so they are written by hand,
and must have exactly the settings that the sources declare.
"""

import re
import sys
from collections.abc import Iterator

from declarations import ROOT, Declarations, arguments, closing, own_fields
from integrations import Row, Tables, shown_default, shown_type, with_variants_joined
from markup import marked, table

# The type that declares the settings, the page, and the heading above their table.
WRITTEN = [
    ("RouteSettings", "reference/configuration.md", "## Routes"),
    ("RotationSettings", "reference/on-call-rules.md", "## Schedules"),
    ("HeartbeatSettings", "reference/on-call-rules.md", "## Heartbeats"),
    ("InboundWebhookSettings", "reference/inbound.md", "## Settings"),
    ("SilencePolicy", "reference/security.md", "### The silence policy"),
    ("TracingSettings", "reference/tracing.md", "# Tracing"),
]
# The rows of "Settings of AMServer", by the type that declares them. Integrations have theirs by key.
PLACES = {
    "DocumentSettings": "top level",
    "RouteSettings": "route",
    "ReceiverSettings": "receiver",
    "SharedKeys": "every integration",
}


def global_keys() -> Iterator[tuple[str, str, str]]:
    """The settings of `global` that the integrations declare: name, type and default."""
    for path in sorted((ROOT / "Sources/AMNotify").rglob("*.swift")):
        text = path.read_text()
        for found in re.finditer(r"= GlobalKey(?=\()", text):
            name, kind, *default = arguments(text[found.end() + 1 : closing(text, found.end())])
            value = re.sub(r"^default: (?:WebURL\(\s*known: (.*)\))?", r"\1", "".join(default))
            yield name.strip('"'), kind, value


def own_global_keys() -> set[str]:
    """The settings of `global` that Alertmanager lacks."""
    texts = [path.read_text() for path in (ROOT / "Sources/AMNotify").rglob("*.swift")]
    return {
        key
        for text in texts
        for name, key in re.findall(r'let (\w+) = GlobalKey\(\s*"(\w+)"', text)
        if name in own_fields(text)
    }


def global_rows(tables: Tables) -> Iterator[Row]:
    own = own_global_keys()
    for name, kind, value in global_keys():
        yield Row([name], shown_type(kind, tables.section(kind, "")), shown_default(value), "", name in own)


def global_table(tables: Tables) -> str:
    """Each setting of `global`. Exits if the table of no integration names it as a default."""
    used = {
        name
        for declared in tables.declarations.kinds.values()
        for row in tables.rows(declared)
        for name in re.findall(r"^`global\.(\w+)`", row.default)
    }
    rows = with_variants_joined(list(global_rows(tables)))
    for row in rows:
        if row.names[0] not in used:
            sys.exit(f"no setting has the default global.{row.names[0]}")
    cells = [
        [marked(row.names, row.is_own), row.type.replace("](#", "](integrations.md#"), row.default]
        for row in rows
    ]
    return table(["setting", "type", "default"], cells)


def cells(page: str, heading: str) -> list[list[str]]:
    """The rows of the first table below a heading."""
    text = ("\n" + (ROOT / "docs" / page).read_text()).partition(f"\n{heading}\n")[2]
    rows = text.partition("\n| --- ")[2].partition("\n\n")[0].splitlines()[1:]
    return [[cell.strip() for cell in row.split("|")[1:]] for row in rows]


def named(cell: str) -> set[str]:
    return set(re.findall(r"`(\w+)`", cell))


def own_settings(declarations: Declarations) -> set[tuple[str, str]]:
    """The settings that Alertmanager lacks, each after its place."""
    own = {("`global`", key) for key in own_global_keys()}
    placed = set()
    for kind, name in declarations.kinds.items():
        if declarations.is_own_kind(name):
            own.add(("receiver", f"{kind}_configs"))
            continue
        for key, member, _ in declarations.rows(name):
            if declared := declarations.marked_own(key, member):
                own.add((f"`{kind}_configs`", key))
                placed |= declared
    return own | {(PLACES.get(name, name), key) for name, key in declarations.own - placed}


def differences(page: str, heading: str, declared: set[str], found: set[str]) -> Iterator[str]:
    for words, names in [("lacks", declared - found), ("has the unknown", found - declared)]:
        if names:
            yield f'docs/{page}: the table below "{heading}" {words} {", ".join(sorted(names))}'


def faults(declarations: Declarations) -> Iterator[str]:
    """How the tables that are written by hand differ from the sources."""
    for name, page, heading in WRITTEN:
        declared = {f"`{row[0]}`" for row in declarations.rows(name)}
        found = {f"`{key}`" for row in cells(page, heading) for key in named(row[0])}
        yield from differences(page, heading, declared, found)
    page, heading = "reference/configuration.md", "## Settings of AMServer"
    own = own_settings(declarations)
    variants = {(place, key + "_file") for place, key in own}
    declared = {f"`{key}` ({place})" for place, key in own - variants}
    found = {f"`{key}` ({row[0]})" for row in cells(page, heading) for key in named(row[1])}
    yield from differences(page, heading, declared, found)
