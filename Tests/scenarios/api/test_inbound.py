"""Inbound webhooks from an uptime check's body to its recovery, with examples/inbound and a mock of Twilio.

    inbound.py SERVER AMTOOL
"""

import json
import re
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from scenarios.api import inbound_kinds as inbound_kinds
from scenarios.support.mocks.calls import ACCOUNT, AUTH_TOKEN, Twilio, until
from server_process import Server, free_port

EXAMPLES = Path(__file__).resolve().parents[2] / "examples/inbound"
# What a proxy would publish. No request goes there.
PUBLISHED = "http://127.0.0.1:1/pager"
FORM = {"Content-Type": "application/x-www-form-urlencoded"}
ALONE = "--cluster.listen-address="


@contextmanager
def running(program: str, twilio: Twilio, *flags: str) -> Iterator[Server]:
    """A server that calls and writes to a telephone, and has the examples as the files of teams."""
    phone = {"to": "+12125550101", "pause": "0s"}
    entries = [{**phone, "call": True, "ack_button": True}, {**phone, "send_resolved": True}]
    settings = {
        "global": {
            "twilio_api_url": twilio.url, "twilio_account_sid": ACCOUNT, "twilio_auth_token": AUTH_TOKEN,
            "twilio_from": "+12125550100",
        },
        "route": {"receiver": "phone", "group_by": ["alertname"], "group_wait": "0s", "group_interval": "1s"},
        "receivers": [{"name": "phone", "twilio_configs": entries}],
    }
    usual = ["--web.ack-key-file=ack.key", f"--web.ack-url={PUBLISHED}", "--config.dir=teams"]
    server = Server(program, json.dumps(settings), [*usual, *flags])
    server.write("ack.key", "k" * 32)
    (Path(server.folder) / "teams").mkdir()
    for example in EXAMPLES.glob("*.yml"):
        server.write(f"teams/{example.name}", example.read_text().partition("\nroute:")[0])
    try:
        yield server.start()
    finally:
        server.stop()


def tool(amtool: str, server: Server, *arguments: str, status: int = 0) -> str:
    command = [amtool, f"--alertmanager.url=http://127.0.0.1:{server.port}", *arguments]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == status, done
    return done.stderr if status else done.stdout + done.stderr


def signed_path(amtool: str, server: Server, name: str) -> str:
    url = tool(amtool, server, "inbound", "url", name).strip()
    assert url.startswith(PUBLISHED + "/inbound/"), url
    return url.removeprefix(PUBLISHED)


def post(server: Server, path: str, body: str) -> int:
    """Posts a body of the examples as an event of now."""
    sent = (EXAMPLES / f"bodies/{body}.json").read_text()
    dated = re.sub(r'"time": "[^"]*"', f'"time": "{time.time()}"', sent)
    return int(server.request("POST", path, dated.encode(), FORM)[0])


def get(server: Server, path: str) -> Any:
    return json.loads(server.request("GET", "/api/v2/" + path)[2])


def texts(twilio: Twilio) -> list[str]:
    return [request.fields["Body"] for request in twilio.matching("POST", "Messages")]


def a_check_calls_a_key_acknowledges_and_the_recovery_ends_it(program: str, amtool: str) -> None:
    twilio = Twilio("completed")
    with running(program, twilio, ALONE) as server:
        path = signed_path(amtool, server, "uptime-kuma")
        assert post(server, signed_path(amtool, server, "cloudwatch"), "cloudwatch-ok") == 200
        assert post(server, path, "uptime-kuma-down") == 200
        [first] = get(server, "alerts")
        server.kill()
        server.start()
        said = twilio.awaited("POST", "Calls").fields["Twiml"]
        assert "Shop: Request failed with status code 502" in said, said
        twilio.awaited("POST", "Messages")
        action = said.split('action="')[1].split('"')[0].removeprefix(PUBLISHED)
        assert "Acknowledged by phone" in server.request("POST", action, "Digits=1", FORM)[2]

        assert post(server, path, "uptime-kuma-down") == 200
        [second] = get(server, "alerts")
        assert second["startsAt"] == first["startsAt"] and second["endsAt"] > first["endsAt"], second
        assert second["status"]["state"] == "suppressed", second

        assert post(server, path, "uptime-kuma-up") == 200
        assert get(server, "alerts") == []
        until("the recovery", lambda: any("[RESOLVED] MonitorDown" in text for text in texts(twilio)))
        assert not any("Orders" in text for text in texts(twilio)), texts(twilio)

        calls = len(twilio.matching("POST", "Calls"))
        assert post(server, path, "uptime-kuma-down") == 200
        twilio.awaited("POST", "Calls", calls + 1)


