"""No delivery depends on the connections, TLS sessions or addresses that libcurl caches."""

import threading
from collections import Counter
from itertools import product

import pytest

from scenarios.delivery.tls.steps import expect_failure, notify, proxy_context, relay, webhook
from scenarios.support import eventually
from scenarios.support.ports import open_connections

pytestmark = pytest.mark.part("https")

# libcurl gives a request up after six closed connections.
BURST = 14


def burst(site, receivers):
    """No response leaves before all requests have arrived, so with HTTP/1.1 each has its own connection."""
    site.webhook.may_respond.clear()
    for receiver in receivers:
        site.fire(receiver, BURST)
    eventually("the burst arrives", lambda: all(len(site.messages(name)) >= BURST for name in receivers))
    site.webhook.may_respond.set()
    eventually("the burst is over", lambda: site.attempts().succeeded == BURST * len(receivers))


def expect_pages_at_first_attempt(site, sizes):
    """Sends one page to each receiver, with an annotation of the given size."""
    before = site.attempts()
    for receiver, size in sizes.items():
        site.fire(receiver, first=BURST, annotation_bytes=size)
    eventually("the pages are sent", lambda: site.attempts().succeeded == before.succeeded + len(sizes))
    assert site.attempts().failed == before.failed, "an attempt has failed"
    for receiver in sizes:
        copies = sum(message.number == BURST for message in site.messages(receiver))
        assert copies == 1, f"{receiver} has got the page {copies} times"


def wait_until_closed(ports):
    eventually("nginx closes its idle connections", lambda: open_connections(ports) == 0)


@pytest.mark.parametrize("is_proxied", [False, True], ids=["direct", "proxied"])
@pytest.mark.parametrize("enable_http2", [False, True], ids=["HTTP/1.1", "GOAWAY"])
def test_a_storm_leaves_at_most_eight_connections(site, command, exit_stack, enable_http2, is_proxied):
    """Over HTTP/2, each request that a GOAWAY refuses is retried on a connection of its own."""
    port = site.rotating_port
    settings = {"enable_http2": enable_http2}
    if is_proxied:
        proxy = exit_stack.enter_context(relay(port, proxy=proxy_context(site, "receiver")))
        settings["proxy_url"] = f"https://127.0.0.1:{proxy}"
    site.serve(command, {"pager": {"url": f"https://127.0.0.1:{port}/", "http_config": settings}})
    # With one connection ready, the whole storm takes it.
    notify(site, "pager")

    def pages():
        return len(site.messages("pager"))

    def storm_needs_many_connections():
        """How many requests are refused depends on timing. nginx closes each connection that has had 20."""
        site.webhook.may_respond.clear()
        notify(site, "pager", groups=60, first=pages())
        site.webhook.may_respond.set()
        eventually("the storm is over", lambda: site.attempts().succeeded == pages())
        requests = Counter(message.connection for message in site.messages("pager"))
        return sum(count < 20 for count in requests.values()) > 8

    eventually("a storm needs more than eight connections", storm_needs_many_connections)
    eventually("the other connections are shut down", lambda: open_connections([port]) <= 8)
    before, failed = pages(), site.attempts().failed
    notify(site, "pager", groups=BURST, first=before)
    eventually("the next burst is over", lambda: site.attempts().succeeded == before + BURST)
    assert site.attempts().failed == failed, "an attempt has failed"
    assert pages() == before + BURST, "a page has arrived twice"


def test_connections_that_were_closed_after_a_burst_fail_no_attempt(site, command, exit_stack):
    webhooks, ports = {}, []
    for port in site.closing_ports.values():
        proxy = exit_stack.enter_context(relay(port, proxy=proxy_context(site, "receiver")))
        url = f"https://127.0.0.1:{port}/"
        webhooks[f"direct-{port}"] = webhook(url)
        webhooks[f"proxied-{port}"] = webhook(url, f"https://127.0.0.1:{proxy}")
        ports += [port, proxy]
    site.serve(command, webhooks)
    burst(site, list(webhooks))
    wait_until_closed(ports)
    expect_pages_at_first_attempt(site, dict.fromkeys(webhooks, 0))


def test_connections_that_were_forgotten_after_a_burst_fail_no_attempt(site, command, exit_stack):
    webhooks, sizes, forget = {}, {}, threading.Event()
    for port, size in product(site.receiver_ports.values(), (0, 300_000)):
        firewall = exit_stack.enter_context(relay(port, forget=forget))
        webhooks[f"{port}-{size}"] = webhook(f"https://127.0.0.1:{firewall}/")
        sizes[f"{port}-{size}"] = size
    site.serve(command, webhooks)
    burst(site, list(webhooks))
    forget.set()
    expect_pages_at_first_attempt(site, sizes)


