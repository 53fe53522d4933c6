"""A webhook behind nginx, over TLS with HTTP/1.1 and HTTP/2, and a server that notifies it."""

import json
import re
import resource
import threading
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from scenarios.support.machine import Machine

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


class Handler(BaseHTTPRequestHandler):
    server: "Webhook"
    protocol_version = "HTTP/1.1"

    def do_POST(self) -> None:
        labels = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["commonLabels"]
        protocol, connection, client = self.headers["Seen"].split(",")
        self.server.messages.append(
            Message(labels["to"], int(labels["number"]), protocol.removesuffix(".0"), int(connection), client)
        )
        self.server.may_respond.wait()
        self.server.closing.wait(self.server.answer_time)
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok")

    def handle(self) -> None:
        with suppress(ConnectionError):
            super().handle()


class Webhook(ThreadingHTTPServer):
    request_queue_size = 4096

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.messages: list[Message] = []
        self.answer_time = 0.0
        self.closing, self.may_respond = threading.Event(), threading.Event()
        self.may_respond.set()
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def server_close(self) -> None:
        self.closing.set()
        self.may_respond.set()
        self.shutdown()
        super().server_close()


class Site(Machine):
    """The receiver's authority is `certificate`. The system trusts `bundle`, which has the usual ones too."""

    def __init__(self) -> None:
        super().__init__()
        _, most_files = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
        self.bundle = self.write("bundle.pem", SYSTEM_BUNDLE.read_text() + self.certificate.read_text())
        # A machine's settings may prefer a slow curve, which Go would not use.
        self.environment |= {"SSL_CERT_FILE": str(self.bundle), "OPENSSL_CONF": "/dev/null"}
        self.issue("receiver", "-CA", self.certificate, "-CAkey", self.key)
        self.webhook = self.enter_context(Webhook())
        self.receiver_ports = {protocol: self.port() for protocol in PROTOCOLS}
        # On these, nginx soon closes idle connections.
        self.closing_ports = {protocol: self.port() for protocol in PROTOCOLS}
        ports = [*self.receiver_ports.values(), *self.closing_ports.values()]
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

    def serve(self, command: list[str], webhooks: Mapping[str, object]) -> None:
        """Starts a new server in place of the last one, with a receiver for each webhook."""
        if "server" in self.processes:
            self.kill("server")
        self.write("server.log", "")
        self.webhook.messages.clear()
        routes = [{"matchers": [f'to="{name}"'], "receiver": name} for name in webhooks]
        receivers = [{"name": name, "webhook_configs": [webhook]} for name, webhook in webhooks.items()]
        route = {"receiver": "nobody", "group_by": ["number"], "group_wait": "0s", "routes": routes}
        settings = {"route": route, "receivers": [{"name": "nobody"}, *receivers]}
        port, file = self.port(), self.write("alertmanager.yml", json.dumps(settings))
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
        metrics = self.client().get(f"http://{self.address}/metrics").text

        def total(name: str) -> int:
            pattern = rf'^alertmanager_notification_{name}{{integration="webhook".*}} (\d+)$'
            return sum(map(int, re.findall(pattern, metrics, re.M)))

        failed = total("requests_failed_total")
        return Attempts(total("latency_seconds_count") - failed, failed)

    def memory(self) -> int:
        """The server's anonymous memory in bytes."""
        status = Path(f"/proc/{self.processes['server'].pid}/status").read_text()
        return 1024 * int(re.findall(r"RssAnon:\s*(\d+)", status)[0])
