"""Tests the judges of the stories: each fault that is put into a story on purpose must make it fail.

    stories_faults.py AMSERVER ALERTMANAGER

For wrong timers, AMServer really runs with them. Dropped and added notifications are changes to what its
receiver has recorded.
"""

import copy
import sys
import tempfile
from dataclasses import replace

from differences import IntendedDifferences
from scenarios.comparison.test_stories import transcript
from scenarios.comparison.stories.player import BatchPlayer, StoryPlayer
from scenarios.comparison.stories.script import Action, Batch, Sender, Settings, Step, Story
from scenarios.comparison.stories.servers import TICK, Notification
from scenarios.comparison.stories.verdict import Verdict

# On a busy machine the judges' clock runs slow. These leave room for it to lose a third of its ticks.
WAIT, INTERVAL = 1, 20
# What AMServer gets, and the finding that must follow.
WRONG_TIMERS = [
    ({"group_interval": 2 * INTERVAL}, "not sent within group_interval"),
    ({"group_interval": 1}, "sent before group_interval"),
    ({"group_wait": INTERVAL}, "not sent within group_wait of a new group"),
]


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


def main(amserver: str, alertmanager: str) -> None:
    timers = [{}, *(wrong for wrong, _ in WRONG_TIMERS)]
    stories = [story(seed, wrong) for seed, wrong in enumerate(timers)]
    with tempfile.TemporaryDirectory(prefix="stories-") as folder:
        batch = BatchPlayer(Batch(False, False, []), stories, amserver, alertmanager, folder)
        batch.play()
    right, *others = batch.players
    sent = right.judge.ours
    assert len(sent) == 4 and not right.findings, transcript(right)
    print("ok: the story passes without a fault")
    for player, (wrong, kind) in zip(others, WRONG_TIMERS, strict=True):
        assert kind in failures(player), transcript(player)
        print(f"ok: with {wrong} it fails: {kind}")
    for one in sent:
        assert failures(right, [other for other in sent if other is not one]), f"{one} may be dropped"
        assert failures(right, [*sent, replace(one, time=one.time + TICK)]), f"{one} may be added"
    print("ok: it fails if any one notification is dropped, or added once more")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
