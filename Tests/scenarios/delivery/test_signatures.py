"""Verifies the signatures of webhooks with the library of Standard Webhooks."""

import base64
import json

import pytest
from standardwebhooks import Webhook, WebhookVerificationError

from scenarios.support import Receiver, Response, eventually

pytestmark = [pytest.mark.ci, pytest.mark.part("signatures")]

OLD, NEW, OTHER = ("whsec_" + base64.b64encode(bytes([n]) * 32).decode() for n in range(3))
SUMMARY = "磁盘已满: 97% <used>"


class FailsOnce(Receiver):
    """Responds to the first request for each path with 503."""

    def respond(self, request):
        return Response(200 if len(self.matching(request.method, request.path)) > 1 else 503)


def is_valid(secret, request, suffix=b""):
    try:
        Webhook(secret).verify(request.body + suffix, dict(request.headers))
    except WebhookVerificationError:
        return False
    return True


def test_each_attempt_is_signed_and_a_retry_keeps_its_id(start_server, exit_stack):
    receiver = exit_stack.enter_context(FailsOnce())
    webhooks = [
        {"url": receiver.url + "/usual", "signing_secret": NEW},
        {
            "url": receiver.url + "/body",
            "signing_secret_file": "secrets",
            "method": "PUT",
            "body": '{"text": {{ .CommonAnnotations.summary | toJson }}}',
        },
        {
            "url": receiver.url + "/payload",
            "signing_secret": f"{OLD} {NEW}",
            "method": "PATCH",
            "payload": {"text": "{{ .CommonAnnotations.summary }}"},
            "payload_as_text": True,
        },
    ]
    configuration = {
        "route": {"receiver": "r", "group_wait": "0s"},
        "receivers": [{"name": "r", "webhook_configs": webhooks}],
    }
    server = start_server(configuration, files={"secrets": f"{OLD}\n{NEW}\n"})
    alert = {"labels": {"alertname": "DiskFull"}, "annotations": {"summary": SUMMARY}}
    assert server.json("POST", "/api/v2/alerts", json.dumps([alert]))[0] == 200
    eventually("two attempts of each webhook", lambda: len(receiver.requests) >= 2 * len(webhooks), 30)

    ids = {}
    for request in receiver.requests:
        ids.setdefault(f"{request.method} {request.path}", []).append(request.headers["webhook-id"])
        assert is_valid(NEW, request)
        assert is_valid(OLD, request) == (request.path != "/usual")
        assert not is_valid(OTHER, request)
        assert not is_valid(NEW, request, suffix=b" ")
        assert request.path == "/usual" or request.json == {"text": SUMMARY}
    assert sorted(ids) == ["PATCH /payload", "POST /usual", "PUT /body"]
    assert all(first == second for first, second in ids.values())
    assert len({first for first, _ in ids.values()}) == len(webhooks)
