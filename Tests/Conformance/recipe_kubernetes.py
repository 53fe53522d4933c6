"""Applies examples/kubernetes to a real kube-apiserver that enforces the Pod Security level "restricted".

    recipe_kubernetes.py

etcd, kube-apiserver, kubectl and helm must be on the PATH. HELM_CHARTS names a folder with the charts
alertmanager and kube-prometheus-stack, unpacked; without it the newest are pulled. No operator and no kubelet
run, so no pod starts.
"""

import json
import os
import secrets
import subprocess
from pathlib import Path
from typing import Any

import yaml

from real_programs import ROOT, Machine, eventually, play

EXAMPLES = ROOT / "examples/kubernetes"
REPOSITORY = "https://prometheus-community.github.io/helm-charts"
APPLY = ("apply", "--server-side", "--validate=strict", "--warnings-as-errors", "--filename=-")


def pulled_charts(folder: Path) -> Path:
    for chart in ("alertmanager", "kube-prometheus-stack"):
        subprocess.run(
            ["helm", "pull", chart, f"--repo={REPOSITORY}", "--untar", f"--untardir={folder}"], check=True
        )
    return folder


def pod_of_operator(spec: Any) -> Any:
    """What Pod Security looks at in the pods of an Alertmanager object. prometheus-operator passes on the
    object's security context, and gives each container this one."""
    assert not {"containers", "initContainers", "volumes"} & spec.keys() and not spec.get("hostNetwork")
    context = {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}}
    container = {"name": "alertmanager", "image": spec["image"], "resources": spec["resources"]}
    return {
        "securityContext": spec["securityContext"],
        "topologySpreadConstraints": spec.get("topologySpreadConstraints"),
        "containers": [container | {"securityContext": context}],
    }


class Kubernetes:
    def __init__(self, machine: Machine) -> None:
        self.machine = machine
        given = os.environ.get("HELM_CHARTS")
        self.charts = Path(given).absolute() if given else pulled_charts(machine.folder / "charts")
        self.start()
        for name in ("alertmanagers", "podmonitors", "prometheuses", "prometheusrules"):
            [definition] = self.charts.rglob(f"crd-{name}.yaml")
            self.kubectl("create", f"--filename={definition}")
        self.kubectl("wait", "--for=condition=Established", "--timeout=100s", "crd", "--all")
        self.kubectl("create", "namespace", "monitoring")
        self.kubectl("label", "namespace", "monitoring", "pod-security.kubernetes.io/enforce=restricted")

    def start(self) -> None:
        machine, token = self.machine, secrets.token_hex()
        store, peer, port = machine.port(), f"http://127.0.0.1:{machine.port()}", machine.port()
        etcd = f"http://127.0.0.1:{store}"
        machine.start(
            *("etcd", store, "etcd", f"--listen-client-urls={etcd}", f"--advertise-client-urls={etcd}"),
            *(f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}"),
            f"--initial-cluster=default={peer}",
        )
        machine.start(
            *("kube-apiserver", port, "kube-apiserver", f"--etcd-servers={etcd}", f"--secure-port={port}"),
            *("--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none"),
            *(f"--tls-cert-file={machine.certificate}", f"--tls-private-key-file={machine.key}"),
            f"--token-auth-file={machine.write('tokens.csv', f'{token},admin,1,system:masters')}",
            *(
                f"--service-account-key-file={machine.key}",
                f"--service-account-signing-key-file={machine.key}",
            ),
            *(
                f"--service-account-issuer=https://127.0.0.1:{port}",
                "--service-cluster-ip-range=10.96.0.0/24",
            ),
            # It waits for the accounts that a controller makes.
            "--disable-admission-plugins=ServiceAccount",
        )
        self.command = (
            *("kubectl", "--kubeconfig=/dev/null", f"--server=https://127.0.0.1:{port}", f"--token={token}"),
            f"--certificate-authority={machine.certificate}",
        )
        eventually(
            "it is ready", lambda: machine.attempt(*self.command, "get", "--raw=/readyz").returncode == 0
        )

    def kubectl(self, *arguments: str, stdin: str = "") -> str:
        return self.machine.run(*self.command, *arguments, stdin=stdin)

    def refusal(self, pod: Any, namespace: str) -> str:
        """Empty if such a pod is admitted."""
        text = json.dumps({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "trial"}, "spec": pod})
        options = "--dry-run=server", f"--namespace={namespace}", "--filename=-"
        return self.machine.attempt(*self.command, "create", *options, stdin=text).stderr

    def check(self, text: str) -> list[str]:
        """Applies objects, tries the pods that follow from them, and returns the kinds that have pods."""
        self.kubectl(*APPLY, stdin=text)
        kinds = []
        for one in filter(None, yaml.safe_load_all(text)):
            spec, kind = one.get("spec", {}), one["kind"]
            if kind == "Alertmanager":
                assert spec["storage"]["volumeClaimTemplate"], "no volume"
                pod = pod_of_operator(spec)
            elif kind in ("Deployment", "StatefulSet"):
                pod = spec["template"]["spec"]
                for name in (claim["metadata"]["name"] for claim in spec.get("volumeClaimTemplates", [])):
                    pod["volumes"].append({"name": name, "persistentVolumeClaim": {"claimName": name}})
            else:
                continue
            namespace = one["metadata"]["namespace"]
            assert spec["replicas"] == 3 and pod["containers"][0]["resources"]["limits"]["memory"], one
            assert not (refusal := self.refusal(pod, namespace)), refusal
            # The proof that the level is enforced.
            del pod["securityContext"]["seccompProfile"]
            assert "violates PodSecurity" in self.refusal(pod, namespace)
            kinds.append(kind)
        return kinds

    def rendered(self, chart: str, values: list[str], templates: list[str]) -> str:
        return self.machine.run(
            *("helm", "template", "example", self.charts / chart, "--namespace=monitoring", "--skip-tests"),
            *(f"--values={EXAMPLES}/values-{name}.yaml" for name in (chart, *values)),
            *(f"--show-only=templates/{name}.yaml" for name in templates),
        )


