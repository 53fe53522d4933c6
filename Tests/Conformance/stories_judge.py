"""Finds what Alertmanager rightly sent and AMServer did not, and what AMServer sent falsely.

The timers of two servers never agree, so one may see a short state that the other misses. Notifications
are therefore only owed while a story holds still. All limits are seconds on a program's `Clock`.
"""

from collections.abc import Iterator
from dataclasses import dataclass

from stories_facts import Facts, Span, State
from stories_script import WEBHOOKS, Settings
from stories_servers import Channel, Notification, Program

# From the beginning of a flush to the arrival of its first attempt, or from an answer to the disk.
LAG = 2.0
# For how long a flush repeats its attempts, with the alerts that it began with. The next flush waits.
RETRIES = 10.0


@dataclass(frozen=True)
class Finding:
    # What differences.tsv matches.
    kind: str
    channel: Channel
    alerts: str


class Judge:
    def __init__(self, seed: int, facts: Facts, ours: Program, theirs: Program) -> None:
        self.facts = facts
        self.clock = ours.clock
        self.ours, self.theirs = ours.notifications[seed], theirs.notifications[seed]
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

    def missing(self, span: Span, failing: set[str]) -> Iterator[Finding]:
        """What AMServer still owes at the end of a span in which the story held still."""
        (settings,) = self.facts.possible_settings(span)
        for channel, group in {one.channel: one.group for one in self.theirs if one.is_delivered}.items():
            is_configured = (
                channel.receiver == settings.receiver and settings.matcher in channel.group_key
                and set(group) == set(settings.group_by)
            )
            ours, theirs = delivered(self.ours, channel), delivered(self.theirs, channel)
            if not is_configured or channel.webhook in failing or (ours and self.may_be_unrecorded(ours[-1])):
                continue
            for alert in self.facts.posts:
                if self.facts.muting(alert, span) != {False}:
                    continue
                if self.facts.states(alert, span) == {State.FIRING}:
                    kind = self.missing_page(alert, settings, ours, theirs)
                else:
                    kind = self.missing_resolution(alert, span, ours, theirs)
                if kind:
                    yield Finding(kind, channel, alert)

    def missing_page(
        self, alert: str, settings: Settings, ours: list[Notification], theirs: list[Notification]
    ) -> str | None:
        if alert not in theirs[-1].firing:
            return None
        if not ours or alert not in ours[-1].firing:
            return "missing page"
        last = ours[-1]
        # Without `send_resolved`, the log learns of a resolved alert only when its whole group is resolved.
        ended = [alert] if WEBHOOKS[last.channel.webhook] else self.members(settings, last.group)
        if any(
            last.time < span.end < theirs[-1].time
            and all(self.facts.states(one, span) == {State.RESOLVED} for one in ended)
            for span in self.steady_spans
        ):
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
                for kind, alerts in (*self.false_alerts(one), *self.false_causes(one, before)):
                    yield one.time, Finding(kind, one.channel, alerts)
                before.append(one)

    def flush_of(self, notification: Notification) -> Span:
        """When the flush of a notification may have begun."""
        arrival = Span(notification.time, notification.time)
        age = LAG + (RETRIES if self.was_retrying(arrival, notification.channel) else 0)
        return Span(max(notification.started, self.clock.before(notification.time, age)), notification.time)

    def false_alerts(self, notification: Notification) -> Iterator[tuple[str, str]]:
        flush = self.flush_of(notification)
        for alert, description in (notification.firing | notification.resolved).items():
            is_resolved = alert in notification.resolved
            descriptions = {
                text for state, text in self.facts.possibilities(alert, flush)
                if (state is State.RESOLVED) == is_resolved and text
            }
            if not descriptions:
                yield "resolved, but it fires" if is_resolved else "firing, but it is resolved", alert
            elif description not in descriptions:
                was_lost = description in self.facts.last_written(alert, flush.begin)
                yield "outdated description" + (" after a kill" if was_lost else ""), alert
            if self.facts.muting(alert, flush) == {True}:
                yield "sent, but it is muted", alert

    def false_causes(self, new: Notification, before: list[Notification]) -> Iterator[tuple[str, str]]:
        """Finds a notification that had no reason to be sent."""
        if before and self.may_be_unrecorded(before[-1]):
            return
        flush, alerts = self.flush_of(new), " ".join(new.firing | new.resolved)
        if not new.resolved and all(State.FIRING not in self.facts.states(one, flush) for one in new.firing):
            is_known = before and all(self.is_known(one, before[-1], new) for one in new.firing)
            yield f"{'repeated' if is_known else 'first'} page for an alert that is unconfirmed", alerts
        elif before and self.is_duplicate(new, before[-1]):
            yield "duplicate", alerts

    def is_known(self, alert: str, last: Notification, new: Notification) -> bool:
        """Whether the last notification had an alert as firing, and no post has resolved it since."""
        between = Span(self.flush_of(last).begin, new.time)
        # Without `send_resolved`, the log may have closed the group unseen while the alert was muted.
        if not WEBHOOKS[last.channel.webhook] and True in self.facts.muting(alert, between):
            return False
        return alert in last.firing and not any(
            post.expires is None and post.request.overlaps(between) for post in self.facts.posts[alert]
        )

    def is_duplicate(self, new: Notification, last: Notification) -> bool:
        between = Span(self.flush_of(last).begin, new.time)
        settings = self.facts.possible_settings(between)[-1]
        return (
            new.firing.keys() <= last.firing.keys() and new.resolved.keys() <= last.resolved.keys()
            and between.end - between.begin < settings.repeat_interval
            and not self.was_retrying(between, new.channel)
            and all(State.RESOLVED not in self.facts.states(one, between) for one in new.firing)
            and all(self.facts.states(one, between) == {State.RESOLVED} for one in new.resolved)
            and all(self.facts.muting(one, between) == {False} for one in self.facts.posts)
        )

    def members(self, settings: Settings, group: dict[str, str]) -> list[str]:
        return [alert for alert in self.facts.posts if settings.group_of(alert) == group]


def delivered(notifications: list[Notification], channel: Channel) -> list[Notification]:
    return [one for one in notifications if one.channel == channel and one.is_delivered]


def last_mention(notifications: list[Notification], alert: str) -> Notification | None:
    return next((one for one in reversed(notifications) if alert in one.firing | one.resolved), None)
