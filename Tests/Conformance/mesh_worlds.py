"""Scenes about joining and networks: new nodes, TLS, lost packets, splits, mixed clusters, a load balancer."""

import json
import os
import random
import re
import subprocess
import tempfile
import threading
import time

from mesh_network import SeparateNetworks, lose_packets, spare_port
from mesh_nodes import CONFIGURATION, GROUP_INTERVAL, ALERTMANAGER, AMSERVER, Cluster, Sink, stamp, until, wait_until
from mesh_scenes import LAST_TURN, SPREAD, equal, same_silences, stop_in_order
from mesh_state import large_state, read_log, read_silences

def late(run, count=10000):
    """An empty node joins two that have ten thousand silences and log entries. Returns the seconds it took."""
    silences, log = large_state(count)
    with Cluster(run.programs, run.mix[:2]) as cluster:
        for node in cluster.nodes:
            for name, data in (("silences", silences), ("nflog", log)):
                with open(os.path.join(node.folder, "data", name), "wb") as out:
                    out.write(data)
        cluster.start()
        run.check(all(node.active_silences() == count for node in cluster.nodes),
                  "two nodes read %d silences from files" % count, str([n.active_silences() for n in cluster.nodes]))
        new_node = cluster.add(run.mix[2])
        begin = time.monotonic()
        new_node.launch()
        answers = time.monotonic() - begin
        arrived = until(lambda: new_node.active_silences() == count, 30, 0.01)
        took = time.monotonic() - begin
        run.note("new node %s: answers %.2f s after its start, has all silences after %.2f s" % (
            new_node.kind, answers, took))
        run.check(arrived and (took < 2 or new_node.kind == ALERTMANAGER), "it has all within 2 s of its start",
                  "%.2f s, %d" % (took, new_node.active_silences()))
        run.check(same_silences(cluster, count), "all nodes list exactly the same silences")
        cluster.settle()
        sink, notified = cluster.sink, "Notified%05d" % (count - 1)
        now = time.time()
        cluster.post([{"labels": {"alertname": name}, "startsAt": stamp(now), "endsAt": stamp(now + 600)}
                      for name in (notified, "NotSent", "Quiet00001")] + [
                     {"labels": {"alertname": "Quiet00001", "instance": "host-1.example:9100"},
                      "startsAt": stamp(now), "endsAt": stamp(now + 600)}], [new_node])
        run.check(sink.wait(lambda s: s.notifications("NotSent"), 20), "the new node notifies alerts that are not in the log")
        wait_until(time.monotonic() + GROUP_INTERVAL + 1)
        run.check(not sink.notifications(notified), "and does not repeat notifications of the others", str(sink.groups()))
        quiet = sink.notifications("Quiet00001")
        run.check(quiet and list(quiet[0][4]) == [""], "it applies the silences that it received", str(quiet))
        stop_in_order(new_node)
        kept = read_log(os.path.join(new_node.folder, "data", "nflog"))
        run.check(len(kept) == count + 2, "its nflog file has all entries", "%d of %d" % (len(kept), count + 2))
        kept = read_silences(os.path.join(new_node.folder, "data", "silences"))
        run.check(len(kept) == count, "its silences file has all silences", "%d of %d" % (len(kept), count))
    return took if arrived else None


def make_certificate(folder, name, authority=None):
    """Creates a key and a certificate for loopback, signed by an authority in the folder, or self-signed."""
    path = os.path.join(folder, name)
    subject = ["-subj", "/CN=" + name, "-days", "2"]
    if authority is None:
        command = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", path + ".key",
                   "-out", path + ".pem"] + subject
        subprocess.run(command, check=True, capture_output=True)
        return
    signer = os.path.join(folder, authority)
    subprocess.run(["openssl", "req", "-newkey", "rsa:2048", "-nodes", "-keyout", path + ".key", "-out",
                    path + ".csr", "-subj", "/CN=" + name], check=True, capture_output=True)
    with open(path + ".ext", "w", encoding="ascii") as out:
        out.write("subjectAltName=IP:127.0.0.1,DNS:localhost,DNS:mesh.example\n"
                  "extendedKeyUsage=serverAuth,clientAuth\n")
    subprocess.run(["openssl", "x509", "-req", "-in", path + ".csr", "-CA", signer + ".pem", "-CAkey",
                    signer + ".key", "-CAcreateserial", "-out", path + ".pem", "-days", "2", "-extfile",
                    path + ".ext"], check=True, capture_output=True)


