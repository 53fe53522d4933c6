"""Asks all judges about a story that is over: as it was, and as if one notification had been wrong."""

from collections.abc import Iterator
from dataclasses import replace

from scenarios.comparison.stories.incidents import IncidentJudge
from scenarios.comparison.stories.judge import Finding, Judge, delivered
from scenarios.comparison.stories.pairs import PairJudge
from scenarios.comparison.stories.servers import TICK, Notification
from scenarios.comparison.stories.timers import TimerJudge


class Verdict:
    """Each method `if_…` yields, for one notification after the other, the kinds of the findings."""

    def __init__(self, judge: Judge) -> None:
        self.judge, self.timers, self.pairs = judge, TimerJudge(judge), PairJudge(judge)
        self.incidents = IncidentJudge(judge)
        self.delivered = [one for one in judge.ours if one.is_delivered]

    def findings(self) -> list[tuple[float, Finding]]:
        first: dict[Finding, float] = {}
        judges = self.timers, self.pairs, self.incidents
        for found in (self.judge.falsehoods(), *(one.findings() for one in judges)):
            for time, finding in found:
                first.setdefault(finding, time)
        return [(time, finding) for finding, time in first.items()]

    def if_dropped(self) -> Iterator[set[str]]:
        for dropped in self.delivered:
            sent = delivered(self.delivered, dropped.channel)
            found = set(self.timers.late(dropped.channel, [one for one in sent if one is not dropped]))
            yield {finding.kind for _, finding in found - set(self.timers.late(dropped.channel, sent))}

    def if_doubled(self) -> Iterator[set[str]]:
        for one in self.delivered:
            copy = replace(one, time=one.time + TICK)
            yield {kind for kind, _ in self.judge.false_causes(copy, [*self.before(one), one])}

    def if_unmatched(self) -> Iterator[set[str]]:
        for new in self.delivered:
            if not new.is_repeat:
                theirs = delivered(self.judge.theirs, new.channel)
                alike = [one for one in theirs if says_the_same(one, new)]
                twin = min(alike, key=lambda one: abs(one.time - new.time), default=None)
                others = [one for one in theirs if not twin or one.time < twin.time]
                yield {kind for kind, _ in self.pairs.extra(new, self.before(new), others)}

    def before(self, new: Notification) -> list[Notification]:
        return [one for one in delivered(self.delivered, new.channel) if one.time < new.time]


def says_the_same(one: Notification, other: Notification) -> bool:
    return other.firing.keys() <= one.firing.keys() and other.resolved.keys() <= one.resolved.keys()
