"""Draws a day from a seed: its incidents, its silences and what the operator does."""

from __future__ import annotations

import random
from typing import NamedTuple

EVALUATION, GROUP_WAIT, GROUP_INTERVAL, PEER_TIMEOUT = 30, 30, 300, 15
# A scrape, an evaluation, the last node's wait, and some slack.
LAG = 2 * EVALUATION + 2 * PEER_TIMEOUT + 15
PATIENCE = GROUP_INTERVAL + LAG  # No phase of the flushes explains a longer wait.
NAMESPACES = [f"ns{number}" for number in range(40)]
TEAM = NAMESPACES[:4]  # The changed route sends their warnings to the pager.
RULES = {  # The `for` of each rule.
    ("ProbeFailed", "critical"): 0,
    ("DiskFilling", "critical"): 60,
    ("ServiceDown", "critical"): 300,
    ("JobFailed", "warning"): 0,
    ("DiskFilling", "warning"): 60,
    ("CrashLooping", "warning"): 300,
    ("ReplicasMissing", "warning"): 900,
}
FLAPPING_RULES = {("LatencyHigh", "critical"): 0, ("Throttled", "warning"): 0}
# Its `for` outlasts both waits and leaves no time to fire in a day, so its incidents begin before the day.
LONG_RULE = ("BackupOverdue", "critical")
ALL_RULES = RULES | FLAPPING_RULES | {LONG_RULE: 1500}
RESTART_WAIT = 1200  # How long AMServer waits after a start for a stored alert, without a grace.
RESOLVE_GRACE = 1200  # The default of --alerts.resolve-grace.
OPERATIONS = {  # How long each takes at most.
    "reload": 30,
    "new-route": 30,
    "new-receiver": 30,
    "new-timers": 30,
    "restart": 20,
    "rolling": 120,
    "kill": 20,
    "empty": 45,
    "joint": 90,
    "prometheus": 90,
    "outage": 200,
}
SERVER_RESTARTS = ("restart", "rolling", "kill", "empty", "joint")
PROMETHEUS_RESTARTS = ("joint", "prometheus")


class Alert(NamedTuple):
    alertname: str
    severity: str
    namespace: str
    pod: str


class Incident(NamedTuple):
    """The metric is 1 from `begin` to `end`."""

    alert: Alert
    begin: float
    end: float

    @property
    def fires(self) -> float:
        return self.begin + ALL_RULES[self.alert.alertname, self.alert.severity]


class Silence(NamedTuple):
    alertname: str
    namespace: str
    begin: float
    end: float
    is_expired_by_hand: bool


class Operation(NamedTuple):
    at: float
    name: str
    node: int
    control_lag: float
    empties_prometheus: bool = False

    def time_for(self, installation: str) -> float:
        return self.at + (self.control_lag if installation == "control" else 0)


class Settings(NamedTuple):
    """One version of the configuration."""

    since: float = 0
    new_route: bool = False
    new_receiver: bool = False
    new_timers: bool = False

    @property
    def repeat_interval(self) -> int:
        return 3600 if self.new_timers else 12 * 3600

    def destinations(self, alert: Alert) -> list[str]:
        if alert.alertname == "JobFailed" and not self.new_route:
            return []
        if alert.severity == "critical" or self.new_route and alert.namespace in TEAM:
            return ["pager"]
        return ["chat", "mail"] if self.new_receiver else ["chat"]


def draw_incidents(dice: random.Random, length: float) -> list[Incident]:
    incidents: list[Incident] = []

    def add(rule: tuple[str, str], namespace: str, pod: str, begin: float, firing: float) -> None:
        alert = Alert(*rule, namespace, pod)
        if all(other.end + 2 * EVALUATION < begin for other in incidents if other.alert == alert):
            incidents.append(Incident(alert, begin, begin + ALL_RULES[rule] + firing))

    for namespace in NAMESPACES:
        for rule, share in ((("ServiceDown", "critical"), 0.15), (("CrashLooping", "warning"), 0.4)):
            if dice.random() < share:
                add(rule, namespace, "neglected", dice.uniform(0, 120), length)
        if dice.random() < 0.25:
            firing = length if dice.random() < 0.7 else dice.uniform(480, length)
            add(LONG_RULE, namespace, "neglected", -ALL_RULES[LONG_RULE], firing)
        for rule in FLAPPING_RULES:
            at = dice.uniform(0, 300) if dice.random() < 0.1 else length
            while at < length:
                add(rule, namespace, "flapping", at, firing := dice.uniform(70, 420))
                at += firing + dice.uniform(70, 420)
        at = dice.uniform(0, 600)
        while at < length - PATIENCE:
            rule = dice.choice(list(RULES))
            pod = "db" if dice.random() < 0.25 else f"pod{len(incidents)}"
            firing = dice.uniform(90, 300) if dice.random() < 0.5 else dice.uniform(480, 1800)
            add(rule, namespace, pod, at, firing)
            if rule == ("DiskFilling", "critical"):  # Its warning is inhibited, and outlasts it.
                add(("DiskFilling", "warning"), namespace, pod, at + 60, firing + dice.uniform(0, 900))
            at += dice.expovariate(1 / 600)
    return incidents


def draw_silences(dice: random.Random, incidents: list[Incident], length: float) -> list[Silence]:
    silences = []
    for incident in dice.sample(incidents, len(incidents) // 20):
        begin = max(0, incident.fires + dice.uniform(-200, 400))
        if (end := begin + dice.uniform(240, 900)) < length:
            silences.append(
                Silence(incident.alert.alertname, incident.alert.namespace, begin, end, dice.random() < 0.5)
            )
    return silences


def draw_operations(
    dice: random.Random, names: list[str], nodes: int, length: float, without_volume: str
) -> list[Operation]:
    """Prometheus loses its volume in the operation that `without_volume` names."""
    order = dice.sample(names, len(names))
    # A restart of the servers soon afterwards would hide the effect: Alertmanager would forget the expiring
    # alerts, and AMServer would extend RESTART_WAIT beyond the end of the day.
    if without_volume == "joint":
        order.sort(key=lambda name: (name not in SERVER_RESTARTS, name == "joint"))
    elif without_volume in order:
        order.sort(key=lambda name: name in SERVER_RESTARTS)
        order.remove(without_volume)
        order.insert(1, without_volume)
    first = 420
    spacing = (length - PATIENCE - first) / max(len(names), 1)
    return [
        Operation(
            first + number * spacing,
            name,
            dice.randrange(nodes),
            0 if name in ("joint", "outage") else max(0, min(150, spacing - OPERATIONS[name] - 10)),
            name == without_volume,
        )
        for number, name in enumerate(order)
    ]
