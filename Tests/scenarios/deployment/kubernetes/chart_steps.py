"""The guide with the chart alertmanager. It replaces the stack, and uses its tokens."""

import json
from typing import Any

from scenarios.deployment.kubernetes.cluster import STACK
from scenarios.deployment.kubernetes.rollback import Incidents, seconds_in_guide
from scenarios.deployment.kubernetes.site import Site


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
    site.add_silence()
    site.roll_out("alertmanager")
    site.check(targets=1)
    assert site.runs_amserver()
    assert site.pods_with_silence() == 1


def the_chart_alertmanager_gets_three_nodes_with_large_volumes(site: Site) -> None:
    site.roll_out("alertmanager-cluster")
    site.check(targets=3)
    site.run("Expand the volumes", 0)
    site.check(targets=3)
    claims = site.cluster.get("api/v1/namespaces/monitoring/persistentvolumeclaims")["items"]
    assert [claim["spec"]["resources"]["requests"]["storage"] for claim in claims] == ["2Gi"] * 3


def the_chart_alertmanager_gets_a_label(site: Site) -> None:
    """The new StatefulSet may also have another size of volumes."""
    site.values["label"] = {"extraArgs": {"cluster.label": "production"}, "persistence": {"size": "2Gi"}}
    site.write_values()
    site.run("Add a label", 0)
    site.check(targets=3)
    assert all("--cluster.label=production" in pod["spec"]["containers"][0]["args"] for pod in site.pods())
    assert site.pods_with_silence() == 3


def the_chart_alertmanager_gets_the_access_file(site: Site) -> None:
    use_own_prometheus(site, authorization={"credentials_file": str(site.machine.folder / "token")})
    site.check(targets=3)
    site.roll_out("alertmanager-access")
    site.check(targets=3)
    site.await_scrapes()
    assert site.request(site.pods()[0], "").status_code == 401
    assert all("--cluster.tls-config=" in pod["spec"]["containers"][0]["args"] for pod in site.pods())
    assert len(site.pods_under_network_policy()) == 3


def the_chart_alertmanager_goes_back(site: Site) -> None:
    incidents = Incidents(site)
    site.values["pager"] = {"config": incidents.configuration("default-receiver")}
    site.roll_out()

    del site.values["alertmanager"], site.values["alertmanager-access"]
    site.values["back"] = {
        "minReadySeconds": seconds_in_guide("minReadySeconds"),
        "extraArgs": {"dispatch.start-delay": f"{seconds_in_guide('dispatch.start-delay')}s"},
    }
    with incidents.staying_open():
        site.roll_out()
    site.check(targets=3)
    assert not site.runs_amserver()
    assert site.pods_with_silence() == 3


STEPS = [
    the_chart_alertmanager_switches,
    the_chart_alertmanager_gets_three_nodes_with_large_volumes,
    the_chart_alertmanager_gets_a_label,
    the_chart_alertmanager_gets_the_access_file,
    the_chart_alertmanager_goes_back,
]
