"""Finds what Alertmanager rightly sent and AMServer did not, and what AMServer sent falsely.

The timers of two servers never agree, so one may see a short state that the other misses. Notifications
are therefore only owed while a story holds still. All limits are seconds on a program's `Clock`.
"""

import itertools
import math
from collections.abc import Iterator
from dataclasses import dataclass

from scenarios.comparison.stories.facts import Facts, Span, State
from scenarios.comparison.stories.script import LABELS, LIFETIME, WEBHOOKS
from scenarios.comparison.stories.servers import TICK, Channel, Notification, Program

# From the beginning of a flush to the arrival of its first attempt, or from an answer to the disk.
LAG = 2.0
# For how long a flush repeats its attempts, with the alerts that it began with. The next flush waits.
RETRIES = 10.0
# From the response to a resolution that the grace has withheld to the page that follows it.
PAUSE = 2.0
# How far the clocks of two processes on one machine may disagree.
PRECISION = 0.05


@dataclass(frozen=True)
class Finding:
    # What differences.tsv matches.
    kind: str
    channel: Channel
    alerts: str


class Judge:
    def __init__(self, seed: int, facts: Facts, ours: Program, theirs: Program) -> None:
        self.facts = facts
        self.clock, self.their_clock = ours.clock, theirs.clock
        self.ours, self.theirs = ours.notifications[seed], theirs.notifications[seed]
        self.our_events, self.their_events = ours.events[seed], theirs.events[seed]
        # The spans in which the story held still, and each group of AMServer was flushed.
        self.steady_spans: list[Span] = []

    def was_retrying(self, span: Span, channel: Channel | None = None) -> bool:
        reach = Span(self.clock.before(span.begin, RETRIES + LAG), span.end)
        return any(
            one.is_retried and channel in (None, one.channel) and reach.begin <= one.time <= reach.end
            for one in self.ours
        )

    def may_be_unrecorded(self, notification: Notification) -> bool:
        """Whether AMServer was stopped so soon after a notification that it may not know of its success."""
        return any(
            notification.started < outage.begin
            and self.clock.elapsed(Span(notification.time, outage.begin)) < LAG
            for outage in self.facts.outages
        )

    def awaits_senders(self, channel: Channel, sent: list[Notification], span: Span) -> bool:
        """Whether the next message would resolve a whole group, with the stored end of an open alert."""
        members = self.members(channel)
        if any(
            self.facts.states(one, span) == {State.FIRING} and self.facts.muting(one, span) == {False}
            for one in members
        ):
            return False
        return any(
            (word := last_mention(sent, one)) and one in word.firing and self.facts.has_stored_end(one, span)
            for one in members
        )

    def missing(self, span: Span, failing: set[str]) -> Iterator[Finding]:
        """What AMServer still owes at the end of a span in which the story held still."""
        (settings,) = self.facts.possible_settings(span)
        for channel in dict.fromkeys(one.channel for one in self.theirs if one.is_delivered):
            is_configured = any(Channel.of(one, settings, channel.webhook) == channel for one in LABELS)
            ours, theirs = delivered(self.ours, channel), delivered(self.theirs, channel)
            if not is_configured or channel.webhook in failing or (ours and self.may_be_unrecorded(ours[-1])):
                continue
            for alert in self.facts.posts:
                if self.facts.muting(alert, span) != {False}:
                    continue
                if self.facts.states(alert, span) == {State.FIRING}:
                    kind = self.missing_page(alert, ours, theirs)
                elif self.awaits_senders(channel, ours, span):
                    continue
                else:
                    kind = self.missing_resolution(alert, span, ours, theirs)
                if kind:
                    yield Finding(kind, channel, alert)

    def missing_page(self, alert: str, ours: list[Notification], theirs: list[Notification]) -> str | None:
        if alert not in theirs[-1].firing:
            return None
        if not ours or alert not in ours[-1].firing:
            return "missing page"
        last = ours[-1]
        if last.time < self.last_end(alert, last.channel, theirs[-1].time):
            return "missing page for an alert that fires anew"
        if sum(one.is_repeat and one.time > last.time for one in theirs) >= 2:
            return "missing repeat"
        return None

    def missing_resolution(
        self, alert: str, span: Span, ours: list[Notification], theirs: list[Notification]
    ) -> str | None:
        our_word, their_word = last_mention(ours, alert), last_mention(theirs, alert)
        if not (our_word and alert in our_word.firing and ours[-1].firing):
            return None
        if not (their_word and alert in their_word.resolved):
            return None
        if any(not one.firing for one in ours if one.time > our_word.time):
            return "missing resolved notification after that of its whole group"
        # A flush drops a resolved alert that is muted, and only the next post brings it back.
        last_post = next(post for post in reversed(self.facts.posts[alert]) if not post.is_lost)
        since = Span((last_post.expires or last_post.request).begin, span.end)
        if True not in self.facts.muting(alert, since):
            return "missing resolved notification"
        if any(since.begin < reload.begin < their_word.time for reload, _ in self.facts.settings):
            return "missing resolved notification for a muted alert that a reload brought back"
        return None

    def falsehoods(self) -> Iterator[tuple[float, Finding]]:
        """What was wrong in the notifications of AMServer, with their times."""
        earlier: dict[Channel, list[Notification]] = {}
        for one in self.ours:
            if one.is_delivered:
                before = earlier.setdefault(one.channel, [])
                for kind, alerts in (*self.false_alerts(one, before), *self.false_causes(one, before)):
                    yield one.time, Finding(kind, one.channel, alerts)
                before.append(one)

    def flush_of(self, notification: Notification) -> Span:
        """When the flush of a notification may have begun."""
        arrival = Span(notification.time, notification.time)
        age = LAG + (RETRIES if self.was_retrying(arrival, notification.channel) else 0)
        return Span(max(notification.started, self.clock.before(notification.time, age)), notification.time)

    def withheld_since(self, alert: str, new: Notification, before: list[Notification]) -> float | None:
        """When an alert has expired, if a notification may have the resolution that its grace withheld."""
        word = last_mention(before, alert)
        if alert not in new.resolved or word and alert in word.resolved and not self.may_be_unrecorded(word):
            return None
        expiries = [one for one in self.facts.expiries(alert) if one[0].begin < new.time]
        if not expiries:
            return None
        expiry, following = expiries[-1]
        is_cancelled = following and (
            (word and word.time > self.clock.after(following.request.end, LAG))
            or self.was_flushed_unmuted(alert, Span(following.request.end, self.flush_of(new).begin))
        )
        return None if is_cancelled else expiry.begin

    def was_flushed_unmuted(self, alert: str, span: Span) -> bool:
        interval = self.facts.settings[0][1].group_interval
        moments = (one for one in self.facts.moments([alert]) if span.begin <= one)
        return any(
            span.contains(part) and self.facts.muting(alert, part) == {False} and not self.was_retrying(part)
            for part in (Span(one, self.clock.after(one, interval)) for one in moments)
        )

    def may_follow_withheld(self, new: Notification, before: list[Notification]) -> bool:
        """Whether the last notification may have been a withheld resolution that went before this one."""
        return (
            bool(before and before[-1].resolved and new.firing.keys() - before[-1].firing.keys())
            and any(self.withheld_since(one, before[-1], before[:-1]) for one in before[-1].resolved)
            and self.clock.elapsed(Span(before[-1].time, new.time)) <= PAUSE + LAG
        )

    def was_muted_throughout(self, alert: str, new: Notification, before: list[Notification]) -> bool:
        """A mute does not swallow a resolution that Alertmanager has sent before it."""
        flush = self.flush_of(new)
        begin = min(flush.begin, self.withheld_since(alert, new, before) or math.inf)
        return self.facts.muting(alert, Span(begin, flush.end)) == {True}

    def has_other_news(self, new: Notification, before: list[Notification]) -> bool:
        """Whether a notification has the end of an alert that is over, or has or precedes a new alert."""
        known, flush = before[-1].firing if before else {}, self.flush_of(new)
        reach = Span(new.time, self.clock.after(new.time, PAUSE + LAG + RETRIES * self.was_retrying(flush)))
        following = [one for one in self.ours if one.channel == new.channel and one.time >= new.time]
        return any(one.firing.keys() - known.keys() for one in following if one.time <= reach.end) or any(
            State.RESOLVED in self.facts.states(one, flush) for one in new.resolved
        )

    def has_waited_in_earlier_run(self, span: Span) -> bool:
        """Whether the servers were stopped in a span, after the senders had had time to repeat alerts."""
        return any(
            max(span.begin, before.end + LIFETIME) < after.begin < span.end
            for before, after in itertools.pairwise(self.facts.outages)
        )

    def true_descriptions(self, alert: str, new: Notification, before: list[Notification]) -> set[str]:
        """Those that an alert may have had, in the state that a notification gives it."""
        span, states = self.flush_of(new), {State.FIRING, State.UNCONFIRMED}
        if alert in new.resolved:
            states = {State.RESOLVED}
            expired = self.withheld_since(alert, new, before)
            # After a start, the sender first gets the time to repeat the alert.
            is_over = expired and (
                new.time > new.started + LIFETIME
                or self.has_waited_in_earlier_run(Span(expired, new.started))
                or State.RESOLVED in self.facts.states(alert, Span(expired, new.started))
            )
            if is_over and self.has_other_news(new, before):
                # An alert that is back is reported with the others, if their report closes the incident.
                states = {State.RESOLVED, State.UNCONFIRMED} if new.firing else set(State)
        return {text for state, text in self.facts.possibilities(alert, span) if state in states and text}

    def false_alerts(
        self, notification: Notification, before: list[Notification]
    ) -> Iterator[tuple[str, str]]:
        flush = self.flush_of(notification)
        is_news = before and notification.firing.keys() - before[-1].firing.keys()
        for alert, description in (notification.firing | notification.resolved).items():
            is_resolved = alert in notification.resolved
            descriptions = self.true_descriptions(alert, notification, before)
            if not descriptions:
                yield "resolved, but it fires" if is_resolved else "firing, but it is resolved", alert
            elif description not in descriptions:
                was_lost = description in self.facts.last_written(alert, flush.begin)
                yield "outdated description" + (" after a kill" if was_lost else ""), alert
            if self.was_muted_throughout(alert, notification, before):
                yield "sent, but it is muted", alert
            if is_news and not is_resolved and self.facts.has_expired(alert, flush):
                yield "firing beside a new alert, but it has expired", alert

    def false_causes(self, new: Notification, before: list[Notification]) -> Iterator[tuple[str, str]]:
        """Finds a notification that had no reason to be sent."""
        if before and self.may_be_unrecorded(before[-1]):
            return
        flush, alerts = self.flush_of(new), " ".join(new.firing | new.resolved)
        if not new.resolved and all(State.FIRING not in self.facts.states(one, flush) for one in new.firing):
            is_known = before and all(self.is_known(one, before[-1], new) for one in new.firing)
            has_expired = all(self.facts.has_expired(one, flush) for one in new.firing)
            state = "has expired" if has_expired else "is unconfirmed"
            yield f"{'repeated' if is_known else 'first'} page for an alert that {state}", alerts
        elif before and self.is_duplicate(new, before):
            ends = new.resolved.keys() - before[-1].resolved.keys()
            has_cause = any(self.was_muted(alert, new, before) for alert in ends)
            yield "duplicate" + (" of an end that was muted" if has_cause else ""), alerts

    def was_muted(self, alert: str, new: Notification, before: list[Notification]) -> bool:
        """Whether a mute since the last report of an end lets it return to its group when it is repeated."""
        reported = last_mention(before, alert)
        return True in self.facts.muting(alert, Span(reported.time if reported else new.time, new.time))

    def is_known(self, alert: str, last: Notification, new: Notification) -> bool:
        """Whether the last notification had an alert as firing, and no post has resolved it since."""
        between = Span(self.flush_of(last).begin, new.time)
        # Without `send_resolved`, the log may have closed the group unseen while the alert was muted.
        if not WEBHOOKS[last.channel.webhook] and True in self.facts.muting(alert, between):
            return False
        return alert in last.firing and not self.was_posted_as_resolved(alert, between)

    def was_posted_as_resolved(self, alert: str, span: Span) -> bool:
        return any(post.expires is None and post.request.overlaps(span) for post in self.facts.posts[alert])

    def logged_at(self, notification: Notification) -> float:
        """The earliest time from which a repeat counts. That is the start of the attempt if its flush was
        replaced or stood still, and otherwise the response."""
        flush, wait = self.flush_of(notification), self.facts.settings[0][1].group_wait
        causes = self.facts.outages + self.facts.standstills + [reload for reload, _ in self.facts.settings]
        if any(one.overlaps(Span(flush.begin - wait, flush.end)) for one in causes):
            return max(flush.begin, self.clock.before(notification.time, TICK))
        return notification.time

    def is_duplicate(self, new: Notification, before: list[Notification]) -> bool:
        repeat_interval = self.facts.settings[0][1].repeat_interval
        return not (
            (new.firing and new.time - self.logged_at(before[-1]) > repeat_interval - PRECISION)
            or any(self.may_be_new_page(alert, new, before[-1]) for alert in new.firing)
            or any(self.may_be_new_end(alert, new, before) for alert in new.resolved)
            # It closes the group, whose other alerts are muted.
            or (before[-1].firing and not new.firing)
        )

    def may_be_new_page(self, alert: str, new: Notification, last: Notification) -> bool:
        if alert not in last.firing:
            return True
        if State.RESOLVED in self.facts.states(alert, self.since_listed(alert, last, new, State.FIRING)):
            return True
        between = Span(self.flush_of(last).begin, new.time)
        # The end of another alert has cleared the log unseen, while this one was expired.
        if (
            not WEBHOOKS[new.channel.webhook]
            and any(between.overlaps(one) for one in self.facts.returns(alert))
            and any(self.was_posted_as_resolved(one, between) for one in self.members(new.channel))
        ):
            return True
        if True not in self.facts.muting(alert, between):
            return False
        # Without `send_resolved`, the log may have closed the group unseen while the alert was muted. With
        # it, only a later start says that the mute has hidden an end.
        starts = (post.starts for post in self.facts.received(alert))
        return not WEBHOOKS[new.channel.webhook] or any(between.begin < one < between.end for one in starts)

    def may_be_new_end(self, alert: str, new: Notification, before: list[Notification]) -> bool:
        last = last_mention(before, alert)
        if not last or alert in last.firing or self.may_be_unrecorded(last):
            return True
        between = self.since_listed(alert, last, new, State.RESOLVED)
        return (
            self.facts.states(alert, between) != {State.RESOLVED}
            or new.resolved[alert] != last.resolved[alert]
        )

    def since_listed(self, alert: str, last: Notification, new: Notification, state: State) -> Span:
        """From the flush that saw an alert in a state to a later notification. That flush cannot have
        come before the post that brought the state."""
        begin = self.flush_of(last).begin
        if state not in self.facts.states(alert, Span(begin, begin)):
            changes = (time for time in self.facts.moments([alert]) if begin < time < new.time)
            begin = next((one for one in changes if state in self.facts.states(alert, Span(one, one))), begin)
        return Span(begin, new.time)

    def last_end(self, alert: str, channel: Channel, before: float) -> float:
        """When a flush has last surely told the log that an alert is over. Without `send_resolved`, the log
        learns that only when the whole group is resolved."""
        ended = [alert] if WEBHOOKS.get(channel.webhook, True) else self.members(channel)
        return self.last_seen_resolved(ended, before)

    def last_seen_resolved(self, alerts: list[str], before: float) -> float:
        ends = (
            span.end
            for span in reversed(self.steady_spans)
            if span.end < before and all(self.facts.states(one, span) == {State.RESOLVED} for one in alerts)
        )
        return next(ends, -math.inf)

    def members(self, channel: Channel) -> list[str]:
        return [
            alert
            for alert in self.facts.posts
            if any(settings.group_key(alert) == channel.group_key for _, settings in self.facts.settings)
        ]


def delivered(notifications: list[Notification], channel: Channel) -> list[Notification]:
    return [one for one in notifications if one.channel == channel and one.is_delivered]


def last_mention(notifications: list[Notification], alert: str) -> Notification | None:
    return next((one for one in reversed(notifications) if alert in one.firing | one.resolved), None)
