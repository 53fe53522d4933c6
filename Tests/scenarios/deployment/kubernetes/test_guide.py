"""Follows docs/guides/kubernetes.md with both charts, and runs its commands as they are written.

    recipe_kubernetes_guide.py AMSERVER AMTOOL

Helm, the API server, the StatefulSet controller, Alertmanager and Prometheus are real. The operator and the
kubelet are stand-ins. It needs what recipe_kubernetes.py needs, and BusyBox, Alertmanager and Prometheus.
"""

import json
import re
import sys
import warnings
from pathlib import Path
from typing import Any

from scenarios.support.machine import Machine, Webhooks, eventually, localized, play
from scenarios.deployment.kubernetes.cluster import EXAMPLES
from scenarios.deployment.kubernetes.kubelet import Kubelet
from scenarios.deployment.kubernetes.site import STACK, Site, blocks_by_heading

NAME = f"{STACK}-alertmanager"
POD = f"alertmanager-{NAME}-0"
CARRY, ON_CALL = "Carry the silences over", "Use on-call and other settings of AMServer"
ACCESS, BACKUP = "Turn on the access file", "Back up and restore"


def server_values(**spec: Any) -> Any:
    return {"alertmanager": {"alertmanagerSpec": spec}}


def talk_to_first_pod(site: Site) -> None:
    address = site.kubelet.address(Kubelet.key(site.pods()[0]))
    site.machine.environment["ALERTMANAGER_URL"] = f"http://{address}"


def add_silence(site: Site) -> None:
    talk_to_first_pod(site)
    site.shell("amtool silence add DiskFull --author=db --comment=repair --duration=1d")


def pods_with_silence(site: Site) -> int:
    token = site.machine.environment.get("ALERTMANAGER_TOKEN", "")
    return sum(
        any(one["comment"] == "repair" and one["status"]["state"] == "active" for one in response.json())
        for response in (site.request(pod, "api/v2/silences", token=token) for pod in site.pods())
    )


def runs_amserver(site: Site) -> bool:
    return all("amserver_build_info" in site.request(pod, "metrics").text for pod in site.pods())


def roll_out_and_carry_the_silences(site: Site, *values: str) -> None:
    site.run(CARRY, 0)
    site.roll_out(*values)
    assert pods_with_silence(site) == 0
    site.run(CARRY, 1)
    assert pods_with_silence(site) == 1


def await_scrapes(site: Site) -> None:
    def health() -> list[str]:
        return [target["health"] for target in site.ask_prometheus("targets")["activeTargets"]]

    eventually("Prometheus scrapes all pods", lambda: health() == ["up"] * 3)


def the_stack_starts_with_alertmanager(site: Site) -> None:
    others = ("crds", "grafana", "kubeStateMetrics", "nodeExporter", "prometheusOperator")
    site.values["own"] = {name: {"enabled": False} for name in others}
    site.roll_out()
    site.machine.environment["POD"] = POD
    add_silence(site)
    assert not runs_amserver(site)


def a_shadow_joins_and_gets_the_alerts(site: Site) -> None:
    def with_name(text: str) -> str:
        return re.sub(r"\bmain\b", NAME, text)

    site.values["cluster mode"] = server_values(forceEnableClusterMode=True)
    roll_out_and_carry_the_silences(site)
    site.check(CARRY, targets=1)
    site.machine.write("examples/kubernetes/shadow.yaml", with_name((EXAMPLES / "shadow.yaml").read_text()))
    site.run("Try a shadow", 0, with_name)
    site.await_rollout()
    site.run("Try a shadow", 1)
    site.roll_out(f"{STACK}-shadow")
    site.check("Try a shadow", targets=2)
    [shadow] = site.cluster.get("api/v1/namespaces/shadow/pods")["items"]
    assert site.request(shadow, "api/amserver/v1/shadow").ok
    eventually("the shadow has the silence", lambda: site.request(shadow, "api/v2/silences").json())

    del site.values[f"{STACK}-shadow"]
    site.roll_out()
    site.cluster.kubectl("delete", "alertmanager", "shadow", "--namespace=shadow")
    site.cluster.kubectl("delete", "namespace", "shadow")


def the_stack_switches(site: Site) -> None:
    roll_out_and_carry_the_silences(site, STACK)
    site.check("Switch", targets=1)
    assert runs_amserver(site)


