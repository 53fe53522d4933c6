"""A scene for clusters in which the AMServer nodes rotate and escalate, beside Alertmanagers that cannot."""

import json
import time
from typing import TYPE_CHECKING

from mesh_nodes import AMSERVER, GROUP_INTERVAL, Cluster, Node, until, wait_until
from mesh_scenes import LAST_TURN, SPREAD, equal, same_silences

if TYPE_CHECKING:
    from mesh import Run

# Both programs notify the chat. Alertmanager routes the pages to a receiver without integrations.
CONFIGURATION = """
route:
  receiver: chat
  group_by: [alertname]
  group_wait: 1s
  group_interval: 4s
  routes:
  - {receiver: chat, continue: true}
  - {receiver: on-call, %(steps)s}
receivers:
- {name: chat, webhook_configs: &hook [{url: 'http://%(sink)s/'}]}
- {name: member, webhook_configs: *hook}
- {name: backup, webhook_configs: *hook}
- {name: on-call, %(shifts)s}
"""
ON_CALL = {"steps": "escalate: [{after: 6s, receiver: backup}]", "shifts": "on_call: [{receivers: [member]}]"}
ACKNOWLEDGED = {"amserver_ack": "true"}


def on_call(run: "Run") -> None:
    """Each event is notified once, and all nodes agree about acknowledgements and repeating silences."""
    with Cluster(run.programs, run.mix) as cluster:
        for node in cluster.nodes:
            keys = ON_CALL if node.kind == AMSERVER else {"steps": "", "shifts": ""}
            node.write("alertmanager.yml", CONFIGURATION % dict(keys, sink=cluster.sink.address))
        cluster.start()
        ours = next(node for node in cluster.nodes if node.kind == AMSERVER)
        check_incident(run, cluster, ours, cluster.nodes[-1])
        check_series(run, cluster, ours, cluster.nodes[-1])
        check_override(run, cluster, ours, cluster.nodes[-1])


def check_incident(run: "Run", cluster: Cluster, ours: Node, other: Node) -> None:
    expected: list[tuple[str, str]] = []

    def sent() -> list[tuple[str, str]]:
        bodies = [json.loads(one["body"]) for one in cluster.sink.receiver.requests()]
        return sorted((body["receiver"], body["status"]) for body in bodies)

    def expect(status: str, text: str) -> None:
        expected.extend((receiver, status) for receiver in ("chat", "member", "backup"))
        until(lambda: len(sent()) >= len(expected), 30)
        wait_until(time.monotonic() + GROUP_INTERVAL + LAST_TURN)
        run.check(sent() == sorted(expected), text, str(sent()))

    def acknowledge() -> str:
        identity = ours.add_silence(equal("alertname", "Down"), annotations=ACKNOWLEDGED)
        run.check(until(lambda: same_silences(cluster), SPREAD), "all nodes list the same acknowledgement")
        return identity

    feeder = cluster.feed()
    feeder.fire("Down")
    expect("firing", "chat, member and backup are notified once")
    other.expire(acknowledge())
    expect("firing", "taken back on %s (%s), it pages and escalates once more" % (other.name, other.kind))
    acknowledge()
    feeder.resolve("Down")
    expect("resolved", "all get the end of the acknowledged alert once")


def check_series(run: "Run", cluster: Cluster, ours: Node, other: Node) -> None:
    def pending(node: Node) -> list[str]:
        return [identity for identity, one in node.silences().items() if one["status"]["state"] == "pending"]

    count = len(ours.silences())
    ours.add_silence(equal("job"), starts=time.time() + 2, annotations={"amserver_repeat": "tue,thu Europe/Berlin"})
    run.check(until(lambda: same_silences(cluster, count + 2), 2 + SPREAD), "all nodes list one next occurrence")
    other.expire(pending(other)[0])
    run.check(until(lambda: same_silences(cluster, count + 2) and not pending(ours), SPREAD),
              "expired on %s (%s), the series ends" % (other.name, other.kind))


def check_override(run: "Run", cluster: Cluster, ours: Node, other: Node) -> None:
    def on_call() -> set[tuple[str, str | None]]:
        nodes = [node for node in cluster.nodes if node.kind == AMSERVER]
        shifts = [node.get("/api/amserver/v1/oncall")[0]["shifts"][0] for node in nodes]
        return {(shift["member"], shift["endsAt"]) for shift in shifts}

    turns = equal("amserver_on_call", "on-call")
    identity = ours.add_silence(turns, annotations={"amserver_override": "backup"})
    run.check(until(lambda: same_silences(cluster), SPREAD), "all nodes list the same override")
    edit = {key: value for key, value in other.silences()[identity].items() if key != "annotations"}
    edit["endsAt"] = "2099-01-01T00:00:00.000Z"
    other.json("POST", "/api/v2/silences", json.dumps(edit))
    run.check(until(lambda: on_call() == {("backup", None)} and same_silences(cluster), SPREAD),
              f"extended without its annotation on {other.name} ({other.kind}), the override holds")
    other.expire(identity)
    run.check(until(lambda: on_call() == {("member", None)}, SPREAD), "expired there, it hands back")
