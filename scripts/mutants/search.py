"""Finds out which mutants the tests notice.

Each case first runs without a mutant, which shows the mutants that would change a value in it. No other
mutant can make it fail. The cases then run with those mutants, cheap cases first. Most mutants fail one of
their first few cases, so a mutant that has passed many runs together with others, and the batch is halved
after a failure. A mutant counts as noticed only if a case fails with it alone.
"""

import collections
import re
import threading
import time
from collections.abc import Callable, Collection, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from failure import Failure
from programs import Case, Worker

# Each round runs the cases that take at most so many seconds, and that no earlier round has run.
ROUNDS = (0.004, 0.015, 0.06, 0.25, 1.0, float("inf"))
# A full batch has one mutant for each such part of the case's time, and at least MIN_FULL_BATCH.
SECONDS_PER_MUTANT = 0.002
MIN_FULL_BATCH = 24


class Baseline(NamedTuple):
    module: str
    seconds: float
    differing: frozenset[int]

    @property
    def limit(self) -> float:
        """The CPU seconds after which a run counts as hanging."""
        return 0.3 + 6 * self.seconds


class Search:
    def __init__(self, mutants: Collection[int], workers: Sequence[Worker], tests: re.Pattern[str]) -> None:
        # For each noticed mutant, what a case does with it.
        self.noticed: dict[int, str] = {}
        self.baselines: dict[str, Baseline] = {}
        self._mutants: frozenset[int] = frozenset(mutants)
        self._workers: Sequence[Worker] = workers
        self._tests: re.Pattern[str] = tests
        self._passes: collections.Counter[int] = collections.Counter()
        self._lock: threading.Lock = threading.Lock()
        self._is_stopped: bool = False

    def run(self, modules: Sequence[str], progress: Callable[[str], None]) -> None:
        """The modules run in this order, because a later one costs more for each mutant that it notices."""
        for module in modules:
            if len(self.noticed) == len(self._mutants):
                return
            self._visit(module, self._tests.search, self._record)
            done: set[str] = set()
            for seconds in ROUNDS:
                due = {
                    name
                    for name, baseline in self.baselines.items()
                    if baseline.module == module and baseline.seconds <= seconds and self._pending(baseline)
                } - done
                if due:
                    self._visit(module, due.__contains__, self._attack)
                    done |= due
                    score = f"{len(self.noticed)} of {len(self._mutants)} noticed"
                    progress(f"{module}: {score} after {len(done)} cases")

    def _visit(
        self, module: str, wants: Callable[[str], object], action: Callable[[Worker, str, Case], None]
    ) -> None:
        """All workers go through the cases, and each case is taken by the first that reaches it."""
        taken: set[str] = set()

        def work(worker: Worker) -> None:
            try:
                for case in worker.cases(module):
                    with self._lock:
                        is_free = case.name not in taken
                        taken.add(case.name)
                    if self._is_stopped:
                        return
                    if is_free and wants(case.name):
                        action(worker, module, case)
            except BaseException:
                self._is_stopped = True
                raise

        with ThreadPoolExecutor(len(self._workers)) as pool:
            try:
                for future in [pool.submit(work, worker) for worker in self._workers]:
                    future.result()
            except KeyboardInterrupt:
                self._is_stopped = True
                raise

    def _record(self, worker: Worker, module: str, case: Case) -> None:
        start = time.monotonic()
        outcome = case.warm_up()
        require_pass(worker, case, outcome.failure)
        # A case with threads may also wait.
        seconds = outcome.cpu_seconds if case.is_deterministic else time.monotonic() - start
        self.baselines[case.name] = Baseline(module, seconds, outcome.differing & self._mutants)

    def _pending(self, baseline: Baseline) -> list[int]:
        return sorted(number for number in baseline.differing if number not in self.noticed)

    def _attack(self, worker: Worker, module: str, case: Case) -> None:
        baseline = self.baselines[case.name]
        batches = self._batches(self._pending(baseline), baseline.seconds)
        if len(batches) > 3 and baseline.seconds < 0.1 and case.is_deterministic:
            require_pass(worker, case, case.warm_up().failure)
        culprits: dict[int, str] = {}
        for batch in batches:
            culprits |= find_culprits(case, batch, baseline.limit)
        if culprits:
            # Otherwise a case that cannot run in a fork would notice every mutant.
            require_pass(worker, case, case.run((), baseline.limit).failure)
        with self._lock:
            self._passes.update(number for batch in batches for number in batch)
            for number, failure in culprits.items():
                self.noticed.setdefault(number, f"{failure}: {case.name}")

    def _batches(self, mutants: list[int], seconds: float) -> list[list[int]]:
        full = max(MIN_FULL_BATCH, int(seconds / SECONDS_PER_MUTANT))
        by_size: dict[int, list[int]] = {}
        for number in mutants:
            size = min(full, 2 ** (1 + self._passes[number]).bit_length() // 2)
            by_size.setdefault(size, []).append(number)
        batches = []
        for size, members in by_size.items():
            # Mutants with nearby numbers are in the same function, and are the likeliest to hide each other.
            count = -(-len(members) // size)
            batches += [members[first::count] for first in range(count)]
        return batches


def require_pass(worker: Worker, case: Case, failure: str | None) -> None:
    if failure:
        raise Failure(f"without a mutant, this {failure}: {case.name}\n{worker.last_output()}")


def find_culprits(case: Case, batch: list[int], limit: float) -> dict[int, str]:
    """The mutants of the batch that make the case fail by themselves, each with the kind of failure."""
    if not batch:
        return {}
    outcome = case.run(batch, limit)
    if len(batch) == 1:
        is_certain = outcome.failure and (case.is_deterministic or case.run(batch, limit).failure)
        return {batch[0]: outcome.failure} if outcome.failure and is_certain else {}
    used = [number for number in batch if number in outcome.differing]
    # The run has ended before these, or another mutant has led it past them.
    unused = [number for number in batch if number not in outcome.differing]
    if not used:
        # Only a case with threads can take another path without a mutant.
        return {}
    if not outcome.failure:
        parts = [unused]
    elif len(used) == 1:
        parts = [used, unused]
    else:
        parts = [used[::2], used[1::2], unused]
    culprits: dict[int, str] = {}
    for part in parts:
        culprits |= find_culprits(case, part, limit)
    return culprits
