import pytest

from scenarios.api.inbound.steps import EXAMPLES, PUBLISHED
from scenarios.support.mocks.calls import ACCOUNT, AUTH_TOKEN, Twilio


@pytest.fixture
def twilio():
    with Twilio("completed") as mock:
        yield mock


@pytest.fixture
def start(twilio, start_server, tmp_path_factory):
    """Starts a server that calls and texts a phone, and has the examples as the files of teams."""
    phone = {"to": "+12125550101", "pause": "0s"}
    entries = [{**phone, "call": True, "ack_button": True}, {**phone, "send_resolved": True}]
    settings = {
        "global": {
            "twilio_api_url": twilio.url,
            "twilio_account_sid": ACCOUNT,
            "twilio_auth_token": AUTH_TOKEN,
            "twilio_from": "+12125550100",
        },
        "route": {"receiver": "phone", "group_by": ["alertname"], "group_wait": "0s", "group_interval": "1s"},
        "receivers": [{"name": "phone", "twilio_configs": entries}],
    }
    usual = ["--web.ack-key-file=ack.key", f"--web.ack-url={PUBLISHED}", "--config.dir=teams"]
    files = {f"teams/{one.name}": one.read_text().partition("\nroute:")[0] for one in EXAMPLES.glob("*.yml")}

    def start(*flags):
        directory = tmp_path_factory.mktemp("server")
        (directory / "teams").mkdir()
        return start_server(settings, [*usual, *flags], files | {"ack.key": "k" * 32}, folder=str(directory))

    return start


@pytest.fixture
def server(start):
    return start()
