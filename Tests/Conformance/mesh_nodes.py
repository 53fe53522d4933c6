"""Clusters of both programs on loopback, with a sender of alerts and a receiver of notifications."""

import http.client
import json
import os
import random
import shutil
import socket
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timezone

from fake_receiver import FakeReceiver
from server_process import Server, TestError

AMSERVER, ALERTMANAGER = "O", "A"
GROUP_WAIT, GROUP_INTERVAL, PEER_TIMEOUT = 1.0, 4.0, 1.0

CONFIGURATION = """
route:
  receiver: far
  group_by: [alertname]
  group_wait: 1s
  group_interval: 4s
  repeat_interval: 4h
  routes:
  - matchers: ['alertname=~"Again.*"']
    receiver: far
    repeat_interval: 6s
receivers:
- name: far
  webhook_configs:
  - url: http://%s/
"""

FAST = ["--cluster.gossip-interval=50ms", "--cluster.peer-timeout=1s", "--cluster.probe-interval=500ms",
        "--cluster.reconnect-interval=1s"]

used_ports = set()
ports_lock = threading.Lock()


def gossip_port():
    """A port that is free for TCP and UDP on loopback, below the ports for outgoing connections."""
    with ports_lock:
        while True:
            port = random.randrange(15000, 32000)
            if port in used_ports:
                continue
            try:
                with socket.socket() as stream, socket.socket(type=socket.SOCK_DGRAM) as packets:
                    stream.bind(("127.0.0.1", port))
                    packets.bind(("127.0.0.1", port))
            except OSError:
                continue
            used_ports.add(port)
            return port


def stamp(seconds):
    found = datetime.fromtimestamp(seconds, timezone.utc)
    return found.strftime("%Y-%m-%dT%H:%M:%S.") + "%06dZ" % found.microsecond


def until(condition, seconds, pause=0.02):
    """Waits until a condition holds. Returns whether it did in time. Errors of a node that is down are ignored."""
    end = time.monotonic() + seconds
    while True:
        try:
            if condition():
                return True
        except (OSError, ValueError, KeyError):
            pass
        if time.monotonic() >= end:
            return False
        time.sleep(pause)


def with_instead(flags, others):
    """The flags, in which the others replace those of the same name."""
    names = {flag.split("=")[0] for flag in others}
    return [flag for flag in flags if flag.split("=")[0] not in names] + others


