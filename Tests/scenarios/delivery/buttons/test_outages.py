"""The buttons while a service hangs or a node is down."""

import json
import time

import pytest

from scenarios.delivery.buttons.steps import (
    acknowledgements,
    channel_up,
    configuration,
    fire,
    slack_button,
    slack_entry,
    telegram_data,
    telegram_entry,
    until,
)
from scenarios.support import free_port
from scenarios.support.mocks.buttons import Hanging, content

pytestmark = [pytest.mark.ci, pytest.mark.part("buttons")]


def test_services_that_hang_delay_nothing(start, slack, exit_stack):
    hanging = exit_stack.enter_context(Hanging())
    entry = {**slack_entry(hanging), "app_token": "", "api_url": slack.url + "/hook"}
    text = configuration(slack_configs=[entry], telegram_configs=[telegram_entry(hanging)])
    server = start(text)
    until("both requests", lambda: len(hanging.requests) == 2)
    # The requests hang for 20 seconds at least.
    begin = time.monotonic()
    assert server.json("POST", "/-/reload")[0] == 200
    fire(server, "DiskFull")
    slack.message("hook", "DiskFull")
    server.process.terminate()
    assert server.process.wait() == 0 and time.monotonic() - begin < 10


def test_a_cluster_outlives_its_first_node(start, slack, bot):
    text = configuration(slack_configs=[slack_entry(slack)], telegram_configs=[telegram_entry(bot)])
    addresses = {name: f"127.0.0.1:{free_port()}" for name in "cba"}
    flags = ["--cluster.gossip-interval=100ms", "--cluster.probe-interval=500ms", "--cluster.peer-timeout=1s"]
    flags += ["--cluster.probe-timeout=250ms", *(f"--cluster.peer={peer}" for peer in addresses.values())]
    third, second, first = (
        start(text, [f"--cluster.peer-name={name}", f"--cluster.listen-address={at}", *flags])
        for name, at in addresses.items()
    )
    nodes = [first, second, third]
    until("a socket of each node", lambda: len(slack.sockets) == 3)
    until("one poll", lambda: [channel_up(node, "telegram") for node in nodes] == ["1", None, None])
    for node in nodes:
        fire(node, "DiskFull")
        fire(node, "NodeDown")
    button, data = slack_button(slack, "DiskFull"), telegram_data(bot, "NodeDown")
    for at in range(3):
        assert content(slack.response(slack.press(button, f"duty-{at}", at)))["response_type"] == "in_channel"
        for node in nodes:
            until(
                "gossip",
                lambda node=node, at=at: f"duty-{at}" in json.dumps(acknowledgements(node, "DiskFull")),
            )
    assert len(acknowledgements(third, "DiskFull")) == 1

    first.kill()
    assert bot.message("answerCallbackQuery", bot.press(data))["text"].startswith("Acknowledged")
    assert [channel_up(node, "telegram") for node in nodes[1:]] == ["1", None]
    until("gossip", lambda: acknowledgements(third, "NodeDown"))
