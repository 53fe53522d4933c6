"""A real Prometheus restarts during an acknowledged incident, and nobody gets a message.

The slow cases use the default flags and timers of both programs, and take a quarter of an hour:

    make conform ARGS="grace -k default_timers"
"""

import json
import signal
import time
from collections.abc import Iterator
from typing import Any, NamedTuple

import pytest

from scenarios.support import Machine, Receiver, Response, eventually, free_port, stamp

pytestmark = [pytest.mark.part("grace"), pytest.mark.usefixtures("prometheus")]

ALERTS = 40
SITES = [
    pytest.param(1, 1, id="one-node"),
    pytest.param(3, 1, id="three-nodes"),
    pytest.param(3, 2, id="pair-of-senders"),
]


class Timers(NamedTuple):
    pending: str
    evaluation: str
    prometheus_flags: tuple[str, ...]
    group_interval: str
    # The longest wait for any step, in seconds.
    patience: float


FAST = Timers("12s", "1s", ("--rules.alert.resend-delay=1s",), "1s", 90)
DEFAULT = Timers("5m", "1m", (), "10s", 540)


class Site:
    def __init__(self, machine: Machine, receiver: Receiver, programs: list[str], timers: Timers) -> None:
        self.machine, self.receiver, self.timers = machine, receiver, timers
        self.ports, self.peers = ([free_port() for _ in programs] for _ in range(2))
        self.http = machine.client()
        route = {"receiver": "pager", "group_by": ["alertname"], "group_wait": "1s"}
        configuration = {
            "route": route | {"group_interval": timers.group_interval},
            "receivers": [{"name": "pager", "webhook_configs": [{"url": receiver.url}]}],
        }
        machine.write("alertmanager.yml", json.dumps(configuration))
        for node, program in enumerate(programs):
            self.start_node(node, program)

    def start_node(self, node: int, program: str, *flags: str) -> None:
        self.machine.start(
            *(f"node{node}", self.ports[node], program, f"--storage.path=node{node}", *flags),
            *(f"--web.listen-address=127.0.0.1:{self.ports[node]}", f"--cluster.peer-name=node{node}"),
            f"--cluster.listen-address=127.0.0.1:{self.peers[node]}",
            *(f"--cluster.peer=127.0.0.1:{peer}" for peer in self.peers[:node]),
        )

    def stop(self, name: str) -> None:
        self.machine.processes[name].terminate()
        self.machine.processes[name].wait()

    def write_rules(self, expression: str) -> None:
        rule = {"alert": "DiskFull", "expr": expression, "for": self.timers.pending}
        rules = [rule | {"labels": {"instance": f"db{number}"}} for number in range(ALERTS)]
        self.machine.write("rules.yml", json.dumps({"groups": [{"name": "disks", "rules": rules}]}))

    def start_prometheus(self, name: str) -> None:
        targets = [f"127.0.0.1:{port}" for port in self.ports]
        configuration = {
            "global": {"evaluation_interval": self.timers.evaluation},
            "rule_files": ["rules.yml"],
            "alerting": {"alertmanagers": [{"static_configs": [{"targets": targets}]}]},
        }
        self.machine.write("prometheus.yml", json.dumps(configuration))
        port = free_port()
        self.machine.start(
            *(name, port, "prometheus", "--config.file=prometheus.yml", f"--storage.tsdb.path={name}"),
            *(f"--web.listen-address=127.0.0.1:{port}", *self.timers.prometheus_flags),
        )

    def unconfirmed(self, node: int) -> dict[str, list[bool]]:
        """For each name, whether each of its unresolved alerts waits for its sender."""
        url = f"http://127.0.0.1:{self.ports[node]}/api/v2/alerts"
        found: dict[str, list[bool]] = {}
        for alert in self.http.get(url).json():
            found.setdefault(alert["labels"]["alertname"], []).append(alert["endsAt"] <= stamp(time.time()))
        return found

    def await_all(self, what: str, expected: dict[str, list[bool]]) -> None:
        for node in range(len(self.ports)):
            eventually(what, lambda node=node: self.unconfirmed(node) == expected, self.timers.patience, 0.5)

    def last_statuses(self) -> list[str]:
        return [alert["status"] for one in self.receiver.requests[-1:] for alert in one.json["alerts"]]


@pytest.fixture
def slow_receiver() -> Iterator[Receiver]:
    def respond(_: Any) -> Response:
        receiver.closing.wait(0.5)
        return Response()

    with Receiver(respond) as receiver:
        yield receiver


def restart_during_an_incident(site: Site, amtool: str, senders: int) -> None:
    names, patience = [f"prometheus{number}" for number in range(senders)], site.timers.patience
    site.write_rules("vector(1)")
    for name in names:
        site.start_prometheus(name)
    eventually("the page arrives", lambda: site.last_statuses() == ["firing"] * ALERTS, patience)
    url = f"--alertmanager.url=http://127.0.0.1:{site.ports[0]}"
    site.machine.run(amtool, url, "ack", "alertname=DiskFull", "--author=primary")
    pages = len(site.receiver.requests)

    for name in names:
        site.stop(name)
        site.start_prometheus(name)
    site.await_all("the alerts expire, and stay listed", {"DiskFull": [True] * ALERTS})
    site.await_all("the rules fire again", {"DiskFull": [False] * ALERTS})

    ending = time.monotonic()
    site.write_rules("vector(1) < 0")
    for name in names:
        site.machine.processes[name].send_signal(signal.SIGHUP)
    site.await_all("the end is prompt", {})
    eventually("the resolution arrives", lambda: set(site.last_statuses()) == {"resolved"}, patience)
    # A flush amid the posts of the end reports some alerts as resolved, and lists the others.
    for request in site.receiver.requests[pages:]:
        assert request.received_at > ending
        assert any(alert["status"] == "resolved" for alert in request.json["alerts"])


@pytest.mark.ci
@pytest.mark.timeout(300)
@pytest.mark.parametrize(("nodes", "senders"), SITES)
def test_a_restart_of_prometheus_sends_nothing(machine, slow_receiver, amserver, amtool, nodes, senders):
    restart_during_an_incident(Site(machine, slow_receiver, [amserver] * nodes, FAST), amtool, senders)


@pytest.mark.on_request
@pytest.mark.timeout(1800)
@pytest.mark.parametrize(("nodes", "senders"), SITES)
def test_it_sends_nothing_with_default_timers(machine, slow_receiver, amserver, amtool, nodes, senders):
    restart_during_an_incident(Site(machine, slow_receiver, [amserver] * nodes, DEFAULT), amtool, senders)
