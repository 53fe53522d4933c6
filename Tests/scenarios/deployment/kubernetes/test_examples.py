"""Applies examples/kubernetes to a real kube-apiserver that enforces the Pod Security level "restricted".

No pod starts here; test_guide.py runs them.
"""

import base64
import json
import os
import subprocess
import sys
from typing import Any

import pytest
import yaml

from scenarios.deployment.kubernetes.cluster import APPLY, EXAMPLES, STACK, Kubernetes
from scenarios.support import ROOT

pytestmark = [pytest.mark.weekly, pytest.mark.part("kubernetes")]


@pytest.fixture(scope="module")
def cluster(shared_machine, charts):
    return Kubernetes(shared_machine, charts)


def stored(cluster: Kubernetes, name: str) -> Any:
    return json.loads(cluster.kubectl("get", name, "--namespace=monitoring", "--output=json"))


def by_kind(text: str) -> dict[str, Any]:
    return {one["kind"]: one for one in yaml.safe_load_all(text) if one}


def changed_keys(old: dict[str, Any], new: dict[str, Any]) -> set[str]:
    return {key for key in old | new if old.get(key) != new.get(key)}


def test_the_switch_changes_two_fields_of_a_default_stack(cluster):
    """Neither `storage`, for which the operator deletes the StatefulSet, nor the label is among them."""
    old, new = (
        yaml.safe_load(cluster.rendered(STACK, values, ["alertmanager/alertmanager"]))
        for values in ([], [STACK])
    )
    assert changed_keys(old, new) == {"spec"}
    assert changed_keys(old["spec"], new["spec"]) == {"image", "version"}
    # The guide says so.
    assert old["spec"]["replicas"] == 1 and "storage" not in old["spec"]


def test_no_values_change_an_immutable_field_of_the_chart_alertmanager(cluster):
    chart = cluster.charts / "alertmanager"
    upgrade = ["helm", "upgrade", "--install", "alertmanager", chart, "--namespace=monitoring"]
    cluster.machine.run(*upgrade)
    releases = [stored(cluster, "statefulset/alertmanager")["spec"]]
    for step in ("", "-cluster", "-access"):
        upgrade.append(f"--values={EXAMPLES}/values-alertmanager{step}.yaml")
        cluster.machine.run(*upgrade)
        releases.append(stored(cluster, "statefulset/alertmanager")["spec"])
    default, switched, *_, last = (one["template"]["spec"]["containers"][0] for one in releases)
    assert changed_keys(*releases[:2]) == {"template"}
    assert changed_keys(default, switched) == {"image"}
    assert not any(flag.startswith("--cluster.label") for flag in last["args"])
    # The proof that such a change would have been rejected.
    assert "Forbidden" in cluster.machine.attempt(*upgrade, "--set=persistence.size=2Gi").stderr


def test_the_shadow_has_the_selectors_of_the_stack_and_is_a_target(cluster):
    shadow = by_kind((EXAMPLES / "shadow.yaml").read_text())["Alertmanager"]["spec"]
    templates = [
        "alertmanager/alertmanager",
        "prometheus/prometheus",
        "prometheus/additionalAlertmanagerConfigs",
    ]
    objects = by_kind(cluster.rendered(STACK, [f"{STACK}-shadow"], templates))
    for selector in ("alertmanagerConfigSelector", "alertmanagerConfigNamespaceSelector"):
        assert shadow[selector] == objects["Alertmanager"]["spec"][selector]
    prometheus = objects["Prometheus"]["spec"]
    targets = objects["Secret"]["data"][prometheus["additionalAlertManagerConfigs"]["key"]]
    assert b"alertmanager-operated.shadow.svc:9093" in base64.b64decode(targets)
    assert [one["namespace"] for one in prometheus["alerting"]["alertmanagers"]] == ["monitoring"]


def test_the_objects_are_admitted(cluster):
    files = [file for file in sorted(EXAMPLES.glob("*.yaml")) if not file.name.startswith("values-")]
    assert [file.name for file in files if not cluster.check(file.read_text())] == ["network-policy.yaml"]
    assert len(files) > 1


def test_the_rules_become_a_prometheus_rule(cluster):
    printed = cluster.machine.run(EXAMPLES / "prometheus-rule.sh", "--all", "release=example", "shard=1")
    rule = json.loads(cluster.kubectl(*APPLY, "--namespace=monitoring", "--output=json", stdin=printed))
    assert rule["spec"] == yaml.safe_load((ROOT / "monitoring/rules.yml").read_text())
    assert rule["metadata"]["labels"].items() >= {"release": "example", "shard": "1"}.items()


def test_the_chart_alertmanager_is_admitted(cluster):
    values = ["alertmanager", "alertmanager-cluster", "alertmanager-access"]
    assert cluster.check(cluster.rendered("alertmanager", values, [])) == ["StatefulSet"]


def test_the_chart_kube_prometheus_stack_is_admitted(cluster):
    templates = [f"alertmanager/{name}" for name in ("alertmanager", "extrasecret", "podDisruptionBudget")]
    text = cluster.rendered(
        STACK,
        [STACK, f"{STACK}-volume", f"{STACK}-cluster", "on-call", "tenants"],
        [*templates, "prometheus/prometheus"],
    )
    assert cluster.check(text) == ["Alertmanager"]
    spec = {one["kind"]: one.get("spec") for one in yaml.safe_load_all(text)}
    [main, tenant] = spec["Prometheus"]["alerting"]["alertmanagers"]
    assert main["port"] == spec["Alertmanager"]["portName"] and tenant["alertRelabelings"]
    assert spec["Prometheus"]["ruleSelector"] == spec["Prometheus"]["podMonitorSelector"] == {}


def test_the_values_and_objects_fit_the_schemas_of_the_charts(charts):
    # A process of its own, because that module reads HELM_CHARTS when it is imported.
    result = subprocess.run(
        [sys.executable, "-m", "pytest", "Tests/Release/test_kubernetes.py", "-k", "Charts"],
        cwd=ROOT,
        env=os.environ | {"HELM_CHARTS": str(charts)},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )
    assert result.returncode == 0, result.stdout
    assert "skipped" not in result.stdout.splitlines()[-1], result.stdout
