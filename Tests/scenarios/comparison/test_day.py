"""An operator's day: one real Prometheus pair feeds two AMServers and two Alertmanagers, on loopback.

    day.py AMSERVER ALERTMANAGER                          four fast days side by side, judged together
    day.py AMSERVER ALERTMANAGER --speed 1 --nodes 3      the same with default timers, on three nodes
    day.py AMSERVER ALERTMANAGER --calm 35                longer days, in which each grace runs out
    day.py --judge FOLDER...                              judges kept days again, as one

`prometheus` must be on the PATH. The script serves the metric that the rules watch, so it knows when each
incident was firing, and scores each program against that. The control is a second Alertmanager whose operator
acts up to 150 seconds later, which gives its flushes another phase. The column "grace" is AMServer with
--alerts.resolve-grace. Prometheus loses its volume once a day: in the joint restart if the seed is even,
and in its lone restart otherwise.

Exit code 1: an AMServer exceeds both Alertmanagers in a figure by more than chance, or misses a stricter
target (`worse_figures`). Exit code 2: the days could not be run.

All times are seconds of the day, that is, real seconds times --speed. No flag scales the pauses between
retries, the 15 minutes in which Prometheus repeats an end, or the 135 seconds that AMServer gives senders
after a start. So confirm with --speed 1 what a fast day says about resolved messages and failing receivers.
"""

from __future__ import annotations

import argparse
import os
import random
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor, as_completed
from functools import partial
from pathlib import Path
from typing import Any

from scenarios.comparison.day.installation import Installation
from scenarios.comparison.day.processes import Clock, Process, World, free_address, restart
from scenarios.comparison.day.record import Day
from scenarios.comparison.day.report import report
from scenarios.comparison.day.script import (
    ALL_RULES,
    OPERATIONS,
    PROMETHEUS_RESTARTS,
    RESOLVE_GRACE,
    draw_incidents,
    draw_operations,
    draw_silences,
)
from scenarios.comparison.day.surroundings import prometheus, serve, write_rules


def run_together(jobs: list[Callable[[], Any]], clocks: list[Clock]) -> list[Any]:
    """If one job fails, the clocks stop, which ends the others."""
    with ThreadPoolExecutor(len(jobs)) as pool:
        try:
            futures = [pool.submit(job) for job in jobs]
            for future in as_completed(futures):
                future.result()
            return [future.result() for future in futures]
        finally:
            for clock in clocks:
                clock.is_over.set()


def operate_senders(senders: list[Process], world: World) -> None:
    for operation in world.day.operations:
        if operation.name in PROMETHEUS_RESTARTS:
            world.clock.sleep_until(operation.at)
            if operation.empties_prometheus:
                for sender in senders:
                    write_rules(sender, world.clock, ALL_RULES)
            restart(senders, world.clock, OPERATIONS[operation.name], is_emptied=operation.empties_prometheus)


def watch_machine(day: Day, clock: Clock) -> None:
    """Returns when the day is over."""
    while (begin := clock.now()) < day.length:
        clock.sleep(clock.speed)
        day.loads.append(os.getloadavg()[0])
        day.longest_stall = max(day.longest_stall, clock.now() - begin - clock.speed)


def play(options: argparse.Namespace, seed: int, clock: Clock, folder: Path) -> Day:
    dice, length = random.Random(seed), (options.minutes + options.calm) * 60
    without_volume = "prometheus" if seed % 2 else "joint"
    day = Day(
        length,
        draw_incidents(dice, length),
        draw_operations(dice, options.operations, options.nodes, options.minutes * 60, without_volume),
    )
    silences = draw_silences(dice, day.incidents, length)
    folder.mkdir(parents=True)
    world = World(day, clock, folder, free_address())
    installations = [
        Installation(world, "ours", options.amserver, options.nodes),
        Installation(world, "grace", options.amserver, options.nodes, RESOLVE_GRACE),
        Installation(world, "original", options.alertmanager, options.nodes),
        Installation(world, "control", options.alertmanager, options.nodes),
    ]
    if options.also:
        installations.append(Installation(world, "also", options.also, options.nodes))
    senders = [prometheus(world, replica, installations) for replica in "ab"]
    jobs = [partial(watch_machine, day, clock), partial(operate_senders, senders, world)]
    for one in installations:
        jobs += [one.operate, *(partial(one.silence, silence) for silence in silences)]
    try:
        serve(world)
        for process in world.processes:
            process.start()
            process.wait_until_ready()
        time.sleep(12)  # Gossip settles, and Prometheus finds its targets.
        clock.zero = time.monotonic()
        run_together(jobs, [clock])
        for process in world.processes:
            process.check()
    finally:
        for process in world.processes:
            process.stop(signal.SIGKILL)
    day.save(folder)
    return day


def parse_options() -> argparse.Namespace:
    def path(text: str) -> Path:
        return Path(text).absolute()

    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("amserver", nargs="?", type=path)
    add("alertmanager", nargs="?", type=path)
    add("--nodes", type=int, choices=(1, 3), default=1)
    add("--seed", type=int, default=1, help="the first seed")
    add("--count", type=int, default=4, help="the number of days, which run side by side")
    add("--minutes", type=float, default=35, help="the length of a day, on its own clock")
    add("--calm", type=float, default=0, metavar="MINUTES", help="extend each day, without operations")
    add("--speed", type=float, default=4, help="divides all timers; up to 10 on an idle machine")
    add(
        "--operations",
        nargs="*",
        choices=OPERATIONS,
        default=list(OPERATIONS),
        metavar="NAME",
        help=f"what the operator does, in random order; by default each of: {', '.join(OPERATIONS)}",
    )
    add("--also", type=path, metavar="PROGRAM", help="also run this program, such as an earlier release")
    add("--keep", type=path, metavar="FOLDER", help="keep the logs and the record of each day in FOLDER/SEED")
    add("--judge", nargs="+", type=path, metavar="FOLDER", help="only judge kept days")
    add("--verbose", action="store_true", help="list each fault")
    options = parser.parse_args()
    if not options.judge and not options.alertmanager:
        parser.error("both programs are needed")
    if options.minutes < 20 or options.count < 1 or options.speed < 1:
        parser.error("--minutes must be at least 20, and --count and --speed at least 1")
    if options.calm < 0:
        parser.error("--calm must not be negative")
    return options


def play_all(options: argparse.Namespace) -> list[Day]:
    # The programs have their own sessions, so only the cleanup of `play` ends them.
    for ending in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(ending, lambda *_: sys.exit(2))
    clocks = {seed: Clock(options.speed) for seed in range(options.seed, options.seed + options.count)}
    with tempfile.TemporaryDirectory(prefix="day-") as scratch:
        folder = options.keep or Path(scratch)
        jobs = [partial(play, options, seed, clock, folder / str(seed)) for seed, clock in clocks.items()]
        return run_together(jobs, list(clocks.values()))


def main() -> int:
    options = parse_options()
    try:
        days = [Day.load(folder) for folder in options.judge] if options.judge else play_all(options)
    except (OSError, RuntimeError, subprocess.TimeoutExpired) as error:
        print(f"NOT RUN: {error}")
        return 2
    return report(days, options.verbose)


if __name__ == "__main__":
    sys.exit(main())
