"""Finds the notifications of AMServer that Alertmanager did not send, or sent more than a flush earlier.

A short state may be seen by one side only. So each piece of news in a notification is judged if it stayed
true until a flush of Alertmanager was due. Repeats are left to the judges of `repeat_interval`.
"""

import math
from collections.abc import Iterator
from dataclasses import replace

from scenarios.comparison.stories.duties import Duties, Duty
from scenarios.comparison.stories.facts import Span, State
from scenarios.comparison.stories.judge import LAG, Finding, Judge, delivered, last_mention
from scenarios.comparison.stories.script import WEBHOOKS
from scenarios.comparison.stories.servers import Notification


class PairJudge:
    def __init__(self, judge: Judge) -> None:
        self.judge, self.facts = judge, judge.facts
        duties = Duties(judge, judge.their_clock, judge.theirs)
        self.their_duties = {alert: list(duties.by_interval(alert)) for alert in self.facts.posts}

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
        """Alertmanager has not told the receiver what is new in a notification."""
        if earlier and self.judge.may_be_unrecorded(earlier[-1]):
            return
        known = earlier[-1].firing if earlier else {}
        news = [alert for alert in new.firing if alert not in known] + list(new.resolved)
        duties = [duty for alert in news if (duty := self.their_duty(alert, new))]
        if not news and not new.is_repeat:
            duties = self.duties_for_new_incidents(new, earlier[-1])
        for duty in duties:
            if not duty.is_met(theirs):
                what = "page" if duty.fires else "resolved notification"
                yield f"extra {what}{self.circumstance(duty, theirs)}", duty.alert

    def their_duty(self, alert: str, new: Notification) -> Duty | None:
        """Alertmanager's first flush that had to see an alert as a notification has it. One at which it
        knew the alert is preferred."""
        duties = [
            duty
            for duty in self.their_duties[alert]
            if duty.channel == new.channel
            and duty.fires == (alert in new.firing)
            and duty.span.begin - LAG <= new.time <= duty.span.end
        ]
        return min(duties, key=self.is_forgotten, default=None)

    def duties_for_new_incidents(self, new: Notification, last: Notification) -> list[Duty]:
        """A notification that lists only known alerts says that one of them has ended and fires again."""
        duties = []
        for alert in new.firing:
            if self.judge.may_be_new_page(alert, new, last):
                duty, end = self.their_duty(alert, new), self.judge.last_seen_resolved([alert], new.time)
                if not duty or end < last.time:
                    return []
                duties.append(replace(duty, last_end=end))
        return duties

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

    def is_undisturbed(self, span: Span, new: Notification) -> bool:
        """Whether the webhook worked, the machine ran, and the story's settings stayed the same."""
        attempts = [one for one in self.judge.ours + self.judge.theirs if one.channel == new.channel]
        return (
            not any(not one.is_delivered and span.begin <= one.time <= span.end for one in attempts)
            and not any(self.judge.was_retrying(span, replace(new.channel, webhook=one)) for one in WEBHOOKS)
            and not any(one.overlaps(span) for one in self.facts.standstills)
            and len(set(self.facts.possible_settings(span))) == 1
        )

    def is_forgotten(self, duty: Duty) -> bool:
        """Whether nobody has posted the alert since Alertmanager's start."""
        posted = (post.request.end for post in self.facts.received(duty.alert))
        heard = max((time for time in posted if time < duty.span.begin), default=-math.inf)
        return any(heard < outage.begin < duty.span.begin for outage in self.facts.outages)

    def has_missed_end(self, duty: Duty, word: Notification) -> bool:
        """Whether the last incident ended without any post after a stop, so that its log still lists it."""
        posted = [post.request.end for post in self.facts.received(duty.alert)]
        return any(
            word.time < outage.end < duty.last_end
            and not any(outage.end < time < duty.last_end for time in posted)
            for outage in self.facts.outages
        )

    def may_have_expired(self, word: Notification, duty: Duty) -> bool:
        """Whether two repeat intervals, for which it keeps an entry, were over before the flush was due."""
        settings = self.facts.settings[0][1]
        return word.time + 2 * settings.repeat_interval < duty.span.begin + settings.group_interval

    def may_be_collected(self, duty: Duty) -> bool:
        """Whether a reload came before the flush, and rebuilt the group after the alert was collected."""
        reloads = (reload for reload, _ in self.facts.settings[1:])
        return self.facts.collects_often and any(reload.overlaps(duty.span) for reload in reloads)

    def has_lost_end_of_silence(self, duty: Duty) -> bool:
        """Whether the first outage after a silence was expired was a kill, so that it may be active again."""
        for silence in self.facts.silences:
            outage = next((one for one in self.facts.outages if one.begin > silence.ending.begin), None)
            if (
                silence.alert == duty.alert
                and outage
                and outage.begin < duty.span.begin
                and any(outage.begin <= time <= outage.end for time in self.facts.kills)
            ):
                return True
        return False

    def follows_unreported_expiry(self, word: Notification, duty: Duty) -> bool:
        """Whether an alert failed anew after an expiry in its group, of which the webhook is not told."""
        return (
            not WEBHOOKS[duty.channel.webhook]
            and self.judge.last_seen_resolved([duty.alert], duty.span.end) > word.time
            and any(
                word.time < expiry.end < duty.span.end
                for alert in self.judge.members(duty.channel)
                for expiry, _ in self.facts.expiries(alert)
            )
        )

    def circumstance(self, duty: Duty, theirs: list[Notification]) -> str:
        """The words by which differences.tsv knows an intended case. A kill or a mute counts only if it met
        this alert, after Alertmanager's last word about it."""
        if self.is_forgotten(duty):
            return " of an alert that Alertmanager has forgotten"
        if self.has_lost_end_of_silence(duty):
            return " after a kill"
        word = last_mention([one for one in theirs if one.time <= duty.span.end], duty.alert)
        if not word:
            return ""
        if duty.fires and self.has_missed_end(duty, word):
            return " of an alert that Alertmanager has forgotten"
        if any(word.time - LAG < time < duty.span.end for time in self.facts.kills):
            return " after a kill"
        if True in self.facts.muting(duty.alert, Span(word.time, duty.span.end)):
            return " after a mute"
        if duty.fires and self.follows_unreported_expiry(word, duty):
            return " after an expiry"
        if not duty.fires and self.may_have_expired(word, duty):
            return " after Alertmanager's log entry expired"
        if not duty.fires and self.may_be_collected(duty):
            return " that Alertmanager collected before a reload"
        return ""
