"""Measures the delay of pages. A real Prometheus feeds the program, and the receiver uses HTTPS."""

import json
import re
import resource
import ssl
import sys
import time
from collections import Counter
from collections.abc import Callable
from contextlib import redirect_stdout
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path

from scenarios.delivery.tls.site import max_open_files, trust_own_certificate
from scenarios.support import Machine, Receiver, Request, Response, eventually, free_port

# The pages come last, so Prometheus sends them behind all other alerts.
RULES = """
groups:
  - name: all
    interval: 5s
    rules:
      - {alert: Crowd, expr: crowd * time(), annotations: {description: 'The value is {{ $value }}.'}}
      - {alert: Storm, expr: storm}
      - {alert: Page, expr: page}
      - {alert: Unrelated, expr: unrelated}
"""
CONFIGURATION = """
route:
  receiver: pager
  group_by: [alertname, number]
  group_wait: 0s
  routes:
    - {matchers: [alertname=Crowd], receiver: nobody, group_by: [alertname]}
    - {matchers: [alertname=Unrelated], receiver: other}
receivers:
  - {name: nobody}
  - {name: pager, webhook_configs: [{url: 'https://%s/', send_resolved: false}]}
  - {name: other, webhook_configs: [{url: 'https://%s/', send_resolved: false}]}
"""
# The time that a node waits for the one before it, and a little more, in seconds.
PEER_WAIT = 18
# What the manual and the examples allow a server.
OPEN_FILES = 65_536


class Outside(Receiver):
    """The target of Prometheus, and a receiver."""

    def __init__(self, machine: Machine) -> None:
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(machine.certificate, machine.key)
        tls.set_ecdh_curve("X25519")
        super().__init__(tls=tls, keep_alive=True, record=False)
        self.address = f"127.0.0.1:{self.server_port}"
        self.series: dict[str, int] = {}
        self.response_time = 0.0
        self.is_down = self.was_called = False
        # The name and the number of each alert, and its age in seconds.
        self.messages: list[tuple[str, str, float]] = []

    def respond(self, request: Request) -> Response:
        if request.method == "GET":
            series = dict(self.series)
            lines = (f'{name}{{number="{n}"}} 1\n' for name, count in series.items() for n in range(count))
            return Response(200, "".join(lines).encode(), {"Content-Type": "text/plain; version=0.0.4"})
        alert = request.json["alerts"][0]
        self.was_called = True
        if self.is_down:
            return Response(503, headers={"Retry-After": "3600"})
        delay = time.time() - datetime.fromisoformat(alert["startsAt"]).timestamp()
        self.messages.append((alert["labels"]["alertname"], alert["labels"]["number"], delay))
        self.closing.wait(self.response_time)
        return Response(headers={"Content-Type": "text/plain"})

    def pages(self) -> dict[str, float]:
        return {number: delay for name, number, delay in self.messages[::-1] if name == "Page"}

    def page(self, count: int, **others: int) -> None:
        """Lets so many pages fire in all, and waits for them."""
        self.series = self.series | others | {"page": count}
        eventually("the pages arrive", lambda: len(self.pages()) == count)


@dataclass
class Result:
    delay: float
    duplicates: int
    dropped: int
    mebibytes: int
    names_slow_disk: bool
    # That of the page to the other receiver, or 0 in a case without one.
    unrelated_delay: float

    def __str__(self) -> str:
        unrelated = f" (unrelated {self.unrelated_delay:.1f} s)" if self.unrelated_delay else ""
        counts = f"{self.duplicates} twice, {self.dropped} dropped, {self.mebibytes} MiB"
        return f"{self.delay:4.1f} s{unrelated}, {counts}"


@dataclass
class Case:
    play: Callable[[Outside], None]
    nodes: int = 1
    # The time of a synchronization on the first node, in seconds.
    disk: float = 0
    open_files: int = OPEN_FILES
    # Whether requests that hang must be given up, and so reach the receiver again.
    repeats_storm: bool = False


