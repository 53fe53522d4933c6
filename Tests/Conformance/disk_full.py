#!/usr/bin/env python3
"""Fills the disk of a server, which must still notify, refuse silences, and recover.

    disk_full.py SERVER

The data folder is a small file system in memory. While it is full:
  - POST of alerts answers 200, and the alerts are listed and notified;
  - POST of a silence answers 503;
  - amserver_journal_healthy is 0 and the log has an error line of the journal.
When there is space again, the metric is 1 within half a minute, and silences are accepted. After kill -9 and a restart
every alert and silence that was answered with 200 is there, and no group is notified again.
Then the server is killed and started while the disk is full, and while it is read-only: it has its old state, accepts
and notifies alerts, refuses silences, and writes everything when the disk works again.
If mounting is not allowed, not even in a mount namespace, nothing is tested and the exit code is 0.
"""

import argparse
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from datetime import datetime, timezone

from fake_receiver import FakeReceiver
from server_process import Server, TestError, fill_disk

CONFIGURATION = """
route:
  receiver: far
  group_by: [alertname]
  group_wait: 200ms
  group_interval: 1h
  repeat_interval: 4h
receivers:
- name: far
  webhook_configs:
  - url: http://127.0.0.1:%d/
"""
SIZE = 24 << 20
INSIDE = "DISK_FULL_INSIDE"


