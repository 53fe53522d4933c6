"""A storm at a service that rejects every message with 429."""

import json
from itertools import pairwise

import pytest

from scenarios.support import Receiver, Response

pytestmark = [pytest.mark.ci, pytest.mark.part("slow")]

GROUPS = 20


def test_by_default_what_discord_has_rejected_is_retried_two_seconds_apart(start_server, exit_stack):
    # A long wait would hold the retries of each group too, so the response asks for none.
    discord = exit_stack.enter_context(Receiver(lambda _: Response(429, b"{}")))
    route = {"receiver": "team", "group_by": ["alertname"], "group_wait": "0s"}
    receivers = [{"name": "team", "discord_configs": [{"webhook_url": discord.url}]}]
    server = start_server(json.dumps({"route": route, "receivers": receivers}))
    alerts = [{"labels": {"alertname": f"Storm{i}"}} for i in range(GROUPS)]
    assert server.json("POST", "/api/v2/alerts", json.dumps(alerts))[0] == 200
    discord.awaited("POST", count=GROUPS + 3)
    first_attempts = {request.body: request for request in reversed(discord.requests)}
    retries = [one.received_at for one in discord.requests if first_attempts[one.body] is not one]
    assert len(first_attempts) == GROUPS
    assert all(later - earlier > 1 for earlier, later in pairwise(retries))
