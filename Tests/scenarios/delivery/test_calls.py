"""Calls, text messages and Pushover's button against mocks. Twilio's own package proves its mock.

    calls.py SERVER
"""

import json
import re
import subprocess
import sys
import traceback
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from itertools import pairwise
from typing import Any
from urllib.parse import urlencode

from twilio.request_validator import RequestValidator
from twilio.rest import Client
from twilio.twiml.voice_response import VoiceResponse

from scenarios.support.mocks.calls import ACCOUNT, APP_TOKEN, AUTH_TOKEN, Mock, Pushover, Twilio, until
from server_process import Server, free_port

FROM, TO = "+12125550100", "+12125550101"
SUMMARY = 'Disk "data" <97%> full & rising, 磁盘.'
# What a proxy would publish. No request goes there.
PUBLISHED = "http://127.0.0.1:1/pager"
PROMPT = "Press 1 to acknowledge."


def configuration(twilio: Mock, entries: list[dict[str, Any]], backup: Mock | None = None) -> dict[str, Any]:
    result: dict[str, Any] = {
        "global": {
            "twilio_api_url": twilio.url, "twilio_account_sid": ACCOUNT, "twilio_auth_token": AUTH_TOKEN,
            "twilio_from": FROM,
        },
        "route": {"receiver": "phone", "group_wait": "0s", "group_by": ["alertname"]},
        "receivers": [{"name": "phone", "twilio_configs": [{"to": TO, **entry} for entry in entries]}],
    }
    if backup:
        result["route"]["escalate"] = [{"after": "5s", "if": "failed", "receiver": "backup"}]
        result["receivers"].append({"name": "backup", "webhook_configs": [{"url": backup.url}]})
    return result


@contextmanager
def running(program: str, settings: dict[str, Any], *flags: str) -> Iterator[Server]:
    usual = ["--web.ack-key-file=ack.key", f"--web.ack-url={PUBLISHED}"]
    server = Server(program, json.dumps(settings), usual + list(flags or ["--cluster.listen-address="]))
    server.write("ack.key", "k" * 32)
    try:
        yield server.start()
        log = server.log_text()
        assert AUTH_TOKEN not in log and APP_TOKEN not in log, f"the log has a secret: {log}"
    finally:
        server.stop()


def fire(server: Server, name: str = "DiskFull") -> None:
    alert = {"labels": {"alertname": name}, "annotations": {"summary": SUMMARY}}
    assert server.json("POST", "/api/v2/alerts", json.dumps([alert]))[0] == 200


def get(server: Server, path: str) -> Any:
    return json.loads(server.request("GET", path)[2])


def acknowledgements(server: Server) -> list[tuple[str, str | None]]:
    silences = get(server, "/api/v2/silences")
    return sorted((one["createdBy"], one["annotations"].get("amserver_ack_via")) for one in silences)


def press(server: Server, action: str, key: str) -> str:
    """Posts a key as Twilio does, through the proxy."""
    form = {"AccountSid": ACCOUNT, "CallStatus": "in-progress", "Digits": key, "From": FROM, "To": TO}
    headers = {
        "Content-Type": "application/x-www-form-urlencoded; charset=UTF-8",
        "X-Twilio-Signature": RequestValidator(AUTH_TOKEN).compute_signature(action, form),
    }
    status, fields, body = server.request("POST", action.removeprefix(PUBLISHED), urlencode(form), headers)
    assert (status, fields["content-type"]) == (200, "application/xml; charset=utf-8"), (status, body)
    return body


