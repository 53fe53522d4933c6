"""Copies files into the manual: the block of code after `<!-- include PATH -->` becomes the file at PATH.

    include_examples.py [--check]

With --check it changes nothing, and fails if a page is out of date.
"""

import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
BLOCK = re.compile(r"^(<!-- include (\S+) -->\n```\w*\n).*?^```$", re.MULTILINE | re.DOTALL)


def main(only_checks: bool) -> int:
    status = 0
    for page in sorted(ROOT.glob("docs/**/*.md")):
        old = page.read_text()
        new = BLOCK.sub(lambda block: block[1] + (ROOT / block[2]).read_text() + "```", old)
        if re.search(r"^ +<!-- include ", old, re.MULTILINE):
            print(f"{page.relative_to(ROOT)} has an indented include, which would stay empty")
            status = 1
        if new != old and only_checks:
            print(f"{page.relative_to(ROOT)} differs from the files that it includes: run make docs")
            status = 1
        elif new != old:
            page.write_text(new)
    return status


if __name__ == "__main__":
    if sys.argv[1:] not in ([], ["--check"]):
        sys.exit(__doc__)
    sys.exit(main(only_checks=len(sys.argv) > 1))
