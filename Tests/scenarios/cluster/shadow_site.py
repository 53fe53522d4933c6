"""Prometheus, two clusters of three Alertmanagers with the same alerts, and a shadow beside one of them."""

import re
import time
from dataclasses import dataclass
from typing import Any

from scenarios.support import (
    ROOT,
    Machine,
    Receiver,
    Request,
    Response,
    eventually,
    free_port,
    localized,
    stamp,
)

# In seconds. They tolerate a machine that stalls for a few.
GROUP_WAIT, GROUP_INTERVAL, PEER_TIMEOUT, RESEND, WARM_UP = 3, 10, 5, 10, 15
WINDOW = GROUP_INTERVAL + 3 * PEER_TIMEOUT

CONFIGURATION = f"""
route:
  receiver: chat
  group_by: [alertname]
  group_wait: {GROUP_WAIT}s
  group_interval: {GROUP_INTERVAL}s
  repeat_interval: 1m
  routes:
  - {{matchers: [team=db], receiver: db, repeat_interval: 4h, continue: true}}
  - {{matchers: ['team=~"db|web"'], receiver: web}}
inhibit_rules:
- {{source_matchers: [alertname=NodeDown], target_matchers: [alertname=PodNotReady]}}
receivers:
- name: db
  webhook_configs:
  - url: URL/db
    http_config: {{oauth2: {{client_id: pager, client_secret: secret, token_url: URL/token}}}}
- name: web
  webhook_configs: [{{url: URL/web}}]
- name: chat
  slack_configs: [{{api_url: URL/chat, title: '{{{{ template "slack.default.title" . }}}}'}}]
"""

RULES = """
groups:
- name: site
  rules:
""" + "".join(
    f"""  - alert: {name}
    expr: trouble{{kind="{name}"}}
    labels: {{team: {team}, severity: page, cluster: eu-1, env: production, region: eu, namespace: shop}}
    annotations: {{description: 'It is at {{{{ $value }}}}.'}}
"""
    for name, team in {
        **{"DiskFull": "db", "Latency": "web", "Errors": "web", "Maintenance": "web"},
        **{"NodeDown": "web", "PodNotReady": "web", "JobFailed": "batch", "Backup": "db"},
    }.items()
)


@dataclass(frozen=True)
class Received:
    time: float
    cluster: str
    receiver: str
    message: Any


class Endpoints(Receiver):
    """The target that Prometheus scrapes, and all receivers."""

    def __init__(self) -> None:
        self.firing: set[tuple[str, str]] = set()
        self.received: list[Received] = []
        super().__init__(record=False)

    def respond(self, request: Request) -> Response:
        if request.method == "GET":
            value = time.time() % 100
            lines = [f'trouble{{kind="{kind}",pod="{pod}"}} {value}\n' for kind, pod in self.firing.copy()]
            return Response(200, "".join(lines).encode(), {"Content-Type": "text/plain; version=0.0.4"})
        _, cluster, receiver = request.path.split("/")
        if receiver == "token":
            return Response.of_json({"access_token": "token", "token_type": "Bearer"})
        self.received.append(Received(time.time(), cluster, receiver, request.json))
        return Response(200, b"ok", {"Content-Type": "text/plain"})


