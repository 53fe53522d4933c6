"""Runs the standalone scripts of Tests/Conformance."""

import os
import signal
import subprocess
import sys
from contextlib import suppress

import pytest

from scenarios.support.paths import CONFORMANCE

# The exit status of a script that cannot run on this machine.
SKIPPED = 77


def run_script(name: str, *arguments: object) -> str:
    """Prints and returns the output of a script. The test fails unless it exits with status 0."""
    __tracebackhide__ = True
    command = [sys.executable, "-u", str(CONFORMANCE / name), *map(str, arguments)]
    lines = []
    # The script has its own process group, so that a timeout of the test also stops its servers.
    with subprocess.Popen(
        command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, process_group=0
    ) as script:
        try:
            for line in script.stdout or ():
                print(line, end="", flush=True)
                lines.append(line)
            script.wait()
        finally:
            with suppress(ProcessLookupError):
                os.killpg(script.pid, signal.SIGKILL)
    if script.returncode == SKIPPED:
        pytest.skip(lines[-1].strip() if lines else f"{name} cannot run here")
    if script.returncode != 0:
        pytest.fail(f"{name} exited with status {script.returncode}", pytrace=False)
    return "".join(lines)
