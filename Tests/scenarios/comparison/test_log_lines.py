"""The log lines that guides tell users to look for."""

import json
import re

import pytest

from scenarios.support import Server, eventually, free_port

pytestmark = [pytest.mark.ci, pytest.mark.part("log-lines")]

CONFIGURATION = """
route:
  receiver: nobody
  group_by: [alertname]
  group_wait: 1s
  group_interval: 1s
  routes:
    - {matchers: [alertname=Muted], mute_time_intervals: [always]}
    - {matchers: [alertname=Inactive], active_time_intervals: [never]}
receivers: [{name: nobody}]
inhibit_rules: [{source_matchers: [alertname=Down], target_matchers: [alertname=Inhibited]}]
time_intervals:
  - {name: always, time_intervals: [{years: ["2000:2200"]}]}
  - {name: never, time_intervals: [{years: ["2000"]}]}
"""
NAMES = ("Down", "Muted", "Inactive", "Inhibited", "Silenced")
SILENCE = {
    "matchers": [{"name": "alertname", "value": "Silenced", "isRegex": False}],
    "startsAt": "2000-01-01T00:00:00Z",
    "endsAt": "2100-01-01T00:00:00Z",
    "createdBy": "operator",
    "comment": "maintenance",
}


def play(program, level, exit_stack):
    server = Server(
        program, CONFIGURATION, ["--cluster.listen-address=", f"--log.level={level}"], port=free_port()
    )
    exit_stack.callback(server.stop)
    server.start()
    assert server.json("POST", "/api/v2/silences", json.dumps(SILENCE))[0] == 200
    alerts = [{"labels": {"alertname": name}} for name in NAMES] + [{"labels": {}}]
    assert server.json("POST", "/api/v2/alerts", json.dumps(alerts))[0] == 400
    return server


def lines(server):
    pattern = r'level=(\w+) source=\S+ msg=("(?:Received alert|Notifications |Failed to validate).*)\n'
    return set(re.findall(pattern, server.log_text().replace(" num_alerts=1\n", "\n")))


@pytest.mark.parametrize(("level", "count"), [("debug", 10), ("info", 1)])
def test_arrivals_mutes_and_rejections_read_as_in_alertmanager(
    amserver, alertmanager, exit_stack, level, count
):
    ours, theirs = (play(program, level, exit_stack) for program in (amserver, alertmanager))
    eventually("all lines", lambda: min(len(lines(ours)), len(lines(theirs))) >= count)
    assert lines(ours) == lines(theirs)


def test_a_node_logs_the_silence_of_its_peer(start_server):
    addresses = [f"127.0.0.1:{free_port()}" for _ in range(2)]
    flags = ["--log.level=debug", f"--cluster.peer={addresses[0]}"]
    first, second = (
        start_server(CONFIGURATION, [f"--cluster.listen-address={one}", *flags]) for one in addresses
    )
    silence = json.loads(first.json("POST", "/api/v2/silences", json.dumps(SILENCE))[1])["silenceID"]
    eventually("the line", lambda: re.search(f"Gossiping new silence.*{silence}", second.log_text()))
    assert "Gossiping new silence" not in first.log_text()
