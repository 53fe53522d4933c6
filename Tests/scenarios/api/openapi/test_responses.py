"""Sends requests to every route, and validates the responses against api/openapi.yaml."""

import base64
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta
from urllib.parse import urlsplit

import pytest

from scenarios.api.openapi import access_steps, alert_steps, on_call_steps
from scenarios.api.openapi.client import OWN, V2, Client
from scenarios.api.openapi.contract import Contract
from scenarios.api.openapi.samples import ACCESS, CONFIGURATION, POLICY, USERS, moment
from scenarios.support import ROOT, Receiver, Response, Server, free_port

pytestmark = [pytest.mark.ci, pytest.mark.part("openapi")]

# The responses and members of the file that no request here can show.
UNSEEN = {
    # These need a disk that fails or is damaged, or an overloaded server.
    *("postAlerts 503", "postSilence 503", "expireSilence 500", "expireSilence 503", "acknowledgeByLink 503"),
    *("postBeat 503", "getBeat 503", "postInbound 503", "postSignedInbound 503"),
    *("putInbound 503", "putSignedInbound 503"),
    *("Status.journal", "Status.warnings", "HistoryPage.warning", "ExportError.error"),
    *("ServerDetails.storage.failure", "ServerDetails.history.damaged", "ServerDetails.history.failure"),
    "Bootstrap.health.storageFailure",
    # A node that cannot reach a receiver which its peer reaches; LocalFailureTests has that.
    "FailingIntegration.deliveredByPeer",
    # A silence with several sets of matchers, which only a peer can send.
    *("listSilences 500", "listSilencesWithWarnings 500", "getSilence 500"),
    # The URL of a calendar whose receiver a reload has removed; test_calendar.py has that.
    "getCalendar 404",
    # The URL of an inbound webhook that a reload has removed.
    *("postSignedInbound 404", "putSignedInbound 404"),
    # An alert that begins anew during the request.
    "resolveAlerts 409",
    # A mail server that rejects one of several recipients.
    "NotificationRecord.unreached",
    # A day, 135 seconds or 15 seconds must pass.
    *("openLink 410", "checkLink 410", "acknowledgeByLink 410", "SilenceRecord.byServer"),
    "StreamEvent.data.now",
}


def play(program, contract, stack):
    hook = stack.enter_context(Receiver(lambda one: Response(400 if one.path.startswith("/reject") else 200)))
    hook.await_timeout = 30
    days = [(datetime.now(UTC) + timedelta(days=n)).strftime("%A").lower() for n in (0, 1)]
    text = CONFIGURATION.replace("HOOK", hook.url).replace("DAYS", ",".join(days))
    # So the first member is on call in every week, and the override changes that.
    text = text.replace("YESTERDAY", moment(days=-1)[:10])

    def start(headers, *flags, more=""):
        server = Server(program, text + more, ["--web.ack-key-file=ack.key", *flags], port=free_port())
        stack.callback(server.stop)
        server.write("ack.key", "k" * 32)
        server.write("web.yml", USERS)
        server.write("access.yml", ACCESS)
        server.write("public.yml", "grants: [{to: [anyone], can: [read, send]}]")
        return Client(server.start(), contract, headers)

    cluster = ("--cluster.gossip-interval=20ms", "--cluster.settle-timeout=1ms")
    address = f"127.0.0.1:{free_port()}"
    node = start(
        {"X-User": "on-call"},
        *(
            *cluster,
            "--cluster.listen-address=" + address,
            "--cluster.peer-name=a",
            # Nothing listens there, so it is a lost peer.
            f"--cluster.peer=127.0.0.1:{free_port()}",
            "--web.user-header=X-User",
        ),
        f"--web.ui-defaults={ROOT}/examples/ui-defaults.yml",
    )
    peer = start(
        {},
        *(*cluster, "--cluster.listen-address=127.0.0.1:0", "--cluster.peer-name=b"),
        "--cluster.peer=" + address,
    )
    node.wait(V2 + "status", lambda status: len(status["cluster"]["peers"]) == 2)
    alert_steps.fill(node)
    link = urlsplit(hook.awaited("POST", "^/page$").json["ackURL"]).path
    alert_steps.read(node)
    alert_steps.make_mistakes(node)
    on_call_steps.escalate(node)
    on_call_steps.acknowledge(node, link)
    on_call_steps.hand_over(node)
    alert_steps.send_inbound(node)
    alert_steps.reload(node)
    alert_steps.read_history(node, peer)
    node.send("GET", OWN + "shadow", 404)
    trial = ("--shadow", "--shadow.warm-up=0s", "--cluster.peer-timeout=1s", "--cluster.peer=" + address)
    alert_steps.compare(start({}, *cluster, *trial, "--cluster.listen-address=127.0.0.1:0"), node)
    # A node that has started without its state does not know the alerts of the link.
    alone = start({}, "--cluster.listen-address=")
    alone.send("POST", link, 409)
    alert_steps.let_expire(alone)
    on_call_steps.swap(alone)
    on_call_steps.page(alone)
    on_call_steps.lose_holiday(alone)
    restricted = start(
        {"Authorization": "Basic " + base64.b64encode(b"reader:U*U").decode()},
        *("--cluster.listen-address=", "--web.config.file=web.yml", "--web.read-only"),
        *("--history.retention=0s", "--web.max-streams=1"),
    )
    access_steps.be_rejected(restricted, link)
    member = {"X-User": "on-call", "X-Groups": "db"}
    access_steps.use_rights(
        start(member, "--cluster.listen-address=", "--web.access-file=access.yml", more=POLICY)
    )
    reader = start({}, "--cluster.listen-address=", "--web.access-file=public.yml")
    reader.get(OWN + "bootstrap")
    reader.send("GET", "/sign-in", 401)


@pytest.fixture(scope="module")
def contract(amserver):
    """The file, after it has been validated and compared with all exchanges."""
    checked = Contract(ROOT / "api/openapi.yaml")
    with ExitStack() as stack:
        play(amserver, checked, stack)
    return checked


def test_the_file_describes_every_response(contract):
    print(f"{contract.count} responses")
    assert not contract.faults, "\n".join(contract.faults)


def test_the_server_shows_every_response_and_member_of_the_file(contract):
    assert sorted(contract.unseen() - UNSEEN) == []