def any_node_takes_the_next_post(program: str, amtool: str) -> None:
    twilio, ports = Twilio("completed"), (free_port(), free_port())
    flags = [
        (f"--cluster.listen-address=127.0.0.1:{own}", f"--cluster.peer=127.0.0.1:{other}",
         "--cluster.gossip-interval=50ms", "--cluster.peer-timeout=1s")
        for own, other in (ports, ports[::-1])
    ]
    with running(program, twilio, *flags[0]) as one, running(program, twilio, *flags[1]) as two:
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


def a_person_ends_an_alert_whose_recovery_is_lost(program: str, amtool: str) -> None:
    twilio = Twilio("completed")
    with running(program, twilio, ALONE) as server:
        path = signed_path(amtool, server, "healthchecks")

        def fail(count: int) -> str:
            assert post(server, path, "healthchecks-down") == 200
            said = twilio.awaited("POST", "Calls", count).fields["Twiml"]
            until("the text", lambda: sum("FIRING" in text for text in texts(twilio)) == count)
            action: str = said.split('action="')[1].split('"')[0].removeprefix(PUBLISHED)
            assert "Acknowledged by phone" in server.request("POST", action, "Digits=1", FORM)[2]
            return action.partition("/call")[0]

        old = fail(1)
        assert "Nightly backup" in tool(amtool, server, "alert", "resolve", "--author=primary", "CheckDown")
        until("the end", lambda: any("[RESOLVED by primary]" in text for text in texts(twilio)))
        link = fail(2)
        server.request("POST", old, "action=resolve", FORM)
        assert len(get(server, "alerts")) == 1, "the link of one incident has ended the next"
        assert 'href="?resolve=' in server.request("GET", link)[2]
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


def the_confirmation_of_sns_is_a_notice(program: str, amtool: str) -> None:
    with running(program, Twilio("completed"), ALONE) as server:
        assert post(server, signed_path(amtool, server, "cloudwatch"), "cloudwatch-subscription") == 200
        link = json.loads((EXAMPLES / "bodies/cloudwatch-subscription.json").read_text())["SubscribeURL"]
        assert [alert["generatorURL"] for alert in get(server, "alerts")] == [link]
        assert "cloudwatch" not in str(get(server, "status").get("warnings"))


def each_kind_of_post_has_its_effect(program: str, amtool: str) -> None:
    with running(program, Twilio("completed"), ALONE) as server:
        inbound_kinds.check(server)


def a_problem_that_gets_worse_pages_again(program: str, amtool: str) -> None:
    twilio = Twilio("completed")
    with running(program, twilio, ALONE) as server:
        calls = 0
        for service, bodies in inbound_kinds.worsening():
            *stages, recovery = bodies
            path = "/api/amserver/v1/inbound/" + service
            for body in stages:
                assert server.json("POST", path, body)[0] == 200
                calls += 1
                twilio.awaited("POST", "Calls", calls)
                assert len(get(server, "alerts")) == 1, body
            assert server.json("POST", path, recovery)[0] == 200
            assert get(server, "alerts") == [], recovery


def standard_input_may_be_a_socket(program: str, amtool: str) -> None:
    """Programs that open /dev/stdin by its name fail here, as they do on another user's pipe."""
    silence = {
        "matchers": [{"name": "a", "value": "b", "isRegex": False}],
        "createdBy": "deploy", "comment": "rollout",
        "startsAt": "0001-01-01T00:00:00Z", "endsAt": "2100-01-01T00:00:00Z",
    }
    example = EXAMPLES / "mail.yml"
    with running(program, Twilio("completed"), ALONE) as server:
        url = f"--alertmanager.url=http://127.0.0.1:{server.port}"
        for command, text in (
            ([amtool, url, "silence", "import"], json.dumps([silence])),
            ([amtool, "inbound", "test", f"--config.file={example}", "mail"], "subject=Disk"),
            ([amtool, "check-config"], example.read_text()),
            ([program, "check-config"], example.read_text()),
        ):
            writer, reader = socket.socketpair()
            with reader:
                with writer:
                    writer.sendall(text.encode())
                subprocess.run(command, stdin=reader, stdout=subprocess.DEVNULL, check=True)
        assert [one["status"]["state"] for one in get(server, "silences")] == ["active"]


