"""The scene for clusters that runs with each change. No check in it depends on the speed of the machine."""

import time
from typing import Any

from mesh_nodes import Cluster, stamp, until
from mesh_scenes import equal

PATIENCE = 60


def exchange(run: Any) -> None:
    """Two nodes exchange a silence. The second one resolves what only the first one has notified."""
    with Cluster(run.programs, run.mix, flags=["--cluster.pushpull-interval=3s"]) as cluster:
        cluster.start(PATIENCE)
        (first, second), sink = cluster.nodes, cluster.sink
        silence = first.add_silence(equal("alertname", "Silenced"))
        run.check(until(lambda: second.silence(silence), PATIENCE), "a silence reaches the second node")
        second.expire(silence)
        is_expired = until(lambda: first.silence(silence)["status"]["state"] == "expired", PATIENCE)
        run.check(is_expired, "expired there, it is expired on the first node")

        alert = {"labels": {"alertname": "Once"}, "startsAt": stamp(time.time() - 60)}
        cluster.post([alert], [first])
        merged = "alertmanager_nflog_gossip_messages_propagated_total"
        run.check(until(lambda: second.metrics()[merged], PATIENCE), "a log entry reaches the second node")
        first.stop()
        cluster.post([alert, {"labels": {"alertname": "Later"}}], [second])
        run.check(sink.wait(lambda _: sink.notifications("Later"), PATIENCE), "it notifies a new alert")
        cluster.post([alert | {"endsAt": stamp(time.time())}], [second])
        sink.wait(lambda _: sink.notifications("Once", "resolved"), PATIENCE)
        sent = [(node, status) for _, node, status, *_ in sink.notifications("Once")]
        wanted = [(first.name, "firing"), (second.name, "resolved")]
        run.check(sent == wanted, "it resolves the first node's alert, and does not repeat it", str(sent))
