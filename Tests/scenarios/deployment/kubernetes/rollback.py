"""Follows "Go back" during open incidents, and checks the notifications."""

import itertools
import re
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from datetime import UTC, datetime, timedelta
from typing import Any

import requests

from scenarios.deployment.kubernetes.site import Site
from scenarios.deployment.webhooks import Webhooks
from scenarios.support import ROOT, eventually

# The guide's times and the sender's are divided by this.
SPEED = 6
# Prometheus repeats an alert after this many seconds.
RESEND = 90
INCIDENTS = ("First", "Second")


def seconds_in_guide(setting: str) -> int:
    section = (ROOT / "docs/guides/kubernetes.md").read_text().split("\n## Go back\n")[1].split("\n## ")[0]
    [seconds] = re.findall(rf"`{setting}: (\d+)s?`", section)
    return int(seconds) // SPEED


class Incidents:
    """Each has a firing and a resolved alert, which are repeated at different times, as by two rule groups.

    Whenever a pod starts, it first hears of one incident through its resolved alert.
    """

    def __init__(self, site: Site) -> None:
        self.site, self.pods = site, site.pods()
        self.pager = site.machine.enter_context(Webhooks())
        self.began_at = datetime.now(UTC) - timedelta(minutes=5)
        self.is_over = threading.Event()

    def configuration(self, default_receiver: str) -> Any:
        route = {"matchers": ['team="db"'], "receiver": "pager", "group_by": ["alertname"]}
        pager = {"name": "pager", "webhook_configs": [{"url": self.pager.url}]}
        return {
            "route": {"routes": [route | {"group_wait": "1s", "group_interval": "10s"}]},
            "receivers": [{"name": default_receiver}, pager],
        }

    def post(self, pod: Any, name: str, is_firing: bool = True) -> None:
        alert = {
            "labels": {"alertname": name, "team": "db", "instance": "db1" if is_firing else "db2"},
            "startsAt": self.began_at.isoformat(),
            "endsAt": (self.began_at + timedelta(minutes=60 if is_firing else 4)).isoformat(),
        }
        token = (self.site.machine.folder / "token").read_text().strip()
        self.site.request(pod, "api/v2/alerts", "POST", token, [alert]).raise_for_status()

    def repeat(self) -> None:
        for firing in itertools.cycle(INCIDENTS):
            for pod, name in itertools.product(self.pods, INCIDENTS):
                # The pod is being replaced.
                with suppress(requests.RequestException):
                    self.post(pod, name, is_firing=name == firing)
            if self.is_over.wait(RESEND / SPEED / len(INCIDENTS)):
                return

    @contextmanager
    def staying_open(self) -> Iterator[None]:
        with ThreadPoolExecutor(1) as pool:
            sender = pool.submit(self.repeat)
            try:
                eventually("the incidents page", lambda: all(map(self.pager.paths_of, INCIDENTS)))
                yield
                for pod in self.pods:
                    eventually("the pod has both incidents", lambda pod=pod: self.are_known_to(pod))
                    self.post(pod, pod["metadata"]["name"])
                # Only one pod has each of these alerts, so its page follows that pod's first flushes.
                names = [pod["metadata"]["name"] for pod in self.pods]
                eventually("every pod pages", lambda: all(map(self.pager.paths_of, names)))
            finally:
                self.is_over.set()
            sender.result()
        closed = [one["groupLabels"] for _, one in self.pager.received if one["status"] == "resolved"]
        assert closed == [], f"resolved although they last: {closed}"

    def are_known_to(self, pod: Any) -> bool:
        alerts = self.site.request(pod, "api/v2/alerts").json()
        return {alert["labels"]["alertname"] for alert in alerts} >= set(INCIDENTS)
