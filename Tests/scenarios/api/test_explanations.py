"""What the API and amtool say about an alert whose `startsAt` is later than its page."""

import json
import time
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from scenarios.support import Machine, Receiver, Request, Response, eventually, free_port, stamp

pytestmark = [pytest.mark.ci, pytest.mark.part("acceptance")]

# The API's `listsAlert`, and amtool's words.
NOTIFIED = (True, "notified")
UNSENT = (False, "this alert has not been sent; last message of the group")


class Incident(Machine):
    """Each receiver confirms only its first message, so a page that is owed stays owed."""

    def __init__(self, amserver: str, amtool: str) -> None:
        super().__init__()
        self.amserver: str = amserver
        self.amtool: str = amtool
        self.port: int = free_port()
        self.url: str = f"http://127.0.0.1:{self.port}"
        self.webhook: Receiver = self.enter_context(Receiver(self.respond))

    def respond(self, request: Request) -> Response:
        if len(self.webhook.matching("POST", request.path)) > 1:
            self.webhook.closing.wait()
        return Response()

    def page(self, others: int = 0, escalates: bool = False, lasting: float = 3600, **settings: str) -> None:
        route = {"receiver": "pager", "group_wait": "0s", "group_interval": "1h"} | settings
        receivers: list[dict[str, object]] = [
            {"name": name, "webhook_configs": [{"url": f"{self.webhook.url}/{name}"}]}
            for name in ("pager", "backup")
        ]
        if escalates:
            receivers[0]["escalate"] = [{"receiver": "backup", "after": "1s"}]
        self.write("alertmanager.yml", json.dumps({"route": route, "receivers": receivers}))
        self.serve()
        self.post("DiskFull", *(f"Other{number}" for number in range(others)), lasting=lasting)
        eventually("the page is recorded", self.listed)

    def serve(self) -> None:
        flags = ("--cluster.listen-address=", f"--web.listen-address=127.0.0.1:{self.port}")
        # With the grace, it does not matter whether an alert expires before or after a shutdown.
        self.start("server", self.port, self.amserver, *flags)

    def post(self, *names: str, lasting: float = 3600) -> None:
        # The API has milliseconds, and no two steps may share one.
        now = time.time() + 0.002
        eventually("the clock advances", lambda: time.time() > now, interval=0.002)
        times = {"startsAt": stamp(now), "endsAt": stamp(now + lasting)}
        link = "http://prometheus.example.org/graph?g0.expr=up"
        alerts = [{"labels": {"alertname": name}, "generatorURL": link} | times for name in names]
        self.client().post(self.url + "/api/v2/alerts", json=alerts).raise_for_status()

    def flap(self) -> None:
        self.post("DiskFull", lasting=0)
        self.post("DiskFull")

    def get(self, target: str) -> Any:
        return self.client().get(f"{self.url}/api/amserver/v1/{target}").json()

    def tool(self, *arguments: str) -> str:
        return self.run(self.amtool, f"--alertmanager.url={self.url}", *arguments).strip()

    def silence(self) -> str:
        return self.tool("silence", "add", "alertname=DiskFull", "-a", "admin", "-c", "repair")

    def listed(self) -> list[bool | None]:
        [group] = self.get("explain?filter=alertname=DiskFull")[0]["groups"]
        return [one["told"].get("listsAlert") for one in group["integrations"] if "told" in one]

    def verdict(self, name: str = "DiskFull") -> tuple[bool, str]:
        [report] = json.loads(self.tool("alert", "explain", name, "-o", "json"))
        told = report["groups"][0]["integrations"][0]["told"]
        assert told["at"] < report["alert"]["startsAt"]
        [group] = self.get("groups?forecast=none&fingerprint=" + report["alert"]["fingerprint"])
        assert group["integrations"][0]["told"] == told
        line = self.tool("alert", "explain", name).split("webhook[0]: ")[1]
        return told["listsAlert"], line.split(" " + told["at"][:10])[0]

    def is_page_owed(self) -> bool:
        """Asks the forecast, which runs the engine."""
        return bool(self.get("groups")[0]["forecast"][0]["reason"] != "repeat interval elapsed")


@pytest.fixture
def incident(amserver: str, amtool: str) -> Iterator[Incident]:
    with Incident(amserver, amtool) as incident:
        yield incident


def test_an_incident_that_outlasts_a_reboot_has_been_notified(incident: Incident) -> None:
    incident.page(lasting=3)
    incident.processes["server"].terminate()
    incident.processes["server"].wait()
    incident.serve()
    eventually("the alert expires", lambda: incident.get("explain")[0].get("unconfirmed"))
    incident.post("DiskFull")
    assert incident.verdict() == NOTIFIED and not incident.is_page_owed()


@pytest.mark.parametrize("others", [0, 100])
def test_only_the_alerts_of_the_message_are_listed(incident: Incident, others: int) -> None:
    incident.page(others)
    incident.flap()
    assert not incident.is_page_owed()
    incident.post("New")
    assert (incident.verdict(), incident.verdict("New")) == (NOTIFIED, UNSENT)
    assert "listsAlert" not in incident.get("groups")[0]["integrations"][0]["told"]


def test_a_silenced_alert_is_neither_called_unsent_nor_notified(incident: Incident) -> None:
    incident.page()
    incident.flap()
    incident.silence()
    assert incident.verdict() == (True, "last message of the group")


HANDLINGS: dict[str, Callable[[Incident], str]] = {
    "silence": lambda incident: incident.tool("silence", "expire", incident.silence()),
    "acknowledgement": lambda incident: incident.tool("ack", "DiskFull", "--author=admin"),
}


@pytest.mark.parametrize("handling", HANDLINGS)
def test_the_recurrence_of_a_handled_alert_has_not_been_sent(incident: Incident, handling: str) -> None:
    incident.page()
    HANDLINGS[handling](incident)
    assert incident.listed() == [True]
    incident.flap()
    assert incident.verdict() == UNSENT and incident.is_page_owed()


def test_a_recurrence_during_the_resolved_notification_has_not_been_sent(incident: Incident) -> None:
    incident.page(group_interval="1s")
    incident.post("DiskFull", lasting=0)
    assert incident.webhook.awaited("POST", count=2).json["status"] == "resolved"
    incident.post("DiskFull")
    assert incident.verdict() == UNSENT


def test_a_recurrence_after_the_repeat_interval_has_not_been_sent(incident: Incident) -> None:
    incident.page(repeat_interval="1ms")
    incident.flap()
    assert incident.verdict() == UNSENT


def test_an_escalation_counts_only_for_the_start_that_caused_it(incident: Incident) -> None:
    incident.page(escalates=True)
    eventually("the escalation", lambda: incident.listed() == [True, True])
    incident.flap()
    assert incident.listed() == [True, False]
