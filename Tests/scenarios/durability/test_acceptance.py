"""The shortest path through the released program."""

import json
import re
import subprocess
import time

import pytest
import requests

from scenarios.support import eventually, stamp

pytestmark = [pytest.mark.ci, pytest.mark.part("acceptance")]

TIMEOUT = 30


def test_a_server_starts_notifies_silences_and_stops(amserver, receiver, tmp_path, exit_stack):
    route = {"receiver": "demo", "group_by": ["alertname"], "group_wait": "1s", "group_interval": "2s"}
    receivers = [{"name": "demo", "webhook_configs": [{"url": receiver.url}]}]
    (tmp_path / "alertmanager.yml").write_text(json.dumps({"route": route, "receivers": receivers}))
    # The system chooses the port, which only the log on standard error reveals.
    command = [amserver, "--web.listen-address=127.0.0.1:0", "--cluster.listen-address="]
    log = tmp_path / "log"
    server = subprocess.Popen(command, cwd=tmp_path, stderr=exit_stack.enter_context(log.open("w")))
    exit_stack.callback(server.kill)
    client = exit_stack.enter_context(requests.Session())
    client.trust_env = False

    def address():
        return re.search(r'msg="Listening on".* address=(127\.0\.0\.1:\d+)', log.read_text())

    def post(path, body):
        assert client.post(f"{url}/api/v2/{path}", json=body, timeout=TIMEOUT).status_code == 200

    def notifications():
        bodies = [request.json for request in receiver.matching("POST")]
        return [(body["status"], body["groupLabels"]["alertname"], len(body["alerts"])) for body in bodies]

    url = "http://" + eventually("the server listens", address, TIMEOUT)[1]
    eventually("the server is ready", lambda: client.get(f"{url}/-/ready", timeout=TIMEOUT).ok, TIMEOUT)

    disks = [{"labels": {"alertname": "DiskFull", "instance": name}} for name in "abc"]
    slow = {"labels": {"alertname": "Slow", "instance": "a"}}
    post("alerts", [disks[0] | {"annotations": {"summary": "a has 1 % left"}}, *disks[1:], slow])
    now = int(time.time())
    silence = {
        "matchers": [{"name": "alertname", "value": "Slow", "isRegex": False, "isEqual": True}],
        "startsAt": stamp(now),
        "endsAt": stamp(now + 600),
        "createdBy": "demo",
        "comment": "known",
    }
    post("silences", silence)
    eventually("three alerts fire", lambda: ("firing", "DiskFull", 3) in notifications(), TIMEOUT)

    post("alerts", [alert | {"endsAt": stamp(now - 1)} for alert in disks])
    eventually("they are resolved", lambda: ("resolved", "DiskFull", 3) in notifications(), TIMEOUT)
    assert "Slow" not in {name for _, name, _ in notifications()}

    server.terminate()
    assert server.wait() == 0
