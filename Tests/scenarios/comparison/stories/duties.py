"""What a receiver must know by a certain time, by the facts of a story and its timers alone."""

import math
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from scenarios.comparison.stories.facts import Span, State
from scenarios.comparison.stories.judge import LAG, RETRIES, Judge, last_mention
from scenarios.comparison.stories.script import SOURCE, WEBHOOKS
from scenarios.comparison.stories.servers import Channel, Clock, Notification


@dataclass(frozen=True)
class Duty:
    """A flush was due in a span, throughout which an alert had one state and was not muted."""

    channel: Channel
    alert: str
    fires: bool
    span: Span
    # A page before this time was for an earlier incident.
    last_end: float

    def is_met(self, notifications: list[Notification]) -> bool:
        """`notifications` are those that were delivered to the channel."""
        sent = [one for one in notifications if one.time <= self.span.end]
        if not self.fires:
            word = last_mention(sent, self.alert)
            return not word or self.alert in word.resolved
        return bool(sent) and self.alert in sent[-1].firing and sent[-1].time > self.last_end


class Duties:
    """The duties of one program."""

    def __init__(self, judge: Judge, clock: Clock, attempts: list[Notification]) -> None:
        self.judge, self.facts, self.clock = judge, judge.facts, clock
        self.failures = [one for one in attempts if not one.is_delivered]

    def within(
        self, seconds: float, moment: float, alert: str, webhooks: Mapping[str, bool] = WEBHOOKS
    ) -> Iterator[Duty]:
        """The duties for an alert, if its group must be flushed within some seconds of a moment."""
        span = Span(moment, self.clock.after(moment, seconds + LAG))
        if span.end == math.inf or any(outage.overlaps(span) for outage in self.facts.outages):
            return
        states = self.facts.states(alert, span)
        if states not in ({State.FIRING}, {State.RESOLVED}) or self.facts.muting(alert, span) != {False}:
            return
        fires = State.FIRING in states
        for webhook, sends_resolved in webhooks.items():
            channel, *others = {Channel.of(alert, one, webhook) for one in self.facts.possible_settings(span)}
            if (fires or sends_resolved) and not others and not self.has_failed(channel, span):
                yield Duty(channel, alert, fires, span, self.judge.last_end(alert, channel, moment))

    def by_interval(self, alert: str) -> Iterator[Duty]:
        """Whatever happens to an alert or its source, a flush follows within `group_interval`."""
        moments = self.facts.moments({alert, SOURCE} & self.facts.posts.keys())
        moments += [reload.just_after for reload, _ in self.facts.settings[1:]]
        for moment in sorted(moments):
            yield from self.within(self.facts.settings[0][1].group_interval, moment, alert)

    def has_failed(self, channel: Channel, span: Span) -> bool:
        """Whether the webhook refused, or the group's next flush had to wait for the retries of either."""
        retried_since = self.clock.before(span.begin, RETRIES + LAG)
        return any(
            one.channel.group_key == channel.group_key and retried_since <= one.time <= span.end
            if one.is_retried
            else one.channel == channel and span.begin - LAG <= one.time <= span.end
            for one in self.failures
        )
