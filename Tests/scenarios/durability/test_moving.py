"""Moves, restores and repairs of the storage directory, as operators' scripts do them."""

import json
import re
import shutil
import subprocess
from collections import Counter
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from scenarios.deployment.reader import block
from scenarios.support import eventually, tools

pytestmark = [pytest.mark.ci, pytest.mark.part("acceptance")]

COPIES = {
    "cp": 'cp -a "$0/." "$1"',
    # Status 1 means that a file has changed meanwhile.
    "tar": '{ tar -C "$0" -c . || [ $? = 1 ]; } | tar -C "$1" -x',
    # By default, rsync skips a file whose size and second are the same, and these moves take less than that.
    "rsync": 'rsync --archive --modify-window=-1 "$0/" "$1"',
}


def after(seconds):
    return (datetime.now(UTC) + timedelta(seconds=seconds)).isoformat()


def copy(tool, source, target):
    if tool == "rsync":
        tools.debian_packages("rsync")
    target.mkdir(exist_ok=True)
    subprocess.run(["bash", "-o", "pipefail", "-c", COPIES[tool], source, target], check=True)


class Node:
    """A server that keeps its directory, with a group for each alert."""

    def __init__(self, start_server, receiver, directory):
        self.start_server, self.receiver, self.directory = start_server, receiver, directory
        self.data = directory / "data"
        self.data.mkdir(parents=True)

    def start(self):
        route = {"receiver": "team", "group_by": ["alertname"], "group_wait": "0s", "group_interval": "100ms"}
        receivers = [{"name": "team", "webhook_configs": [{"url": self.receiver.url}]}]
        (self.directory / "server.log").unlink(missing_ok=True)
        configuration = {"route": route, "receivers": receivers}
        self.server = self.start_server(configuration, [], folder=str(self.directory))
        return self

    def stop(self):
        self.server.stop()
        assert self.server.process.returncode == 0

    def call(self, method, path, body=None):
        status, text = self.server.json(method, "/api/" + path, body and json.dumps(body))
        assert status == 200, text
        return json.loads(text or "null")

    def silences(self):
        found = self.call("GET", "v2/silences")
        return {one["comment"]: one["id"] for one in found if one["status"]["state"] == "active"}

    def silence(self, numbers):
        for number in numbers:
            matchers = [{"name": "host", "value": f"db{number}", "isRegex": False}]
            times = {"startsAt": after(0), "endsAt": after(3600)}
            self.call(
                "POST",
                "v2/silences",
                {"matchers": matchers, "createdBy": "ops", "comment": f"db{number}"} | times,
            )

    def expire(self, numbers):
        ids = self.silences()
        for number in numbers:
            self.call("DELETE", "v2/silence/" + ids[f"db{number}"])

    def post(self, names, seconds=3600):
        self.call(
            "POST",
            "v2/alerts",
            [{"labels": {"alertname": str(name)}, "endsAt": after(seconds)} for name in names],
        )

    def notify(self, names, seconds=3600):
        """Posts alerts, and waits until the server has recorded that their notifications were delivered."""
        expected = self.delivered() + len(names)
        self.post(names, seconds)
        eventually("the notifications", lambda: self.delivered() >= expected)
        # The response waits until everything before it is on disk.
        self.silence(["-sync"])

    def delivered(self):
        metrics = self.server.request("GET", "/metrics")[2].splitlines()
        name = 'alertmanager_notification_latency_seconds_count{integration="webhook"}'
        return sum(int(line.split()[1]) for line in metrics if line.startswith(name))

    def complaints(self):
        """The warnings and errors about the content of files. A busy machine may cause others."""
        return re.findall(r"level=(?:WARN|ERROR).*(?:damaged|state file).*", self.server.log_text())


@pytest.fixture
def node(start_server, receiver, tmp_path):
    return lambda name: Node(start_server, receiver, tmp_path / name)


def messages(receiver):
    return Counter((one.json["status"], one.json["groupLabels"]["alertname"]) for one in receiver.requests)


def begin_work(source):
    source.silence(range(40))
    source.notify(range(10))


def continue_work(source):
    source.expire(range(10))
    source.silence(range(40, 50))
    source.notify(range(5), seconds=0)
    source.notify(range(10, 15))
    # A query waits until the records before it are written.
    source.call("GET", "amserver/v1/history")


def assert_continues(target, silences, receiver):
    """The server has these silences and its alerts, and notifies only of a new one."""
    before = messages(receiver)
    target.start()
    assert target.silences().keys() == silences.keys()
    alerts = {int(alert["labels"]["alertname"]) for alert in target.call("GET", "v2/alerts")}
    assert alerts == set(range(5, 15))
    target.post(range(5, 15))
    # The second message follows after `group_interval`, so each other group was flushed by then.
    target.notify(["New"])
    target.notify(["New"], seconds=0)
    assert "db49" in json.dumps(target.call("GET", "amserver/v1/history"))
    target.stop()
    assert messages(receiver) - before == {("firing", "New"): 1, ("resolved", "New"): 1}
    assert target.complaints() == []


