"""What a node costs behind two real Prometheus servers, which feed both programs in the same minutes."""

import argparse
import json
import os
import random
import re
import sys
import time
from dataclasses import dataclass, field
from pathlib import Path

from scenarios.support import Machine, Receiver, Request, Response, free_port

START, END = "<!-- written by make bench from here on -->", "<!-- written by make bench up to here -->"
# The first scrape, the first evaluation and the first notifications. Unit: seconds.
WARM_UP = 135
RULES_IN_GROUP = 5
# The ratio of CPU times from which a build is worse: 5 %, plus an allowance of 3 % for noise.
WORSE = 1.08
ANNOTATIONS = {
    "summary": "{{ $labels.instance }} is short of memory",
    "description": "The pod {{ $labels.pod }} has used {{ $value }}% of its memory limit for 15 minutes.",
    "runbook_url": "https://runbooks.example.org/memory",
}


def respond(request: Request) -> Response:
    """The receiver, and the exporter, which has 2 % new pods each minute."""
    if request.method == "POST":
        return Response()
    alerts, rules = map(int, request.path.split("/")[1:])
    first = int(time.monotonic() / 60) * alerts // 50
    lines = (
        f'usage{pod % rules}{{cluster="eu-{pod % rules % 7}",namespace="team-{pod % 50}",'
        f'service="shop-{pod % 200}",pod="web-{pod:08}-k4x9z",instance="node-{pod}:9100"}} '
        f"{random.uniform(90, 100):.2f}\n"
        for pod in range(first, first + alerts)
    )
    return Response(200, "".join(lines).encode(), {"Content-Type": "text/plain; version=0.0.4"})


@dataclass
class Node:
    pid: int
    address: str
    most_memory: int = 0

    def field(self, file: str, name: str) -> int:
        return int(re.findall(rf"^{name}:\s+(\d+)", Path(f"/proc/{self.pid}/{file}").read_text(), re.M)[0])

    def seconds(self) -> float:
        """Of all its threads, by the process's clock of clock_getcpuclockid(3)."""
        return time.clock_gettime(~self.pid << 3 | 2)


@dataclass
class Cluster:
    machine: Machine
    alerts: int
    nodes: list[Node] = field(default_factory=list)
    # Processor seconds, written bytes and received alerts of a node.
    used: tuple[float, ...] = (0, 0, 0)

    @property
    def title(self) -> str:
        return f"{self.alerts:,} alerts, {'one node' if len(self.nodes) == 1 else 'one of three nodes'}"

    def start(self, program: str, size: int) -> "Cluster":
        gossip = [f"127.0.0.1:{free_port()}" for _ in range(size)]
        for number, own in enumerate(gossip):
            port = free_port()
            self.machine.start(
                *(str(port), port, program, "--config.file=alertmanager.yml", f"--storage.path={port}-data"),
                *(f"--web.listen-address=127.0.0.1:{port}", f"--web.external-url=http://127.0.0.1:{port}"),
                *(f"--cluster.listen-address={own}", f"--cluster.label={gossip[0]}"),
                *(f"--cluster.peer={peer}" for peer in gossip[:number]),
            )
            self.nodes.append(Node(self.machine.processes[str(port)].pid, f"127.0.0.1:{port}"))
        return self

    def read(self) -> None:
        """Sets `used` to the growth since the last reading, which must be the first."""
        totals = []
        for node in self.nodes:
            page = self.machine.client().get(f"http://{node.address}/metrics").text
            received = re.findall(r"^alertmanager_alerts_received_total\S* (\S+)", page, re.M)
            totals.append((node.seconds(), node.field("io", "write_bytes"), sum(map(float, received))))
        means = (sum(column) / len(self.nodes) for column in zip(*totals, strict=True))
        self.used = tuple(now - before for now, before in zip(means, self.used, strict=True))


