"""The button in Slack, whose presses arrive in Socket Mode."""

import contextlib
import json
import ssl
import subprocess
from datetime import datetime, timedelta

import pytest
from slack_sdk import WebClient
from slack_sdk.socket_mode import SocketModeClient
from slack_sdk.socket_mode.response import SocketModeResponse
from slack_sdk.webhook import WebhookClient
from websockets.exceptions import ConnectionClosed

from scenarios.delivery.buttons.steps import (
    acknowledgements,
    channel_up,
    configuration,
    fire,
    slack_button,
    slack_entry,
    until,
)
from scenarios.support.mocks.buttons import Proxy, Slack, content

pytestmark = [pytest.mark.ci, pytest.mark.part("buttons")]


def test_the_sdk_of_slack_works_with_the_mock(slack, exit_stack):
    client = SocketModeClient("xapp-1", web_client=WebClient(base_url=slack.url + "/api/"))

    def take(_, request):
        client.send_socket_mode_response(SocketModeResponse(request.envelope_id))
        WebhookClient(request.payload["response_url"]).send(text=request.payload["actions"][0]["value"])

    client.socket_mode_request_listeners.append(take)
    exit_stack.callback(client.close)
    client.connect()
    until("a socket", lambda: slack.sockets)
    assert content(slack.response(slack.press({"action_id": "a", "value": "v"})))["text"] == "v"
    slack.sockets[0].send(json.dumps({"type": "disconnect", "reason": "refresh_requested"}))
    until("a new socket", lambda: "open 2" in slack.events)


def test_slack_acknowledges_and_keeps_its_socket(start, slack):
    entries = [slack_entry(slack, ack_duration="4h"), slack_entry(slack, channel="#more")]
    server = start(configuration(slack_configs=entries), ["--web.read-only"])
    fire(server, "DiskFull")
    button = slack_button(slack, "DiskFull")
    until("a socket", lambda: slack.sockets)
    for user in ["duty", "<!channel>"]:
        response = slack.response(slack.press(button, user))
        assert "Authorization" not in response.headers
        body = content(response)
        assert (body["response_type"], body["replace_original"]) == ("in_channel", False)
        (made,) = acknowledgements(server, "DiskFull")
        assert (made["createdBy"], made["annotations"]["amserver_ack_via"]) == (user, "slack")
    assert body["text"].startswith("Acknowledged by &lt;!channel&gt;. If it still fires in 4 h")
    duration = datetime.fromisoformat(made["endsAt"]) - datetime.fromisoformat(made["updatedAt"])
    assert duration > timedelta(hours=3)

    foreign = slack.press({"action_id": "other", "value": button["value"]})
    rejection = content(slack.response(slack.press({**button, "value": button["value"][::-1]})))
    assert rejection["response_type"] == "ephemeral" and "not valid" in rejection["text"]
    assert not slack.calls(foreign)
    assert slack.sockets[0].ping().wait(5), "a ping is answered"

    server.write("alertmanager.yml", configuration(slack_configs=entries[::-1]))
    assert server.json("POST", "/-/reload")[0] == 200
    command = [server.program, "test-receiver", "--config.file=" + server.configuration]
    command += ["--receiver=team", "--alert=alertname=Probe"]
    subprocess.run(command, check=True, capture_output=True)
    assert "This was a test" in content(slack.response(slack.press(slack_button(slack, "Probe"))))["text"]
    assert slack.events == ["open 1"], "two entries share a socket, and a reload keeps it"

    slack.rejection = "invalid_auth"
    # The server closes the socket as soon as it has read the length, so the rest may not get through.
    with contextlib.suppress(ConnectionClosed):
        slack.sockets[0].send("x" * (2**20 + 1))
    until("the end of the socket", lambda: "close 1" in slack.events)
    until("the rejection in the log", lambda: "invalid_auth" in server.log_text())
    assert "a message is too long" in server.log_text() and channel_up(server, "slack") == "0"
    slack.rejection = ""
    until("the recovery", lambda: channel_up(server, "slack") == "1" and slack.sockets)

    slack.sockets[0].send(json.dumps({"type": "disconnect", "reason": "refresh_requested"}))
    until("the end of the old socket", lambda: "close 2" in slack.events)
    assert slack.events[-2:] == ["open 3", "close 2"] and channel_up(server, "slack") == "1"

    server.write("alertmanager.yml", configuration())
    assert server.json("POST", "/-/reload")[0] == 200
    until("the end of the last socket", lambda: not slack.sockets)
    assert channel_up(server, "slack") is None


def test_the_socket_follows_http_config(start, exit_stack, tmp_path):
    certificate, key = f"{tmp_path}/cert.pem", f"{tmp_path}/key.pem"
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=mock"
    names = ["-addext", "subjectAltName=IP:127.0.0.1", "-out", certificate, "-keyout", key]
    subprocess.run(request.split() + names, check=True, capture_output=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, key)
    slack, untrusted = exit_stack.enter_context(Slack(tls)), exit_stack.enter_context(Slack())
    untrusted.socket_url = slack.socket_url
    proxies = [exit_stack.enter_context(Proxy(scheme, tls)) for scheme in ["http", "https", "socks5"]]
    ways = [{"proxy_url": proxy.url} for proxy in proxies] + [{}]
    entries = [
        slack_entry(
            slack,
            socket_token=f"xapp-hush-{n}",
            http_config={"tls_config": {"ca_file": certificate}, **way},
        )
        for n, way in enumerate(ways)
    ]
    entries.append(slack_entry(untrusted, socket_token="xapp-hush-other"))
    server = start(configuration(slack_configs=entries))
    until("a socket for each token", lambda: len(slack.sockets) == len(ways))
    assert all(int(slack.socket_url.rsplit(":", 1)[1]) in proxy.ports for proxy in proxies)
    for at in range(len(ways)):
        slack.response(slack.press({"action_id": "amserver_ack", "value": "test"}, at=at))
    until("a rejected certificate", lambda: "failed to verify certificate" in server.log_text())
