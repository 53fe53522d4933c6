"""Scenes for clusters. Each is a function that gets a run, which has the programs, the mix and `check`."""

import json
import os
import threading
import time

from mesh_nodes import GROUP_INTERVAL, ALERTMANAGER, AMSERVER, PEER_TIMEOUT, Cluster, Sink, until, wait_until

# Position 2 waits two peer timeouts longer than the first node. A busy machine needs a bit more.
LAST_TURN = 2 * PEER_TIMEOUT + 1.0
# The limit for an update to reach all nodes at a gossip interval of 50 ms.
SPREAD = 5.0


def equal(name, value="x"):
    return [{"name": name, "value": value}]


def same_silences(cluster, count=None):
    """Whether all nodes list exactly the same silences."""
    lists = [node.silences() for node in cluster.up()]
    return all(one == lists[0] for one in lists) and (count is None or len(lists[0]) == count)


def talk(run):
    """Silences are created, edited and expired on all nodes; alerts are notified once; the log is replicated."""
    with Cluster(run.programs, run.mix) as cluster:
        cluster.start()
        check_silences(run, cluster)
        check_notifications(run, cluster)
        check_failover(run, cluster)


def check_silences(run, cluster):
    nodes = cluster.nodes
    for index, node in enumerate(nodes):
        editor, ender = nodes[(index + 1) % 3], nodes[(index + 2) % 3]
        identity = node.add_silence(equal("made", node.name), "made on " + node.name)
        took = cluster.everywhere(lambda one: one.silence(identity) is not None, SPREAD)
        run.check(took is not None, "a silence created on %s (%s) is on all nodes" % (node.name, node.kind))
        edited = editor.add_silence(equal("made", node.name), "edited on " + editor.name, 7200, identity)
        took = cluster.everywhere(
            lambda one: (one.silence(edited) or {}).get("comment") == "edited on " + editor.name, SPREAD)
        run.check(took is not None and edited == identity,
                  "edited on %s (%s), it keeps its id and is on all nodes" % (editor.name, editor.kind))
        ender.expire(edited)
        took = cluster.everywhere(lambda one: one.silence(edited)["status"]["state"] == "expired", SPREAD)
        run.check(took is not None, "expired on %s (%s), it is expired on all nodes" % (ender.name, ender.kind))
    changed = nodes[0].add_silence(equal("replaced"), "before")
    cluster.everywhere(lambda one: one.silence(changed) is not None, SPREAD)
    instead = nodes[1].add_silence(equal("replaced", "y"), "after", identity=changed)
    took = cluster.everywhere(
        lambda one: one.silence(instead) and one.silence(changed)["status"]["state"] == "expired", SPREAD)
    run.check(took is not None and instead != changed, "an edit of the matchers expires it and creates a new one")
    run.check(until(lambda: same_silences(cluster), SPREAD), "all nodes list exactly the same silences")
    identity = nodes[2].add_silence(
        [{"name": "alertname", "value": "Silenced.*", "isRegex": True}, {"name": "severity", "value": "none",
                                                                       "isEqual": False}])
    run.check(cluster.everywhere(lambda one: one.silence(identity), SPREAD) is not None,
              "a silence with a regular expression and a negation is on all nodes")


def check_notifications(run, cluster):
    sink, feeder = cluster.sink, cluster.feed()
    feeder.fire("Once", "Kept", "SilencedByAll", "Again")
    notified = sink.wait(lambda s: {"Once", "Kept", "Again"} <= set(s.groups()), 10)
    run.check(notified, "alerts are notified", str(sink.groups()))
    if not notified:
        return
    first = sink.notifications("Once")[0]
    wait_until(first[0] + LAST_TURN)
    run.check(len(sink.notifications("Once")) == 1, "once", str(sink.notifications("Once")))
    run.check(first[1] == "n0", "by the first node", first[1])
    # All flushes end within three of the four seconds, so the alerts do not resolve during a flush.
    feeder.resolve("Once")
    resolved = sink.wait(lambda s: s.notifications("Once", "resolved"), GROUP_INTERVAL + LAST_TURN + 5)
    run.check(resolved, "the resolved alert is notified")
    wait_until((sink.notifications("Once")[-1])[0] + LAST_TURN)
    run.check([one[2] for one in sink.notifications("Once")] == ["firing", "resolved"], "once", str(sink.notifications("Once")))


