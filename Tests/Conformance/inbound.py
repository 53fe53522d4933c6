"""Inbound webhooks from an uptime check's body to its recovery, with examples/inbound and a mock of Twilio.

    inbound.py SERVER AMTOOL
"""

import json
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from calls_mocks import ACCOUNT, AUTH_TOKEN, Twilio, until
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


def signed_path(amtool: str, server: Server, name: str) -> str:
    command = [amtool, f"--alertmanager.url=http://127.0.0.1:{server.port}", "inbound", "url", name]
    url = subprocess.run(command, capture_output=True, text=True, check=True).stdout.strip()
    assert url.startswith(PUBLISHED + "/inbound/"), url
    return url.removeprefix(PUBLISHED)


def post(server: Server, path: str, body: str) -> int:
    return int(server.request("POST", path, (EXAMPLES / f"bodies/{body}.json").read_bytes(), FORM)[0])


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


def the_log_shows_the_confirmation_of_sns(program: str, amtool: str) -> None:
    with running(program, Twilio("completed"), ALONE) as server:
        assert post(server, signed_path(amtool, server, "cloudwatch"), "cloudwatch-subscription") == 400
        link = json.loads((EXAMPLES / "bodies/cloudwatch-subscription.json").read_text())["SubscribeURL"]
        until("the line", lambda: link in server.log_text())
        assert any('"cloudwatch" were refused' in text for text in get(server, "status")["warnings"])
        counted = 'amserver_inbound_refused_total{reason="body",webhook="cloudwatch"} 1'
        assert counted in server.request("GET", "/metrics")[2]


def main(program: str, amtool: str) -> None:
    for scene in (
        a_check_calls_a_key_acknowledges_and_the_recovery_ends_it,
        any_node_takes_the_next_post,
        the_log_shows_the_confirmation_of_sns,
    ):
        scene(program, amtool)
        print("ok:", scene.__name__.replace("_", " "), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