class Site:
    """The cluster `trial` has the shadow, and `control` shows what it would have sent without."""

    def __init__(self, machine: Machine, amserver: str, amtool: str, alertmanager: str) -> None:
        self.machine, self.amserver, self.amtool, self.alertmanager = machine, amserver, amtool, alertmanager
        self.http = machine.client()
        self.endpoints = machine.enter_context(Endpoints())
        self.members = [f"{cluster}-{number}" for cluster in ("trial", "control") for number in range(3)]
        self.ports = {name: free_port() for name in [*self.members, "shadow", "prometheus"]}
        self.gossip = {name: free_port() for name in [*self.members, "shadow"]}
        for cluster in ("trial", "control"):
            machine.write(f"{cluster}.yml", self.configuration(cluster))
        machine.write("shadow.yml", self.configuration("trial"))
        for name in self.members:
            self.start_member(name)
        for name in self.members:
            self.await_settled(name)
        self.start_prometheus()

    def configuration(self, cluster: str) -> str:
        return CONFIGURATION.replace("URL", f"{self.endpoints.url}/{cluster}")

    def url(self, name: str) -> str:
        return f"http://127.0.0.1:{self.ports[name]}"

    def get(self, name: str, path: str) -> Any:
        return self.http.get(self.url(name) + path).json()

    def flags(self, name: str, cluster: str, file: str) -> list[str]:
        peers = [one for one in self.members if one.startswith(cluster) and one != name]
        return [
            *(f"--config.file={file}", f"--storage.path={name}-data", f"--web.external-url=http://{name}"),
            *(f"--web.listen-address=127.0.0.1:{self.ports[name]}", f"--cluster.peer-name={name}"),
            f"--cluster.listen-address=127.0.0.1:{self.gossip[name]}",
            *(f"--cluster.peer-timeout={PEER_TIMEOUT}s", "--cluster.probe-interval=2s"),
            *(f"--cluster.peer=127.0.0.1:{self.gossip[peer]}" for peer in peers),
        ]

    def start_member(self, name: str) -> None:
        cluster = name.partition("-")[0]
        flags = self.flags(name, cluster, f"{cluster}.yml")
        self.machine.start(name, self.ports[name], self.alertmanager, *flags)

    def start_shadow(self) -> None:
        """Without `~` its name would sort first. strace records every address that it sends to."""
        trace = ["strace", "-D", "-f", "--seccomp-bpf", "-qq", "-A", "-o", "addresses.txt"]
        trace += ["-e", "trace=connect,sendto,sendmsg,sendmmsg", "-e", "signal=none", "-s", "0"]
        flags = [*self.flags("shadow", "trial", "shadow.yml"), "--shadow", f"--shadow.warm-up={WARM_UP}s"]
        self.machine.start("shadow", self.ports["shadow"], *trace, self.amserver, *flags)

    def promote_shadow(self) -> None:
        self.stop("shadow")
        flags = self.flags("shadow", "trial", "shadow.yml")
        self.machine.start("shadow", self.ports["shadow"], self.amserver, *flags)

    def ports_of_shadow(self) -> set[int]:
        text = (self.machine.folder / "addresses.txt").read_text()
        return set(map(int, re.findall(r"sin6?_port=htons\((\d+)\)", text)))

    def stop(self, name: str) -> None:
        self.machine.processes[name].terminate()
        self.machine.processes[name].wait()

    def await_settled(self, name: str) -> None:
        eventually(
            f"{name} has settled", lambda: self.get(name, "/api/v2/status")["cluster"]["status"] == "ready"
        )

    def start_prometheus(self) -> None:
        """With the file of the guide. The control cluster is added to the targets of the other one."""
        addresses = {name: f"127.0.0.1:{port}" for name, port in self.ports.items()}
        targets = {
            f"alertmanager-{n}:9093": f"{addresses[f'trial-{n}']}, {addresses[f'control-{n}']}"
            for n in range(3)
        }
        example = (ROOT / "examples/trial/prometheus.yml").read_text()
        text = localized(example, targets | {"shadow:9093": addresses["shadow"]})
        text += f"""  - job_name: site
    scrape_interval: 1s
    static_configs: [{{targets: ['127.0.0.1:{self.endpoints.server_port}']}}]
global: {{scrape_interval: 15s, evaluation_interval: 1s}}
rule_files: [{self.machine.write("rules.yml", RULES)}]
"""
        self.machine.start(
            *("prometheus", self.ports["prometheus"], "prometheus", "--storage.tsdb.path=prometheus-data"),
            f"--config.file={self.machine.write('prometheus.yml', text)}",
            *(f"--web.listen-address={addresses['prometheus']}", f"--rules.alert.resend-delay={RESEND}s"),
        )

    def silence(self, alertname: str, seconds: float) -> None:
        body = {
            "matchers": [{"name": "alertname", "value": alertname, "isRegex": False}],
            **{"startsAt": stamp(time.time()), "endsAt": stamp(time.time() + seconds)},
            **{"createdBy": "on-call", "comment": "maintenance"},
        }
        for name in ("trial-1", "control-1"):
            self.http.post(self.url(name) + "/api/v2/silences", json=body).raise_for_status()

    def reload(self, *names: str) -> None:
        for name in names:
            self.http.post(self.url(name) + "/-/reload").raise_for_status()

    def result(self) -> Any:
        return self.get("shadow", "/api/amserver/v1/shadow")

    def report(self) -> tuple[int, str]:
        """The exit code and the output of `amtool shadow`."""
        done = self.machine.attempt(self.amtool, "--alertmanager.url=" + self.url("shadow"), "shadow")
        return done.returncode, done.stdout + done.stderr
