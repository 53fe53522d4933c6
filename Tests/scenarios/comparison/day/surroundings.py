"""What all programs of a day share: Prometheus, the exporter that it scrapes, and the receivers."""

from __future__ import annotations

import time
from datetime import datetime
from typing import Any

from scenarios.comparison.day.installation import Installation
from scenarios.comparison.day.processes import Clock, Process, World
from scenarios.comparison.day.record import Message, Post
from scenarios.comparison.day.script import (
    ALL_RULES,
    EVALUATION,
    LONG_RULE,
    OPERATIONS,
    Alert,
)
from scenarios.support import Receiver, Request, Response

LOOK_BACK = 300  # A restart leaves 150 seconds between scrapes, in which no rule may lose its series.


def write_rules(process: Process, clock: Clock, waits: dict[tuple[str, str], int]) -> None:
    """Writes the rules for the next start of a Prometheus. `waits` has the `for` of each."""
    rules: list[dict[str, Any]] = [{"alert": "Watchdog", "expr": "vector(1)"}]
    expression = '(last_over_time(trouble{{rule="{}",severity="{}"}}[{}]) == 1) * time()'
    rules += [
        {
            "alert": name,
            "expr": expression.format(name, severity, clock.span(LOOK_BACK)),
            "for": clock.span(wait),
            "annotations": {"description": "The value is {{ $value }}."},
        }
        for (name, severity), wait in waits.items()
    ]
    # A group's name decides when it is evaluated, so each rule of each replica has its own moment.
    groups = [{"name": f"{process.folder.name}{n}", "rules": [rule]} for n, rule in enumerate(rules)]
    process.write({"groups": groups}, "rules.yml")


def alert_of(posted: dict[str, Any]) -> Alert:
    return Alert(*(posted["labels"].get(label, "") for label in Alert._fields))


def prometheus(world: World, replica: str, installations: list[Installation]) -> Process:
    span = world.clock.span
    process = Process(
        world,
        f"prometheus-{replica}",
        [
            "prometheus",
            "--storage.tsdb.path=data",
            f"--rules.alert.resend-delay={span(60)}",
            f"--rules.alert.for-grace-period={span(600)}",
            f"--rules.alert.for-outage-tolerance={span(3600)}",
        ],
    )
    # The incidents of the long rule are older than the day, so their `for` has passed already.
    write_rules(process, world.clock, ALL_RULES | {LONG_RULE: 0})
    # The test is a target too, so it knows what the programs were sent.
    addresses = [world.address, *(node.address for one in installations for node in one.nodes)]
    targets: list[dict[str, Any]] = [{"static_configs": [{"targets": addresses}]}]
    process.write(
        {
            "global": {
                "scrape_interval": span(EVALUATION),
                "evaluation_interval": span(EVALUATION),
                "external_labels": {"replica": replica},
            },
            "rule_files": ["rules.yml"],
            "scrape_configs": [{"job_name": "day", "static_configs": [{"targets": [world.address]}]}],
            "alerting": {
                "alert_relabel_configs": [{"action": "labeldrop", "regex": "replica"}],
                "alertmanagers": targets,
            },
        }
    )
    return process


def serve(world: World) -> Receiver:
    """Starts the exporter, the receivers and the recorder of Prometheus's posts."""
    outages = [one.at for one in world.day.operations if one.name == "outage"]

    def text(status: int, body: str) -> Response:
        return Response(status, body.encode(), {"Content-Type": "text/plain; version=0.0.4"})

    def metrics(now: float) -> str:
        values = {
            one.alert: now < one.end
            for one in world.day.incidents
            if max(one.begin, 0) <= now < one.end + 900
        }
        line = 'trouble{{rule="{}",severity="{}",namespace="{}",pod="{}"}} {:d}\n'
        return "".join(line.format(*alert, value) for alert, value in values.items())

    def respond(request: Request) -> Response:
        now = world.clock.now()
        if request.method == "GET":
            return text(200, metrics(now))
        if not request.body:
            raise ConnectionAbortedError("the sender was stopped within the headers")
        body, (_, name, destination, _) = request.json, request.path.split("/")
        if request.path == "/api/v2/alerts":
            for one in body:
                left = datetime.fromisoformat(one["endsAt"]).timestamp() - time.time()
                world.day.posts.append(Post(now, alert_of(one), now + left * world.clock.speed))
            return text(200, "")
        if destination == "pager" and any(0 <= now - at < OPERATIONS["outage"] for at in outages):
            return text(503, "down")
        firing, resolved = (
            [alert_of(one) for one in body["alerts"] if one["status"] == status]
            for status in ("firing", "resolved")
        )
        world.day.diaries[name].messages.append(
            Message(now, destination, body["groupKey"], body["externalURL"], firing, resolved)
        )
        return text(200, "ok")

    return Receiver(respond, port=int(world.address.rpartition(":")[2]), keep_alive=True, record=False)
