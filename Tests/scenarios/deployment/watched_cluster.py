"""A cluster behind a real Prometheus, which sends it incidents and watches it with the shipped rules."""

import itertools
import json
import time
from collections import Counter
from dataclasses import dataclass

from scenarios.deployment.procedure_site import Node
from scenarios.support import ROOT, TIMEOUT, Machine, Receiver, eventually, free_port
from scenarios.support.receiver import Request, Response


@dataclass(frozen=True)
class Timers:
    """In seconds."""

    flags: tuple[str, ...]
    group_wait: int
    scrape_interval: int
    outage: int
    between_outages: int
    ignored_rules: frozenset[str] = frozenset()


class WatchedCluster:
    def __init__(self, machine: Machine, amserver: str, timers: Timers) -> None:
        self.machine, self.amserver, self.timers = machine, amserver, timers
        self.http = machine.client()
        self.pager = machine.enter_context(Receiver(self.page))
        self.exporter = machine.enter_context(Receiver(self.metrics, record=False))
        self.gossip_port, self.prometheus_port = free_port(), free_port()
        self.numbers = itertools.count(2)
        self.nodes: list[Node] = []
        self.incidents: list[str] = []
        # The status and the incident or rule of each message that the pager has accepted.
        self.pages: Counter[tuple[str, str]] = Counter()
        self.is_pager_down = False

    def page(self, request: Request) -> Response:
        if self.is_pager_down:
            return Response(503)
        labels = request.json["groupLabels"]
        self.pages[request.json["status"], labels.get("step", labels["alertname"])] += 1
        return Response()

    def metrics(self, _: Request) -> Response:
        lines = "".join(f'incident{{step="{name}"}} 1\n' for name in self.incidents)
        return Response(body=lines.encode(), headers={"Content-Type": "text/plain; version=0.0.4"})

    def configure(self, repeat_interval: str) -> None:
        route = {"receiver": "pager", "group_by": ["alertname", "step"], "repeat_interval": repeat_interval}
        route["group_wait"] = f"{self.timers.group_wait}s"
        receivers = [{"name": "pager", "webhook_configs": [{"url": self.pager.url}]}]
        self.machine.write("alertmanager.yml", json.dumps({"route": route, "receivers": receivers}))

    def add(self) -> Node:
        number = next(self.numbers)
        self.nodes.append(Node(f"am-{number:02}", self.amserver, free_port(), f"127.0.99.{number}"))
        return self.nodes[-1]

    def start(self, node: Node) -> None:
        self.machine.start(
            *(node.name, node.web_port, node.program, "--config.file=alertmanager.yml"),
            *(f"--storage.path={node.directory}", f"--web.listen-address=127.0.0.1:{node.web_port}"),
            *("--cluster.label=production", f"--cluster.peer-name={node.name}", *self.timers.flags),
            f"--cluster.listen-address={node.address}:{self.gossip_port}",
            *(f"--cluster.peer={peer.address}:{self.gossip_port}" for peer in self.nodes),
        )
        self.write_targets()
        eventually(
            f"{node.name} has settled", lambda: self.get(node, "v2/status")["cluster"]["status"] == "ready"
        )

    def stop(self, name: str) -> None:
        self.machine.processes[name].terminate()
        assert self.machine.processes[name].wait(TIMEOUT) == 0

    def remove(self, node: Node) -> None:
        self.stop(node.name)
        self.nodes.remove(node)
        self.write_targets()

    def write_targets(self) -> None:
        targets = [{"targets": [f"127.0.0.1:{node.web_port}" for node in self.nodes]}]
        self.machine.write("targets.new", json.dumps(targets)).rename(self.machine.folder / "targets.json")

    def start_prometheus(self) -> None:
        # A scrape that times out on a busy machine must not resolve the incidents.
        rule = {"alert": "Incident", "expr": "last_over_time(incident[1h])"}
        rules = {"groups": [{"name": "site", "rules": [rule]}]}
        nodes = {"file_sd_configs": [{"files": ["targets.json"]}]}
        exporter = {"static_configs": [{"targets": [self.exporter.url.removeprefix("http://")]}]}
        interval = f"{self.timers.scrape_interval}s"
        configuration = {
            "global": {"scrape_interval": interval, "evaluation_interval": interval},
            "rule_files": [
                str(self.machine.write("site.yml", json.dumps(rules))),
                f"{ROOT}/monitoring/rules.yml",
            ],
            "alerting": {"alertmanagers": [nodes]},
            "scrape_configs": [{"job_name": "alertmanager"} | nodes, {"job_name": "site"} | exporter],
        }
        self.machine.write("prometheus.yml", json.dumps(configuration))
        address = f"127.0.0.1:{self.prometheus_port}"
        self.machine.start(
            *("prometheus", self.prometheus_port, "prometheus", f"--web.listen-address={address}"),
            *("--config.file=prometheus.yml", "--storage.tsdb.path=series"),
        )
        eventually("Prometheus is ready", lambda: self.http.get(f"http://{address}/-/ready").ok)

    def get(self, node: Node, path: str):
        response = self.http.get(f"{node.url}/api/{path}")
        response.raise_for_status()
        return response.json()

    def failed_requests(self, node: Node) -> int:
        lines = self.http.get(node.url + "/metrics").text.splitlines()
        name = "alertmanager_notification_requests_failed_total"
        return sum(int(line.split()[-1]) for line in lines if line.startswith(name))

    def query(self, expression: str, label: str) -> set[str]:
        url = f"http://127.0.0.1:{self.prometheus_port}/api/v1/query"
        result = self.http.get(url, params={"query": expression}).json()["data"]["result"]
        return {series["metric"][label] for series in result}

    def rules(self, expression: str = "ALERTS") -> set[str]:
        """The shipped rules that are pending or firing."""
        return self.query(expression, "alertname") - {"Incident"} - self.timers.ignored_rules

    def warnings(self, node: Node) -> list:
        """All that the banners and the status page report."""
        health, status = (
            self.get(node, "amserver/v1/bootstrap")["health"],
            self.get(node, "amserver/v1/status"),
        )
        failures = [
            status["reload"].get("error"),
            health.get("storageFailure"),
            status["history"].get("failure"),
        ]
        return [
            *health["lostPeers"],
            *self.get(node, "amserver/v1/failures"),
            *self.get(node, "v2/status").get("warnings", []),
            *filter(None, failures),
        ]

    def alarms(self) -> list:
        return [*self.rules(), *((node.name, one) for node in self.nodes for one in self.warnings(node))]

    def await_evaluation(self) -> None:
        """Returns when the rules have seen the present state of exactly the current nodes."""
        nodes = {f"127.0.0.1:{node.web_port}" for node in self.nodes}
        scraped = f"timestamp(alertmanager_build_info) > {time.time() + 2 * self.timers.scrape_interval}"
        eventually(
            "Prometheus scrapes all nodes", lambda: self.query(scraped, "instance") == nodes, interval=0.5
        )
