"""Stands in for prometheus-operator 0.93, as far as the guide for Kubernetes depends on it.

It turns an Alertmanager object into a StatefulSet, and a Prometheus object into a configuration file.
"""

import json
import posixpath
from typing import Any

import yaml

from scenarios.deployment.kubernetes.cluster import Kubernetes
from scenarios.deployment.kubernetes.kubelet import MESH_PORT, WEB_PORT, Kubelet

MONITORING = "apis/monitoring.coreos.com/v1"
GENERATION = "example.org/generation"
# The chart's other rules have no data here.
RULE_GROUPS = ("general.rules", "alertmanager.rules", "amserver")


def flags_of(resource: Any) -> list[str]:
    spec, name = resource["spec"], resource["metadata"]["name"]
    is_clustered = spec["replicas"] > 1 or spec.get("forceEnableClusterMode")
    flags = {
        "config.file": "/etc/alertmanager/config/alertmanager.yaml",
        "storage.path": "/alertmanager",
        "cluster.listen-address": f"[$(POD_IP)]:{MESH_PORT}" if is_clustered else "",
        "cluster.label": spec.get("clusterLabel", f"{resource['metadata']['namespace']}/{name}"),
        "cluster.reconnect-timeout": "5m",
        "web.route-prefix": spec.get("routePrefix", "/"),
    }
    if "minReadySeconds" in spec:
        flags["dispatch.start-delay"] = f"{spec['minReadySeconds']}s"
    peers = [f"alertmanager-{name}-{n}.alertmanager-operated:{MESH_PORT}" for n in range(spec["replicas"])]
    added = {flag["name"]: flag.get("value") for flag in spec.get("additionalArgs", [])}
    return [
        *(f"--{flag}" if value is None else f"--{flag}={value}" for flag, value in (flags | added).items()),
        *(f"--cluster.peer={peer}" for peer in peers + spec.get("additionalPeers", [])),
    ]


