"""Draws stories from seeds: what senders, people and receivers do, and what happens to the servers."""

import random
from dataclasses import dataclass, field, replace
from enum import Enum
from typing import Any

# The seeds 0 to 9 share their servers, and so do 10 to 19, and so on.
BATCH_SIZE = 10
# As with Prometheus, an alert lasts for four of the intervals at which it is repeated.
RESEND_INTERVAL, LIFETIME = 2.0, 8.0
# For how long the rules of a restarted Prometheus are pending, and an alert that ran out is unconfirmed.
PENDING, UNCONFIRMED = LIFETIME + 1, 4 * LIFETIME
# With default timers, both waits take 20 minutes.
RESOLVE_GRACE = UNCONFIRMED
DOWNTIMES = [0, 1, 5, 7, 10, 14]
# The `group_interval` of every third story. A page that waits for it in place of `group_wait` stands out.
LONG_INTERVAL = 10

SOURCE = "critical"
# One of these begins to fire just before each reload, or is in the first post after a start.
NEWCOMERS = ["new1", "new2", "new3", "new4"]
LABELS = {
    "a": {"alertname": "Slow", "instance": "a", "severity": "warning"},
    "b": {"alertname": "Slow", "instance": "b", "severity": "warning"},
    "c": {"alertname": "Full", "instance": "c", "severity": "warning"},
    "d": {"alertname": "Slow", "instance": "d", "severity": "warning"},
    SOURCE: {"alertname": "Down", "instance": SOURCE, "severity": "critical"},
    **{name: {"alertname": "Slow", "instance": name, "severity": "warning"} for name in NEWCOMERS},
}
# The webhooks of each receiver, with their `send_resolved`.
WEBHOOKS = {"pager": True, "mail": False}
# Each receiver also has this integration, which never fails.
PAGERDUTY = "pagerduty"
GROUPINGS = [(), ("alertname",), ("alertname", "instance")]


class Sender(Enum):
    PROMETHEUS = "Prometheus"
    REBOOTED = "a Prometheus that restarts with the servers"
    WITHOUT_TIMES = "a job that repeats it without times"
    ONCE = "a script that posts it once"


class Action(Enum):
    FIRE = "fires"
    RESOLVE = "is resolved"
    ABANDON = "is no longer sent"
    RESTART_SENDER = "gets a later start"
    DESCRIBE = "gets another description"
    SILENCE = "is silenced"
    SILENCE_BRIEFLY = "is silenced for three seconds"
    EXPIRE_SILENCE = "is no longer silenced"
    FAIL = "answers 500"
    REFUSE = "answers 400"
    HANG = "does not answer"
    RECOVER = "works again"


@dataclass(frozen=True)
class Step:
    delay: float
    # An alert or a webhook.
    subject: str
    action: Action
    # Whether it waits until both programs have sent something.
    after_page: bool = False


@dataclass(frozen=True)
class Settings:
    """A story's part of the configuration."""

    seed: int
    group_by: tuple[str, ...]
    group_wait: int
    group_interval: int
    repeat_interval: int
    inhibits: bool
    receiver: str
    # A matcher that all alerts pass. Another one gives the groups other keys.
    matcher: str = 'edition!="1"'

    def route(self) -> dict[str, Any]:
        return {
            "receiver": self.receiver,
            "matchers": [f'story="{self.seed}"', self.matcher],
            "group_by": self.group_by,
            "group_wait": f"{self.group_wait}s",
            "group_interval": f"{self.group_interval}s",
            "repeat_interval": f"{self.repeat_interval}s",
        }

    def inhibit_rule(self) -> dict[str, Any]:
        return {
            "source_matchers": [f'story="{self.seed}"', 'severity="critical"'],
            "target_matchers": ['severity="warning"'],
            "equal": ["story"],
        }

    def group_key(self, alert: str) -> str:
        labels = ", ".join(f'{name}="{value}"' for name, value in self.group_of(alert).items())
        return f'{{}}/{{{self.matcher},story="{self.seed}"}}:{{{labels}}}'

    def group_of(self, alert: str) -> dict[str, str]:
        return {name: LABELS[alert][name] for name in self.group_by}


@dataclass(frozen=True)
class Story:
    seed: int
    # The settings at the start, and after each reload.
    settings: list[Settings]
    senders: dict[str, Sender]
    # For how many seconds Prometheus repeats a resolved alert.
    resends_resolved_for: float
    # The receivers of both programs are compared after each list.
    rounds: list[list[Step]]
    # For the tests of the judges: timers that AMServer gets in place of those that it is judged by.
    wrong_timers: dict[str, int] = field(default_factory=dict)


