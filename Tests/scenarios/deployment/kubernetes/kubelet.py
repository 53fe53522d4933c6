"""Stands in for the kubelet: runs the first container of each pod as a process on its own address."""

import base64
import json
import random
import shutil
import sys
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from scenarios.deployment.kubernetes import kubectl_exec
from scenarios.deployment.kubernetes.cluster import Kubernetes
from scenarios.support import TIMEOUT, free_port

WEB_PORT, MESH_PORT = 9093, 9094


class Kubelet:
    def __init__(self, cluster: Kubernetes, amserver: str, amtool: str) -> None:
        self.cluster, self.machine = cluster, cluster.machine
        self.ports = {WEB_PORT: free_port(), MESH_PORT: free_port()}
        self.network = f"127.{random.randrange(1, 255)}.{random.randrange(255)}"
        self.addresses: dict[str, str] = {}
        # The UID of each running pod, by its key.
        self.running: dict[str, str] = {}
        self.http = self.machine.client()

        busybox = shutil.which("busybox")
        shell = dict.fromkeys(("rm", "sh", "sleep", "tar"), busybox)
        original = {"alertmanager": shutil.which("prometheus-alertmanager"), "amtool": shutil.which("amtool")}
        ours = {"alertmanager": amserver, "amtool": amtool}
        for image, programs in (("original", original), ("amserver", ours | shell), ("distroless", ours)):
            (folder := self.machine.folder / "images" / image).mkdir(parents=True)
            for name, path in programs.items():
                (folder / name).symlink_to(path)

        # With -I, operator.py and site.py do not hide the standard modules from the script.
        wrapper = self.machine.write(
            "bin/kubectl",
            f'#!/bin/sh\n[ "$1" != exec ] || exec {sys.executable} -I {kubectl_exec.__file__} "$@"\n'
            f'exec {shutil.which("kubectl")} "$@"\n',
        )
        wrapper.chmod(0o755)
        (wrapper.parent / "amtool").symlink_to(amtool)
        self.machine.environment["PATH"] = f"{wrapper.parent}:{self.machine.environment['PATH']}"

    @staticmethod
    def key(pod: Any) -> str:
        return "{name}.{namespace}".format(**pod["metadata"])

    def host(self, key: str) -> str:
        return self.addresses.setdefault(key, f"{self.network}.{len(self.addresses) + 1}")

    def address(self, key: str, port: int = WEB_PORT) -> str:
        return f"{self.host(key)}:{self.ports[port]}"

    def endpoints(self, namespace: str, service: str, port: str | int) -> list[str]:
        """The addresses behind a port of a service, which is given by name or number."""
        spec = self.cluster.get(f"api/v1/namespaces/{namespace}/services/{service}")["spec"]
        number = next(one["port"] for one in spec["ports"] if port in (one["name"], one["port"]))
        return [
            self.address(self.key(pod), number)
            for pod in self.cluster.get(f"api/v1/namespaces/{namespace}/pods")["items"]
            if spec["selector"].items() <= pod["metadata"].get("labels", {}).items()
        ]

    def resolve(self, address: str, namespace: str) -> list[str]:
        """Looks up POD.SERVICE:PORT or SERVICE.NAMESPACE.svc:PORT."""
        name, port = address.split(":")
        parts = name.split(".")
        if parts[-1] == "svc":
            return self.endpoints(parts[1], parts[0], int(port))
        return [self.address(f"{parts[0]}.{namespace}", int(port))]

    def reconcile(self) -> None:
        pods = {self.key(pod): pod for pod in self.cluster.get("api/v1/pods")["items"]}
        for key, uid in list(self.running.items()):
            if key not in pods or pods[key]["metadata"]["uid"] != uid:
                self.stop(key)
        for key, pod in pods.items():
            if key not in self.running:
                self.start(pod)
            process = self.machine.processes.get(key)
            assert not process or process.poll() is None, f"{key} has crashed"
            if "conditions" not in pod["status"] and self.is_ready(pod):
                now = datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
                ready = {"type": "Ready", "status": "True", "lastTransitionTime": now}
                self.set_status(pod, "pods", {"phase": "Running", "conditions": [ready]})

    def set_status(self, resource: Any, plural: str, status: Any) -> None:
        metadata = resource["metadata"]
        path = f"api/v1/namespaces/{metadata['namespace']}/{plural}/{metadata['name']}/status"
        self.cluster.send("PATCH", path, {"metadata": {"uid": metadata["uid"]}, "status": status})

    def is_ready(self, pod: Any) -> bool:
        container = pod["spec"]["containers"][0]
        for name in {"livenessProbe", "readinessProbe"} & container.keys():
            probe = container[name]["httpGet"]
            url = f"{probe['scheme'].lower()}://{self.address(self.key(pod))}{probe['path']}"
            # The kubelet does not verify certificates either.
            if not self.http.get(url, verify=False).ok:
                return False
        return True

    def mount(self, pod: Any, volume: Any, folder: Path, sub_path: str) -> None:
        namespace = "api/v1/namespaces/" + pod["metadata"]["namespace"]
        folder.parent.mkdir(parents=True, exist_ok=True)
        if source := volume.get("persistentVolumeClaim"):
            claim = self.cluster.get(f"{namespace}/persistentvolumeclaims/{source['claimName']}")
            self.set_status(claim, "persistentvolumeclaims", {"phase": "Bound"})
            (disk := self.machine.folder / "disks" / claim["metadata"]["uid"] / sub_path).mkdir(
                parents=True, exist_ok=True
            )
            folder.symlink_to(disk)
            return
        files: dict[str, str] = {}
        if source := volume.get("secret"):
            files = self.secret(pod["metadata"]["namespace"], source["secretName"])
        elif source := volume.get("configMap"):
            files = self.cluster.get(f"{namespace}/configmaps/{source['name']}")["data"]
        folder.mkdir(exist_ok=True)
        for name, text in files.items():
            (folder / name).write_text(text)

    def secret(self, namespace: str, name: str) -> dict[str, str]:
        """Its values, byte for byte."""
        data = self.cluster.get(f"api/v1/namespaces/{namespace}/secrets/{name}")["data"]
        return {key: base64.b64decode(value).decode() for key, value in data.items()}

    def programs(self, image: str) -> Path:
        name = "distroless" if "-distroless" in image else "amserver" if "/amserver:" in image else "original"
        return self.machine.folder / "images" / name

    def start(self, pod: Any) -> None:
        key, container = self.key(pod), pod["spec"]["containers"][0]
        root = self.machine.folder / "roots" / pod["metadata"]["uid"]
        shutil.rmtree(root, ignore_errors=True)
        volumes = {volume["name"]: volume for volume in pod["spec"]["volumes"]}
        paths = {f"localhost:{WEB_PORT}": self.address(key)}
        for mount in container["volumeMounts"]:
            paths[mount["mountPath"]] = folder = f"{root}{mount['mountPath']}"
            self.mount(pod, volumes[mount["name"]], Path(folder), mount.get("subPath", ""))
        programs = self.programs(container["image"])
        self.machine.write(f"pods/{key}.json", json.dumps({"programs": str(programs), "paths": paths}))
        if "command" in container:
            # It only keeps the pod alive for `kubectl exec`.
            assert (programs / container["command"][0]).exists(), f"{container['image']} lacks its command"
        else:
            flags = [kubectl_exec.with_local_paths(flag, paths) for flag in self.with_local_addresses(pod)]
            port = self.ports[WEB_PORT]
            self.machine.start(key, port, programs / "alertmanager", *flags, host=self.host(key))
        self.running[key] = pod["metadata"]["uid"]

    def with_local_addresses(self, pod: Any) -> list[str]:
        own = {port: self.address(self.key(pod), port) for port in self.ports}
        listening = {"--web.listen-address": own[WEB_PORT], "--cluster.listen-address": own[MESH_PORT]}
        flags: list[str] = []
        for flag in pod["spec"]["containers"][0]["args"]:
            name, _, value = flag.partition("=")
            if name == "--cluster.peer":
                flags += [f"{name}={peer}" for peer in self.resolve(value, pod["metadata"]["namespace"])]
            elif name.endswith("-address"):
                # An empty address turns the cluster off.
                listening[name] = value and own[int(value.rpartition(":")[2])]
            else:
                flags.append(flag)
        return flags + [f"{name}={address}" for name, address in listening.items()]

    def stop(self, key: str) -> None:
        del self.running[key]
        (self.machine.folder / f"pods/{key}.json").unlink()
        if process := self.machine.processes.get(key):
            process.terminate()
            assert process.wait(TIMEOUT) == 0, f"{key} did not stop cleanly"