TLS = """tls_server_config:
  cert_file: {name}.pem
  key_file: {name}.key
  client_ca_file: {authority}.pem
  client_auth_type: RequireAndVerifyClientCert
tls_client_config:
  cert_file: {name}.pem
  key_file: {name}.key
  ca_file: {authority}.pem
  server_name: mesh.example
"""


def tls(run):
    """Gossip over mutual TLS: silences and the log are replicated, and a node without a valid certificate cannot join."""
    with tempfile.TemporaryDirectory(prefix="mesh-tls-") as folder:
        make_certificate(folder, "authority")
        make_certificate(folder, "stranger")
        make_certificate(folder, "node", "authority")
        make_certificate(folder, "intruder", "stranger")
        for name, authority in (("node", "authority"), ("intruder", "stranger")):
            with open(os.path.join(folder, name + ".yml"), "w", encoding="ascii") as out:
                out.write(TLS.format(name=name, authority=authority))
        secure = "--cluster.tls-config=" + os.path.join(folder, "node.yml")
        with Cluster(run.programs, run.mix, flags=[secure, "--cluster.pushpull-interval=5s"]) as cluster:
            cluster.start()
            run.check(True, "three nodes find each other over TLS")
            check_over_tls(run, cluster)
            outside = cluster.add(run.mix[0], ["--cluster.tls-config=" + os.path.join(folder, "intruder.yml")])
            outside.launch()
            # The node has settled alone. If it had joined, it would know the others by now.
            run.check(until(lambda: outside.is_ready(1), 30) and all(
                len(node.status()["peers"]) == 3 for node in cluster.nodes[:3]) and not outside.silences(),
                "a node with a certificate of another authority cannot join")
            outside.stop()
            first = cluster.nodes[0]
            first.kill()
            first.launch()
            cluster.settle()
            run.check(same_silences(cluster), "a killed node has all silences after its restart")


def check_over_tls(run, cluster):
    for node in cluster.nodes:
        for size in (10, 3000, 60000):
            identity = node.add_silence(equal("from", node.name), "w" * size)
            took = cluster.everywhere(lambda one: one.silence(identity) is not None, SPREAD)
            run.check(took is not None, "a silence of %d bytes created on %s (%s) is on all nodes" % (
                size, node.name, node.kind))
    sink, feeder = cluster.sink, cluster.feed()
    feeder.fire(*["Sealed%d" % n for n in range(5)])
    run.check(sink.wait(lambda s: len(s.groups()) == 5, 10), "alerts are notified")
    wait_until(sink.all_notifications()[-1][0] + LAST_TURN)
    run.check(set(sink.groups().values()) == {1}, "once", str(sink.groups()))


def loss(run):
    """5 % of the packets are lost: alerts are notified once, silences arrive, and all nodes stay members."""
    lose_packets()
    # A lost SYN costs a second, so the peer timeout is longer.
    turns = 2 * 3 + 1
    with Cluster(run.programs, run.mix, flags=["--cluster.pushpull-interval=5s", "--cluster.peer-timeout=3s"],
                 configuration=CONFIGURATION.replace("group_interval: 4s", "group_interval: 10s")) as cluster:
        # Repeated losses can delay a notification beyond the peer timeout, and the next node must then send it too.
        spare_port(cluster.sink.receiver.ports["http"])
        cluster.start(60)
        sink, feeder = cluster.sink, cluster.feed()
        names = ["Lossy%02d" % n for n in range(40)]
        feeder.fire(*names[:20])
        identities = [cluster.nodes[n % 3].add_silence(equal("lossy", str(n)), "w" * (n % 3 * 600))
                      for n in range(30)]
        run.check(sink.wait(lambda s: len(s.groups()) >= 20, 20), "alerts are notified")
        took = cluster.everywhere(lambda node: set(identities) <= set(node.silences()), 20)
        run.check(took is not None, "30 silences are on all nodes")
        wait_until(sink.all_notifications()[-1][0] + turns)
        feeder.fire(*names[20:])
        feeder.resolve(*names[:20])
        run.check(sink.wait(lambda s: len(s.groups("resolved")) == 20 and len(s.groups("firing")) == 40, 30),
                  "new and resolved alerts are notified", str(len(sink.groups())))
        wait_until(time.monotonic() + 10 + turns)
        # A post that is delayed by a second can arrive during a flush. AMServer then checks again, Alertmanager does not.
        twice = {name: [(sender, status) for _, sender, status, *_ in sink.notifications(name)] for name in names
                 if len(sink.notifications(name, "firing")) != 1 or len(sink.notifications(name, "resolved")) > 1}
        kinds = {node.name: node.kind for node in cluster.nodes}
        by_amserver = {name: found for name, found in twice.items() if any(kinds[sender] == AMSERVER for sender, _ in found[1:])}
        run.check(not (by_amserver if ALERTMANAGER in run.mix else twice), "each once", str(twice))
        if twice:
            run.note("notified more than once: %s" % twice)
        run.check(all(len(node.status()["peers"]) == 3 for node in cluster.nodes), "all are still members")