def the_stack_gets_a_volume(site: Site) -> None:
    roll_out_and_carry_the_silences(site, f"{STACK}-volume")
    site.check("Add a volume", targets=1)


def the_stack_gets_three_nodes(site: Site) -> None:
    site.roll_out(f"{STACK}-cluster")
    site.check("Run three nodes", targets=3)
    assert pods_with_silence(site) == 3


def our_rules_join_those_of_the_chart(site: Site) -> None:
    site.run("Watch the server", 0)
    site.check("Watch the server", targets=3)
    names = [rule["name"] for group in site.ask_prometheus("rules")["groups"] for rule in group["rules"]]
    assert names.count("AlertmanagerClusterDown") == 1
    assert names.count("AMServerJournalUnwritable") == 1


def the_person_on_call_is_paged(site: Site) -> None:
    webhooks = Webhooks()
    urls = [f"--from-literal={name}={webhooks.url}/{name}" for name in ("first", "second", "lead")]
    site.cluster.kubectl("create", "secret", "generic", "pagers", "--namespace=monitoring", *urls)
    site.roll_out("on-call")
    site.check(ON_CALL, targets=3)
    for name in ("Escalated", "Handled"):
        site.shell(f"amtool alert add {name} severity=critical")
    for name in ("Escalated", "Handled"):
        eventually(f"{name} pages", lambda name=name: webhooks.paths_of(name) & {"/first", "/second"})


def the_guide_to_upgrading_lists_only_escalated_acknowledgements(site: Site) -> None:
    for name in ("Escalated", "Handled"):
        site.shell(f"amtool ack {name} --author=on-call --comment={name}")
    [command] = blocks_by_heading("upgrading.md")["Go back"]
    assert site.shell(command) == ""
    site.shell("amtool alert escalate Escalated")
    identifier, comment = site.shell(command).split()
    assert comment == "Escalated"
    site.shell(f"amtool silence expire {identifier}")
    assert site.shell(command) == ""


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
    site.run(ACCESS, 0)
    site.run(ACCESS, 1)
    site.values["targets"] = json.loads((site.machine.folder / "targets.json").read_text())
    for values in (f"{STACK}-token", f"{STACK}-access"):
        site.roll_out(values)
        site.check(ACCESS, targets=3)
        await_scrapes(site)
    assert site.request(site.pods()[0], "-/reload", "POST").ok

    original, site.prometheus_configuration = site.prometheus_configuration, without_token.copy
    assert "posts to https" in site.failure_of_check()
    site.prometheus_configuration = original


def a_backup_is_restored_after_all_volumes_are_lost(site: Site) -> None:
    def knows_old_alerts(pod: Any) -> bool:
        path, token = (
            "api/amserver/v1/history?filter=alertname=Handled",
            site.machine.environment["ALERTMANAGER_TOKEN"],
        )
        return bool(site.request(pod, path + "&kind=alert", token=token).json()["records"])

    def identities() -> list[str]:
        return [pod["metadata"]["uid"] for pod in site.pods()]

    site.run(BACKUP, 0)
    site.cluster.kubectl("delete", "pvc", "--all", "--namespace=monitoring")
    site.cluster.kubectl("delete", "statefulset", "--all", "--namespace=monitoring", "--cascade=foreground")
    site.await_rollout()
    assert pods_with_silence(site) == 0
    assert not knows_old_alerts(site.pods()[-1])

    before = identities()
    site.shell("head -c -100 backup.tar.gz >cut.tar.gz")
    result = site.machine.attempt("examples/kubernetes/restore.sh", "monitoring", NAME, "cut.tar.gz")
    assert "not a complete backup" in result.stderr
    assert identities() == before

    site.run(BACKUP, 1)
    site.check(BACKUP, targets=3)
    eventually("all pods have the silence", lambda: pods_with_silence(site) == 3)
    assert knows_old_alerts(site.pods()[-1])
    assert identities()[:2] == before[:2]


def the_stack_goes_back(site: Site) -> None:
    del site.values["web"]["alertmanager"]["alertmanagerSpec"]["image"]
    for name in (STACK, "on-call", f"{STACK}-access"):
        del site.values[name]
    site.roll_out()
    site.check("Go back", targets=3)
    assert not runs_amserver(site)
    assert pods_with_silence(site) == 3


