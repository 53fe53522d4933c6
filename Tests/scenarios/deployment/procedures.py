"""The manual's procedures for switching, upgrading and going back."""

import threading
from collections.abc import Callable

from scenarios.deployment.procedure_site import Site


def replace_program(site: Site, program: str, *flags: str) -> None:
    for node in site.nodes[: site.size]:
        site.stop(node)
        node.program = program
        node.flags += flags
        site.start(node)
        site.await_settled(node)


def switch(site: Site) -> None:
    amserver = site.programs.amserver
    site.begin(site.programs.alertmanager)
    shadow = site.add("shadow", amserver, "--shadow")
    site.start(shadow)
    site.await_settled(shadow)
    site.machine.run(amserver, "test-receiver", "--receiver=pager", "--alert=alertname=Test")
    site.owed.add(("pager", "Test"))
    site.stop(shadow)
    shadow.flags.remove("--shadow")
    site.start(shadow)
    site.await_settled(shadow)
    if site.size == 1:
        site.peers.append(shadow.address)
    replace_program(site, amserver)
    site.stop(site.nodes.pop())


def switch_back(site: Site) -> None:
    site.begin(site.programs.amserver)
    check = (site.programs.amserver, "check-config", "--strict", "--compat", "alertmanager.yml")
    assert "Alertmanager refuses" in site.machine.attempt(*check).stdout
    site.configure(on_call=False)
    site.machine.run(*check)
    for node in site.nodes:
        site.http.post(node.url + "/-/reload").raise_for_status()
    site.amtool("silence", "expire", *site.amtool("ack", "-q").split())
    replace_program(site, site.programs.alertmanager, "--dispatch.start-delay=4s")


def upgrade(site: Site) -> None:
    site.begin(site.programs.previous)
    replace_program(site, site.programs.amserver)


def go_back(site: Site) -> None:
    site.begin(site.programs.amserver)
    replace_program(site, site.programs.previous)


def replace_machines(site: Site, old_program: str | None = None) -> None:
    """Only the new nodes list the old ones, and they have another file."""
    site.begin(old_program or site.programs.amserver)
    old = site.nodes.copy()
    site.configure(on_call=True, comment="changed")
    for number in range(site.size):
        node = site.add(f"new-{number}", site.programs.amserver)
        site.peers.append(node.address)
        site.start(node)
    del site.nodes[: site.size]
    site.stop(*old)


def upgrade_on_new_machines(site: Site) -> None:
    replace_machines(site, site.programs.previous)


def replace_pods(site: Site, program: str = "") -> None:
    for node in reversed(site.nodes):
        site.stop(node)
        node.program = program or node.program
        node.address = next(site.addresses)
        site.start(node)


def roll_out(site: Site) -> None:
    site.begin(site.programs.amserver, as_pods=True)
    replace_pods(site)


def roll_out_changed_file(site: Site) -> None:
    site.begin(site.programs.amserver, as_pods=True)
    site.configure(on_call=True, comment="changed")
    replace_pods(site)


def roll_out_with_silent_dns(site: Site) -> None:
    """The outage lasts for several lookups, and longer than a node needs to settle."""
    site.begin(site.programs.amserver, as_pods=True)
    for node in site.nodes:
        node.flags.append("--cluster.peers-resolve-timeout=3s")
    outage = threading.Timer(10, site.machine.write("dns/silent", "").unlink)
    outage.start()
    site.machine.callback(outage.cancel)
    replace_pods(site)


def add_label(site: Site) -> None:
    site.begin(site.programs.amserver)
    site.stop(*site.nodes)
    for node in site.nodes:
        node.flags.append("--cluster.label=production")
        site.start(node)


def add_label_without_volumes(site: Site) -> None:
    site.begin(site.programs.amserver, as_pods=True)
    site.machine.write("silences.json", site.amtool("silence", "export"))
    site.stop(*site.nodes)
    # Prometheus repeats its alerts once a minute, so the import comes first.
    firing, site.starts = site.starts, {}
    for node in site.nodes:
        node.address = next(site.addresses)
        node.flags.append("--cluster.label=production")
        site.start(node)
        if node is site.nodes[0]:
            command = ("silence", "import", "silences.json", f"--alertmanager.url={node.url}")
            assert "nothing to acknowledge" in site.machine.attempt(site.programs.amtool, *command).stderr
    site.starts = firing


# By their rows in the manual.
PROCEDURES: dict[str, Callable[[Site], None]] = {
    "Switch from Alertmanager": switch,
    "Go back to Alertmanager": switch_back,
    "Upgrade from the previous release": upgrade,
    "Go back to the previous release": go_back,
    "Replace the machines": replace_machines,
    "Replace machines that run the previous release": upgrade_on_new_machines,
    "Roll out pods without volumes": roll_out,
    "Roll out such pods with a new configuration": roll_out_changed_file,
    "Roll out such pods while DNS lookups time out": roll_out_with_silent_dns,
    "Add a label": add_label,
    "Add a label without volumes": add_label_without_volumes,
}
