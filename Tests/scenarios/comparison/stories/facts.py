"""What really happened in a story, and when.

A request takes effect at some time between its sending and its answer. So all questions are about a span
of time, and are answered with what may have been the case in it. A slow machine widens the spans.
"""

import math
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field, replace
from enum import Enum, auto

from scenarios.comparison.stories.script import RESEND_INTERVAL, RESOLVE_GRACE, SOURCE, UNCONFIRMED, Settings

# After a crash, a server cannot tell whether an alert was repeated in its last seconds.
UNWRITTEN = 3.0
# For so long after a start, a server waits for the senders to contradict a resolution that it has stored.
RESEND_WINDOW = 135.0


@dataclass(frozen=True)
class Span:
    begin: float
    end: float = math.inf

    @property
    def just_after(self) -> float:
        return math.nextafter(self.end, math.inf)

    def overlaps(self, other: "Span") -> bool:
        return max(self.begin, other.begin) <= min(self.end, other.end)

    def contains(self, other: "Span") -> bool:
        return self.begin <= other.begin and other.end <= self.end


class State(Enum):
    FIRING = auto()
    # Resolved by its sender, expired, or never posted.
    RESOLVED = auto()
    # Expired, but a server that was down or stood still cannot know whether its sender still repeats it. Or
    # it is in its resolve grace.
    UNCONFIRMED = auto()


@dataclass(frozen=True)
class Post:
    request: Span
    starts: float
    # The earliest and the latest time at which the alert expires; None for a resolved one.
    expires: Span | None
    description: str
    # Whether the servers were down, or the rule was pending after a restart.
    is_lost: bool
    is_from_prometheus: bool = False


@dataclass
class Silence:
    alert: str
    creation: Span
    ending: Span


