"""Alerts reach the right tenant of examples/kubernetes, from a shared Prometheus and through the router."""

import json

import pytest
import yaml
from confluent_kafka import Consumer

from scenarios.deployment.tenant_site import EXAMPLES, PODS, Site
from scenarios.support import eventually

pytestmark = [pytest.mark.weekly, pytest.mark.part("tenants")]


@pytest.fixture
def site(machine, recipe_programs, amserver):
    return Site(machine, amserver)


def firing(**alerts):
    rules = [{"alert": name, "expr": "vector(1)", "labels": labels} for name, labels in alerts.items()]
    return {"name": "firing", "rules": rules}


def test_one_prometheus_gives_each_tenant_its_alerts_and_its_watchdog(site):
    values = yaml.safe_load((EXAMPLES / "values-tenants.yaml").read_text())
    alertmanagers = [
        {
            "static_configs": [{"targets": [f"{host}:{site.port}" for host in PODS[entry["namespace"]]]}],
            "alert_relabel_configs": [
                {key.replace("sourceLabels", "source_labels"): value for key, value in rule.items()}
                for rule in entry["alertRelabelings"]
            ],
        }
        for entry in values["prometheus"]["prometheusSpec"]["alertingEndpoints"]
    ]
    rules = firing(CartFails={"tenant": "shop"}, NodeDown={}, Misspelt={"tenant": "shopp"})
    site.start_sender(
        "shared", alertmanagers, rules, *site.tenant.objects["PrometheusRule"]["spec"]["groups"]
    )
    assert site.paged("CartFails") == {"/shop/on-call"}
    assert site.paged("TenantWatchdog") == {"/shop/outside"}
    assert site.paged("NodeDown") == site.paged("Misspelt") == {"/main"}
    assert site.names_at(PODS["monitoring"][0]) == {"NodeDown", "Misspelt"}
    assert site.names_at(PODS["shop"][0]) == {"CartFails", "TenantWatchdog"}
    [heartbeat] = site.client.get(f"http://{PODS['shop'][0]}:{site.port}/api/amserver/v1/heartbeats").json()
    assert heartbeat["lastSeen"]


def test_a_ruler_reaches_all_members_of_its_tenant_through_the_router(site):
    """The rulers of Mimir and Loki send with the code of Prometheus, and add this header."""
    router = {
        "static_configs": [{"targets": [f"127.0.0.1:{site.router_port}"]}],
        "http_headers": {"X-Scope-OrgID": {"values": ["shop"]}},
    }
    site.start_sender("ruler", [router], firing(ErrorsInLog={}))
    assert site.paged("ErrorsInLog") == {"/shop/on-call"}
    site.machine.kill("ruler")
    site.post("Once", "shop")
    eventually("all members have it", lambda: all("Once" in site.names_at(host) for host in PODS["shop"]))


def test_kafka_gets_the_notifications(site):
    site.post("CartFails", "shop")
    consumer = Consumer(
        {"bootstrap.servers": site.tenant.broker, "group.id": "test", "auto.offset.reset": "earliest"}
    )
    site.machine.callback(consumer.close)
    consumer.subscribe(["alert-events"])

    def has_notification():
        events = [json.loads(message.value())["data"] for message in consumer.consume(1000, 0.1)]
        return any("CartFails" in json.dumps(event.get("notification")) for event in events)

    eventually("the event of a notification", has_notification)


@pytest.mark.parametrize("tenant", ["search", "Shop_1", None], ids=["unknown", "invalid_name", "no_header"])
def test_alerts_without_a_known_tenant_go_to_main(site, tenant):
    site.post("Stray", tenant)
    assert site.paged("Stray") == {"/main"}


@pytest.mark.parametrize(("method", "path", "status"), [("GET", "alerts", 403), ("POST", "silences", 404)])
def test_the_router_lets_nobody_read_or_silence(site, method, path, status):
    url = f"http://127.0.0.1:{site.router_port}/api/v2/{path}"
    assert site.client.request(method, url, headers={"X-Scope-OrgID": "shop"}).status_code == status


def test_the_last_member_pages_and_after_it_main(site):
    site.machine.kill("shop-1")
    site.machine.kill("shop-2")
    for number in range(6):
        site.post(f"Late{number}", "shop")
        assert site.paged(f"Late{number}") == {"/shop/on-call"}
    site.machine.kill("shop-0")
    site.post("Last", "shop")
    assert site.paged("Last") == {"/main"}
