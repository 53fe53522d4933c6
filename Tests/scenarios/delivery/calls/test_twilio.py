"""Calls and text messages. Twilio's own package verifies the mock."""

import json
import re
import subprocess
from urllib.parse import urlencode

import pytest
from twilio.request_validator import RequestValidator
from twilio.rest import Client
from twilio.twiml.voice_response import VoiceResponse

from scenarios.delivery.calls.steps import PUBLISHED, SUMMARY, acknowledgements, fire, get, pair_flags, until
from scenarios.support.mocks.calls import ACCOUNT, AUTH_TOKEN, Mock, Twilio

pytestmark = [pytest.mark.ci, pytest.mark.part("calls")]

FROM, TO = "+12125550100", "+12125550101"
PROMPT = "Press 1 to acknowledge."


def configuration(twilio, entries, backup=None):
    result = {
        "global": {
            "twilio_api_url": twilio.url,
            "twilio_account_sid": ACCOUNT,
            "twilio_auth_token": AUTH_TOKEN,
            "twilio_from": FROM,
        },
        "route": {"receiver": "phone", "group_wait": "0s", "group_by": ["alertname"]},
        "receivers": [{"name": "phone", "twilio_configs": [{"to": TO, **entry} for entry in entries]}],
    }
    if backup:
        result["route"]["escalate"] = [{"after": "5s", "if": "failed", "receiver": "backup"}]
        result["receivers"].append({"name": "backup", "webhook_configs": [{"url": backup.url}]})
    return result


def essentials(request):
    headers = request.headers["Content-Type"], request.headers["Authorization"]
    return request.method, request.path, request.fields, headers


def action_of(twiml):
    return twiml.split('action="')[1].split('"')[0]


def press(server, action, key):
    """Posts a key as Twilio does, through the proxy."""
    form = {"AccountSid": ACCOUNT, "CallStatus": "in-progress", "Digits": key, "From": FROM, "To": TO}
    headers = {
        "Content-Type": "application/x-www-form-urlencoded; charset=UTF-8",
        "X-Twilio-Signature": RequestValidator(AUTH_TOKEN).compute_signature(action, form),
    }
    status, fields, body = server.request("POST", action.removeprefix(PUBLISHED), urlencode(form), headers)
    assert (status, fields["content-type"]) == (200, "application/xml; charset=utf-8")
    return body


def test_requests_equal_those_of_the_package_and_a_key_acknowledges(start, exit_stack):
    twilio = exit_stack.enter_context(Twilio("completed"))
    call = {"call": True, "ack_button": True, "language": "en-GB", "voice": "Polly.Amy"}
    server = start(configuration(twilio, [{}, call]))
    fire(server)
    ours = [twilio.awaited(method, kind) for method in ("POST", "GET") for kind in ("Messages", "Calls")]
    link = ours[0].fields["Body"].split()[-1]
    action = action_of(ours[1].fields["Twiml"])
    assert link.startswith(f"{PUBLISHED}/ack/") and len(link) == len(PUBLISHED) + 61
    assert action.startswith(f"{PUBLISHED}/ack/") and action.endswith("/call")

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
    assert list(map(essentials, twilio.requests[4:])) == list(map(essentials, ours))

    again = VoiceResponse()
    again.gather(action=action, num_digits=1).say(PROMPT)
    assert press(server, action, "3") == str(again)
    assert acknowledgements(server) == []
    done = VoiceResponse()
    done.say("Acknowledged by phone. If it still fires in 1 hour, whoever is on call is notified again.")
    assert press(server, action, "1") == str(done)
    assert acknowledgements(server) == [("phone", "call")]


def test_an_unanswered_call_escalates_across_a_crash(start, exit_stack):
    twilio = exit_stack.enter_context(Twilio("no-answer"))
    backup = exit_stack.enter_context(Mock())
    server = start(configuration(twilio, [{"call": True}], backup))
    fire(server)
    history = "/api/amserver/v1/history"
    until("the failure in the history", lambda: '"no-answer"' in server.request("GET", history)[2])
    assert get(server, "/api/amserver/v1/failures") == []
    server.kill()
    server.start()
    backup.awaited("POST")
    reason = "notification failed: phone/twilio[0]"
    until("the step in the history", lambda: reason in server.request("GET", history)[2])
    assert [one.method for one in twilio.requests] == ["POST", "GET"]


