"""The scene for clusters that runs with each change. No check in it depends on the speed of the machine."""

import time
from typing import Any

from mesh_nodes import until
from mesh_scenes import equal
from scenarios.support import Cluster, stamp

TIMEOUT = 60


def exchange(run: Any) -> None:
    """Two nodes exchange a silence. The second one resolves what only the first one has notified."""
    with Cluster(run.programs, run.mix, flags=["--cluster.pushpull-interval=3s"]) as cluster:
        cluster.start(TIMEOUT)
        (first, second), sink = cluster.nodes, cluster.sink
        silence = first.add_silence(equal("alertname", "Silenced"))
        run.check(until(lambda: second.silence(silence), TIMEOUT), "a silence reaches the second node")
        second.expire(silence)
        is_expired = until(lambda: first.silence(silence)["status"]["state"] == "expired", TIMEOUT)
        run.check(is_expired, "expired there, it is expired on the first node")

        alert = {"labels": {"alertname": "Once"}, "startsAt": stamp(time.time() - 60)}
        cluster.post([alert], [first])
        merged = "alertmanager_nflog_gossip_messages_propagated_total"
        run.check(until(lambda: second.metrics()[merged], TIMEOUT), "a log entry reaches the second node")
        first.stop()
        cluster.post([alert, {"labels": {"alertname": "Later"}}], [second])
        run.check(sink.wait(lambda _: sink.notifications("Later"), TIMEOUT), "it notifies a new alert")
        cluster.post([alert | {"endsAt": stamp(time.time())}], [second])
        sink.wait(lambda _: sink.notifications("Once", "resolved"), TIMEOUT)
        sent = [(node, status) for _, node, status, *_ in sink.notifications("Once")]
        wanted = [(first.name, "firing"), (second.name, "resolved")]
        run.check(sent == wanted, "it resolves the first node's alert, and does not repeat it", str(sent))
