"""Applies examples/kubernetes to a real kube-apiserver that enforces the Pod Security level "restricted".

etcd, Kubernetes and helm must be on the PATH, and HELM_CHARTS names a folder with the charts alertmanager and
kube-prometheus-stack, unpacked. No pod starts here; recipe_kubernetes_guide.py runs them.
"""

import base64
import json
from typing import Any

import yaml

from scenarios.support.machine import ROOT, Machine, play
from scenarios.deployment.kubernetes.cluster import APPLY, EXAMPLES, Kubernetes

STACK = "kube-prometheus-stack"


def stored(cluster: Kubernetes, name: str) -> Any:
    return json.loads(cluster.kubectl("get", name, "--namespace=monitoring", "--output=json"))


def by_kind(text: str) -> dict[str, Any]:
    return {one["kind"]: one for one in yaml.safe_load_all(text) if one}


def changed_keys(old: dict[str, Any], new: dict[str, Any]) -> set[str]:
    return {key for key in old | new if old.get(key) != new.get(key)}


def the_switch_changes_three_fields_of_a_default_stack(cluster: Kubernetes) -> None:
    """Neither `storage`, for which the operator deletes the StatefulSet, nor the label is among them."""
    old, new = (
        yaml.safe_load(cluster.rendered(STACK, values, ["alertmanager/alertmanager"]))
        for values in ([], [STACK])
    )
    assert changed_keys(old, new) == {"spec"}
    assert changed_keys(old["spec"], new["spec"]) == {"image", "version", "additionalArgs"}
    assert new["spec"]["additionalArgs"] == [{"name": "web.cors.origin", "value": "none"}]
    # The guide says so.
    assert old["spec"]["replicas"] == 1 and "storage" not in old["spec"]


def no_values_change_an_immutable_field_of_the_chart_alertmanager(cluster: Kubernetes) -> None:
    upgrade = [
        "helm",
        "upgrade",
        "--install",
        "alertmanager",
        cluster.charts / "alertmanager",
        "--namespace=monitoring",
    ]
    cluster.machine.run(*upgrade)
    releases = [stored(cluster, "statefulset/alertmanager")["spec"]]
    for step in ("", "-cluster", "-access"):
        upgrade.append(f"--values={EXAMPLES}/values-alertmanager{step}.yaml")
        cluster.machine.run(*upgrade)
        releases.append(stored(cluster, "statefulset/alertmanager")["spec"])
    default, switched, *_, last = (one["template"]["spec"]["containers"][0] for one in releases)
    assert changed_keys(*releases[:2]) == {"template"} and changed_keys(default, switched) == {
        "image",
        "args",
    }
    assert set(switched["args"]) ^ set(default["args"]) == {"--web.cors.origin=none"}
    assert not any(flag.startswith("--cluster.label") for flag in last["args"])
    # The proof that such a change would have been refused.
    assert "Forbidden" in cluster.machine.attempt(*upgrade, "--set=persistence.size=2Gi").stderr


def the_shadow_has_the_selectors_of_the_stack_and_is_a_target(cluster: Kubernetes) -> None:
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


def the_objects_are_admitted(cluster: Kubernetes) -> None:
    files = [file for file in sorted(EXAMPLES.glob("*.yaml")) if not file.name.startswith("values-")]
    assert files and all(cluster.check(file.read_text()) for file in files)


def the_rules_become_a_prometheus_rule(cluster: Kubernetes) -> None:
    printed = cluster.machine.run(EXAMPLES / "prometheus-rule.sh", "--all", "release=example", "shard=1")
    rule = json.loads(cluster.kubectl(*APPLY, "--namespace=monitoring", "--output=json", stdin=printed))
    assert rule["spec"] == yaml.safe_load((ROOT / "monitoring/rules.yml").read_text())
    assert rule["metadata"]["labels"].items() >= {"release": "example", "shard": "1"}.items()


def the_chart_alertmanager_is_admitted(cluster: Kubernetes) -> None:
    values = ["alertmanager", "alertmanager-cluster", "alertmanager-access"]
    assert cluster.check(cluster.rendered("alertmanager", values, [])) == ["StatefulSet"]


def the_chart_kube_prometheus_stack_is_admitted(cluster: Kubernetes) -> None:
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


STEPS = [
    the_switch_changes_three_fields_of_a_default_stack,
    no_values_change_an_immutable_field_of_the_chart_alertmanager,
    the_shadow_has_the_selectors_of_the_stack_and_is_a_target,
    the_objects_are_admitted,
    the_rules_become_a_prometheus_rule,
    the_chart_alertmanager_is_admitted,
    the_chart_kube_prometheus_stack_is_admitted,
]


def main() -> None:
    with Machine() as machine:
        play(STEPS, Kubernetes(machine))


if __name__ == "__main__":
    main()