def start_prometheus(machine: Machine, outside: str, alerts: int, clusters: list[Cluster]) -> None:
    count = min(500, alerts // 10)
    rules = [
        {"alert": f"Memory{n}", "expr": f"usage{n} > 1", "labels": {"severity": "warning"}}
        | {"annotations": ANNOTATIONS}
        for n in range(count)
    ]
    groups = [
        {"name": str(n), "rules": rules[n : n + RULES_IN_GROUP]} for n in range(0, count, RULES_IN_GROUP)
    ]
    nodes = {"static_configs": [{"targets": [node.address for one in clusters for node in one.nodes]}]}
    exporter = {"metrics_path": f"/{alerts}/{count}", "static_configs": [{"targets": [outside]}]}
    port = free_port()
    settings = {
        "global": {"scrape_interval": "30s", "evaluation_interval": "1m"},
        # The name of the file decides when in the minute a group is evaluated.
        "rule_files": [str(machine.write(f"{port}-rules.yml", json.dumps({"groups": groups})))],
        "alerting": {"alertmanagers": [nodes]},
        "scrape_configs": [
            {"job_name": "nodes", **nodes},
            {"job_name": "pods", "honor_labels": True, **exporter},
        ],
    }
    file = machine.write(f"{port}.yml", json.dumps(settings))
    machine.start(
        *(str(port), port, "prometheus", f"--config.file={file}"),
        *(f"--web.listen-address=127.0.0.1:{port}", f"--storage.tsdb.path={port}-data"),
        "--rules.alert.resend-delay=50s",
    )


def row(ours: Cluster, theirs: Cluster, minutes: int) -> str:
    def compared(mine: float, other: float, unit: str) -> str:
        return f"{mine:,.0f} against {other:,.0f} {unit} ({other / mine:.1f} ×)"

    cells = [
        ours.title,
        compared(*(one.used[0] * 1000 / minutes for one in (ours, theirs)), "ms"),
        compared(*(max(node.most_memory for node in one.nodes) / 1e6 for one in (ours, theirs)), "MB"),
        f"{ours.used[1] / 1e6 / minutes:.1f} MB",
    ]
    return f"| {' | '.join(cells)} |"


def measure(programs: list[str], minutes: int) -> list[list[Cluster]]:
    """Returns the clusters of each program, one for each load."""
    with Machine() as machine, Receiver(respond, keep_alive=True, record=False) as outside:
        address = f"127.0.0.1:{outside.server_port}"
        route = {"receiver": "team", "group_by": ["alertname", "cluster"], "group_wait": "10s"}
        receiver = {"name": "team", "webhook_configs": [{"url": f"http://{address}/"}]}
        machine.write("alertmanager.yml", json.dumps({"route": route, "receivers": [receiver]}))
        clusters: list[Cluster] = []
        for alerts in (20_000, 500):
            fed = [Cluster(machine, alerts).start(program, size) for size in (1, 3) for program in programs]
            for _ in range(2):
                start_prometheus(machine, address, alerts, fed)
            clusters += fed
        time.sleep(WARM_UP)
        for cluster in clusters:
            cluster.read()
        end = time.monotonic() + 60 * minutes
        while time.monotonic() < end:
            for node in (node for cluster in clusters for node in cluster.nodes):
                node.most_memory = max(node.most_memory, 1024 * node.field("status", "RssAnon"))
            time.sleep(0.1)
        for cluster in clusters:
            cluster.read()
            assert cluster.used[2] > 1.8 * cluster.alerts * minutes, "Prometheus has not sent all alerts"
    return [clusters[first :: len(programs)] for first in range(len(programs))]


def table(ours: list[Cluster], theirs: list[Cluster], minutes: int) -> str:
    head = [
        "| load | CPU time per minute | peak anonymous memory | written per minute |",
        "| --- " * 4 + "|",
    ]
    return "\n".join(head + [row(*pair, minutes) for pair in zip(ours, theirs, strict=True)])


def report_regressions(current: list[Cluster], previous: list[Cluster], minutes: int) -> bool:
    """Prints the CPU times of two builds, and returns whether the current one is worse under any load."""
    print("\n| CPU time per minute | this build | previous release | cost |\n| --- | ---: | ---: | ---: |")
    ratios = []
    for pair in zip(current, previous, strict=True):
        new, old = (cluster.used[0] * 1000 / minutes for cluster in pair)
        ratios.append(new / old)
        mark = " **worse**" if ratios[-1] >= WORSE else ""
        print(f"| {pair[0].title} | {new:,.0f} ms | {old:,.0f} ms | {ratios[-1]:.2f} ×{mark} |")
    return max(ratios) >= WORSE


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for program in ("amserver", "alertmanager"):
        parser.add_argument(program, type=os.path.abspath)
    parser.add_argument("--previous", type=os.path.abspath, help="an earlier build of amserver")
    parser.add_argument("--minutes", type=int, default=5, help="a multiple of group_interval")
    parser.add_argument("--summary", type=Path, help="a page whose table is replaced")
    options = parser.parse_args()
    marked = re.compile(f"{START}.*{END}", re.S)
    if options.summary and not marked.search(options.summary.read_text()):
        parser.error(f"{options.summary} lacks the lines {START} and {END}")
    programs = [options.amserver, options.alertmanager] + ([options.previous] if options.previous else [])
    ours, theirs, *previous = measure(programs, options.minutes)
    text = table(ours, theirs, options.minutes)
    print(text)
    if options.summary:
        options.summary.write_text(marked.sub(f"{START}\n\n{text}\n\n{END}", options.summary.read_text()))
    if previous and report_regressions(ours, previous[0], options.minutes):
        sys.exit(3)


if __name__ == "__main__":
    main()