def check_failover(run, cluster):
    sink, (first, *others) = cluster.sink, cluster.nodes
    dropped = first.add_silence(equal("dropped"), "expired while a node is down")
    cluster.everywhere(lambda one: one.silence(dropped), SPREAD)
    first.stop()
    # The others flush its groups within an interval, and then wait for their turn.
    gone = until(lambda: all(len(one.status()["peers"]) == 2 for one in others), 15)
    run.check(gone, "a stopped node has left the cluster")
    wait_until(time.monotonic() + GROUP_INTERVAL + PEER_TIMEOUT + 0.5)
    run.check(len(sink.notifications("Kept")) == 1, "the others do not repeat its notifications", str(sink.notifications("Kept")))
    others[0].expire(dropped)
    feeder = cluster.feeder
    feeder.fire("Meanwhile")
    run.check(sink.wait(lambda s: s.notifications("Meanwhile"), 10), "another node notifies a new alert")
    first.launch()
    cluster.settle()
    back = time.monotonic()
    wait_until(back + GROUP_INTERVAL + 1)
    run.check(len(sink.notifications("Kept")) == 1 and len(sink.notifications("Meanwhile")) == 1,
              "after its start, it repeats no notification", str(sink.groups()))
    run.check(same_silences(cluster) and first.silence(dropped)["status"]["state"] == "expired",
              "and lists the same silences: an expired one does not come back")
    repeats = [one[0] for one in sink.notifications("Again")]
    gaps = [b - a for a, b in zip(repeats, repeats[1:])]
    run.check(gaps and min(gaps) >= 5.8 and max(gaps) <= 6 + GROUP_INTERVAL + LAST_TURN + 2 and not sink.notifications(
        "SilencedByAll"), "all nodes together keep repeat_interval, silenced alerts are not notified",
        "gaps %s, silenced notified %d times" % (["%.1f" % g for g in gaps], len(sink.notifications("SilencedByAll"))))


def files(run):
    """A single node switches between the programs with the same folder: silences stay, and no notification is repeated."""
    kinds = run.mix
    attempts = 'alertmanager_notification_latency_seconds_count{integration="webhook"}'
    with Cluster(run.programs, kinds[0], peers=False, sink=Sink({"http": [{"responses": [{"delay": 0.3}]}]})) as cluster:
        cluster.start()
        node, sink = cluster.nodes[0], cluster.sink
        kept = node.add_silence(equal("alertname", "Silenced"), "stored in a file: \u201cquotes\u201d, ümläut")
        over = node.add_silence(equal("over"), "expired")
        node.expire(over)
        node.add_silence(equal("later"), "pending", 7200, starts=time.time() + 3600)
        node.add_silence([{"name": "a b", "value": 'q"\\\n', "isRegex": False},
                          {"name": "instance", "value": "x.*|y", "isRegex": True, "isEqual": False}], "odd matchers")
        feeder = cluster.feed()
        feeder.fire("Kept", "Silenced")
        sink.wait(lambda s: s.notifications("Kept"), 10)
        before = node.silences()
        for index, kind in enumerate(kinds[1:], 1):
            step = "from %s to %s" % (kinds[index - 1], kind)
            # Both programs cancel a request that has no response yet, and send it again after the start.
            run.check(until(lambda: node.metrics()[attempts] >= 1, 10), "%s: the old program has its response" % step)
            code = stop_in_order(node)
            run.check(code == 0, "%s: the old program stops with status 0" % step, "status %s" % code)
            names = sorted(os.listdir(os.path.join(node.folder, "data")))
            node.switch_to(kind)
            node.launch()
            after = node.silences()
            run.check(after == before, "%s: the same silences" % step,
                      "%d before, %d after; files %s" % (len(before), len(after), names))
            until(lambda: node.is_ready(1), 20)
            count = len(sink.notifications("Kept"))
            wait_until(time.monotonic() + GROUP_INTERVAL + 2)
            run.check(len(sink.notifications("Kept")) == count == 1 and not sink.notifications("Silenced"),
                      "%s: no notification is repeated" % step, str(sink.groups()))
            fresh = "New%d" % index
            feeder.fire(fresh)
            run.check(sink.wait(lambda s: s.notifications(fresh), 10), "%s: a new alert is notified" % step)
            node.add_silence(equal("step", str(index)), "created by " + kind)
            before = node.silences()
        run.check(kept in before, "the first silence is still there")
        wait_until(time.monotonic() + 0.5)
        twice = {name: count for name, count in sink.groups().items() if count > 1}
        run.check(not twice, "in total, nothing was notified twice", str(twice))


