"""Counts the tests in JUnit files, and writes such files for steps that have none of their own.

junit.py count PATH                   prints "N passed, N failed" for a file, or for all below a directory
junit.py record FILE TITLE STATUS     writes one test, which has passed if the exit status is 0
junit.py confirm PATH TITLE STATUS    records a failure if PATH has no test, or does not explain the status
"""

import sys
from dataclasses import dataclass, field
from pathlib import Path
from xml.etree import ElementTree


@dataclass
class Results:
    passed: int = 0
    skipped: int = 0
    failed: list[str] = field(default_factory=list)


def read(path: Path) -> Results:
    results = Results()
    for file in [path] if path.is_file() else sorted(path.rglob("*.xml")):
        try:
            cases = ElementTree.parse(file).iter("testcase")
        except ElementTree.ParseError as error:
            # A test program that crashes leaves an empty file.
            results.failed.append(f"{file} cannot be read: {error}")
            continue
        for case in cases:
            outcomes = {child.tag for child in case}
            if outcomes & {"failure", "error"}:
                results.failed.append(f"{case.get('classname', '')} {case.get('name', '')}".strip())
            elif "skipped" in outcomes:
                results.skipped += 1
            else:
                results.passed += 1
    return results


def count(path: Path) -> int:
    results = read(path)
    print()
    for name in results.failed:
        print("failed:", name)
    if results.skipped:
        print(results.skipped, "skipped")
    print(f"{results.passed} passed, {len(results.failed)} failed")
    return 0 if results.passed and not results.failed else 1


def record(file: Path, title: str, status: int) -> None:
    suite = ElementTree.Element("testsuite", name=title)
    case = ElementTree.SubElement(suite, "testcase", name=title)
    if status != 0:
        ElementTree.SubElement(case, "failure", message=f"exit status {status}")
    file.parent.mkdir(parents=True, exist_ok=True)
    ElementTree.ElementTree(suite).write(file, encoding="utf-8")


def confirm(path: Path, title: str, status: int) -> None:
    results = read(path)
    if results.failed or (status == 0 and results.passed + results.skipped > 0):
        return
    problem = f"exited with status {status}" if status else "ran no test"
    record(path.with_name(f"{path.stem}-exit.xml"), f"{title}: {problem}", status or 1)


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["count", path]:
            sys.exit(count(Path(path)))
        case ["record", path, title, status]:
            record(Path(path), title, int(status))
        case ["confirm", path, title, status]:
            confirm(Path(path), title, int(status))
        case _:
            sys.exit(__doc__)
