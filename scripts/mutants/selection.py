"""Chooses mutants by path, by line, or by the lines that a diff touches."""

import re
import subprocess
from pathlib import Path

from failure import Failure
from places import Mutant

MODULES = ("Sources/AMCore", "Sources/AMModel", "Sources/AMStore")
# The code that decides a notification or keeps data. It is selected if no path is given.
SCOPE = {
    "Sources/AMCore": "*.swift AlertState Alerts Cluster Decision Flushes Grouping Handover Heartbeats "
    "Inbound Inhibition ManualPages Matching Muting NotificationLog OnCall Overload Routing Sending Sharing "
    "Silences",
    "Sources/AMModel": "OnCall Routing",
    "Sources/AMStore": "SQLiteJournal* JournalScan* Directory Earlier Records Rows Writer",
}

# The selected lines of each file, or None for the whole file.
Selection = dict[str, set[int] | None]


def is_mutable(path: str) -> bool:
    """Invariants only check the other code, so a fault in them changes no behavior."""
    name = Path(path).name
    is_check = "/Invariants/" in path or name == "Precondition.swift"
    return (
        path.startswith(tuple(f"{module}/" for module in MODULES))
        and name.endswith(".swift")
        and not is_check
    )


def files_below(root: Path, place: Path) -> list[str]:
    files = sorted(place.rglob("*.swift")) if place.is_dir() else [place] if place.exists() else []
    return [path for file in files if is_mutable(path := str(file.relative_to(root)))]


def default_scope(root: Path) -> Selection:
    return {
        path: None
        for module, patterns in SCOPE.items()
        for pattern in patterns.split()
        for place in sorted((root / module).glob(pattern))
        for path in files_below(root, place)
    }


def named(root: Path, arguments: list[str]) -> Selection:
    """Each argument is a directory, a file, FILE:LINE or FILE:FIRST-LAST."""
    selection: Selection = {}
    for argument in arguments:
        name, first, last = argument, None, None
        if match := re.fullmatch(r"(.*):(\d+)(?:-(\d+))?", argument):
            name, first, last = match[1], int(match[2]), int(match[3] or match[2])
        place = (root / name).resolve()
        paths = files_below(root, place) if place.is_relative_to(root) else []
        if not paths:
            raise Failure(f"{name} has no Swift file of {', '.join(MODULES)}")
        for path in paths:
            lines = selection.setdefault(path, set())
            if first is None or last is None:
                selection[path] = None
            elif lines is not None:
                lines.update(range(first, last + 1))
    return selection


def git(root: Path, *arguments: str) -> str:
    done = subprocess.run(["git", *arguments], cwd=root, capture_output=True, text=True)
    if done.returncode:
        raise Failure(f"git {arguments[0]}: {done.stderr.strip()}")
    return done.stdout


def changed(root: Path, revision: str) -> Selection:
    """The lines of the working tree that differ from the revision, and all untracked files."""
    options = ["--unified=0", "--no-color", "--no-ext-diff", "--no-prefix"]
    touched: dict[str, set[int]] = {}
    lines: set[int] = set()
    for line in git(root, "diff", *options, revision, "--", *MODULES).splitlines():
        if line.startswith("+++ "):
            lines = touched.setdefault(line[4:].rstrip("\t"), set())
        elif hunk := re.match(r"@@ \S+ \+(\d+)(?:,(\d+))? @@", line):
            # If lines were only removed, take those on both sides.
            lines.update(range(int(hunk[1]), int(hunk[1]) + (int(hunk[2] or 1) or 2)))
    new = git(root, "ls-files", "-z", "--others", "--exclude-standard", "--", *MODULES).split("\0")
    selection: Selection = {**touched, **dict.fromkeys(new)}
    return {path: lines for path, lines in selection.items() if is_mutable(path)}


def includes(selection: Selection, mutant: Mutant) -> bool:
    lines = selection.get(mutant.key.path, set())
    return lines is None or not lines.isdisjoint(mutant.lines)


def area(path: str) -> str:
    """The directory of a file below Sources, such as AMCore/Decision."""
    return "/".join(Path(path).parent.parts[1:3])
