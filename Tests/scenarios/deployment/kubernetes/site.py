"""The cluster, the Prometheus and the shell of a reader who follows docs/guides/kubernetes.md."""

import json
import re
import shutil
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import Any

import yaml

from scenarios.deployment.kubernetes.cluster import EXAMPLES, STACK, Kubernetes, StaleObject
from scenarios.deployment.kubernetes.kubelet import Kubelet
from scenarios.deployment.kubernetes.operator import Operator
from scenarios.support import ROOT, Machine, eventually, localized

ACCESS = "Turn on the access file"
CHECK = "Check that alerts arrive"


def blocks_by_heading(page: str) -> dict[str, list[str]]:
    sections = (ROOT / "docs/guides" / page).read_text().split("\n## ")[1:]
    return {text.partition("\n")[0]: re.findall(r"```sh\n(.*?)```", text, re.DOTALL) for text in sections}


def merged(old: Any, new: Any) -> Any:
    """Merges values as the guide asks, so that a list keeps its entries."""
    if isinstance(old, dict) and isinstance(new, dict):
        return old | {key: merged(old.get(key), value) for key, value in new.items()}
    if isinstance(old, list) and isinstance(new, list):
        return old + [entry for entry in new if entry not in old]
    return new


class Site:
    def __init__(self, machine: Machine, charts: Path, amserver: str, amtool: str) -> None:
        self.machine = machine
        controllers = "garbagecollector", "namespace", "pvc-protection", "statefulset"
        self.cluster = Kubernetes(machine, charts, controllers)
        self.kubelet = Kubelet(self.cluster, amserver, amtool)
        self.operator = Operator(self.cluster, self.kubelet)
        self.guide = blocks_by_heading("kubernetes.md")
        self.not_run = {(heading, n) for heading, blocks in self.guide.items() for n in range(len(blocks))}
        self.chart = STACK
        # The parts of the reader's values.yaml, by name.
        self.values: dict[str, Any] = {}
        self.prometheus_configuration: Callable[[], Any] = lambda: self.operator.prometheus_configuration(
            STACK
        )
        self.prometheus = ""

        for folder in ("examples/kubernetes", "monitoring"):
            shutil.copytree(ROOT / folder, machine.folder / folder)
        (machine.folder / "prometheus-community").symlink_to(self.cluster.charts)
        default = {"storageclass.kubernetes.io/is-default-class": "true"}
        disks = {"metadata": {"name": "disks", "annotations": default}, "provisioner": "none"}
        self.cluster.send(
            "POST", "apis/storage.k8s.io/v1/storageclasses", disks | {"allowVolumeExpansion": True}
        )

        self.is_over = threading.Event()
        self.controllers = machine.enter_context(ThreadPoolExecutor(1)).submit(self.run_controllers)

    def run_controllers(self) -> None:
        while not self.is_over.wait(0.5):
            for controller in (self.operator, self.kubelet):
                with suppress(StaleObject):
                    controller.reconcile()

    def stop_controllers(self) -> None:
        self.is_over.set()
        self.controllers.result()

    def shell(self, text: str) -> str:
        text = localized(text, {"http://localhost:9090": self.prometheus})
        return self.machine.run("bash", "-e", "-o", "pipefail", "-c", text)

    def run(self, heading: str, number: int, edit: Callable[[str], str] = str) -> str:
        """Runs a block of the guide. `edit` makes the changes that its text asks of the reader."""
        self.not_run.discard((heading, number))
        return self.shell(edit(self.guide[heading][number]))

    def add_values(self, *names: str) -> None:
        for name in names:
            self.values[name] = yaml.safe_load((EXAMPLES / f"values-{name}.yaml").read_text())

    def write_values(self) -> None:
        values: Any = {}
        for part in self.values.values():
            values = merged(values, part)
        self.machine.write("values.yaml", json.dumps(values))

    def roll_out(self, *names: str) -> None:
        """Adds these files of the examples to the values, and upgrades the release."""
        self.add_values(*names)
        self.write_values()
        self.machine.run(
            *("helm", "upgrade", "--install", self.chart, f"prometheus-community/{self.chart}"),
            *("--namespace=monitoring", "--values=values.yaml"),
        )
        self.await_rollout()

    def await_rollout(self) -> None:
        def is_complete(one: Any) -> bool:
            status, replicas = one["status"], one["spec"]["replicas"]
            return (
                "deletionTimestamp" not in one["metadata"]
                and status.get("observedGeneration") == one["metadata"]["generation"]
                and [status.get(key) for key in ("replicas", "updatedReplicas", "readyReplicas")]
                == [replicas] * 3
            )

        def has_finished() -> bool:
            if self.controllers.done():
                self.controllers.result()
            return all(Operator.is_applied(*pair) for pair in self.operator.alertmanagers()) and all(
                map(is_complete, self.cluster.get("apis/apps/v1/statefulsets")["items"])
            )

        eventually("the rollout has finished", has_finished, timeout=300, interval=0.1)

    def restart_prometheus(self) -> None:
        if self.prometheus:
            self.machine.kill("prometheus")
        file = self.machine.write(
            "prometheus/prometheus.yml", yaml.safe_dump(self.prometheus_configuration())
        )
        self.prometheus = self.machine.start_prometheus("prometheus", file)
        eventually(
            "Prometheus has targets", lambda: self.ask_prometheus("alertmanagers").get("activeAlertmanagers")
        )

    def ask_prometheus(self, path: str) -> Any:
        response = self.machine.client().get(f"{self.prometheus}/api/v1/{path}")
        return response.json()["data"] if response.ok else {}

    def check(self, targets: int) -> None:
        """Runs the check that follows each step, with the configuration that Prometheus now gets."""
        self.await_rollout()
        self.restart_prometheus()
        printed = self.run(CHECK, 0)
        assert printed.count("ok: alerts arrive at") == targets, printed

    def failure_of_check(self, *arguments: str) -> str:
        self.restart_prometheus()
        result = self.machine.attempt(self.guide[CHECK][0].split()[0], self.prometheus, *arguments)
        assert result.returncode == 1, result
        return result.stderr

    def pods(self) -> list[Any]:
        return self.cluster.get("api/v1/namespaces/monitoring/pods")["items"]

    def pods_under_network_policy(self) -> list[str]:
        """The names of the pods that the one policy selects. Nothing enforces it here."""
        [policy] = self.cluster.get("apis/networking.k8s.io/v1/networkpolicies")["items"]
        wanted = policy["spec"]["podSelector"]["matchLabels"].items()
        return [pod["metadata"]["name"] for pod in self.pods() if wanted <= pod["metadata"]["labels"].items()]

    def request(self, pod: Any, path: str, method: str = "GET", token: str = "", body: Any = None) -> Any:
        """Returns the response of a pod's server. The path is below its route prefix."""
        probe = pod["spec"]["containers"][0]["readinessProbe"]["httpGet"]
        prefix = probe["path"].removesuffix("-/ready")
        url = f"{probe['scheme'].lower()}://{self.kubelet.address(Kubelet.key(pod))}{prefix}{path}"
        return self.machine.client(token).request(method, url, json=body, verify=False)

    def add_silence(self) -> None:
        """Also points amtool at the first pod."""
        address = self.kubelet.address(Kubelet.key(self.pods()[0]))
        self.machine.environment["ALERTMANAGER_URL"] = f"http://{address}"
        self.shell("amtool silence add DiskFull --author=db --comment=repair --duration=1d")

    def pods_with_silence(self) -> int:
        token = self.machine.environment.get("ALERTMANAGER_TOKEN", "")
        return sum(
            any(one["comment"] == "repair" and one["status"]["state"] == "active" for one in response.json())
            for response in (self.request(pod, "api/v2/silences", token=token) for pod in self.pods())
        )

    def runs_amserver(self) -> bool:
        return all("amserver_build_info" in self.request(pod, "metrics").text for pod in self.pods())

    def await_scrapes(self) -> None:
        def health() -> list[str]:
            return [target["health"] for target in self.ask_prometheus("targets")["activeTargets"]]

        eventually("Prometheus scrapes all pods", lambda: health() == ["up"] * 3)
