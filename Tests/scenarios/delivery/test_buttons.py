"""Presses the buttons in Slack and Telegram, on one server and on a cluster.

buttons.py SERVER
"""

import asyncio
import contextlib
import json
import os
import re
import ssl
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta

import telegram as ptb
from slack_sdk import WebClient
from slack_sdk.models.blocks import ActionsBlock, Block
from slack_sdk.socket_mode import SocketModeClient
from slack_sdk.socket_mode.request import SocketModeRequest
from slack_sdk.socket_mode.response import SocketModeResponse
from slack_sdk.webhook import WebhookClient
from websockets.exceptions import ConnectionClosed

from scenarios.support.mocks.buttons import Hanging, Json, Proxy, Slack, Telegram, eventually
from server_process import Server, free_port

ALONE = ["--cluster.listen-address="]


def slack_entry(slack: Slack | Hanging, **more: object) -> Json:
    url = slack.url + "/api/chat.postMessage"
    entry = {"app_url": url, "app_token": Slack.BOT_TOKEN, "channel": "#ops", "send_resolved": True}
    return {**entry, "ack_button": True, "socket_token": "xapp-hush-1", **more}


def telegram_entry(bot: Telegram | Hanging, **more: object) -> Json:
    token = {} if "bot_token_file" in more else {"bot_token": Telegram.TOKEN}
    return {"api_url": bot.url, "chat_id": 1, "ack_button": True, **token, **more}


def configuration(**entries: list[Json]) -> str:
    route = {"receiver": "team", "group_by": ["alertname"], "group_wait": "0s"}
    return json.dumps({"route": route, "receivers": [{"name": "team", **entries}]})


@contextlib.contextmanager
def running(text: str, flags: list[str]) -> Iterator[Server]:
    """All secrets of this file contain `hush`, and neither the log nor the status may show one."""
    server = Server(sys.argv[1], text, ["--web.ack-key-file=ack.key", "--log.level=debug", *flags])
    server.write("ack.key", "k" * 32)
    server.write("bot.token", Telegram.TOKEN + "\n")
    try:
        yield server.start()
        status = ""
        if server.process.poll() is None:
            status = server.json("GET", "/api/v2/status")[1]
            server.process.terminate()
            assert server.process.wait(20) == 0
        assert not re.findall(r".*hush.*", server.log_text() + status)
        assert all(line.startswith("time=") for line in server.log_text().splitlines())
    except AssertionError:
        print(server.log_text()[-4000:])
        raise
    finally:
        server.stop()


def fire(server: Server, name: str) -> None:
    labels = [{"alertname": name, "namespace": "shop", "pod": f"api-{n}"} for n in range(2)]
    assert server.json("POST", "/api/v2/alerts", json.dumps([{"labels": one} for one in labels]))[0] == 200


def acknowledgements(server: Server, name: str) -> list[Json]:
    return json.loads(server.json("GET", f"/api/v2/silences?filter=alertname%3D{name}")[1])


def channel_up(server: Server, kind: str) -> str | None:
    found = re.search(
        rf'amserver_ack_channel_up{{integration="{kind}"}} (\d)', server.json("GET", "/metrics")[1]
    )
    return found and found[1]


def slack_button(slack: Slack, name: str) -> Json:
    blocks = slack.message("chat.postMessage", name)["attachments"][1]["blocks"]
    (block,) = Block.parse_all(blocks)
    assert isinstance(block, ActionsBlock)
    block.validate_json()
    block.elements[0].validate_json()
    assert block.to_dict() == blocks[0], "the SDK knows every key"
    return blocks[0]["elements"][0]


def telegram_data(bot: Telegram, name: str) -> str:
    markup = bot.message("sendMessage", name)["reply_markup"]
    keyboard = ptb.InlineKeyboardMarkup.de_json(markup)
    assert json.loads(keyboard.to_json()) == markup
    data = keyboard.inline_keyboard[0][0].callback_data
    assert isinstance(data, str) and len(data.encode()) <= ptb.InlineKeyboardButton.MAX_CALLBACK_DATA
    return data


def slacks_own_client_works_with_the_mock() -> None:
    slack = Slack()
    client = SocketModeClient("xapp-1", web_client=WebClient(base_url=slack.url + "/api/"))

    def take(_: object, request: SocketModeRequest) -> None:
        client.send_socket_mode_response(SocketModeResponse(request.envelope_id))
        WebhookClient(request.payload["response_url"]).send(text=request.payload["actions"][0]["value"])

    client.socket_mode_request_listeners.append(take)
    client.connect()
    eventually("a socket", lambda: slack.sockets)
    assert slack.response(slack.press({"action_id": "a", "value": "v"})).body["text"] == "v"
    slack.sockets[0].send(json.dumps({"type": "disconnect", "reason": "refresh_requested"}))
    eventually("a new socket", lambda: "open 2" in slack.events)
    client.close()


