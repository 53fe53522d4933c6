#!/usr/bin/env python3
"""Runs scenes with clusters of AMServer, of Alertmanager, and of both, on loopback.

    mesh.py AMSERVER ALERTMANAGER [--only SCENE,…] [--mix LETTERS,…] [--jobs N] [--baseline]

If ALERTMANAGER is "-", the scenes that need it are skipped.

A mix such as OAA has the program of each node by its position: O for AMServer, A for Alertmanager. For `files` and
`rolling` it has the programs in the order of their use. --baseline uses only Alertmanager, which shows whether the scene
itself is at fault. MESH_KEEP=1 keeps the folders with the logs. Exit code 0: all checks passed.
"""

import argparse
import queue
import sys
import threading
import time
import traceback

import mesh_exchange
import mesh_keys as keys
import mesh_on_call
import mesh_scenes as scenes
import mesh_sharing
import mesh_worlds as worlds
from mesh_network import Skip
from server_process import TestError

# Name, function, default mixes, and whether the scene must run alone.
PLAN = [
    ("rolling", scenes.rolling, ["AAAO", "OOOA"], False),
    ("talk", scenes.talk, ["OAA", "AOA", "AAO", "OOA", "OAO", "AOO", "OOO"], False),
    ("exchange", mesh_exchange.exchange, ["OA", "AO"], False),
    ("on-call", mesh_on_call.on_call, ["AOA", "OOA", "OOO"], False),
    ("names", worlds.names, ["OAA", "AOO", "OOO"], False),
    ("company", worlds.company, ["AAO", "AOO", "OAA"], False),
    ("files", scenes.files, ["AOA", "OAO"], False),
    ("balancer", worlds.balancer, ["OOO"], False),
    ("announcers", mesh_sharing.announcers, ["OOO"], False),
    ("tls", worlds.tls, ["OAO", "AOA", "OOO"], False),
    ("split", worlds.split, ["OOO", "OAA", "AOO"], False),
    ("keys", keys.keys, ["OAA", "AOA"], False),
    ("loss", worlds.loss, ["OOO", "OAA", "AOO"], False),
    ("crash-before", scenes.crash_before, ["OAA", "AOA", "OOO"], False),
    ("crash-during", scenes.crash_during, ["OAA", "AOA", "OOO"], False),
    ("crash-after", scenes.crash_after, ["OAA", "AOA", "OOO"], False),
    ("goodbye", scenes.goodbye, ["OOO", "OAA"], False),
    ("crossing", scenes.crossing, ["OOO"], False),
    ("outage", scenes.outage, ["OOO", "AOO"], False),
    ("large", scenes.large, ["OOO", "OAA", "AOO"], True),
    ("late", worlds.late, ["OOO", "AAO", "OOA"], True),
]
# The mixes of --baseline. Scenes that Alertmanager cannot pass have none.
ALONE = {"rolling": ["AAAA"], "exchange": ["AA"], "balancer": [], "announcers": [], "on-call": []}


class Run:
    """One scene with one mix, and its results."""

    printing = threading.Lock()

    def __init__(self, scene, function, mix, programs):
        self.scene, self.function, self.mix, self.programs = scene, function, mix, programs
        self.passed = self.failed = 0
        self.skipped = None
        self.seconds = 0.0

    def print_line(self, result, text, detail=""):
        with self.printing:
            print("%s  %s[%s] %s%s" % (result, self.scene, self.mix, text, ": " + detail if detail else ""),
                  flush=True)

    def check(self, holds, text, detail=""):
        if holds:
            self.passed += 1
            self.print_line("PASS", text)
        else:
            self.failed += 1
            self.print_line("FAIL", text, detail)

    def note(self, text):
        self.print_line("NOTE", text)

    def play(self):
        begin = time.monotonic()
        try:
            self.function(self)
        except Skip as reason:
            self.skipped = str(reason)
            self.print_line("SKIP", self.skipped)
        except TestError as error:
            self.check(False, "the scene can run", str(error))
        except Exception:  # pylint: disable=broad-except
            self.check(False, "the scene ends without an exception", traceback.format_exc())
        self.seconds = time.monotonic() - begin

    def result(self):
        if self.skipped:
            return "skipped"
        return "%d/%d%s" % (self.passed, self.passed + self.failed, "" if not self.failed else " FAIL")


def play_all(runs, jobs):
    """Runs the scenes in parallel, each in its own thread, because a scene may change the network of its thread."""
    pending = queue.SimpleQueue()
    for run in runs:
        pending.put(run)
    slots = threading.Semaphore(jobs)
    threads = []
    while not pending.empty():
        run = pending.get()
        slots.acquire()

        def one(run=run):
            try:
                run.play()
            finally:
                slots.release()
        threads.append(threading.Thread(target=one))
        threads[-1].start()
    for thread in threads:
        thread.join()


def main():
    arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    arguments.add_argument("amserver")
    arguments.add_argument("alertmanager")
    arguments.add_argument("--only", help="scenes, separated by commas: " + ", ".join(row[0] for row in PLAN))
    arguments.add_argument("--mix", help="mixes, separated by commas, instead of the default ones")
    arguments.add_argument("--jobs", type=int, default=6, help="parallel scenes")
    arguments.add_argument("--baseline", action="store_true", help="only Alertmanager")
    options = arguments.parse_args()
    programs = {"O": options.amserver, "A": options.alertmanager}
    only = options.only.split(",") if options.only else [row[0] for row in PLAN]
    unknown = set(only) - {row[0] for row in PLAN}
    if unknown:
        arguments.error("there is no scene " + ", ".join(sorted(unknown)))
    begin = time.monotonic()
    together, alone = [], []
    for name, function, mixes, needs_all in PLAN:
        if name not in only:
            continue
        if options.baseline:
            mixes = ALONE.get(name, ["AAA"])
        elif options.mix:
            mixes = options.mix.split(",")
        for mix in mixes:
            if "A" in mix and options.alertmanager == "-":
                print("SKIP  %s[%s] there is no Alertmanager" % (name, mix))
                continue
            (alone if needs_all else together).append(Run(name, function, mix, programs))
    play_all(together, options.jobs)
    play_all(alone, 1)
    print()
    for run in together + alone:
        print("%-14s %-5s %-12s %5.1f s" % (run.scene, run.mix, run.result(), run.seconds))
    failed = sum(run.failed for run in together + alone)
    print("clusters: %d checks passed, %d failed, in %.0f s" % (
        sum(run.passed for run in together + alone), failed, time.monotonic() - begin))
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
