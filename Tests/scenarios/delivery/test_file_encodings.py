"""Secret, PEM and template files that are not UTF-8, in a running server."""

import base64
import json
import subprocess
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest

from scenarios.support import Receiver, Request, Response, eventually

pytestmark = pytest.mark.ci

ALERT = json.dumps([{"labels": {"alertname": "DiskFull"}}])


class TokenIssuer(Receiver):
    def respond(self, request: Request) -> Response:
        return Response.of_json({"access_token": "token", "token_type": "Bearer", "expires_in": 3600})


def configuration(**integrations: list[dict[str, Any]]) -> dict[str, Any]:
    """Each integration gets its own receiver, because a final failure is logged only when its flush ends."""
    entries = [{kind: [entry]} for kind, listed in integrations.items() for entry in listed]
    receivers = [{"name": f"team-{index}", **entry} for index, entry in enumerate(entries)]
    routes = [{"receiver": receiver["name"], "continue": True} for receiver in receivers]
    return {"route": {"receiver": "team-0", "group_wait": "0s", "routes": routes}, "receivers": receivers}


@pytest.mark.parametrize("encoding", ["latin-1", "utf-16-le"])
def test_a_secret_that_is_not_text_fails_only_its_own_deliveries(
    start_server: Callable[..., Any], exit_stack: ExitStack, tmp_path: Path, encoding: str
) -> None:
    receiver = exit_stack.enter_context(TokenIssuer())
    names = "basic", "bearer", "header", "client", "signing", "rocketchat", "incidentio"
    files = {name: str(tmp_path / name) for name in names}
    for path in files.values():
        Path(path).write_text("Grün-2027\n" if encoding == "latin-1" else "Green-2027\n", encoding)
    marked, key = tmp_path / "marked", tmp_path / "key.pem"
    marked.write_text("Grün-2027\r\n", "utf-16")
    key.write_bytes(b"# f\xfcr Tests\n" + subprocess.check_output(["openssl", "genrsa", "2048"]))
    wrong = receiver.url + "/wrong"
    clients = [
        {"basic_auth": {"username": "alerts", "password_file": files["basic"]}},
        {"authorization": {"credentials_file": files["bearer"]}},
        {"http_headers": {"X-Key": {"files": [files["header"]]}}},
        {"oauth2": {"client_id": "alerts", "client_secret_file": files["client"], "token_url": wrong}},
    ]
    assertion = {
        "client_id": "alerts",
        "grant_type": "urn:ietf:params:oauth:grant-type:jwt-bearer",
        "client_certificate_key_file": str(key),
        "token_url": receiver.url + "/token",
    }
    basic = {"basic_auth": {"username": "alerts", "password_file": str(marked)}}
    server = start_server(
        configuration(
            webhook_configs=[
                *({"url": wrong, "http_config": client} for client in clients),
                {"url": wrong, "signing_secret_file": files["signing"]},
                {"url": receiver.url + "/marked", "http_config": basic},
                {"url": receiver.url + "/pem", "http_config": {"oauth2": assertion}},
            ],
            rocketchat_configs=[{"api_url": wrong, "token_file": files["rocketchat"], "token_id": "alerts"}],
            incidentio_configs=[{"url": wrong, "alert_source_token_file": files["incidentio"]}],
        )
    )
    assert server.json("POST", "/api/v2/alerts", ALERT)[0] == 200
    sent = receiver.awaited("POST", "/marked").headers["authorization"]
    assert sent == "Basic " + base64.b64encode("alerts:Grün-2027".encode()).decode()
    receiver.awaited("POST", "/pem")
    for path in files.values():
        eventually(f"the log names {path}", lambda path=path: f"read {path}: the file " in server.log_text())
    # Only these two are read when the configuration is loaded.
    for name, path in files.items():
        lines = [line for line in server.log_text().splitlines() if f"read {path}: " in line]
        assert ("and reload" in lines[0]) == (name in ("rocketchat", "incidentio"))
    assert receiver.matching("POST", "/wrong") == []
    assert "-2027" not in server.log_text()


def test_a_template_in_a_code_page_loads_with_a_warning(
    start_server: Callable[..., Any], exit_stack: ExitStack, tmp_path: Path, amserver: str
) -> None:
    receiver = exit_stack.enter_context(Receiver())
    template, file = tmp_path / "team.tmpl", tmp_path / "am.yml"
    template.write_text('\n{{ define "text" }}Сбой: {{ .Status }}{{ end }}', "cp1251")
    webhook = {"url": receiver.url + "/", "payload": {"text": '{{ template "text" . }}'}}
    settings = configuration(webhook_configs=[webhook]) | {"templates": [str(template)]}
    server = start_server(settings, ["--config.strict-templates"])
    assert server.json("POST", "/api/v2/alerts", ALERT)[0] == 200
    assert receiver.awaited("POST").json == {"text": "\ufffd" * 4 + ": firing"}
    assert f'file={template} err="line 2: the file is not UTF-8 text' in server.log_text()

    file.write_text(json.dumps(settings))
    for arguments, code in [
        (["check-config", str(file)], 0),
        (["check-config", "--strict", str(file)], 2),
        (["test-receiver", f"--config.file={file}", "--dry-run", "--receiver=team-0"], 0),
    ]:
        command = [amserver, *arguments]
        result = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)
        assert result.returncode == code, result
        assert f"{template}:2: the file is not UTF-8 text" in result.stdout + result.stderr
