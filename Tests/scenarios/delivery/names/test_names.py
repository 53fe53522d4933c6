"""One table of names and faults, for each protocol and each libcurl. All cases run at once in one server."""

import json
import re
import socket
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from mesh_network import Skip
from Release.network_mocks import MailServer
from scenarios.delivery.names import network as net
from scenarios.delivery.names.endpoints import SESSIONS, Endpoint, server_context
from scenarios.delivery.tls.libcurls import LIBCURLS, install_libcurl
from scenarios.support import Machine, Receiver, Response, eventually, tools

pytestmark = [pytest.mark.part("names"), pytest.mark.root]

# In seconds.
LIMIT = 30
WORKING = {net.WORKS, net.WORKS_FIRST6, net.WORKS_LAST6}


@dataclass
class Row:
    # In the system's order.
    addresses: list
    domain: str = "ok.test"
    timeouts: tuple = ("0s", "10s")
    protocols: tuple = tuple(SESSIONS)
    # A part of the logged error, if nothing can arrive.
    error: str = ""


TABLE = {
    "first-works": Row([net.WORKS, net.WRONG]),
    "two-refuse": Row([net.REFUSES, net.REFUSES_TOO, net.WORKS]),
    "host-off": Row([net.OFF, net.WORKS]),
    "two-silent": Row([net.SILENT, net.SILENT_TOO, net.WORKS], timeouts=("0s", "10s", "5s")),
    "middle-works": Row([net.SILENT, net.WORKS, net.SILENT_TOO]),
    "handshake-stalls": Row([net.STALLS, net.WORKS], timeouts=("10s", "20s"), protocols=("http",)),
    "ipv4-preferred": Row([net.WORKS, net.WRONG_LAST6]),
    "ipv6-preferred": Row([net.WORKS_FIRST6, net.WRONG]),
    "second-ipv4-preferred": Row([net.REFUSES, net.WORKS, net.WRONG_LAST6]),
    # The limit is too short to dial these one after the other.
    "ipv4-silent": Row([*net.SEVEN_SILENT, net.WORKS_LAST6], timeouts=("0s",)),
    "ipv6-silent": Row([*net.SEVEN_SILENT_FIRST6, net.WORKS], timeouts=("0s",)),
    "both-silent": Row([net.SILENT_FIRST6, net.SILENT, net.WORKS]),
    "no-ipv6-route": Row([net.SILENT, net.WORKS, net.UNREACHABLE_LAST6]),
    "final-dot": Row([net.WORKS], "ok.test."),
    "slow-lookup": Row([net.WORKS], "slow.test", ("0s", "5s")),
    "slow-and-silent": Row([net.SILENT, net.WORKS], "slow.test", ("10s", "5s")),
    "none-works": Row(
        [net.REFUSES, net.UNREACHABLE_LAST6], error=net.REFUSES + ":{port}: connect: connection refused"
    ),
    "unknown": Row([], error="lookup {host}: no such host"),
    "dns-error": Row([], "broken.test", error="lookup {host}: server misbehaving"),
    "dns-silent": Row([], "dead.test.", ("0s",), error="lookup {host}: i/o timeout"),
}


@dataclass
class Case:
    """Has a name and a port of its own, so that it learns nothing from another case."""

    row: Row
    protocol: str
    timeout: str
    name: str
    port: int
    endpoints: list = field(default_factory=list)
    log: str = ""
    seconds: float | None = None

    @property
    def host(self):
        return f"{self.name}.{self.row.domain}"

    @property
    def arrivals(self):
        return [endpoint.address for endpoint in self.endpoints for _ in endpoint.messages]

    @property
    def has_changed_family(self):
        """Whether the message arrived once, but at the wrong address of the other IP family."""
        is_ipv6 = {":" in address for address in self.row.addresses if address in WORKING}
        return len(self.arrivals) == 1 and (":" in self.arrivals[0]) not in is_ipv6

    @property
    def is_done(self):
        error = self.row.error.format(host=self.host, port=self.port)
        return error in self.log if error else bool(self.arrivals)

    def integrations(self, slack):
        place, entry = f"{self.host}:{self.port}", {"timeout": self.timeout}
        if self.protocol == "socket":
            entry = {"app_url": f"{slack.url}/api/chat.postMessage", "app_token": "xoxb-1", "channel": "#ops"}
            return {"slack_configs": [entry | {"ack_button": True, "socket_token": f"xapp-{self.port}"}]}
        if self.protocol == "email":
            entry |= {"auth_username": MailServer.USER, "auth_password": MailServer.PASSWORD}
            entry |= {"smarthost": place, "from": "alerts@ok.test", "to": "on-call@ok.test", "html": "Down"}
            return {"email_configs": [entry]}
        entry["url"] = f"https://{place}/"
        if self.protocol == "proxy":
            entry |= {"url": "https://behind.ok.test/", "http_config": {"proxy_url": f"http://{place}"}}
        return {"webhook_configs": [entry]}