def test_a_stalled_connection_is_replaced_with_and_without_a_timeout(site, command, exit_stack):
    """Without `timeout`, the engine cancels the request at the end of its flush, after ten seconds."""
    webhooks, stall = {}, threading.Event()
    for name, settings in {"plain": {}, "timed": {"timeout": "8s"}}.items():
        port = exit_stack.enter_context(relay(site.receiver_ports["HTTP/2"], forget=stall, is_silent=True))
        webhooks[name] = webhook(f"https://127.0.0.1:{port}/") | settings
    site.serve(command, webhooks, group_interval="1s")
    for name in webhooks:
        notify(site, name)
    eventually("the responses arrive", lambda: site.attempts().succeeded == len(webhooks))
    stall.set()
    for name in webhooks:
        site.fire(name, first=1)
    eventually("the pages are sent", lambda: site.attempts().succeeded == 2 * len(webhooks))
    assert site.attempts().failed == len(webhooks), "only one attempt uses each stalled connection"
    for name in webhooks:
        for number in range(2, 6):
            notify(site, name, first=number)
        assert len({message.connection for message in site.messages(name)}) == 2


def test_each_receiver_presents_its_own_current_certificate(site, command):
    for name in ("first", "second"):
        site.issue(name)
    webhooks = {}
    for (protocol, port), skips in product(site.receiver_ports.items(), (True, False)):
        for name in ("first", "second", ""):
            files = {"cert_file": f"{name}.crt", "key_file": f"{name}.key"} if name else {}
            webhooks[f"{name}-{port}-{skips}"] = webhook(
                site.url(protocol), insecure_skip_verify=skips, **files
            )
    site.serve(command, webhooks)
    for receiver in webhooks:
        [message], name = notify(site, receiver), receiver.split("-")[0]
        assert message.client == (name and f"CN={name}")
    site.issue("renewed")
    for suffix in ("crt", "key"):
        (site.folder / f"renewed.{suffix}").replace(site.folder / f"first.{suffix}")
    for receiver in (name for name in webhooks if name.startswith("first")):
        [message] = notify(site, receiver, first=1)
        assert message.client == "CN=renewed"


def test_only_receivers_with_equal_settings_share_a_connection(site, command):
    tls = {"cert_file": "stranger.crt", "key_file": "stranger.key"}
    with relay(site.receiver_ports["HTTP/2"], proxy=proxy_context(site, "receiver")) as port:
        usual = {"tls_config": tls, "proxy_url": f"https://one:secret@127.0.0.1:{port}"}
        changes = {
            "usual": {},
            "login": {"proxy_url": f"https://two:secret@127.0.0.1:{port}"},
            "header": {"proxy_connect_header": {"Tenant": ["two"]}},
            "version": {"tls_config": tls | {"min_version": "TLS13"}},
            "name": {"tls_config": tls | {"server_name": "works.test"}},
            "protocol": {"enable_http2": False},
        }
        others = {
            "token": {"authorization": {"credentials": "secret"}},
            "keyless": {"tls_config": tls | {"key_file": "receiver.key"}},
        }
        settings = {name: usual | change for name, change in (changes | others).items()}
        site.serve(
            command, {name: {"url": site.url("HTTP/2"), "http_config": settings[name]} for name in settings}
        )
        connections = {name: notify(site, name)[0].connection for name in changes}
        assert len(set(connections.values())) == len(changes), connections
        assert notify(site, "token")[0].connection == connections["usual"], "a token needs no connection"
        expect_failure(site, "keyless", "unable to set private key")


def test_a_name_with_a_new_address_is_looked_up_again(site, command):
    port = site.closing_ports["HTTP/1.1"]
    site.serve(command, {"pager": webhook(f"https://works.test:{port}/")})
    address = site.write("works.test", "127.0.0.2")
    with relay(port, address=("127.0.0.2", port)):
        notify(site, "pager")
        wait_until_closed([port])
    address.unlink()
    notify(site, "pager", first=1)
    # With the shortest pauses, the fifth attempt comes after 2 s. Even with the longest, 60 s take ten.
    assert site.attempts().failed <= 6, "the old address was dialled for more than a few seconds"