def requests_equal_those_of_the_package_and_a_key_acknowledges(program: str) -> None:
    twilio = Twilio("completed")
    call = {"call": True, "ack_button": True, "language": "en-GB", "voice": "Polly.Amy"}
    with running(program, configuration(twilio, [{}, call])) as server:
        fire(server)
        ours = [twilio.awaited(method, kind) for method in ("POST", "GET") for kind in ("Messages", "Calls")]
        link = ours[0].fields["Body"].split()[-1]
        action = ours[1].fields["Twiml"].split('action="')[1].split('"')[0]
        assert link.startswith(f"{PUBLISHED}/ack/") and len(link) == len(PUBLISHED) + 61, link
        assert action.startswith(f"{PUBLISHED}/ack/") and action.endswith("/call"), action

        said = VoiceResponse()
        text = f"Firing: DiskFull, 1 alert. {SUMMARY} {PROMPT}"
        said.gather(action=action, num_digits=1).say(text, loop=3, language="en-GB", voice="Polly.Amy")
        client = Client(ACCOUNT, AUTH_TOKEN)
        client.api.base_url = twilio.url
        client.http_client.session.trust_env = False
        message_sid, call_sid = sorted(twilio.sids, reverse=True)
        body = f"[FIRING:1] DiskFull {SUMMARY} {link}"
        assert client.messages.create(to=TO, from_=FROM, body=body, validity_period=600).status == "queued"
        assert client.calls.create(to=TO, from_=FROM, twiml=str(said)).status == "queued"
        assert client.messages(message_sid).fetch().status == "completed"
        assert client.calls(call_sid).fetch().status == "completed"
        assert twilio.requests[4:] == ours, f"{twilio.requests[4:]}\n{ours}"

        again = VoiceResponse()
        again.gather(action=action, num_digits=1).say(PROMPT)
        assert press(server, action, "3") == str(again)
        assert acknowledgements(server) == []
        done = VoiceResponse()
        done.say("Acknowledged by phone. If it still fires in 1 hour, whoever is on call is notified again.")
        assert press(server, action, "1") == str(done)
        assert acknowledgements(server) == [("phone", "call")]


def an_unanswered_call_escalates_across_a_crash(program: str) -> None:
    twilio, backup = Twilio("no-answer"), Mock()
    with running(program, configuration(twilio, [{"call": True}], backup)) as server:
        fire(server)
        history = "/api/amserver/v1/history"
        until("the failure in the history", lambda: '"no-answer"' in server.request("GET", history)[2])
        assert get(server, "/api/amserver/v1/failures") == []
        server.kill()
        server.start()
        backup.awaited("POST")
        reason = "notification failed: phone/twilio[0]"
        until("the step in the history", lambda: reason in server.request("GET", history)[2])
        assert [one.method for one in twilio.requests] == ["POST", "GET"], twilio.requests


def the_key_2_escalates_across_a_crash(program: str) -> None:
    twilio, backup = Twilio("ringing"), Mock()
    settings = configuration(twilio, [{"call": True, "ack_button": True}], backup)
    settings["route"]["escalate"] = [{"after": "1h", "receiver": "backup"}]
    with running(program, settings) as server:
        fire(server)
        said = twilio.awaited("POST").fields["Twiml"]
        assert f"{PROMPT} Press 2 to escalate to backup." in said, said
        assert "Escalated to backup" in press(server, said.split('action="')[1].split('"')[0], "2")
        server.kill()
        server.start()
        backup.awaited("POST")
        groups = "/api/amserver/v1/groups"
        until("the author", lambda: "escalated by phone" in server.request("GET", groups)[2])
        assert acknowledgements(server) == []


def one_key_acknowledges_a_storm_after_a_crash(program: str) -> None:
    twilio = Twilio("ringing")
    with running(program, configuration(twilio, [{"call": True, "ack_button": True}])) as server:
        alerts = [{"labels": {"alertname": f"Fault{number}"}} for number in range(20)]
        assert server.json("POST", "/api/v2/alerts", json.dumps(alerts))[0] == 200
        said = twilio.awaited("POST").fields["Twiml"]
        assert ">Firing: Fault" in said and "and 11 alerts of 11 other kinds" in said, said
        fire(server, "Later")
        server.kill()
        server.start()
        assert "Acknowledged by phone" in press(server, said.split('action="')[1].split('"')[0], "1")
        left = get(server, "/api/v2/alerts?silenced=false")
        assert [alert["labels"]["alertname"] for alert in left] == ["Later"], left


