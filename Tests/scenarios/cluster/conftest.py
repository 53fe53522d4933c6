"""Runs the scenes for clusters, most of which are in Tests/Conformance/mesh_*.py."""

import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field

import pytest

from mesh_network import Skip
from mesh_nodes import ALERTMANAGER, AMSERVER


@dataclass
class Run:
    """The argument of a scene. The scene continues after a failed check."""

    mix: str
    # The path for each letter of the mix.
    programs: dict[str, str]
    failures: list[str] = field(default_factory=list)

    def check(self, holds: object, text: str, detail: str = "") -> None:
        if not holds:
            self.failures.append(f"{text}: {detail}" if detail else text)
        print(f"ok: {text}" if holds else f"FAILED: {self.failures[-1]}", file=sys.stderr)

    def note(self, text: str) -> None:
        print(text)


@pytest.fixture
def run_scene(request, amserver):
    """`run_scene(scene, mix)` returns the failed checks. Only a mix with Alertmanager fetches it."""

    def run_in_thread(scene, mix):
        run = Run(mix, {AMSERVER: amserver})
        if ALERTMANAGER in mix:
            run.programs[ALERTMANAGER] = request.getfixturevalue("alertmanager")
        try:
            executor.submit(scene, run).result()
        except Skip as reason:
            if not run.failures:
                pytest.skip(str(reason))
        return run.failures

    # A scene may move its thread to another network namespace. After a timeout, the executor waits until
    # the scene has stopped its nodes.
    with ThreadPoolExecutor(1) as executor:
        yield run_in_thread