@dataclass
class Facts:
    posts: dict[str, list[Post]]
    # Each with the reload that brought it.
    settings: list[tuple[Span, Settings]]
    # From the signal until both programs answer again. The stories of a batch share these three lists.
    outages: list[Span]
    # When AMServer may have stood still, because the machine was busy.
    standstills: list[Span]
    # When the servers were killed.
    kills: list[float]
    silences: list[Silence] = field(default_factory=list)
    # Whether resolved alerts are collected every few seconds.
    collects_often: bool = False

    def with_applied(self, request: Span) -> "Facts":
        """The facts as a flush sees them once a request has taken effect, although it has no response yet."""
        moment = math.nextafter(request.begin, -math.inf)
        before = Span(moment, moment)
        return replace(
            self,
            settings=[(before if reload == request else reload, one) for reload, one in self.settings],
            posts={
                alert: [replace(one, request=before) if one.request == request else one for one in posts]
                for alert, posts in self.posts.items()
            },
        )

    def possibilities(self, alert: str, span: Span) -> Iterator[tuple[State, str | None]]:
        """Each state that an alert may have had, with its description."""
        posts = self.posts[alert]
        taken = self.received(alert)
        if not taken or span.begin <= taken[0].request.end:
            yield State.RESOLVED, None
        for post, following in zip(taken, [*taken[1:], None], strict=False):
            if following and following.request.end < span.begin:
                continue
            if post.request.begin > span.end:
                return
            valid = Span(
                max(span.begin, post.request.begin),
                min(span.end, following.request.end if following else math.inf),
            )
            until = following.request.begin if following else math.inf
            lost = [one for one in posts if one.is_lost and post.request.end <= one.request.begin <= until]
            for state, lasts in self.course(post, lost):
                if lasts.overlaps(valid):
                    yield state, post.description

    def course(self, post: Post, lost: list[Post]) -> Iterator[tuple[State, Span]]:
        """What becomes of a post if no other one arrives."""
        if post.expires is None:
            yield State.RESOLVED, Span(-math.inf)
            return
        yield State.FIRING, Span(-math.inf, post.expires.end)
        resolved, remembered = post.expires.begin, post.expires.end
        # The sender's word counts even if it found the servers down.
        if lost and lost[0].request.begin < resolved and all(one.expires for one in lost):
            resolved = max(one.expires.begin for one in lost if one.expires)
        yield State.RESOLVED, Span(resolved)
        if post.is_from_prometheus:
            remembered += RESOLVE_GRACE
        for gap in sorted(self.outages + self.standstills, key=lambda one: one.begin):
            if post.request.begin < gap.end and gap.begin < remembered + UNWRITTEN:
                remembered = max(remembered, gap.end + UNCONFIRMED)
        if remembered > post.expires.end:
            # A kill may have cost this post, and the one before it.
            is_unwritten = any(0 < time - post.request.begin < UNWRITTEN for time in self.kills)
            yield State.UNCONFIRMED, Span(post.expires.begin - is_unwritten * 2 * RESEND_INTERVAL, remembered)

    def awaits_sender_after_gap(self, alert: str, span: Span) -> bool:
        """Whether an alert may have been unconfirmed even without the resolve grace."""
        posts = [replace(one, is_from_prometheus=False) for one in self.posts[alert]]
        return State.UNCONFIRMED in replace(self, posts={alert: posts}).states(alert, span)

    def has_expired(self, alert: str, span: Span) -> bool:
        """Whether an alert was over throughout a span, and only its resolve grace may have kept it."""
        states = self.states(alert, span)
        return states == {State.RESOLVED, State.UNCONFIRMED} and not self.awaits_sender_after_gap(alert, span)

    def expiries(self, alert: str) -> Iterator[tuple[Span, Post | None]]:
        """When an alert may have begun a resolve grace, each with the next post."""
        posts = self.received(alert)
        for post, following in zip(posts, [*posts[1:], None], strict=False):
            renewed = following.request.end if following else math.inf
            if post.is_from_prometheus and post.expires and post.expires.begin < renewed:
                yield post.expires, following

    def returns(self, alert: str) -> list[Span]:
        """The posts with which an alert may have fired again in its resolve grace."""
        return [
            post.request
            for _, post in self.expiries(alert)
            if post and post.expires and State.UNCONFIRMED in self.states(alert, post.request)
        ]

    def last_written(self, alert: str, moment: float) -> set[str | None]:
        """The descriptions that an alert may have if nobody has posted it since a kill."""
        posted = [post.request.end for post in self.received(alert)]
        return {
            text
            for kill in self.kills
            if kill < moment and not any(kill < time < moment for time in posted)
            for _, text in self.possibilities(alert, Span(kill - UNWRITTEN, kill))
        }

    def has_stored_end(self, alert: str, span: Span) -> bool:
        """Whether an alert may have resolved before a recent stop, and nobody has posted it since."""
        posted = [post.request for post in self.received(alert)]
        return any(
            outage.begin < span.begin < outage.end + RESEND_WINDOW
            and State.RESOLVED in self.states(alert, outage)
            and not any(outage.begin < one.begin and one.end < span.begin for one in posted)
            for outage in self.outages
        )

    def received(self, alert: str) -> list[Post]:
        return [post for post in self.posts[alert] if not post.is_lost]

    def moments(self, alerts: Iterable[str]) -> list[float]:
        """The times just after each post, expiry and silence of some alerts."""
        spans: list[Span] = []
        for alert in alerts:
            posts = self.received(alert)
            spans += [post.request for post in posts]
            spans += [one.ending for one in self.silences if one.alert == alert]
            spans += [
                post.expires
                for post, following in zip(posts, [*posts[1:], None], strict=False)
                if post.expires and (not following or post.expires.begin < following.request.end)
            ]
        return sorted({span.just_after for span in spans})

    def states(self, alert: str, span: Span) -> set[State]:
        return {state for state, _ in self.possibilities(alert, span)}

    def possible_settings(self, span: Span) -> list[Settings]:
        ends = [reload.end for reload, _ in self.settings[1:]] + [math.inf]
        return [
            settings
            for (reload, settings), end in zip(self.settings, ends, strict=True)
            if Span(reload.begin, end).overlaps(span)
        ]

    def inhibition(self, alert: str, span: Span) -> set[bool]:
        """Whether an alert was inhibited: one answer, or both."""
        if alert == SOURCE or SOURCE not in self.posts:
            return {False}
        # An unconfirmed source inhibits only what has not been posted since the gap.
        answers = {State.FIRING: {True}, State.UNCONFIRMED: {True, False}, State.RESOLVED: {False}}
        return {
            settings.inhibits and answer
            for settings in self.possible_settings(span)
            for state in self.states(SOURCE, span)
            for answer in answers[state]
        }

    def muting(self, alert: str, span: Span) -> set[bool]:
        """Whether an alert was silenced or inhibited: one answer, or both."""
        silences = [one for one in self.silences if one.alert == alert]
        if any(Span(one.creation.end, one.ending.begin).contains(span) for one in silences):
            return {True}
        if any(Span(one.creation.begin, one.ending.end).overlaps(span) for one in silences):
            return {True} | self.inhibition(alert, span)
        return self.inhibition(alert, span)

    def is_steady(self, span: Span) -> bool:
        """Whether the servers were up, and nothing changed that decides about notifications."""
        return (
            not any(outage.overlaps(span) for outage in self.outages)
            and len(self.possible_settings(span)) == 1
            and all(len(self.states(one, span)) == len(self.muting(one, span)) == 1 for one in self.posts)
        )
