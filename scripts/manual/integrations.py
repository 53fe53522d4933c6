"""The tables of the integrations.

Settings, types and defaults come from the declarations of the sections, and their meaning from the doc
comments of the properties. Title, description and example come from examples/integrations/. In a doc comment,
"Default: ..." and "Required." fill the column of defaults, "Nil stands for ..." is for readers of the code
alone, and a link names a page of the manual without its directory.
"""

import re
import sys
from dataclasses import dataclass

from declarations import ROOT, Declarations
from markup import anchor, marked, table, with_folders

PLAIN = {
    "string": "string",
    "tlsVersion": "string",
    "template": "template",
    "htmlTemplate": "HTML template",
    "secret": "secret",
    "secretTemplate": "secret, template",
    "templateURL": "secret URL, template",
    "secretURL": "secret URL",
    "url": "URL",
    "proxyURL": "URL",
    "lateURL": "URL",
    "hostPort": "`host:port`",
    "bool": "boolean",
    "int": "integer",
    "int64": "integer",
    "uint64": "integer",
    "duration": "duration",
    "goDuration": "duration",
    "textDuration": "duration",
    "anyMap": "map",
    "templateMap": "map of templates",
    "templateTree": "any value",
}
PLURAL = {
    "string": "strings",
    "template": "templates",
    "secret": "secrets",
    "list of secrets": "lists of secrets",
}
# Sections that several integrations use have one table for all of them.
SHARED = {
    "HTTPClientSettings": "http_config",
    "BasicAuthSettings": "basic_auth",
    "AuthorizationSettings": "authorization",
    "OAuth2Settings": "oauth2",
    "TLSClientSettings": "tls_config",
    "HeaderSettings": "http_headers",
}
# What the table of the common settings says about them. An integration has a row only if it differs.
COMMON = {
    "send_resolved": "Whether to send a notification when alerts are resolved.",
    "http_config": "How the HTTP client connects and authenticates.",
    "timeout": "The time limit of one attempt. 0: what remains of `group_interval`.",
}


@dataclass
class Row:
    names: list[str]
    type: str
    default: str
    meaning: str
    is_own: bool = False


def shown_type(kind: str, section: str | None) -> str:
    """The type of a setting as users know it."""
    kind = kind.strip().removesuffix(".ofSecrets").removesuffix(".hidingNumbers")
    kind = re.sub(r"\(\s+", "(", re.sub(r", named: .*", "", kind, flags=re.S))
    if wrapped := re.fullmatch(r"\.optional\((.*?)\)?", kind):
        return shown_type(wrapped[1], section)
    if wrapped := re.match(r"\.(list|map)\((.*?)\)?$", kind):
        element = shown_type(wrapped[2], section)
        return "list" if element == "object" else f"{wrapped[1]} of {PLURAL.get(element, element)}"
    if section == "JiraText":
        return "template or object"
    if section in SHARED:
        return f"{'map of ' if kind.endswith('.table') else ''}[{SHARED[section]}](#{SHARED[section]})"
    if section:
        return "object"
    if kind == "endpointParameters":
        return "map of strings"
    return PLAIN.get(kind.removeprefix(".")) or sys.exit(f"unknown type {kind}")


def shown_default(value: str) -> str:
    """An initial value as it is written in a configuration."""
    call = re.fullmatch(r'(?:BuiltIn\.call|JiraText)\((?:standard: )?"(.*)"\)', value)
    if call := call or re.fullmatch(r'#?"\{\{ template \\?"([\w.]+)\\?" \. ?\}\}"#?', value):
        return f"*`{call[1]}`*"
    if text := re.fullmatch(r'#?"(.*)"#?', value):
        return f"`{text[1]}`".replace('\\"', '"') if text[1] else ""
    if unit := re.fullmatch(r"\.(minutes|hours)\((\d+)\)", value):
        return f"`{unit[2]}{unit[1][0]}`"
    if value == "GoDuration.zero":
        return "`0s`"
    return f"`{value}`" if re.fullmatch(r"true|false|-?\d+", value) else ""


def with_variants_joined(rows: list[Row]) -> list[Row]:
    """One row for `NAME`, `NAME_file` and `NAME_ref`, and one for all settings without an effect."""
    joined: dict[str, Row] = {}
    for row in rows:
        name = row.names[0]
        if base := joined.get(re.sub(r"_(file|ref)$", "", name)):
            base.names.append(name)
            if required := re.search(rf" Required, unless `{name}` is set\.", base.meaning):
                base.meaning, base.default = base.meaning.replace(required[0], ""), "required"
            if timing := re.search(r"It (is read (?!at each attempt).*)", row.meaning):
                base.meaning += f" The file {timing[1]}"
        elif row.meaning == "Has no effect.":
            joined.setdefault(row.meaning, Row([], "", "", "No effect.")).names.append(name)
        else:
            joined[name] = row
    return list(joined.values())


