import pytest

from scenarios.delivery.calls.steps import PUBLISHED
from scenarios.support.mocks.calls import APP_TOKEN, AUTH_TOKEN


@pytest.fixture
def start(start_server):
    """Starts a server that signs links. After the test, its log must have no secret."""
    servers = []

    def start(configuration, flags=()):
        flags = ["--web.ack-key-file=ack.key", f"--web.ack-url={PUBLISHED}", *flags]
        servers.append(start_server(configuration, flags, {"ack.key": "k" * 32}))
        return servers[-1]

    yield start
    for server in servers:
        assert AUTH_TOKEN not in server.log_text() and APP_TOKEN not in server.log_text()