def test_the_key_2_escalates_across_a_crash(start, exit_stack):
    twilio = exit_stack.enter_context(Twilio("ringing"))
    backup = exit_stack.enter_context(Mock())
    settings = configuration(twilio, [{"call": True, "ack_button": True}], backup)
    settings["route"]["escalate"] = [{"after": "1h", "receiver": "backup"}]
    server = start(settings)
    fire(server)
    said = twilio.awaited("POST").fields["Twiml"]
    assert f"{PROMPT} Press 2 to escalate to backup." in said
    assert "Escalated to backup" in press(server, action_of(said), "2")
    server.kill()
    server.start()
    backup.awaited("POST")
    groups = "/api/amserver/v1/groups"
    until("the author", lambda: "escalated by phone" in server.request("GET", groups)[2])
    assert acknowledgements(server) == []


def test_one_key_acknowledges_a_storm_after_a_crash(start, exit_stack):
    twilio = exit_stack.enter_context(Twilio("ringing"))
    server = start(configuration(twilio, [{"call": True, "ack_button": True}]))
    alerts = [{"labels": {"alertname": f"Fault{number}"}} for number in range(20)]
    assert server.json("POST", "/api/v2/alerts", json.dumps(alerts))[0] == 200
    said = twilio.awaited("POST").fields["Twiml"]
    assert ">Firing: Fault" in said and "and 11 alerts of 11 other kinds" in said
    fire(server, "Later")
    server.kill()
    server.start()
    assert "Acknowledged by phone" in press(server, action_of(said), "1")
    left = get(server, "/api/v2/alerts?silenced=false")
    assert [alert["labels"]["alertname"] for alert in left] == ["Later"]


def test_an_escalated_storm_is_one_call_whichever_node_takes_the_key(start, exit_stack):
    twilio = exit_stack.enter_context(Twilio("no-answer"))
    settings = configuration(twilio, [{"call": True, "ack_button": True}])
    settings["route"] |= {"group_wait": "2s", "escalate": [{"after": "1h", "receiver": "backup"}]}
    settings["receivers"].append({"name": "backup", "twilio_configs": [{"to": "+12125550102", "call": True}]})
    flags = pair_flags()
    alerts = [{"labels": {"alertname": f"Fault{number}", "severity": "warning"}} for number in range(14)]
    alerts.append({"labels": {"alertname": "KubeAPIDown", "severity": "critical"}})
    one, two = (start(settings, own) for own in flags)
    for node in (one, two):
        until("readiness", lambda node=node: get(node, "/api/v2/status")["cluster"]["status"] == "ready")
    for node in (one, two):
        assert node.json("POST", "/api/v2/alerts", json.dumps(alerts))[0] == 200
    action = action_of(twilio.awaited("POST").fields["Twiml"])
    preview = "/api/amserver/v1/alerts/escalate?filter=severity!%3Dnone"
    until("the news of the call", lambda: two.request("GET", preview)[2].count('"backup"') == len(alerts))
    unanswered = r"amserver_calls_unanswered_total\S* 1\n"
    until("one missed call", lambda: re.search(unanswered, one.request("GET", "/metrics")[2]))
    assert "Escalated to backup" in press(two, action, "2")
    said = twilio.awaited("POST", "Calls", 2).fields["Twiml"]
    assert ">Escalated by phone. Firing: KubeAPIDown" in said
    assert "6 alerts of 6 other kinds" in said


def test_a_temporary_rejection_is_retried(start, exit_stack):
    rejections = ((429, {"code": 20429, "message": "Too many requests"}), (200, {}), (503, {}))
    twilio = exit_stack.enter_context(Twilio("delivered", rejections))
    server = start(configuration(twilio, [{"pause": "0s"}]))
    fire(server)
    twilio.awaited("GET")
    assert [one.method for one in twilio.requests] == ["POST"] * 4 + ["GET"]
    until("the rejection in the log", lambda: "code 20429: Too many requests" in server.log_text())


def test_the_test_of_a_receiver_shows_the_message_and_its_status(amserver, exit_stack, tmp_path):
    twilio = exit_stack.enter_context(Twilio("undelivered"))
    file = tmp_path / "alertmanager.yml"
    file.write_text(json.dumps(configuration(twilio, [{}])))
    command = [amserver, "test-receiver", f"--config.file={file}", "--receiver=phone"]
    shown = subprocess.run([*command, "--dry-run"], capture_output=True, text=True, check=True).stdout
    assert f"  To: {TO}\n" in shown and "  Body: [FIRING:1] AMServerTest" in shown
    assert AUTH_TOKEN not in shown and not twilio.requests
    sent = subprocess.run(command, capture_output=True, text=True, check=False)
    assert sent.stdout == "twilio[0]: accepted\ntwilio[0]: did not arrive: undelivered, code 30003\n"
    assert sent.returncode == 1