def the_objects_are_admitted(cluster: Kubernetes) -> None:
    files = [file for file in sorted(EXAMPLES.glob("*.yaml")) if not file.name.startswith("values-")]
    assert files and all(cluster.check(file.read_text()) for file in files)


def the_rules_become_a_prometheus_rule(cluster: Kubernetes) -> None:
    printed = cluster.machine.run(EXAMPLES / "prometheus-rule.sh", "release=example", "shard=1")
    stored = json.loads(cluster.kubectl(*APPLY, "--namespace=monitoring", "--output=json", stdin=printed))
    assert stored["spec"] == yaml.safe_load((ROOT / "monitoring/rules.yml").read_text())
    assert stored["metadata"]["labels"].items() >= {"release": "example", "shard": "1"}.items()


def the_chart_alertmanager_is_admitted(cluster: Kubernetes) -> None:
    assert cluster.check(cluster.rendered("alertmanager", [], [])) == ["StatefulSet"]


def the_chart_kube_prometheus_stack_is_admitted(cluster: Kubernetes) -> None:
    templates = [f"alertmanager/{name}" for name in ("alertmanager", "extrasecret", "podDisruptionBudget")]
    text = cluster.rendered(
        "kube-prometheus-stack", ["on-call", "tenants"], [*templates, "prometheus/prometheus"]
    )
    assert cluster.check(text) == ["Alertmanager"]
    spec = {one["kind"]: one.get("spec") for one in yaml.safe_load_all(text)}
    [main, tenant] = spec["Prometheus"]["alerting"]["alertmanagers"]
    assert main["port"] == spec["Alertmanager"]["portName"] and tenant["alertRelabelings"]
    assert spec["Prometheus"]["ruleSelector"] == spec["Prometheus"]["podMonitorSelector"] == {}


STEPS = [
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
