"""Prints the scores side by side, and decides whether AMServer was worse."""

from __future__ import annotations

import math
import statistics

from scenarios.comparison.day.judge import (
    LONE_RESTART,
    LONG_FOR,
    LOST_VOLUME,
    OTHER_CAUSE,
    WITH_NEWS,
    Score,
    score_days,
)
from scenarios.comparison.day.posts import Posts
from scenarios.comparison.day.record import Day
from scenarios.comparison.day.script import PATIENCE

# In these AMServer promises to be ahead.
GAINS = (OTHER_CAUSE, "duplicates")

# The accepted price of keeping alerts: by how much each column may exceed the worse Alertmanager, in seconds
# or for each 1,000 pages owed. These are a little above the largest excess that was measured.
PRICES: dict[str, dict[str, float]] = {
    "continued without a page": {"ours": 10, "no-grace": 5},
    LONG_FOR: {"ours": 25, "no-grace": 25},
    LOST_VOLUME: {"ours": 5, "no-grace": 5},
    "median delay of resolved s": {"ours": 30, "no-grace": 30},
    # With --calm, the alerts that would still be waiting are resolved late.
    "lost ends: resolved late": {"ours": 35, "no-grace": 15},
    "lost ends: still waiting": {"ours": 35, "no-grace": 5},
    "lost ends: pages": {"ours": 6, "no-grace": 6},
    "lists what was over": {"ours": 110, "no-grace": 65},
}


def is_worse(table: dict[str, dict[str, float]], name: str, figure: str) -> bool:
    """Chance is the distance between the originals, and at least a tenth of a time or the root of a count."""
    ours, original, control = (table[column][figure] for column in (name, "original", "control"))
    if figure == WITH_NEWS:
        return ours > min(table[column].get(LONE_RESTART, 0) for column in ("original", "control"))
    if figure in GAINS:
        return ours > min(original, control)
    is_time = figure.endswith(" s")
    scale = 1 if is_time else table["original"]["(pages owed)"] / 1000
    allowed = max(original, control) + PRICES.get(figure, {}).get(name, 0) * scale
    chance = max(abs(original - control), allowed / 10 if is_time else math.sqrt(max(allowed, 1)))
    return not figure.startswith("(") and ours > allowed + chance


def worse_figures(table: dict[str, dict[str, float]], name: str) -> list[str]:
    """By default, only a lost volume, a long `for` or other news excuses a false "resolved", nothing an
    overdue page, and chance no untold incident."""
    ours, original, control = table[name], table["original"], table["control"]
    limits: dict[str, float] = {}
    if name == "ours":
        limits = {LONE_RESTART: 0, OTHER_CAUSE: 0, "overdue": 0}
        limits["never told"] = max(original["never told"], control["never told"])
    return [
        figure
        for figure, value in ours.items()
        if value > limits.get(figure, math.inf) or is_worse(table, name, figure)
    ]


def beside(score: Score, original: Score) -> dict[str, float]:
    """Incident by incident. Mere phase makes each pair of figures about equal."""
    pairs = [(page, original.pages[key]) for key, page in score.pages.items() if key in original.pages]
    later = [mine.delay - theirs.delay for mine, theirs in pairs if mine.is_told and theirs.is_told]
    return {
        "(told by the original only)": sum(theirs.is_told and not mine.is_told for mine, theirs in pairs),
        "(told by this one only)": sum(mine.is_told and not theirs.is_told for mine, theirs in pairs),
        "(a minute after the original)": sum(seconds > 60 for seconds in later),
        "(a minute before the original)": sum(seconds < -60 for seconds in later),
    }


def report(days: list[Day], is_verbose: bool) -> dict[str, dict[str, float]]:
    """Prints and returns the figures of each program."""
    scores = score_days(days)
    if is_verbose:
        for number, day in enumerate(days):
            operations = (
                f"{one.name} at {one.at:.0f}" + (" without volumes" if one.empties_prometheus else "")
                for one in day.operations
            )
            print(f"day {number}:", ", ".join(operations))
        for name, score in scores.items():
            for kind, cases in sorted(score.faults.items()):
                for case in cases:
                    print(f"{name}: {kind}: {case}")
    table = {name: score.figures() | beside(score, scores["original"]) for name, score in scores.items()}
    print(f"{'(in brackets: not judged)':32}" + "".join(f"{name:>10}" for name in table))
    for figure in table["ours"]:
        print(f"{figure:32}" + "".join(f"{column[figure]:10.0f}" for column in table.values()))
    incidents = [
        posts.as_posted(one)
        for day, posts in zip(days, map(Posts, days), strict=True)
        for one in day.incidents
        if one.fires < day.length - PATIENCE
    ]
    print(f"{incidents.count(None)} of {len(incidents)} incidents owe no page: Prometheus never posted them.")
    load = statistics.mean(load for day in days for load in day.loads)
    stall = max(day.longest_stall for day in days)
    print(f"The mean load was {load:.1f}, and the script's timers were at most {stall:.1f} s late.")
    return table