def stop_in_order(node):
    """Stops a node with SIGTERM. Returns the exit code."""
    node.stop()
    return node.process.returncode


def rolling(run):
    """A rolling upgrade to the other program and back, with the same folders: no notification is lost or repeated."""
    there = run.mix[-1]
    with Cluster(run.programs, run.mix[:3]) as cluster:
        cluster.start()
        sink, feeder = cluster.sink, cluster.feed()
        silence_id = cluster.nodes[0].add_silence([{"name": "alertname", "value": "Silenced.*", "isRegex": True}])
        feeder.fire(*["Steady%d" % n for n in range(10)], "SilencedOne", "SilencedTwo")
        run.check(sink.wait(lambda s: len(s.groups()) >= 10, 15), "all alerts are notified before the first step",
                  str(sink.groups()))
        step, kinds = 0, {}
        for target in (there, run.mix[0]):
            for node in cluster.nodes:
                step += 1
                roll(run, cluster, node, target, step)
                kinds[step] = {one.name: one.kind for one in cluster.nodes}
        wait_until(time.monotonic() + GROUP_INTERVAL + LAST_TURN)
        firing = sink.groups("firing")
        wanted = ["Steady%d" % n for n in range(10)] + [
            kind + str(n) for n in range(1, step + 1) for kind in ("Down", "Back")]
        lost = [name for name in wanted if name not in firing]
        run.check(not lost, "no notification is lost in %d steps" % step, str(lost))
        steady = {name: [(round(t, 1), sender) for t, sender, *_ in sink.notifications(name)] for name in wanted
                  if firing.get(name, 0) > 1 and not (name.startswith("Down"))}
        run.check(not steady, "no alert that keeps firing is notified twice", str(steady))
        short = ["Down%d" % n for n in range(1, step + 1)]
        run.check(all(sink.notifications(name, "resolved") for name in short), "each resolved alert is notified as resolved")
        doubled = {name: [(sender, status) for _, sender, status, *_ in sink.notifications(name)] for name in short
                   if [one[2] for one in sink.notifications(name)] != ["firing", "resolved"]}
        # If an alert resolves while an Alertmanager node waits for its turn, that node still notifies it as firing. An
        # AMServer node is then right to notify the resolution again.
        wrong = [name for name, found in doubled.items() if [
            sender for sender, status in found[2:] if status == "firing" and kinds[int(name[4:])][sender] == AMSERVER]]
        run.check(not wrong, "no AMServer node notifies a resolved alert as firing again", str(doubled))
        if doubled:
            run.note("repeated by Alertmanager nodes: %s" % doubled)
        run.check(not [name for name in firing if name.startswith("Silenced")], "silenced alerts are not notified")
        run.check(same_silences(cluster) and silence_id in cluster.nodes[2].silences(),
                  "all nodes have the same silences with the same ids")
        run.check(len(cluster.nodes[0].silences()) == step + 1, "and no silence is lost or duplicated")


def roll(run, cluster, node, target, step):
    """One step of an upgrade: a node stops, an alert fires, and the node starts with the other program."""
    sink, feeder = cluster.sink, cluster.feeder
    was = node.kind
    # The scene `goodbye` tests notifications at the moment of the stop.
    wait_until(time.monotonic() + 0.5)
    code = stop_in_order(node)
    feeder.fire("Down%d" % step)
    notified = sink.wait(lambda s: s.notifications("Down%d" % step), 15)
    node.switch_to(target)
    node.launch()
    cluster.settle()
    run.check(notified and code == 0, "step %d, %s from %s to %s: the others notify, and it joins" % (
        step, node.name, was, target), "notified %s, exit code %s" % (notified, code))
    node.add_silence(equal("step", str(step)), "created by %s after its upgrade" % node.name)
    feeder.fire("Back%d" % step)
    sink.wait(lambda s: s.notifications("Back%d" % step), 15)
    feeder.resolve("Down%d" % step)
    sink.wait(lambda s: s.notifications("Down%d" % step, "resolved"), GROUP_INTERVAL + LAST_TURN + 5)


def crash_before(run):
    """The first node is killed before it notifies: the second one notifies once, when it is its turn."""
    with Cluster(run.programs, run.mix) as cluster:
        cluster.start()
        sink, feeder = cluster.sink, cluster.feed()
        begin = feeder.fire("Urgent")
        wait_until(begin + 0.7)
        cluster.nodes[0].kill()
        run.check(sink.wait(lambda s: s.notifications("Urgent"), 10), "it is notified")
        wait_until(time.monotonic() + LAST_TURN + GROUP_INTERVAL)
        notified = sink.notifications("Urgent")
        run.check([one[1] for one in notified] == ["n1"], "once, by the second", str(notified))
        run.check(notified and notified[0][0] - begin < 1 + PEER_TIMEOUT + 1.5, "at its turn",
                  "after %.2f s" % (notified[0][0] - begin if notified else -1))


