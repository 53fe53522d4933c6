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
from pathlib import Path
from typing import Any

from scenarios.support import TIMEOUT, Receiver, Request, Response, Server, eventually, free_port
from scenarios.support.mocks.buttons import Json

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


class Webhook(Receiver):
    """The label `statuses` has the responses to a group's attempts; the last one repeats."""

    def __init__(self) -> None:
        self.changed = threading.Condition()
        # By the label `service`, and `firing` or `resolved`.
        self.attempts: Counter[tuple[str, str]] = Counter()
        super().__init__(keep_alive=True, record=False)

    def respond(self, request: Request) -> Response:
        message = request.json
        labels = message["commonLabels"]
        statuses = labels.get("statuses", "200").split() if message["status"] == "firing" else ["200"]
        key = labels.get("service", ""), message["status"]
        with self.changed:
            status = statuses[min(self.attempts[key], len(statuses) - 1)]
            self.attempts[key] += 1
            self.changed.notify_all()
        return Response(int(status))

    def expect(self, services: list[str], status: str, attempts: int = 1) -> None:
        for service in services:
            with self.changed:
                while self.attempts[service, status] < attempts:
                    assert self.changed.wait(TIMEOUT), f"no {status} notification of {service}"


class Node(Server):
    def __init__(self, program: str, name: str, text: str, peer: "Node | None" = None) -> None:
        self.gossip = free_port()
        flags = [f"--cluster.listen-address=127.0.0.1:{self.gossip}", f"--cluster.peer-name={name}"]
        flags += [f"--cluster.peer=127.0.0.1:{peer.gossip}"] if peer else []
        super().__init__(program, text, FLAGS + flags, port=free_port())
        self.write("ack.key", "k" * 32)
        self.connection = http.client.HTTPConnection(self.host, self.port, timeout=TIMEOUT)

    def ask(self, method: str, path: str, body: object = None) -> bytes:
        """Sends a request on a connection that stays open. The status must be 200."""
        data = None if body is None else json.dumps(body).encode()
        self.connection.request(method, path, data, {"Content-Type": "application/json"})
        response = self.connection.getresponse()
        text = response.read()
        assert response.status == 200, f"{method} {path}: {response.status} {text[:200]!r}"
        return text

    def get(self, path: str) -> Any:
        return json.loads(self.ask("GET", path))

    def connect(self) -> socket.socket:
        return socket.create_connection((self.host, self.port), TIMEOUT)

    def wait_for_members(self, count: int) -> None:
        def has_them() -> bool:
            return len(self.get("/api/v2/status")["cluster"]["peers"]) == count

        eventually(f"{count} members", has_them)

    def cpu_seconds(self) -> float:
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
        node.connection.close()
        node.stop()
