"""Fails if a link into the manual leads nowhere: on a page, or in another file."""

import re
import sys
from collections import Counter
from collections.abc import Iterator
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

PAGES = ["*.md", "docs/**/*.md", "examples/**/*.md", "Tests/**/*.md"]
# The folders whose files may name a page by its path.
NAMING = ["api", "examples", "monitoring", "packaging", "scripts", "Sources", "Tests"]


def prose(page: Path) -> str:
    return re.sub(r"^ *```.*?^ *```$", "", page.read_text(), flags=re.MULTILINE | re.DOTALL)


@cache
def anchors(page: Path) -> set[str]:
    """The anchors that GitHub gives the headings of a page."""
    headings = re.findall(r"^#+ (.*)$", prose(page), re.MULTILINE)
    counts = Counter(re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings)
    return set(counts) | {f"{name}-{number}" for name, count in counts.items() for number in range(1, count)}


def exists(link: str, origin: Path) -> bool:
    path, _, anchor = link.partition("#")
    folder = origin if origin.is_dir() else origin.parent
    target = (folder / path).resolve() if path else origin
    return target.exists() and (not anchor or target.suffix != ".md" or anchor in anchors(target))


def broken_links() -> Iterator[str]:
    for page in sorted(page for pattern in PAGES for page in ROOT.glob(pattern)):
        text = re.sub(r"`[^`\n]*`", "", prose(page))
        for link in re.findall(r'(?:\]\(|src=")(?![a-z]+:)([^)" ]+)', text):
            if not exists(link, page):
                yield f"{page.relative_to(ROOT)}: {link}"
    for file in sorted(file for folder in NAMING for file in (ROOT / folder).rglob("*") if file.is_file()):
        # Python's compiled copy of a file outlasts the file.
        if file.suffix == ".pyc":
            continue
        for link in re.findall(rb"(?<![\w/])docs/[\w/-]+\.md(?:#[\w-]+)?", file.read_bytes()):
            if not exists(link.decode(), ROOT):
                yield f"{file.relative_to(ROOT)}: {link.decode()}"


if __name__ == "__main__":
    broken = list(broken_links())
    sys.exit("\n".join(["These links lead nowhere:", *broken]) if broken else 0)