def start_nodes(machine: Machine, program: str, case: Case, outside: Outside, other: Outside) -> list[str]:
    """Returns their addresses once they have settled."""
    configuration = machine.write("alertmanager.yml", CONFIGURATION % (outside.address, other.address))
    machine.run(
        "clang", "-shared", "-fPIC", "-o", "slow.so", Path(__file__).resolve().with_name("slow_sync.c")
    )
    trust_own_certificate(machine)
    open_files = min(case.open_files, resource.getrlimit(resource.RLIMIT_NOFILE)[1])
    ports = [(free_port(), free_port()) for _ in range(case.nodes)]
    for number, (web, gossip) in enumerate(ports):
        machine.start(
            *(f"node-{number}", web, "prlimit", f"--nofile={open_files}"),
            *("env", "LD_PRELOAD=./slow.so", f"SLOW_SYNC=disk-{number}", program),
            *(f"--config.file={configuration}", f"--storage.path=data-{number}"),
            *(f"--web.listen-address=127.0.0.1:{web}", f"--cluster.listen-address=127.0.0.1:{gossip}"),
            *(f"--cluster.peer-name=node-{number}", f"--cluster.peer=127.0.0.1:{ports[0][1]}"),
            "--cluster.settle-timeout=3s",
        )
    addresses, client = [f"127.0.0.1:{web}" for web, _ in ports], machine.client()

    def is_ready(address: str) -> bool:
        cluster = client.get(f"http://{address}/api/v2/status").json()["cluster"]
        return cluster["status"] == "ready" and len(cluster["peers"]) == case.nodes

    eventually("the cluster is ready", lambda: all(map(is_ready, addresses)))
    return addresses


def start_prometheus(machine: Machine, nodes: list[str], outside: Outside) -> str:
    """Returns its URL. Its batches are those of version 2, which make the most posts."""
    settings = {
        "global": {"scrape_interval": "2s"},
        "rule_files": [str(machine.write("rules.yml", RULES))],
        "scrape_configs": [
            {"job_name": "outside", "scheme": "https", "static_configs": [{"targets": [outside.address]}]}
        ],
        "alerting": {"alertmanagers": [{"static_configs": [{"targets": nodes}]}]},
    }
    port, file = free_port(), machine.write("prometheus.yml", json.dumps(settings))
    machine.start(
        *("prometheus", port, "prometheus", f"--config.file={file}", "--storage.tsdb.path=tsdb"),
        *(f"--web.listen-address=127.0.0.1:{port}", "--rules.alert.resend-delay=9s"),
        "--alertmanager.notification-batch-size=64",
    )
    url, client = f"http://127.0.0.1:{port}", machine.client()
    eventually(
        "Prometheus knows the nodes", lambda: nodes[0] in client.get(url + "/api/v1/alertmanagers").text
    )
    return url


def measure(case: Case, program: str) -> Result:
    # The logs go to stderr, so that pytest shows only the results of a test that passes.
    with (
        redirect_stdout(sys.stderr),
        max_open_files(),
        Machine() as machine,
        Outside(machine) as outside,
        Outside(machine) as other,
    ):
        nodes = start_nodes(machine, program, case, outside, other)
        prometheus = start_prometheus(machine, nodes, outside)
        machine.write("disk-0", str(case.disk))
        case.play(outside)
        unrelated = outside.series.get("unrelated", 0)
        eventually("the unrelated page arrives", lambda: len(other.messages) >= unrelated)
        time.sleep(PEER_WAIT * (case.nodes - 1))
        metrics = machine.client().get(prometheus + "/metrics").text
        lost = re.findall(r"^prometheus_notifications_(?:dropped|errors)_total\S* (\S+)", metrics, re.M)
        assert lost, "Prometheus does not say what it has dropped"
        counts = Counter(
            one[:2] for one in list(outside.messages) if one[0] == "Page" or not case.repeats_storm
        )
        status = Path(f"/proc/{machine.processes['node-0'].pid}/status").read_text()
        return Result(
            delay=max(outside.pages().values()),
            duplicates=counts.total() - len(counts),
            dropped=int(sum(map(float, lost))),
            mebibytes=int(re.findall(r"VmHWM:\s*(\d+)", status)[0]) // 1024,
            names_slow_disk="the disk is slow"
            in machine.client().get(f"http://{nodes[0]}/api/v2/status").text,
            unrelated_delay=other.messages[0][2] if unrelated else 0,
        )
