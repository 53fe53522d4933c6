"""An escalation step follows a holiday, and the log says if its pages cannot be acknowledged with a link."""

import json

import pytest

pytestmark = [pytest.mark.ci, pytest.mark.part("recipes")]


def configuration(url: str, step: dict[str, str]) -> str:
    people = [
        {"name": name, "webhook_configs": [{"url": f"{url}/{name}"}]}
        for name in ("engineer", "deputy", "lead")
    ]
    route = {
        "receiver": "engineer",
        "group_wait": "0s",
        "escalate": [{"after": "1s", "receiver": "lead", **step}],
        "routes": [{"matchers": ["team=other"], "receiver": "deputy"}],
    }
    return json.dumps({"route": route, "receivers": people})


def test_the_stand_in_gets_the_step_but_not_a_manual_page(start_server, machine, amtool, receiver):
    server = start_server(configuration(receiver.url, {}))
    tool = amtool, f"--alertmanager.url=http://127.0.0.1:{server.port}"
    machine.run(*tool, "oncall", "override", "deputy", "--for=lead", "--duration=1d", "--author=lead")
    machine.run(*tool, "alert", "add", "DiskFull")
    receiver.awaited("POST", count=2)
    machine.run(*tool, "page", "lead", "--summary=Orders fail", "--author=engineer")
    receiver.awaited("POST", count=3)
    assert [one.path for one in receiver.requests] == ["/engineer", "/deputy", "/lead"]


@pytest.mark.parametrize(
    ("step", "flags", "warnings"),
    [
        ({}, [], 1),
        ({}, ["--web.ack-key-file=ack.key"], 0),
        ({}, ["--web.read-only"], 0),
        ({"if": "failed"}, [], 0),
    ],
)
def test_a_missing_key_is_logged_at_startup_but_is_no_problem(start_server, receiver, step, flags, warnings):
    server = start_server(configuration(receiver.url, step), flags, {"ack.key": "k" * 32})
    assert server.request("POST", "/-/reload")[0] == 200
    assert server.log_text().count("set --web.ack-key-file") == warnings
    assert "amserver_config_problems 0" in server.request("GET", "/metrics")[2]
