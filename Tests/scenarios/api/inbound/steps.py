"""The steps that the tests of inbound webhooks share."""

import json
import re
import subprocess
import time
from collections.abc import Callable
from typing import Any

from scenarios.support import ROOT, Server, eventually
from scenarios.support.mocks.calls import Twilio

EXAMPLES = ROOT / "examples/inbound"
# What a proxy would publish. No request goes there.
PUBLISHED = "http://127.0.0.1:1/pager"
FORM = {"Content-Type": "application/x-www-form-urlencoded"}


def until(what: str, probe: Callable[[], Any]) -> Any:
    return eventually(what, probe, timeout=60, interval=0.1)


def tool(amtool: str, server: Server, *arguments: str, status: int = 0) -> str:
    command = [amtool, f"--alertmanager.url=http://127.0.0.1:{server.port}", *arguments]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == status, done
    return done.stderr if status else done.stdout + done.stderr


def signed_path(amtool: str, server: Server, name: str) -> str:
    url = tool(amtool, server, "inbound", "url", name).strip()
    assert url.startswith(PUBLISHED + "/inbound/"), url
    return url.removeprefix(PUBLISHED)


def post(server: Server, path: str, body: str) -> int:
    """Posts a body of the examples as an event of now."""
    sent = (EXAMPLES / f"bodies/{body}.json").read_text()
    dated = re.sub(r'"time": "[^"]*"', f'"time": "{time.time()}"', sent)
    return int(server.request("POST", path, dated.encode(), FORM)[0])


def get(server: Server, path: str) -> Any:
    return json.loads(server.request("GET", "/api/v2/" + path)[2])


def texts(twilio: Twilio) -> list[str]:
    return [request.fields["Body"] for request in twilio.matching("POST", "Messages")]
