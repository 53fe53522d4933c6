"""Valgrind must find no invalid read, write or free while the server uses each of its C libraries.

Unlike the address sanitizer, it also sees what libcurl and SQLite do with the pointers that they are given.
"""

import json
import re
import socket
import time
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any

import pytest

from Release.network_mocks import MailServer, serving
from scenarios.delivery.tls.site import PROTOCOLS, Site
from scenarios.delivery.tls.steps import expect_failure, notify, proxy_context, relay, webhook
from scenarios.support import TIMEOUT, eventually, free_port, stamp, tools
from scenarios.support.fixtures import built_program
from scenarios.support.privileges import without_capabilities

pytestmark = [
    pytest.mark.weekly,
    pytest.mark.part("memcheck"),
    pytest.mark.exclusive,
    pytest.mark.prints_results,
    pytest.mark.timeout(300, func_only=True),
]

VALGRIND_OPTIONS = (
    # Tracking uninitialized values makes Valgrind much slower.
    "--undef-value-errors=no",
    # Only one thread runs at a time, and by default a busy one starves the others.
    "--fair-sched=yes",
    # A use after free is found only until the block is used again.
    "--freelist-vol=100000000",
    "--num-callers=25",
)


class Pair:
    """The node `server` runs under Valgrind and notifies. The node `peer` only gossips."""

    def __init__(self, site: Site) -> None:
        self.site, self.client = site, site.client()
        self.ports = {name: free_port() for name in ("server", "peer")}
        self.gossip = {name: f"127.0.0.1:{free_port()}" for name in self.ports}
        site.address = f"127.0.0.1:{self.ports['server']}"
        # Under Valgrind, parsing the system's authorities would take a minute.
        authority = site.write("authorities/own.pem", site.certificate.read_text())
        site.environment |= {"SSL_CERT_FILE": str(authority), "SSL_CERT_DIR": str(authority.parent)}
        self.mail = MailServer(proxy_context(site, "receiver"), port=0)
        site.enter_context(serving(self.mail))
        # It sends neither a handshake nor a greeting.
        self.silent = site.enter_context(socket.create_server(("127.0.0.1", 0)))
        self.silent.settimeout(TIMEOUT)
        self.proxies = {
            protocol: site.enter_context(relay(port, is_http_proxy=True))
            for protocol, port in site.receiver_ports.items()
        }

    def configure(self, revision: str) -> None:
        """A new revision changes each integration, so a reload cancels their attempts."""
        silent_port = self.silent.getsockname()[1]
        identity = {"ca_file": "tls.crt", "cert_file": "stranger.crt", "key_file": "stranger.key"}
        webhooks = {
            "untrusted": webhook(self.site.url(), ca_file="stranger.crt"),
            "silent-webhook": webhook(f"https://127.0.0.1:{silent_port}/{revision}"),
        }
        for protocol in PROTOCOLS:
            url = self.site.url(protocol, "localhost") + revision
            webhooks |= {
                f"direct-{protocol}": webhook(url),
                f"proxied-{protocol}": webhook(url, f"http://127.0.0.1:{self.proxies[protocol]}", **identity),
                f"impatient-{protocol}": webhook(url) | {"timeout": "3s"},
            }
        receivers = [{"name": name, "webhook_configs": [one]} for name, one in webhooks.items()]
        for name, port in ("email", self.mail.server_address[1]), ("silent-email", silent_port):
            entry = {"smarthost": f"localhost:{port}", "from": "a@localhost", "to": f"{revision}@localhost"}
            entry |= {"auth_username": MailServer.USER, "auth_password": MailServer.PASSWORD}
            receivers.append({"name": name, "email_configs": [entry]})
        routes = [{"matchers": [f'to="{one["name"]}"'], "receiver": one["name"]} for one in receivers]
        route = {"receiver": "nobody", "group_by": ["number"], "group_wait": "0s", "routes": routes}
        settings = {"route": route, "receivers": [{"name": "nobody"}, *receivers]}
        self.site.write("alertmanager.yml", json.dumps(settings))

    def start(self, name: str, *command: str) -> None:
        self.site.start(
            *(name, self.ports[name], *command, f"--storage.path={name}-data"),
            f"--web.listen-address=127.0.0.1:{self.ports[name]}",
            f"--cluster.listen-address={self.gossip[name]}",
            f"--cluster.peer={self.gossip['peer']}",
            f"--cluster.peer-name={list(self.ports).index(name)}",
            # The peer must not take over, however slow Valgrind makes the server.
            *("--cluster.peer-timeout=1h", "--cluster.probe-interval=30s", "--cluster.probe-timeout=20s"),
            "--cluster.settle-timeout=1s",
        )
        eventually(f"{name} is ready", lambda: self.client.get(self.url(name, "/-/ready")).ok)

    def url(self, name: str, path: str) -> str:
        return f"http://127.0.0.1:{self.ports[name]}{path}"

    def post(self, name: str, path: str, body: Any = None) -> None:
        self.client.post(self.url(name, path), json=body).raise_for_status()

    def await_text(self, name: str, path: str, text: str) -> None:
        url = self.url(name, path)
        eventually(f"{name} has {text} in {path}", lambda: text in self.client.get(url).text, interval=0.5)


