"""Plays the manual's procedures for switching, upgrading and going back, on three nodes and on one.

What each has lost or sent twice must be what the table in docs/guides/upgrading.md says.
"""

import argparse
import json
import os
import re
import sqlite3
import sys
import threading
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

from scenarios.deployment.procedure_site import Programs, Site
from scenarios.support.machine import ROOT, Machine, eventually, play

PREVIOUS = json.loads(Path(__file__).with_name("previous_release.json").read_text())
# What the manual may admit. A lost first page or a false "resolved" always fails.
COSTS = "silences|acknowledgements|escalations|inbound alerts|history|notify again"
# Alertmanager 0.35 has these, but the one that runs here may be older.
NEWER_FLAGS = {"web.cors.origin", "auto-gomemlimit", "auto-gomemlimit.refresh-interval"}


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
    replace_program(site, amserver, "--web.cors.origin=")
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
    assert site.programs.previous
    site.begin(site.programs.previous)
    replace_program(site, site.programs.amserver)


def go_back(site: Site) -> None:
    assert site.programs.previous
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


def replace_pods(site: Site) -> None:
    for node in reversed(site.nodes):
        site.stop(node)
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
    threading.Timer(10, site.machine.write("dns/silent", "").unlink).start()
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
    "Roll them out with a changed file": roll_out_changed_file,
    "Roll them out while DNS is silent": roll_out_with_silent_dns,
    "Add a label": add_label,
    "Add a label without volumes": add_label_without_volumes,
}


def documented_costs() -> dict[tuple[str, int], set[str]]:
    """By procedure and number of nodes."""
    section = (ROOT / "docs/guides/upgrading.md").read_text().partition("## What each procedure costs")[2]
    rows = re.findall(r"^\| (.*) \| (.*) \| (.*) \|$", section.partition("\n## ")[0], re.MULTILINE)[2:]
    costs = {}
    for title, three, one in rows:
        for size, cell in ((3, three), (1, three if one == "the same" else one)):
            words = COSTS.replace("escalations", "") if cell == "everything" else cell
            costs[re.sub(r"\[|\]\(.*\)", "", title), size] = set(re.findall(COSTS, words))
    assert {title for title, _ in costs} == set(PROCEDURES), "the manual has other procedures"
    return costs


def the_first_pod_is_ready_before_any_name_exists(site: Site) -> None:
    site.configure(on_call=True)
    site.use_name_server()
    site.peers = ["other"]
    waits = ("--cluster.peers-resolve-timeout=1h", "--cluster.settle-timeout=1h")
    site.start(site.add("first", site.programs.amserver, *waits))


def the_folder_has_formats_that_the_previous_release_reads(site: Site) -> None:
    site.stop(site.nodes[0])
    for name, newest in PREVIOUS["reads"].items():
        with closing(sqlite3.connect(site.machine.folder / site.nodes[0].folder / name)) as database:
            (written,) = database.execute("PRAGMA user_version").fetchone()
        assert 0 < written <= newest, f"{name}: a release must read format {written} before one writes it"


def a_node_that_waits_for_dns_is_healthy_and_takes_posts(site: Site) -> None:
    node, silent = site.nodes[0], site.machine.write("dns/silent", "")
    with ThreadPoolExecutor() as pool:
        start = pool.submit(site.start, node)
        eventually("it is healthy", lambda: site.http.get(node.url + "/-/healthy").ok)
        assert site.http.post(node.url + "/api/v2/alerts", json=[{"labels": {"alertname": "Early"}}]).ok
        for method in ("GET", "HEAD"):
            assert site.http.request(method, node.url + "/-/ready").status_code == 503
        silent.unlink()
        start.result()


def the_help_marks_the_flags_that_alertmanager_lacks(site: Site) -> None:
    def flags(program: str) -> dict[str, str]:
        done = site.machine.attempt(program, "--help")
        rows = re.findall(r"\n {6}--(?:\[no-\])?([\w.-]+)(.*(?:\n {8}.*)*)", done.stdout + done.stderr)
        return {name: " ".join(text.split()) for name, text in rows}

    ours = flags(site.programs.amserver)
    marked = {name for name, text in ours.items() if text.endswith("(AMServer only)")}
    lacking = set(ours) - set(flags(site.programs.alertmanager)) - NEWER_FLAGS
    assert marked and marked == lacking, marked ^ lacking


def costs_as_documented(programs: Programs, title: str, size: int, network: int) -> bool:
    documented = documented_costs()[title, size]
    with Machine() as machine:
        site = Site(machine, programs, size, network)
        PROCEDURES[title](site)
        cost = site.cost()
    sent, owed = site.messages("firing"), Counter(site.owed)
    line = (
        f"{title}, {size}-node: {owed.total()} pages owed, {(owed - sent).total()} missing, "
        f"{(sent - owed).total()} extra; cost: {', '.join(sorted(cost)) or 'nothing'}"
    )
    if cost == documented:
        print("ok:", line, flush=True)
    else:
        print(f"FAILED: {line}, not {sorted(documented)}\n  sent: {dict(sent)}", flush=True)
    return cost == documented


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    for program in ("amserver", "amtool"):
        parser.add_argument(program, type=os.path.abspath)
    parser.add_argument("alertmanager", help='"-" leaves out what needs it')
    parser.add_argument("--previous", type=os.path.abspath, help="amserver of the previous release")
    parser.add_argument("--only", metavar="REGEXP", help="play these procedures, without the first checks")
    parser.add_argument("--quick", action="store_true", help="only the first checks, which need no timers")
    parser.add_argument("--jobs", type=int, default=4, help="how many procedures run at a time")
    options = parser.parse_args()
    alertmanager: str = "" if options.alertmanager == "-" else os.path.abspath(options.alertmanager)
    programs = Programs(options.amserver, options.amtool, alertmanager, options.previous)
    cases = [case for case in documented_costs() if re.search(options.only or "", case[0])]
    if not alertmanager:
        print("left out, for lack of Alertmanager: its flags, and the procedures with it")
        cases = [case for case in cases if "Alertmanager" not in case[0]]
    if not options.only:
        checks = [
            the_first_pod_is_ready_before_any_name_exists,
            the_folder_has_formats_that_the_previous_release_reads,
            a_node_that_waits_for_dns_is_healthy_and_takes_posts,
            *([the_help_marks_the_flags_that_alertmanager_lacks] if alertmanager else []),
        ]
        with Machine() as machine:
            play(checks, Site(machine, programs, size=1, network=0))
    if options.quick:
        return 0
    if not programs.previous:
        print("left out, for lack of --previous: the procedures with", PREVIOUS["version"])
        cases = [case for case in cases if "previous release" not in case[0]]
    with ThreadPoolExecutor(options.jobs) as pool:
        runs = [pool.submit(costs_as_documented, programs, *case, i) for i, case in enumerate(cases, 1)]
    passed = [run.result() for run in runs]
    return 0 if passed and all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
