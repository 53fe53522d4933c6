"""Runs the files for tenants in examples/kubernetes without Kubernetes."""

import json
from typing import Any

import yaml
from confluent_kafka import Producer

from scenarios.deployment.webhooks import Webhooks
from scenarios.support import ROOT, Machine, eventually, free_port, localized, tools

EXAMPLES = ROOT / "examples/kubernetes"
PODS = {"shop": ["127.0.0.2", "127.0.0.3", "127.0.0.4"], "monitoring": ["127.0.0.5"]}


def objects(file: str) -> dict[str, Any]:
    return {one["kind"]: one for one in yaml.safe_load_all((EXAMPLES / file).read_text())}


class Tenant:
    """The configuration in tenant.yaml, with its pagers and its Kafka."""

    def __init__(self, machine: Machine, amserver: str) -> None:
        self.machine, self.amserver, self.objects = machine, amserver, objects("tenant.yaml")
        self.spec, secret = self.objects["Alertmanager"]["spec"], self.objects["Secret"]
        assert self.spec["configSecret"] == secret["metadata"]["name"]
        self.pagers = machine.enter_context(Webhooks())
        tools.debian_packages("librdkafka1")
        # The mock cluster of librdkafka lives as long as its producer.
        self.kafka = Producer({"test.mock.num.brokers": 1, "log_level": 3})
        machine.callback(self.kafka.close)
        [broker] = self.kafka.list_topics("alert-events").brokers.values()
        self.broker = f"{broker.host}:{broker.port}"
        [folder] = self.spec["secrets"]
        for name in ("first", "second", "lead", "outside"):
            machine.write(f"secrets/{folder}/{name}", f"{self.pagers.url}/shop/{name}")
        replacements = {
            "/etc/alertmanager": str(machine.folder),
            "kafka.example.org:9092": self.broker,
            "group_wait: 30s": "group_wait: 0s",
        }
        self.file = machine.write(
            "shop.yml", localized(secret["stringData"]["alertmanager.yaml"], replacements)
        )
        machine.run(amserver, "check-config", "--strict", self.file)

    def start_members(self, tenant: str, port: int) -> None:
        """They are called TENANT-0 and so on, and serve this port at the addresses of the pods of "shop"."""
        peers = [f"127.0.0.1:{free_port()}" for _ in range(self.spec["replicas"])]
        for number, (host, own) in enumerate(zip(PODS["shop"], peers, strict=True)):
            name = f"{tenant}-{number}"
            self.machine.start(
                *(name, port, self.amserver, f"--config.file={self.file}", f"--storage.path={name}"),
                *(f"--web.listen-address={host}:{port}", f"--cluster.listen-address={own}"),
                *(f"--cluster.peer-name={name}", *(f"--cluster.peer={peer}" for peer in peers)),
                "--enable-feature=" + ",".join(self.spec["enableFeatures"]),
                host=host,
            )


class Site:
    """Three members of "shop", one of "main", the router's nginx, and dnsmasq for the Services."""

    def __init__(self, machine: Machine, amserver: str) -> None:
        self.machine, self.tenant, self.client = machine, Tenant(machine, amserver), machine.client()
        self.port, self.router_port = free_port(), free_port()
        self.tenant.start_members("shop", self.port)
        self.start_main(amserver)
        self.start_router()
        eventually("the members have settled", lambda: all(map(self.has_settled, PODS["shop"])))

    def has_settled(self, host: str) -> bool:
        cluster = self.client.get(f"http://{host}:{self.port}/api/v2/status").json()["cluster"]
        return cluster["status"] == "ready" and len(cluster["peers"]) == len(PODS["shop"])

    def start_main(self, amserver: str) -> None:
        receiver = {"name": "main", "webhook_configs": [{"url": self.tenant.pagers.url + "/main"}]}
        route = {"receiver": "main", "group_by": ["alertname"], "group_wait": "0s"}
        file = self.machine.write("main.yml", json.dumps({"route": route, "receivers": [receiver]}))
        [host] = PODS["monitoring"]
        self.machine.start(
            *("main", self.port, amserver, f"--config.file={file}", "--storage.path=main"),
            *(f"--web.listen-address={host}:{self.port}", "--cluster.listen-address="),
            host=host,
        )

    def start_router(self) -> None:
        tools.debian_packages("dnsmasq-base")
        port = free_port()
        self.machine.start(
            *("dnsmasq", port, "/usr/sbin/dnsmasq", "--no-daemon"),
            *("--conf-file=/dev/null", "--no-resolv", "--no-hosts"),
            *("--bind-interfaces", "--listen-address=127.0.0.1", f"--port={port}", "--local=/cluster.local/"),
            *(
                f"--host-record=alertmanager-operated.{namespace}.svc.cluster.local,{host}"
                for namespace, hosts in PODS.items()
                for host in hosts
            ),
        )
        replacements = {
            "kube-dns.kube-system.svc.cluster.local": f"127.0.0.1:{port}",
            "listen 8080": f"listen 127.0.0.1:{self.router_port}",
            ":9093": f":{self.port}",
        }
        site = objects("tenant-router.yaml")["ConfigMap"]["data"]["default.conf"]
        self.machine.start_nginx(self.router_port, localized(site, replacements))

    def start_sender(self, name: str, alertmanagers: list[Any], *groups: Any) -> None:
        self.machine.write(f"{name}-rules.yml", json.dumps({"groups": groups}))
        settings = {"rule_files": [f"{name}-rules.yml"], "alerting": {"alertmanagers": alertmanagers}}
        self.machine.start_prometheus(name, self.machine.write(f"{name}.yml", yaml.safe_dump(settings)))

    def post(self, name: str, tenant: str | None) -> None:
        url, headers = f"http://127.0.0.1:{self.router_port}/api/v2/alerts", {"X-Scope-OrgID": tenant}
        self.client.post(url, json=[{"labels": {"alertname": name}}], headers=headers).raise_for_status()

    def paged(self, name: str) -> set[str]:
        paths = eventually(f"a notification of {name}", lambda: self.tenant.pagers.paths_of(name))
        return {path.replace("first", "on-call").replace("second", "on-call") for path in paths}

    def names_at(self, host: str) -> set[str]:
        alerts = self.client.get(f"http://{host}:{self.port}/api/v2/alerts").json()
        return {alert["labels"]["alertname"] for alert in alerts}