def a_body_that_is_not_quite_json_pages(program: str, amtool: str) -> None:
    twilio = Twilio("completed")
    with running(program, twilio, ALONE) as server:
        body = '{"name": "Nightly "full" backup", "status": "down"}'
        assert server.request("POST", signed_path(amtool, server, "healthchecks"), body)[0] == 200
        assert 'Nightly "full" backup' in twilio.awaited("POST", "Messages").fields["Body"]


def an_unknown_body_has_the_severity_of_a_page_in_every_example(program: str, amtool: str) -> None:
    inner = ['{"heartbeat": {"status": 0, "ping": NaN}, "msg": "down"}', '{"other": 1}', "text"]
    bodies = [urlencode({"data": text, "Message": text}) for text in inner]
    bodies += ["data=a&data=b", "[1]", '{"data": [1]}', "msg=down&data=x", inner[0]]
    # These have the words by which the examples know a test or a notice.
    bodies += ['[{"msg": "down", "name": "LATEST", "SubscribeURL": "x"}]', '{"data": ["sample_event"]}']
    with running(program, Twilio("completed"), ALONE) as server:
        for example in EXAMPLES.glob("*.yml"):
            for body in bodies:
                earlier = {alert["fingerprint"] for alert in get(server, "alerts")}
                assert server.json("POST", "/api/amserver/v1/inbound/" + example.stem, body)[0] == 200
                [new] = [one["labels"] for one in get(server, "alerts") if one["fingerprint"] not in earlier]
                assert new.get("severity") == "page" and "unknown_body" in new, (example.name, body, new)


def a_person_ends_more_alerts_than_one_request_takes(program: str, amtool: str) -> None:
    with running(program, Twilio("completed"), ALONE) as server:
        alerts: list[Any] = [{"labels": {"alertname": "Stuck", "i": str(i)}} for i in range(1_101)]
        for alert in alerts[100:]:
            alert |= {"startsAt": "2020-01-01T00:00:00Z", "endsAt": "2100-01-01T00:00:00Z"}
        assert server.json("POST", "/api/v2/alerts", json.dumps(alerts))[0] == 200
        assert "not resolved: 100 of 1101" in tool(amtool, server, "alert", "resolve", "Stuck", status=1)
        assert len(get(server, "alerts")) == 100


def every_refusal_is_counted(program: str, amtool: str) -> None:
    with running(program, Twilio("completed"), ALONE) as server:
        path = signed_path(amtool, server, "sentry")
        for start, size, status, reason in (
            (f"GET {path}", 0, 405, "method"),
            (f"POST {path}", 1 << 30, 413, "body"),
            ("POST /inbound/outdated", 1 << 20, 403, "signature"),
        ):
            # The answer comes without the body.
            with socket.create_connection(("127.0.0.1", server.port), timeout=30) as client:
                client.sendall(f"{start} HTTP/1.1\r\nHost: a\r\nContent-Length: {size}\r\n\r\n".encode())
                assert client.recv(100).startswith(b"HTTP/1.1 %d" % status)
            metrics = server.request("GET", "/metrics")[2]
            assert re.search(f'inbound_refused_total.reason="{reason}".* 1', metrics)
            assert f"got {status}" in str(get(server, "status")["warnings"])


def main(program: str, amtool: str) -> None:
    for scene in (
        a_check_calls_a_key_acknowledges_and_the_recovery_ends_it,
        any_node_takes_the_next_post,
        a_person_ends_an_alert_whose_recovery_is_lost,
        the_confirmation_of_sns_is_a_notice,
        each_kind_of_post_has_its_effect,
        a_problem_that_gets_worse_pages_again,
        standard_input_may_be_a_socket,
        a_body_that_is_not_quite_json_pages,
        an_unknown_body_has_the_severity_of_a_page_in_every_example,
        a_person_ends_more_alerts_than_one_request_takes,
        every_refusal_is_counted,
    ):
        scene(program, amtool)
        print("ok:", scene.__name__.replace("_", " "), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
