"""Describes stories that were played, and how much of them was judged."""

from collections import Counter

from differences import IntendedDifferences
from scenarios.comparison.stories.judge import Finding
from scenarios.comparison.stories.player import StoryPlayer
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
            for one in program.notifications[story.seed] + program.events[story.seed]
        ]
    return "\n".join(
        [
            f"story {story.seed}: {story.settings[0]}",
            *(f"{alert} comes from {sender.value}" for alert, sender in story.senders.items()),
            f"Prometheus repeats resolved alerts for {story.resends_resolved_for} s",
            f"flags: {' '.join(batch.ours.flags)}",
            *(f"{time - batch.begin:7.2f}  {text}" for time, text in sorted(lines)),
        ]
    )


def print_pages(verdicts: list[Verdict]) -> None:
    outcomes = Counter(outcome for one in verdicts for _, outcome in one.incidents.pages())
    print(f"Alertmanager opened {outcomes.total()} incidents at PagerDuty")
    for outcome, count in outcomes.most_common():
        print(f"    {outcome}: {count}")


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