def use_own_prometheus(site: Site, **client: Any) -> None:
    watchdog = {"groups": [{"name": "watchdog", "rules": [{"alert": "Watchdog", "expr": "vector(1)"}]}]}
    rules = site.machine.write("prometheus/watchdog.yml", json.dumps(watchdog))

    def configuration() -> Any:
        target = client | {
            "static_configs": [{"targets": site.kubelet.endpoints("monitoring", "alertmanager", 9093)}]
        }
        return {
            "rule_files": [str(rules)],
            "alerting": {"alertmanagers": [target]},
            "scrape_configs": [target | {"job_name": "alertmanager"}],
        }

    site.prometheus_configuration = configuration


def the_chart_alertmanager_switches(site: Site) -> None:
    site.machine.run("helm", "uninstall", STACK, "--namespace=monitoring")
    site.cluster.kubectl(
        "delete", "statefulset,pvc", "--all", "--namespace=monitoring", "--cascade=foreground"
    )
    # The chart's defaults do not fit the level "restricted".
    site.cluster.kubectl("label", "namespace", "monitoring", "pod-security.kubernetes.io/enforce-")
    site.chart, site.values = "alertmanager", {}
    use_own_prometheus(site)
    site.roll_out()
    add_silence(site)
    site.roll_out("alertmanager")
    site.check("Switch", targets=1)
    assert runs_amserver(site)
    assert pods_with_silence(site) == 1


def the_chart_alertmanager_gets_three_nodes_with_large_volumes(site: Site) -> None:
    site.roll_out("alertmanager-cluster")
    site.check("Run three nodes", targets=3)
    site.run("Expand the volumes", 0)
    site.check("Expand the volumes", targets=3)
    claims = site.cluster.get("api/v1/namespaces/monitoring/persistentvolumeclaims")["items"]
    assert [claim["spec"]["resources"]["requests"]["storage"] for claim in claims] == ["2Gi"] * 3


def the_chart_alertmanager_gets_a_label(site: Site) -> None:
    """The new StatefulSet may also have another size of volumes."""
    site.values["label"] = {"extraArgs": {"cluster.label": "production"}, "persistence": {"size": "2Gi"}}
    site.write_values()
    site.run("Add a label", 0)
    site.check("Add a label", targets=3)
    assert all("--cluster.label=production" in pod["spec"]["containers"][0]["args"] for pod in site.pods())
    assert pods_with_silence(site) == 3


def the_chart_alertmanager_gets_the_access_file(site: Site) -> None:
    use_own_prometheus(site, authorization={"credentials_file": str(site.machine.folder / "token")})
    site.check(ACCESS, targets=3)
    site.roll_out("alertmanager-access")
    site.check(ACCESS, targets=3)
    await_scrapes(site)
    assert site.request(site.pods()[0], "").status_code == 401


def the_chart_alertmanager_goes_back(site: Site) -> None:
    del site.values["alertmanager"], site.values["alertmanager-access"]
    site.roll_out()
    site.check("Go back", targets=3)
    assert not runs_amserver(site)
    assert pods_with_silence(site) == 3


def every_command_has_run(site: Site) -> None:
    """Tests/Release copies the image, because that needs a release."""
    assert site.not_run == {("Copy the image", 0)}, site.not_run


STEPS = [
    the_stack_starts_with_alertmanager,
    a_shadow_joins_and_gets_the_alerts,
    the_stack_switches,
    the_stack_gets_a_volume,
    the_stack_gets_three_nodes,
    our_rules_join_those_of_the_chart,
    the_person_on_call_is_paged,
    the_guide_to_upgrading_lists_only_escalated_acknowledgements,
    the_check_fails_for_a_target_without_prefix_or_tls,
    the_token_and_the_access_file_keep_alerts_scrapes_and_reloads,
    a_backup_is_restored_after_all_volumes_are_lost,
    the_stack_goes_back,
    the_chart_alertmanager_switches,
    the_chart_alertmanager_gets_three_nodes_with_large_volumes,
    the_chart_alertmanager_gets_a_label,
    the_chart_alertmanager_gets_the_access_file,
    the_chart_alertmanager_goes_back,
    every_command_has_run,
]


def main() -> None:
    amserver, amtool = (Path(argument).absolute() for argument in sys.argv[1:])
    warnings.filterwarnings("ignore", "Unverified HTTPS request")
    with Machine() as machine:
        site = Site(machine, amserver, amtool)
        try:
            play(STEPS, site)
        finally:
            site.stop_controllers()


if __name__ == "__main__":
    main()
