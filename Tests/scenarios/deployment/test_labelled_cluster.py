"""Pods with the flags of prometheus-operator share alerts through upgrades, new files and a rollback."""

import time
from functools import partial

import pytest

from scenarios.deployment.procedure_site import Node, Programs, Site
from scenarios.support import TIMEOUT, Machine, eventually, stamp

# The time limit excludes the build of the previous release.
pytestmark = [pytest.mark.weekly, pytest.mark.part("procedures"), pytest.mark.timeout(600, func_only=True)]

OPERATOR_FLAGS = ("--cluster.label=monitoring/main", "--cluster.reconnect-timeout=5m")


def has_alerts(site: Site, node: Node, names: set[str]) -> bool:
    return names <= {alert["labels"]["alertname"] for alert in site.get(node, "/api/v2/alerts")}


def check_sharing(site: Site, names: set[str]) -> None:
    """Posts a new alert to each pod, once. Every pod must have those, and all earlier ones."""
    for node in site.nodes:
        name = f"Alert{len(names)}"
        names.add(name)
        alert = {"labels": {"alertname": name}, "endsAt": stamp(time.time() + 3600)}
        site.http.post(node.url + "/api/v2/alerts", json=[alert]).raise_for_status()
    for node in site.nodes:
        eventually(f"{node.name} has all {len(names)} alerts", partial(has_alerts, site, node, names))


def replace_pod(site: Site, node: Node, program: str, has_volume: bool) -> None:
    process, volume = site.machine.processes[node.name], site.machine.folder / node.directory
    process.terminate()
    assert process.wait(TIMEOUT) == 0
    node.program, node.address = program, next(site.addresses)
    if has_volume:
        volume.rename(site.machine.folder / node.directory)
    site.start(node)


@pytest.mark.parametrize("has_volumes", [True, False], ids=["volumes", "empty"])
@pytest.mark.parametrize("has_names", [True, False], ids=["pod_names", "default_names"])
def test_labelled_pods_keep_sharing_alerts(
    machine: Machine, amserver: str, amtool: str, previous: str, has_volumes: bool, has_names: bool
) -> None:
    site = Site(machine, Programs(amserver, amtool), size=3, network=100 + 2 * has_volumes + has_names)
    site.use_name_server()
    site.configure(on_call=False)
    site.peers = [f"alertmanager-main-{number}.alertmanager-operated" for number in range(site.size)]
    for name in site.peers:
        site.add(name, previous, *OPERATOR_FLAGS, *([f"--cluster.peer-name={name}"] if has_names else []))
    for node in site.nodes:
        site.start(node)
    names: set[str] = set()
    check_sharing(site, names)
    for program in amserver, amserver, previous, amserver:
        for node in reversed(site.nodes):
            # No two pods have the same file, so that they cannot recognize each other by it.
            site.configure(on_call=False, comment=f"version {len(names)}")
            replace_pod(site, node, program, has_volumes)
            check_sharing(site, names)
    pages = {("pager", name) for name in names}
    eventually("every alert has paged", lambda: set(site.messages("firing")) == pages)
