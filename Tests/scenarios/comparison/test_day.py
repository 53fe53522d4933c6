"""An operator's day: one real Prometheus pair feeds two AMServers and two Alertmanagers, on loopback.

    make conform ARGS=day                             four fast days side by side, judged together
    make conform ARGS="day --speed 1 --nodes 3"       the same with default timers, on three nodes
    make conform ARGS="day --calm 40"                 longer days, in which each grace runs out
    make conform ARGS="day --judge DIRECTORY..."      judges days that --keep has kept, as one

The test serves the metric that the rules watch, so it knows when each incident was firing, and scores each
program against that. The control is a second Alertmanager whose operator acts up to 150 seconds later, which
gives its flushes another phase. The column "no-grace" is AMServer with --alerts.resolve-grace=0s. Prometheus
loses its volume once a day: in the joint restart if the seed is even, and in its lone restart otherwise.

It fails if an AMServer exceeds both Alertmanagers in a figure by more than chance and the figure's accepted
price (`PRICES`), or misses a stricter target (`worse_figures`). --verbose lists each fault.

All times are seconds of the day, that is, real seconds times --speed. No flag scales the pauses between
retries, the 15 minutes in which Prometheus repeats an end, or the 135 seconds that AMServer gives senders
after a start. So confirm with --speed 1 what a fast day says about resolved messages and failing receivers.
"""

import signal
from pathlib import Path

import pytest

from scenarios.comparison.day.player import Options, play_all
from scenarios.comparison.day.record import Day
from scenarios.comparison.day.report import report, worse_figures
from scenarios.comparison.day.script import OPERATIONS

# The options decide how long the days take, and their clocks end them.
pytestmark = [
    pytest.mark.weekly,
    pytest.mark.part("day"),
    pytest.mark.exclusive,
    pytest.mark.prints_results,
    pytest.mark.timeout(0),
]


@pytest.fixture
def days(amserver, alertmanager, prometheus, pytestconfig, tmp_path_factory, exit_stack):
    def option(name, default=None):
        value = pytestconfig.getoption(name)
        return default if value is None else value

    if option("judge"):
        return [Day.load(Path(directory)) for directory in option("judge")]
    options = Options(
        amserver=Path(amserver),
        alertmanager=Path(alertmanager),
        also=Path(option("also")).absolute() if option("also") else None,
        nodes=option("nodes"),
        minutes=option("minutes", 45),
        calm=option("calm"),
        speed=option("speed"),
        operations=option("operations", list(OPERATIONS)),
    )
    seeds = range(option("seed", 1), option("seed", 1) + option("count", 4))
    assert seeds, "--count must be at least 1"
    # The programs have their own sessions, so only the cleanup of the player ends them.
    for number in (signal.SIGTERM, signal.SIGHUP):
        exit_stack.callback(signal.signal, number, signal.signal(number, signal.default_int_handler))
    return play_all(options, seeds, Path(option("keep") or tmp_path_factory.mktemp("days")).absolute())


def test_days_of_incidents_score_no_worse_than_with_alertmanager(days, pytestconfig):
    table = report(days, is_verbose=pytestconfig.getoption("verbose") > 0)
    for name in ("original", "control"):
        assert 3 * table[name]["never told"] < table[name]["(pages owed)"], (
            "an Alertmanager missed a third of the incidents; the machine may be too busy"
        )
    worse = {name: worse_figures(table, name) for name in ("ours", "no-grace")}
    assert not any(worse.values()), f"AMServer is worse in these figures: {worse}"
