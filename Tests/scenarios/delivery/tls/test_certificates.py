"""Crosses kinds of key, chains and TLS versions with webhooks, mail, the web server and the cluster.

    certificates.py SERVER ALERTMANAGER [--all]

Both programs must accept and refuse the same. Each key meets each version, and with --all also each chain.
"""

import argparse
import http.client
import itertools
import json
import re
import socketserver
import ssl
import sys
import threading
import warnings
from contextlib import ExitStack, closing, suppress
from dataclasses import dataclass
from pathlib import Path

from scenarios.delivery.tls.certificates import BROKEN_CHAINS, CHAINS, KEYS, NO_SIGNING, Files, issue
from scenarios.support.machine import PATIENCE, Machine, eventually

VERSIONS = {"TLS10": ssl.TLSVersion.TLSv1, "TLS12": ssl.TLSVersion.TLSv1_2, "TLS13": ssl.TLSVersion.TLSv1_3}
USES = ("webhook", "mail", "web", "cluster")


@dataclass(frozen=True)
class Row:
    key: str
    chain: str
    version: str

    def expected(self, is_ours: bool) -> set[str]:
        """The uses that work."""
        if self.chain in BROKEN_CHAINS:
            # The name of a client is not checked.
            uses = {"web"} if self.chain == "other name" else set()
        else:
            uses = set(USES)
        # The one difference, which compatibility.md lists.
        return uses & {"webhook"} if is_ours and self.key == NO_SIGNING else uses


def rows(is_all: bool) -> list[Row]:
    # Ed25519 needs TLS 1.2.
    pairs = [pair for pair in itertools.product(KEYS, VERSIONS) if pair != ("Ed25519", "TLS10")]
    if is_all:
        return [Row(key, chain, version) for key, version in pairs for chain in CHAINS + BROKEN_CHAINS]
    chains = itertools.cycle(CHAINS)
    sound = [Row(key, next(chains), version) for key, version in pairs]
    return sound + [Row("P-256", chain, "TLS13") for chain in BROKEN_CHAINS]


def peer_context(row: Row, files: Files, is_server: bool) -> ssl.SSLContext:
    """The other end checks only sound certificates, so that each refusal is the program's."""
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


class Service(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self, handler: type["Conversation"], context: ssl.SSLContext) -> None:
        super().__init__(("127.0.0.1", 0), handler)
        self.context, self.has_message = context, False
        self.address = f"127.0.0.1:{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    def server_close(self) -> None:
        self.shutdown()
        super().server_close()


class Conversation(socketserver.StreamRequestHandler):
    server: Service

    def encrypt(self) -> None:
        self.request = self.server.context.wrap_socket(self.request, server_side=True)
        self.setup()


class Webhook(Conversation):
    def handle(self) -> None:
        with suppress(OSError):
            self.encrypt()
            if self.rfile.readline().startswith(b"POST"):
                self.server.has_message = True


class Relay(Conversation):
    def handle(self) -> None:
        answers = {b"EHLO": b"250-relay\r\n250 STARTTLS", b"STAR": b"220 ready"}
        with suppress(OSError):
            self.wfile.write(b"220 relay\r\n")
            while (verb := self.rfile.readline()[:4]) not in (b"DATA", b""):
                self.wfile.write(answers.get(verb, b"250 ok") + b"\r\n")
                if verb == b"STAR":
                    self.encrypt()
            if verb and isinstance(self.request, ssl.SSLSocket):
                self.server.has_message = True


def serves(port: int, context: ssl.SSLContext) -> bool:
    connection = http.client.HTTPSConnection("127.0.0.1", port, context=context, timeout=PATIENCE)
    with closing(connection), suppress(ssl.SSLError, ConnectionError):
        connection.request("GET", "/-/healthy")
        return connection.getresponse().status == 200
    return False


def write_settings(machine: Machine, row: Row, files: Files, webhook: Service, relay: Service) -> None:
    own = {"cert_file": files.certificate, "key_file": files.key}
    own |= {"min_version": row.version, "max_version": row.version}
    client = own | {"ca_file": files.authority}
    server = own | {"client_ca_file": files.authority, "client_auth_type": "RequireAndVerifyClientCert"}
    mail = {"to": "team@localhost", "from": "am@localhost", "smarthost": relay.address, "html": ""}
    receiver = {
        "name": "all",
        "webhook_configs": [{"url": f"https://{webhook.address}/", "http_config": {"tls_config": client}}],
        "email_configs": [mail | {"tls_config": client}],
    }
    route = {"receiver": "all", "group_wait": "0s"}
    machine.write("alertmanager.yml", json.dumps({"route": route, "receivers": [receiver]}))
    machine.write("web.yml", json.dumps({"tls_server_config": server}))
    machine.write("cluster.yml", json.dumps({"tls_server_config": server, "tls_client_config": client}))


def working_uses(machine: Machine, program: str, row: Row, files: Files) -> set[str]:
    """One node serves HTTPS. A second one joins it and notifies."""
    with ExitStack() as stack:
        context = peer_context(row, files, is_server=True)
        webhook, relay = (stack.enter_context(Service(kind, context)) for kind in (Webhook, Relay))
        write_settings(machine, row, files, webhook, relay)
        web, api, first, second = (machine.port() for _ in range(4))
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

        def outcome() -> dict[str, bool] | None:
            metrics = client.get(url + "/metrics").text
            failed = re.findall(r'requests_failed_total\{integration="(\w+)"\} [1-9]', metrics)
            found = {
                "webhook": (webhook.has_message, "webhook" in failed),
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


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", nargs=2, help='"-" leaves Alertmanager out')
    parser.add_argument("--all", action="store_true")
    options = parser.parse_args()
    warnings.filterwarnings("ignore", "ssl.TLSVersion.TLSv1 is deprecated")
    faults = 0
    with Machine() as machine:
        # A row takes eight ports, which are free again after it.
        machine.ports = itertools.cycle(machine.ports)
        for row in rows(options.all):
            files = issue(machine.folder, row.key, row.chain)
            for program, name in zip(options.programs, ("AMServer", "Alertmanager"), strict=True):
                if program == "-":
                    continue
                found = working_uses(machine, str(Path(program).resolve()), row, files)
                is_right = found == row.expected(is_ours=name == "AMServer")
                cells = " ".join(use if use in found else "-" * len(use) for use in USES)
                print(
                    f"{row.key:17}{row.chain:22}{row.version} {name:13}{cells}", "" if is_right else "WRONG"
                )
                if not is_right:
                    faults += 1
                    print(*re.findall(".*err.*", machine.log("first") + machine.log("second")), sep="\n")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