def crash_during(run):
    """The first node is killed while it waits for the answer of the receiver: the second one notifies, too."""
    sink = Sink({"http": [{"responses": [{"delay": 20}], "exhaust": True}]})
    with Cluster(run.programs, run.mix, sink=sink) as cluster:
        cluster.start()
        feeder = cluster.feed()
        feeder.fire("Urgent")
        run.check(sink.wait(lambda s: s.notifications("Urgent"), 10), "the first node starts to notify")
        cluster.nodes[0].kill()
        run.check(sink.wait(lambda s: len(s.notifications("Urgent")) > 1, 10), "another node notifies after the first one was killed")
        wait_until(time.monotonic() + LAST_TURN + GROUP_INTERVAL)
        notified = sink.notifications("Urgent")
        run.check([one[1] for one in notified] == ["n0", "n1"], "only the second node", str(notified))
        run.check(len(notified) > 1 and notified[1][0] - notified[0][0] < PEER_TIMEOUT + 1.5, "at its turn",
                  "%.2f s after" % (notified[1][0] - notified[0][0] if len(notified) > 1 else -1))


def crash_after(run):
    """The first node is killed after it notified and gossiped that: no other node repeats the notification."""
    with Cluster(run.programs, run.mix) as cluster:
        cluster.start()
        sink, feeder = cluster.sink, cluster.feed()
        feeder.fire("Urgent")
        run.check(sink.wait(lambda s: s.notifications("Urgent"), 10), "the first node notifies")
        wait_until(time.monotonic() + 0.4)
        cluster.nodes[0].kill()
        wait_until(time.monotonic() + GROUP_INTERVAL + LAST_TURN)
        run.check(len(sink.notifications("Urgent")) == 1, "killed 0.4 s later, no node repeats it", str(sink.notifications("Urgent")))
        begin = feeder.fire("Next")
        run.check(sink.wait(lambda s: s.notifications("Next"), 10), "the next alert is notified")
        wait_until(time.monotonic() + LAST_TURN)
        notified = sink.notifications("Next")
        run.check([one[1] for one in notified] == ["n1"], "once, by the second", str(notified))
        run.check(notified and notified[0][0] - begin < 2.5, "without a wait, as it is the first one now",
                  "after %.2f s" % (notified[0][0] - begin if notified else -1))


def goodbye(run):
    """The first node is stopped right after it notified many groups: the others learn of that before it ends."""
    with Cluster(run.programs, run.mix) as cluster:
        cluster.start()
        sink, feeder = cluster.sink, cluster.feed()
        names = ["Last%02d" % n for n in range(40)]
        feeder.fire(*names)
        run.check(sink.wait(lambda s: len(s.groups()) == len(names), 10), "it notifies %d groups" % len(names))
        # Now the last answer is read and on disk.
        wait_until(time.monotonic() + 0.1)
        begin = time.monotonic()
        code = stop_in_order(cluster.nodes[0])
        took = time.monotonic() - begin
        wait_until(time.monotonic() + GROUP_INTERVAL + LAST_TURN)
        twice = {name: [one[1] for one in sink.notifications(name)] for name in names if len(sink.notifications(name)) > 1}
        text = "stopped right after, no other node repeats them"
        if run.mix[0] == AMSERVER:
            run.check(not twice, text, "%d of %d" % (len(twice), len(names)))
        else:
            run.note("%s: except for %d of %d" % (text, len(twice), len(names)))
        run.check(code == 0 and took < 5, "it stops with status 0 within 5 s", "status %s, %.1f s" % (code, took))
        begin = time.monotonic()
        list(cluster.pool.map(stop_in_order, cluster.nodes[1:]))
        took = time.monotonic() - begin
        text = "the others, stopped at the same time, end within 5 s"
        if ALERTMANAGER in run.mix:
            run.note("%s: %.1f s" % (text, took))
        else:
            run.check(took < 5, text, "%.1f s" % took)