class Event(Enum):
    RELOAD = "reload"
    STOP = "stop"
    KILL = "kill"


@dataclass(frozen=True)
class Disruption:
    delay: float
    event: Event
    downtime: float


@dataclass(frozen=True)
class Batch:
    """What the stories on one pair of servers have in common."""

    has_gossip: bool
    collects_often: bool
    disruptions: list[Disruption]


def draw_batch(number: int) -> Batch:
    dice = random.Random(f"batch {number}")
    disruptions = [
        Disruption(dice.uniform(4, 16), dice.choice([Event.RELOAD, *Event]), dice.choice(DOWNTIMES))
        for _ in range(dice.randint(2, 4))
    ]
    return Batch(dice.random() < 0.5, dice.random() < 0.5, disruptions)


def draw_story(seed: int) -> Story:
    dice = random.Random(f"story {seed}")
    if seed % 5 == 3:
        return draw_deploys(dice, seed)
    alerts = ["a", *dice.sample(["b", "c"], dice.randint(0, 2)), *dice.choice([[], [SOURCE], [SOURCE]])]
    senders = {alert: dice.choices(list(Sender), [4, 2, 1, 1])[0] for alert in alerts}
    if "b" in senders and dice.random() < 0.3:
        rounds = draw_flapping(dice, [alert for alert in senders if alert != SOURCE])
    else:
        rounds = draw_rounds(dice, senders, has_failures=dice.random() < 0.4)
    story = Story(seed, draw_settings(dice, seed, GROUPINGS), senders, dice.choice([5, 15, 60, 60]), rounds)
    return with_long_interval(story, dice) if seed % 3 == 1 else story


def with_long_interval(story: Story, dice: random.Random) -> Story:
    """Each round waits for a flush, so it gets fewer rounds, with more steps in each."""
    steps = [step for steps in story.rounds for step in steps]
    first = len(story.rounds[0])
    rounds = [steps[: first + 1], steps[first + 1 : first + 3], steps[first + 3 : first + 5]]
    repeat_interval = max(story.settings[0].repeat_interval, LONG_INTERVAL + 5)
    timers = {"group_wait": 1, "group_interval": LONG_INTERVAL, "repeat_interval": repeat_interval}
    return replace(
        story,
        rounds=rounds,
        settings=[replace(one, **timers) for one in story.settings],
        senders=story.senders | {name: dice.choice([Sender.PROMETHEUS, Sender.ONCE]) for name in NEWCOMERS},
    )


