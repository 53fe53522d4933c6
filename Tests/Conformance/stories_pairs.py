"""Finds the notifications of AMServer that Alertmanager did not send, or sent more than a flush earlier.

A short state may be seen by one side only, and their logs differ from then on. So a notification is judged
only if both sides had told the receiver the same before it, and have had the time to see each change since.
"""

import itertools
import math
from collections.abc import Iterator

from stories_facts import Span, State
from stories_judge import LAG, Finding, Judge, delivered, last_mention
from stories_script import RESEND_INTERVAL
from stories_servers import Notification

# The distance at which the facts are looked at. A step takes longer.
SAMPLE = 0.1


class PairJudge:
    def __init__(self, judge: Judge) -> None:
        self.judge, self.facts = judge, judge.facts

    def findings(self) -> Iterator[tuple[float, Finding]]:
        for channel in dict.fromkeys(one.channel for one in self.judge.ours):
            ours, theirs = delivered(self.judge.ours, channel), delivered(self.judge.theirs, channel)
            for position, new in enumerate(ours):
                earlier = ours[:position]
                for kind, alerts in (*self.extra(new, earlier, theirs), *self.late(new, earlier, theirs)):
                    yield new.time, Finding(kind, channel, alerts)

    def extra(
        self, new: Notification, earlier: list[Notification], theirs: list[Notification]
    ) -> Iterator[tuple[str, str]]:
        """Alertmanager has sent nothing like a notification by the time that the story had held still."""
        settled = next((span for span in self.judge.steady_spans if span.end > new.time + LAG), None)
        if new.is_repeat or not settled or (earlier and self.judge.may_be_unrecorded(earlier[-1])):
            return
        if self.is_just_before_a_stop(new):
            return
        since = earlier[-1].time - LAG if earlier else -math.inf
        near = [one for one in theirs if since < one.time < settled.end + RESEND_INTERVAL]
        if any(self.says_the_same(one, new) for one in near):
            return
        lasts = [side[-1] for side in (earlier, [one for one in theirs if one.time < new.time]) if side]
        if len(lasts) == 1 or any(one.firing.keys() != lasts[0].firing.keys() for one in lasts):
            return
        begin = min((one.time for one in lasts), default=self.first_post())
        span = Span(begin - LAG if lasts else begin, settled.end)
        if self.is_undisturbed(span, new) and self.has_seen_each_change(Span(begin, span.end), new):
            known = lasts[0].firing if lasts else {}
            what = "resolved notification" if new.resolved and new.firing.keys() <= known.keys() else "page"
            yield f"extra {what}{self.circumstance(new, span)}", " ".join(new.firing | new.resolved)

    def late(
        self, new: Notification, earlier: list[Notification], theirs: list[Notification]
    ) -> Iterator[tuple[str, str]]:
        """Alertmanager has reported a state that lasted until AMServer did, more than a flush later."""
        flush = self.facts.settings[0][1].group_interval
        known = earlier[-1].firing if earlier else {}
        pages = [(alert, State.FIRING, "page") for alert in new.firing if alert not in known]
        ends = [(alert, State.RESOLVED, "resolved notification") for alert in new.resolved if alert in known]
        for alert, state, what in pages + ends:
            our_word = last_mention(earlier, alert)
            for one in theirs:
                span = Span(one.time, new.time)
                if (
                    (earlier[-1].time if earlier else -math.inf) < one.time < new.time
                    and alert in (one.firing if state is State.FIRING else one.resolved)
                    and not (state is State.FIRING and our_word and alert in our_word.firing)
                    and self.facts.states(alert, span) == {state}
                    and self.facts.muting(alert, span) == {False}
                    and self.is_undisturbed(span, new)
                    and not any(outage.overlaps(span) for outage in self.facts.outages)
                    and self.judge.clock.elapsed(span) > flush + LAG
                ):
                    yield f"late {what}", alert
                    break

    def is_just_before_a_stop(self, new: Notification) -> bool:
        """Whether the servers stopped before Alertmanager's flush of the same state had to come."""
        flush = self.facts.settings[0][1].group_interval
        return any(new.time <= outage.begin < new.time + flush + LAG for outage in self.facts.outages)

    @staticmethod
    def says_the_same(one: Notification, other: Notification) -> bool:
        return other.firing.keys() <= one.firing.keys() and other.resolved.keys() <= one.resolved.keys()

    def first_post(self) -> float:
        return min(posts[0].request.begin for posts in self.facts.posts.values() if posts)

    def is_undisturbed(self, span: Span, new: Notification) -> bool:
        """Whether the webhook worked, the machine ran, and the story's settings stayed the same."""
        attempts = [one for one in self.judge.ours + self.judge.theirs if one.channel == new.channel]
        return (
            not any(not one.is_delivered and span.begin <= one.time <= span.end for one in attempts)
            and not self.judge.was_retrying(span)
            and not any(one.overlaps(span) for one in self.facts.standstills)
            and len(set(self.facts.possible_settings(span))) == 1
        )

    def has_seen_each_change(self, span: Span, new: Notification) -> bool:
        """Whether the story has held still between any two changes of the group's alerts."""
        members = self.judge.members(self.facts.possible_settings(span)[0], new.group)
        changes = sorted(time for alert in members for time in self.changes(alert, span))
        return all(
            any(first < steady.end < second for steady in self.judge.steady_spans)
            for first, second in itertools.pairwise(changes)
        )

    def changes(self, alert: str, span: Span) -> Iterator[float]:
        """When an alert began or ceased to fire, or to be muted."""
        last = None
        for step in range(int((span.end - span.begin) / SAMPLE)):
            time = span.begin + step * SAMPLE
            moment = Span(time, time)
            fires = State.FIRING in self.facts.states(alert, moment)
            look = (fires, True in self.facts.muting(alert, moment))
            if last not in (None, look):
                yield time
            last = look

    def circumstance(self, new: Notification, span: Span) -> str:
        """The words by which differences.tsv knows an intended case."""
        for alert in new.firing | new.resolved:
            posted = [post.request.begin for post in self.facts.posts[alert] if not post.is_lost]
            heard = max((time for time in posted if time < new.time), default=math.inf)
            if any(heard < one.begin < new.time for one in self.facts.outages):
                return " of an alert that Alertmanager has forgotten"
        if any(span.begin < time < new.time for time in self.facts.kills):
            return " after a kill"
        if any(True in self.facts.muting(alert, span) for alert in new.firing | new.resolved):
            return " after a mute"
        return ""
