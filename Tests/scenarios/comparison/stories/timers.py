"""Holds AMServer to the timers of a story, whatever Alertmanager did.

A group is flushed within `group_wait` when it is new, after a reload, and when it gets its first firing post
after a start. Otherwise it is flushed within `group_interval`.
"""

import itertools
import math
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import replace

from scenarios.comparison.stories.duties import Duties, Duty
from scenarios.comparison.stories.facts import Span, State
from scenarios.comparison.stories.judge import LAG, PRECISION, Finding, Judge, delivered, last_mention
from scenarios.comparison.stories.servers import Channel, Notification

NEW_GROUP = "of a new group"


class TimerJudge:
    def __init__(self, judge: Judge) -> None:
        self.judge, self.facts = judge, judge.facts
        # No reload changes the timers.
        self.timers = self.facts.settings[0][1]
        self.duties = Duties(judge, judge.clock, judge.ours)
        self.deadlines: dict[Channel, list[tuple[str, Duty]]] = defaultdict(list)
        for alert in self.facts.posts:
            for kind, duty in self.deadlines_of(alert):
                self.deadlines[duty.channel].append((kind, duty))

    def findings(self) -> Iterator[tuple[float, Finding]]:
        for channel in self.deadlines:
            sent = delivered(self.judge.ours, channel)
            yield from self.late(channel, sent)
            yield from self.early(channel, sent)

    def early(self, channel: Channel, sent: list[Notification]) -> Iterator[tuple[float, Finding]]:
        if sent and sent[0].time < self.first_start(channel) + self.timers.group_wait - PRECISION:
            yield sent[0].time, Finding("sent before group_wait", channel, " ".join(sent[0].firing))
        for position, (last, new) in enumerate(itertools.pairwise(sent), 1):
            if self.judge.may_follow_withheld(new, sent[:position]):
                continue
            span = Span(self.judge.flush_of(last).begin, new.time)
            if span.end - span.begin < self.timers.group_interval - LAG and self.has_kept_timer(last, span):
                yield new.time, Finding("sent before group_interval", channel, " ".join(new.firing))

    def has_kept_timer(self, last: Notification, span: Span) -> bool:
        """Whether a group lived on after a notification, and nothing in a span began its timer anew."""
        since = Span(last.time, span.end)
        return (
            any(self.facts.states(alert, since) == {State.FIRING} for alert in last.firing)
            and len(self.facts.possible_settings(span)) == 1
            and not any(gap.overlaps(span) for gap in self.facts.outages + self.facts.standstills)
            and not any(
                occasion != NEW_GROUP
                and span.begin - self.timers.group_wait <= request.just_after <= span.end + LAG
                for alert in self.judge.members(last.channel)
                for occasion, request in self.beginnings(alert)
            )
        )

    def late(self, channel: Channel, notifications: list[Notification]) -> Iterator[tuple[float, Finding]]:
        for kind, duty in self.deadlines[channel]:
            sent = [one for one in notifications if one.time <= duty.span.end]
            following = notifications[len(sent) : len(sent) + 1]
            if duty.is_met(sent) or following and self.is_met_after_pause(duty, following[0], sent):
                continue
            if not self.is_excused(duty, sent):
                yield duty.span.end, Finding(kind, channel, duty.alert)

    def is_met_after_pause(self, duty: Duty, page: Notification, sent: list[Notification]) -> bool:
        """A page keeps its distance from a withheld resolution that has closed the incident for it."""
        return (
            duty.fires
            and duty.alert in page.firing
            and self.judge.may_follow_withheld(page, sent)
            and not sent[-1].firing
        )

    def deadlines_of(self, alert: str) -> Iterator[tuple[str, Duty]]:
        for occasion, request in self.beginnings(alert):
            if not self.may_miss_flush(alert, request):
                for duty in self.duties.within(self.timers.group_wait, request.just_after, alert):
                    yield f"not sent within group_wait {occasion}", duty
        for duty in self.duties.by_interval(alert):
            yield "not sent within group_interval", duty
        for last in self.judge.ours:
            if last.is_delivered and alert in last.firing:
                wait = self.timers.repeat_interval + self.timers.group_interval
                for duty in self.duties.within(wait, last.time, alert):
                    if duty.fires and duty.channel == last.channel:
                        yield "not repeated", replace(duty, last_end=last.time)

    def may_miss_flush(self, alert: str, request: Span) -> bool:
        """Whether a flush during a slow request may have found the alert still muted, or in its previous
        state. The alert then waits for `group_interval`."""
        facts = self.facts.with_applied(request)
        return len(facts.states(alert, request)) > 1 or True in facts.muting(alert, request)

    def beginnings(self, alert: str) -> Iterator[tuple[str, Span]]:
        """The requests that started the timer of an alert's group with `group_wait`."""
        for reload, _ in self.facts.settings[1:]:
            yield "of a reload", reload
        posts = {
            name: [post.request for post in self.facts.received(name) if post.expires]
            for name in self.facts.posts
        }
        for post in posts[alert]:
            settings = self.facts.possible_settings(post)[-1]
            members = [name for name in posts if settings.group_of(name) == settings.group_of(alert)]
            earlier = (one.end for name in members for one in posts[name] if one.begin < post.begin)
            previous = max(earlier, default=-math.inf)
            if previous <= self.judge.last_seen_resolved(members, post.begin):
                yield NEW_GROUP, post
            elif any(previous < outage.begin < post.begin for outage in self.facts.outages):
                yield "of the first post after a start", post

    def is_excused(self, duty: Duty, sent: list[Notification]) -> bool:
        if sent and self.judge.may_be_unrecorded(sent[-1]):
            return True
        word = last_mention(sent, duty.alert)
        if duty.fires or not word:
            return False
        if self.judge.awaits_senders(duty.channel, sent, duty.span):
            return True
        # A flush drops a resolved alert that is muted. `Judge.missing` knows when it has to come back.
        return True in self.facts.muting(duty.alert, Span(word.time, duty.span.end))

    def first_start(self, channel: Channel) -> float:
        """`group_wait` is cut short only for an alert that is older than that."""
        posts = (post for alert in self.judge.members(channel) for post in self.facts.received(alert))
        return min(min(post.starts, post.request.begin) for post in posts)
