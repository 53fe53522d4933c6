"""Runs the files for tenants in examples/kubernetes without Kubernetes: three members of "shop", one of
"main", the router's nginx, dnsmasq for the Services, and Prometheus. Kafka is the mock cluster of librdkafka.

    recipe_tenants.py AMSERVER
"""

import json
import sys
from pathlib import Path
from typing import Any

import yaml
from confluent_kafka import Consumer, Producer

from scenarios.support.machine import ROOT, Machine, Webhooks, eventually, localized, play

EXAMPLES = ROOT / "examples/kubernetes"
PODS = {"shop": ["127.0.0.2", "127.0.0.3", "127.0.0.4"], "monitoring": ["127.0.0.5"]}


def objects(file: str) -> dict[str, Any]:
    return {one["kind"]: one for one in yaml.safe_load_all((EXAMPLES / file).read_text())}


class Tenant:
    """The configuration in tenant.yaml, with its pagers and its Kafka."""

    def __init__(self, machine: Machine, amserver: Path) -> None:
        self.machine, self.amserver, self.objects = machine, amserver, objects("tenant.yaml")
        self.spec, secret = self.objects["Alertmanager"]["spec"], self.objects["Secret"]
        assert self.spec["configSecret"] == secret["metadata"]["name"]
        self.pagers = Webhooks()
        self.kafka = Producer({"test.mock.num.brokers": 1, "log_level": 3})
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
        peers = [f"127.0.0.1:{self.machine.port()}" for _ in range(self.spec["replicas"])]
        for number, (host, own) in enumerate(zip(PODS["shop"], peers, strict=True)):
            name = f"{tenant}-{number}"
            self.machine.start(
                *(name, port, self.amserver, f"--config.file={self.file}", f"--storage.path={name}"),
                *(f"--web.listen-address={host}:{port}", f"--cluster.listen-address={own}"),
                *(f"--cluster.peer-name={name}", *(f"--cluster.peer={peer}" for peer in peers)),
                "--enable-feature=" + ",".join(self.spec["enableFeatures"]),
                host=host,
            )


class Cluster:
    def __init__(self, machine: Machine, amserver: Path) -> None:
        self.machine, self.tenant, self.client = machine, Tenant(machine, amserver), machine.client()
        self.port, self.router_port = machine.port(), machine.port()
        self.tenant.start_members("shop", self.port)
        self.start_main(amserver)
        self.start_router()

    def start_main(self, amserver: Path) -> None:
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
        port = self.machine.port()
        self.machine.start(
            *(
                "dnsmasq",
                port,
                "dnsmasq",
                "--no-daemon",
                "--conf-file=/dev/null",
                "--no-resolv",
                "--no-hosts",
            ),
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


def firing(**alerts: dict[str, str]) -> Any:
    rules = [{"alert": name, "expr": "vector(1)", "labels": labels} for name, labels in alerts.items()]
    return {"name": "firing", "rules": rules}


def one_prometheus_gives_each_tenant_its_alerts_and_its_watchdog(cluster: Cluster) -> None:
    values = yaml.safe_load((EXAMPLES / "values-tenants.yaml").read_text())
    alertmanagers = [
        {
            "static_configs": [{"targets": [f"{host}:{cluster.port}" for host in PODS[entry["namespace"]]]}],
            "alert_relabel_configs": [
                {key.replace("sourceLabels", "source_labels"): value for key, value in rule.items()}
                for rule in entry["alertRelabelings"]
            ],
        }
        for entry in values["prometheus"]["prometheusSpec"]["alertingEndpoints"]
    ]
    rules = firing(CartFails={"tenant": "shop"}, NodeDown={}, Misspelt={"tenant": "shopp"})
    cluster.start_sender(
        "shared", alertmanagers, rules, *cluster.tenant.objects["PrometheusRule"]["spec"]["groups"]
    )
    assert cluster.paged("CartFails") == {"/shop/on-call"}
    assert cluster.paged("TenantWatchdog") == {"/shop/outside"}
    assert cluster.paged("NodeDown") == cluster.paged("Misspelt") == {"/main"}
    assert cluster.names_at(PODS["monitoring"][0]) == {"NodeDown", "Misspelt"}
    assert cluster.names_at(PODS["shop"][0]) == {"CartFails", "TenantWatchdog"}
    [heartbeat] = cluster.client.get(
        f"http://{PODS['shop'][0]}:{cluster.port}/api/amserver/v1/heartbeats"
    ).json()
    assert heartbeat["lastSeen"]
    cluster.machine.kill("shared")


def a_ruler_reaches_all_members_of_its_tenant_through_the_router(cluster: Cluster) -> None:
    """The rulers of Mimir and Loki send with the code of Prometheus, and add this header."""
    router = {
        "static_configs": [{"targets": [f"127.0.0.1:{cluster.router_port}"]}],
        "http_headers": {"X-Scope-OrgID": {"values": ["shop"]}},
    }
    cluster.start_sender("ruler", [router], firing(ErrorsInLog={}))
    assert cluster.paged("ErrorsInLog") == {"/shop/on-call"}
    cluster.machine.kill("ruler")
    cluster.post("Once", "shop")
    eventually("all members have it", lambda: all("Once" in cluster.names_at(host) for host in PODS["shop"]))


def kafka_gets_the_notifications(cluster: Cluster) -> None:
    consumer = Consumer(
        {"bootstrap.servers": cluster.tenant.broker, "group.id": "test", "auto.offset.reset": "earliest"}
    )
    consumer.subscribe(["alert-events"])

    def has_notification() -> bool:
        events = [json.loads(message.value())["data"] for message in consumer.consume(1000, 0.1)]
        return any("CartFails" in json.dumps(event.get("notification")) for event in events)

    eventually("the event of a notification", has_notification)
    consumer.close()


def alerts_without_a_known_tenant_go_to_main(cluster: Cluster) -> None:
    for name, tenant in {"Unknown": "search", "NoName": "Shop_1", "NoHeader": None}.items():
        cluster.post(name, tenant)
        assert cluster.paged(name) == {"/main"}


def the_router_lets_nobody_read_or_silence(cluster: Cluster) -> None:
    for method, path, status in [("GET", "alerts", 403), ("POST", "silences", 404)]:
        url = f"http://127.0.0.1:{cluster.router_port}/api/v2/{path}"
        assert cluster.client.request(method, url, headers={"X-Scope-OrgID": "shop"}).status_code == status


def the_last_member_pages_and_after_it_main(cluster: Cluster) -> None:
    cluster.machine.kill("shop-1")
    cluster.machine.kill("shop-2")
    for number in range(6):
        cluster.post(f"Late{number}", "shop")
        assert cluster.paged(f"Late{number}") == {"/shop/on-call"}
    cluster.machine.kill("shop-0")
    cluster.post("Last", "shop")
    assert cluster.paged("Last") == {"/main"}


STEPS = [
    one_prometheus_gives_each_tenant_its_alerts_and_its_watchdog,
    a_ruler_reaches_all_members_of_its_tenant_through_the_router,
    kafka_gets_the_notifications,
    alerts_without_a_known_tenant_go_to_main,
    the_router_lets_nobody_read_or_silence,
    the_last_member_pages_and_after_it_main,
]


def main(amserver: str) -> None:
    with Machine() as machine:
        play(STEPS, Cluster(machine, Path(amserver).absolute()))


if __name__ == "__main__":
    main(*sys.argv[1:])
