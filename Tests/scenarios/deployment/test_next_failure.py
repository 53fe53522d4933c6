"""A deploy leaves alerts whose end Prometheus never posts. Their grace must not cost the next page.

The slow cases use the default flags and timers, also with Alertmanager, and take about 25 minutes:

    make conform ARGS="grace -k real_timers"
"""

import itertools
import threading
import time
from collections import defaultdict
from collections.abc import Callable, Iterable
from typing import NamedTuple

import pytest

from scenarios.deployment.grace_site import Site, Timers
from scenarios.support import Machine, Receiver, Request, Response, eventually

pytestmark = [pytest.mark.part("grace"), pytest.mark.usefixtures("prometheus")]

# The number of alerts in each group.
GROUPS = [40, 3, *[1] * 8]
# An alert lasts for four resend delays, which must be well above the five seconds that clocks may differ.
FAST = Timers("1s", ("--rules.alert.resend-delay=3s",), 1, 2, 90, peer_timeout=5)
REAL = Timers("1m", (), 30, 300, 540)


class Event(NamedTuple):
    received_at: float
    action: str
    alerts: frozenset[str]
    pages: bool


class PagerDuty(Receiver):
    """A trigger pages only if no incident with its key is open. Each request takes half a second."""

    def __init__(self) -> None:
        self.events: dict[str, list[Event]] = defaultdict(list)
        self.lock = threading.Lock()
        super().__init__()

    def respond(self, request: Request) -> Response:
        self.closing.wait(0.5)
        body = request.json
        action, alerts = body["event_action"], frozenset(body["payload"]["custom_details"]["alerts"].split())
        with self.lock:
            events = self.events[body["dedup_key"]]
            is_open = bool(events) and events[-1].action == "trigger"
            events.append(Event(request.received_at, action, alerts, action == "trigger" and not is_open))
        return Response.of_json({"status": "success", "dedup_key": body["dedup_key"]}, 202)

    def integration(self) -> dict[str, object]:
        details = {"alerts": "{{ range .Alerts }}{{ .Status }}:{{ .Fingerprint }} {{ end }}"}
        return {"pagerduty_configs": [{"url": self.url, "routing_key": "made-up", "details": details}]}

    def since(self, moment: float) -> list[list[Event]]:
        """The events of each group."""
        with self.lock:
            return [[one for one in events if one.received_at > moment] for events in self.events.values()]

    def triggered_since(self, moment: float) -> int:
        return sum(any(one.action == "trigger" for one in events) for events in self.since(moment))

    def duplicates(self) -> list[Event]:
        return [
            new
            for events in self.since(0)
            for last, new in itertools.pairwise(events)
            if last.action == new.action and (new.action == "resolve" or last.alerts == new.alerts)
        ]

    def print_events(self) -> None:
        for group, events in enumerate(self.since(0)):
            for one in events:
                firing = sum(alert.startswith("firing") for alert in one.alerts)
                counts = f"{firing} firing, {len(one.alerts) - firing} resolved"
                print(f"group {group}: {one.received_at:.1f} {one.action}, {counts}{', pages' * one.pages}")


class Outage:
    """Begins with an open incident for each group."""

    def __init__(self, machine: Machine, programs: list[str], timers: Timers) -> None:
        self.pager, self.timers = machine.enter_context(PagerDuty()), timers
        machine.callback(self.pager.print_events)
        self.site = Site(machine, self.pager.integration(), programs, timers)
        self.team, self.replica = "storage", "prometheus0"
        self.write_rules(fails=True)
        self.site.start_prometheus(self.replica, prometheus_replica=self.replica)
        self.await_triggers(0)

    def write_rules(self, *, fails: bool) -> None:
        rules = []
        for group, size in enumerate(GROUPS):
            hosts = (f'label_replace(vector(1), "instance", "db{one}", "", "")' for one in range(size))
            expression = f"({' or '.join(hosts)}) == {int(fails)}"
            rules.append({"alert": f"DiskFull{group}", "expr": expression, "labels": {"team": self.team}})
        self.site.write_rules(rules)

    def load_rules(self, *, fails: bool) -> None:
        self.write_rules(fails=fails)
        self.site.reload(self.replica)

    def edit_label(self, *, fails: bool) -> None:
        self.team = "databases"
        self.load_rules(fails=fails)

    def roll_out(self, *, fails: bool) -> None:
        self.site.stop(self.replica)
        self.replica = "prometheus1"
        self.write_rules(fails=fails)
        self.site.start_prometheus(self.replica, prometheus_replica=self.replica)

    def await_triggers(self, since: float) -> None:
        def is_complete() -> bool:
            return self.pager.triggered_since(since) == len(GROUPS)

        eventually("each group has a trigger", is_complete, self.timers.patience, 0.5)

    def end(self, deploy: "Deploy", *, outlasts_deploy: bool) -> None:
        """If the problem outlasts the deploy, its end is posted with the new labels. Otherwise the expiry of
        the old alerts is the only news."""
        deployed = time.monotonic()
        deploy(self, fails=outlasts_deploy)
        if outlasts_deploy:
            self.await_triggers(deployed)
            self.site.await_firing("the old alerts expire", sum(GROUPS))
            self.load_rules(fails=False)
        self.site.await_firing("nothing fires", 0)
        self.site.await_flushes()

    def fail_again(self) -> "Outcome":
        began = time.monotonic()
        self.load_rules(fails=True)
        self.site.await_firing("the rules fire again", sum(GROUPS))
        posted = time.monotonic()
        self.await_triggers(began)
        self.site.await_flushes()
        groups = self.pager.since(began)
        pages = [[one.received_at - posted for one in events if one.pages] for events in groups]
        is_open = [events[-1].action == "trigger" for events in groups]
        return Outcome(list(map(len, pages)), max(itertools.chain(*pages), default=0), sum(is_open))

    def assert_next_failure_pages(self) -> "Outcome":
        outcome = self.fail_again()
        assert outcome.pages == [1] * len(GROUPS)
        assert outcome.open_incidents == len(GROUPS)
        assert not self.pager.duplicates()
        return outcome