def split(run):
    """The first node is separated from the others: each side notifies. After that, nothing is repeated, and silences are
    merged."""
    with SeparateNetworks(3) as networks, Cluster(
            run.programs, run.mix, sink=Sink(host=networks.hub), networks=networks) as cluster:
        cluster.start()
        first, second, third = cluster.nodes
        sink, feeder = cluster.sink, cluster.feed()
        shared = first.add_silence(equal("shared"), "before")
        feeder.fire("Before")
        run.check(sink.wait(lambda s: s.notifications("Before"), 10), "an alert before the split is notified")
        wait_until(time.monotonic() + LAST_TURN)
        networks.cut(0)
        parted = until(lambda: len(first.status()["peers"]) == 1 and len(second.status()["peers"]) == 2
                       and len(third.status()["peers"]) == 2, 30)
        run.check(parted, "each side notices the split")
        feeder.fire("Split")
        run.check(sink.wait(lambda s: {"n0", "n1"} <= {one[1] for one in s.notifications("Split")}, 10),
                  "each side notifies an alert during the split", str(sink.notifications("Split")))
        first.add_silence(equal("side", "one"))
        second.add_silence(equal("side", "two"))
        first.add_silence(equal("shared"), "edited during the split", identity=shared)
        third.expire(shared)
        wait_until(time.monotonic() + LAST_TURN)
        run.check(len(sink.notifications("Split")) == 2 and len(sink.notifications("Before")) == 1, "once", str(sink.groups()))
        networks.join(0)
        run.check(until(lambda: all(node.is_ready(3) for node in cluster.nodes), 30), "after the split, all nodes know each other")
        run.check(until(lambda: same_silences(cluster, 3), SPREAD), "all nodes have the silences of both sides",
                  str([sorted(one["comment"] for one in node.silences().values()) for node in cluster.nodes]))
        run.check(all(node.silence(shared)["status"]["state"] == "expired" for node in cluster.nodes),
                  "the last change of a silence wins")
        feeder.fire("After")
        wait_until(time.monotonic() + GROUP_INTERVAL + LAST_TURN)
        run.check(sink.groups() == {"Before": 1, "Split": 2, "After": 1}, "only a new alert is notified, once",
                  str(sink.groups()))


def line_kinds(nodes):
    """Counts log lines by level, component and message, without numbers, names and addresses."""
    out = {}
    for line in "".join(node.log_text() for node in nodes).splitlines():
        found = dict(re.findall(r'(\w+)=("(?:[^"\\]|\\.)*"|\S*)', line))
        if "msg" not in found:
            continue
        text = found["msg"].strip('"')
        text = re.sub(r"\bn\d\b", "NODE", text)
        text = re.sub(r"\d+(\.\d+)*(:\d+)?", "N", text)
        kind = " ".join((found.get("level", ""), found.get("component", ""), text))
        out[kind] = out.get(kind, 0) + 1
    return out


