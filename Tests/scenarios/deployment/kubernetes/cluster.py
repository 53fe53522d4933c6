"""A real kube-apiserver on loopback, with kubectl and Helm pointed at it."""

import json
import secrets
from pathlib import Path
from typing import Any

import yaml

from scenarios.support import ROOT, Machine, eventually, free_port

EXAMPLES = ROOT / "examples/kubernetes"
STACK = "kube-prometheus-stack"
APPLY = ("apply", "--server-side", "--validate=strict", "--warnings-as-errors", "--filename=-")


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


class StaleObject(Exception):
    """An object does not exist, or has changed since it was read."""


class Kubernetes:
    def __init__(self, machine: Machine, charts: Path, controllers: tuple[str, ...] = ()) -> None:
        self.machine, self.charts = machine, charts
        self.start(controllers)
        for name in ("alertmanagers", "podmonitors", "prometheuses", "prometheusrules", "servicemonitors"):
            [definition] = self.charts.rglob(f"crd-{name}.yaml")
            self.kubectl("create", f"--filename={definition}")
        self.kubectl("wait", "--for=condition=Established", "--timeout=100s", "crd", "--all")
        self.kubectl("create", "namespace", "monitoring")
        self.kubectl("label", "namespace", "monitoring", "pod-security.kubernetes.io/enforce=restricted")

    def start(self, controllers: tuple[str, ...]) -> None:
        machine, token = self.machine, secrets.token_hex()
        store, peer, port = free_port(), f"http://127.0.0.1:{free_port()}", free_port()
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
        settings = machine.environment["KUBECONFIG"] = str(machine.folder / "kubeconfig")
        server = f"--server=https://127.0.0.1:{port}", f"--certificate-authority={machine.certificate}"
        self.kubectl("config", "set-cluster", "test", *server)
        self.kubectl("config", "set-credentials", "test", f"--token={token}")
        self.kubectl("config", "set-context", "test", "--cluster=test", "--user=test")
        self.kubectl("config", "use-context", "test")
        eventually("it is ready", lambda: machine.attempt("kubectl", "get", "--raw=/readyz").returncode == 0)
        self.url, self.http = f"https://127.0.0.1:{port}", machine.client(token)
        if not controllers:
            return
        port = free_port()
        machine.start(
            *("controllers", port, "kube-controller-manager", f"--controllers={','.join(controllers)}"),
            *(f"--kubeconfig={settings}", "--leader-elect=false"),
            *("--bind-address=127.0.0.1", f"--secure-port={port}"),
        )

    def kubectl(self, *arguments: str, stdin: str = "") -> str:
        return self.machine.run("kubectl", *arguments, stdin=stdin)

    def get(self, path: str) -> Any:
        return self.send("GET", path)

    def send(self, method: str, path: str, body: Any = None) -> Any:
        """A request to the API, which is quicker than kubectl."""
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        response = self.http.request(method, f"{self.url}/{path}", json=body, headers={"Content-Type": kind})
        if response.status_code in (404, 409):
            raise StaleObject(response.text)
        assert response.ok, f"{method} {path}: {response.text}"
        return response.json()

    def rejection(self, pod: Any, namespace: str) -> str:
        """Empty if such a pod is admitted."""
        text = json.dumps({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "trial"}, "spec": pod})
        options = "--dry-run=server", f"--namespace={namespace}", "--filename=-"
        return self.machine.attempt("kubectl", "create", *options, stdin=text).stderr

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
            assert spec["replicas"] == (1 if namespace == "shadow" else 3), one
            assert pod["containers"][0]["resources"]["limits"]["memory"], one
            assert not (rejection := self.rejection(pod, namespace)), rejection
            # The proof that the level is enforced.
            del pod["securityContext"]["seccompProfile"]
            assert "violates PodSecurity" in self.rejection(pod, namespace)
            kinds.append(kind)
        return kinds

    def rendered(self, chart: str, values: list[str], templates: list[str]) -> str:
        return self.machine.run(
            *("helm", "template", "example", self.charts / chart, "--namespace=monitoring", "--skip-tests"),
            *(f"--values={EXAMPLES}/values-{name}.yaml" for name in values),
            *(f"--show-only=templates/{name}.yaml" for name in templates),
        )
