"""Writes the parts of the manual between `<!-- generated: NAME … -->` and `<!-- end -->`, the schema, and the
web interface's list of integrations that do not ring.

    manual [--check] [FOLDER]

FOLDER has amserver and amtool. Without it, the parts that need them stay as they are. With --check
nothing is written, and the exit status is 1 if a page is out of date. It is also 1 if a table that is
written by hand lacks a setting, or has an unknown one.
"""

import re
import sys
from pathlib import Path

import flags
import metrics
import settings
from declarations import ROOT
from integrations import Tables, quiet_kinds
from own_names import own_names
from routes import routes
from schema import schema

BLOCK = re.compile(r"^(<!-- generated: (\S+) [^\n]*-->\n).*?^<!-- end -->$", re.MULTILINE | re.DOTALL)


def pages(tables: Tables, programs: Path | None) -> dict[Path, str]:
    """The files with generated parts, as they should be."""
    parts = {
        "integrations": tables.integrations(),
        "http-client": tables.http_client(),
        "global": settings.global_table(tables),
        "own-metrics": metrics.own(),
        "inherited-metrics": metrics.inherited(),
        "routes": routes(),
    }
    result = {
        ROOT / "api/alertmanager.schema.json": schema(tables),
        ROOT / "Sources/CWebUI/ui/js/model/quiet-kinds.js": quiet_kinds(tables.declarations),
    }
    if programs:
        parts["flags"] = flags.tables(programs / "amserver")
        parts["own-names"] = own_names(programs / "amserver")
        result[ROOT / "docs/man/amtool.1"] = flags.output(programs / "amtool", "--help-man")

    def filled(block: re.Match[str]) -> str:
        return f"{block[1]}\n{parts.pop(block[2])}\n\n<!-- end -->" if block[2] in parts else block[0]

    for page in sorted(ROOT.glob("docs/reference/*.md")):
        result[page] = BLOCK.sub(filled, page.read_text())
    if parts:
        sys.exit(f"No page has a place for: {', '.join(parts)}")
    return result


def main(arguments: list[str]) -> int:
    folders = [Path(argument) for argument in arguments if argument != "--check"]
    if len(folders) > 1 or not all(folder.is_dir() for folder in folders):
        sys.exit(__doc__)
    tables = Tables()
    wanted = pages(tables, next(iter(folders), None))
    stale = {page: text for page, text in wanted.items() if page.read_text() != text}
    for page, text in stale.items():
        if "--check" in arguments:
            print(f"{page.relative_to(ROOT)} is out of date: run make docs")
        else:
            page.write_text(text)
    faults = list(settings.faults(tables.declarations))
    for fault in faults:
        print(fault)
    return 1 if faults or (stale and "--check" in arguments) else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
