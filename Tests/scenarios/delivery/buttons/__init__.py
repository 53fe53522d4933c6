"""Presses of the buttons in Slack and Telegram, on one server and on a cluster."""

import pytest

pytest.register_assert_rewrite("scenarios.delivery.buttons.steps")
