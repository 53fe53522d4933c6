"""What Prometheus really sent during a day. Its restarts delay alerts, let them expire, and lose ends."""

from __future__ import annotations

import bisect
import math
from collections import defaultdict
from typing import NamedTuple

from scenarios.comparison.day.record import Day, Post
from scenarios.comparison.day.script import EVALUATION, PROMETHEUS_RESTARTS, Alert, Incident, Operation

POST_DELAY = 2 * EVALUATION  # A scrape and an evaluation.


class Expiry(NamedTuple):
    """The time from the `endsAt` of a firing alert until its next post."""

    begin: float
    end: float
    restart: Operation | None  # The last post came before this restart of Prometheus.


class Posts:
    def __init__(self, day: Day) -> None:
        self.by_alert: dict[Alert, list[Post]] = defaultdict(list)
        for post in sorted(day.posts):
            self.by_alert[post.alert].append(post)
        restarts = [one for one in day.operations if one.name in PROMETHEUS_RESTARTS]
        self.expiries: dict[Alert, list[Expiry]] = defaultdict(list)
        for alert, posts in self.by_alert.items():
            for post, next_at in zip(posts, [*(one.at for one in posts[1:]), math.inf], strict=True):
                if post.fires and post.ends_at < next_at:
                    # A Prometheus that is stopping still sends its queue, so the post may be a little later.
                    restart = next((one for one in restarts if post.at - EVALUATION < one.at), None)
                    self.expiries[alert].append(Expiry(post.ends_at, next_at, restart))

    def as_posted(self, incident: Incident) -> Incident | None:
        """The incident with the later begin that a restart gave it, or None if it was never posted."""
        for post in self.by_alert[incident.alert]:
            if post.fires and incident.fires <= post.at < incident.end + POST_DELAY:
                delay = max(0, post.at - POST_DELAY - incident.fires)
                return incident._replace(begin=incident.begin + delay)
        return None

    def expiry(self, alert: Alert, begin: float, end: float) -> Expiry | None:
        """The first expiry of an alert that overlaps a period."""
        return next((one for one in self.expiries[alert] if one.begin <= end and begin < one.end), None)

    def was_last_firing(self, alert: Alert, at: float) -> bool:
        """Whether the last post before a moment was not a resolution."""
        posts = self.by_alert[alert]
        count = bisect.bisect(posts, at, key=lambda post: post.at)
        return count > 0 and posts[count - 1].fires
