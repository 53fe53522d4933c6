"""Commands read their input from a socket.

Programs that open /dev/stdin by its name fail here, as they do on another user's pipe.
"""

import json
import socket
import subprocess

import pytest

from scenarios.api.inbound.steps import EXAMPLES, get

pytestmark = [pytest.mark.ci, pytest.mark.part("inbound")]

EXAMPLE = EXAMPLES / "mail.yml"


def run_with_socket(command, text):
    writer, reader = socket.socketpair()
    with reader:
        with writer:
            writer.sendall(text.encode())
        subprocess.run(command, stdin=reader, check=True)


def test_silence_import_reads_a_socket(server, amtool):
    silence = {
        "matchers": [{"name": "a", "value": "b", "isRegex": False}],
        "createdBy": "deploy",
        "comment": "rollout",
        "startsAt": "0001-01-01T00:00:00Z",
        "endsAt": "2100-01-01T00:00:00Z",
    }
    url = f"--alertmanager.url=http://127.0.0.1:{server.port}"
    run_with_socket([amtool, url, "silence", "import"], json.dumps([silence]))
    assert [one["status"]["state"] for one in get(server, "silences")] == ["active"]


def test_inbound_test_reads_a_socket(amtool):
    run_with_socket([amtool, "inbound", "test", f"--config.file={EXAMPLE}", "mail"], "subject=Disk")


@pytest.mark.parametrize("program", ["amtool", "amserver"])
def test_check_config_reads_a_socket(request, program):
    run_with_socket([request.getfixturevalue(program), "check-config"], EXAMPLE.read_text())
