"""Takes three nodes through the manual's routine procedures, each during a new incident."""

import time

import pytest

from scenarios.deployment.watched_cluster import Timers, WatchedCluster
from scenarios.support import eventually

pytestmark = pytest.mark.part("health")

REAL = Timers(flags=(), group_wait=30, scrape_interval=15, outage=45, between_outages=600)
SHORT = Timers(
    flags=("--cluster.peer-timeout=2s", "--cluster.gossip-interval=30ms"),
    group_wait=1,
    scrape_interval=1,
    outage=6,
    between_outages=0,
    # The speed of the disk depends on what else the machine does.
    ignored_rules=frozenset({"AMServerJournalSlow"}),
)
# In seconds after the end of a step.
CLEARS_WITHIN = 120


def start(cluster):
    cluster.configure(repeat_interval="4h")
    for node in [cluster.add() for _ in range(3)]:
        cluster.start(node)
    cluster.start_prometheus()


def reload(cluster):
    cluster.configure(repeat_interval="6h")
    for node in cluster.nodes:
        cluster.http.post(node.url + "/-/reload").raise_for_status()


def rolling_restart(cluster):
    for node in cluster.nodes:
        cluster.stop(node.name)
        cluster.start(node)


def replace_machines(cluster):
    for old in cluster.nodes.copy():
        cluster.start(cluster.add())
        cluster.remove(old)


def replace_pods(cluster):
    for old in cluster.nodes[::-1]:
        cluster.remove(old)
        cluster.start(cluster.add())


def scale_up(cluster):
    cluster.start(cluster.add())


def scale_down(cluster):
    cluster.remove(cluster.nodes[-1])


def back_up(cluster):
    cluster.machine.run(cluster.amserver, "backup", f"--storage.path={cluster.nodes[0].directory}", "backup")


def restart_prometheus(cluster):
    cluster.stop("prometheus")
    cluster.start_prometheus()


def outage(cluster):
    """It begins with the page for this step's incident, and lasts until each node has tried to send that."""
    cluster.is_pager_down = True
    before = [(node, cluster.failed_requests(node)) for node in cluster.nodes]

    def have_failed():
        return [cluster.failed_requests(node) > count for node, count in before]

    eventually("the outage begins", lambda: any(have_failed()), interval=0.2)
    end = time.monotonic() + cluster.timers.outage
    eventually("the outage ends", lambda: time.monotonic() > end and all(have_failed()), interval=0.2)
    cluster.is_pager_down = False


def play(cluster, step):
    name = f"{len(cluster.incidents) + 1} {step.__name__}"
    cluster.incidents.append(name)
    step(cluster)
    ended_at = time.monotonic()
    eventually(f"the page of {name}", lambda: cluster.pages["firing", name])
    cluster.await_evaluation()

    def is_quiet():
        # A pending rule counts, so that the test need not wait for its `for`.
        alarms = cluster.alarms()
        assert not alarms or time.monotonic() < ended_at + CLEARS_WITHIN, f"after {name}: {alarms}"
        return not alarms

    eventually(f"no alarm after {name}", is_quiet, interval=0.5)


def stays_quiet(cluster, seconds):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        cluster.await_evaluation()
        assert cluster.alarms() == []


@pytest.mark.parametrize(
    "timers",
    [
        pytest.param(SHORT, id="short", marks=pytest.mark.ci),
        pytest.param(REAL, id="real", marks=[pytest.mark.on_request, pytest.mark.timeout(3600)]),
    ],
)
def test_routine_procedures_raise_no_alarm_but_a_missing_node_does(timers, machine, amserver, prometheus):
    cluster = WatchedCluster(machine, amserver, timers)
    changes = (reload, rolling_restart, replace_machines, replace_pods, scale_up, scale_down)
    for step in (start, *changes, back_up, restart_prometheus, outage):
        play(cluster, step)
    stays_quiet(cluster, timers.between_outages)
    play(cluster, outage)
    # A node counts a failure when it drops its retry, which also ends its banner.
    cluster.await_evaluation()
    assert cluster.query("alertmanager_notifications_failed_total > 0", "instance") == set()
    print(f"{cluster.pages.total()} pages for {len(cluster.incidents)} incidents")
    assert set(cluster.pages) == {("firing", name) for name in cluster.incidents}
    assert cluster.rules('last_over_time(ALERTS{alertstate="firing"}[1d])') == set()

    survivor, stopped, killed = cluster.nodes
    cluster.stop(stopped.name)
    eventually("a rule for the stopped node", lambda: cluster.rules() == {"AMServerNodeDown"}, interval=0.5)
    machine.kill(killed.name)
    eventually(
        "a rule for the lost peer", lambda: "AlertmanagerClusterFailedPeers" in cluster.rules(), interval=0.5
    )
    assert [peer["address"] for peer in cluster.warnings(survivor)] == [
        f"{killed.address}:{cluster.gossip_port}"
    ]
