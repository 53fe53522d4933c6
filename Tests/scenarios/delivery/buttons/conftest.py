import os
import re

import pytest

from scenarios.support.mocks.buttons import Slack, Telegram


@pytest.fixture(autouse=True)
def no_proxy(monkeypatch):
    """The SDKs would use it for the mocks."""
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)


@pytest.fixture
def slack(exit_stack):
    return exit_stack.enter_context(Slack())


@pytest.fixture
def bot(exit_stack):
    return exit_stack.enter_context(Telegram())


@pytest.fixture
def start(start_server):
    """Starts a server. After the test it must stop cleanly, and neither log nor status may show a secret."""
    servers = []

    def start(configuration, flags=()):
        files = {"ack.key": "k" * 32, "bot.token": Telegram.TOKEN + "\n"}
        flags = ["--web.ack-key-file=ack.key", "--log.level=debug", *flags]
        servers.append(start_server(configuration, flags, files))
        return servers[-1]

    yield start
    for server in reversed(servers):
        status = ""
        if server.process.poll() is None:
            status = server.json("GET", "/api/v2/status")[1]
            server.process.terminate()
            assert server.process.wait(20) == 0
        assert not re.findall(r".*hush.*", server.log_text() + status)
        assert all(line.startswith("time=") for line in server.log_text().splitlines())