@pytest.mark.parametrize("earlier", ["empty", "older", "running", "killed"])
@pytest.mark.parametrize("tool", [*COPIES, "backup", "archive"])
def test_a_copy_is_right_on_top_of_an_earlier_one(node, receiver, amserver, tmp_path, tool, earlier):
    source, target = node("source").start(), node("target")
    first_tool = tool if tool in COPIES else "cp"
    begin_work(source)
    if earlier == "older":
        source.stop()
    if earlier == "killed":
        source.server.kill()
    if earlier != "empty":
        copy(first_tool, source.data, target.data)
    if earlier in ("older", "killed"):
        source.start()
    continue_work(source)
    silences = source.silences()

    backup = [amserver, "backup", f"--storage.path={source.data}"]
    if tool == "backup":
        subprocess.run([*backup, tmp_path / "backup"], check=True)
        copy("cp", tmp_path / "backup", target.data)
    elif tool == "archive":
        archive = subprocess.check_output([*backup, "--stdout"])
        subprocess.run(["tar", "-xzC", target.data], input=archive, check=True)
    source.stop()
    if tool in COPIES:
        copy(tool, source.data, target.data)
    assert_continues(target, silences, receiver)
    # A backup lacks `amserver.starts`, by which the server reports that the target was killed.
    assert tool not in COPIES or "did not shut down cleanly" not in target.server.log_text()


def test_the_backup_of_a_young_server_replaces_the_state_of_another(node, receiver, amserver, tmp_path):
    source, target = node("source").start(), node("target").start()
    begin_work(source)
    continue_work(source)
    silences = source.silences()
    subprocess.run([amserver, "backup", f"--storage.path={source.data}", tmp_path / "backup"], check=True)
    source.stop()
    target.silence(["-other"])
    target.stop()
    copy("cp", tmp_path / "backup", target.data)
    assert_continues(target, silences, receiver)


def warnings_of_a_run(node):
    """The server is killed, so that it does not write the files again."""
    node.start().silence(["-sync"])
    # The log has a queue of its own, so wait for a later line.
    assert node.server.request("POST", "/-/reload")[0] == 200
    eventually("the log", lambda: "Completed loading of configuration file" in node.server.log_text())
    node.server.kill()
    return node.complaints()


def repair_as_the_manual_says(node, saved):
    commands = block("migrating", "Backup and repair scripts").replace("/backups/silences", str(saved))
    subprocess.run(["sh", "-ec", commands.replace("/var/lib/amserver", str(node.data))], check=True)


def test_restored_silences_get_one_warning_and_return_without_the_journal(node, tmp_path):
    server = node("server").start()
    server.silence(range(3))
    server.stop()
    saved = Path(shutil.copy(server.data / "silences", tmp_path))
    server.start().expire(range(3))
    server.stop()
    # The time of a file can be some milliseconds behind the clock, so the file is written once more.
    server.start().stop()
    shutil.copy(saved, server.data)
    [warning] = warnings_of_a_run(server)
    assert "stay expired" in warning and "file=silences count=3" in warning and "amserver.db*" in warning
    assert "Importing" not in server.server.log_text()
    assert warnings_of_a_run(server) == []
    repair_as_the_manual_says(server, saved)
    assert server.start().silences().keys() == {"db0", "db1", "db2"}
    server.stop()
    assert server.complaints() == [] and "silences=3" in server.server.log_text()


@pytest.mark.parametrize("name", ["silences", "nflog"])
@pytest.mark.parametrize(
    "clear", [Path.unlink, lambda path: path.write_bytes(b"")], ids=["deleted", "emptied"]
)
def test_a_cleared_file_gets_one_warning_and_works_without_the_journal(node, receiver, name, clear):
    server = node("server").start()
    server.notify(["Down"])
    server.stop()
    server.start().stop()
    clear(server.data / name)
    [warning] = warnings_of_a_run(server)
    assert "has no effect" in warning and f"file={name} " in warning
    assert warnings_of_a_run(server) == []
    assert "db-sync" in server.start().silences()
    server.stop()

    clear(server.data / name)
    for file in server.data.glob("amserver.db*"):
        file.unlink()
    assert ("db-sync" in server.start().silences()) == (name != "silences")
    server.post(["Down"])
    server.notify(["New"])
    server.notify(["New"], seconds=0)
    expected = 2 if name == "nflog" else 1
    eventually("the pages", lambda: messages(receiver)["firing", "Down"] == expected)


@pytest.mark.parametrize("ending", ["stop", "kill", "kill and export"])
def test_a_return_from_alertmanager_gets_no_warning(node, amserver, alertmanager, ending):
    server = node("server").start()
    begin_work(server)
    server.stop()
    assert server.complaints() == []
    server.start().expire(range(5))
    if ending == "stop":
        server.stop()
    else:
        server.server.kill()
    if ending == "kill and export":
        subprocess.run([amserver, "export-state", f"--storage.path={server.data}", server.data], check=True)
    server.server.program, server.server.flags = alertmanager, ["--cluster.listen-address="]
    server.server.start()
    server.silence([100])
    server.expire([20])
    server.stop()
    assert warnings_of_a_run(server) == []
    assert "silences=2 log_entries=0" in server.server.log_text()
