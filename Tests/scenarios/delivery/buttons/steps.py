"""The configuration and the steps that the tests of buttons share. All secrets contain `hush`."""

import json
import re
from collections.abc import Callable
from typing import Any

import telegram as ptb
from slack_sdk.models.blocks import ActionsBlock, Block

from scenarios.support import Server, eventually
from scenarios.support.mocks.buttons import Hanging, Json, Slack, Telegram


def until(what: str, probe: Callable[[], Any]) -> Any:
    return eventually(what, probe, timeout=30)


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