def all_cases():
    cases = []
    for name, row in TABLE.items():
        for protocol in row.protocols:
            # A WebSocket has no setting for its timeout.
            for timeout in ("0s",) if protocol == "socket" else row.timeouts:
                cases.append(Case(row, protocol, timeout, f"{name}-{protocol}-{timeout}", 2000 + len(cases)))
    return cases


def start_site(machine, command, cases):
    net.enter_network(machine, {case.host.rstrip("."): case.row.addresses for case in cases})
    tls = server_context(machine)
    for case in cases:
        for address in case.row.addresses:
            if address in WORKING | {net.WRONG, net.WRONG_LAST6}:
                case.endpoints.append(Endpoint(machine, case.protocol, address, case.port, tls))
            elif address == net.STALLS:
                machine.enter_context(socket.create_server((address, case.port)))
    urls = {f"Bearer xapp-{case.port}": f"wss://{case.host}:{case.port}/" for case in cases}
    slack = machine.enter_context(
        Receiver(
            lambda request: Response.of_json({"ok": True, "url": urls.get(request.headers["Authorization"])})
        )
    )
    routes = [{"receiver": case.name, "continue": True} for case in cases]
    configuration = {
        "route": {"receiver": cases[0].name, "group_wait": "0s", "routes": routes},
        "receivers": [{"name": case.name, **case.integrations(slack)} for case in cases],
    }
    machine.write("alertmanager.yml", json.dumps(configuration))
    flags = ["--cluster.listen-address=", f"--web.ack-key-file={machine.write('ack.key', 'k' * 32)}"]
    machine.start("server", 9093, *net.WITH_RESOLVER, *command, *flags)


def play(amserver, libraries):
    cases = all_cases()
    with Machine() as machine:
        start_site(machine, ["env", f"LD_LIBRARY_PATH={libraries}", amserver], cases)
        client, alerts = machine.client(), [{"labels": {"alertname": "Down"}}]
        eventually(
            "the alert is accepted",
            lambda: client.post("http://127.0.0.1:9093/api/v2/alerts", json=alerts).ok,
        )
        start = time.monotonic()

        def all_are_done():
            errors = [line for line in machine.log("server").splitlines() if " err=" in line]
            for case in (case for case in cases if case.seconds is None):
                own = re.compile(rf"[= \"/]{case.name}\b|:{case.port}\b")
                case.log = "\n".join(filter(own.search, errors))
                if case.is_done:
                    case.seconds = time.monotonic() - start
            return all(case.seconds is not None for case in cases)

        # The tests report the cases that are missing.
        with suppress(AssertionError):
            eventually("all cases end", all_are_done, LIMIT, interval=0.25)
        assert f"{libraries}/libcurl" in Path(f"/proc/{machine.processes['server'].pid}/maps").read_text()
    return cases


def play_in_own_thread(amserver, libraries):
    """Only that thread enters the namespace, so later tests keep their network."""
    with ThreadPoolExecutor(1) as thread:
        try:
            return thread.submit(play, amserver, libraries).result()
        except Skip as reason:
            pytest.skip(str(reason))


@pytest.fixture(scope="module", params=[pytest.param("system", marks=pytest.mark.ci), *LIBCURLS])
def cases(request, amserver):
    tools.debian_packages("dnsmasq-base", "iproute2")
    libraries = "" if request.param == "system" else install_libcurl(request.param) / "lib"
    cases = play_in_own_thread(amserver, libraries)
    # If a busy machine holds a dial up for 250 ms, both IP families are dialed, and either may win.
    # A wrong order would also show in the next plays.
    for _ in range(2):
        if late := [place for place, case in enumerate(cases) if case.has_changed_family]:
            again = play_in_own_thread(amserver, libraries)
            cases = [again[place] if place in late else case for place, case in enumerate(cases)]
    return cases


@pytest.mark.parametrize("name", TABLE)
def test_each_protocol_reaches_the_working_address_or_reports_the_cause(cases, name):
    row = TABLE[name]
    own = [case for case in cases if case.row is row]
    print(*(f"{case.name}: {case.seconds and round(case.seconds, 1)} s" for case in own), sep="\n")
    for case in own:
        assert case.seconds is not None, f"{case.name} has not ended: {case.log}"
        assert case.arrivals == [address for address in row.addresses if address in WORKING], case.name
        if not row.error and case.timeout == "0s":
            assert not case.log, f"{case.name} has needed a second attempt"
