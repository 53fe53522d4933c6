"""One program with a receiver of its own, and what that receiver got."""

import bisect
import hashlib
import json
import math
import os
import time
from collections import defaultdict, deque
from dataclasses import dataclass
from typing import Any

from scenarios.comparison.stories.facts import Span
from scenarios.comparison.stories.script import LABELS, LIFETIME, PAGERDUTY, WEBHOOKS, Action, Batch, Settings
from scenarios.support import Receiver, Request, Response, Server, free_port, stamp
from server_process import TestError

TICK = 0.5
# A little less than the delay from which AMServer assumes that it has missed posts.
STANDSTILL = 1.5
# The status of a webhook after each action. With None it hangs for HANG seconds, and closes the connection.
ANSWERS = {Action.FAIL: 500, Action.REFUSE: 400, Action.HANG: None, Action.RECOVER: 200}
HANG = 4
# The states of the alerts, in the details of an event for PagerDuty.
DETAILS = {"alerts": "{{ range .Alerts }}{{ .Status }}={{ .Labels.instance }} {{ end }}"}
EPOCH = time.time() - time.monotonic()


def now() -> float:
    return EPOCH + time.monotonic()


@dataclass(frozen=True)
class Channel:
    """A group at one webhook. The notification log has an entry for each."""

    receiver: str
    webhook: str
    group_key: str

    @staticmethod
    def of(alert: str, settings: Settings, webhook: str) -> "Channel":
        return Channel(settings.receiver, webhook, settings.group_key(alert))


@dataclass(frozen=True)
class Notification:
    time: float
    # When the process that sent it was started.
    started: float
    channel: Channel
    group: dict[str, str]
    # The status that the receiver answered with; None if it gave no answer.
    answer: int | None
    is_repeat: bool
    # The description of each alert.
    firing: dict[str, str]
    resolved: dict[str, str]

    @property
    def is_delivered(self) -> bool:
        return self.answer == 200

    @property
    def is_retried(self) -> bool:
        return self.answer in (None, 500)


class Clock:
    """The time in which a program was seen to work.

    Each program has a group that is notified at every flush. These notifications are the ticks. If the
    program or its receiver gets no processor, or the program is down, its clock stands still.
    """

    def __init__(self) -> None:
        self.ticks: list[float] = []
        self.standstills: list[Span] = []
        self.process = 0

    def tick(self, moment: float, process: int) -> None:
        if process == self.process and moment - self.ticks[-1] > STANDSTILL:
            self.standstills.append(Span(self.ticks[-1], moment))
        self.process = process
        bisect.insort(self.ticks, moment)

    def elapsed(self, span: Span) -> float:
        return TICK * (bisect.bisect(self.ticks, span.end) - bisect.bisect(self.ticks, span.begin))

    def before(self, moment: float, seconds: float) -> float:
        index = bisect.bisect(self.ticks, moment) - 1 - math.ceil(seconds / TICK)
        return self.ticks[index] if index >= 0 else -math.inf

    def after(self, moment: float, seconds: float) -> float:
        index = bisect.bisect(self.ticks, moment) + math.ceil(seconds / TICK)
        return self.ticks[index] if index < len(self.ticks) else math.inf


class Webhooks(Receiver):
    """Records each request with its status. `answers` has the status of the webhooks that fail, by path."""

    def __init__(self, answers: dict[str, int | None]) -> None:
        self.answers = answers
        self.received: deque[tuple[Request, int | None]] = deque()
        super().__init__(keep_alive=True, record=False)

    def respond(self, request: Request) -> Response:
        status = self.answers.get(request.path, 200)
        # There is no body if the program was stopped within the headers.
        if request.body:
            self.received.append((request, status))
        if status is None:
            self.closing.wait(HANG)
            raise ConnectionAbortedError
        return Response(status)


