"""Installs third-party programs on first use, with the functions of Tests/Conformance/setup.sh."""

import fcntl
import os
import subprocess
from pathlib import Path

import pytest

from scenarios.support.paths import CONFORMANCE, ROOT


def setup(commands: str, *arguments: object) -> str:
    """Runs shell commands that may call these functions. Returns their output. One worker at a time does."""
    script = f'set -eu -o pipefail; source "$0"; {commands}'
    with open(__file__) as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        result = subprocess.run(
            ["bash", "-c", script, CONFORMANCE / "setup.sh", *map(str, arguments)],
            capture_output=True,
            text=True,
        )
    if result.returncode != 0:
        pytest.fail(f"cannot set up a tool: {commands} {arguments}\n{result.stderr}", pytrace=False)
    return result.stdout.strip()


def add_to_path(directory: Path) -> None:
    os.environ["PATH"] = f"{directory}:{os.environ['PATH']}"


def debian_packages(*names: str) -> None:
    setup('need_packages "$@"', *names)


def conda_programs(name: str, *packages: str) -> Path:
    """Installs packages of conda-forge into `.build-NAME`. Returns the directory of their programs."""
    prefix = ROOT / f".build-{name}"
    setup('use_conda_programs "$@"', prefix, *packages)
    return prefix / "bin"


def python_environment(name: str, requirements: Path) -> Path:
    """Creates the virtual environment `.build-NAME`. Returns the directory of its programs."""
    prefix = ROOT / f".build-{name}"
    setup('use_python_packages "$@"', prefix, requirements)
    return prefix / "bin"


def original_programs() -> Path:
    """Fetches Alertmanager, its amtool and Prometheus from Debian. Returns their directory."""
    setup("fetch_original")
    return ROOT / ".build-original/usr/bin"