class Node(Server):
    """One node of a cluster. Its program may change between stop and start; folder, name and addresses stay."""

    def __init__(self, cluster, name, kind, peers, flags=()):
        folder = os.path.join(cluster.folder, name)
        os.makedirs(os.path.join(folder, "data"))
        super().__init__(cluster.programs[kind], cluster.configuration, folder=folder, port=gossip_port())
        self.cluster, self.name, self.kind, self.extra = cluster, name, kind, list(flags)
        self.gossip = "127.0.0.1:%d" % gossip_port()
        if cluster.networks:
            self.host, gossip_host, self.launcher = cluster.networks.place(len(cluster.nodes))
            self.gossip = self.gossip.replace("127.0.0.1", gossip_host)
        self.peers = peers
        self.lines = threading.local()

    def switch_to(self, kind):
        self.kind = kind
        self.program = os.path.abspath(self.cluster.programs[kind])

    def launch(self):
        """Starts the process and waits until it answers. The cluster need not have settled then."""
        self.flags = (["--cluster.listen-address=" + self.gossip, "--cluster.peer-name=" + self.name,
                       "--web.external-url=http://%s.example/" % self.name]
                      + ["--cluster.peer=" + peer for peer in self.peers]
                      + with_instead(self.cluster.flags, self.extra))
        return self.start()

    def is_up(self):
        return self.process is not None and self.process.poll() is None

    def quick(self, method, target, body=None, headers=None):
        """Sends a request over a persistent connection, one for each thread. Returns (status, body)."""
        for last in (False, True):
            connection = getattr(self.lines, "connection", None)
            if connection is None:
                connection = self.lines.connection = http.client.HTTPConnection(self.host, self.port, timeout=30)
                connection.connect()
                connection.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            try:
                connection.request(method, target, body, headers or ({"Content-Type": "application/json"} if body else {}))
                answer = connection.getresponse()
                return answer.status, answer.read().decode("utf-8", "replace")
            except (OSError, http.client.HTTPException) as error:
                connection.close()
                self.lines.connection = None
                if last or isinstance(error, TimeoutError):
                    raise ConnectionError(str(error)) from error
        raise ConnectionError("no answer")

    def get(self, target, headers=None):
        status, text = self.quick("GET", target, headers=headers)
        if status != 200:
            raise ValueError("%s answers %d: %s" % (target, status, text[:200]))
        return json.loads(text)

    def status(self):
        return self.get("/api/v2/status")["cluster"]

    def is_ready(self, members):
        found = self.status()
        return found["status"] == "ready" and len(found["peers"]) == members

    def silences(self):
        """All silences by id, including overrides."""
        return {one["id"]: one for one in self.get("/api/v2/silences", {"AMServer-Overrides": "include"})}

    def silence(self, identity):
        """One silence, or None."""
        status, text = self.quick("GET", "/api/v2/silence/" + identity)
        return json.loads(text) if status == 200 else None

    def add_silence(self, matchers, comment="created by a test", lasts=3600, identity=None, starts=None,
                    annotations=None):
        """Creates or edits a silence. Returns its id. An edit keeps the start, as another start would create a new silence."""
        now = time.time()
        body = {"matchers": [dict({"isRegex": False, "isEqual": True}, **one) for one in matchers],
                "startsAt": stamp(starts or now), "endsAt": stamp(now + lasts), "createdBy": "mesh",
                "comment": comment}
        if annotations:
            body["annotations"] = annotations
        if identity:
            body.update({"id": identity, "startsAt": self.silence(identity)["startsAt"]})
        status, text = self.quick("POST", "/api/v2/silences", json.dumps(body))
        if status != 200:
            raise TestError("%s does not accept a silence: %d %s" % (self.name, status, text[:300]))
        return json.loads(text)["silenceID"]

    def expire(self, identity):
        status, text = self.quick("DELETE", "/api/v2/silence/" + identity)
        if status != 200:
            raise TestError("%s does not expire a silence: %d %s" % (self.name, status, text[:300]))

    def metrics(self):
        """All samples by name and labels."""
        status, text = self.quick("GET", "/metrics")
        if status != 200:
            raise ValueError("/metrics answers %d" % status)
        out = {}
        for connection in text.splitlines():
            if connection and not connection.startswith("#"):
                name, _, value = connection.rpartition(" ")
                out[name] = float(value)
        return out

    def active_silences(self):
        return int(self.metrics().get('alertmanager_silences{state="active"}', -1))

    def cpu(self):
        """The processor time so far, in seconds."""
        with open("/proc/%d/stat" % self.process.pid, encoding="ascii") as source:
            parts = source.read().rpartition(")")[2].split()
        return (int(parts[11]) + int(parts[12])) / os.sysconf("SC_CLK_TCK")


class Sink:
    """A webhook. Its notifications are tuples: (time, node, status, group, status of each alert by instance)."""

    def __init__(self, script=None, host="127.0.0.1"):
        self.receiver = FakeReceiver(script, host=host)
        self.address = "%s:%d" % (host, self.receiver.ports["http"])

    def all_notifications(self, group=None):
        out = []
        for one in self.receiver.requests():
            body = json.loads(one["body"])
            name = body["groupLabels"].get("alertname", "")
            if group is None or name == group:
                node = body["externalURL"].split("//")[1].split(".")[0]
                alerts = {a["labels"].get("instance", ""): a["status"] for a in body["alerts"]}
                out.append((one["time"], node, body["status"], name, alerts))
        return out

    def notifications(self, group, status=None):
        return [one for one in self.all_notifications(group) if status in (None, one[2])]

    def groups(self, status=None):
        """The number of notifications for each group."""
        out = {}
        for one in self.all_notifications():
            if status in (None, one[2]):
                out[one[3]] = out.get(one[3], 0) + 1
        return out

    def wait(self, condition, seconds):
        """Waits until a condition on this sink holds. Returns whether it did in time."""
        with self.receiver.lock:
            return self.receiver.lock.wait_for(lambda: condition(self), seconds)

    def stop(self):
        self.receiver.stop()