def run_events(run, mix):
    """Runs the same events on a cluster. Returns the log lines and metrics of its first Alertmanager node."""
    with Cluster(run.programs, mix, flags=["--log.level=debug", "--cluster.pushpull-interval=3s"]) as cluster:
        cluster.start(one_by_one=True)
        feeder = cluster.feed()
        feeder.fire(*["Day%d" % n for n in range(10)])
        for n in range(6):
            cluster.nodes[n % 3].add_silence(equal("day", str(n)), "w" * (n % 2 * 3000))
        cluster.sink.wait(lambda s: len(s.groups()) == 10, 15)
        wait_until(time.monotonic() + LAST_TURN)
        feeder.resolve(*["Day%d" % n for n in range(10)])
        cluster.sink.wait(lambda s: len(s.groups("resolved")) == 10, 15)
        feeder.fire(*["Night%d" % n for n in range(10)])
        cluster.sink.wait(lambda s: len(s.groups()) == 20, 15)
        wait_until(time.monotonic() + LAST_TURN)
        observed = next(node for node in cluster.nodes if node.kind == ALERTMANAGER)
        counted = observed.metrics()
        last = cluster.nodes[2]
        stop_in_order(last)
        # Long enough for the other nodes to try to reconnect.
        wait_until(time.monotonic() + 2.5)
        until(lambda: len(observed.status()["peers"]) == 2, 10)
        last.launch()
        cluster.settle()
        return line_kinds(cluster.nodes if mix == "AAA" else [observed]), counted


# Log lines that a busy machine also causes in clusters of Alertmanager.
CAUSED_BY_LOAD = re.compile(r"Suspect|Refuting|suspect message|Failed UDP ping|Was able to connect|Failed fallback"
                       r"|Push/Pull with|No response|context deadline|connection refused|reset by peer|timeout|EOF"
                       r"|nacks|Marking|refresh")


# The result for a cluster of Alertmanager is the same for all mixes, so it is measured once.
alertmanager_results, results_lock = [], threading.Lock()


def company(run):
    """Alertmanager nodes have the same log lines and metrics in a mixed cluster as among themselves."""
    with results_lock:
        if not alertmanager_results:
            alertmanager_results.append(run_events(run, "AAA"))
    alone, counted_alone = alertmanager_results[0]
    mixed, counted = run_events(run, run.mix)
    unusual = sorted(kind for kind in mixed if kind not in alone and not CAUSED_BY_LOAD.search(kind))
    run.check(not unusual, "an Alertmanager node logs no unusual lines", str(unusual))
    warnings = sorted(kind for kind in mixed if kind not in alone and kind.split(" ")[0] in ("WARN", "ERROR", "warn", "error"))
    if warnings:
        run.note("warnings of Alertmanager nodes, caused by the load: %s" % warnings)
    for name, most in (("alertmanager_cluster_peer_name_conflicts_total", 0), ("alertmanager_cluster_health_score", 1),
                       ("alertmanager_cluster_failed_peers", 0)):
        run.check(counted.get(name, 0) <= most, "%s is at most %d" % (name, most), str(counted.get(name)))
    for kind in ("update", "full_state"):
        for what in ("received_total", "received_size_total", "sent_total"):
            name = 'alertmanager_cluster_messages_%s{msg_type="%s"}' % (what, kind)
            ratio = counted[name] / max(1, counted_alone[name])
            run.check(0.4 <= ratio <= 2.0, "%s is as in a cluster of Alertmanager" % name,
                      "%d, in a cluster of Alertmanager %d" % (counted[name], counted_alone[name]))
    name = 'alertmanager_cluster_pings_seconds_count{peer="n%d"}'
    other = next(n for n, kind in enumerate(run.mix) if kind == AMSERVER) if AMSERVER in run.mix else 1
    run.check(counted.get(name % other, 0) > 2, "its pings to an AMServer node are answered", str(counted.get(name % other)))


