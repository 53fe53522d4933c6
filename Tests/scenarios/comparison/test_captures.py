"""Replays what Alertmanager once returned and sent (Tests/Vectors) against both programs."""

import pytest

from scenarios.support import run_script

pytestmark = [pytest.mark.weekly, pytest.mark.prints_results]


@pytest.mark.part("api")
@pytest.mark.usefixtures("exact_comparison")
def test_api_responses_match_the_captures(amserver, alertmanager):
    run_script("replay_api.py", amserver, alertmanager)


# It also compares the pauses between retries.
@pytest.mark.exclusive
@pytest.mark.part("notify")
@pytest.mark.usefixtures("exact_comparison")
def test_webhook_notifications_match_the_captures(amserver, alertmanager):
    run_script("replay_notify.py", amserver, alertmanager)
