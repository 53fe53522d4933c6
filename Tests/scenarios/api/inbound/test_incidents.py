"""An incident begins with a post, and ends with its recovery or by a person."""

import json
from datetime import UTC, datetime, timedelta

import pytest

from scenarios.api.inbound.steps import FORM, PUBLISHED, get, post, signed_path, texts, tool, until
from scenarios.support import free_port

pytestmark = [pytest.mark.ci, pytest.mark.part("inbound")]


def test_a_check_calls_a_key_acknowledges_and_the_recovery_ends_it(server, twilio, amtool):
    path = signed_path(amtool, server, "uptime-kuma")
    assert post(server, signed_path(amtool, server, "cloudwatch"), "cloudwatch-ok") == 200
    assert post(server, path, "uptime-kuma-down") == 200
    [first] = get(server, "alerts")
    server.kill()
    server.start()
    said = twilio.awaited("POST", "Calls").fields["Twiml"]
    assert "Shop: Request failed with status code 502" in said
    twilio.awaited("POST", "Messages")
    action = said.split('action="')[1].split('"')[0].removeprefix(PUBLISHED)
    assert "Acknowledged by phone" in server.request("POST", action, "Digits=1", FORM)[2]

    assert post(server, path, "uptime-kuma-down") == 200
    [second] = get(server, "alerts")
    assert second["startsAt"] == first["startsAt"] and second["endsAt"] > first["endsAt"]
    assert second["status"]["state"] == "suppressed"

    assert post(server, path, "uptime-kuma-up") == 200
    assert get(server, "alerts") == []
    until("the recovery", lambda: any("[RESOLVED] MonitorDown" in text for text in texts(twilio)))
    assert not any("Orders" in text for text in texts(twilio)), texts(twilio)

    calls = len(twilio.matching("POST", "Calls"))
    assert post(server, path, "uptime-kuma-down") == 200
    twilio.awaited("POST", "Calls", calls + 1)


def test_any_node_takes_the_next_post(start, twilio, amtool):
    ports = free_port(), free_port()
    flags = [
        (
            f"--cluster.listen-address=127.0.0.1:{own}",
            f"--cluster.peer=127.0.0.1:{other}",
            "--cluster.gossip-interval=50ms",
            "--cluster.peer-timeout=1s",
        )
        for own, other in (ports, ports[::-1])
    ]
    one, two = start(*flags[0]), start(*flags[1])
    path = signed_path(amtool, one, "healthchecks")
    assert post(one, path, "healthchecks-down") == 200
    [first] = until("the alert at the other node", lambda: get(two, "alerts"))
    assert post(two, path, "healthchecks-down") == 200
    assert [alert["startsAt"] for alert in get(two, "alerts")] == [first["startsAt"]]
    twilio.awaited("POST", "Messages")
    assert post(two, path, "healthchecks-up") == 200
    until("the end at the first node", lambda: get(one, "alerts") == [])
    until("the recovery", lambda: any("[RESOLVED] CheckDown" in text for text in texts(twilio)))

    assert post(one, path, "healthchecks-down") == 200
    until("the next failure at the other node", lambda: get(two, "alerts"))
    tool(amtool, two, "alert", "resolve", "--author=primary", "CheckDown")
    until("the author at the first node", lambda: "by primary" in tool(amtool, one, "history"))


def test_a_person_ends_an_alert_whose_recovery_is_lost(server, twilio, amtool):
    path = signed_path(amtool, server, "healthchecks")

    def fail(count):
        assert post(server, path, "healthchecks-down") == 200
        said = twilio.awaited("POST", "Calls", count).fields["Twiml"]
        until("the text", lambda: sum("FIRING" in text for text in texts(twilio)) == count)
        action = said.split('action="')[1].split('"')[0].removeprefix(PUBLISHED)
        assert "Acknowledged by phone" in server.request("POST", action, "Digits=1", FORM)[2]
        return action.partition("/call")[0]

    old = fail(1)
    assert "Nightly backup" in tool(amtool, server, "alert", "resolve", "--author=primary", "CheckDown")
    until("the end", lambda: any("[RESOLVED by primary]" in text for text in texts(twilio)))
    link = fail(2)
    server.request("POST", old, "action=resolve", FORM)
    assert len(get(server, "alerts")) == 1, "the link of one incident has ended the next"
    # The page lists an alert only once Twilio's response has confirmed its delivery.
    until("the button", lambda: 'href="?resolve=' in server.request("GET", link)[2])
    page = server.request("POST", link, "action=resolve&createdBy=backup", FORM)[2]
    assert "Resolved by backup" in page
    fail(3)
    until("its record", lambda: "by backup" in tool(amtool, server, "history"))

    tool(amtool, server, "alert", "add", "Repeated")
    assert "amtool silence add" in tool(amtool, server, "alert", "resolve", "Repeated", status=1)
    end = (datetime.now(UTC) + timedelta(minutes=20)).isoformat()
    tool(amtool, server, "alert", "add", "Repeated", f"--end={end}")
    assert "the sender may repeat 1" in tool(amtool, server, "alert", "resolve", "Repeated")
    assert "give matchers" in tool(amtool, server, "alert", "resolve", status=1)
    assert len(get(server, "alerts")) == 1


def test_a_person_ends_more_alerts_than_one_request_takes(server, amtool):
    alerts = [{"labels": {"alertname": "Stuck", "i": str(i)}} for i in range(1_101)]
    for alert in alerts[100:]:
        alert |= {"startsAt": "2020-01-01T00:00:00Z", "endsAt": "2100-01-01T00:00:00Z"}
    assert server.json("POST", "/api/v2/alerts", json.dumps(alerts))[0] == 200
    assert "not resolved: 100 of 1101" in tool(amtool, server, "alert", "resolve", "Stuck", status=1)
    assert len(get(server, "alerts")) == 100