def deliver(pair: Pair, first: int, groups: int = 1) -> None:
    for protocol in PROTOCOLS:
        for way, client in ("direct", ""), ("proxied", "CN=stranger"):
            messages = notify(pair.site, f"{way}-{protocol}", groups, first)
            assert {(one.protocol, one.client) for one in messages} == {(protocol, client)}
    pair.mail.messages.clear()
    pair.site.fire("email", 1, first)
    eventually("the email arrives", lambda: pair.mail.messages)


def share(pair: Pair) -> None:
    """An alert and a silence with a regular expression go each way."""
    for source, target in ("server", "peer"), ("peer", "server"):
        pair.post(source, "/api/v2/alerts", [{"labels": {"alertname": f"from-{source}-1"}}])
        matcher = {"name": "alertname", "value": f"(from|to)-{source}-[0-9]+", "isRegex": True}
        silence = {"matchers": [matcher], "createdBy": "test", "comment": "shared"}
        times = {"startsAt": stamp(time.time()), "endsAt": stamp(time.time() + 3600)}
        pair.post(source, "/api/v2/silences", silence | times)
        pair.await_text(target, "/api/v2/alerts?active=false", f"from-{source}-1")


def hang(pair: Pair, first: int) -> None:
    """Leaves attempts waiting for their responses."""
    pair.site.webhook.may_respond.clear()
    for protocol in PROTOCOLS:
        notify(pair.site, f"direct-{protocol}", 3, first)


def cancel(pair: Pair, first: int) -> None:
    """Attempts end by a rejected certificate, by their timeout, and by a reload."""
    site = pair.site
    expect_failure(site, "untrusted", "certificate")
    hang(pair, first)
    for protocol in PROTOCOLS:
        notify(site, f"impatient-{protocol}")
        failure = partial(re.search, f"receiver=impatient-{protocol} .*timeout")
        eventually("the attempt times out", lambda failure=failure: failure(site.log("server")))
    for receiver in "silent-email", "silent-webhook":
        site.fire(receiver)
        site.enter_context(pair.silent.accept()[0])
    pair.configure("second")
    pair.post("server", "/-/reload")

    def are_sent_again() -> bool:
        numbers = [[one.number for one in site.messages(f"direct-{protocol}")] for protocol in PROTOCOLS]
        return all(sent.count(first) > 1 for sent in numbers)

    eventually("the cancelled attempts are repeated", are_sent_again)
    site.webhook.may_respond.set()


@contextmanager
def checked_server(pair: Pair, valgrind: str) -> Iterator[None]:
    site = pair.site
    site.write("valgrind.log", "")
    try:
        # The fixture `amserver` may be a script, which Valgrind would check instead.
        command = valgrind, *VALGRIND_OPTIONS, "--log-file=valgrind.log", built_program("amserver")
        pair.start("server", *command)
        yield
        site.processes["server"].terminate()
        assert site.processes["server"].wait(TIMEOUT) == 0
    finally:
        # It also explains a step that has failed.
        print(site.log("valgrind"))
    report = site.log("valgrind")
    assert re.findall(r"ERROR SUMMARY: (\d+) errors", report) == ["0"]
    # If Valgrind could not replace malloc, the server would pass unchecked.
    assert int(re.findall(r"heap usage: ([\d,]+) allocs", report)[0].replace(",", "")) > 10_000


@pytest.fixture
def valgrind() -> str:
    tools.debian_packages("valgrind")
    return without_capabilities("/usr/bin/valgrind")


def test_the_server_has_no_memory_error(site: Site, amserver: str, valgrind: str) -> None:
    pair = Pair(site)
    pair.configure("first")
    pair.start("peer", amserver)
    with checked_server(pair, valgrind):
        deliver(pair, first=0)
        deliver(pair, first=1, groups=5)
        share(pair)
        cancel(pair, first=100)
        deliver(pair, first=200)
        # Now only the server's own files have the state.
        site.kill("peer")
        # The shutdown cancels these.
        hang(pair, first=300)
    site.webhook.may_respond.set()
    with checked_server(pair, valgrind):
        pair.await_text("server", "/api/v2/alerts?active=false", "from-peer-1")
        pair.await_text("server", "/api/amserver/v1/history?kind=silence", "shared")
        deliver(pair, first=400)
