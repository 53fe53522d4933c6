"""A receiver is behind a proxy that `oauth2` does not name."""

import json
import ssl

import pytest

from scenarios.support import Receiver, Response, eventually, free_port
from scenarios.support.mocks.buttons import Proxy

pytestmark = [pytest.mark.ci, pytest.mark.part("https")]


@pytest.mark.parametrize(
    ("scheme", "is_reachable", "gets_token"),
    [("https", True, True), ("https", False, True), ("http", False, False)],
)
def test_the_proxy_is_asked_only_for_an_https_endpoint_without_a_response(
    machine, amserver, scheme, is_reachable, gets_token
):
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(machine.certificate, machine.key)
    proxy, hook = machine.enter_context(Proxy("http", tls)), machine.enter_context(Receiver(tls=tls))
    token = Response.of_json({"access_token": "issued"})
    endpoint = machine.enter_context(Receiver(lambda _: token, tls=tls if scheme == "https" else None))
    # The endpoint does not listen on 127.0.0.2, but the proxy leads each host to 127.0.0.1.
    url = f"{scheme}://127.0.0.{1 if is_reachable else 2}:{endpoint.server_port}/token"
    oauth2 = {"client_id": "pager", "client_secret": "made-up", "token_url": url}
    client = {"proxy_url": proxy.url, "oauth2": oauth2 | {"tls_config": {"server_name": "localhost"}}}
    receiver = {"name": "hook", "webhook_configs": [{"url": hook.url, "http_config": client}]}
    route = {"receiver": "hook", "group_wait": "0s"}
    machine.write("alertmanager.yml", json.dumps({"route": route, "receivers": [receiver]}))
    port = free_port()
    machine.start(
        "server", port, amserver, f"--web.listen-address=127.0.0.1:{port}", "--cluster.listen-address="
    )
    alerts = [{"labels": {"alertname": "DiskFull"}}]
    machine.client().post(f"http://127.0.0.1:{port}/api/v2/alerts", json=alerts).raise_for_status()
    if gets_token:
        assert hook.awaited("POST").headers["Authorization"] == "Bearer issued"
        assert (endpoint.server_port in proxy.ports) != is_reachable
    else:
        eventually("the failure", lambda: "connection refused" in machine.log("server"))
        assert "through the proxy" not in machine.log("server") and not proxy.ports and not endpoint.requests