def a_telegram_library_works_with_the_mock() -> None:
    mock = Telegram()

    async def play() -> None:
        async with ptb.Bot(Telegram.TOKEN, base_url=mock.url + "/bot") as bot:
            mock.press("data", username="duty")
            (update,) = await bot.get_updates(timeout=5, allowed_updates=["callback_query"])
            query = update.callback_query
            assert query and (query.data, query.from_user.username) == ("data", "duty")
            assert await query.answer("done")
            assert await bot.get_updates(offset=update.update_id + 1) == ()
            mock.set_webhook(True)
            with contextlib.suppress(ptb.error.Conflict):
                await bot.get_updates()
                raise AssertionError("a webhook excludes polls")

    asyncio.run(play())


def slack_acknowledges_and_keeps_its_socket() -> None:
    slack = Slack()
    entries = [slack_entry(slack, ack_duration="4h"), slack_entry(slack, channel="#more")]
    with running(configuration(slack_configs=entries), [*ALONE, "--web.read-only"]) as server:
        fire(server, "DiskFull")
        button = slack_button(slack, "DiskFull")
        eventually("a socket", lambda: slack.sockets)
        for user in ["duty", "<!channel>"]:
            response = slack.response(slack.press(button, user))
            assert response.authorization is None
            assert (response.body["response_type"], response.body["replace_original"]) == (
                "in_channel",
                False,
            )
            (made,) = acknowledgements(server, "DiskFull")
            assert (made["createdBy"], made["annotations"]["amserver_ack_via"]) == (user, "slack")
        assert response.body["text"].startswith("Acknowledged by &lt;!channel&gt;. If it still fires in 4 h")
        assert datetime.fromisoformat(made["endsAt"]) - datetime.fromisoformat(made["updatedAt"]) > timedelta(
            hours=3
        )

        foreign = slack.press({"action_id": "other", "value": button["value"]})
        refusal = slack.response(slack.press({**button, "value": button["value"][::-1]})).body
        assert refusal["response_type"] == "ephemeral" and "not valid" in refusal["text"]
        assert not slack.calls(foreign)
        assert slack.sockets[0].ping().wait(5), "a ping is answered"

        server.write("alertmanager.yml", configuration(slack_configs=entries[::-1]))
        assert server.json("POST", "/-/reload")[0] == 200
        command = [server.program, "test-receiver", "--config.file=" + server.configuration]
        command += ["--receiver=team", "--alert=alertname=Probe"]
        subprocess.run(command, check=True, capture_output=True)
        assert "This was a test" in slack.response(slack.press(slack_button(slack, "Probe"))).body["text"]
        assert slack.events == ["open 1"], "two entries share a socket, and a reload keeps it"

        slack.refusal = "invalid_auth"
        # The server closes the socket as soon as it has read the length, so the rest may not get through.
        with contextlib.suppress(ConnectionClosed):
            slack.sockets[0].send("x" * (2**20 + 1))
        eventually("the end of the socket", lambda: "close 1" in slack.events)
        eventually("the refusal in the log", lambda: "invalid_auth" in server.log_text())
        assert "a message is too long" in server.log_text() and channel_up(server, "slack") == "0"
        slack.refusal = ""
        eventually("the recovery", lambda: channel_up(server, "slack") == "1" and slack.sockets)

        slack.sockets[0].send(json.dumps({"type": "disconnect", "reason": "refresh_requested"}))
        eventually("the end of the old socket", lambda: "close 2" in slack.events)
        assert slack.events[-2:] == ["open 3", "close 2"] and channel_up(server, "slack") == "1"

        server.write("alertmanager.yml", configuration())
        assert server.json("POST", "/-/reload")[0] == 200
        eventually("the end of the last socket", lambda: not slack.sockets)
        assert channel_up(server, "slack") is None


def the_socket_follows_http_config() -> None:
    with tempfile.TemporaryDirectory() as folder:
        certificate, key = os.path.join(folder, "cert.pem"), os.path.join(folder, "key.pem")
        request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=mock"
        names = ["-addext", "subjectAltName=IP:127.0.0.1", "-out", certificate, "-keyout", key]
        subprocess.run(request.split() + names, check=True, capture_output=True)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate, key)
        slack, untrusted = Slack(tls), Slack()
        untrusted.socket_url = slack.socket_url
        proxies = [Proxy(scheme, tls) for scheme in ["http", "https", "socks5"]]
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
        with running(configuration(slack_configs=entries), ALONE) as server:
            eventually("a socket for each token", lambda: len(slack.sockets) == len(ways))
            assert all(int(slack.socket_url.rsplit(":", 1)[1]) in proxy.ports for proxy in proxies)
            for at in range(len(ways)):
                slack.response(slack.press({"action_id": "amserver_ack", "value": "test"}, at=at))
            eventually("a refused certificate", lambda: "failed to verify certificate" in server.log_text())


