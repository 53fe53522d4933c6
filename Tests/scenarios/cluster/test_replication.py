"""What one node accepts reaches the others."""

import pytest

from scenarios.support import eventually

pytestmark = [pytest.mark.ci, pytest.mark.part("mesh")]


def test_an_alert_and_a_silence_for_one_node_reach_all_three(start_cluster):
    cluster = start_cluster(3)
    first = cluster.nodes[0]
    silence = first.add_silence([{"name": "alertname", "value": "Slow"}])
    assert cluster.post([{"labels": {"alertname": "DiskFull"}}], [first]) == [first]
    for node in cluster.nodes[1:]:
        eventually(f"{node.name} has the silence", lambda node=node: node.silence(silence))
        alerts = eventually(f"{node.name} has the alert", lambda node=node: node.get("/api/v2/alerts"))
        assert [alert["labels"] for alert in alerts] == [{"alertname": "DiskFull"}]