def an_escalated_storm_is_one_call_whichever_node_takes_the_key(program: str) -> None:
    twilio, ports = Twilio("no-answer"), (free_port(), free_port())
    settings = configuration(twilio, [{"call": True, "ack_button": True}])
    settings["route"] |= {"group_wait": "2s", "escalate": [{"after": "1h", "receiver": "backup"}]}
    settings["receivers"].append({"name": "backup", "twilio_configs": [{"to": "+12125550102", "call": True}]})
    flags = [
        (f"--cluster.listen-address=127.0.0.1:{own}", f"--cluster.peer=127.0.0.1:{other}",
         f"--cluster.peer-name={name}")
        for name, (own, other) in zip("ab", (ports, ports[::-1]), strict=True)
    ]
    alerts = [{"labels": {"alertname": f"Fault{number}", "severity": "warning"}} for number in range(14)]
    alerts.append({"labels": {"alertname": "KubeAPIDown", "severity": "critical"}})
    with running(program, settings, *flags[0]) as one, running(program, settings, *flags[1]) as two:
        for node in (one, two):
            until("readiness", lambda node=node: get(node, "/api/v2/status")["cluster"]["status"] == "ready")
        for node in (one, two):
            assert node.json("POST", "/api/v2/alerts", json.dumps(alerts))[0] == 200
        action = twilio.awaited("POST").fields["Twiml"].split('action="')[1].split('"')[0]
        preview = "/api/amserver/v1/alerts/escalate?filter=severity!%3Dnone"
        until("the news of the call", lambda: two.request("GET", preview)[2].count('"backup"') == len(alerts))
        unanswered = r"amserver_calls_unanswered_total\S* 1\n"
        until("one missed call", lambda: re.search(unanswered, one.request("GET", "/metrics")[2]))
        assert "Escalated to backup" in press(two, action, "2")
        said = twilio.awaited("POST", "Calls", 2).fields["Twiml"]
        assert ">Escalated by phone. Firing: KubeAPIDown" in said, said
        assert "6 alerts of 6 other kinds" in said, said


def a_refusal_that_passes_is_retried(program: str) -> None:
    refusals = ((429, {"code": 20429, "message": "Too many requests"}), (200, {}), (503, {}))
    twilio = Twilio("delivered", refusals)
    with running(program, configuration(twilio, [{"pause": "0s"}])) as server:
        fire(server)
        twilio.awaited("GET")
        assert [one.method for one in twilio.requests] == ["POST"] * 4 + ["GET"], twilio.requests
        assert "code 20429: Too many requests" in server.log_text()


def the_test_of_a_receiver_shows_the_message_and_its_status(program: str) -> None:
    twilio = Twilio("undelivered")
    files = Server(program, json.dumps(configuration(twilio, [{}])))
    command = [files.program, "test-receiver", f"--config.file={files.configuration}", "--receiver=phone"]
    try:
        shown = subprocess.run([*command, "--dry-run"], capture_output=True, text=True, check=True).stdout
        assert f"  To: {TO}\n" in shown and "  Body: [FIRING:1] AMServerTest" in shown, shown
        assert AUTH_TOKEN not in shown and not twilio.requests, shown
        sent = subprocess.run(command, capture_output=True, text=True, check=False)
    finally:
        files.stop()
    assert sent.stdout == "twilio[0]: accepted\ntwilio[0]: did not arrive: undelivered, code 30003\n", sent
    assert sent.returncode == 1


def pushing(pushover: Pushover) -> dict[str, Any]:
    entry = {
        "api_url": pushover.url, "user_key": "user-key", "token": APP_TOKEN, "ack_button": True,
        "title": "{{ .GroupLabels.alertname }}",
    }
    return {
        "route": {"receiver": "phone", "group_wait": "0s", "group_by": ["alertname"]},
        "receivers": [{"name": "phone", "pushover_configs": [entry]}],
    }


