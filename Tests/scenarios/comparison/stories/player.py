"""Plays the stories of a batch against one process of each program, and records the facts."""

import json
import math
import time
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from scenarios.comparison.stories.facts import Facts, Post, Silence, Span
from scenarios.comparison.stories.judge import LAG, RETRIES, Finding, Judge
from scenarios.comparison.stories.script import (
    LABELS,
    LIFETIME,
    NEWCOMERS,
    PENDING,
    RESEND_INTERVAL,
    RESOLVE_GRACE,
    Action,
    Batch,
    Event,
    Sender,
    Step,
    Story,
)
from scenarios.comparison.stories.servers import ANSWERS, Program, now
from scenarios.comparison.stories.verdict import Verdict
from scenarios.support import stamp
from server_process import TestError

# Stories and disruptions are generators that take turns in one thread. Each yields while it waits.
Waiting = Iterator[None]
POLL_INTERVAL = 0.2
# A batch takes about 90 s on the programs' clocks. These limits end one that gets nowhere.
LONGEST_BATCH = 400
LONGEST_STANDSTILL = 180
HOUR = 3600
# The link that gives an alert the resolve grace.
GENERATOR_URL = "http://127.0.0.1:9090/graph?g0.expr=up+%3D%3D+0&g0.tab=1"


def wait(seconds: float) -> Waiting:
    end = now() + seconds
    while now() < end:
        yield


@dataclass
class SentAlert:
    """An alert as its sender has it."""

    name: str
    sender: Sender
    starts: float
    description: str
    resolved: float | None = None
    next_post: float = 0
    pending_until: float = 0

    @property
    def lifetime(self) -> float:
        return HOUR if self.sender is Sender.ONCE else LIFETIME

    @property
    def is_from_prometheus(self) -> bool:
        return self.sender in (Sender.PROMETHEUS, Sender.REBOOTED)

    def is_pending(self, moment: float) -> bool:
        return not self.resolved and moment < self.pending_until

    def restart_sender(self) -> None:
        """It forgets its ends, and what still fires begins anew."""
        if self.resolved:
            self.next_post = math.inf
        elif not self.is_pending(now()):
            self.starts = self.pending_until = now() + PENDING

    def body(self, seed: int, moment: float) -> dict[str, object]:
        body: dict[str, object] = {
            "labels": LABELS[self.name] | {"story": str(seed)},
            "annotations": {"description": self.description},
        }
        if self.sender is not Sender.WITHOUT_TIMES:
            body |= {"startsAt": stamp(self.starts), "endsAt": stamp(moment + self.lifetime)}
        if self.is_from_prometheus:
            body["generatorURL"] = GENERATOR_URL
        if self.resolved:
            body["endsAt"] = stamp(self.resolved)
        return body

    def expiry(self, request: Span) -> Span | None:
        latest = request.end if self.sender is Sender.WITHOUT_TIMES else request.begin
        return None if self.resolved else Span(request.begin + self.lifetime, latest + self.lifetime)


