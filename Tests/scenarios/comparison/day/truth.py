"""What was really firing, muted and routed at each moment of a day."""

from __future__ import annotations

import bisect
import itertools
from collections import defaultdict

from scenarios.comparison.day.posts import Posts
from scenarios.comparison.day.record import Day, Diary
from scenarios.comparison.day.script import (
    LAG,
    Alert,
    Incident,
    Settings,
    Silence,
)


class Truth:
    STEP = 2

    def __init__(self, day: Day, diary: Diary) -> None:
        self.length, self.diary = day.length, diary
        self.posts = Posts(day)
        # No program can know of an incident before Prometheus posts it.
        self.incidents = [posted for one in day.incidents if (posted := self.posts.as_posted(one))]
        self.changes = [one.since for one in diary.settings[1:]]
        self.silences: dict[tuple[str, str], list[Silence]] = defaultdict(list)
        for silence in diary.silences:
            self.silences[silence.alertname, silence.namespace].append(silence)
        self.by_name: dict[tuple[str, str], list[Incident]] = defaultdict(list)
        for incident in sorted(self.incidents, key=lambda one: one.begin):
            self.by_name[incident.alert.alertname, incident.alert.namespace].append(incident)

    def settings(self, at: float) -> Settings:
        return self.diary.settings[bisect.bisect(self.changes, at)]

    def latest(self, alert: Alert, at: float) -> Incident | None:
        """The last incident of an alert that has begun to fire."""
        same = self.by_name[alert.alertname, alert.namespace]
        return next(
            (one for one in reversed(same) if one.alert == alert and one.fires - self.STEP <= at), None
        )

    def is_muted(self, alert: Alert, at: float) -> bool:
        name = (alert.alertname, alert.namespace)
        return any(one.begin <= at < one.end for one in self.silences[name]) or (
            alert.severity == "warning"
            and any(
                one.alert.severity == "critical" and one.fires <= at < one.end for one in self.by_name[name]
            )
        )

    def is_wanted(self, alert: Alert, destination: str, at: float) -> bool:
        return destination in self.settings(at).destinations(alert) and not self.is_muted(alert, at)

    def owed(self, incident: Incident, destination: str) -> list[int]:
        """The moments at which an incident fires, is routed to a destination, and is not muted or expired."""
        alert, name = incident.alert, (incident.alert.alertname, incident.alert.namespace)
        moments = range(round(incident.fires), round(min(incident.end, self.length)), self.STEP)
        edges = [
            *self.changes,
            *(at for one in self.silences[name] for at in (one.begin, one.end)),
            *(at for one in self.by_name[name] for at in (one.fires, one.end)),
            *(at for one in self.posts.expiries[alert] for at in (one.begin, one.end)),
        ]
        cuts = sorted({0, len(moments), *(bisect.bisect_left(moments, edge) for edge in edges)})
        return list(
            itertools.chain.from_iterable(
                moments[a:b]
                for a, b in itertools.pairwise(cuts)
                if self.is_wanted(alert, destination, moments[a])
                and not self.posts.expiry(alert, moments[a], moments[a])
            )
        )

    def surely_fires(self, alert: Alert, at: float) -> bool:
        incident = self.latest(alert, at)
        return incident is not None and incident.fires + LAG < at < incident.end

    def surely_over(self, alert: Alert, at: float) -> bool:
        incident = self.latest(alert, at)
        return incident is None or incident.end + LAG < at

    def is_end_lost(self, alert: Alert, at: float) -> bool:
        """Whether nobody has posted the end of an incident that is over, because it came while Prometheus
        was restarting or its rule was pending again."""
        return self.posts.was_last_firing(alert, at)

    def lately(self, at: float) -> range:
        return range(round(at) - LAG, round(at) + 1, self.STEP)
