"""Plays days side by side, and records them."""

from __future__ import annotations

import os
import random
import signal
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor, as_completed
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

from scenarios.comparison.day.installation import Installation
from scenarios.comparison.day.processes import Clock, Process, World, free_address, restart
from scenarios.comparison.day.record import Day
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


@dataclass
class Options:
    """The programs, and the command-line options of the same names."""

    amserver: Path
    alertmanager: Path
    also: Path | None
    nodes: int
    minutes: float
    calm: float
    speed: float
    operations: list[str]

    def __post_init__(self) -> None:
        if self.minutes < 20 or self.speed < 1 or self.calm < 0:
            raise ValueError("--minutes must be at least 20, --speed at least 1, and --calm at least 0")
        if not set(self.operations) <= set(OPERATIONS):
            raise ValueError(f"--operations takes these names: {', '.join(OPERATIONS)}")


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


def play(options: Options, seed: int, clock: Clock, folder: Path) -> Day:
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
        Installation(world, "ours", options.amserver, options.nodes, RESOLVE_GRACE),
        Installation(world, "no-grace", options.amserver, options.nodes, 0),
        Installation(world, "original", options.alertmanager, options.nodes),
        Installation(world, "control", options.alertmanager, options.nodes),
    ]
    if options.also:
        installations.append(Installation(world, "also", options.also, options.nodes))
    senders = [prometheus(world, replica, installations) for replica in "ab"]
    jobs = [partial(watch_machine, day, clock), partial(operate_senders, senders, world)]
    for one in installations:
        jobs += [one.operate, *(partial(one.silence, silence) for silence in silences)]
    surroundings = serve(world)
    try:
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
        surroundings.server_close()
    day.save(folder)
    return day


def play_all(options: Options, seeds: range, folder: Path) -> list[Day]:
    clocks = {seed: Clock(options.speed) for seed in seeds}
    jobs = [partial(play, options, seed, clock, folder / str(seed)) for seed, clock in clocks.items()]
    return run_together(jobs, list(clocks.values()))
