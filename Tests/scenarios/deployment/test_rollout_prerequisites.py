"""What the procedures rely on: readiness, the formats of the data, and the list of AMServer's own flags."""

import json
import re
import socket
import sqlite3
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest

from scenarios.deployment.procedure_site import Programs, Site
from scenarios.support import eventually, free_port
from scenarios.support.paths import CONFORMANCE

pytestmark = [pytest.mark.ci, pytest.mark.part("procedures")]

# Alertmanager 0.35 has these, but the one that runs here may be older.
NEWER_FLAGS = {"web.cors.origin", "auto-gomemlimit", "auto-gomemlimit.refresh-interval"}


@pytest.fixture(scope="module")
def site(shared_machine, amserver, amtool):
    site = Site(shared_machine, Programs(amserver, amtool), size=1, network=0)
    site.configure(on_call=True)
    site.use_name_server()
    site.peers = ["other"]
    return site


@pytest.fixture
def pod(site, amserver):
    """It has not started. The name of its peer does not exist, and its waits never time out."""
    return site.add("first", amserver, "--cluster.peers-resolve-timeout=1h", "--cluster.settle-timeout=1h")


def test_the_first_pod_is_ready_before_any_name_exists(site, pod):
    site.start(pod)
    site.stop(pod)


def test_the_data_has_formats_that_the_previous_release_reads(site, pod):
    site.start(pod)
    site.stop(pod)
    for name, newest in json.loads((CONFORMANCE / "previous_release.json").read_text())["reads"].items():
        with closing(sqlite3.connect(site.machine.folder / pod.directory / name)) as database:
            (written,) = database.execute("PRAGMA user_version").fetchone()
        assert 0 < written <= newest, f"{name}: a release must read format {written} before one writes it"


def test_a_node_that_waits_for_dns_is_healthy_and_takes_posts(site, pod):
    site.start(pod)
    site.stop(pod)
    silent = site.machine.write("dns/silent", "")
    with ThreadPoolExecutor() as pool:
        start = pool.submit(site.start, pod)
        try:
            eventually("it is healthy", lambda: site.http.get(pod.url + "/-/healthy").ok)
            assert site.http.post(pod.url + "/api/v2/alerts", json=[{"labels": {"alertname": "Early"}}]).ok
            for method in ("GET", "HEAD"):
                assert site.http.request(method, pod.url + "/-/ready").status_code == 503
        finally:
            silent.unlink()
        start.result()


def test_default_probes_of_an_empty_node_wait_for_its_peer_for_15_seconds(machine, amserver):
    machine.write("alertmanager.yml", "{route: {receiver: a}, receivers: [{name: a}]}")
    # It accepts connections, and never responds.
    peer = machine.enter_context(socket.create_server(("127.0.0.1", 0)))
    port, http = free_port(), machine.client()

    def start():
        machine.start(
            *("node", port, amserver, f"--web.listen-address=127.0.0.1:{port}", "--cluster.tcp-timeout=1h"),
            *("--cluster.listen-address=127.0.0.1:0", f"--cluster.peer=127.0.0.1:{peer.getsockname()[1]}"),
        )

    def statuses(method="GET"):
        paths = "/-/healthy", "/", "/-/ready"
        return [http.request(method, f"http://127.0.0.1:{port}{path}").status_code for path in paths]

    began = time.monotonic()
    start()
    assert statuses() == statuses("HEAD") == [503, 503, 503]
    assert http.post(f"http://127.0.0.1:{port}/api/v2/alerts", json=[{"labels": {"alertname": "Early"}}]).ok
    eventually("the wait ends", lambda: statuses() == [200, 200, 503], timeout=20, interval=0.2)
    assert time.monotonic() - began >= 15
    # With files, it does not wait.
    machine.kill("node")
    start()
    assert statuses() == [200, 200, 503]


@pytest.mark.usefixtures("exact_comparison")
def test_the_help_marks_the_flags_that_alertmanager_lacks(shared_machine, amserver, alertmanager):
    def flags(program):
        done = shared_machine.attempt(program, "--help")
        rows = re.findall(r"\n {6}--(?:\[no-\])?([\w.-]+)(.*(?:\n {8}.*)*)", done.stdout + done.stderr)
        return {name: " ".join(text.split()) for name, text in rows}

    ours = flags(amserver)
    marked = {name for name, text in ours.items() if text.endswith("(AMServer only)")}
    assert marked
    assert marked == set(ours) - set(flags(alertmanager)) - NEWER_FLAGS
