"""Generates a client from api/openapi.yaml with openapi-python-client, and uses it against a server.

openapi_client.py AMSERVER
"""

import importlib
import re
import sys
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from scenarios.support.machine import ROOT, Machine, Webhooks, eventually


def generate(machine: Machine) -> None:
    result = machine.attempt(
        *("openapi-python-client", "generate", f"--path={ROOT}/api/openapi.yaml", "--meta=none"),
        *("--output-path=generated", f"--config={machine.write('generator.yml', 'post_hooks: []')}"),
    )
    printed = result.stdout + result.stderr
    # The generator reads no XML, and only Twilio calls that route.
    warnings = [line for line in re.findall("WARNING.*", printed) if "/ack/{token}/call" not in line]
    assert result.returncode == 0 and not warnings, printed
    sys.path.insert(0, str(machine.folder))


def use(url: str) -> None:
    models = importlib.import_module("generated.models")
    client = importlib.import_module("generated").Client(url, httpx_args={"trust_env": False})

    def call(operation: str, **arguments: object) -> Any:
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


def main(amserver: str) -> None:
    with Machine() as machine:
        generate(machine)
        port = machine.port()
        machine.write(
            "alertmanager.yml",
            f"route: {{receiver: r, group_wait: 0s}}\n"
            f"receivers: [{{name: r, webhook_configs: [{{url: '{Webhooks().url}'}}]}}]",
        )
        machine.start(
            *("amserver", port, Path(amserver).absolute(), "--config.file=alertmanager.yml"),
            *(f"--web.listen-address=127.0.0.1:{port}", "--cluster.listen-address="),
        )
        use(f"http://127.0.0.1:{port}")
    print("ok: the generated client posts and reads alerts, silences and the history")


if __name__ == "__main__":
    main(*sys.argv[1:])
