"""Generates a client from api/openapi.yaml with openapi-python-client, and uses it against a server."""

import importlib
import re
import sys
from datetime import UTC, datetime, timedelta

import pytest

from scenarios.support import ROOT, eventually

pytestmark = [pytest.mark.ci, pytest.mark.part("openapi")]


@pytest.fixture
def generated(machine, monkeypatch):
    result = machine.attempt(
        *("openapi-python-client", "generate", f"--path={ROOT}/api/openapi.yaml", "--meta=none"),
        *("--output-path=generated", f"--config={machine.write('generator.yml', 'post_hooks: []')}"),
    )
    printed = result.stdout + result.stderr
    # The generator reads no XML, and only Twilio calls that route.
    warnings = [line for line in re.findall("WARNING.*", printed) if "/ack/{token}/call" not in line]
    assert result.returncode == 0 and not warnings, printed
    monkeypatch.syspath_prepend(machine.folder)
    yield importlib.import_module("generated")
    for name in [name for name in sys.modules if name.partition(".")[0] == "generated"]:
        del sys.modules[name]


def test_a_generated_client_posts_and_reads_alerts_silences_and_the_history(
    generated, start_server, receiver
):
    receivers = [{"name": "r", "webhook_configs": [{"url": receiver.url}]}]
    server = start_server({"route": {"receiver": "r", "group_wait": "0s"}, "receivers": receivers})
    models = importlib.import_module("generated.models")
    client = generated.Client(f"http://127.0.0.1:{server.port}", httpx_args={"trust_env": False})

    def call(operation, **arguments):
        return (
            importlib.import_module("generated.api." + operation)
            .sync_detailed(client=client, **arguments)
            .parsed
        )

    call("alerts.post_alerts", body=[models.PostedAlert(models.Labels.from_dict({"alertname": "DiskFull"}))])
    eventually(
        "a typed record of the notification",
        lambda: models.NotificationRecord in map(type, call("notifications.list_history").records),
    )
    now = datetime.now(UTC)
    posted = models.PostedSilence(
        [models.PostedMatcher("alertname", "DiskFull", False)],
        now,
        now + timedelta(hours=1),
        "on-call",
        "Known",
    )
    created = call("silences.post_silence", body=posted)
    [silence], [alert] = call("silences.list_silences"), call("alerts.list_alerts")
    assert isinstance(silence, models.Silence) and silence.status.state == models.SilenceStatusState.ACTIVE
    assert isinstance(alert, models.Alert) and alert.status.silenced_by == [created.silence_id]
    assert call("alerts.list_alert_changes").alerts[0].routes == [0]
