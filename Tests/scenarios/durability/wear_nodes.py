"""Two nodes that forget within a second, their receiver, and what is measured of them."""

import contextlib
import http.client
import json
import os
import socket
import threading
import time
from collections import Counter
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from scenarios.support.mocks.buttons import Json, eventually, in_background
from mesh_nodes import gossip_port
from server_process import Server

# How long anything may take before it counts as hanging. Unit: seconds.
PATIENCE = 120
FLAGS = [
    "--data.retention=1s",
    "--data.maintenance-interval=1s",
    "--alerts.gc-interval=1s",
    "--dispatch.maintenance-interval=1s",
    "--history.max-bytes=1048576",
    "--cluster.gossip-interval=20ms",
    "--cluster.settle-timeout=0s",
    "--cluster.reconnect-timeout=1s",
    "--web.ack-key-file=ack.key",
    "--web.external-url=http://alerts.example",
    "--log.level=error",
]


def configuration(name: str = "team", **integrations: list[Json]) -> str:
    route = {"receiver": name, "group_by": ["service"], "group_wait": "0s", "group_interval": "100ms"}
    return json.dumps({"route": route, "receivers": [{"name": name, **integrations}]})


class Receiver(ThreadingHTTPServer):
    """A webhook. The label `answers` has the statuses for a group's attempts; the last one repeats."""

    request_queue_size = 1024

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), ReceiverHandler)
        self.url = f"http://127.0.0.1:{self.server_port}/"
        self.changed = threading.Condition()
        # By the label `service`, and `firing` or `resolved`.
        self.attempts: Counter[tuple[str, str]] = Counter()
        # No request gets a response until this many more have arrived.
        self.awaited = 0
        in_background(self.serve_forever)

    def expect(self, services: list[str], status: str, attempts: int = 1) -> None:
        for service in services:
            with self.changed:
                while self.attempts[service, status] < attempts:
                    assert self.changed.wait(PATIENCE), f"no {status} notification of {service}"


class ReceiverHandler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Receiver

    def do_POST(self) -> None:
        message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        labels = message["commonLabels"]
        answers = labels.get("answers", "200").split() if message["status"] == "firing" else ["200"]
        key = labels.get("service", ""), message["status"]
        with self.server.changed:
            if self.server.awaited > 0:
                self.server.awaited -= 1
                assert self.server.changed.wait_for(lambda: self.server.awaited == 0, PATIENCE)
            status = answers[min(self.server.attempts[key], len(answers) - 1)]
            self.wfile.write(f"HTTP/1.1 {status} -\r\nContent-Length: 0\r\n\r\n".encode())
            self.server.attempts[key] += 1
            self.server.changed.notify_all()

    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):
            super().handle()

    def log_message(self, *_: object) -> None:
        pass


class Node(Server):
    def __init__(self, program: str, name: str, text: str, peer: "Node | None" = None) -> None:
        self.gossip = gossip_port()
        flags = [f"--cluster.listen-address=127.0.0.1:{self.gossip}", f"--cluster.peer-name={name}"]
        flags += [f"--cluster.peer=127.0.0.1:{peer.gossip}"] if peer else []
        super().__init__(program, text, FLAGS + flags, port=gossip_port())
        self.write("ack.key", "k" * 32)
        self.connection = http.client.HTTPConnection(self.host, self.port, timeout=PATIENCE)

    def ask(self, method: str, path: str, body: object = None) -> bytes:
        """Sends a request on a connection that stays open. The answer must be 200."""
        data = None if body is None else json.dumps(body).encode()
        self.connection.request(method, path, data, {"Content-Type": "application/json"})
        response = self.connection.getresponse()
        text = response.read()
        assert response.status == 200, f"{method} {path}: {response.status} {text[:200]!r}"
        return text

    def get(self, path: str) -> Any:
        return json.loads(self.ask("GET", path))

    def connect(self) -> socket.socket:
        return socket.create_connection((self.host, self.port), PATIENCE)

    def wait_for_members(self, count: int) -> None:
        def has_them() -> bool:
            return len(self.get("/api/v2/status")["cluster"]["peers"]) == count

        eventually(f"{count} members", has_them, PATIENCE)

    def processor_seconds(self) -> float:
        # The clock that clock_getcpuclockid(3) returns on Linux.
        return time.clock_gettime(~self.process.pid << 3 | 2)

    def levels(self) -> Counter[str]:
        process = Path("/proc", str(self.process.pid))
        status = dict(line.split(":", 1) for line in (process / "status").read_text().splitlines())
        levels = Counter({"metrics": len(self.ask("GET", "/metrics")) // 1024})
        levels["memory"] = int(status["RssAnon"].split()[0])
        levels["threads"] = int(status["Threads"])
        levels["descriptors"] = len(os.listdir(process / "fd"))
        for file in Path(self.folder, "data").iterdir():
            # A snapshot is written under another name first.
            with contextlib.suppress(FileNotFoundError):
                levels["WAL" if file.name.endswith("-wal") else "storage"] += file.stat().st_size // 1024
        return levels


@contextlib.contextmanager
def running(node: Node) -> Iterator[Node]:
    try:
        node.start()
        yield node
        assert node.process.poll() is None, "a node has ended"
    except (AssertionError, OSError, http.client.HTTPException):
        print(node.log_text()[-3000:], end="")
        raise
    finally:
        node.stop()