class Program:
    def __init__(
        self, name: str, path: str, folder: str, batch: Batch, answers: dict[str, int | None]
    ) -> None:
        self.name = name
        self.receiver = Webhooks(answers)
        self.clock = Clock()
        self.notifications: dict[int, list[Notification]] = defaultdict(list)
        # What PagerDuty got. It is a trigger if it has a firing alert.
        self.events: dict[int, list[Notification]] = defaultdict(list)
        # The group key of each `dedup_key`.
        self.group_keys: dict[str, str] = {}
        self.starts: list[float] = []
        self.flags = ["--cluster.listen-address="]
        if batch.has_gossip:
            self.flags = [f"--cluster.listen-address=127.0.0.1:{free_port()}"]
            self.flags += ["--cluster.settle-timeout=0s"]
        self.collects_often = batch.collects_often
        if batch.collects_often:
            self.flags += ["--alerts.gc-interval=3s", "--data.maintenance-interval=3s"]
        os.mkdir(os.path.join(folder, name))
        self.server = Server(path, folder=os.path.join(folder, name), port=free_port())

    def configure(self, stories: list[Settings]) -> None:
        url = self.receiver.url
        receivers: list[dict[str, Any]] = [{"name": "clock", "webhook_configs": [{"url": f"{url}/clock"}]}]
        for story in stories:
            webhooks = [
                {"url": f"{url}/{story.seed}/{name}", "send_resolved": send_resolved}
                for name, send_resolved in WEBHOOKS.items()
            ]
            pager = {"url": f"{url}/{story.seed}/{PAGERDUTY}", "routing_key": story.receiver}
            pager |= {"client_url": "{{ .ExternalURL }}", "details": DETAILS}
            receivers.append(
                {"name": story.receiver, "webhook_configs": webhooks, "pagerduty_configs": [pager]}
            )
            for key in map(story.group_key, LABELS):
                self.group_keys[hashlib.sha256(key.encode()).hexdigest()] = key
        self.server.write(
            "alertmanager.yml",
            json.dumps(
                {
                    "global": {"resolve_timeout": f"{LIFETIME:.0f}s"},
                    "route": {
                        "receiver": "clock",
                        "group_wait": "0s",
                        "group_interval": f"{TICK * 1000:.0f}ms",
                        "repeat_interval": "1ms",
                        "routes": [story.route() for story in stories],
                    },
                    "inhibit_rules": [story.inhibit_rule() for story in stories if story.inhibits],
                    "receivers": receivers,
                },
                indent=1,
            ),
        )

    def start(self) -> None:
        # The external URL tells which process a notification is from.
        self.server.flags = [*self.flags, f"--web.external-url=http://127.0.0.1:{len(self.starts) + 1}"]
        self.starts.append(now())
        self.server.start()
        tick = {"labels": {"alertname": "Clock"}, "endsAt": stamp(now() + 3600)}
        self.request("POST", "/api/v2/alerts", [tick])

    def request(self, method: str, target: str, body: object = None, tolerates: tuple[int, ...] = ()) -> str:
        try:
            status, text = self.server.json(method, target, None if body is None else json.dumps(body))
        except OSError as error:
            log = self.server.log_text()[-1500:]
            raise TestError(f"{self.name} does not answer {method} {target}: {error}\n{log}") from error
        if status not in (200, *tolerates):
            raise TestError(f"{self.name} answers {method} {target} with {status}: {text}")
        return str(text)

    def collect(self) -> None:
        """Reads the requests that the receiver got since the last call."""
        while self.receiver.received:
            request, answer = self.receiver.received.popleft()
            if request.path.endswith(PAGERDUTY):
                self.collect_event(request)
                continue
            body = request.json
            process = int(body["externalURL"].rpartition(":")[2])
            if body["receiver"] == "clock":
                self.clock.tick(EPOCH + request.received_at, process)
                continue
            seed, webhook = request.path.split("/")[-2:]
            firing, resolved = (
                {
                    alert["labels"]["instance"]: alert["annotations"].get("description", "")
                    for alert in body["alerts"]
                    if alert["status"] == status
                }
                for status in ("firing", "resolved")
            )
            self.notifications[int(seed)].append(
                Notification(
                    time=EPOCH + request.received_at,
                    started=self.starts[process - 1],
                    channel=Channel(body["receiver"], webhook, body["groupKey"]),
                    group=body["groupLabels"],
                    answer=answer,
                    is_repeat=body["notification_reason"] == "repeat interval elapsed",
                    firing=firing,
                    resolved=resolved,
                )
            )

    def collect_event(self, request: Request) -> None:
        body = request.json
        alerts = [one.split("=") for one in body["payload"]["custom_details"]["alerts"].split()]
        firing, resolved = (
            {one: "" for its, one in alerts if its == state} for state in ("firing", "resolved")
        )
        if body["event_action"] != ("trigger" if firing else "resolve"):
            raise TestError(f"the action of {self.name}'s event contradicts its alerts: {body}")
        self.events[int(request.path.split("/")[-2])].append(
            Notification(
                time=EPOCH + request.received_at,
                started=self.starts[int(body["client_url"].rpartition(":")[2]) - 1],
                channel=Channel(body["routing_key"], PAGERDUTY, self.group_keys[body["dedup_key"]]),
                group={},
                answer=200,
                is_repeat=False,
                firing=firing,
                resolved=resolved,
            )
        )

    def close(self) -> None:
        self.server.stop()
        self.receiver.server_close()
