"""The receipts by which Pushover reports a press of its button."""

import json
from itertools import pairwise

import pytest

from scenarios.delivery.calls.steps import acknowledgements, fire, get, pair_flags, until
from scenarios.support.mocks.calls import APP_TOKEN, Pushover

pytestmark = [pytest.mark.ci, pytest.mark.part("calls")]


@pytest.fixture
def pushover():
    with Pushover() as mock:
        yield mock


def pushing(pushover):
    entry = {
        "api_url": pushover.url,
        "user_key": "user-key",
        "token": APP_TOKEN,
        "ack_button": True,
        "title": "{{ .GroupLabels.alertname }}",
    }
    return {
        "route": {"receiver": "phone", "group_wait": "0s", "group_by": ["alertname"]},
        "receivers": [{"name": "phone", "pushover_configs": [entry]}],
    }


def test_the_first_node_reads_and_cancels_receipts(start, pushover):
    flags = pair_flags("--cluster.gossip-interval=50ms", named=False)
    settings = pushing(pushover)
    one, two = (start(settings, own) for own in flags)
    for node in (one, two):
        until("the cluster", lambda node=node: len(get(node, "/api/v2/status")["cluster"]["peers"]) == 2)
    for node in (one, two):
        fire(node, "Pressed")
        fire(node, "Taken")
    pushover.awaited("GET", "Pressed")
    pushover.awaited("GET", "Taken")
    pushover.pressed["Pressed"] = True
    silence = {
        "matchers": [{"name": "alertname", "value": "Taken", "isRegex": False}],
        "createdBy": "lead",
        "comment": "mine",
        "startsAt": "2020-01-01T00:00:00Z",
        "endsAt": "2100-01-01T00:00:00Z",
        "annotations": {"amserver_ack": "true"},
    }
    assert two.json("POST", "/api/v2/silences", json.dumps(silence))[0] == 200
    for node in (one, two):
        until("the press", lambda node=node: len(acknowledgements(node)) == 2)
        assert acknowledgements(node) == [("lead", None), ("phone", "pushover")]
    cancelled = pushover.awaited("POST", "Taken.*/cancel")
    until(
        "the last reading", lambda: pushover.matching("GET", "Taken")[-1].received_at > cancelled.received_at
    )
    assert pushover.matching("POST", "cancel") == [cancelled]
    for name in ("Pressed", "Taken"):
        times = [request.received_at for request in pushover.matching("GET", name)]
        assert all(later - earlier > 9 for earlier, later in pairwise(times)), f"{name}: {times}"
    up = 'amserver_ack_channel_up{integration="pushover"} 1'
    assert sorted(up in node.request("GET", "/metrics")[2] for node in (one, two)) == [False, True]


def test_the_next_node_reads_receipts_if_the_first_cannot(start, pushover, exit_stack):
    unreachable = exit_stack.enter_context(Pushover())
    unreachable.is_rejecting, pushover.pressed["Pressed"] = True, True
    flags = pair_flags("--cluster.gossip-interval=50ms")
    one, two = start(pushing(unreachable), flags[0]), start(pushing(pushover), flags[1])
    for node in (one, two):
        until("the cluster", lambda node=node: len(get(node, "/api/v2/status")["cluster"]["peers"]) == 2)
    fire(one, "Pressed")
    until("the takeover", lambda: "the next node takes over" in one.log_text())
    assert not pushover.matching("POST", "messages")
    until("the press", lambda: acknowledgements(one) == [("phone", "pushover")])


def test_a_failure_to_read_receipts_shows_and_delays_nothing(start, pushover):
    pushover.is_rejecting = True
    server = start(pushing(pushover))
    fire(server, "First")
    gauge = 'amserver_ack_channel_up{integration="pushover"} '
    until("the failure", lambda: gauge + "0" in server.request("GET", "/metrics")[2])
    until("its cause in the log", lambda: "<secret> is suspended" in server.log_text())
    fire(server, "Second")
    pushover.awaited("POST", "messages", 2)
    pushover.is_rejecting = False
    until("the recovery", lambda: gauge + "1" in server.request("GET", "/metrics")[2])
