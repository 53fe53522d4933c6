"""Pieces of Markdown."""

import re
from collections.abc import Iterable

from declarations import ROOT


def table(head: list[str], rows: Iterable[list[str]]) -> str:
    def line(cells: list[str]) -> str:
        return "|" + "".join(" " + cell.replace("|", "\\|") + " |" if cell else " |" for cell in cells)

    return "\n".join([line(head), line(["---"] * len(head)), *map(line, rows)])


def codes(names: Iterable[str]) -> str:
    return ", ".join(f"`{name}`" for name in names)


def marked(names: Iterable[str], is_own: bool) -> str:
    """Settings, with the mark that flags have in `--help` if Alertmanager lacks them."""
    return codes(names) + (" (AMServer only)" if is_own else "")


def anchor(heading: str) -> str:
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")


def with_folders(text: str) -> str:
    """Makes links that name a page without its folder work on a page in docs/reference/."""
    guides = "|".join(re.escape(page.name) for page in (ROOT / "docs/guides").glob("*.md"))
    return re.sub(rf"\]\(({guides})", r"](../guides/\1", text)
