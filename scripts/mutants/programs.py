"""Runs single test cases and simulations with chosen mutants."""

import collections
import contextlib
import mmap
import os
import signal
import socket
import subprocess
from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from failure import Failure

TEST_PROGRAM = ".build-debug/debug/AMServerPackageTests.xctest"
AMSIM = ".build-debug/debug/amsim"
# Those of scripts/test.sh.
SIMULATIONS = ("1 2", "2 2", "1 on-call", "2 on-call", "3 on-call", "4 on-call")
# A fork would lack the threads that an earlier test has left for reuse, so these tests run only in forks.
THREADED_MODULES = ("AMStoreTests",)
# A mutant may allocate without end. The journal's tests open many files.
LIMITS = ["prlimit", f"--data={4 << 30}", "--core=0", f"--nofile={os.sysconf('SC_OPEN_MAX')}:"]
NO_LIMIT = 3600.0


class Outcome(NamedTuple):
    # "fails", "crashes" or "hangs", or None if the test passed.
    failure: str | None
    cpu_seconds: float
    # The mutants that changed a value, or would have if they were active.
    differing: frozenset[int]


@dataclass(frozen=True)
class Case:
    """One case of a test, or one simulation. It can be run until the iterator that yielded it continues."""

    name: str
    # Takes the active mutants and a limit in CPU seconds.
    run: Callable[[Collection[int], float], Outcome]
    # Runs without mutants, in the way that makes later runs the cheapest.
    warm_up: Callable[[], Outcome]
    is_deterministic: bool = True


def failure_of(status: int) -> str | None:
    code = os.waitstatus_to_exitcode(status)
    if -code in (signal.SIGPROF, signal.SIGALRM, signal.SIGXCPU, signal.SIGKILL):
        return "hangs"
    return None if code == 0 else "fails" if code > 0 else "crashes"


class Worker:
    """Runs one program at a time, with a file of switches and a temporary directory of its own."""

    def __init__(self, package: Path, directory: Path, switch_count: int, runs_long_tests: bool) -> None:
        self._package: Path = package
        self._log: Path = directory / "log"
        self._log.touch()
        with open(directory / "switches", "w+b") as file:
            file.truncate(2 * switch_count + 2)
            self._switches: mmap.mmap = mmap.mmap(file.fileno(), 0)
        self._environment: dict[str, str] = os.environ | {
            "AM_LONG_TESTS": str(int(runs_long_tests)),
            "MUTANT_SWITCHES": str(directory / "switches"),
            "SWIFT_BACKTRACE": "enable=no",
            # The cases of a test are known by their order.
            "SWIFT_DETERMINISTIC_HASHING": "1",
            "TMPDIR": str(directory),
        }

    def cases(self, module: str) -> Iterator[Case]:
        """The cases of a test module, or the simulations for "amsim"."""
        return self._simulations() if module == "amsim" else self._tests(module)

    def last_output(self) -> str:
        """What the latest run has written to standard error."""
        return self._log.read_text(errors="replace").strip()[-3000:]

    def _measure(self, active: Collection[int], run: Callable[[], tuple[int, float]]) -> Outcome:
        os.truncate(self._log, 0)
        self._switches[:] = bytes(len(self._switches))
        for number in active:
            self._switches[2 * number] = 1
        status, seconds = run()
        flags = self._switches[1::2]
        # Only the active ones matter if there are any, and there are far fewer of them.
        differing = frozenset(number for number in active or range(len(flags)) if flags[number])
        return Outcome(failure_of(status), seconds, differing)

    def _simulations(self) -> Iterator[Case]:
        for arguments in SIMULATIONS:

            def run(active: Collection[int], limit: float, arguments: str = arguments) -> Outcome:
                command = [*LIMITS, f"--cpu={int(limit) + 1}", AMSIM, *arguments.split()]
                return self._measure(active, lambda: self._execute(command))

            yield Case(f"amsim {arguments}", run, warm_up=lambda: run((), NO_LIMIT))

    def _execute(self, command: list[str]) -> tuple[int, float]:
        with self._log.open("ab") as log:
            process = subprocess.Popen(
                command, cwd=self._package, env=self._environment, stdout=log, stderr=log
            )
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
        return status, usage.ru_utime + usage.ru_stime

    @contextlib.contextmanager
    def _test_program(self, module: str) -> Iterator[tuple[subprocess.Popen[bytes], socket.socket]]:
        ours, theirs = socket.socketpair()
        options = [
            "--testing-library",
            "swift-testing",
            "--no-parallel",
            "--quiet",
            "--filter",
            f"^{module}[.]",
        ]
        with theirs, self._log.open("ab") as log:
            process = subprocess.Popen(
                [*LIMITS, TEST_PROGRAM, *options],
                cwd=self._package,
                env=self._environment | {"MUTANT_DRIVER": str(theirs.fileno())},
                pass_fds=[theirs.fileno()],
                stdout=subprocess.DEVNULL,
                stderr=log,
            )
        try:
            with ours:
                yield process, ours
        finally:
            process.kill()
            process.wait()

    def _tests(self, module: str) -> Iterator[Case]:
        """Speaks the protocol of ForkTrait.swift.in."""
        is_threaded = module in THREADED_MODULES
        with self._test_program(module) as (process, connection), connection.makefile("r") as lines:

            def request(command: str) -> tuple[int, float]:
                connection.sendall(f"{command}\n".encode())
                words = lines.readline().split()
                # If the case failed in the program itself, that has ended.
                return (int(words[0]), int(words[1]) / 1e6) if words else (1 << 8, 0.0)

            def run(active: Collection[int], limit: float) -> Outcome:
                return self._measure(active, lambda: request(f"fork {int(limit * 1000)}"))

            def warm_up() -> Outcome:
                return run((), NO_LIMIT) if is_threaded else self._measure((), lambda: request("here"))

            seen: collections.Counter[str] = collections.Counter()
            while name := lines.readline().rstrip("\n"):
                seen[name] += 1
                yield Case(
                    name if seen[name] == 1 else f"{name} #{seen[name]}", run, warm_up, not is_threaded
                )
                connection.sendall(b"next\n")
            if process.wait():
                raise Failure(f"{module} ended with status {process.returncode}:\n{self.last_output()}")