class Cluster:
    """The nodes n0, n1, … with the programs of the mix. n0 has position 0."""

    def __init__(self, programs, mix, flags=(), sink=None, peers=True, configuration=None, networks=None):
        self.programs, self.mix, self.networks = programs, mix, networks
        self.flags = with_instead(FAST, list(flags))
        self.folder = tempfile.mkdtemp(prefix="mesh-")
        self.sink = sink or Sink()
        self.configuration = (configuration or CONFIGURATION) % self.sink.address
        self.nodes = []
        self.pool = ThreadPoolExecutor(16)
        self.feeder = None
        for kind in mix:
            self.add(kind, peers=peers)

    def add(self, kind, flags=(), peers=True):
        """Adds a node without starting it. Each node gets the addresses of all others that are known now."""
        node = Node(self, "n%d" % len(self.nodes), kind, [], flags)
        if peers:
            node.peers = [one.gossip for one in self.nodes]
            for one in self.nodes:
                if not one.is_up():
                    one.peers.append(node.gossip)
        self.nodes.append(node)
        return node

    def start(self, seconds=30, one_by_one=False):
        if one_by_one:
            for node in self.nodes:
                node.launch()
        else:
            list(self.pool.map(Node.launch, self.nodes))
        self.settle(seconds)
        return self

    def settle(self, seconds=30):
        """Waits until all running nodes are ready and know each other."""
        up = self.up()
        for node in up:
            if not until(lambda node=node: node.is_ready(len(up)), seconds):
                raise TestError("%s (%s) does not settle with %d members: %s\n%s" % (
                    node.name, node.kind, len(up), node.status(), node.log_text()[-1500:]))

    def up(self):
        return [node for node in self.nodes if node.is_up()]

    def post(self, alerts, nodes=None):
        """Posts the same alerts to all nodes at the same time. Returns the nodes that accepted them."""
        body = json.dumps(alerts)

        def one(node):
            try:
                return node.quick("POST", "/api/v2/alerts", body)[0] == 200
            except OSError:
                return False
        nodes = self.up() if nodes is None else nodes
        return [node for node, took in zip(nodes, self.pool.map(one, nodes)) if took]

    def everywhere(self, condition, seconds, nodes=None):
        """Waits until a condition holds on all running nodes. Returns the seconds it took, or None."""
        begin = time.monotonic()
        for node in nodes or self.up():
            if not until(lambda node=node: condition(node), seconds - (time.monotonic() - begin), 0.005):
                return None
        return time.monotonic() - begin

    def feed(self):
        """Starts a sender that repeats all its alerts to all nodes, like Prometheus."""
        self.feeder = Feeder(self)
        return self.feeder

    def __enter__(self):
        return self

    def __exit__(self, kind, value, trace):
        if self.feeder:
            self.feeder.stop()
        list(self.pool.map(Server.stop, self.nodes))
        self.pool.shutdown()
        self.sink.stop()
        if os.environ.get("MESH_KEEP"):
            print("folder: %s (%s)" % (self.folder, self.mix), flush=True)
        else:
            shutil.rmtree(self.folder, ignore_errors=True)


class Feeder:
    """Sends its alerts to every node once a second. The end of firing ones is a minute ahead."""

    def __init__(self, cluster, interval=1.0):
        self.cluster, self.interval = cluster, interval
        self.alerts, self.lock = {}, threading.Lock()
        self.ending = threading.Event()
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def fire(self, *names, instance="a"):
        """Sends new alerts to all nodes. Returns the time."""
        now, begin = time.time(), time.monotonic()
        with self.lock:
            for name in names:
                self.alerts[name, instance] = [now, None]
        self.send(names)
        return begin

    def fire_apart(self, names, pause):
        """Sends new alerts to all nodes except the first, and later to the first, so that its timers differ."""
        now = time.time()
        body = [self.alert(name, "a", now, None) for name in names]
        first, *others = self.cluster.nodes
        self.cluster.post(body, others)
        time.sleep(pause)
        self.cluster.post(body, [first])
        with self.lock:
            self.alerts.update({(name, "a"): [now, None] for name in names})

    def resolve(self, *names, instance="a"):
        with self.lock:
            for name in names:
                self.alerts[name, instance][1] = time.time()
        self.send(names)

    def send(self, names=None):
        # Post under the lock, or a repeat from before a resolution could arrive after it and fire the alert again.
        with self.lock:
            body = [self.alert(name, instance, starts, ends)
                    for (name, instance), (starts, ends) in self.alerts.items() if names is None or name in names]
            if body:
                self.cluster.post(body)

    @staticmethod
    def alert(name, instance, starts, ends):
        return {"labels": {"alertname": name, "instance": instance, "severity": "page"},
                "annotations": {"summary": "%s on %s" % (name, instance)},
                "startsAt": stamp(starts), "endsAt": stamp(ends or time.time() + 60)}

    def run(self):
        while not self.ending.wait(self.interval):
            self.send()

    def stop(self):
        self.ending.set()
        self.thread.join(10)


def wait_until(moment):
    """Waits until a time, before a check that something did not happen."""
    left = moment - time.monotonic()
    if left > 0:
        time.sleep(left)
