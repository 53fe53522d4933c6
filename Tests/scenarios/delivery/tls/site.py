"""A webhook behind nginx, over TLS with HTTP/1.1 and HTTP/2, and a server that notifies it."""

import json
import re
import resource
import threading
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from scenarios.support import Machine, Receiver, free_port
from scenarios.support.receiver import Handler

SYSTEM_BUNDLE = Path("/etc/ssl/certs/ca-certificates.crt")
PROTOCOLS = ("HTTP/1.1", "HTTP/2")
NGINX = """
upstream webhook {{ server 127.0.0.1:{backend}; keepalive 1024; }}
ssl_certificate {folder}/receiver.crt; ssl_certificate_key {folder}/receiver.key; ssl_ecdh_curve X25519;
ssl_verify_client optional_no_ca;
proxy_http_version 1.1; proxy_read_timeout 1h; proxy_set_header Connection "";
proxy_set_header Seen "$server_protocol,$connection,$ssl_client_s_dn";
server {{ listen 127.0.0.1:{0} ssl backlog=4096; location / {{ proxy_pass http://webhook; }} }}
server {{ listen 127.0.0.1:{1} ssl backlog=4096; http2 on; location / {{ proxy_pass http://webhook; }} }}
server {{ listen 127.0.0.1:{2} ssl; keepalive_timeout 200ms; location / {{ proxy_pass http://webhook; }} }}
server {{
    listen 127.0.0.1:{3} ssl; keepalive_timeout 200ms; http2 on; location / {{ proxy_pass http://webhook; }}
}}
server {{
    listen 127.0.0.1:{4} ssl backlog=4096; http2 on; keepalive_requests 20; keepalive_timeout 1h;
    location / {{ proxy_pass http://webhook; }}
}}
"""


@dataclass
class Message:
    receiver: str
    number: int
    protocol: str
    connection: int
    client: str


@dataclass
class Attempts:
    succeeded: int
    failed: int


class FastHandler(Handler):
    """Takes about 15 % less CPU time than the general one, which matters to Tests/Bench/https_load.py."""

    server: "Webhook"

    def do_POST(self) -> None:
        labels = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["commonLabels"]
        protocol, connection, client = self.headers["Seen"].split(",")
        self.server.messages.append(
            Message(labels["to"], int(labels["number"]), protocol.removesuffix(".0"), int(connection), client)
        )
        self.server.may_respond.wait()
        self.server.closing.wait(self.server.response_time)
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok")


class Webhook(Receiver):
    def __init__(self) -> None:
        super().__init__(keep_alive=True)
        self.RequestHandlerClass = FastHandler
        self.messages: list[Message] = []
        self.response_time = 0.0
        self.may_respond = threading.Event()
        self.may_respond.set()

    def server_close(self) -> None:
        self.may_respond.set()
        super().server_close()


@contextmanager
def max_open_files() -> Iterator[None]:
    """Raises the soft limit of this process, and of those that it starts, to the hard limit."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_NOFILE, (soft, hard))


def trust_own_certificate(machine: Machine) -> Path:
    """Makes the machine's programs trust its certificate and the usual authorities. Returns the bundle."""
    bundle = machine.write("bundle.pem", SYSTEM_BUNDLE.read_text() + machine.certificate.read_text())
    # A machine's settings may prefer a slow curve, which Go would not use.
    machine.environment |= {"SSL_CERT_FILE": str(bundle), "OPENSSL_CONF": "/dev/null"}
    return bundle


class Site(Machine):
    """The receiver's authority is `certificate`. The system trusts `bundle`, which has the usual ones too."""

    def __init__(self) -> None:
        super().__init__()
        self.enter_context(max_open_files())
        self.bundle = trust_own_certificate(self)
        self.issue("receiver", "-CA", self.certificate, "-CAkey", self.key)
        self.webhook = self.enter_context(Webhook())
        self.receiver_ports = {protocol: free_port() for protocol in PROTOCOLS}
        # On these, nginx soon closes idle connections.
        self.closing_ports = {protocol: free_port() for protocol in PROTOCOLS}
        # On this one, it keeps idle connections, but ends each after 20 requests. HTTP/2 gets a GOAWAY.
        self.rotating_port = free_port()
        ports = [*self.receiver_ports.values(), *self.closing_ports.values(), self.rotating_port]
        settings = NGINX.format(*ports, backend=self.webhook.server_port, folder=self.folder)
        self.start_nginx(self.receiver_ports["HTTP/2"], settings)
        self.address = ""

    def issue(self, name: str, *options: object) -> None:
        """Writes NAME.crt and NAME.key."""
        self.run(
            *("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"),
            *("-subj", f"/CN={name}", "-addext", "subjectAltName=DNS:localhost,DNS:works.test,IP:127.0.0.1"),
            *("-keyout", f"{name}.key", "-out", f"{name}.crt", *options),
        )

    def url(self, protocol: str = "HTTP/1.1", host: str = "127.0.0.1") -> str:
        return f"https://{host}:{self.receiver_ports[protocol]}/"

    def serve(self, command: list[str], webhooks: Mapping[str, object], **timers: str) -> None:
        """Starts a new server in place of the last one, with a receiver for each webhook."""
        if "server" in self.processes:
            self.kill("server")
        self.write("server.log", "")
        self.webhook.messages.clear()
        routes = [{"matchers": [f'to="{name}"'], "receiver": name} for name in webhooks]
        receivers = [{"name": name, "webhook_configs": [webhook]} for name, webhook in webhooks.items()]
        route = {"receiver": "nobody", "group_by": ["number"], "group_wait": "0s", "routes": routes}
        settings = {"route": route | timers, "receivers": [{"name": "nobody"}, *receivers]}
        port, file = free_port(), self.write("alertmanager.yml", json.dumps(settings))
        self.address = f"127.0.0.1:{port}"
        self.start(
            *("server", port, *command, f"--config.file={file}", f"--storage.path=data-{port}"),
            *(f"--web.listen-address={self.address}", "--cluster.listen-address="),
        )

    def fire(self, receiver: str, groups: int = 1, first: int = 0, annotation_bytes: int = 0) -> None:
        text = {"annotations": {"text": "a" * annotation_bytes}} if annotation_bytes else {}
        alerts = [
            {"labels": {"alertname": "DatabaseDown", "to": receiver, "number": str(number)}} | text
            for number in range(first, first + groups)
        ]
        self.client().post(f"http://{self.address}/api/v2/alerts", json=alerts).raise_for_status()

    def messages(self, receiver: str) -> list[Message]:
        return [message for message in list(self.webhook.messages) if message.receiver == receiver]

    def attempts(self) -> Attempts:
        """Counts the attempts that have ended."""
        with self.client() as client:
            metrics = client.get(f"http://{self.address}/metrics").text

        def total(name: str) -> int:
            pattern = rf'^alertmanager_notification_{name}{{integration="webhook".*}} (\d+)$'
            return sum(map(int, re.findall(pattern, metrics, re.M)))

        failed = total("requests_failed_total")
        return Attempts(total("latency_seconds_count") - failed, failed)

    def memory(self) -> int:
        """The server's anonymous memory in bytes."""
        status = Path(f"/proc/{self.processes['server'].pid}/status").read_text()
        return 1024 * int(re.findall(r"RssAnon:\s*(\d+)", status)[0])
