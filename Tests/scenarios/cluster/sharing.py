"""Which node announces alerts, when senders post to all nodes and then through a load balancer."""

import itertools
import random
import time
from typing import Any

from mesh_nodes import until
from scenarios.support import Cluster, stamp

TIMEOUT = 60
SHARED = 'amserver_cluster_shared_alerts_total{direction="%s"}'


def alert(name: str, instance: int, lasts: float = 3600) -> dict[str, Any]:
    labels = {"alertname": name, "instance": str(instance)}
    return {"labels": labels, "startsAt": stamp(time.time() - 1), "endsAt": stamp(time.time() + lasts)}


def announcers(run: Any) -> None:
    """Later nodes leave announcements to the first one, and take them up again behind a load balancer."""
    with Cluster(run.programs, run.mix, flags=["--cluster.peer-timeout=10s"]) as cluster:
        cluster.start(TIMEOUT)
        (first, *later), sink, instances = cluster.nodes, cluster.sink, itertools.count()

        def sent(nodes: list[Any]) -> float:
            return sum(node.metrics()[SHARED % "sent"] for node in nodes)

        def only_the_first_announces() -> bool:
            before = sent(later)
            for _ in range(10):
                # Any node counts: if a peer's announcement overtakes the POST, the first has nothing to send.
                announced = sent(cluster.nodes) + len(later)
                cluster.post([alert("Everywhere", next(instances))])
                if not until(lambda wanted=announced: sent(cluster.nodes) >= wanted, TIMEOUT):
                    return False
            return before == sent(later)

        run.check(
            until(only_the_first_announces, TIMEOUT), "posted to all nodes, alerts are announced by one"
        )

        names = [f"Balanced{number}" for number in range(30)]
        picks = random.Random(1)
        for name, node in zip(names, later + picks.choices(cluster.nodes, k=len(names)), strict=False):
            cluster.post([alert(name, 0)], [node])
        sink.wait(lambda _: set(names) <= set(sink.groups()), TIMEOUT)
        senders = {name: [node for _, node, *_ in sink.notifications(name)] for name in names}
        wanted = {name: [first.name] for name in names}
        run.check(senders == wanted, "posted to one node, each is notified once by the first", str(senders))

        cluster.post([alert(names[0], 0, lasts=0)], later[-1:])
        sink.wait(lambda _: sink.groups("resolved"), TIMEOUT)
        resolved = [
            (node, name) for _, node, status, name, _ in sink.all_notifications() if status == "resolved"
        ]
        run.check(resolved == [(first.name, names[0])], "only the resolved alert is resolved", str(resolved))
