"""Crosses kinds of key, chains and TLS versions with webhooks, mail, the web server and the cluster.

Both programs must accept and reject the same. Each key meets each version, and with --all also each chain.
"""

import http.client
import itertools
import json
import re
import socketserver
import ssl
import threading
from contextlib import ExitStack, closing, suppress
from dataclasses import dataclass

import pytest

from scenarios.delivery.tls.certificates import BROKEN_CHAINS, CHAINS, KEYS, NO_SIGNING, issue
from scenarios.support import TIMEOUT, Machine, Receiver, eventually, free_port

pytestmark = [
    pytest.mark.part("certificates"),
    pytest.mark.filterwarnings("ignore:ssl.TLSVersion.TLSv1 is deprecated"),
]

VERSIONS = {"TLS10": ssl.TLSVersion.TLSv1, "TLS12": ssl.TLSVersion.TLSv1_2, "TLS13": ssl.TLSVersion.TLSv1_3}
USES = ("webhook", "mail", "web", "cluster")


@dataclass(frozen=True)
class Row:
    key: str
    chain: str
    version: str

    def __str__(self):
        return re.sub(",? ", "_", f"{self.key}-{self.chain}-{self.version}")

    def expected(self):
        """The uses that work."""
        if self.chain in BROKEN_CHAINS:
            # The name of a client is not checked.
            return {"web"} if self.chain == "other name" else set()
        return set(USES)


def pytest_generate_tests(metafunc):
    # Ed25519 needs TLS 1.2.
    pairs = [pair for pair in itertools.product(KEYS, VERSIONS) if pair != ("Ed25519", "TLS10")]
    chains = itertools.cycle(CHAINS)
    usual = [Row(key, next(chains), version) for key, version in pairs]
    usual += [Row("P-256", chain, "TLS13") for chain in BROKEN_CHAINS]
    every = [Row(key, chain, version) for key, version in pairs for chain in CHAINS + BROKEN_CHAINS]
    rows = [
        pytest.param(row, id=str(row), marks=pytest.mark.ci if row in usual else pytest.mark.weekly)
        for row in (every if metafunc.config.getoption("all") else usual)
    ]
    metafunc.parametrize("row", rows)


