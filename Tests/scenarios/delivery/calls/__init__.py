"""Calls, text messages and Pushover's button, against mocks of the services."""

import pytest

pytest.register_assert_rewrite("scenarios.delivery.calls.steps")
