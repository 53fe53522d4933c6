"""The button in Telegram, whose presses arrive by long polls."""

import asyncio

import pytest
import telegram as ptb

from scenarios.delivery.buttons.steps import (
    acknowledgements,
    channel_up,
    configuration,
    fire,
    telegram_data,
    telegram_entry,
    until,
)
from scenarios.support.mocks.buttons import Telegram

pytestmark = [pytest.mark.ci, pytest.mark.part("buttons")]


def test_a_telegram_library_works_with_the_mock(bot):
    async def play():
        async with ptb.Bot(Telegram.TOKEN, base_url=bot.url + "/bot") as client:
            bot.press("data", username="duty")
            (update,) = await client.get_updates(timeout=5, allowed_updates=["callback_query"])
            query = update.callback_query
            assert query and (query.data, query.from_user.username) == ("data", "duty")
            assert await query.answer("done")
            assert await client.get_updates(offset=update.update_id + 1) == ()
            bot.set_webhook(True)
            with pytest.raises(ptb.error.Conflict):
                await client.get_updates()

    asyncio.run(play())


def test_telegram_acknowledges_and_reports_a_conflict(start, bot):
    entries = [telegram_entry(bot), telegram_entry(bot, bot_token_file="bot.token", chat_id=2)]
    server = start(configuration(telegram_configs=entries))
    fire(server, "DiskFull")
    data = telegram_data(bot, "DiskFull")
    foreign, _, second = bot.press("foreign"), bot.press(data, username="duty"), bot.press(data)
    assert "not valid" in bot.message("answerCallbackQuery", foreign)["text"]
    assert bot.message("answerCallbackQuery", second)["text"].startswith("Acknowledged by On call.")
    (made,) = acknowledgements(server, "DiskFull")
    assert (made["createdBy"], made["annotations"]["amserver_ack_via"]) == ("On call", "telegram")
    until("the confirmation of all updates", lambda: not bot.updates)
    assert "used elsewhere" not in server.log_text(), "two entries share one poll"

    bot.set_webhook(True)
    until("the conflict", lambda: channel_up(server, "telegram") == "0")
    until("its cause in the log", lambda: "the bot is used elsewhere" in server.log_text())
    fire(server, "NodeDown")
    query = bot.press(telegram_data(bot, "NodeDown"))
    bot.set_webhook(False)
    assert bot.message("answerCallbackQuery", query)["text"].startswith("Acknowledged")
    until("the recovery", lambda: channel_up(server, "telegram") == "1")
    assert not bot.calls("deleteWebhook")
