"""Whom the NetworkPolicies of examples/kubernetes admit, by the rules of the Kubernetes API."""

from typing import Any

import pytest
import yaml

from scenarios.support import ROOT

pytestmark = [pytest.mark.ci, pytest.mark.part("recipes")]


def opens(rule: Any, port: int, protocol: str) -> bool:
    return any(
        entry["protocol"] == protocol and entry["port"] <= port <= entry.get("endPort", entry["port"])
        for entry in rule["ports"]
    )


@pytest.mark.parametrize("protocol", ["TCP", "UDP"])
@pytest.mark.parametrize("file", ["network-policy.yaml", "tenant.yaml"])
def test_only_the_cluster_port_is_restricted_to_the_servers(file, protocol):
    objects = yaml.safe_load_all((ROOT / "examples/kubernetes" / file).read_text())
    [policy] = [one["spec"] for one in objects if one["kind"] == "NetworkPolicy"]
    assert policy["policyTypes"] == ["Ingress"]
    servers, anybody = policy["ingress"]
    assert servers["from"] == [{"podSelector": policy["podSelector"]}] and opens(servers, 9094, protocol)
    assert "from" not in anybody
    assert [port for port in range(1, 65536) if not opens(anybody, port, protocol)] == [9094]
