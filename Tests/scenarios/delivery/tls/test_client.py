"""Notifications over HTTPS, with the system's libcurl and with other versions of it."""

import pytest

from scenarios.delivery.tls.libcurls import loaded_version
from scenarios.delivery.tls.site import PROTOCOLS
from scenarios.delivery.tls.steps import expect_failure, notify, proxy_context, relay, webhook
from scenarios.support import eventually

pytestmark = pytest.mark.part("https")

UNKNOWN = "certificate signed by unknown authority"


@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_no_receiver_uses_a_connection_with_the_certificates_of_another(site, command, protocol):
    url, own = site.url(protocol), site.write("own.pem", site.certificate.read_text())
    webhooks = {
        "known": webhook(url, cert_file="stranger.crt", key_file="stranger.key"),
        "system": webhook(url),
        "careless": webhook(url, ca_file="stranger.crt", insecure_skip_verify=True),
        "own": webhook(url, ca_file=own.name),
        "wrong": webhook(url, ca_file="stranger.crt"),
        "misnamed": webhook(url, server_name="other.test"),
    }
    site.serve(command, webhooks)
    for receiver in ("known", "system", "careless", "own"):
        [message] = notify(site, receiver)
        assert message.protocol == protocol
        assert message.client == ("CN=stranger" if receiver == "known" else "")
    expect_failure(site, "wrong", UNKNOWN)
    expect_failure(site, "misnamed", "valid for localhost, works.test, not other.test")
    own.write_text((site.folder / "stranger.crt").read_text())
    expect_failure(site, "own", UNKNOWN, number=1)


def test_a_proxy_and_the_server_behind_it_are_both_verified(site, command):
    site.write("both.pem", (site.folder / "stranger.crt").read_text() + site.certificate.read_text())
    with relay(site.receiver_ports["HTTP/1.1"], proxy=proxy_context(site, "stranger")) as port:
        files = {"both": "both.pem", "proxy": "stranger.crt", "server": site.certificate.name}
        proxy = f"https://works.test:{port}"
        site.serve(command, {name: webhook(site.url(), proxy, ca_file=file) for name, file in files.items()})
        notify(site, "both")
        # libcurl 7.88 and 8.14 lose the reason when they send the TLS alert through the proxy's own TLS.
        expect_failure(site, "proxy", f"({UNKNOWN}|EOF|TLS connect error: error:00000000)")
        expect_failure(site, "server", UNKNOWN)


def test_no_response_is_overlooked_behind_an_https_proxy(site, command):
    """With HTTP/2, libcurl 7.88 stalls on simultaneous responses, and older ones on some new connections.

    Each login needs its own connection.
    """
    names = [f"team-{number}" for number in range(40)]
    url, context = site.url("HTTP/2"), proxy_context(site, "receiver")

    def await_responses():
        # Another request would end a stall, and so would nginx's idle timeout of 75 seconds.
        sent = site.webhook.messages
        eventually("all responses are read", lambda: site.attempts().succeeded == len(sent), timeout=60)

    with relay(site.receiver_ports["HTTP/2"], proxy=context, batch_interval=0.02) as port:
        site.serve(command, {name: webhook(url, f"https://{name}:secret@127.0.0.1:{port}") for name in names})
        for name in names:
            notify(site, name)
        await_responses()
        for first in range(1, 201, 10):
            notify(site, names[0], groups=10, first=first)
            await_responses()
    assert site.attempts().failed == 0
    assert len(site.webhook.messages) == len(names) + 200, "a page has arrived twice"
    is_old = loaded_version(site.processes["server"].pid) < (8, 5)
    assert {message.protocol for message in site.webhook.messages} == {"HTTP/1.1" if is_old else "HTTP/2"}


def test_a_name_that_hangs_delays_only_its_own_receiver(site, command):
    webhooks = {
        "direct": webhook("http://hangs.test/") | {"timeout": "200ms"},
        "proxied": webhook(site.url(), "http://hangs.test", ca_file="tls.crt") | {"timeout": "200ms"},
        "unknown": webhook("http://unknown.test/"),
        "pager": webhook(site.url(host="works.test")),
    }
    site.serve(command, webhooks)
    expect_failure(site, "direct", "timeout")
    expect_failure(site, "proxied", "timeout")
    expect_failure(site, "unknown", "lookup unknown.test: no such host")
    notify(site, "pager", groups=20)
    assert "receiver=pager" not in site.log("server")


def test_handshakes_that_hang_give_way(site, command):
    with relay(site.receiver_ports["HTTP/2"], lost=20) as port:
        site.serve(command, {"pager": webhook(f"https://127.0.0.1:{port}/")})
        site.fire("pager", groups=30)
        eventually("the other ten arrive", lambda: len(site.messages("pager")) >= 10)
        assert "handshake timeout" not in site.log("server")


@pytest.mark.parametrize("scheme", ["http", "https"])
def test_a_handshake_that_hangs_behind_a_proxy_fails_no_other_request(site, command, scheme):
    """Before 8.5, libcurl gets to use HTTP/2 only behind the proxy without TLS."""
    context = proxy_context(site, "receiver") if scheme == "https" else None
    with (
        relay(site.receiver_ports["HTTP/2"], lost=1) as port,
        relay(port, proxy=context, is_http_proxy=not context) as proxy,
    ):
        site.serve(command, {"pager": webhook(site.url("HTTP/2"), f"{scheme}://127.0.0.1:{proxy}")})
        site.fire("pager", groups=30)
        eventually("the others are sent", lambda: site.attempts().succeeded >= 29)
        assert site.attempts().failed <= 1


@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_retries_do_not_keep_a_small_receiver_from_recovering(site, command, protocol):
    """Its backlog holds six seconds of connections. While that is full, each dial times out unaccepted."""
    with relay(site.receiver_ports[protocol], accept_interval=0.05) as port:
        settings = webhook(f"https://127.0.0.1:{port}/") | {"timeout": "2s"}
        site.serve(command, {"pager": settings}, group_interval="1s")
        site.webhook.may_respond.clear()
        site.fire("pager", groups=300)
        eventually("the retries fail too", lambda: site.attempts().failed >= 400)
        site.webhook.may_respond.set()
        eventually("all pages are sent", lambda: site.attempts().succeeded >= 300)


def test_the_connections_of_a_storm_share_their_authorities(site, command):
    site.serve(command, {"system": webhook(site.url()), "own": webhook(site.url(), ca_file=site.bundle.name)})
    site.webhook.response_time = 600
    for receiver in ("system", "own"):
        notify(site, receiver)
        before = site.memory()
        connections = {message.connection for message in notify(site, receiver, groups=80, first=1)}
        # A parsed bundle takes 700 kB and more.
        each = (site.memory() - before) // len(connections)
        assert len(connections) == 80 and each < 400_000, f"{len(connections)} connections of {each} bytes"


@pytest.mark.parametrize("limit, is_low", [(4096, True), (16384, False)], ids=["4096", "16384"])
def test_only_a_low_limit_on_open_files_is_a_warning(site, command, limit, is_low):
    site.serve(["prlimit", f"--nofile={limit}", *command], {})
    eventually("the start is logged", lambda: "Listening on" in site.log("server"))
    assert ("The limit on open files is low" in site.log("server")) == is_low
