"""A node without credentials meets a server with a login, whose cluster port is beyond loopback."""

import hashlib
import json
import time
from typing import Any

import pytest

from scenarios.deployment.procedure_site import PASSWORDS
from scenarios.deployment.webhooks import Webhooks
from scenarios.support import Machine, eventually, free_port, stamp

pytestmark = [pytest.mark.ci, pytest.mark.part("procedures")]

TOKEN = "made-up-token-of-the-operator"
OWN = {"cert_file": "tls.crt", "key_file": "tls.key"}
LOGINS = ["access_file", "password", "client_certificate"]


class Node:
    """It has a silence and an alert that contain its name."""

    def __init__(self, machine: Machine, amserver: str, name: str, login: str = "") -> None:
        self.machine, self.name, self.port, gossip = machine, name, free_port(), free_port()
        self.http, self.url = machine.client(), f"http://127.0.0.1:{self.port}"
        self.address, self.webhooks = f"127.0.0.1:{gossip}", machine.enter_context(Webhooks())
        receiver = {"name": "pager", "webhook_configs": [{"url": self.webhooks.url}]}
        route = {"receiver": "pager", "group_by": ["alertname"], "group_wait": "0s"}
        machine.write(f"{name}.yml", json.dumps({"route": route, "receivers": [receiver]}))
        machine.write(f"{name}-web.yml", "")
        self.command = [
            *(
                amserver,
                f"--config.file={name}.yml",
                f"--storage.path={name}",
                f"--web.config.file={name}-web.yml",
            ),
            *(f"--web.listen-address=:{self.port}", f"--cluster.listen-address=0.0.0.0:{gossip}"),
            *(f"--cluster.advertise-address={self.address}", "--cluster.reconnect-interval=50ms"),
            "--cluster.gossip-interval=20ms",
        ]
        self.require(login)

    def require(self, login: str) -> None:
        if login == "access_file":
            access = {
                "tokens": {"operator": ["sha256:" + hashlib.sha256(TOKEN.encode()).hexdigest()]},
                "grants": [{"to": ["token:operator"], "can": ["send", "read", "silence"]}],
            }
            self.command.append(f"--web.access-file={self.machine.write('access.yml', json.dumps(access))}")
            self.http.headers["Authorization"] = f"Bearer {TOKEN}"
        elif login == "password":
            self.machine.write(f"{self.name}-web.yml", PASSWORDS)
            self.http.auth = ("admin", "pw")
        elif login == "client_certificate":
            tls = OWN | {"client_ca_file": "tls.crt", "client_auth_type": "RequireAndVerifyClientCert"}
            self.machine.write(f"{self.name}-web.yml", json.dumps({"tls_server_config": tls}))
            self.http.cert = (str(self.machine.certificate), str(self.machine.key))
            self.url = self.url.replace("http:", "https:")

    def start(self, *flags: str) -> "Node":
        self.machine.start(self.name, self.port, *self.command, *flags)
        eventually(f"{self.name} is ready", lambda: self.http.get(self.url + "/-/ready").ok)
        silence = {
            "matchers": [{"name": "alertname", "value": "Muted", "isRegex": False}],
            **{"startsAt": stamp(time.time()), "endsAt": stamp(time.time() + 3600)},
            **{"createdBy": "operator", "comment": self.name},
        }
        for path, body in (("silences", silence), ("alerts", [{"labels": {"alertname": self.name}}])):
            self.http.post(f"{self.url}/api/v2/{path}", json=body).raise_for_status()
        return self

    def get(self, path: str) -> Any:
        response = self.http.get(f"{self.url}/api/v2/{path}")
        response.raise_for_status()
        return response.json()

    def knows(self, other: "Node") -> bool:
        return other.name in str([self.get("silences"), self.get("alerts")])

    def metric(self, name: str) -> float:
        lines = self.http.get(self.url + "/metrics").text.splitlines()
        return next(float(line.split()[1]) for line in lines if line.startswith(name + " "))