class BatchPlayer:
    def __init__(self, batch: Batch, stories: list[Story], ours: str, theirs: str, folder: str) -> None:
        self.batch = batch
        self.answers: dict[str, int | None] = {}
        self.ours = Program("AMServer", ours, folder, batch, self.answers)
        self.ours.flags.append(f"--alerts.resolve-grace={RESOLVE_GRACE:.0f}s")
        self.theirs = Program("Alertmanager", theirs, folder, batch, self.answers)
        self.programs = (self.ours, self.theirs)
        self.outages: list[Span] = []
        self.kills: list[float] = []
        self.begin = now()
        self.players = [StoryPlayer(story, self) for story in stories]

    @property
    def is_up(self) -> bool:
        return not self.outages or self.outages[-1].end < math.inf

    def play(self) -> None:
        try:
            self.configure(0)
            for program in self.programs:
                program.start()
            running = [self.disrupt(), *(player.play() for player in self.players)]
            while running:
                time.sleep(POLL_INTERVAL)
                self.post_alerts()
                for program in self.programs:
                    program.collect()
                    self.check_progress(program)
                running = [one for one in running if next(one, "over") is None]
        finally:
            for program in self.programs:
                program.close()
        for player in self.players:
            player.findings += player.verdict.findings()

    def configure(self, reloads: int) -> None:
        stories = [player.story for player in self.players]
        self.ours.configure([replace(one.settings[reloads], **one.wrong_timers) for one in stories])
        self.theirs.configure([one.settings[reloads] for one in stories])

    def check_progress(self, program: Program) -> None:
        if now() - max(program.starts[-1:] + program.clock.ticks[-1:]) > LONGEST_STANDSTILL:
            raise TestError(f"{program.name} has notified nothing for {LONGEST_STANDSTILL} s")
        if program.clock.elapsed(Span(self.begin)) > LONGEST_BATCH:
            raise TestError(f"the stories are not over after {LONGEST_BATCH} s of {program.name}'s clock")

    def post_alerts(self) -> None:
        """Posts all that are due in one request, so that a slow machine does not let them expire."""
        begin = now()
        due = [
            (player, alert)
            for player in self.players
            for alert in player.alerts.values()
            if alert.next_post <= begin
        ]
        bodies = [one.body(by.story.seed, begin) for by, one in due if not one.is_pending(begin)]
        if bodies and self.is_up:
            self.request("POST", "/api/v2/alerts", bodies)
        request = Span(begin, now())
        for player, alert in due:
            player.record_post(alert, request)

    def disrupt(self) -> Waiting:
        reloads = 0
        for disruption, newcomer in zip(self.batch.disruptions, NEWCOMERS, strict=False):
            yield from wait(disruption.delay)
            self.note(disruption.event.value)
            if disruption.event is Event.RELOAD:
                reloads += 1
                yield from self.fire(newcomer)
                self.reload(reloads)
                continue
            self.outages.append(Span(now()))
            if disruption.event is Event.KILL:
                self.kills.append(now())
            for program in self.programs:
                (program.server.kill if disruption.event is Event.KILL else program.server.stop)()
            yield from wait(disruption.downtime)
            for program in reversed(self.programs):
                program.start()
            self.outages[-1] = Span(self.outages[-1].begin, now())
            self.note("started")
            for alert in (alert for player in self.players for alert in player.alerts.values()):
                if alert.sender is Sender.REBOOTED:
                    alert.restart_sender()
            yield from self.fire(newcomer)

    def fire(self, newcomer: str) -> Waiting:
        for player in self.players:
            if newcomer in player.story.senders:
                yield from player.perform(Step(0, newcomer, Action.FIRE))
        self.post_alerts()

    def reload(self, number: int) -> None:
        settings = [player.story.settings[number] for player in self.players]
        self.configure(number)
        request = self.request("POST", "/-/reload")
        for player, new in zip(self.players, settings, strict=True):
            if new != player.facts.settings[-1][1]:
                player.note(str(new))
            player.facts.settings.append((request, new))

    def request(self, method: str, target: str, body: object = None) -> Span:
        begin = now()
        for program in self.programs:
            program.request(method, target, body)
        return Span(begin, now())

    def note(self, text: str) -> None:
        for player in self.players:
            player.note(text)


