"""Tests the judge of the pager's incidents with made-up facts. It starts no program."""

import math
from types import SimpleNamespace

import pytest

from scenarios.comparison.stories.facts import Facts, Post, Silence, Span
from scenarios.comparison.stories.incidents import BRIEF, PAGED, RETURNED, IncidentJudge
from scenarios.comparison.stories.judge import Judge
from scenarios.comparison.stories.script import LIFETIME, PAGERDUTY, Settings
from scenarios.comparison.stories.servers import TICK, Channel, Clock, Notification

pytestmark = [pytest.mark.ci, pytest.mark.part("judges")]

SETTINGS = Settings(0, (), group_wait=1, group_interval=6, repeat_interval=3600, inhibits=False, receiver="a")
LOST, LATE = "lost page at the pager", "late page at the pager"


def posts(begin, end):
    """Prometheus repeats an alert, and never posts its end."""
    return [
        Post(Span(at, at), begin, Span(at + LIFETIME, at + LIFETIME), "1", False, is_from_prometheus=True)
        for at in range(begin, end, 2)
    ]


def event(at, firing="", resolved=""):
    channel = Channel.of("a", SETTINGS, PAGERDUTY)
    return Notification(at, 0, channel, {}, 200, False, dict.fromkeys(firing), dict.fromkeys(resolved))


def judge(ours, *, failing="b", at=30, silences=()):
    """`a` pages at 1, and expires at 10. Alertmanager closes the incident at 13, and pages again."""
    alerts = {"a": posts(0, 3), "b": []}
    alerts[failing] += posts(at, 90)
    clock = Clock()
    clock.ticks = [TICK * number for number in range(200)]
    theirs = [event(1, "a"), event(13, resolved="a"), event(at + 1, failing)]
    programs = (
        SimpleNamespace(clock=clock, notifications={0: []}, events={0: events})
        for events in ([event(1, "a"), *ours], theirs)
    )
    facts = Facts(alerts, [(Span(-math.inf, -math.inf), SETTINGS)], [], [], [], list(silences))
    return IncidentJudge(Judge(0, facts, *programs))


def second_page(*arguments, **options):
    (_, first), (_, second) = judge(*arguments, **options).pages()
    assert first == PAGED
    return second


@pytest.mark.parametrize(
    ("ours", "outcome"),
    [
        pytest.param([event(31, resolved="a"), event(33, "b")], PAGED, id="resolution-first"),
        pytest.param([event(31, "ab")], LOST, id="joins-the-incident"),
        pytest.param([event(31, "b", "a")], LOST, id="resolution-in-the-trigger"),
        pytest.param([event(31, "b"), event(33, resolved="a")], LOST, id="swapped"),
        pytest.param([event(31, resolved="a"), event(37, "b")], LATE, id="waits-for-group_interval"),
    ],
)
def test_a_new_alert_needs_a_new_incident_within_group_wait(ours, outcome):
    assert second_page(ours) == outcome


@pytest.mark.parametrize(("at", "outcome"), [(30, RETURNED), (50, LOST)])
def test_the_same_alert_needs_no_page_only_within_its_grace(at, outcome):
    assert second_page([], failing="a", at=at) == outcome


def test_a_pause_of_less_than_a_flush_needs_no_page():
    assert second_page([], at=14) == BRIEF


def kinds(incidents):
    return {finding.kind for _, finding in incidents.findings()}


def test_an_incident_must_not_close_while_its_alert_fires():
    paged = [event(31, resolved="a"), event(33, "b")]
    assert not kinds(judge(paged))
    assert kinds(judge([*paged, event(50, resolved="a")])) == {"incident closed, but its alert fires"}


@pytest.mark.parametrize(("since", "is_wrong"), [(5, True), (20, False)])
def test_a_trigger_may_have_a_silenced_end_only_if_it_was_withheld_before_the_silence(since, is_wrong):
    silence = Silence("a", Span(since, since), Span(3600, 3600))
    found = kinds(judge([event(31, "b", "a")], silences=[silence]))
    assert ("in a trigger, but it is muted" in found) == is_wrong
