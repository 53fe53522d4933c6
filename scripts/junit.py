"""Counts the tests in JUnit files, and writes such files for steps that have none of their own.

junit.py count PATH                   prints "N passed, N failed" for a file, or for all below a directory
junit.py skipped PATH                 lists the skipped tests, with their reasons
junit.py skip FILE TITLE REASON       writes one skipped test
junit.py record FILE TITLE STATUS     writes one test, which has passed if the exit status is 0
junit.py confirm PATH TITLE STATUS    records a failure if PATH has no test, or does not explain the status
"""

import sys
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path
from xml.etree import ElementTree


@dataclass
class Results:
    passed: int = 0
    skipped: list[str] = field(default_factory=list)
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
            name = f"{case.get('classname', '')} {case.get('name', '')}".strip()
            if outcomes & {"failure", "error"}:
                results.failed.append(name)
            elif (skipped := case.find("skipped")) is not None:
                results.skipped.append(f"{name}: {skipped.get('message') or skipped.text}")
            else:
                results.passed += 1
    return results


def count(path: Path) -> int:
    results = read(path)
    print()
    for name, times in Counter(results.failed).items():
        print("failed:", name if times == 1 else f"{name} ({times} times)")
    if results.skipped:
        print(len(results.skipped), "skipped")
    print(f"{results.passed} passed, {len(results.failed)} failed")
    return 0 if results.passed and not results.failed else 1


def record(file: Path, title: str, status: int, skip_reason: str | None = None) -> None:
    suite = ElementTree.Element("testsuite", name=title)
    case = ElementTree.SubElement(suite, "testcase", name=title)
    if status != 0:
        ElementTree.SubElement(case, "failure", message=f"exit status {status}")
    if skip_reason is not None:
        ElementTree.SubElement(case, "skipped", message=skip_reason)
    file.parent.mkdir(parents=True, exist_ok=True)
    ElementTree.ElementTree(suite).write(file, encoding="utf-8")


def confirm(path: Path, title: str, status: int) -> None:
    results = read(path)
    if results.failed or (status == 0 and results.passed + len(results.skipped) > 0):
        return
    problem = f"exited with status {status}" if status else "ran no test"
    record(path.with_name(f"{path.stem}-exit.xml"), f"{title}: {problem}", status or 1)


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["count", path]:
            sys.exit(count(Path(path)))
        case ["skipped", path]:
            for line in read(Path(path)).skipped:
                print("skipped:", line)
        case ["skip", path, title, reason]:
            record(Path(path), title, 0, reason)
        case ["record", path, title, status]:
            record(Path(path), title, int(status))
        case ["confirm", path, title, status]:
            confirm(Path(path), title, int(status))
        case _:
            sys.exit(__doc__)
