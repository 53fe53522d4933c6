"""Compares what the person at the pager gets: a trigger pages only if no incident with its key is open.

Each page of Alertmanager needs one of AMServer, unless the same alert has returned within its grace, or the
failure or the pause before it lasted less than a flush.
"""

import math
from collections.abc import Iterator

from scenarios.comparison.stories.duties import Duties, Duty
from scenarios.comparison.stories.facts import Span, State
from scenarios.comparison.stories.judge import LAG, PAUSE, Finding, Judge, delivered, last_mention
from scenarios.comparison.stories.script import LIFETIME, PAGERDUTY
from scenarios.comparison.stories.servers import Channel, Notification

PAGED = "AMServer paged too"
RETURNED = "the same alert returned within its grace"
BRIEF = "a state lasted less than a flush"


def openings(events: list[Notification]) -> Iterator[tuple[Notification | None, Notification]]:
    """The pages of a channel, each with the resolution before it."""
    for last, new in zip([None, *events], events, strict=False):
        if new.firing and not (last and last.firing):
            yield last, new


class IncidentJudge:
    def __init__(self, judge: Judge) -> None:
        self.judge, self.facts = judge, judge.facts
        self.timers = self.facts.settings[0][1]
        self.duties = Duties(judge, judge.clock, judge.ours)
        self.channels = dict.fromkeys(one.channel for one in judge.their_events + judge.our_events)

    def findings(self) -> Iterator[tuple[float, Finding]]:
        for page, outcome in self.pages():
            if outcome not in (PAGED, RETURNED, BRIEF):
                yield page.time, Finding(outcome, page.channel, " ".join(page.firing))
        for channel in self.channels:
            ours = delivered(self.judge.our_events, channel)
            for position, new in enumerate(ours):
                for kind, alert in self.falsehoods(new, ours[:position]):
                    yield new.time, Finding(kind, channel, alert)
            yield from self.left_open(channel, ours)

    def pages(self) -> Iterator[tuple[Notification, str]]:
        """Each page of Alertmanager, and what AMServer did about it."""
        for channel in self.channels:
            for closing, page in openings(delivered(self.judge.their_events, channel)):
                yield page, self.outcome(closing, page)

    def outcome(self, closing: Notification | None, page: Notification) -> str:
        pause = self.pause(closing) if closing else Span(-math.inf, -math.inf)
        duties = list(self.duties_for(page, pause)) if pause else []
        ours = delivered(self.judge.our_events, page.channel)
        if not pause or not duties:
            reach = self.timers.group_interval + LAG
            return PAGED if any(abs(one.time - page.time) < reach for _, one in openings(ours)) else BRIEF
        paged = min((one.time for _, one in openings(ours) if one.time > pause.end), default=math.inf)
        if paged <= min(one.span.end for one in duties):
            return PAGED
        duties = [one for one in duties if paged > one.span.end and not self.follows_return(one, pause)]
        if not duties:
            return RETURNED
        kind = "late page at the pager" if paged < math.inf else "lost page at the pager"
        members, before = self.judge.members(page.channel), [one for one in ours if one.time < pause.end]
        if closing and (
            any(self.awaits_sender(one, pause, duties[0]) for one in members)
            or self.judge.awaits_senders(page.channel, before, pause)
        ):
            return f"{kind} while the server waits for senders after a gap"
        if closing and self.is_reopening(closing, page, pause, before):
            return f"{kind} after Alertmanager repeated an end during a mute"
        return kind

    def is_reopening(
        self, closing: Notification, page: Notification, pause: Span, before: list[Notification]
    ) -> bool:
        """Whether an end that was already reported has closed the incident of muted alerts that last."""
        span = Span(pause.begin, page.time)
        return (
            bool(before)
            and all(one in before[-1].firing for one in page.firing)
            and all(self.facts.states(one, span) == {State.FIRING} for one in page.firing)
            and all(
                not (word := last_mention(before, one)) or one in word.resolved for one in closing.resolved
            )
        )

    def awaits_sender(self, alert: str, pause: Span, duty: Duty) -> bool:
        """Whether a gap has kept an alert. One of Prometheus expires a lifetime after it."""
        if not self.facts.awaits_sender_after_gap(alert, pause):
            return False
        wait = LIFETIME + self.timers.group_interval + LAG
        return not self.facts.received(alert)[0].is_from_prometheus or any(
            gap.begin < duty.span.begin < gap.end + wait
            for gap in self.facts.outages + self.facts.standstills
        )

    def pause(self, closing: Notification) -> Span | None:
        """A span with a flush of AMServer, throughout which Alertmanager would have closed the incident."""
        members = self.judge.members(closing.channel)
        earliest = self.judge.their_clock.before(closing.time, self.timers.group_interval + LAG)
        moments = [one for one in self.facts.moments(self.facts.posts) if earliest < one < closing.time]
        for moment in [earliest, *moments]:
            span = Span(moment, self.judge.clock.after(moment, self.timers.group_interval + LAG))
            over = [one for one in members if State.FIRING not in self.facts.states(one, span)]
            if (
                all(one in over or self.facts.muting(one, span) == {True} for one in members)
                and any(one in over and self.facts.muting(one, span) == {False} for one in closing.resolved)
                and not any(outage.overlaps(span) for outage in self.facts.outages)
                and not self.duties.has_failed(closing.channel, span)
            ):
                return span
        return None

    def duties_for(self, page: Notification, pause: Span) -> Iterator[Duty]:
        """For each alert of a page that lasted, when AMServer's page is due."""
        members = self.judge.members(page.channel)
        posts = [post.request for one in members for post in self.facts.received(one) if post.expires]
        first = min((one.just_after for one in posts if one.end > pause.begin), default=None)
        moments = [one for one in self.facts.moments(self.facts.posts) if pause.end < one < page.time]
        may_withhold = any(State.UNCONFIRMED in self.facts.states(one, pause) for one in members)
        for alert in page.firing:
            for moment in [*moments, page.time]:
                # After a pause without any alert, Alertmanager has a new group.
                wait = self.timers.group_wait if moment == first else self.timers.group_interval
                duties = self.duties.within(wait + may_withhold * PAUSE, moment, alert, {PAGERDUTY: True})
                duty = next((one for one in duties if one.fires and one.channel == page.channel), None)
                if duty and duty.span.end > page.time - LAG:
                    yield duty
                    break

    def follows_return(self, duty: Duty, pause: Span) -> bool:
        """Whether the alert has returned, or has joined the incident that an earlier return continues."""
        return any(
            pause.begin < post.end
            and (post.begin if alert == duty.alert else post.just_after) < duty.span.begin
            for alert in self.judge.members(duty.channel)
            for post in self.facts.returns(alert)
        )

    def falsehoods(self, new: Notification, before: list[Notification]) -> Iterator[tuple[str, str]]:
        flush = self.judge.flush_of(new)
        if new.firing:
            for alert in new.firing | new.resolved:
                if self.judge.was_muted_throughout(alert, new, before):
                    yield "in a trigger, but it is muted", alert
            return
        if not before or self.judge.may_be_unrecorded(before[-1]):
            return
        if not before[-1].firing and new.resolved.keys() <= before[-1].resolved.keys():
            yield "incident closed twice", " ".join(new.resolved)
        for alert in before[-1].firing:
            fires = self.facts.states(alert, flush) == {State.FIRING}
            is_unmuted = self.facts.muting(alert, flush) == {False}
            if fires and is_unmuted and not self.judge.withheld_since(alert, new, before):
                yield "incident closed, but its alert fires", alert

    def left_open(self, channel: Channel, ours: list[Notification]) -> Iterator[tuple[float, Finding]]:
        theirs = delivered(self.judge.their_events, channel)
        members = self.judge.members(channel)
        for span in self.judge.steady_spans:
            (settings,) = self.facts.possible_settings(span)
            sent, their_sent = ([one for one in events if one.time < span.end] for events in (ours, theirs))
            if (
                (sent and sent[-1].firing and their_sent and not their_sent[-1].firing)
                and Channel.of(members[0], settings, PAGERDUTY) == channel
                and all(self.facts.states(one, span) == {State.RESOLVED} for one in members)
                and not self.judge.awaits_senders(channel, sent, span)
            ):
                yield span.end, Finding("incident left open", channel, " ".join(sent[-1].firing))
