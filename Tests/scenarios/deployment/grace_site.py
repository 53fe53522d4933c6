"""One node or a cluster behind real Prometheus, for the tests of the resolve grace."""

import json
import signal
import time
from collections import Counter
from typing import Any, NamedTuple

from scenarios.support import Machine, Receiver, eventually, free_port, stamp

# The alert whose group is notified every second.
CLOCK = "Clock"


class Timers(NamedTuple):
    """Numbers are seconds."""

    evaluation: str
    prometheus_flags: tuple[str, ...]
    group_wait: int
    group_interval: int
    # The longest wait for any step.
    patience: float
    # The `for` of the rules.
    pending: str = "0s"
    # None leaves the flags of the cluster at their defaults.
    peer_timeout: int | None = None


class Site:
    def __init__(
        self, machine: Machine, integrations: dict[str, Any], programs: list[str], timers: Timers
    ) -> None:
        self.machine, self.programs, self.timers = machine, programs, timers
        self.ports, self.peers = ([free_port() for _ in programs] for _ in range(2))
        self.http = machine.client()
        self.clock = machine.enter_context(Receiver())
        ticks = {"group_wait": "0s", "group_interval": "1s", "repeat_interval": "1ms"}
        configuration = {
            "route": {
                "receiver": "pager",
                "group_by": ["alertname"],
                "group_wait": f"{timers.group_wait}s",
                "group_interval": f"{timers.group_interval}s",
                "routes": [{"receiver": "clock", "matchers": [f"alertname={CLOCK}"]} | ticks],
            },
            "receivers": [
                {"name": "pager"} | integrations,
                {"name": "clock", "webhook_configs": [{"url": self.clock.url}]},
            ],
        }
        machine.write("alertmanager.yml", json.dumps(configuration))
        self.start_nodes()

    def start_nodes(self) -> None:
        flags = []
        if self.timers.peer_timeout:
            flags = [f"--cluster.peer-timeout={self.timers.peer_timeout}s", "--cluster.gossip-interval=50ms"]
        for node, program in enumerate(self.programs):
            self.machine.start(
                *(f"node{node}", self.ports[node], program, f"--storage.path=node{node}", *flags),
                *(f"--web.listen-address=127.0.0.1:{self.ports[node]}", f"--cluster.peer-name=node{node}"),
                *("--config.file=alertmanager.yml", f"--cluster.listen-address=127.0.0.1:{self.peers[node]}"),
                *(f"--cluster.peer=127.0.0.1:{peer}" for peer in self.peers[:node]),
            )

    def stop(self, name: str) -> None:
        self.machine.processes[name].terminate()
        self.machine.processes[name].wait()

    def reload(self, name: str) -> None:
        self.machine.processes[name].send_signal(signal.SIGHUP)

    def write_rules(self, rules: list[dict[str, Any]]) -> None:
        group = {"name": "disks", "rules": [rule | {"for": self.timers.pending} for rule in rules]}
        self.machine.write("rules.yml", json.dumps({"groups": [group]}))

    def start_prometheus(self, name: str, **external_labels: str) -> None:
        targets = [f"127.0.0.1:{port}" for port in self.ports]
        configuration = {
            "global": {"evaluation_interval": self.timers.evaluation, "external_labels": external_labels},
            "rule_files": ["rules.yml"],
            "alerting": {"alertmanagers": [{"static_configs": [{"targets": targets}]}]},
        }
        self.machine.write("prometheus.yml", json.dumps(configuration))
        port = free_port()
        self.machine.start(
            *(name, port, "prometheus", "--config.file=prometheus.yml", f"--storage.tsdb.path={name}"),
            *(f"--web.listen-address=127.0.0.1:{port}", *self.timers.prometheus_flags),
        )
        # Until then, the signal for a reload would end it.
        eventually(f"{name} is ready", lambda: self.http.get(f"http://127.0.0.1:{port}/-/ready").ok)

    def alert_urls(self) -> list[str]:
        """Those of the nodes that run."""
        return [
            f"http://127.0.0.1:{port}/api/v2/alerts"
            for node, port in enumerate(self.ports)
            if self.machine.processes[f"node{node}"].poll() is None
        ]

    def unconfirmed(self, url: str) -> dict[str, list[bool]]:
        """For each name, whether each of its unresolved alerts waits for its sender."""
        found: dict[str, list[bool]] = {}
        for alert in self.http.get(url, params={"filter": f"alertname!={CLOCK}"}).json():
            found.setdefault(alert["labels"]["alertname"], []).append(alert["endsAt"] <= stamp(time.time()))
        return found

    def await_all(self, what: str, expected: dict[str, list[bool]]) -> None:
        for url in self.alert_urls():
            eventually(what, lambda url=url: self.unconfirmed(url) == expected, self.timers.patience, 0.5)

    def await_firing(self, what: str, count: int) -> None:
        """Waits until each node has so many alerts that have not expired."""

        def firing(url: str) -> int:
            return sum(alerts.count(False) for alerts in self.unconfirmed(url).values())

        for url in self.alert_urls():
            eventually(what, lambda url=url: firing(url) == count, self.timers.patience, 0.5)

    def await_flushes(self) -> None:
        """Waits until each node has flushed each group, and has had its turn to notify.

        Such a flush may send nothing. So this counts the flushes of another group, which a busy machine
        delays as much.
        """
        for url in self.alert_urls():
            tick = {"labels": {"alertname": CLOCK}, "endsAt": stamp(time.time() + 3600)}
            self.http.post(url, json=[tick]).raise_for_status()
        last_turn = (len(self.ports) - 1) * (self.timers.peer_timeout or 15)
        # A flush that waits for its turn delays the next one.
        seconds = max(self.timers.group_interval, last_turn) + last_turn + 2
        first = len(self.clock.requests)

        def ticks() -> int:
            by_node = Counter(one.json["externalURL"] for one in self.clock.requests[first:])
            return max(by_node.values(), default=0)

        eventually("each group is flushed", lambda: ticks() > seconds, seconds + self.timers.patience, 0.5)