def telegram_acknowledges_and_reports_a_conflict() -> None:
    bot = Telegram()
    entries = [telegram_entry(bot), telegram_entry(bot, bot_token_file="bot.token", chat_id=2)]
    with running(configuration(telegram_configs=entries), ALONE) as server:
        fire(server, "DiskFull")
        data = telegram_data(bot, "DiskFull")
        foreign, _, second = bot.press("foreign"), bot.press(data, username="duty"), bot.press(data)
        assert "not valid" in bot.message("answerCallbackQuery", foreign)["text"]
        assert bot.message("answerCallbackQuery", second)["text"].startswith("Acknowledged by On call.")
        (made,) = acknowledgements(server, "DiskFull")
        assert (made["createdBy"], made["annotations"]["amserver_ack_via"]) == ("On call", "telegram")
        eventually("the confirmation of all updates", lambda: not bot.updates)
        assert "used elsewhere" not in server.log_text(), "two entries share one poll"

        bot.set_webhook(True)
        eventually("the conflict", lambda: channel_up(server, "telegram") == "0")
        assert "the bot is used elsewhere" in server.log_text()
        fire(server, "NodeDown")
        query = bot.press(telegram_data(bot, "NodeDown"))
        bot.set_webhook(False)
        assert bot.message("answerCallbackQuery", query)["text"].startswith("Acknowledged")
        eventually("the recovery", lambda: channel_up(server, "telegram") == "1")
        assert not bot.calls("deleteWebhook")


def services_that_hang_delay_nothing() -> None:
    hanging, slack = Hanging(), Slack()
    entry = {**slack_entry(hanging), "app_token": "", "api_url": slack.url + "/hook"}
    text = configuration(slack_configs=[entry], telegram_configs=[telegram_entry(hanging)])
    with running(text, ALONE) as server:
        eventually("both requests", lambda: len(hanging.requests) == 2)
        # The requests hang for 20 seconds at least.
        begin = time.monotonic()
        assert server.json("POST", "/-/reload")[0] == 200
        fire(server, "DiskFull")
        slack.message("hook", "DiskFull")
        server.process.terminate()
        assert server.process.wait() == 0 and time.monotonic() - begin < 10


def a_cluster_outlives_its_first_node() -> None:
    slack, bot = Slack(), Telegram()
    text = configuration(slack_configs=[slack_entry(slack)], telegram_configs=[telegram_entry(bot)])
    addresses = {name: f"127.0.0.1:{free_port()}" for name in "cba"}
    flags = ["--cluster.gossip-interval=100ms", "--cluster.probe-interval=500ms", "--cluster.peer-timeout=1s"]
    flags += ["--cluster.probe-timeout=250ms", *(f"--cluster.peer={peer}" for peer in addresses.values())]
    with contextlib.ExitStack() as stack:
        third, second, first = (
            stack.enter_context(
                running(text, [f"--cluster.peer-name={name}", f"--cluster.listen-address={at}", *flags])
            )
            for name, at in addresses.items()
        )
        nodes = [first, second, third]
        eventually("a socket of each node", lambda: len(slack.sockets) == 3)
        eventually("one poll", lambda: [channel_up(node, "telegram") for node in nodes] == ["1", None, None])
        for node in nodes:
            fire(node, "DiskFull")
            fire(node, "NodeDown")
        button, data = slack_button(slack, "DiskFull"), telegram_data(bot, "NodeDown")
        for at in range(3):
            assert slack.response(slack.press(button, f"duty-{at}", at)).body["response_type"] == "in_channel"
            for node in nodes:
                eventually(
                    "gossip",
                    lambda node=node, at=at: f"duty-{at}" in json.dumps(acknowledgements(node, "DiskFull")),
                )
        assert len(acknowledgements(third, "DiskFull")) == 1

        first.kill()
        assert bot.message("answerCallbackQuery", bot.press(data))["text"].startswith("Acknowledged")
        assert [channel_up(node, "telegram") for node in nodes[1:]] == ["1", None]
        eventually("gossip", lambda: acknowledgements(third, "NodeDown"))


SCENES = [
    a_cluster_outlives_its_first_node,
    slacks_own_client_works_with_the_mock,
    a_telegram_library_works_with_the_mock,
    slack_acknowledges_and_keeps_its_socket,
    the_socket_follows_http_config,
    telegram_acknowledges_and_reports_a_conflict,
    services_that_hang_delay_nothing,
]

if __name__ == "__main__":
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        del os.environ[name]
    # They mostly wait.
    with ThreadPoolExecutor(3) as pool:
        for scene, run in [(scene, pool.submit(scene)) for scene in SCENES]:
            run.result()
            print("ok  ", scene.__name__.replace("_", " "), flush=True)
