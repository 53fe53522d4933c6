"""The settings outside the integrations.

The table of `global` is generated. The others explain more than the sources do, so they are written by hand,
and must have exactly the settings that the sources declare.
"""

import re
import sys
from collections.abc import Iterator

from declarations import ROOT, Declarations, arguments, closing
from integrations import Row, Tables, shown_default, shown_type, with_variants_joined
from markup import codes, table

# The type that declares the settings, the page, and the heading above their table.
WRITTEN = [
    ("RouteSettings", "reference/configuration.md", "## Routes"),
    ("RotationSettings", "reference/on-call-rules.md", "## Schedules"),
    ("HeartbeatSettings", "reference/on-call-rules.md", "## Heartbeats"),
    ("InboundWebhookSettings", "guides/inbound-webhooks.md", "## Settings"),
    ("SilencePolicy", "reference/security.md", "### The silence policy"),
    ("TracingSettings", "reference/tracing.md", "# Tracing"),
]


def global_keys() -> Iterator[tuple[str, str, str]]:
    """The settings of `global` that the integrations declare: name, type and default."""
    for path in sorted((ROOT / "Sources/AMNotify").rglob("*.swift")):
        text = path.read_text()
        for found in re.finditer(r"= GlobalKey(?=\()", text):
            name, kind, *default = arguments(text[found.end() + 1 : closing(text, found.end())])
            value = re.sub(r"^default: (?:WebURL\(\s*known: (.*)\))?", r"\1", "".join(default))
            yield name.strip('"'), kind, value


def global_rows(tables: Tables) -> Iterator[Row]:
    for name, kind, value in global_keys():
        yield Row([name], shown_type(kind, tables.section(kind, "")), shown_default(value), "")


def global_table(tables: Tables) -> str:
    """Each setting of `global`, with the setting of an integration whose default it is."""
    users = {
        name: f"`{row.names[0]}` of `{kind}_configs`"
        for kind, declared in tables.declarations.kinds.items()
        for row in tables.rows(declared)
        for name in re.findall(r"^`global\.(\w+)`", row.default)
    }
    cells = [
        [
            codes(row.names),
            row.type.replace("](#", "](integrations.md#"),
            row.default,
            users.get(row.names[0]) or sys.exit(f"no setting has the default global.{row.names[0]}"),
        ]
        for row in with_variants_joined(list(global_rows(tables)))
    ]
    return table(["setting", "type", "default", "is the default of"], cells)


def listed(page: str, heading: str) -> set[str]:
    """The settings in the first column of the first table below a heading."""
    text = ("\n" + (ROOT / "docs" / page).read_text()).partition(f"\n{heading}\n")[2]
    rows = text.partition("\n| --- ")[2].partition("\n\n")[0].splitlines()[1:]
    return {name for row in rows for name in re.findall(r"`(\w+)`", row.split("|")[1])}


def faults(declarations: Declarations) -> Iterator[str]:
    """How the tables that are written by hand differ from the sources."""
    for name, page, heading in WRITTEN:
        declared, found = {row[0] for row in declarations.rows(name)}, listed(page, heading)
        for words, names in [("lacks", declared - found), ("has the unknown", found - declared)]:
            if names:
                yield f'docs/{page}: the table below "{heading}" {words} {codes(sorted(names))}'
