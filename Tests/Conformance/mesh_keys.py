"""Unusual groups, routes and labels. Both programs must write the same keys into the notification log, otherwise both
notify."""

import json
import os
import time

from mesh_nodes import Cluster, stamp, wait_until
from mesh_scenes import LAST_TURN, stop_in_order
from mesh_state import alert_hash, read_log

CONFIGURATION = r"""
route:
  receiver: far
  group_by: [alertname]
  group_wait: 1s
  group_interval: 4s
  routes:
  - matchers: ['a="1"', 'b!="two"', 'd=~".+"', 'd!~"p|q"']
    group_by: ['...']
    receiver: far
    continue: true
  - match: {h: "1"}
    match_re: {c: "x.*"}
    group_by: [cluster, alertname, absent]
    receiver: two
    routes:
    - matchers: ['e="q\"uo\\te"']
      receiver: far
      group_by: []
    - matchers: ['z=~"a b|c,d"', 'z!="}"']
      receiver: two
      group_by: [z, aa, a1, a]
  - matchers: ['"foo bar"="x y"']
    group_by: ["foo bar", "größe", alertname]
    receiver: far
  - matchers: ['m=~"a|b"']
    receiver: two
    group_by: [alertname, m]
receivers:
- name: far
  webhook_configs:
  - url: http://%s/
- name: two
  webhook_configs:
  - url: http://SINK/first
  - url: http://SINK/second
    send_resolved: false
"""

ALERTS = [
    {"a": "1", "d": "z", "b": "one"},
    {"a": "1", "d": "\u200bzero width", "tab": "a\tb"},
    {"h": "1", "c": "xyz", "cluster": "c1"},
    {"h": "1", "c": "xyz", "cluster": 'quo"te\\slash\nline'},
    {"h": "1", "c": "x", "e": 'q"uo\\te'},
    {"h": "1", "c": "x", "z": "a b", "a": "3", "a1": "2", "aa": "1"},
    {"h": "1", "c": "x", "z": "c,d", "a1": "\u00a0nobreak"},
    {"foo bar": "x y", "größe": "groß \u2028 \U0001f600"},
    {"m": "a", "control": "\x01\x7f"},
    {"m": "b", "long": "w" * 300},
    {"many%02d" % n: str(n) for n in range(60)},
    {},
]


def keys(run):
    """Every group is notified once by each of its integrations, whatever its labels are."""
    with Cluster(run.programs, run.mix, configuration=CONFIGURATION) as cluster:
        for node in cluster.nodes:
            node.write("alertmanager.yml", cluster.configuration.replace("SINK", cluster.sink.address))
        cluster.start()
        now = time.time()

        def post(ends=None):
            cluster.post([{"labels": dict({"alertname": "Odd%02d" % n}, **labels), "startsAt": stamp(now),
                           "endsAt": stamp(ends or time.time() + 300)} for n, labels in enumerate(ALERTS)])
        post()
        cluster.sink.wait(lambda s: len(senders_of(s)) >= 16, 10)
        wait_until(time.monotonic() + LAST_TURN)
        senders = senders_of(cluster.sink)
        wrong = repeated(cluster.sink)
        run.check(len(senders) >= 16 and not wrong, "%d groups with unusual labels are notified once each" % len(senders),
                  str(wrong or senders))
        stop_in_order(cluster.nodes[0])
        post()
        wait_until(time.monotonic() + 4 + LAST_TURN)
        wrong = repeated(cluster.sink)
        run.check(not wrong, "the other nodes know the notifications of the first one", str(wrong))
        for node in cluster.nodes[1:]:
            stop_in_order(node)
        logs = [read_log(os.path.join(node.folder, "data", "nflog")) for node in cluster.nodes]
        run.check(all(set(log) == set(logs[0]) for log in logs), "their nflog files have the same keys",
                  str([set(log) ^ set(logs[0]) for log in logs]))
        known = {alert_hash(dict({"alertname": "Odd%02d" % n}, **labels)) for n, labels in enumerate(ALERTS)}
        found = set().union(*(entry[1] for log in logs for entry in log.values()))
        run.check(found == known, "the nflog files have the hashes of all alerts", "%d of %d" % (len(found & known), len(known)))


def senders_of(sink):
    """The URLs of the nodes that have notified, for each group and address."""
    out = {}
    for one in sink.receiver.requests():
        body = json.loads(one["body"])
        out.setdefault((body["groupKey"], one["url"].rsplit("/", 1)[1]), []).append(body["externalURL"])
    return out


def repeated(sink):
    """Names the senders, because a cluster of Alertmanager alone also repeats some of this burst under load."""
    return {key: senders for key, senders in senders_of(sink).items() if len(senders) != 1}
