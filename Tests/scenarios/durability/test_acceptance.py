"""The shortest path through the released program."""

import json
import re
import time

import pytest

from scenarios.support import eventually, stamp

pytestmark = [pytest.mark.ci, pytest.mark.part("acceptance")]

TIMEOUT = 30


def test_a_server_starts_notifies_silences_and_stops(start_server, receiver):
    route = {"receiver": "demo", "group_by": ["alertname"], "group_wait": "1s", "group_interval": "2s"}
    receivers = [{"name": "demo", "webhook_configs": [{"url": receiver.url}]}]
    server = start_server({"route": route, "receivers": receivers}, ["--web.listen-address=127.0.0.1:0"])

    def chosen_ports():
        logged = re.findall(r'msg="Listening on".* address=127\.0\.0\.1:(\d+)', server.log_text())
        return set(map(int, logged)) - {server.port}

    def post(path, body):
        assert server.json("POST", f"/api/v2/{path}", json.dumps(body))[0] == 200

    def notifications():
        bodies = [request.json for request in receiver.requests]
        return [(body["status"], body["groupLabels"]["alertname"], len(body["alerts"])) for body in bodies]

    (server.port,) = eventually("the log has the port that the system chose", chosen_ports, TIMEOUT)
    eventually("the server is ready", lambda: server.request("GET", "/-/ready")[0] == 200, TIMEOUT)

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

    server.process.terminate()
    assert server.process.wait() == 0