def quiet_kinds(declarations: Declarations) -> str:
    """The module that tells the web interface which integrations do not ring."""
    names = "".join(
        f'  "{kind}",\n'
        for kind, name in sorted(declarations.kinds.items())
        if "static let rings = false" in declarations.bodies[name]
    )
    return (
        "// Generated by make docs, from `rings` of each integration's section.\n\n"
        "/** The kinds of integrations that are read and do not ring. */\n"
        f"export const QUIET_KINDS = [\n{names}];\n"
    )


class Tables:
    def __init__(self) -> None:
        self.declarations = Declarations()

    def section(self, kind: str, owner: str) -> str | None:
        """The type that declares the inner settings of a setting, if it has any."""
        found = re.search(r"([A-Z]\w*)\.(?:section\.type|table|type)\b", kind)
        if not found:
            return None
        nested = f"{owner}.{found[1]}"
        return nested if (nested, "section") in self.declarations.fields else found[1]

    def rows(self, name: str, prefix: str = "", is_own: bool = False) -> list[Row]:
        """The settings of a type, each followed by its inner ones."""
        rows: list[Row] = []
        for setting, owner, kind in self.declarations.rows(name):
            declared = self.declarations.owner(*owner)
            text = re.sub(r" ?Nil stands for [^.]*\.", "", self.declarations.properties[declared])
            initial = self.declarations.initial
            default = shown_default(initial.get(owner) or initial.get(declared, ""))
            if given := re.search(r" ?Default: (.*)\.$", text):
                text, default = (
                    text[: given.start()],
                    re.sub(r"`(\w+)` of `global`", r"`global.\1`", given[1]),
                )
            elif text.endswith(" Required."):
                text, default = text.removesuffix(" Required."), "required"
            section = self.section(kind, name)
            row = Row([prefix + setting], shown_type(kind, section), default, with_folders(text))
            row.is_own = is_own or bool(self.declarations.marked_own(setting, owner))
            rows.append(row)
            if section and section not in SHARED:
                inner = self.rows(section, row.names[0] + ("[]." if row.type == "list" else "."), row.is_own)
                rows += self.unless_repeated(inner, rows)
        return rows

    @staticmethod
    def unless_repeated(inner: list[Row], earlier: list[Row]) -> list[Row]:
        """One row in place of inner settings that earlier rows explain already."""
        known = {(row.names[0].rpartition(".")[2], row.meaning) for row in earlier}
        if all((row.names[0].rpartition(".")[2], row.meaning) in known for row in inner):
            return [Row([name for row in inner for name in row.names], "", "", "As above.")]
        return inner

    @staticmethod
    def table(heading: str, rows: list[Row], is_own: bool = False) -> str:
        cells = [
            [marked(row.names, row.is_own and not is_own), row.type, row.default, row.meaning]
            for row in with_variants_joined(rows)
        ]
        return table([marked([heading], is_own), "type", "default", "meaning"], cells)

    def integrations(self) -> str:
        """A list of all integrations, and a section for each."""
        links, sections, unresolved = [], [], []
        for kind, name in sorted(self.declarations.kinds.items()):
            lines = (ROOT / f"examples/integrations/{kind}.yml").read_text().splitlines()
            title, _, *description = [line[2:] for line in lines if line.startswith("#")]
            example = "\n".join(line for line in lines if not line.startswith("#")).strip()
            own = []
            for row in self.rows(name):
                if row.names == ["send_resolved"] and row.default == "`false`":
                    unresolved.append(title)
                is_usual = row.names != ["send_resolved"] or row.default in ("`true`", "`false`")
                if COMMON.get(row.names[0]) != row.meaning or not is_usual:
                    own.append(row)
            links.append(f"[{title}](#{anchor(title)})")
            sections += [f"## {title}", with_folders("\n".join(description)), f"```yaml\n{example}\n```"]
            sections.append(self.table(f"{kind}_configs", own, self.declarations.is_own_kind(name)))
        resolved = f"`send_resolved` is `false` by default for: {', '.join(unresolved)}."
        return "\n\n".join([",\n".join(links) + ".", resolved, *sections])

    def http_client(self) -> str:
        parts = [
            f"### {heading}\n\n{self.table(heading, self.rows(name))}" for name, heading in SHARED.items()
        ]
        return "\n\n".join(parts)