def assert_keeps_out(server: Node, stranger: Node) -> None:
    def has_tried() -> bool:
        assert not server.knows(stranger) and not stranger.knows(server)
        return stranger.metric(counter) >= failures + 5

    counter = "alertmanager_cluster_reconnections_failed_total"
    failures = stranger.metric(counter)
    eventually("the stranger has tried", has_tried)
    assert len(server.get("status")["cluster"]["peers"]) == 1


@pytest.mark.parametrize("login", LOGINS)
def test_a_node_without_credentials_learns_and_changes_nothing(machine, amserver, login):
    server = Node(machine, amserver, "Private", login).start()
    stranger = Node(machine, amserver, "Foreign").start(f"--cluster.peer={server.address}")
    assert_keeps_out(server, stranger)
    assert server.metric("amserver_cluster_warnings") == 0

    # With its files, it starts although it lists a peer, and does not contact that.
    machine.kill("Private")
    server.start(f"--cluster.peer={stranger.address}")
    assert_keeps_out(server, stranger)
    eventually("it pages alone", lambda: server.webhooks.paths_of("Private"))
    assert server.metric("amserver_cluster_warnings") == 1
    for text in (str(server.get("status")["warnings"]), machine.log("Private")):
        assert "pages alone" in text and "client_ca_file" in text and "with an empty value" in text

    machine.kill("Private")
    server.start("--cluster.tls-config=")
    eventually("the empty flag admits it", lambda: server.knows(stranger) and stranger.knows(server))
    assert "Anybody who reaches the cluster port" in machine.log("Private")
    assert "a new node does not start" not in machine.log("Private")


@pytest.mark.parametrize("policy", ["RequireAndVerifyClientCert", "VerifyClientCertIfGiven"])
def test_mutual_tls_admits_only_nodes_with_a_certificate(machine, amserver, policy):
    server_part = {"tls_server_config": OWN | {"client_ca_file": "tls.crt", "client_auth_type": policy}}
    for name, certificate in (("ours", OWN), ("theirs", {})):
        client_part = {"tls_client_config": certificate | {"ca_file": "tls.crt"}}
        machine.write(f"{name}.yml", json.dumps(server_part | client_part))
    server = Node(machine, amserver, "Private", "password").start("--cluster.tls-config=ours.yml")
    join = f"--cluster.peer={server.address}"
    assert_keeps_out(
        server, Node(machine, amserver, "Foreign").start(join, "--cluster.tls-config=theirs.yml")
    )
    peer = Node(machine, amserver, "Peer", "password").start(join, "--cluster.tls-config=ours.yml")
    eventually("the peer joins", lambda: server.knows(peer) and peer.knows(server))


def test_a_password_that_is_added_later_locks_a_server_without_peers(machine, amserver):
    server = Node(machine, amserver, "Private").start()
    # No web request comes between the change and the stranger.
    server.require("password")
    assert_keeps_out(server, Node(machine, amserver, "Foreign").start(f"--cluster.peer={server.address}"))


def test_a_password_that_is_added_later_splits_no_cluster(machine, amserver):
    first = Node(machine, amserver, "First").start()
    second = Node(machine, amserver, "Second").start(f"--cluster.peer={first.address}")
    eventually("the cluster", lambda: first.knows(second))
    for node in (first, second):
        node.require("password")
        node.get("status")
        eventually("the warning", lambda node=node: "Anybody who reaches" in machine.log(node.name))
        assert "a new node does not start" in machine.log(node.name)
    first.http.post(
        first.url + "/api/v2/alerts", json=[{"labels": {"alertname": "Later"}}]
    ).raise_for_status()
    eventually("they still share", lambda: "Later" in str(second.get("alerts")))


def test_a_server_that_trusts_the_network_admits_peers_after_a_password_is_added(machine, amserver):
    first = Node(machine, amserver, "First").start("--cluster.tls-config=")
    first.require("password")
    first.get("status")
    second = Node(machine, amserver, "Second").start(f"--cluster.peer={first.address}")
    eventually("the cluster", lambda: first.knows(second))
