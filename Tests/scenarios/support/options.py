"""The command-line options of the scenarios. They are all declared here, because pytest needs them early."""

import pytest


def pytest_addoption(parser: pytest.Parser) -> None:
    add = parser.getgroup("scenarios").addoption
    add("--parts", nargs="*", metavar="PART", help="only these parts; none: all but those on request")
    add("--without", nargs="+", default=[], metavar="PART", help="leave out these parts")
    add("--only", metavar="REGEX,...", help="only tests in whose name or parameters one of these is found")
    add("--quick", action="store_true", help="only the tests that CI runs")
    add("--seed", type=int, help="stories, day, shadow: the first seed")
    add("--count", type=int, help="stories, day: how many seeds; tenants-cost: how many tenants")
    add("--scale", type=int, default=1, help="wear: multiplies the number of events")
    add("--all", action="store_true", help="certificates: every combination")
    add("--alerts", type=int, default=8000, help="delays: how many are posted to a slow disk")
    add("--previous", metavar="PROGRAM", help="procedures: amserver of the previous release; default: built")
    add("--seconds", type=float, default=90, help="shadow: for how long the alerts change")
    add("--jobs", type=int, default=7, help="stories: how many batches run at a time")
    add("--mix", metavar="LETTERS,...", help="mesh: the program of each node, as in OAA; O is AMServer")
    add("--baseline", action="store_true", help="mesh: only Alertmanager, to see whether a scene is at fault")
    add("--minutes", type=float, help="soak: its duration; day: the length of a day, on its own clock")
    add("--soak-options", default="", metavar="OPTIONS", help="soak: more options for soak.py")
    add("--nodes", type=int, choices=(1, 3), default=1, help="day: the size of each cluster")
    add("--speed", type=float, default=4, help="day: divides all timers; up to 10 on an idle machine")
    add("--calm", type=float, default=0, metavar="MINUTES", help="day: extend each day, without operations")
    add("--operations", nargs="*", metavar="NAME", help="day: what the operator does; default: everything")
    add("--also", metavar="PROGRAM", help="day: also run this program, such as an earlier release")
    add("--keep", metavar="DIRECTORY", help="day: keep the logs and the record of each day in DIRECTORY/SEED")
    add("--judge", nargs="+", metavar="DIRECTORY", help="day: only score days that were kept")
