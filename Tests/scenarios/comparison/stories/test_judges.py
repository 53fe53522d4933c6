"""Tests the judges of the stories: each fault that is put into a story on purpose must make it fail.

For wrong timers, AMServer really runs with them. Dropped and added notifications are changes to what its
receiver has recorded.
"""

import copy
from dataclasses import replace

import pytest

from differences import IntendedDifferences
from scenarios.comparison.stories.player import BatchPlayer, StoryPlayer
from scenarios.comparison.stories.report import transcript
from scenarios.comparison.stories.script import Action, Batch, Sender, Settings, Step, Story
from scenarios.comparison.stories.servers import TICK, Notification
from scenarios.comparison.stories.verdict import Verdict

pytestmark = [pytest.mark.ci, pytest.mark.exclusive, pytest.mark.part("judges")]

# On a busy machine the judges' clock runs slow. These leave room for it to lose a third of its ticks.
WAIT, INTERVAL = 1, 20
# What AMServer gets, and the finding that must follow.
WRONG_TIMERS = {
    "long-group_interval": ({"group_interval": 2 * INTERVAL}, "not sent within group_interval"),
    "short-group_interval": ({"group_interval": 1}, "sent before group_interval"),
    "long-group_wait": ({"group_wait": INTERVAL}, "not sent within group_wait of a new group"),
}


def story(seed: int, wrong_timers: dict[str, int]) -> Story:
    """A second alert joins a group soon after its first flush."""
    settings = Settings(seed, (), WAIT, INTERVAL, 3600, inhibits=False, receiver=f"team-{seed}")
    steps = [Step(0, "a", Action.FIRE), Step(0, "b", Action.FIRE, after_page=True)]
    return Story(seed, [settings], dict.fromkeys("ab", Sender.ONCE), 0, [steps], wrong_timers)


def failures(player: StoryPlayer, received: list[Notification] | None = None) -> set[str]:
    """The kinds of findings that fail a story; with `received`, as if AMServer had sent that."""
    judge, intended = copy.copy(player.judge), IntendedDifferences("stories")
    if received is not None:
        judge.ours = sorted(received, key=lambda one: one.time)
    return {one.kind for _, one in Verdict(judge).findings() if not intended.reason("", one.kind)}


@pytest.fixture(scope="module")
def players(amserver, alertmanager, exact_comparison, tmp_path_factory):
    """Plays the story with the correct timers and with each of the wrong ones, in one batch."""
    timers = {"correct": {}} | {name: wrong for name, (wrong, _) in WRONG_TIMERS.items()}
    stories = [story(seed, wrong) for seed, wrong in enumerate(timers.values())]
    directory = str(tmp_path_factory.mktemp("judges"))
    batch = BatchPlayer(Batch(False, False, []), stories, amserver, alertmanager, directory)
    batch.play()
    return dict(zip(timers, batch.players, strict=True))


@pytest.fixture
def correct(players):
    assert len(players["correct"].judge.ours) == 4, transcript(players["correct"])
    return players["correct"]


def test_a_story_without_a_fault_passes(correct):
    assert not correct.findings, transcript(correct)


@pytest.mark.parametrize("fault", WRONG_TIMERS)
def test_a_wrong_timer_fails_the_story(players, fault):
    _, finding = WRONG_TIMERS[fault]
    assert finding in failures(players[fault]), transcript(players[fault])


def test_any_dropped_notification_fails_the_story(correct):
    sent = correct.judge.ours
    for one in sent:
        assert failures(correct, [other for other in sent if other is not one]), f"{one} may be dropped"


def test_any_added_notification_fails_the_story(correct):
    sent = correct.judge.ours
    for one in sent:
        assert failures(correct, [*sent, replace(one, time=one.time + TICK)]), f"{one} may be added"