class StoryPlayer:
    def __init__(self, story: Story, batch: BatchPlayer) -> None:
        self.story, self.batch = story, batch
        posts: dict[str, list[Post]] = {alert: [] for alert in story.senders}
        settings = [(Span(-math.inf, -math.inf), story.settings[0])]
        self.facts = Facts(posts, settings, batch.outages, batch.ours.clock.standstills, batch.kills)
        self.facts.collects_often = batch.ours.collects_often
        self.judge = Judge(story.seed, self.facts, batch.ours, batch.theirs)
        self.alerts: dict[str, SentAlert] = {}
        # For each alert, its last silence with the id in each program.
        self.silences: dict[str, tuple[Silence, list[str]]] = {}
        self.failing: set[str] = set()
        self.descriptions = 0
        self.notes: list[tuple[float, str]] = []
        self.findings: list[tuple[float, Finding]] = []

    @cached_property
    def verdict(self) -> Verdict:
        """For a story that is over."""
        return Verdict(self.judge)

    def note(self, text: str) -> None:
        self.notes.append((now(), text))

    def play(self) -> Waiting:
        for steps in self.story.rounds:
            for step in steps:
                while step.after_page and not (self.judge.ours and self.judge.theirs):
                    yield
                yield from wait(step.delay)
                yield from self.perform(step)
                # The alert is posted before the next step.
                yield
            yield from self.hold_still()

    def hold_still(self) -> Waiting:
        """Waits until both programs have flushed all groups, and AMServer has sent what it owes."""
        settings, clock = self.story.settings[0], self.batch.ours.clock
        flushed = max(settings.group_wait, settings.group_interval) + LAG
        begin, owed_since = now(), dict[Finding, float]()
        while True:
            yield from wait(0.4)
            span = Span(begin, now())
            if not self.facts.is_steady(span):
                begin, owed_since = span.end, {}
                continue
            if any(program.clock.elapsed(span) <= flushed for program in self.batch.programs):
                continue
            owed = self.judge.missing(span, self.failing)
            owed_since = {finding: owed_since.get(finding, span.end) for finding in owed}
            is_retrying = self.judge.was_retrying(span)
            patience = RESEND_INTERVAL + flushed + (2 * RETRIES if is_retrying else 0)
            if all(clock.elapsed(Span(since, span.end)) > patience for since in owed_since.values()):
                break
        self.note("compared")
        known = [finding for _, finding in self.findings]
        self.findings += [(span.end, finding) for finding in owed_since if finding not in known]
        if not is_retrying:
            self.judge.steady_spans.append(span)

    def perform(self, step: Step) -> Waiting:
        name, action = step.subject, step.action
        is_about_silence = action in (Action.SILENCE, Action.SILENCE_BRIEFLY, Action.EXPIRE_SILENCE)
        while is_about_silence and not self.batch.is_up:
            yield
        self.note(f"{name} {action.value}")
        match action:
            case Action.FIRE:
                self.alerts[name] = SentAlert(name, self.story.senders[name], now(), self.new_description())
            case Action.RESOLVE:
                self.change(name, starts=min(self.alerts[name].starts, now()), resolved=now())
            case Action.ABANDON:
                self.alerts[name].next_post = math.inf
            case Action.RESTART_SENDER:
                self.change(name, starts=now())
            case Action.DESCRIBE:
                self.change(name, description=self.new_description())
            case Action.SILENCE | Action.SILENCE_BRIEFLY:
                self.silence(name, HOUR if action is Action.SILENCE else 3)
            case Action.EXPIRE_SILENCE:
                self.expire_silence(name)
            case _:
                self.batch.answers[f"/{self.story.seed}/{name}"] = ANSWERS[action]
                (self.failing.discard if action is Action.RECOVER else self.failing.add)(name)

    def change(self, alert: str, **values: Any) -> None:
        self.alerts[alert] = replace(self.alerts[alert], next_post=0, **values)

    def new_description(self) -> str:
        self.descriptions += 1
        return str(self.descriptions)

    def record_post(self, alert: SentAlert, request: Span) -> None:
        is_lost = not self.batch.is_up or alert.is_pending(request.begin)
        is_prometheus = alert.is_from_prometheus
        post = Post(request, alert.starts, alert.expiry(request), alert.description, is_lost, is_prometheus)
        self.facts.posts[alert.name].append(post)
        if alert.resolved:
            repeats_until = alert.resolved + self.story.resends_resolved_for
            repeats = is_prometheus and request.begin < repeats_until
        else:
            repeats = alert.sender is not Sender.ONCE
        alert.next_post = request.begin + RESEND_INTERVAL if repeats else math.inf

    def silence(self, alert: str, seconds: float) -> None:
        begin, ids, ends = now(), [], []
        labels = {"story": str(self.story.seed), "instance": alert}
        for program in self.batch.programs:
            # A program refuses a silence that is over by the time at which it reads the request.
            ends.append(now() + seconds)
            answer = program.request(
                "POST",
                "/api/v2/silences",
                {
                    "matchers": [
                        {"name": key, "value": text, "isRegex": False} for key, text in labels.items()
                    ],
                    "startsAt": stamp(begin),
                    "endsAt": stamp(ends[-1]),
                    "createdBy": "story",
                    "comment": "story",
                },
                tolerates=() if seconds == HOUR else (400,),
            )
            ids.append(json.loads(answer)["silenceID"] if "silenceID" in answer else "")
        silence = Silence(alert, Span(begin, now()), Span(min(ends), max(ends)))
        self.facts.silences.append(silence)
        self.silences[alert] = (silence, ids)

    def expire_silence(self, alert: str) -> None:
        silence, (our_id, their_id) = self.silences.pop(alert)
        begin = now()
        self.batch.ours.request("DELETE", f"/api/v2/silence/{our_id}")
        # A kill costs Alertmanager its latest silences.
        self.batch.theirs.request("DELETE", f"/api/v2/silence/{their_id}", tolerates=(404,))
        silence.ending = Span(begin, now())
