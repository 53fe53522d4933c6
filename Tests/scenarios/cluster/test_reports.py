"""What a node reports about its peers: their pages, and addresses that it cannot reach."""

import pytest

from mesh_nodes import ALERTMANAGER, AMSERVER, gossip_port
from scenarios.support import Cluster, eventually

pytestmark = pytest.mark.part("mesh")


@pytest.mark.ci
def test_a_node_that_waits_for_its_position_explains_the_page_of_its_peer(start_cluster):
    cluster = start_cluster(2, flags=["--cluster.peer-timeout=1h", "--no-cluster.share-alerts"])
    first, second = cluster.nodes
    # Both alerts are in one group, but the first node lacks one of them.
    paged, unpaged = ({"labels": {"alertname": "DiskFull", "instance": name}} for name in ("db1", "db2"))
    assert cluster.post([paged, unpaged], [second]) and cluster.post([paged], [first])
    eventually("the log entry arrives", lambda: second.metrics()["amserver_notification_log_entries"])
    explained = second.get("/api/amserver/v1/explain")
    assert len(explained) == 2
    for one in explained:
        target = "/api/amserver/v1/groups?fingerprint=" + one["alert"]["fingerprint"]
        groups = one["groups"] + second.get(target) + second.get(target + "&forecast=none")
        is_paged = one["alert"]["labels"] == paged["labels"]
        assert ["told" in group["integrations"][0] for group in groups] == [is_paged] * 3
        assert not is_paged or all(group["integrations"][0]["told"]["listsAlert"] for group in groups)


@pytest.mark.weekly
@pytest.mark.parametrize("kind", [AMSERVER, ALERTMANAGER])
def test_a_peer_with_an_unreachable_address_is_reported_until_it_answers(amserver, alertmanager, kind):
    # With the usual interval of the tests, the peer would refute each suspicion in time.
    flags = ["--cluster.reconnect-interval=10s"]
    with Cluster({AMSERVER: amserver, ALERTMANAGER: alertmanager}, AMSERVER, flags) as cluster:
        address = f"127.0.0.1:{gossip_port()}"
        node, peer = cluster.nodes[0], cluster.add(kind, [f"--cluster.advertise-address={address}"])
        node.launch()
        peer.launch()
        [warning] = eventually("the warning", lambda: node.get("/api/v2/status").get("warnings"))
        assert warning.startswith(f"{peer.name} at {address} ") and "--cluster.advertise-address" in warning
        eventually("the log has it", lambda: warning in node.log_text())
        assert node.metrics()["amserver_cluster_warnings"] == 1
        peer.stop()
        peer.extra = []
        peer.launch()
        eventually("its end", lambda: "no longer so: " + warning in node.log_text())
        assert node.metrics()["amserver_cluster_warnings"] == 0
