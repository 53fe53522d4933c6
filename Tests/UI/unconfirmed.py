"""Alerts of Prometheus that are no longer sent, beside some that fire."""

import json
import time

from deployment import PATIENCE, Deployment
from samples import Json, acknowledgement, alert, in_minutes

# In seconds. The server takes an end within five seconds for a resolution.
LIFETIME = 10
OWNER = "database-engineer-europe@example.org"


def rule(name: str, summary: str, severity: str = "critical", age: float = 10, **labels: str) -> Json:
    """An alert as Prometheus posts it, but one that fires for two hours."""
    posted = alert({"alertname": name, "severity": severity} | labels, -age, summary=summary)
    return of_prometheus(posted)


def of_prometheus(posted: Json) -> Json:
    return posted | {"generatorURL": "http://prometheus.example.org/graph?g0.expr=up"}


def expiring(alerts: list[Json], lifetime: float = LIFETIME) -> list[Json]:
    end = in_minutes(lifetime / 60)
    return [one | {"endsAt": end} for one in alerts]


def await_unconfirmed(server: Deployment, count: int) -> list[Json]:
    """Returns the unconfirmed alerts once there are so many."""
    end = time.monotonic() + PATIENCE / 1000
    while True:
        response = server.server.json("GET", "/api/amserver/v1/alerts", None, PATIENCE / 1000)[1]
        found = [one for one in json.loads(response)["alerts"] if one.get("unconfirmed")]
        if len(found) == count:
            return found
        assert time.monotonic() < end, f"{len(found)} alerts are unconfirmed"
        time.sleep(0.5)


def after_chores(server: Deployment, relabelled: int = 30) -> list[Json]:
    """A critical rule was deleted, a warning's rule relabelled, and an acknowledged outage has ended during a
    restart. `ReplicationLag` really fires. Returns the unconfirmed alerts."""
    pods = [f"app-{number}" for number in range(relabelled)]
    old = [rule("ImageOutdated", f"The image of {pod} is old.", "warning", pod=pod) for pod in pods]
    new = [
        rule("ImageOutdated", f"The image of {pod} is old.", "warning", 2, pod=pod, owner="sre")
        for pod in pods
    ]
    gone = [
        rule("QueueBacklog", "The mail queue has a backlog.", age=3, team="platform"),
        rule("PostgresDown", "The database does not answer.", team="db", instance="pg-1"),
    ]
    live = rule("ReplicationLag", "The replica is behind.", age=40, team="db", instance="pg-2")
    server.post_alerts(expiring(gone + old) + [live, *new])
    server.api("silences", acknowledgement("alertname=PostgresDown", OWNER))
    return await_unconfirmed(server, len(gone + old))
