"""What the procedures rely on: readiness, the formats of the data, and the list of AMServer's own flags."""

import json
import re
import sqlite3
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest

from scenarios.deployment.procedure_site import Programs, Site
from scenarios.support import eventually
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
