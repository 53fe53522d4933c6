"""Plays random stories against AMServer and Alertmanager, and compares what their receivers get.

A story fails if Alertmanager rightly sent something that AMServer did not, or if AMServer sent something
false, later than its timers allow, or without a like message of Alertmanager. A seed always gives the same
steps, at slightly different times. Exit code 0: no story failed.
"""

import argparse
import shutil
import sys
import tempfile
import traceback
from concurrent.futures import ThreadPoolExecutor, as_completed
from itertools import groupby

from differences import IntendedDifferences, Results
from server_process import TestError
from scenarios.comparison.stories.judge import Finding
from scenarios.comparison.stories.player import BatchPlayer, StoryPlayer
from scenarios.comparison.stories.script import BATCH_SIZE, draw_batch, draw_story
from scenarios.comparison.stories.servers import Channel, Notification
from scenarios.comparison.stories.verdict import Verdict


def describe_channel(channel: Channel) -> str:
    return f"{channel.receiver}/{channel.webhook} {channel.group_key.rpartition(':')[2]}"


def describe_finding(finding: Finding) -> str:
    return f"{finding.alerts} at {describe_channel(finding.channel)}"


def describe_notification(notification: Notification) -> str:
    parts = [describe_channel(notification.channel)]
    for status, alerts in (("firing", notification.firing), ("resolved", notification.resolved)):
        parts += [f"{status} {alert}({description})" for alert, description in alerts.items()]
    if not notification.is_delivered:
        parts.append(f"answer: {notification.answer or 'none'}")
    return ", ".join(parts)


def transcript(player: StoryPlayer) -> str:
    """The steps, the notifications of both programs and the findings, in the order of their times."""
    story, batch = player.story, player.batch
    lines = player.notes + [
        (time, f"FINDING {finding.kind}: {describe_finding(finding)}") for time, finding in player.findings
    ]
    for program in batch.programs:
        lines += [
            (one.time, f"    {program.name:12} {describe_notification(one)}")
            for one in program.notifications[story.seed]
        ]
    return "\n".join([
        f"story {story.seed}: {story.settings[0]}",
        *(f"{alert} comes from {sender.value}" for alert, sender in story.senders.items()),
        f"Prometheus repeats resolved alerts for {story.resends_resolved_for} s",
        f"flags: {' '.join(batch.ours.flags)}",
        *(f"{time - batch.begin:7.2f}  {text}" for time, text in sorted(lines)),
    ])


def print_shares(verdicts: list[Verdict], intended: IntendedDifferences) -> None:
    """Makes each notification a fault in turn, and counts how often a story would have failed."""
    faults = {
        "had been dropped": Verdict.if_dropped,
        "had come twice": Verdict.if_doubled,
        "had news that Alertmanager never told (repeats aside)": Verdict.if_unmatched,
    }
    print("judged: a story would have failed if a notification")
    for fault, trials in faults.items():
        failures = [
            any(not intended.reason("", kind) for kind in kinds) for one in verdicts for kinds in trials(one)
        ]
        print(f"    {fault}: {sum(failures)} of {len(failures)}, {sum(failures) / max(len(failures), 1):.0%}")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("amserver")
    parser.add_argument("alertmanager")
    parser.add_argument("--seed", type=int, default=0, help="the first seed")
    parser.add_argument("--count", type=int, default=200, help="the number of stories")
    parser.add_argument("--jobs", type=int, default=7, help=f"parallel batches of {BATCH_SIZE} stories")
    parser.add_argument("--verbose", action="store_true", help="print the stories that pass, too")
    options = parser.parse_args()
    seeds = range(options.seed, options.seed + options.count)
    batches = {number: list(part) for number, part in groupby(seeds, lambda seed: seed // BATCH_SIZE)}
    folders = {number: tempfile.mkdtemp(prefix=f"stories-{part[0]}-") for number, part in batches.items()}

    def play(number: int) -> list[StoryPlayer]:
        stories = [draw_story(seed) for seed in batches[number]]
        programs = (options.amserver, options.alertmanager)
        batch = BatchPlayer(draw_batch(number), stories, *programs, folders[number])
        batch.play()
        return batch.players

    results = Results("stories", "AMServer", is_alertmanager=False)
    our_count = their_count = 0
    played: list[StoryPlayer] = []
    with ThreadPoolExecutor(options.jobs) as pool:
        futures = {pool.submit(play, number): number for number in batches}
        for future in as_completed(futures):
            number, failed_before = futures[future], len(results.different)
            try:
                players = future.result()
            except Exception as error:
                cause = str(error) if isinstance(error, TestError) else traceback.format_exc()
                players = []
                results.add(f"{batches[number][0]} to {batches[number][-1]}", [("not played", cause)])
            played += players
            for player in players:
                case = str(player.story.seed)
                results.add(case, [(one.kind, describe_finding(one)) for _, one in player.findings])
                if options.verbose or case in results.different:
                    print(transcript(player), end="\n\n", flush=True)
                our_count += sum(one.is_delivered for one in player.judge.ours)
                their_count += sum(one.is_delivered for one in player.judge.theirs)
            if len(results.different) > failed_before:
                print(f"the logs and data are in {folders[number]}\n", flush=True)
            else:
                print(f"passed     {batches[number][0]} to {batches[number][-1]}", flush=True)
                shutil.rmtree(folders[number])
    print(f"seeds {seeds[0]} to {seeds[-1]}: {our_count} notifications, and {their_count} of Alertmanager")
    print_shares([player.verdict for player in played], results.table)
    return int(results.close())


if __name__ == "__main__":
    sys.exit(main())