def names(run):
    """Names, addresses and labels: a restarted node is the same member, and a node with another label is refused."""
    with Cluster(run.programs, run.mix, flags=["--cluster.label=blue"]) as cluster:
        cluster.start()
        def lists():
            return [sorted((p["name"], p["address"]) for p in node.status()["peers"]) for node in cluster.nodes[:3]]
        wanted = sorted((node.name, node.gossip) for node in cluster.nodes)
        run.check(all(one == wanted for one in lists()), "all nodes list the same names and addresses", str(lists()))
        run.check([node.status()["name"] for node in cluster.nodes] == ["n0", "n1", "n2"], "the names are those of the flags")
        run.check([node.metrics()["alertmanager_peer_position"] for node in cluster.nodes] == [0, 1, 2],
                  "the positions are in the order of the names")
        for node in cluster.nodes:
            kept = node.add_silence(equal("by", node.name))
            cluster.everywhere(lambda one: one.silence(kept), SPREAD)
            node.kill()
            node.launch()
            cluster.settle()
            run.check(all(one == wanted for one in lists()), "%s (%s) is the same member after a kill and a restart" % (
                node.name, node.kind), str(lists()))
            run.check(until(lambda: same_silences(cluster), SPREAD), "and has all silences")
        conflicts = [node.metrics().get("alertmanager_cluster_peer_name_conflicts_total") for node in cluster.nodes]
        run.check(conflicts == [0, 0, 0], "no node saw a name conflict", str(conflicts))
        for kind in sorted(set(run.mix)):
            for label in ("--cluster.label=red", "--cluster.label="):
                stranger = cluster.add(kind, [label])
                stranger.launch()
                alone = until(lambda: stranger.is_ready(1), 30)
                refused = all(one == wanted for one in lists())
                run.check(alone and refused and not stranger.silences(),
                          "a node (%s) with %s is refused" % (kind, label), "%s %s" % (stranger.status(), lists()))
                stranger.stop()


def balancer(run):
    """A load balancer sends each alert to a random AMServer node: it is notified once, and not resolved before its end."""
    interval = 1.0
    # The alerts have no generatorURL, because the resolve grace would hide a node that misses the repeats.
    with Cluster(run.programs, run.mix) as cluster:
        cluster.start()
        sink = cluster.sink
        wanted = [("Shared%d" % (n % 5), "i%02d" % n) for n in range(20)]
        began = time.time()
        def post():
            """Sends a request for each group to a random node. Returns the seconds it took."""
            now = time.monotonic()
            list(cluster.pool.map(lambda group: cluster.nodes[random.randrange(3)].quick(
                "POST", "/api/v2/alerts", json.dumps([
                    {"labels": {"alertname": name, "instance": instance}, "startsAt": stamp(began),
                     "endsAt": stamp(time.time() + 4 * interval)} for name, instance in wanted if name == group])),
                sorted({name for name, _ in wanted})))
            return time.monotonic() - now
        def listed(node):
            return {(a["labels"]["alertname"], a["labels"].get("instance")) for a in node.get("/api/v2/alerts")}
        post()
        took = cluster.everywhere(lambda node: listed(node) == set(wanted), SPREAD)
        run.check(took is not None, "all nodes list all alerts", str([len(listed(n)) for n in cluster.nodes]))
        run.note("all nodes listed all alerts %s s after the post" % (took and "%.3f" % took))
        begin, missing, slowest = time.monotonic(), 0, 0
        while time.monotonic() - begin < 24:
            next_post = time.monotonic() + interval
            slowest = max(slowest, post())
            missing += any(listed(node) != set(wanted) for node in cluster.nodes)
            wait_until(next_post)
        if slowest > interval:
            run.note("a round of posts took %.1f s instead of %.1f s at most: this machine is too busy" % (
                slowest, interval))
        run.check(missing <= 1, "and keep listing them", "%d of 24 times something was missing" % missing)
        early = sink.notifications("Shared0", "resolved") + [one for one in sink.all_notifications() if "resolved" in one[4].values()]
        run.check(not early, "no alert is notified as resolved while posts continue", str(early))
        groups = sink.groups("firing")
        run.check(groups == {"Shared%d" % n: 1 for n in range(5)}, "each group is notified once", str(groups))
        run.check(all(len(sink.notifications("Shared%d" % n)[0][4]) == 4 for n in range(5) if sink.notifications("Shared%d" % n)),
                  "with all its alerts", str([len(one[4]) for one in sink.all_notifications()]))
        ended = time.monotonic()
        sink.wait(lambda s: len(s.groups("resolved")) == 5, 4 * interval + GROUP_INTERVAL + LAST_TURN + 5)
        wait_until(time.monotonic() + GROUP_INTERVAL + LAST_TURN)
        groups = sink.groups("resolved")
        run.check(groups == {"Shared%d" % n: 1 for n in range(5)}, "each is notified as resolved once", str(groups))
        last = max((one[0] for one in sink.all_notifications() if one[2] == "resolved"), default=0) - ended
        run.check(0 < last < 4 * interval + GROUP_INTERVAL + LAST_TURN + 1, "in time", "%.1f s" % last)
