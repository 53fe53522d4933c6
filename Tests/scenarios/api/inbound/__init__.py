"""Inbound webhooks, from a check's body to its recovery, with examples/inbound and a mock of Twilio."""

import pytest

pytest.register_assert_rewrite("scenarios.api.inbound.steps")
