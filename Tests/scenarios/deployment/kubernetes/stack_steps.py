"""The guide with the chart kube-prometheus-stack."""

import json
import re
from typing import Any

from scenarios.deployment.kubernetes.cluster import EXAMPLES, STACK
from scenarios.deployment.kubernetes.rollback import Incidents, seconds_in_guide
from scenarios.deployment.kubernetes.site import ACCESS, Site
from scenarios.deployment.webhooks import Webhooks
from scenarios.support import eventually, localized

NAME = f"{STACK}-alertmanager"
POD = f"alertmanager-{NAME}-0"
CARRY, BACKUP = "Carry the silences over", "Back up and restore"


def server_values(**spec: Any) -> Any:
    return {"alertmanager": {"alertmanagerSpec": spec}}


def roll_out_and_carry_the_silences(site: Site, *values: str) -> None:
    site.run(CARRY, 0)
    site.roll_out(*values)
    assert site.pods_with_silence() == 0
    site.run(CARRY, 1)
    assert site.pods_with_silence() == 1


def the_stack_starts_with_alertmanager(site: Site) -> None:
    others = ("crds", "grafana", "kubeStateMetrics", "nodeExporter", "prometheusOperator")
    site.values["own"] = {name: {"enabled": False} for name in others}
    site.roll_out()
    site.machine.environment["POD"] = POD
    site.add_silence()
    assert not site.runs_amserver()


def a_shadow_joins_and_gets_the_alerts(site: Site) -> None:
    def with_name(text: str) -> str:
        return re.sub(r"\bmain\b", NAME, text)

    site.values["cluster mode"] = server_values(forceEnableClusterMode=True)
    roll_out_and_carry_the_silences(site)
    site.check(targets=1)
    site.machine.write("examples/kubernetes/shadow.yaml", with_name((EXAMPLES / "shadow.yaml").read_text()))
    site.run("Try a shadow", 0, with_name)
    site.await_rollout()
    site.run("Try a shadow", 1)
    site.roll_out(f"{STACK}-shadow")
    site.check(targets=2)
    [shadow] = site.cluster.get("api/v1/namespaces/shadow/pods")["items"]
    assert site.request(shadow, "api/amserver/v1/shadow").ok
    eventually("the shadow has the silence", lambda: site.request(shadow, "api/v2/silences").json())

    del site.values[f"{STACK}-shadow"]
    site.roll_out()
    site.cluster.kubectl("delete", "alertmanager", "shadow", "--namespace=shadow")
    site.cluster.kubectl("delete", "namespace", "shadow")


def the_stack_switches(site: Site) -> None:
    roll_out_and_carry_the_silences(site, STACK)
    site.check(targets=1)
    assert site.runs_amserver()


def the_stack_gets_a_volume(site: Site) -> None:
    roll_out_and_carry_the_silences(site, f"{STACK}-volume")
    site.check(targets=1)


def the_stack_gets_three_nodes(site: Site) -> None:
    site.roll_out(f"{STACK}-cluster")
    site.check(targets=3)
    assert site.pods_with_silence() == 3


def our_rules_join_those_of_the_chart(site: Site) -> None:
    site.run("Watch the server", 0)
    site.check(targets=3)
    names = [rule["name"] for group in site.ask_prometheus("rules")["groups"] for rule in group["rules"]]
    assert names.count("AlertmanagerClusterDown") == 1
    assert names.count("AMServerJournalUnwritable") == 1


def the_person_on_call_is_paged(site: Site) -> None:
    webhooks = site.machine.enter_context(Webhooks())
    urls = [f"--from-literal={name}={webhooks.url}/{name}" for name in ("first", "second", "lead")]
    site.cluster.kubectl("create", "secret", "generic", "pagers", "--namespace=monitoring", *urls)
    site.roll_out("on-call")
    site.check(targets=3)
    for name in ("Unanswered", "Handled"):
        site.shell(f"amtool alert add {name} severity=critical")
    for name in ("Unanswered", "Handled"):
        eventually(f"{name} pages", lambda name=name: webhooks.paths_of(name) & {"/first", "/second"})
    site.shell("amtool ack Handled --author=on-call --comment=Handled")


def the_check_fails_for_a_target_without_prefix_or_tls(site: Site) -> None:
    """From here on the servers have both, which the next step must keep."""
    files = f"--cert={site.machine.certificate}", f"--key={site.machine.key}"
    site.cluster.kubectl("create", "secret", "tls", "web", "--namespace=monitoring", *files)
    certificate, key = ({"name": "web", "key": f"tls.{ending}"} for ending in ("crt", "key"))
    client = {"scheme": "https", "tlsConfig": {"ca": {"secret": certificate}, "serverName": "localhost"}}
    web = {"tlsConfig": {"cert": {"secret": certificate}, "keySecret": key}}
    image = {"tag": "VERSION-distroless"}
    site.values["web"] = server_values(routePrefix="/alerts", web=web, image=image, **client)
    site.values["web"]["alertmanager"]["serviceMonitor"] = client
    site.roll_out()
    original = site.prometheus_configuration
    for setting in ("path_prefix", "scheme", "tls_config"):
        configuration = original()
        del configuration["alerting"]["alertmanagers"][0][setting]
        site.prometheus_configuration = configuration.copy
        assert "posts to http" in site.failure_of_check()
    site.prometheus_configuration = (original() | {"rule_files": []}).copy
    assert "Is an alert firing?" in site.failure_of_check("1")
    site.prometheus_configuration = original


