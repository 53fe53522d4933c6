"""Counts the emails and failed attempts of a storm at a slow relay, with default timers."""

import json
import re
import resource
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

import pytest

from scenarios.support import Server, eventually, free_port
from scenarios.support.mocks.mail_relay import MailRelay, failed_attempts

pytestmark = [pytest.mark.part("slow"), pytest.mark.prints_results]


@dataclass(frozen=True)
class Storm:
    groups: int
    receivers: int
    # The relay needs `seconds` for `step`, and does that for `workers` sessions at a time.
    step: str
    seconds: int
    workers: int = 10_000
    # Further connections stay in the relay's accept queue, or are ignored while that is full.
    max_sessions: int | None = None


STORMS = {
    "late-300": Storm(300, 1, "greeting", 8),
    "late-1000": Storm(1000, 1, "greeting", 8),
    "busy-accept-500": Storm(500, 10, "confirmation", 2, max_sessions=10),
    "busy-greeting-500": Storm(500, 10, "greeting", 2, workers=10),
    "busy-confirmation-500": Storm(500, 10, "confirmation", 2, workers=10),
    "busy-confirmation-2000": Storm(2000, 10, "confirmation", 2, workers=10),
}
# The default of `--cluster.peer-timeout`, in seconds.
PEER_TIMEOUT = 15


@pytest.fixture
def max_open_files(exit_stack):
    """Raises this process's limit, because the relay holds the connections of all nodes."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    exit_stack.callback(resource.setrlimit, resource.RLIMIT_NOFILE, (soft, hard))
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    return hard


def start_relay(storm, exit_stack):
    workers, closing = threading.Semaphore(storm.workers), threading.Event()

    def before(step):
        if step == storm.step:
            with workers:
                closing.wait(storm.seconds)

    relay = exit_stack.enter_context(MailRelay(before, max_sessions=storm.max_sessions))
    exit_stack.callback(closing.set)
    return relay


def configuration(storm, relay):
    entry = {"smarthost": relay.address, "from": "alerts@example.org", "require_tls": False}
    entry |= {"to": "{{ .GroupLabels.alertname }}@example.org", "html": "down"}
    teams = [f"team{i}" for i in range(storm.receivers)]
    route = {"group_by": ["..."], "group_wait": "5s", "receiver": teams[0]}
    route["routes"] = [{"receiver": team, "matchers": [f"team={team}"]} for team in teams]
    receivers = [{"name": team, "email_configs": [entry]} for team in teams]
    return json.dumps({"route": route, "receivers": receivers})


def start_nodes(program, text, count, open_files, exit_stack):
    addresses = [f"127.0.0.1:{free_port()}" for _ in range(count)] if count > 1 else [""]
    nodes = []
    for i, address in enumerate(addresses):
        flags = [f"--cluster.listen-address={address}", *(f"--cluster.peer={peer}" for peer in addresses[:i])]
        node = Server(program, text, flags, port=free_port())
        node.launcher = ("prlimit", f"--nofile={open_files}")
        exit_stack.callback(node.stop)
        nodes.append(node.start())

    def is_settled(node):
        cluster = json.loads(node.request("GET", "/api/v2/status")[2])["cluster"]
        return cluster["status"] == "ready" and len(cluster["peers"]) == count

    eventually("a settled cluster", lambda: count == 1 or all(map(is_settled, nodes)), interval=1)
    return nodes


def play(program, storm, node_count, open_files, exit_stack):
    """Returns the number of duplicates, that of failed attempts, and the errors in the logs."""
    relay = start_relay(storm, exit_stack)
    nodes = start_nodes(program, configuration(storm, relay), node_count, open_files, exit_stack)
    labels = [{"alertname": f"host{i}", "team": f"team{i % storm.receivers}"} for i in range(storm.groups)]
    alerts = json.dumps([{"labels": one, "endsAt": "2100-01-01T00:00:00Z"} for one in labels])
    began = time.monotonic()
    with ThreadPoolExecutor() as pool:
        assert set(pool.map(lambda node: node.json("POST", "/api/v2/alerts", alerts, 300)[0], nodes)) == {200}
    eventually("an email for each group", lambda: len(set(relay.emails)) == storm.groups, 2000, interval=1)
    seconds = time.monotonic() - began
    # The last node sends its repeats after a peer timeout for each node before it.
    quiet = PEER_TIMEOUT * (node_count - 1) + 5
    eventually("the end of the storm", lambda: relay.idle_seconds() > quiet, 2000, interval=1)
    failed = sum(map(failed_attempts, nodes))
    print(
        f"{len(relay.emails)} emails for {storm.groups} groups, {failed} failed attempts, "
        f"the last group after {seconds:.0f} s, {open_files} open files"
    )
    errors = {error for node in nodes for error in re.findall(r'Notify.* err="(.*)"', node.log_text())}
    return len(relay.emails) - storm.groups, failed, errors


@pytest.mark.weekly
@pytest.mark.exclusive
def test_a_cluster_sends_each_email_of_a_storm_once(amserver, max_open_files, exit_stack):
    assert play(amserver, STORMS["late-300"], 3, max_open_files, exit_stack) == (0, 0, set())


@pytest.mark.on_request
@pytest.mark.timeout(3000)
@pytest.mark.parametrize("program", ["amserver", "alertmanager"])
@pytest.mark.parametrize("open_files", [None, 1024], ids=["max_files", "1024_files"])
@pytest.mark.parametrize("nodes", [1, 3], ids=["1_node", "3_nodes"])
@pytest.mark.parametrize("name", STORMS)
def test_a_storm(name, nodes, open_files, program, request, max_open_files, exit_stack):
    """In a cluster, both programs repeat the emails that take longer than the peer timeout."""
    storm, path = STORMS[name], request.getfixturevalue(program)
    duplicates, failed, errors = play(path, storm, nodes, open_files or max_open_files, exit_stack)
    if program != "amserver" or nodes > 1:
        return
    assert not [error for error in errors if "force_implicit_tls" in error]
    if storm.groups > 1000:
        # The sessions that are open after five minutes are repeated. 256 connections would repeat about 160.
        assert duplicates <= 150
    else:
        assert (duplicates, failed) == (0, 0)
