"""What each group of a storm costs while its service hangs. The limits hold for a release build."""

import json
import re
import socket
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest

from scenarios.support import Server, eventually, free_port

pytestmark = [pytest.mark.ci, pytest.mark.part("memory"), pytest.mark.prints_results]

# The first groups take all connections, whose cost does not grow with a storm.
FIRST_GROUPS, LATER_GROUPS = 200, 3000
URL = "http://HOST/"
SINGLE_REQUEST: dict[str, dict[str, Any]] = {
    "dingtalk": {"webhook_url": URL},
    "discord": {"webhook_url": URL},
    "googlechat": {"webhook_url": URL},
    "incidentio": {"url": URL, "alert_source_token": "token"},
    "matrix": {"homeserver_url": URL, "room_id": "!room:example.org", "access_token": "token"},
    "mattermost": {"webhook_url": URL},
    "msteams": {"webhook_url": URL},
    "msteamsv2": {"webhook_url": URL},
    "ntfy": {"server_url": URL, "topic": "alerts"},
    "pagerduty": {"url": URL, "routing_key": "key"},
    "pushover": {"api_url": URL, "user_key": "key", "token": "token"},
    "twilio": {"api_url": URL, "account_sid": "AC1", "auth_token": "token"}
    | {"from": "+12125550100", "to": "+12125550101"},
    "victorops": {"api_url": URL, "api_key": "key", "routing_key": "team"},
    "webex": {"api_url": URL, "room_id": "room", "http_config": {"authorization": {"credentials": "token"}}},
    "webhook": {"url": URL},
    "wecom": {"webhook_url": URL},
}
OTHERS: dict[str, dict[str, Any]] = {
    "email": {"smarthost": "HOST", "from": "alerts@example.org", "to": "team@example.org"},
    "feishu": {"webhook_url": URL},
    "jira": {"api_url": URL, "project": "OPS", "issue_type": "Bug"},
    "opsgenie": {"api_url": URL, "api_key": "key"},
    "rocketchat": {"api_url": URL, "token": "token", "token_id": "id"},
    "slack": {"api_url": URL},
    "sns": {"api_url": URL, "topic_arn": "arn:aws:sns:eu-central-1:123456789012:alerts"}
    | {"sigv4": {"region": "eu-central-1", "access_key": "key", "secret_key": "secret"}},
    "telegram": {"api_url": URL, "bot_token": "token", "chat_id": 1},
    "wechat": {"api_url": URL, "api_secret": "secret", "corp_id": "corp"},
}


def read_process(server: Server, name: str) -> str:
    return Path(f"/proc/{server.process.pid}/{name}").read_text()


def anonymous_kib(server: Server) -> int:
    return int(re.findall(r"RssAnon:\s*(\d+)", read_process(server, "status"))[0])


def fire(server: Server, name: str, count: int) -> None:
    alerts = [{"labels": {"alertname": name, "instance": f"host-{number}"}} for number in range(count)]
    assert server.json("POST", "/api/v2/alerts", json.dumps(alerts))[0] == 200


def wait_for_attempts(server: Server, kind: str, count: int) -> None:
    """Returns when that many attempts have begun, and all are waiting."""
    begun = f'alertmanager_notifications_total{{integration="{kind}"}} {count}\n'
    eventually("all attempts", lambda: begun in server.request("GET", "/metrics")[2], interval=0.5)
    ticks: list[list[str]] = []

    def is_idle() -> bool:
        ticks.append(read_process(server, "stat").rsplit(")", 1)[1].split()[11:13])
        return len(ticks) > 1 and ticks[-1] == ticks[-2]

    eventually("an idle server", is_idle, interval=0.2)


@pytest.mark.parametrize("kind", SINGLE_REQUEST | OTHERS)
def test_a_waiting_attempt_is_small(kind: str, amserver: str, exit_stack: ExitStack) -> None:
    # The kernel accepts the connections, and nobody reads them.
    service = exit_stack.enter_context(socket.create_server(("127.0.0.1", 0), backlog=4096))
    entry = (SINGLE_REQUEST | OTHERS)[kind] | {"pause": "0s"}
    route = {"receiver": "team", "group_by": ["alertname", "instance"], "group_wait": "5s"}
    route |= {"routes": [{"matchers": ["alertname=First"], "group_wait": "0s"}]}
    text = json.dumps({"route": route, "receivers": [{"name": "team", f"{kind}_configs": [entry]}]})
    text = text.replace("HOST", f"127.0.0.1:{service.getsockname()[1]}")
    server = Server(amserver, text, ["--cluster.listen-address="], port=free_port())
    # So that the first groups are enough, and every machine has as many connections.
    server.launcher = ("prlimit", "--nofile=1024")
    exit_stack.callback(server.stop)
    server.start()

    fire(server, "First", FIRST_GROUPS)
    wait_for_attempts(server, kind, FIRST_GROUPS)
    fire(server, "Down", LATER_GROUPS)
    before = anonymous_kib(server)
    wait_for_attempts(server, kind, FIRST_GROUPS + LATER_GROUPS)

    each = (anonymous_kib(server) - before) / LATER_GROUPS
    print(f"{kind}: {each:.1f} KiB for each waiting attempt")
    assert each < (13 if kind in SINGLE_REQUEST else 20)