class Outcome(NamedTuple):
    # For each group.
    pages: list[int]
    # From the post of the failure to the last page, in seconds.
    delay: float
    open_incidents: int


Deploy = Callable[..., None]
DEPLOYS = {"label-edit": Outage.edit_label, "rollout": Outage.roll_out}
ENDS = {"ends-later": True, "ends-at-deploy": False}
NODES = {"one-node": 1, "three-nodes": 3}


def cases(*choices: Iterable[str], ci: tuple[str, ...] = ()) -> list[object]:
    """Each combination of names. Those that are not in `ci` run weekly."""
    return [
        pytest.param(*names, marks=pytest.mark.ci if "-".join(names) in ci else pytest.mark.weekly)
        for names in itertools.product(*choices)
    ]


@pytest.mark.timeout(300)
@pytest.mark.parametrize(
    ("deploy", "end", "nodes"),
    cases(DEPLOYS, ENDS, NODES, ci=("label-edit-ends-later-one-node", "rollout-ends-at-deploy-three-nodes")),
)
def test_the_next_failure_pages(machine, amserver, deploy, end, nodes):
    outage = Outage(machine, [amserver] * NODES[nodes], FAST)
    outage.end(DEPLOYS[deploy], outlasts_deploy=ENDS[end])
    outage.assert_next_failure_pages()


@pytest.mark.on_request
@pytest.mark.prints_results
@pytest.mark.timeout(2700)
@pytest.mark.parametrize(
    "program", ["amserver", pytest.param("alertmanager", marks=pytest.mark.alertmanager)]
)
@pytest.mark.parametrize(("deploy", "end", "nodes"), list(itertools.product(DEPLOYS, ENDS, NODES)))
def test_the_next_failure_pages_with_real_timers(machine, request, program, deploy, end, nodes):
    outage = Outage(machine, [request.getfixturevalue(program)] * NODES[nodes], REAL)
    outage.end(DEPLOYS[deploy], outlasts_deploy=ENDS[end])
    outcome = outage.assert_next_failure_pages()
    print(f"{sum(outcome.pages)} of {len(GROUPS)} groups paged, the last after {outcome.delay:.1f} s")
    assert outcome.delay < REAL.group_wait + 5


@pytest.mark.weekly
# The time limit excludes the build of the previous release.
@pytest.mark.timeout(300, func_only=True)
@pytest.mark.parametrize("end", ENDS)
@pytest.mark.parametrize("position", range(3))
def test_a_node_of_the_previous_release_causes_no_duplicate(machine, amserver, previous, position, end):
    outage = Outage(machine, [previous if node == position else amserver for node in range(3)], FAST)
    outage.end(Outage.edit_label, outlasts_deploy=ENDS[end])
    if position > 0:
        outage.assert_next_failure_pages()
        return
    # The first node decides, and 0.16.0 lets the failure join the open incident.
    outcome = outage.fail_again()
    assert max(outcome.pages) <= 1
    assert outcome.open_incidents == len(GROUPS)
    assert not outage.pager.duplicates()


def kill_first_node(site: Site) -> None:
    site.machine.kill("node0")


def restart_all(site: Site) -> None:
    for node in range(len(site.ports)):
        site.stop(f"node{node}")
    site.start_nodes()


def kill_and_start_all(site: Site) -> None:
    for node in range(len(site.ports)):
        site.machine.kill(f"node{node}")
    site.start_nodes()


@pytest.mark.weekly
@pytest.mark.timeout(300)
@pytest.mark.parametrize(
    ("disrupt", "nodes"),
    [(kill_first_node, 3), *itertools.product([restart_all, kill_and_start_all], NODES.values())],
)
def test_the_next_failure_pages_after_a_disruption_in_the_grace(machine, amserver, disrupt, nodes):
    outage = Outage(machine, [amserver] * nodes, FAST)
    deployed = time.monotonic()
    outage.end(Outage.edit_label, outlasts_deploy=False)
    assert not any(outage.pager.since(deployed)), "the resolutions are withheld"
    disrupt(outage.site)
    outage.assert_next_failure_pages()