def stamp(seconds):
    return datetime.fromtimestamp(seconds, timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.000Z")


def mounted(folder):
    """Mounts a file system of SIZE bytes. Returns whether that was possible."""
    command = ["mount", "-t", "tmpfs", "-o", "size=%d" % SIZE, "tmpfs", folder]
    return subprocess.run(command, capture_output=True).returncode == 0


def can_have_namespace():
    return bool(shutil.which("unshare")) and subprocess.run(
        ["unshare", "--map-root-user", "--mount", "true"], capture_output=True).returncode == 0


class Check:
    """The test of one server. Prints a line for each check."""

    def __init__(self, server, receiver, data):
        self.server, self.receiver, self.data = server, receiver, data
        self.faults = 0
        self.alerts = set()
        self.silences = set()

    def want(self, condition, text):
        print("%s  %s" % ("ok   " if condition else "FAULT", text))
        self.faults += 0 if condition else 1

    def post(self, name, count=200):
        """Posts alerts of one group, with texts that the journal cannot shorten. Returns the status."""
        now = time.time()
        status, _ = self.server.json("POST", "/api/v2/alerts", json.dumps([{
            "labels": {"alertname": name, "instance": "machine-%04d" % number},
            "annotations": {"description": os.urandom(108).hex()},
            "startsAt": stamp(now), "endsAt": stamp(now + 7200)} for number in range(count)]))
        if status == 200:
            self.alerts |= {(name, "machine-%04d" % number) for number in range(count)}
        return status

    def silence(self, comment):
        now = time.time()
        status, body = self.server.json("POST", "/api/v2/silences", json.dumps({
            "matchers": [{"name": "alertname", "value": "none", "isRegex": False, "isEqual": True}],
            "startsAt": stamp(now), "endsAt": stamp(now + 7200), "createdBy": "disk_full", "comment": comment}))
        if status == 200:
            self.silences.add(json.loads(body)["silenceID"])
        return status

    def listed(self):
        return {(alert["labels"]["alertname"], alert["labels"]["instance"])
                for alert in json.loads(self.server.json("GET", "/api/v2/alerts")[1])}

    def notified(self):
        return [json.loads(entry["body"])["groupLabels"]["alertname"] for entry in self.receiver.requests()]

    def healthy(self):
        for line in self.server.request("GET", "/metrics")[2].splitlines():
            if line.startswith("amserver_journal_healthy "):
                return float(line.split()[1])
        return None

    def until(self, seconds, condition):
        end = time.monotonic() + seconds
        while not condition():
            if time.monotonic() > end:
                return False
            time.sleep(0.05)
        return True

    def fill(self):
        """Fills the disk."""
        fill_disk(self.data)

    def run(self):
        self.want(self.post("Before") == 200, "alerts are accepted before")
        self.want(self.silence("before") == 200, "a silence is accepted before")
        self.want(self.until(10, lambda: "Before" in self.notified()), "the webhook is notified before")
        self.want(self.healthy() == 1, "the metric is 1 before")

        self.fill()
        statuses = [self.post("During%02d" % number) for number in range(20)]
        self.want(statuses == [200] * 20, "alerts are accepted while the disk is full")
        self.want(self.until(10, lambda: self.healthy() == 0), "the metric is 0")
        self.want(self.silence("during") == 503, "a silence is refused with 503")
        self.want(self.alerts <= self.listed(), "all alerts are listed")
        wanted = {"During%02d" % number for number in range(20)}
        self.want(self.until(15, lambda: wanted <= set(self.notified())), "the webhook is notified of all of them")
        self.want(self.post("Late", 1) == 200, "one more alert is accepted")
        self.want(self.until(10, lambda: "Late" in self.notified()), "the webhook is notified of it")
        lines = [line for line in self.server.log_text().splitlines() if "component=journal" in line]
        self.want(any("level=ERROR" in line for line in lines), "the log has an error line of the journal")

        os.unlink(os.path.join(self.data, "filler"))
        self.want(self.until(30, lambda: self.healthy() == 1), "the metric is 1 when there is space again")
        self.want(self.until(10, lambda: self.silence("after") == 200), "a silence is accepted again")
        self.want(self.post("After") == 200, "alerts are accepted again")
        self.want(self.until(10, lambda: "After" in self.notified()), "the webhook is notified of them")
        time.sleep(1)
        before = len(self.notified())
        self.server.kill()
        self.server.start()
        self.kept("after kill -9")
        time.sleep(2)
        self.want(len(self.notified()) == before, "no notification is repeated")
        self.start_on("full", self.fill, lambda: os.unlink(os.path.join(self.data, "filler")))
        self.start_on("read-only", lambda: self.remount("ro"), lambda: self.remount("rw"))

    def remount(self, mode):
        subprocess.run(["mount", "-o", "remount," + mode, self.data], check=True)

    def kept(self, when):
        self.want(self.alerts <= self.listed(), "all %d alerts are there %s" % (len(self.alerts), when))
        found = {s["id"] for s in json.loads(self.server.json("GET", "/api/v2/silences")[1])}
        self.want(self.silences <= found, "all %d silences are there %s" % (len(self.silences), when))

    def start_on(self, state, break_disk, repair):
        """Kills the server, breaks the disk, and starts the server again."""
        self.server.kill()
        # SQLite creates this file again from the log. Without it, a start must write to the disk.
        os.unlink(os.path.join(self.data, "amserver.db-shm"))
        break_disk()
        self.server.start()
        when = "after a start on a %s disk" % state
        self.kept(when)
        name = "Start-" + state
        self.want(self.post(name, 5) == 200, "alerts are accepted " + when)
        self.want(self.until(10, lambda: name in self.notified()), "the webhook is notified of them")
        self.want(self.until(10, lambda: self.healthy() == 0), "the metric is 0")
        self.want(self.silence(name) == 503, "a silence is refused with 503")
        repair()
        self.want(self.until(30, lambda: self.healthy() == 1), "the metric is 1 when the disk works again")
        self.want(self.until(10, lambda: self.silence(name) == 200), "a silence is accepted again")
        self.server.kill()
        self.server.start()
        self.kept("after kill -9")


def main():
    arguments = argparse.ArgumentParser(description="Fills the disk of a server; see the top of the file.")
    arguments.add_argument("program", nargs="?", metavar="SERVER")
    arguments.add_argument("--server")
    options = arguments.parse_args()
    program = options.program or options.server
    if not program:
        arguments.error("the server is missing")
    folder = tempfile.mkdtemp(prefix="disk-full-")
    data = os.path.join(folder, "data")
    os.mkdir(data)
    if not mounted(data):
        shutil.rmtree(folder)
        if INSIDE not in os.environ and can_have_namespace():
            os.environ[INSIDE] = "1"
            os.execvp("unshare", ["unshare", "--map-root-user", "--mount", sys.executable] + sys.argv)
        print("skipped: mounting a small file system is not allowed here")
        return 77
    receiver = FakeReceiver()
    server = Server(program, CONFIGURATION % receiver.ports["http"], ["--cluster.listen-address="], folder)
    try:
        server.start()
        check = Check(server, receiver, data)
        check.run()
        print("disk full: %d faults" % check.faults)
        return 1 if check.faults else 0
    except TestError as error:
        print("FAULT  " + str(error))
        return 1
    finally:
        server.stop()
        receiver.stop()
        subprocess.run(["umount", data], capture_output=True)
        shutil.rmtree(folder, ignore_errors=True)


if __name__ == "__main__":
    sys.exit(main())
