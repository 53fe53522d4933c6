"""An accelerated life of a cluster: for each kind of event, is the last tenth like the first?

wear.py SERVER [--scale N] [KIND…]

Each kind gets two new nodes, which forget within a second. After a warm-up they see ten tenths of their life.

- Memory, descriptors, threads, storage and /metrics must return to their levels after the first tenth. They
  have time for it, since only what stays is wear.
- The processor time of the last tenth is compared with the first tenth of a new cluster that runs right then,
  so that a busy machine slows both. A difference must show three times in a row.
"""

import argparse
import http.client
import sys
import time
from collections import Counter

from server_process import TestError
from scenarios.durability.wear_events import KINDS, Events

# By how much both nodes together may grow. Unit: KiB, or a count. Caches fill, threads start when they
# are needed, and the history and SQLite's write-ahead logs grow up to their limits.
ALLOWED = {"memory": 8192, "descriptors": 16, "threads": 8, "storage": 4096, "WAL": 131_072, "metrics": 8}
MOST_SLOWDOWN = 2
# Less than this is the noise of timers. Unit: seconds of processor time in a tenth.
NOISE = 0.05
# Longer than the gossip remembers a member that has left. Unit: seconds.
LONGEST_REST = 90


def live_a_tenth(events: Events, scale: int) -> float:
    """Returns the processor time that the nodes have used."""
    before = events.processor_seconds()
    for _ in range(scale):
        events.happen()
    return events.processor_seconds() - before


def compare_time(old: Events, scale: int) -> tuple[float, float, bool]:
    """The processor time of a tenth in a new cluster and in the old one, and whether that is slower."""
    for _ in range(3):
        with type(old)(old.program) as new:
            new.start()
            first, last = live_a_tenth(new, scale), live_a_tenth(old, scale)
        if last <= MOST_SLOWDOWN * first + NOISE:
            return first, last, False
    return first, last, True


def rest(events: Events, first: Counter[str]) -> tuple[Counter[str], list[str]]:
    """Waits until the levels are back. Returns them, and the names of those that stay too high."""
    end = time.monotonic() + LONGEST_REST
    while True:
        last = events.levels()
        grown = [name for name, allowed in ALLOWED.items() if last[name] > first[name] + allowed]
        if not grown or time.monotonic() > end:
            return last, grown
        time.sleep(2)


def live(name: str, program: str, scale: int) -> list[str]:
    """Prints a row of the table. Returns the names of what has grown."""
    with KINDS[name](program) as old:
        old.start()
        first_time = live_a_tenth(old, scale)
        first = old.levels()
        for tenth in range(2, 11):
            # A life that gets slower with each event would take very long to end.
            if tenth == 10 or live_a_tenth(old, scale) > 2 * MOST_SLOWDOWN * first_time + NOISE:
                first_time, last_time, is_slower = compare_time(old, scale)
                if is_slower:
                    break
        last, grown = (old.levels(), []) if is_slower else rest(old, first)
    count = old.tenth * scale
    cells = [f"{first_time / count * 1e6:.0f} → {last_time / count * 1e6:.0f}"]
    print_row(name, str(tenth * count), cells + [f"{first[level]} → {last[level]}" for level in ALLOWED])
    return ["processor time"] * is_slower + grown


def print_row(name: str, count: str, cells: list[str]) -> None:
    print(f"{name:<14}{count:>8}" + "".join(f"{cell:>16}" for cell in cells), flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("server")
    parser.add_argument("kinds", nargs="*", metavar="KIND", help=", ".join(KINDS) + "; default: all")
    parser.add_argument("--scale", type=int, default=1, help="multiplies the number of events")
    arguments = parser.parse_intermixed_args()
    if arguments.scale < 1 or not set(arguments.kinds) <= set(KINDS):
        parser.error("the scale is at least 1, and the kinds are " + ", ".join(KINDS))
    print_row("first → last", "events", ["µs an event", *ALLOWED])
    count = 0
    for name in arguments.kinds or KINDS:
        try:
            faults = [f"{what} grows" for what in live(name, arguments.server, arguments.scale)]
        except (AssertionError, OSError, TestError, http.client.HTTPException) as error:
            faults = [repr(error)]
        for fault in faults:
            print(f"FAULT {name}: {fault}", flush=True)
        count += len(faults)
    print(f"{count} faults")
    return count > 0


if __name__ == "__main__":
    sys.exit(main())
