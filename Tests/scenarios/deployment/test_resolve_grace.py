"""A real Prometheus restarts during an acknowledged incident, and nobody gets a message.

The slow cases use the default flags and timers of both programs, and take a quarter of an hour:

    make conform ARGS="grace -k default_timers"
"""

import time
from collections.abc import Iterator
from typing import Any

import pytest

from scenarios.deployment.grace_site import Site, Timers
from scenarios.support import Machine, Receiver, Response, eventually

pytestmark = [pytest.mark.part("grace"), pytest.mark.usefixtures("prometheus")]

ALERTS = 40
SITES = [
    pytest.param(1, 1, id="one-node"),
    pytest.param(3, 1, id="three-nodes"),
    pytest.param(3, 2, id="pair-of-senders"),
]


# An alert lasts for four resend delays. A post with five seconds or less may count as its end.
FAST = Timers("1s", ("--rules.alert.resend-delay=2s",), 1, 1, 90, pending="16s")
DEFAULT = Timers("1m", (), 1, 10, 540, pending="5m")


@pytest.fixture
def slow_receiver() -> Iterator[Receiver]:
    def respond(_: Any) -> Response:
        receiver.closing.wait(0.5)
        return Response()

    with Receiver(respond) as receiver:
        yield receiver


def restart_during_an_incident(
    machine: Machine, receiver: Receiver, programs: list[str], timers: Timers, amtool: str, senders: int
) -> None:
    def write_rules(expression: str) -> None:
        rule = {"alert": "DiskFull", "expr": expression}
        site.write_rules([rule | {"labels": {"instance": f"db{number}"}} for number in range(ALERTS)])

    def last_statuses() -> list[str]:
        return [alert["status"] for one in receiver.requests[-1:] for alert in one.json["alerts"]]

    site = Site(machine, {"webhook_configs": [{"url": receiver.url}]}, programs, timers)
    names, patience = [f"prometheus{number}" for number in range(senders)], timers.patience
    write_rules("vector(1)")
    for name in names:
        site.start_prometheus(name)
    eventually("the page arrives", lambda: last_statuses() == ["firing"] * ALERTS, patience)
    url = f"--alertmanager.url=http://127.0.0.1:{site.ports[0]}"
    machine.run(amtool, url, "ack", "alertname=DiskFull", "--author=primary")
    pages = len(receiver.requests)

    for name in names:
        site.stop(name)
        site.start_prometheus(name)
    site.await_all("the alerts expire, and stay listed", {"DiskFull": [True] * ALERTS})
    site.await_all("the rules fire again", {"DiskFull": [False] * ALERTS})

    ending = time.monotonic()
    write_rules("vector(1) < 0")
    for name in names:
        site.reload(name)
    site.await_all("the end is prompt", {})
    eventually("the resolution arrives", lambda: set(last_statuses()) == {"resolved"}, patience)
    # A flush amid the posts of the end reports some alerts as resolved, and lists the others.
    for request in receiver.requests[pages:]:
        assert request.received_at > ending
        assert any(alert["status"] == "resolved" for alert in request.json["alerts"])


@pytest.mark.ci
@pytest.mark.timeout(300)
@pytest.mark.parametrize(("nodes", "senders"), SITES)
def test_a_restart_of_prometheus_sends_nothing(machine, slow_receiver, amserver, amtool, nodes, senders):
    restart_during_an_incident(machine, slow_receiver, [amserver] * nodes, FAST, amtool, senders)


@pytest.mark.on_request
@pytest.mark.timeout(1800)
@pytest.mark.parametrize(("nodes", "senders"), SITES)
def test_it_sends_nothing_with_default_timers(machine, slow_receiver, amserver, amtool, nodes, senders):
    restart_during_an_incident(machine, slow_receiver, [amserver] * nodes, DEFAULT, amtool, senders)