def crossing(run):
    """Alerts resolve at all times between two flushes: each is notified once as firing and once as resolved."""
    with Cluster(run.programs, run.mix) as cluster:
        cluster.start()
        sink, feeder = cluster.sink, cluster.feed()
        names = ["Cross%02d" % n for n in range(24)]
        # As after a restart, the first node flushes 0.6 s after the others, while the second one waits for its turn.
        feeder.fire_apart(names, 0.6)
        run.check(sink.wait(lambda s: len(s.groups()) == len(names), 15), "all are notified")
        begin = sink.notifications(names[0])[0][0]
        for index, name in enumerate(names):
            wait_until(begin + GROUP_INTERVAL - 0.9 + index * GROUP_INTERVAL / len(names))
            feeder.resolve(name)
        run.check(sink.wait(lambda s: len(s.groups("resolved")) == len(names), GROUP_INTERVAL + LAST_TURN + 10),
                  "all are notified as resolved")
        wait_until(time.monotonic() + GROUP_INTERVAL + LAST_TURN)
        wrong = {name: [(sender, status) for _, sender, status, *_ in sink.notifications(name)] for name in names
                 if [one[2] for one in sink.notifications(name)] != ["firing", "resolved"]}
        if ALERTMANAGER in run.mix:
            run.note("%d of %d were repeated" % (len(wrong), len(names)))
        else:
            run.check(not wrong, "each once firing, once resolved", str(wrong))


def outage(run):
    """The receiver answers 500 for some time and then 200: each group is delivered once."""
    sink = Sink()
    sink.receiver.script = {"http": [{"responses": [{"status": 500}]}]}
    with Cluster(run.programs, run.mix, sink=sink) as cluster:
        cluster.start()
        feeder = cluster.feed()
        feeder.fire(*["Out%d" % n for n in range(5)])
        sink.wait(lambda s: len({one[1] for one in s.all_notifications()}) == 3, 30)
        run.check(len({one[1] for one in sink.all_notifications()}) == 3, "all three nodes try during the outage")
        with sink.receiver.lock:
            sink.receiver.script = {}
            tried = len(sink.receiver.received)
        run.check(sink.wait(lambda s: len({json_group(e) for e in s.receiver.received[tried:]}) == 5, 60), "all groups are notified after it")
        wait_until(time.monotonic() + GROUP_INTERVAL + LAST_TURN + 4)
        taken = {}
        for one in sink.receiver.requests():
            if one["answer"].get("status") == 200:
                taken[json_group(one)] = taken.get(json_group(one), 0) + 1
        twice = {name: count for name, count in taken.items() if count > 1}
        if ALERTMANAGER in run.mix:
            run.note("after the outage %d of 5 were delivered more than once: %s" % (len(twice), twice))
            run.check(len(taken) == 5, "all are delivered", str(taken))
        else:
            run.check(len(taken) == 5 and not twice, "each is delivered once", str(taken))


def json_group(entry):
    return json.loads(entry["body"])["groupLabels"].get("alertname")


def large(run):
    """Silences of up to 60 KB, created on all nodes at the same time, reach all nodes."""
    with Cluster(run.programs, run.mix, flags=["--cluster.pushpull-interval=10s"]) as cluster:
        cluster.start()
        one = cluster.nodes[0].add_silence(equal("huge"), "w" * 60000)
        took = cluster.everywhere(lambda node: node.silence(one) is not None, 10)
        run.check(took is not None, "a silence of 60 KB is on all nodes", "")
        run.note("a silence of 60 KB was on all nodes after %s s" % (took and "%.3f" % took))
        begin = time.monotonic()

        def make(node, offset):
            for n in range(100):
                size = 1000 + 59000 * (n % 10) // 9 if n % 2 else 20
                node.add_silence(equal("burst", "%d-%d" % (offset, n)), "w" * size)
        makers = [threading.Thread(target=make, args=(node, index * 4 + part))
                  for index, node in enumerate(cluster.nodes) for part in range(2)]
        for maker in makers:
            maker.start()
        for maker in makers:
            maker.join()
        made = time.monotonic() - begin
        count = 601
        took = cluster.everywhere(lambda node: node.active_silences() == count, 60)
        run.check(took is not None, "600 silences of 20 B to 60 KB are on all nodes within 60 s",
                  str([node.active_silences() for node in cluster.nodes]))
        run.note("600 silences created in %.1f s, on all nodes %s s after the last" % (made, took and "%.2f" % took))
        run.check(until(lambda: same_silences(cluster), 10), "all nodes list exactly the same silences")
        run.check(all(len(node.status()["peers"]) == 3 for node in cluster.nodes), "all nodes are still members")


