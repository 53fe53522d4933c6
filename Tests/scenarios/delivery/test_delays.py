"""How late a bad receiver or a slow disk makes a page, beside Alertmanager.

A real Prometheus feeds each program in turn, and the receiver speaks HTTPS. The times mean little on a
machine that is busy otherwise.
"""

import argparse
import json
import re
import resource
import ssl
import sys
import threading
import time
from collections import Counter
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from scenarios.delivery.tls.site import SYSTEM_BUNDLE
from scenarios.support.machine import Machine, eventually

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
# The time that a node waits for the one before it, and a little more. Unit: seconds.
PEER_WAIT = 18
# How much later than Alertmanager's a page to another receiver may be during a storm. Unit: seconds.
UNRELATED_ALLOWANCE = 1
# What the manual and the examples allow a server.
OPEN_FILES = 65_536
MEBIBYTES = 512


class Handler(BaseHTTPRequestHandler):
    server: "Outside"
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        series = dict(self.server.series)
        lines = (f'{name}{{number="{n}"}} 1\n' for name, count in series.items() for n in range(count))
        self.answer(200, ("Content-Type", "text/plain; version=0.0.4"), "".join(lines).encode())

    def do_POST(self) -> None:
        alert = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["alerts"][0]
        self.server.was_called = True
        if self.server.is_down:
            return self.answer(503, ("Retry-After", "3600"))
        delay = time.time() - datetime.fromisoformat(alert["startsAt"]).timestamp()
        self.server.messages.append((alert["labels"]["alertname"], alert["labels"]["number"], delay))
        self.server.closing.wait(self.server.answer_time)
        self.answer(200, ("Content-Type", "text/plain"))

    def answer(self, status: int, header: tuple[str, str], body: bytes = b"") -> None:
        self.send_response(status)
        self.send_header(*header)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def handle(self) -> None:
        with suppress(ConnectionError, ssl.SSLError):
            super().handle()

    def log_message(self, *_: object) -> None:
        pass


class Outside(ThreadingHTTPServer):
    """The target of Prometheus, and a receiver."""

    request_queue_size = 4096

    def __init__(self, machine: Machine) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(machine.certificate, machine.key)
        tls.set_ecdh_curve("X25519")
        # Each handshake is left to the thread of its connection.
        self.socket = tls.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        self.address = f"127.0.0.1:{self.server_port}"
        self.series: dict[str, int] = {}
        self.answer_time = 0.0
        self.is_down = self.was_called = False
        self.closing = threading.Event()
        # The name and the number of each alert, and its age in seconds.
        self.messages: list[tuple[str, str, float]] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def server_close(self) -> None:
        self.closing.set()
        self.shutdown()
        super().server_close()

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
    # How much later than Alertmanager's a page may be. Unit: seconds.
    allowance: float = 3
    nodes: int = 1
    # The time of a synchronization on the first node. Unit: seconds.
    disk: float = 0
    open_files: int = OPEN_FILES
    # Whether requests that hang must be given up, and so reach the receiver again.
    repeats_storm: bool = False


def hung_requests(outside: Outside, groups: int, seconds: float = 5) -> None:
    outside.answer_time, outside.series = 600, {"storm": groups}
    eventually("the storm arrives", lambda: outside.was_called)
    time.sleep(seconds)
    outside.answer_time = 0
    outside.page(1)


def slow_receiver(outside: Outside, groups: int, seconds: float, unrelated: int = 0) -> None:
    outside.answer_time = seconds
    outside.page(1, storm=groups, unrelated=unrelated)


def maintenance_page(outside: Outside) -> None:
    outside.is_down, outside.series = True, {"page": 1}
    eventually("the first attempt arrives", lambda: outside.was_called)
    time.sleep(2)
    outside.is_down = False
    outside.page(1)


def crowded_prometheus(outside: Outside, alerts: int) -> None:
    """The first pages come behind new alerts, and the others behind their repeats."""
    for count in range(5, 31, 5):
        outside.page(count, crowd=alerts)