def the_first_node_reads_and_cancels_receipts(program: str) -> None:
    pushover, ports = Pushover(), (free_port(), free_port())
    flags = [
        (f"--cluster.listen-address=127.0.0.1:{own}", f"--cluster.peer=127.0.0.1:{other}",
         "--cluster.gossip-interval=50ms")
        for own, other in (ports, ports[::-1])
    ]
    settings = pushing(pushover)
    with running(program, settings, *flags[0]) as one, running(program, settings, *flags[1]) as two:
        for node in (one, two):
            until("the cluster", lambda node=node: len(get(node, "/api/v2/status")["cluster"]["peers"]) == 2)
        for node in (one, two):
            fire(node, "Pressed")
            fire(node, "Taken")
        pushover.awaited("GET", "Pressed")
        pushover.awaited("GET", "Taken")
        pushover.pressed["Pressed"] = True
        silence = {
            "matchers": [{"name": "alertname", "value": "Taken", "isRegex": False}], "createdBy": "lead",
            "comment": "mine", "startsAt": "2020-01-01T00:00:00Z", "endsAt": "2100-01-01T00:00:00Z",
            "annotations": {"amserver_ack": "true"},
        }
        assert two.json("POST", "/api/v2/silences", json.dumps(silence))[0] == 200
        for node in (one, two):
            until("the press", lambda node=node: len(acknowledgements(node)) == 2)
            assert acknowledgements(node) == [("lead", None), ("phone", "pushover")]
        cancelled = pushover.awaited("POST", "Taken.*/cancel")
        until("the last reading", lambda: pushover.matching("GET", "Taken")[-1].at > cancelled.at)
        assert pushover.matching("POST", "cancel") == [cancelled]
        for name in ("Pressed", "Taken"):
            times = [request.at for request in pushover.matching("GET", name)]
            assert all(later - earlier > 9 for earlier, later in pairwise(times)), f"{name}: {times}"
        up = 'amserver_ack_channel_up{integration="pushover"} 1'
        assert sorted(up in node.request("GET", "/metrics")[2] for node in (one, two)) == [False, True]


def the_next_node_reads_receipts_if_the_first_cannot(program: str) -> None:
    pushover, unreachable, ports = Pushover(), Pushover(), (free_port(), free_port())
    unreachable.is_refusing, pushover.pressed["Pressed"] = True, True
    flags = [
        (f"--cluster.listen-address=127.0.0.1:{own}", f"--cluster.peer=127.0.0.1:{other}",
         "--cluster.gossip-interval=50ms", f"--cluster.peer-name={name}")
        for name, (own, other) in zip("ab", (ports, ports[::-1]), strict=True)
    ]
    with (
        running(program, pushing(unreachable), *flags[0]) as one,
        running(program, pushing(pushover), *flags[1]) as two,
    ):
        for node in (one, two):
            until("the cluster", lambda node=node: len(get(node, "/api/v2/status")["cluster"]["peers"]) == 2)
        fire(one, "Pressed")
        until("the takeover", lambda: "the next node takes over" in one.log_text())
        assert not pushover.matching("POST", "messages")
        until("the press", lambda: acknowledgements(one) == [("phone", "pushover")])


def a_broken_way_back_shows_and_delays_nothing(program: str) -> None:
    pushover = Pushover()
    pushover.is_refusing = True
    with running(program, pushing(pushover)) as server:
        fire(server, "First")
        gauge = 'amserver_ack_channel_up{integration="pushover"} '
        until("the failure", lambda: gauge + "0" in server.request("GET", "/metrics")[2])
        assert "<secret> is suspended" in server.log_text()
        fire(server, "Second")
        pushover.awaited("POST", "messages", 2)
        pushover.is_refusing = False
        until("the recovery", lambda: gauge + "1" in server.request("GET", "/metrics")[2])


SCENES = [
    requests_equal_those_of_the_package_and_a_key_acknowledges,
    an_unanswered_call_escalates_across_a_crash,
    the_key_2_escalates_across_a_crash,
    one_key_acknowledges_a_storm_after_a_crash,
    an_escalated_storm_is_one_call_whichever_node_takes_the_key,
    a_refusal_that_passes_is_retried,
    the_test_of_a_receiver_shows_the_message_and_its_status,
    the_first_node_reads_and_cancels_receipts,
    the_next_node_reads_receipts_if_the_first_cannot,
    a_broken_way_back_shows_and_delays_nothing,
]


def main(program: str) -> int:
    """The scenes run at the same time, because they mostly wait."""
    with ThreadPoolExecutor(len(SCENES)) as pool:
        faults = [run.exception() for run in [pool.submit(scene, program) for scene in SCENES]]
    for scene, fault in zip(SCENES, faults, strict=True):
        name = scene.__name__.replace("_", " ")
        print(f"{'FAILED' if fault else 'ok'}: {name}", flush=True)
        if fault:
            traceback.print_exception(fault)
    return int(any(faults))


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