def create_tokens(site: Site) -> None:
    hashes = {}
    for name, file in (("prometheus", "token"), ("admin", "admin-token")):
        printed = site.shell(f"amtool token {name}")
        # As an editor saves it.
        site.machine.write(file, printed.splitlines()[0] + "\n")
        hashes[f"HASH_OF_{name.upper()}"] = re.findall(r"sha256:(\w+)", printed)[0]
    site.machine.write("access.yml", localized((EXAMPLES / "access.yml").read_text(), hashes))
    site.machine.environment["ALERTMANAGER_TOKEN"] = (site.machine.folder / "admin-token").read_text().strip()


def the_token_and_the_access_file_keep_alerts_scrapes_and_reloads(site: Site) -> None:
    without_token = site.prometheus_configuration()
    create_tokens(site)
    site.run("Protect the cluster port", 0)
    site.run(ACCESS, 0)
    site.run(ACCESS, 1)
    site.values["targets"] = json.loads((site.machine.folder / "targets.json").read_text())
    for values in (f"{STACK}-token", f"{STACK}-access"):
        site.roll_out(values)
        site.check(targets=3)
        site.await_scrapes()
    assert site.request(site.pods()[0], "-/reload", "POST").ok
    assert all("--cluster.tls-config=" in pod["spec"]["containers"][0]["args"] for pod in site.pods())
    assert len(site.pods_under_network_policy()) == 3

    original, site.prometheus_configuration = site.prometheus_configuration, without_token.copy
    assert "posts to https" in site.failure_of_check()
    site.prometheus_configuration = original


def a_backup_is_restored_after_all_volumes_are_lost(site: Site) -> None:
    def knows_old_alerts(pod: Any) -> bool:
        path = "api/amserver/v1/history?filter=alertname=Handled&kind=alert"
        token = site.machine.environment["ALERTMANAGER_TOKEN"]
        return bool(site.request(pod, path, token=token).json()["records"])

    def identities() -> list[str]:
        return [pod["metadata"]["uid"] for pod in site.pods()]

    site.run(BACKUP, 0)
    site.cluster.kubectl("delete", "pvc", "--all", "--namespace=monitoring")
    site.cluster.kubectl("delete", "statefulset", "--all", "--namespace=monitoring", "--cascade=foreground")
    site.await_rollout()
    assert site.pods_with_silence() == 0
    assert not knows_old_alerts(site.pods()[-1])

    before = identities()
    site.shell("head -c -100 backup.tar.gz >cut.tar.gz")
    result = site.machine.attempt("examples/kubernetes/restore.sh", "monitoring", NAME, "cut.tar.gz")
    assert "not a complete backup" in result.stderr
    assert identities() == before

    site.run(BACKUP, 1)
    site.check(targets=3)
    eventually("all pods have the silence", lambda: site.pods_with_silence() == 3)
    assert knows_old_alerts(site.pods()[-1])
    assert identities()[:2] == before[:2]


def the_stack_goes_back(site: Site) -> None:
    incidents = Incidents(site)
    # No reloader runs here. Another CPU request replaces the pods, which then have the new route.
    site.values["pager"] = server_values(resources={"requests": {"cpu": "20m"}})
    site.values["pager"]["alertmanager"]["config"] = incidents.configuration("null")
    site.roll_out()

    del site.values["web"]["alertmanager"]["alertmanagerSpec"]["image"]
    for name in (STACK, "on-call", f"{STACK}-access"):
        del site.values[name]
    site.values["back"] = server_values(minReadySeconds=seconds_in_guide("minReadySeconds"))
    with incidents.staying_open():
        site.roll_out()
    site.check(targets=3)
    assert not site.runs_amserver()
    assert site.pods_with_silence() == 3


STEPS = [
    the_stack_starts_with_alertmanager,
    a_shadow_joins_and_gets_the_alerts,
    the_stack_switches,
    the_stack_gets_a_volume,
    the_stack_gets_three_nodes,
    our_rules_join_those_of_the_chart,
    the_person_on_call_is_paged,
    the_check_fails_for_a_target_without_prefix_or_tls,
    the_token_and_the_access_file_keep_alerts_scrapes_and_reloads,
    a_backup_is_restored_after_all_volumes_are_lost,
    the_stack_goes_back,
]
