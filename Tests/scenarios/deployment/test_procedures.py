"""Runs the manual's procedures for switching, upgrading and going back, on three nodes and on one.

What each has lost or sent twice must be what the table in docs/guides/upgrading.md says.
"""

import re
from collections import Counter

import pytest

from scenarios.deployment.procedure_site import Programs, Site
from scenarios.deployment.procedures import PROCEDURES, replace_pods, replace_program
from scenarios.support.paths import ROOT

pytestmark = pytest.mark.part("procedures")

# What the manual may admit. A lost first page or a false "resolved" always fails.
COSTS = "silences|acknowledgements|escalations|inbound alerts|history|notify again"
TRUST = "--cluster.tls-config="
CASES = [
    pytest.param(
        title,
        size,
        id=f"{title.lower().replace(' ', '_')}-{size}_node",
        marks=[pytest.mark.alertmanager] if "Alertmanager" in title else [],
    )
    for title in PROCEDURES
    for size in (3, 1)
]


def documented_costs():
    """By procedure and number of nodes."""
    section = (ROOT / "docs/guides/upgrading.md").read_text().partition("## What each procedure costs")[2]
    rows = re.findall(r"^\| (.*) \| (.*) \| (.*) \|$", section.partition("\n## ")[0], re.MULTILINE)[2:]
    costs = {}
    for title, three, one in rows:
        for size, cell in ((3, three), (1, three if one == "the same" else one)):
            words = COSTS.replace("escalations", "") if cell == "everything" else cell
            costs[re.sub(r"\[|\]\(.*\)", "", title), size] = set(re.findall(COSTS, words))
    return costs


@pytest.mark.ci
def test_the_manual_lists_the_procedures_that_are_tested():
    assert {title for title, _ in documented_costs()} == set(PROCEDURES)


@pytest.mark.weekly
@pytest.mark.prints_results
# The time limit excludes the build of the previous release.
@pytest.mark.timeout(600, func_only=True)
@pytest.mark.parametrize(("title", "size"), CASES)
def test_a_procedure_costs_what_the_manual_says(title, size, machine, amserver, amtool, previous, request):
    alertmanager = request.getfixturevalue("alertmanager") if "Alertmanager" in title else ""
    network = 1 + list(documented_costs()).index((title, size))
    site = Site(machine, Programs(amserver, amtool, alertmanager, previous), size, network)
    PROCEDURES[title](site)
    cost = site.cost()
    sent, owed = site.messages("firing"), Counter(site.owed)
    print(
        f"{owed.total()} pages owed, {(owed - sent).total()} missing, {(sent - owed).total()} extra;",
        f"cost: {', '.join(sorted(cost)) or 'nothing'}",
    )
    assert cost == documented_costs()[title, size], f"sent: {dict(sent)}"


@pytest.mark.weekly
@pytest.mark.timeout(600, func_only=True)
@pytest.mark.parametrize("size", [3, 1])
def test_an_upgrade_and_its_rollback_cost_nothing_with_a_login(size, machine, amserver, amtool, previous):
    site = Site(machine, Programs(amserver, amtool, previous=previous), size, network=100 + size)
    site.require_login()
    site.is_exposed = True
    site.flags.append(TRUST)
    site.begin(previous)
    for program in (amserver, previous):
        replace_program(site, program)
        for node in site.nodes:
            assert len(site.get(node, "/api/v2/status")["cluster"]["peers"]) == size
            assert machine.client().get(node.url + "/api/v2/alerts").status_code == 401
    assert site.cost() == set(), f"sent: {dict(site.messages('firing'))}"


@pytest.mark.weekly
@pytest.mark.prints_results
@pytest.mark.timeout(600, func_only=True)
@pytest.mark.parametrize("has_volumes", [True, False], ids=["volumes", "no_volumes"])
@pytest.mark.parametrize("takes_step", [True, False], ids=["step", "no_step"])
@pytest.mark.parametrize("old", ["previous", pytest.param("alertmanager", marks=pytest.mark.alertmanager)])
def test_a_cluster_with_a_login_loses_no_page_in_a_rollout(
    old, takes_step, has_volumes, machine, amserver, amtool, request
):
    """The step is the empty flag. Without it, the nodes page alone, or the rollout stops at its first pod."""
    program = request.getfixturevalue(old)
    network = 110 + 4 * (old == "previous") + 2 * takes_step + has_volumes
    site = Site(machine, Programs(amserver, amtool, **{old: program}), size=3, network=network)
    site.is_exposed = True
    if old == "previous":
        site.require_login()
    else:
        site.require_password()
    if takes_step:
        site.flags.append(TRUST)
    # The name server of the pods cannot replace Go's own resolver.
    site.begin(program, as_pods=not has_volumes and old == "previous")

    if has_volumes:
        replace_program(site, amserver)
    elif takes_step:
        # A pod with a new address has a new name too.
        for node in site.nodes:
            node.flags = site.flags.copy()
        replace_pods(site, amserver)
    else:
        pod = site.nodes.pop(0)
        site.stop(pod)
        pod.program, pod.address = amserver, next(site.addresses)
        # The kubelet restarts the container with the same empty directory.
        for _ in range(2):
            refusal = machine.attempt(*site.command(pod))
            assert refusal.returncode == 1 and TRUST in refusal.stderr, refusal.stderr

    cost = site.cost()
    sent, owed = site.messages("firing"), Counter(site.owed)
    print(
        f"{owed.total()} pages owed, {(owed - sent).total()} missing, {(sent - owed).total()} extra; {cost}"
    )
    assert not owed - sent
    if has_volumes and not takes_step:
        assert cost <= {"notify again", "pages sent three times"}, f"sent: {dict(sent)}"
        assert all("pages alone" in str(site.get(node, "/api/v2/status")["warnings"]) for node in site.nodes)
    else:
        assert cost <= (set() if has_volumes else {"history"}), f"sent: {dict(sent)}"
