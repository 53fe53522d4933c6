"""A cluster at work, on which procedures.py plays the manual, and the count of what a procedure has cost."""

import base64
import hashlib
import itertools
import json
import threading
import time
from collections import Counter
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import requests

from scenarios.deployment.webhooks import Webhooks
from scenarios.support import TIMEOUT, Machine, eventually, free_port, stamp

# In seconds. The step is due after a quick rollout, so its timer must pass from node to node.
GROUP_INTERVAL, PEER_TIMEOUT, STEP_AFTER = 5, 4, 12
# The password is "pw".
PASSWORDS = "basic_auth_users: {admin: $2b$04$Gs.krccO3bYnX7.M0Z0VkuapAGSC5GqEUaFjoRnQebHP3POz7ilj6}"


@dataclass(frozen=True)
class Programs:
    amserver: str
    amtool: str
    # These are empty if a test does not need them.
    alertmanager: str = ""
    previous: str = ""


@dataclass
class Node:
    name: str
    program: str
    web_port: int
    address: str
    flags: list[str] = field(default_factory=list)

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{self.web_port}"

    @property
    def directory(self) -> str:
        """A pod that gets a new address has an empty directory too."""
        return f"data-{self.address}"


class Site:
    """Each alert is a group of its own. Two senders post all but the inbound one to every node."""

    def __init__(self, machine: Machine, programs: Programs, size: int, network: int) -> None:
        self.machine, self.programs, self.size = machine, programs, size
        self.http, self.webhooks = machine.client(), machine.enter_context(Webhooks())
        self.gossip_port = free_port()
        # Only for nodes whose cluster port is beyond loopback, by their name and their first address.
        self.own_gossip_ports: dict[str, int] = {}
        self.is_exposed = False
        self.addresses = (f"127.0.{network}.{host}" for host in itertools.count(2))
        self.nodes: list[Node] = []
        self.peers: list[str] = []
        # The flags of all nodes.
        self.flags: list[str] = []
        self.starts: dict[str, str] = {}
        # The receiver and the alert of each page that must come once.
        self.owed: set[tuple[str, str]] = set()
        self.escalates = self.has_on_call = False
        self.began_at = self.credentials = ""
        self.is_over = threading.Event()
        machine.callback(self.is_over.set)

    def configure(self, on_call: bool, comment: str = "") -> None:
        route: dict[str, Any] = {"receiver": "pager", "group_by": ["alertname"], "group_wait": "1s"}
        route["group_interval"] = f"{GROUP_INTERVAL}s"
        receivers = [
            {"name": name, "webhook_configs": [{"url": f"{self.webhooks.url}/{name}"}]}
            for name in ("pager", "backup")[: 1 + on_call]
        ]
        file: dict[str, Any] = {"route": route, "receivers": receivers}
        if on_call:
            route["escalate"] = [{"receiver": "backup", "after": f"{STEP_AFTER}s"}]
            file["inbound_webhooks"] = [
                {"name": "jobs", "labels": {"alertname": "{{ .name }}"}, "lasts": "1d"}
            ]
        self.escalates = on_call
        self.machine.write("alertmanager.yml", f"# {comment}\n{json.dumps(file)}\n")

    def use_name_server(self) -> None:
        source = Path(__file__).with_name("dns.c")
        self.machine.run("clang", "-shared", "-fPIC", "-o", "dns.so", source)
        self.machine.environment["LD_PRELOAD"] = "./dns.so"

    def require_login(self) -> None:
        """From now on, the nodes that start reject each request that lacks the token."""
        token = "made-up-token-of-the-site"
        access = {
            "tokens": {"site": ["sha256:" + hashlib.sha256(token.encode()).hexdigest()]},
            "grants": [{"to": ["token:site"], "can": ["send", "read", "silence"]}],
        }
        self.flags.append(f"--web.access-file={self.machine.write('access.yml', json.dumps(access))}")
        self.http.headers["Authorization"] = f"Bearer {token}"
        self.machine.environment["ALERTMANAGER_TOKEN"] = token

    def require_password(self) -> None:
        """Like `require_login`, but Alertmanager has this login too."""
        self.flags.append(f"--web.config.file={self.machine.write('web.yml', PASSWORDS)}")
        self.http.headers["Authorization"] = "Basic " + base64.b64encode(b"admin:pw").decode()
        self.credentials = "admin:pw@"

    def add(self, name: str, program: str, *flags: str) -> Node:
        self.nodes.append(Node(name, program, free_port(), next(self.addresses), [*self.flags, *flags]))
        if self.is_exposed:
            self.own_gossip_ports |= dict.fromkeys((name, self.nodes[-1].address), free_port())
        return self.nodes[-1]

    def command(self, node: Node) -> list[str]:
        def port(host: str) -> int:
            return self.own_gossip_ports.get(host, self.gossip_port)

        own = f"{node.address}:{port(node.name)}"
        exposed = [
            f"--cluster.listen-address=0.0.0.0:{port(node.name)}",
            f"--cluster.advertise-address={own}",
        ]
        return [
            *(node.program, "--config.file=alertmanager.yml", *node.flags),
            *(f"--storage.path={node.directory}", f"--web.listen-address=127.0.0.1:{node.web_port}"),
            *(exposed if self.is_exposed else [f"--cluster.listen-address={own}"]),
            *(f"--cluster.peer={peer}:{port(peer)}" for peer in self.peers),
            *(f"--cluster.peer-timeout={PEER_TIMEOUT}s", "--cluster.gossip-interval=80ms"),
        ]

    def start(self, node: Node) -> None:
        """Returns when the node is ready, which is all that Kubernetes waits for."""
        self.machine.write(f"dns/{node.name}", node.address)
        self.machine.start(node.name, node.web_port, *self.command(node))
        eventually(f"{node.name} is ready", lambda: self.http.get(node.url + "/-/ready").ok)

    def stop(self, *nodes: Node) -> None:
        """A new incident begins while they are down.

        A page that is in flight now is sent twice, as the manual says, and fails the test. Run the procedures
        on an idle machine: under load, a rollout of pods reaches its last node just as that one pages.
        """
        for node in nodes:
            self.machine.processes[node.name].terminate()
        for node in nodes:
            assert self.machine.processes[node.name].wait(TIMEOUT) == 0
        self.fire(f"Incident{len(self.starts)}")

    def get(self, node: Node, path: str) -> Any:
        response = self.http.get(node.url + path)
        response.raise_for_status()
        return response.json()

    def await_settled(self, *nodes: Node) -> None:
        eventually(
            "the nodes have settled",
            lambda: all(self.get(node, "/api/v2/status")["cluster"]["status"] == "ready" for node in nodes),
        )

    def amtool(self, *arguments: str) -> str:
        url = f"--alertmanager.url=http://{self.credentials}127.0.0.1:{self.nodes[0].web_port}"
        return self.machine.run(self.programs.amtool, url, *arguments)

    def fire(self, name: str) -> None:
        self.starts[name] = stamp(time.time())
        self.owed |= {("pager", name), ("backup", name)} if self.escalates else {("pager", name)}

    def send(self, http: requests.Session, interval: float) -> None:
        http.headers.update(self.http.headers)
        while not self.is_over.wait(interval):
            alerts = [
                {"labels": {"alertname": name}, "startsAt": start, "endsAt": stamp(time.time() + 240)}
                for name, start in self.starts.copy().items()
            ]
            for node in self.nodes.copy():
                # Prometheus too drops what a node does not take.
                with suppress(requests.RequestException):
                    http.post(node.url + "/api/v2/alerts", json=alerts, timeout=2)

    def messages(self, status: str) -> Counter[tuple[str, str]]:
        return Counter(
            (path[1:], message["groupLabels"]["alertname"])
            for path, message in self.webhooks.received
            if message["status"] == status
        )

    def begin(self, program: str, as_pods: bool = False) -> None:
        """Pods find each other by DNS, and have a new name at each start. Machines keep name and address."""
        self.has_on_call = program != self.programs.alertmanager
        self.configure(self.has_on_call)
        if as_pods:
            self.use_name_server()
        for name in (f"node-{number}" for number in range(self.size)):
            node = self.add(name, program, *([] if as_pods else [f"--cluster.peer-name={name}"]))
            self.peers.append(name if as_pods else node.address)
            self.machine.write(f"dns/{name}", node.address)
        for node in self.nodes:
            self.start(node)
        self.amtool("silence", "add", "Silenced", "--author=on-call", "--comment=silence")
        self.await_settled(*self.nodes)
        self.create_incidents()
        self.began_at = stamp(time.time())

    def create_incidents(self) -> None:
        self.starts["Silenced"] = stamp(time.time())
        self.fire("Firing")
        for interval in (1.1, 1.7):
            threading.Thread(target=self.send, args=(self.machine.client(), interval), daemon=True).start()
        if self.has_on_call:
            self.starts["Acknowledged"] = stamp(time.time())
            self.owed |= {("pager", "Acknowledged"), ("pager", "Inbound"), ("backup", "Inbound")}
            url = self.nodes[0].url + "/api/amserver/v1/inbound/jobs"
            self.http.post(url, json={"name": "Inbound"}).raise_for_status()
        first_pages = {page for page in self.owed if page[0] == "pager"}
        eventually("the first pages", lambda: first_pages <= set(self.messages("firing")))
        if self.has_on_call:
            self.amtool("ack", "alertname=Acknowledged", "--author=on-call", "--comment=acknowledgement")
        eventually("all nodes have the state", lambda: not any(map(self.lacks, self.nodes)))

    def lacks(self, node: Node) -> set[str]:
        silences = self.get(node, "/api/v2/silences")
        active = {one["comment"] for one in silences if one["status"]["state"] == "active"}
        alerts = {alert["labels"]["alertname"] for alert in self.get(node, "/api/v2/alerts")}
        has = {"silences": "silence" in active}
        if self.has_on_call:
            has |= {"acknowledgements": "acknowledgement" in active, "inbound alerts": "Inbound" in alerts}
        return {name for name, is_there in has.items() if not is_there}

    def has_history(self, node: Node) -> bool:
        if node.program == self.programs.alertmanager:
            return False
        query = {"end": self.began_at, "kind": "alert", "filter": "alertname=Firing"}
        return bool(self.http.get(node.url + "/api/amserver/v1/history", params=query).json()["records"])

    def cost(self) -> set[str]:
        """What was lost or sent needlessly, by the words of the manual."""
        self.await_settled(*self.nodes)
        # When a last incident has been through all its steps, the earlier ones have had their time.
        self.fire("Last")
        last_page = ("backup" if self.escalates else "pager", "Last")
        eventually("the last incident pages", lambda: last_page in self.messages("firing"))
        # Nothing shows that the nodes at later positions have decided to send nothing.
        time.sleep(GROUP_INTERVAL + PEER_TIMEOUT * (self.size - 1))
        sent = self.messages("firing")
        cost = {word for node in self.nodes for word in self.lacks(node)}
        if self.has_on_call and not all(map(self.has_history, self.nodes)):
            cost.add("history")
        for receiver, name in self.owed - set(sent):
            if name != "Inbound" or "inbound alerts" not in cost:
                cost.add("first pages" if receiver == "pager" else "escalations")
        # A silence that lets a page through counts as lost, even if the API lists it.
        mutes = {"Silenced": "silences", "Acknowledged": "acknowledgements"}
        cost |= {mutes.get(name, "notify again") for _, name in sent - Counter(self.owed)}
        if max(sent.values()) > 2:
            cost.add("pages sent three times")
        if self.messages("resolved"):
            cost.add("false resolved notifications")
        return cost
