"""Notifications and connections over TLS."""

import pytest

pytest.register_assert_rewrite("scenarios.delivery.tls.steps")
