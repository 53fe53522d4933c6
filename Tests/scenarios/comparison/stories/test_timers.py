"""Tests the judge of the timers with made-up facts. It starts no program."""

import math
from dataclasses import replace
from types import SimpleNamespace

import pytest

from scenarios.comparison.stories.facts import Facts, Post, Silence, Span
from scenarios.comparison.stories.judge import Judge
from scenarios.comparison.stories.script import SOURCE, Settings
from scenarios.comparison.stories.servers import TICK, Clock
from scenarios.comparison.stories.timers import TimerJudge

pytestmark = [pytest.mark.ci, pytest.mark.part("judges")]

SETTINGS = Settings(
    0, (), group_wait=1, group_interval=10, repeat_interval=3600, inhibits=False, receiver="a"
)
# The server applies this request, and starts the group's timer, at some time in these five seconds.
SLOW_REQUEST = Span(20, 25)
BEFORE, DURING, NEVER = Span(19, 19.1), Span(23, 23.1), Span(3600, 3600)


def firing(request, until=NEVER):
    return Post(request, starts=0, expires=until, description="1", is_lost=False)


def is_due_within_group_wait(occasion, posts, *, settings=SETTINGS, silence_ends=None, before_reload=None):
    """Whether the judge demands a notification of alert `a` after the slow request."""
    start = Span(-math.inf, -math.inf)
    reloads = [(start, before_reload), (SLOW_REQUEST, settings)] if before_reload else [(start, settings)]
    silences = [Silence("a", Span(0, 0), silence_ends)] if silence_ends else []
    clock = Clock()
    clock.ticks = [TICK * number for number in range(200)]
    program = SimpleNamespace(clock=clock, notifications={0: []}, events={0: []})
    timers = TimerJudge(Judge(0, Facts(posts, reloads, [], [], [], silences), program, program))
    return f"not sent within group_wait {occasion}" in {kind for kind, _ in timers.deadlines_of("a")}


@pytest.mark.parametrize(("ends", "is_due"), [(BEFORE, True), (DURING, False)], ids=["before", "during"])
class TestAFlushDuringASlowRequestMayMissAChange:
    def test_a_silence_ends_around_a_reload(self, ends, is_due):
        posts = {"a": [firing(Span(1, 1))]}
        found = is_due_within_group_wait("of a reload", posts, silence_ends=ends, before_reload=SETTINGS)
        assert found == is_due

    def test_an_alert_expires_around_a_reload(self, ends, is_due):
        posts = {"a": [firing(Span(1, 1), until=ends)]}
        assert is_due_within_group_wait("of a reload", posts, before_reload=SETTINGS) == is_due

    def test_a_silence_ends_around_the_first_post(self, ends, is_due):
        posts = {"a": [firing(SLOW_REQUEST)]}
        assert is_due_within_group_wait("of a new group", posts, silence_ends=ends) == is_due


def test_an_inhibition_that_the_reload_removes_excuses_nothing():
    posts = {"a": [firing(Span(1, 1))], SOURCE: [firing(Span(1, 1))]}
    assert is_due_within_group_wait("of a reload", posts, before_reload=replace(SETTINGS, inhibits=True))


def test_an_inhibition_that_the_first_post_ends_excuses_nothing():
    resolution = replace(firing(SLOW_REQUEST), expires=None)
    posts = {"a": [firing(SLOW_REQUEST)], SOURCE: [firing(Span(1, 1)), resolution]}
    settings = replace(SETTINGS, group_by=("alertname",), inhibits=True)
    assert is_due_within_group_wait("of a new group", posts, settings=settings)
