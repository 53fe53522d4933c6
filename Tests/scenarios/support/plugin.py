"""Selects and schedules tests by their markers, which pytest.ini describes."""

import fcntl
import os
import re
from collections.abc import Generator
from pathlib import Path

import pytest

from scenarios.support.paths import ROOT

pytest_plugins = ["scenarios.support.fixtures", "scenarios.support.options"]

SCHEDULES = {"ci", "weekly", "on_request"}
# A test that uses one of these fixtures gets the marker of the same name.
REQUIREMENTS = ["alertmanager", "prometheus", "conda", "browser"]


def parts_of(item: pytest.Item) -> set[str]:
    return {name for mark in item.iter_markers("part") for name in mark.args}


def add_implied_markers(item: pytest.Item) -> None:
    fixtures = getattr(item, "fixturenames", ())
    for name in REQUIREMENTS:
        if name in fixtures:
            item.add_marker(name)
    if item.path.is_relative_to(ROOT / "Tests/UI"):
        item.add_marker("ci")
    item.extra_keyword_matches.update(parts_of(item))
    # Tests that share a module's fixture go to the same worker, so that it is set up once.
    definitions = item._fixtureinfo.name2fixturedefs.values() if fixtures else ()
    if any(definition[-1].scope == "module" for definition in definitions):
        item.add_marker(pytest.mark.xdist_group(item.path.stem))


def matches(item: pytest.Item, pattern: str) -> bool:
    return bool(re.search(pattern, f"{item.path.stem}::{item.getmodpath()}" if item.cls else item.name))


def is_selected(item: pytest.Item, config: pytest.Config) -> bool:
    parts, only = config.getoption("parts"), config.getoption("only")
    if parts and parts_of(item).isdisjoint(parts):
        return False
    if not parts_of(item).isdisjoint(config.getoption("without")):
        return False
    # A plain `make conform` has neither a selection nor the debug build.
    is_plain = parts == [] and not (only or config.getoption("keyword") or config.getoption("markexpr"))
    if is_plain and (item.get_closest_marker("on_request") or item.get_closest_marker("debug_build")):
        return False
    if config.getoption("quick") and not item.get_closest_marker("ci"):
        return False
    return not only or any(matches(item, pattern) for pattern in only.split(","))


# First, because -m, -k and xdist read the markers.
@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    for item in items:
        add_implied_markers(item)
        if len(SCHEDULES & {mark.name for mark in item.iter_markers()}) != 1:
            raise pytest.UsageError(f"{item.nodeid} needs exactly one of the markers {sorted(SCHEDULES)}")
    known = {name for item in items for name in parts_of(item)}
    if unknown := sorted(set(config.getoption("parts") or ()) - known):
        raise pytest.UsageError(f"there is no part {unknown[0]}; the parts are {', '.join(sorted(known))}")
    config.hook.pytest_deselected(items=[item for item in items if not is_selected(item, config)])
    selected = [item for item in items if is_selected(item, config)]
    for pattern in filter(None, (config.getoption("only") or "").split(",")):
        if not any(matches(item, pattern) for item in selected):
            raise pytest.UsageError(f"--only: no test matches {pattern}")
    items[:] = sorted(selected, key=lambda item: item.get_closest_marker("exclusive") is not None)


def pytest_runtest_setup(item: pytest.Item) -> None:
    if item.get_closest_marker("root") and os.geteuid() != 0:
        pytest.skip("needs root")


# First, so that the wait for the lock does not count towards the test's time limit.
@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, object, object]:
    """An exclusive test waits until the other workers are idle, and they wait for it."""
    if not hasattr(item.config, "workerinput"):
        return (yield)
    run_directory = Path(item.config.getoption("basetemp")).parent
    with open(run_directory / "exclusive.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX if item.get_closest_marker("exclusive") else fcntl.LOCK_SH)
        return (yield)


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    for report in terminalreporter.getreports("passed"):
        if "prints_results" in report.keywords:
            for _, output in report.get_sections("Captured stdout call"):
                terminalreporter.section(report.head_line, sep="-")
                terminalreporter.line(output)
