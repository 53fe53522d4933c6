"""Scores what one program delivered against the truth."""

from __future__ import annotations

import bisect
import itertools
import math
import statistics
from collections import defaultdict
from dataclasses import dataclass, field
from typing import NamedTuple

from scenarios.comparison.day.record import Day, Message
from scenarios.comparison.day.script import (
    EVALUATION,
    GROUP_INTERVAL,
    LAG,
    LONG_RULE,
    OPERATIONS,
    PATIENCE,
    RESTART_WAIT,
    SERVER_RESTARTS,
    Alert,
    Incident,
)
from scenarios.comparison.day.truth import Truth

# The causes of a false "resolved". Without a grace, an alert that expires after a lone restart of Prometheus
# is resolved by both programs. AMServer resolves that of LONG_RULE when its wait for the sender is over.
# No grace helps a single node that has lost its volume: it closes a group without knowing all its alerts.
# A program that has resolved the alert falsely before has none in that row.
# The grace withholds the resolution after a restart of Prometheus only until the group has other news.
LONE_RESTART = "false resolved: lone restart"
LONG_FOR = "false resolved: long for"
LOST_VOLUME = "false resolved: lost volume"
WITH_NEWS = "false resolved: other news"
OTHER_CAUSE = "false resolved: other"
CAUSES = (OTHER_CAUSE, LONE_RESTART, WITH_NEWS, LONG_FOR, LOST_VOLUME)  # The strictest first.
FALSE_RESOLVED = "(false resolved)"  # Their sum.
DROPS = "drops what lasts"  # The opposite error of "lists what was over".
# A pager has an incident for each group, and a trigger pages only if that incident is not open.
OPENED = "(pager: incidents opened)"
JOINS = "pager: joins an ended incident"


class Page(NamedTuple):
    due: float
    delay: float  # For how long it was owed, until it was told or over.
    is_told: bool


@dataclass
class Score:
    pages: dict[tuple[int, Incident, str], Page] = field(default_factory=dict)
    faults: dict[str, list[str]] = field(default_factory=lambda: defaultdict(list))
    messages: dict[str, int] = field(default_factory=lambda: defaultdict(int))
    opened_incidents: int = 0
    resolved_delays: list[float] = field(default_factory=list)
    lost_end_delays: list[float] = field(default_factory=list)
    watchdog_gaps: list[float] = field(default_factory=list)

    def figures(self) -> dict[str, float]:
        delays = [page.delay for page in self.pages.values() if page.is_told] or [0]

        def counts(*kinds: str) -> dict[str, int]:
            return {kind: len(self.faults[kind]) for kind in kinds}

        false_resolved = counts(*CAUSES)
        return {
            "(pages owed)": len(self.pages),
            **counts("never told", "overdue", "continued without a page"),
            OPENED: self.opened_incidents,
            **counts(JOINS),
            FALSE_RESOLVED: sum(false_resolved.values()),
            **false_resolved,
            **counts("pages for what was over", "pages for what was muted", "missing resolved", "duplicates"),
            "median delay s": statistics.median(delays),
            "mean delay s": statistics.mean(delays),
            "worst delay s": max(delays),
            "longest watchdog gap s": max(self.watchdog_gaps),
            "chat messages": self.messages["chat"],
            "(pager messages)": self.messages["pager"],
            "median delay of resolved s": statistics.median(self.resolved_delays or [0]),
            # The stated price of waiting for an alert, after a restart or in the grace.
            **counts("lost ends: resolved late", "lost ends: still waiting", "lost ends: never resolved"),
            "(lost ends: worst delay s)": max(self.lost_end_delays, default=0),
            **counts("lost ends: pages", "lists what was over", DROPS),
        }