def draw_deploys(dice: random.Random, seed: int) -> Story:
    """Alerts lose their sender, and others fail in their grace. A round would wait for the end of that."""
    settings = draw_settings(dice, seed, GROUPINGS[:2])
    if seed % 3 == 1:
        timers = {"group_wait": 1, "group_interval": LONG_INTERVAL // 2, "repeat_interval": 3600}
        settings = [replace(one, **timers) for one in settings]
    # A state that lasts this long is seen by both programs.
    lasting = settings[0].group_interval + 6
    alerts, steps = ["a", "b", "d"], list[Step]()
    firing, silenced = dice.sample(alerts, dice.randint(1, 2)), list[str]()
    first = [Step(0, alert, Action.FIRE) for alert in firing]
    for _ in range(2):
        # The others end at the deploy or a flush after the expiry, or are silenced.
        expired, *others = firing
        steps.append(Step(lasting if steps else 0, expired, Action.ABANDON))
        delay = LIFETIME + lasting
        for alert in others:
            action = dice.choice([Action.ABANDON, Action.RESOLVE, Action.RESOLVE, Action.SILENCE])
            is_late = action is not Action.ABANDON and dice.random() < 0.5
            steps.append(Step(delay if is_late else 0, alert, action))
            delay = lasting if is_late else delay
            if action is Action.SILENCE:
                silenced.append(alert)
        if dice.random() < 0.2:
            steps.append(Step(delay, expired, Action.SILENCE_BRIEFLY))
            delay = 0
        quiet = [alert for alert in alerts if alert not in silenced]
        firing = dice.sample(quiet, min(len(quiet), dice.randint(1, 2)))
        if firing == [expired] and dice.random() < 0.7:
            firing = [next((alert for alert in quiet if alert != expired), expired)]
        steps += [Step(0 if position else delay, one, Action.FIRE) for position, one in enumerate(firing)]
    return Story(seed, settings, dict.fromkeys(alerts, Sender.PROMETHEUS), 15, [first, steps])


def draw_settings(dice: random.Random, seed: int, groupings: list[tuple[str, ...]]) -> list[Settings]:
    """No setting changes twice, so a group that a reload has removed never returns."""
    group_by, other_group_by = dice.sample(groupings, 2)
    first = Settings(
        seed,
        group_by,
        group_wait=dice.randint(0, 1),
        group_interval=dice.choice([1, 1, 2]),
        repeat_interval=dice.choice([3, 3600, 3600, 3600]),
        inhibits=dice.random() < 0.8,
        receiver=f"team-{seed}",
    )
    changes: list[dict[str, Any]] = [
        {"group_by": other_group_by},
        {"inhibits": not first.inhibits},
        {"receiver": f"other-{seed}"},
        {"matcher": 'edition!="2"'},
        {},
        {},
        {},
        {},
    ]
    dice.shuffle(changes)
    settings = [first]
    for change in changes:
        settings.append(replace(settings[-1], **change))
    return settings


def draw_flapping(dice: random.Random, alerts: list[str]) -> list[list[Step]]:
    """The first alert fires throughout, and the others come and go."""
    rounds, firing = [[Step(0, alert, Action.FIRE) for alert in alerts]], set(alerts)
    for alert in dice.choices(alerts[1:], k=9):
        rounds.append([Step(dice.uniform(0, 1.5), alert, Action.RESOLVE if alert in firing else Action.FIRE)])
        firing ^= {alert}
    return rounds


def draw_rounds(dice: random.Random, senders: dict[str, Sender], has_failures: bool) -> list[list[Step]]:
    firing: set[str] = set()
    silenced: set[str] = set()
    failing: set[str] = set()
    # Each story favours other actions. With equal weights, few would get far in any direction.
    emphasis = {action: dice.choice([0.3, 1, 3]) for action in Action}

    def choices() -> dict[tuple[str, Action], float]:
        """Mutes mostly begin while an alert fires, and end after it was resolved."""
        weights: dict[tuple[str, Action], float] = {}
        for alert, sender in senders.items():
            is_muted = alert in silenced or SOURCE in firing - {alert}
            if alert not in firing:
                weights[alert, Action.FIRE] = 1 if is_muted else 6
            else:
                weights[alert, Action.RESOLVE] = 15 if is_muted else 1.5
                weights[alert, Action.DESCRIBE] = 0.5
                if sender is not Sender.ONCE:
                    weights[alert, Action.ABANDON] = 0.7
                if sender is Sender.PROMETHEUS:
                    weights[alert, Action.RESTART_SENDER] = 0.5
            if alert in silenced:
                weights[alert, Action.EXPIRE_SILENCE] = 2 if alert in firing else 15
            else:
                weights[alert, Action.SILENCE] = 3 if alert in firing else 0.2
                weights[alert, Action.SILENCE_BRIEFLY] = 0.7 if alert in firing else 0.2
        if firing == {SOURCE}:
            weights[SOURCE, Action.RESOLVE] = 15
        for webhook in WEBHOOKS if has_failures else ():
            if webhook in failing:
                weights[webhook, Action.RECOVER] = 3
            else:
                weights |= {(webhook, action): 0.6 for action in (Action.FAIL, Action.REFUSE, Action.HANG)}
        return {choice: weight * emphasis[choice[1]] for choice, weight in weights.items()}

    def step(subject: str, action: Action) -> Step:
        match action:
            case Action.FIRE:
                firing.add(subject)
            case Action.RESOLVE | Action.ABANDON:
                firing.remove(subject)
            case Action.SILENCE | Action.EXPIRE_SILENCE:
                silenced.symmetric_difference_update({subject})
            case Action.FAIL | Action.REFUSE | Action.HANG:
                failing.add(subject)
            case Action.RECOVER:
                failing.remove(subject)
        return Step(dice.choice([0, dice.uniform(0, 1.5)]), subject, action)

    def random_step() -> Step:
        weights = choices()
        return step(*dice.choices(list(weights), list(weights.values()))[0])

    rounds = [[step(alert, Action.FIRE) for alert in senders if alert != SOURCE]]
    rounds += [[random_step() for _ in range(dice.choice([1, 1, 2, 2, 4]))] for _ in range(7)]
    # Whatever the story has left behind must not cost the next page.
    rounds.append(
        [step(webhook, Action.RECOVER) for webhook in sorted(failing)]
        + [step(alert, Action.EXPIRE_SILENCE) for alert in sorted(silenced)]
        + [step(alert, Action.RESOLVE) for alert in sorted(firing)]
    )
    rounds.append([step(alert, Action.FIRE) for alert in senders if alert != SOURCE])
    return rounds
