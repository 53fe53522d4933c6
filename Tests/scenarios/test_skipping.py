"""A scenario may be skipped only for what the machine lacks, or for an exact comparison on a tag."""

import os
import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from mesh_network import SeparateNetworks, Skip, lack_of, lose_packets, own_network
from scenarios.support.paths import CONFORMANCE, ROOT

pytestmark = [pytest.mark.ci, pytest.mark.part("counting")]

USES_OF_ALERTMANAGER = """
def test_mixed(alertmanager): pass
def test_exact(exact_comparison): pass
"""


def write_program(path: Path, commands: str) -> None:
    path.write_text(f"#!/bin/sh\n{commands}\n")
    path.chmod(0o755)


def partition() -> None:
    with SeparateNetworks(1) as networks:
        networks.cut(0)


@pytest.fixture
def programs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """A directory at the start of the PATH. No other test sees what the probes find with it."""
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    lack_of.cache_clear()
    yield tmp_path
    lack_of.cache_clear()


@pytest.mark.root
@pytest.mark.parametrize(
    "scene, arguments, message, outcome",
    [
        (own_network, "link set lo", "Operation not permitted", Skip),
        (partition, "type veth", "Unknown device type", Skip),
        (lose_packets, "clsact", "qdisc kind is unknown", Skip),
        (lose_packets, "bpf", "classifier not found", Skip),
        # The probe itself is wrong.
        (lose_packets, "bpf", "Illegal bytecode", RuntimeError),
        # The probes pass, and a command of the scene fails.
        (lose_packets, "bytecode 4,", "Operation not supported", RuntimeError),
        (partition, "master", "Operation not permitted", RuntimeError),
        (partition, "down", "Cannot find device", RuntimeError),
    ],
)
def test_only_a_probe_skips_a_scene(
    programs: Path, scene: Callable[[], None], arguments: str, message: str, outcome: type[Exception]
) -> None:
    for name in ("ip", "tc"):
        write_program(programs / name, f'case "$*" in *"{arguments}"*) echo {message} >&2; exit 2 ;; esac')
    # Only that thread enters the namespace.
    with ThreadPoolExecutor(1) as thread, pytest.raises(outcome, match=message):
        thread.submit(scene).result()


@pytest.mark.parametrize(
    "ref, is_known, exact", [("tag", False, "SKIPPED"), ("tag", True, "PASSED"), ("branch", False, "PASSED")]
)
def test_another_alertmanager_skips_only_the_exact_comparisons_of_a_tag(
    tmp_path: Path, ref: str, is_known: bool, exact: str
) -> None:
    [known] = re.findall("^known=(.*)", (CONFORMANCE / "original_version.sh").read_text(), re.MULTILINE)
    write_program(tmp_path / "original", f"echo alertmanager, version {known if is_known else '99.0.0'}")
    (tmp_path / "test_uses.py").write_text(USES_OF_ALERTMANAGER)
    environment = {
        "PATH": os.environ["PATH"],
        "PYTHONPATH": f"{ROOT}/Tests:{CONFORMANCE}",
        "ORIGINAL": str(tmp_path / "original"),
        "GITHUB_REF_TYPE": ref,
    }
    options = "--verbose", "--disable-plugin-autoload", "-p", "scenarios.support.fixtures"
    output = subprocess.check_output(
        [sys.executable, "-m", "pytest", *options], cwd=tmp_path, env=environment, text=True
    )
    assert re.findall(r"::test_(\w+) ([A-Z]+)", output) == [("mixed", "PASSED"), ("exact", exact)]
    assert ("Alertmanager has changed" in output) != is_known