class Judge:
    """Adds one program's day to its score."""

    def __init__(self, number: int, day: Day, name: str, score: Score) -> None:
        self.number, self.day, self.diary, self.score = number, day, day.diaries[name], score
        self.truth = Truth(day, self.diary)
        is_single = len({message.node for message in self.diary.messages}) == 1
        self.wiped_at = [one.time_for(name) for one in day.operations if one.name == "empty" and is_single]
        # Each time that a destination was told that an alert fires (True) or is over (False).
        self.words: dict[tuple[str, Alert], list[tuple[float, bool]]] = defaultdict(list)
        self.open: dict[tuple[str, str], set[Alert]] = defaultdict(set)
        self.last_message: dict[tuple[str, str], float] = {}

    def run(self) -> None:
        beats = [0.0]
        for message in sorted(self.diary.messages):
            if message.destination == "watchdog":
                beats.append(max(message.at, 0))
            else:
                self.read(message)
                self.remember(message)
        self.score.watchdog_gaps += [b - a for a, b in itertools.pairwise(beats + [self.day.length])]
        for incident in self.truth.incidents:
            for destination in ("pager", "chat", "mail"):
                self.first_page(incident, destination)
            self.end(incident)

    def fault(self, kind: str, at: float, destination: str, alerts: list[Alert]) -> None:
        if alerts:
            names = " ".join("/".join(alert) for alert in alerts)
            self.score.faults[kind].append(f"day {self.number} at {at:.0f} {destination}: {names}")

    def is_news(self, message: Message, alert: Alert, fires: bool) -> bool:
        if not (words := self.words[message.destination, alert]):
            return True
        at, fired = words[-1]
        return fired != fires or self.truth.latest(alert, at) != self.truth.latest(alert, message.at)

    def cause_of_false_resolved(self, message: Message, alert: Alert) -> str:
        at = message.at
        if alert not in message.resolved:
            last_listed, _ = self.words[message.destination, alert][-1]
            if any(last_listed < wiped < at for wiped in self.wiped_at):
                return LOST_VOLUME
        expiry = self.truth.posts.expiry(alert, at - LAG, at)
        if not expiry and not message.firing and self.has_other_news(message):
            # An alert that is back since the last flush is resolved with the others, to close the incident.
            expiry = self.truth.posts.expiry(alert, at - PATIENCE, at)
        if not expiry or not expiry.restart:
            return OTHER_CAUSE
        is_lone = expiry.restart.name == "prometheus"
        if (alert.alertname, alert.severity) == LONG_RULE and (self.diary.resolve_grace or not is_lone):
            wait = self.diary.resolve_grace if is_lone else RESTART_WAIT
            if at > expiry.restart.at + OPERATIONS[expiry.restart.name] + wait:
                return LONG_FOR
        if self.has_other_news(message):
            return WITH_NEWS
        return LONE_RESTART if is_lone else OTHER_CAUSE

    def has_other_news(self, message: Message) -> bool:
        """Whether a message ends a grace: it has the end of an alert that is in none, or it or the message
        right after it has a new alert."""
        at, grace = message.at, self.diary.resolve_grace
        group = (message.destination, message.group)

        def is_in_grace(alert: Alert) -> bool:
            expiry = self.truth.posts.expiry(alert, at - PATIENCE, at)
            if not expiry or at >= expiry.begin + grace:
                return False
            return self.truth.posts.was_last_firing(alert, at)

        end = at + LAG
        for one in self.day.operations:
            # The pager went down between the resolution and its page.
            if one.name == "outage" and message.destination == "pager" and at <= one.at <= end:
                end = one.at + OPERATIONS["outage"] + LAG
        following = [
            one
            for one in self.diary.messages
            if (one.destination, one.group) == group and at <= one.at <= end
        ]
        return grace > 0 and (
            any(set(one.firing) - self.open[group] for one in following)
            or any(self.is_news(message, one, False) and not is_in_grace(one) for one in message.resolved)
        )

    def dropped(self, message: Message) -> list[Alert]:
        """The lasting, unmuted incidents that are open at the destination, and that the message omits or
        resolves."""
        truth, at, destination = self.truth, message.at, message.destination
        return [
            alert
            for alert in sorted(self.open[destination, message.group] - set(message.firing))
            if truth.surely_fires(alert, at)
            and not self.is_news(message, alert, True)
            and all(truth.is_wanted(alert, destination, moment) for moment in truth.lately(at))
        ]

    def trigger(self, message: Message) -> None:
        """Counts a page, or the new alerts that page nobody because they join an incident whose problems are
        long over."""
        at, held = message.at, self.open[message.destination, message.group]
        if not held:
            self.score.opened_incidents += 1
            return
        ended_at = max(one.end if (one := self.truth.latest(alert, at)) else 0 for alert in held)
        new = [
            alert
            for alert in message.firing
            if (one := self.truth.latest(alert, at)) and ended_at + PATIENCE < one.fires
        ]
        self.fault(JOINS, at, message.destination, new)

    def read(self, message: Message) -> None:
        truth, at, destination = self.truth, message.at, message.destination
        group = (destination, message.group)
        self.score.messages[destination] += 1
        if destination == "pager" and message.firing:
            self.trigger(message)
        new = [alert for alert in message.firing if self.is_news(message, alert, True)]
        # A message without firing alerts closes the pager's incident, also for the alerts that it leaves out.
        left_out = (
            []
            if message.firing
            else [
                alert
                for alert in sorted(self.open[group] - set(message.resolved))
                if all(truth.is_wanted(alert, destination, moment) for moment in truth.lately(at))
            ]
        )
        has_news = new or any(self.is_news(message, alert, False) for alert in message.resolved)
        is_repeat = at - self.last_message.get(group, -math.inf) > truth.settings(at).repeat_interval - LAG
        over = [alert for alert in new if truth.surely_over(alert, at)]
        # A message counts once, under the strictest of its causes.
        if false := [alert for alert in message.resolved + left_out if truth.surely_fires(alert, at)]:
            causes = {self.cause_of_false_resolved(message, alert) for alert in false}
            self.fault(min(causes, key=CAUSES.index), at, destination, false)
        for kind, alerts in {
            "pages for what was over": [alert for alert in over if not truth.is_end_lost(alert, at)],
            "lost ends: pages": [alert for alert in over if truth.is_end_lost(alert, at)],
            "lists what was over": [alert for alert in message.firing if truth.surely_over(alert, at)],
            DROPS: self.dropped(message),
            "pages for what was muted": [
                alert for alert in new if all(truth.is_muted(alert, moment) for moment in truth.lately(at))
            ],
            "duplicates": [] if has_news or is_repeat else message.firing + message.resolved,
        }.items():
            self.fault(kind, at, destination, alerts)

    def remember(self, message: Message) -> None:
        group = (message.destination, message.group)
        closed = set(message.resolved) | (set() if message.firing else self.open[group])
        for alert in closed | set(message.firing):
            self.words[message.destination, alert].append((message.at, alert not in closed))
        self.open[group] = (self.open[group] | set(message.firing)) - closed
        self.last_message[group] = message.at

    def told_at(self, incident: Incident, destination: str) -> float | None:
        return next(
            (
                at
                for at, fires in self.words[destination, incident.alert]
                if fires and self.truth.latest(incident.alert, at) == incident
            ),
            None,
        )

    def first_page(self, incident: Incident, destination: str) -> None:
        owed = self.truth.owed(incident, destination)
        if len(owed) * Truth.STEP < 2 * EVALUATION or owed[0] > self.day.length - PATIENCE:
            return
        told = self.told_at(incident, destination)
        # An alert that is soon back needs no page while the destination still takes it for firing.
        before = self.truth.latest(incident.alert, incident.begin - EVALUATION)
        words = [
            (at, fires) for at, fires in self.words[destination, incident.alert] if at < incident.fires + LAG
        ]
        earlier = [fires for at, fires in words if at < incident.fires or not fires]
        if before and incident.fires - before.end < 2 * GROUP_INTERVAL and earlier and earlier[-1]:
            if told is None:
                self.fault("continued without a page", owed[0], destination, [incident.alert])
            return
        delay = Truth.STEP * (len(owed) if told is None else bisect.bisect_left(owed, told))
        self.score.pages[self.number, incident, destination] = Page(owed[0], delay, told is not None)
        if told is None:
            self.fault("never told", owed[0], destination, [incident.alert])
        if delay > PATIENCE:
            self.fault("overdue", owed[0], destination, [incident.alert])

    def end(self, incident: Incident) -> None:
        deadline = incident.end + PATIENCE
        if (
            deadline > self.day.length
            or self.told_at(incident, "pager") is None
            or self.truth.latest(incident.alert, deadline) != incident
        ):
            return
        words = [
            word
            for word in self.words["pager", incident.alert]
            if self.truth.latest(incident.alert, word[0]) == incident
        ]
        is_open, is_lost = words[-1][1], self.truth.is_end_lost(incident.alert, deadline)
        if is_open:
            kind = self.kind_of_open_lost_end(incident) if is_lost else "missing resolved"
            self.fault(kind, incident.end, "pager", [incident.alert])
        elif ends := [at for at, fires in words if not fires and at >= incident.end]:
            self.score.resolved_delays.append(ends[0] - incident.end)
            if is_lost:
                self.score.lost_end_delays.append(ends[0] - incident.end)
                if ends[0] > deadline:
                    self.fault("lost ends: resolved late", incident.end, "pager", [incident.alert])

    def kind_of_open_lost_end(self, incident: Incident) -> str:
        """A program may wait for the alert after its expiry, and again after each of its own restarts."""
        moment = incident.end + PATIENCE
        expiry = self.truth.posts.expiry(incident.alert, moment, moment)
        starts = [one.at + OPERATIONS[one.name] for one in self.day.operations if one.name in SERVER_RESTARTS]
        waits_since = max([expiry.begin if expiry else moment, *starts])
        due = waits_since + max(RESTART_WAIT, self.diary.resolve_grace) + PATIENCE
        is_overdue = due <= self.day.length and self.truth.latest(incident.alert, due) == incident
        return "lost ends: never resolved" if is_overdue else "lost ends: still waiting"


def score_days(days: list[Day]) -> dict[str, Score]:
    scores = {name: Score() for name in days[0].diaries if all(name in day.diaries for day in days)}
    for (number, day), name in itertools.product(enumerate(days), scores):
        Judge(number, day, name, scores[name]).run()
    return scores
