"""Plays random stories against AMServer and Alertmanager, and compares what their receivers get.

A story fails if Alertmanager rightly sent something that AMServer did not, or if AMServer sent something
false, later than its timers allow, or without a like message of Alertmanager. It also fails if a page
that opened an incident at PagerDuty is lost or late. A seed always gives the same steps, at slightly
different times. --seed and --count replace the default seeds, and --verbose also prints those that pass.
"""

import shutil
import traceback
from concurrent.futures import ThreadPoolExecutor, as_completed
from itertools import groupby

import pytest

from differences import Results
from scenarios.comparison.stories.player import BatchPlayer
from scenarios.comparison.stories.report import describe_finding, print_pages, print_shares, transcript
from scenarios.comparison.stories.script import BATCH_SIZE, draw_batch, draw_story

pytestmark = [pytest.mark.part("stories"), pytest.mark.exclusive, pytest.mark.prints_results]


def seed_range(first, count, *marks):
    return pytest.param(range(first, first + count), marks=marks, id=f"seeds-{first}-to-{first + count - 1}")


def pytest_generate_tests(metafunc):
    first, count = metafunc.config.getoption("seed"), metafunc.config.getoption("count")
    ranges = [seed_range(40, 20, pytest.mark.ci)] if first is None and count is None else []
    # The count has no limit, so only each batch has a timeout.
    marks = pytest.mark.weekly, pytest.mark.timeout(0)
    ranges.append(seed_range(first or 0, 200 if count is None else count, *marks))
    metafunc.parametrize("seeds", ranges)


@pytest.mark.usefixtures("exact_comparison")
def test_stories_differ_only_as_intended(seeds, amserver, alertmanager, pytestconfig, tmp_path, exit_stack):
    assert seeds, "--count must be at least 1"

    def play(number, batch_seeds, directory):
        directory.mkdir()
        stories = [draw_story(seed) for seed in batch_seeds]
        batch = BatchPlayer(draw_batch(number), stories, amserver, alertmanager, str(directory))
        batch.play()
        return batch.players

    pool = ThreadPoolExecutor(pytestconfig.getoption("jobs"))
    exit_stack.callback(pool.shutdown, cancel_futures=True)
    batches = {}
    for number, group in groupby(seeds, lambda seed: seed // BATCH_SIZE):
        batch_seeds = list(group)
        name, directory = f"{batch_seeds[0]} to {batch_seeds[-1]}", tmp_path / str(batch_seeds[0])
        batches[pool.submit(play, number, batch_seeds, directory)] = name, directory

    results, played = Results("stories", "AMServer", is_alertmanager=False), []
    for future in as_completed(batches):
        (name, directory), failed_before = batches[future], len(results.different)
        try:
            players = future.result()
        except Exception:
            players = []
            results.add(name, [("not played", traceback.format_exc())])
        played += players
        for player in players:
            case = str(player.story.seed)
            results.add(case, [(one.kind, describe_finding(one)) for _, one in player.findings])
            if pytestconfig.getoption("verbose") > 0 or case in results.different:
                print(transcript(player), end="\n\n", flush=True)
        if len(results.different) > failed_before:
            print(f"the logs and data are in {directory}\n", flush=True)
        else:
            print(f"passed     {name}", flush=True)
            shutil.rmtree(directory)

    ours = sum(one.is_delivered for player in played for one in player.judge.ours)
    theirs = sum(one.is_delivered for player in played for one in player.judge.theirs)
    print(f"seeds {seeds[0]} to {seeds[-1]}: {ours} notifications, and {theirs} of Alertmanager")
    print_pages([player.verdict for player in played])
    print_shares([player.verdict for player in played], results.table)
    results.close()
    assert not results.different, f"these seeds failed: {', '.join(results.different)}"