def peer_context(row, files, is_server):
    """The other end checks only sound certificates, so that each rejection is the program's."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER if is_server else ssl.PROTOCOL_TLS_CLIENT)
    context.set_ciphers("DEFAULT:@SECLEVEL=0")
    context.minimum_version = context.maximum_version = VERSIONS[row.version]
    context.load_cert_chain(files.certificate, files.key)
    context.load_verify_locations(files.current_authority)
    context.verify_flags = ssl.VERIFY_X509_PARTIAL_CHAIN
    context.check_hostname = False
    is_sound = row.chain in CHAINS and row.key != NO_SIGNING
    context.verify_mode = ssl.CERT_REQUIRED if is_sound else ssl.CERT_NONE
    return context


class MailRelay(socketserver.ThreadingTCPServer):
    """Notes whether a message begins after STARTTLS."""

    daemon_threads = True

    def __init__(self, context):
        super().__init__(("127.0.0.1", 0), Conversation)
        self.context, self.has_message = context, False
        self.address = f"127.0.0.1:{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    def server_close(self):
        self.shutdown()
        super().server_close()


class Conversation(socketserver.StreamRequestHandler):
    def handle(self):
        replies = {b"EHLO": b"250-relay\r\n250 STARTTLS", b"STAR": b"220 ready"}
        with suppress(OSError):
            self.wfile.write(b"220 relay\r\n")
            while (verb := self.rfile.readline()[:4]) not in (b"DATA", b""):
                self.wfile.write(replies.get(verb, b"250 ok") + b"\r\n")
                if verb == b"STAR":
                    self.request = self.server.context.wrap_socket(self.request, server_side=True)
                    self.setup()
            if verb and isinstance(self.request, ssl.SSLSocket):
                self.server.has_message = True


def serves(port, context):
    connection = http.client.HTTPSConnection("127.0.0.1", port, context=context, timeout=TIMEOUT)
    with closing(connection), suppress(ssl.SSLError, ConnectionError):
        connection.request("GET", "/-/healthy")
        return connection.getresponse().status == 200
    return False


def write_settings(machine, row, files, webhook, relay):
    own = {"cert_file": files.certificate, "key_file": files.key}
    own |= {"min_version": row.version, "max_version": row.version}
    client = own | {"ca_file": files.authority}
    server = own | {"client_ca_file": files.authority, "client_auth_type": "RequireAndVerifyClientCert"}
    mail = {"to": "team@localhost", "from": "am@localhost", "smarthost": relay.address, "html": ""}
    receiver = {
        "name": "all",
        "webhook_configs": [{"url": webhook.url + "/", "http_config": {"tls_config": client}}],
        "email_configs": [mail | {"tls_config": client}],
    }
    route = {"receiver": "all", "group_wait": "0s"}
    machine.write("alertmanager.yml", json.dumps({"route": route, "receivers": [receiver]}))
    machine.write("web.yml", json.dumps({"tls_server_config": server}))
    machine.write("cluster.yml", json.dumps({"tls_server_config": server, "tls_client_config": client}))


def working_uses(machine, program, row):
    """One node serves HTTPS. A second one joins it and notifies."""
    files = issue(machine.folder, row.key, row.chain)
    with ExitStack() as stack:
        stack.callback(machine.print_logs)
        context = peer_context(row, files, is_server=True)
        webhook, relay = stack.enter_context(Receiver(tls=context)), stack.enter_context(MailRelay(context))
        write_settings(machine, row, files, webhook, relay)
        web, api, first, second = (free_port() for _ in range(4))
        for name, port, gossip, flag in (
            ("first", web, first, "--web.config.file=web.yml"),
            ("second", api, second, f"--cluster.peer=127.0.0.1:{first}"),
        ):
            machine.write(f"{name}.log", "")
            machine.start(
                *(name, port, program, flag, "--config.file=alertmanager.yml", f"--storage.path=data-{port}"),
                *(f"--web.listen-address=127.0.0.1:{port}", f"--cluster.listen-address=127.0.0.1:{gossip}"),
                *("--cluster.tls-config=cluster.yml", "--cluster.settle-timeout=1ms"),
                "--cluster.peer-timeout=1ms",
            )
            stack.callback(machine.kill, name)
        client, url = machine.client(), f"http://127.0.0.1:{api}"
        eventually("a post", lambda: client.post(url + "/api/v2/alerts", json=[{"labels": {"a": "b"}}]).ok)

        def outcome():
            metrics = client.get(url + "/metrics").text
            failed = re.findall(r'requests_failed_total\{integration="(\w+)"\} [1-9]', metrics)
            found = {
                "webhook": (bool(webhook.matching("POST")), "webhook" in failed),
                "mail": (relay.has_message, "email" in failed),
                "cluster": ("cluster_members 2" in metrics, "failed to join" in machine.log("second")),
            }
            is_decided = all(any(ends) for ends in found.values())
            return {use: works for use, (works, _) in found.items()} if is_decided else None

        found = eventually(f"the outcome of {row}", outcome)
        found["web"] = serves(web, peer_context(row, files, is_server=False))
        if row.key == NO_SIGNING and row.chain in CHAINS:
            for use, start in (("mail", "STARTTLS"), ("cluster", "failed to join")):
                advice = re.compile(start + ".*reissue it with keyUsage")
                if not found[use]:
                    eventually(f"advice for {use}", lambda a=advice: a.search(machine.log("second")))
        return {use for use in USES if found[use]}


@pytest.fixture(scope="module")
def machine():
    with Machine() as shared:
        yield shared


def test_amserver_accepts_only_sound_certificates(machine, amserver, row):
    # The one difference, which compatibility.md lists.
    expected = row.expected() & {"webhook"} if row.key == NO_SIGNING else row.expected()
    assert working_uses(machine, amserver, row) == expected


@pytest.mark.usefixtures("exact_comparison")
def test_alertmanager_accepts_the_same(machine, alertmanager, row):
    assert working_uses(machine, alertmanager, row) == row.expected()