def start_nodes(machine: Machine, program: Path, case: Case, outside: Outside, other: Outside) -> list[str]:
    """Returns their addresses once they have settled."""
    configuration = machine.write("alertmanager.yml", CONFIGURATION % (outside.address, other.address))
    machine.run(
        "clang", "-shared", "-fPIC", "-o", "slow.so", Path(__file__).resolve().with_name("slow_sync.c")
    )
    bundle = machine.write("bundle.pem", SYSTEM_BUNDLE.read_text() + machine.certificate.read_text())
    # A machine's settings may prefer a slow curve, which Go would not use.
    machine.environment |= {"SSL_CERT_FILE": str(bundle), "OPENSSL_CONF": "/dev/null"}
    open_files = min(case.open_files, resource.getrlimit(resource.RLIMIT_NOFILE)[1])
    ports = [(machine.port(), machine.port()) for _ in range(case.nodes)]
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
    port, file = machine.port(), machine.write("prometheus.yml", json.dumps(settings))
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


def measure(case: Case, program: Path) -> Result:
    with Machine() as machine, Outside(machine) as outside, Outside(machine) as other:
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


def cases(alerts: int) -> dict[str, Case]:
    crowd = partial(crowded_prometheus, alerts=alerts)
    return {
        "70 requests hang": Case(partial(hung_requests, groups=70)),
        "1,500 requests hang": Case(partial(hung_requests, groups=1500)),
        "250 hang, 4,096 files": Case(partial(hung_requests, groups=250, seconds=60), open_files=4096),
        "250 hang, 1,024 files": Case(
            partial(hung_requests, groups=250, seconds=30), open_files=1024, repeats_storm=True
        ),
        "1,000 answers of 3 s": Case(partial(slow_receiver, groups=1000, seconds=3), nodes=3),
        "3,000 answers of 0.5 s": Case(partial(slow_receiver, groups=3000, seconds=0.5, unrelated=1)),
        "503 asks for an hour": Case(maintenance_page),
    } | {f"disk of {disk} s": Case(crowd, allowance=5, nodes=2, disk=disk) for disk in (0.1, 1, 4, 7)}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("amserver", type=Path)
    parser.add_argument("alertmanager", type=Path)
    parser.add_argument("--only", default="", help="a pattern for the names of the cases")
    parser.add_argument("--alerts", type=int, default=8000, help="how many are posted to a slow disk")
    options = parser.parse_args()
    chosen = {name: case for name, case in cases(options.alerts).items() if re.search(options.only, name)}
    if not chosen:
        parser.error("no case has such a name")
    _, most_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    if most_files < OPEN_FILES:
        print(f"This machine allows only {most_files} open files, where the manual asks for {OPEN_FILES}.")
    # Alertmanager does not wait for its disk, so one run stands for all speeds.
    originals: dict[Callable[[Outside], None], Result] = {}
    failures = 0
    for name, case in chosen.items():
        if case.play not in originals:
            originals[case.play] = measure(case, options.alertmanager.resolve())
        ours, theirs = measure(case, options.amserver.resolve()), originals[case.play]
        checks = {
            "too late": ours.delay > theirs.delay + case.allowance,
            "the unrelated page is late": ours.unrelated_delay > theirs.unrelated_delay + UNRELATED_ALLOWANCE,
            "duplicates": ours.duplicates > (0 if case.disk else theirs.duplicates),
            "alerts are dropped": ours.dropped > 0,
            "too much memory": ours.mebibytes > MEBIBYTES,
            "the status does not name the disk": case.disk > 0 and not ours.names_slow_disk,
        }
        faults = ", ".join(fault for fault, is_found in checks.items() if is_found)
        failures += bool(faults)
        print(f"{name:23} AMServer {ours}; Alertmanager {theirs}: {faults or 'ok'}", flush=True)
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