class Operator:
    def __init__(self, cluster: Kubernetes, kubelet: Kubelet) -> None:
        self.cluster, self.kubelet = cluster, kubelet
        tls = {"cert_file": str(cluster.machine.certificate), "key_file": str(cluster.machine.key)}
        self.web_config = cluster.machine.write("web.yml", json.dumps({"tls_server_config": tls}))

    def stateful_set(self, resource: Any) -> Any:
        spec, metadata = resource["spec"], resource["metadata"]
        name = f"alertmanager-{metadata['name']}"
        labels = {"app.kubernetes.io/name": "alertmanager", "alertmanager": metadata["name"]}
        secrets = {"config": spec.get("configSecret", name)}
        secrets |= {f"secrets/{secret}": secret for secret in spec.get("secrets", [])}
        volumes = [{"name": secret, "secret": {"secretName": secret}} for secret in secrets.values()]
        mounts = [{"name": one, "mountPath": f"/etc/alertmanager/{path}"} for path, one in secrets.items()]
        mounts.append({"name": f"{name}-db", "mountPath": "/alertmanager", "subPath": "alertmanager-db"})
        claims = []
        if "storage" in spec:
            claims.append(spec["storage"]["volumeClaimTemplate"] | {"metadata": {"name": f"{name}-db"}})
        else:
            volumes.append({"name": f"{name}-db", "emptyDir": {}})
        flags, scheme = flags_of(resource), "HTTP"
        if "tlsConfig" in spec.get("web", {}):
            flags, scheme = [*flags, f"--web.config.file={self.web_config}"], "HTTPS"
        container = {
            "name": "alertmanager",
            "image": spec["image"],
            "args": flags,
            "resources": spec.get("resources"),
            "volumeMounts": mounts,
            "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}},
        }
        for probe, path in (("livenessProbe", "-/healthy"), ("readinessProbe", "-/ready")):
            path = posixpath.join(spec.get("routePrefix", "/"), path)
            container[probe] = {"httpGet": {"path": path, "port": WEB_PORT, "scheme": scheme}}
        pod = {"securityContext": spec["securityContext"], "volumes": volumes, "containers": [container]}
        return {
            "metadata": {"name": name, "annotations": {GENERATION: str(metadata["generation"])}},
            "spec": {
                "serviceName": "alertmanager-operated",
                "replicas": spec["replicas"],
                "minReadySeconds": spec.get("minReadySeconds", 0),
                "podManagementPolicy": "Parallel",
                "selector": {"matchLabels": labels},
                "template": {"metadata": {"labels": labels}, "spec": pod},
                "volumeClaimTemplates": claims,
            },
        }

    def alertmanagers(self) -> list[tuple[Any, Any]]:
        """Each object with its StatefulSet, or with None."""
        sets = {Kubelet.key(one): one for one in self.cluster.get("apis/apps/v1/statefulsets")["items"]}
        objects = self.cluster.get(f"{MONITORING}/alertmanagers")["items"]
        return [(one, sets.get(f"alertmanager-{Kubelet.key(one)}")) for one in objects]

    @staticmethod
    def is_applied(resource: Any, existing: Any) -> bool:
        generation = str(resource["metadata"]["generation"])
        return bool(existing) and existing["metadata"]["annotations"][GENERATION] == generation

    def reconcile(self) -> None:
        for resource, existing in self.alertmanagers():
            if resource["spec"].get("paused"):
                continue
            namespace, wanted = resource["metadata"]["namespace"], self.stateful_set(resource)
            sets = f"apis/apps/v1/namespaces/{namespace}/statefulsets"
            path = f"{sets}/{wanted['metadata']['name']}"
            if not existing:
                self.create_service(namespace, resource["spec"].get("portName", "web"))
                self.cluster.send("POST", sets, wanted)
            elif ("storage" in resource["spec"]) != ("volumeClaimTemplates" in existing["spec"]):
                self.cluster.send("DELETE", path, {"propagationPolicy": "Foreground"})
            elif not self.is_applied(resource, existing) or (
                existing["spec"]["replicas"] != wanted["spec"]["replicas"]
            ):
                self.cluster.send("PUT", path, wanted)

    def create_service(self, namespace: str, port_name: str) -> None:
        services, name = f"api/v1/namespaces/{namespace}/services", "alertmanager-operated"
        if name not in (one["metadata"]["name"] for one in self.cluster.get(services)["items"]):
            ports = [{"name": port_name, "port": WEB_PORT}, {"name": "tcp-mesh", "port": MESH_PORT}]
            spec = {
                "clusterIP": "None",
                "selector": {"app.kubernetes.io/name": "alertmanager"},
                "ports": ports,
            }
            self.cluster.send("POST", services, {"metadata": {"name": name}, "spec": spec})

    def secret_value(self, selector: Any) -> str:
        """The operator does not trim it."""
        return self.kubelet.secret("monitoring", selector["name"])[selector["key"]]

    def client_settings(self, endpoint: Any, prometheus: Any) -> Any:
        settings = {"scheme": endpoint.get("scheme", "http").lower()}
        if tls := endpoint.get("tlsConfig"):
            ca = self.secret_value(tls["ca"]["secret"])
            settings["tls_config"] = {"ca": ca, "server_name": tls["serverName"]}
        if authorization := endpoint.get("authorization"):
            settings["authorization"] = {"credentials": self.secret_value(authorization["credentials"])}
        if path := endpoint.get("bearerTokenFile"):
            name, key = path.removeprefix("/etc/prometheus/secrets/").split("/")
            assert name in prometheus["secrets"], f"{path} is not mounted"
            token = self.secret_value({"name": name, "key": key})
            settings["bearer_token_file"] = str(self.cluster.machine.write(f"prometheus/{name}", token))
        return settings

    def prometheus_configuration(self, release: str) -> Any:
        """Static targets take the place of service discovery, which cannot name loopback addresses."""
        objects = f"{MONITORING}/namespaces/monitoring"
        spec = self.cluster.get(f"{objects}/prometheuses/{release}-prometheus")["spec"]
        targets = [
            self.client_settings(one, spec)
            | {"path_prefix": one.get("pathPrefix", "/")}
            | {
                "static_configs": [
                    {"targets": self.kubelet.endpoints(one["namespace"], one["name"], one["port"])}
                ]
            }
            for one in spec["alerting"]["alertmanagers"]
        ]
        if selector := spec.get("additionalAlertManagerConfigs"):
            for target in yaml.safe_load(self.secret_value(selector)):
                for group in target["static_configs"]:
                    group["targets"] = [
                        at for name in group["targets"] for at in self.kubelet.resolve(name, "")
                    ]
                targets.append(target)

        # The second endpoint is the reloader's, which does not run here.
        endpoint = self.cluster.get(f"{objects}/servicemonitors/{release}-alertmanager")["spec"]["endpoints"][
            0
        ]
        scrape = self.client_settings(endpoint, spec) | {
            "job_name": f"{release}-alertmanager",
            "metrics_path": endpoint["path"],
            "static_configs": [
                {"targets": self.kubelet.endpoints("monitoring", f"{release}-alertmanager", endpoint["port"])}
            ],
        }
        groups = [
            group
            for rule in self.cluster.get(f"{objects}/prometheusrules")["items"]
            if spec["ruleSelector"]["matchLabels"].items() <= rule["metadata"]["labels"].items()
            for group in rule["spec"]["groups"]
            if group["name"] in RULE_GROUPS
        ]
        rules = self.cluster.machine.write("prometheus/rules.yml", json.dumps({"groups": groups}))
        return {
            "rule_files": [str(rules)],
            "alerting": {"alertmanagers": targets},
            "scrape_configs": [scrape],
        }
