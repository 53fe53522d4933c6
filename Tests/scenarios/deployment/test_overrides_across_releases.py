"""The previous release computes the same calendar from the overrides that this one plans."""

import json
import random
from datetime import UTC, datetime, timedelta

import pytest

from scenarios.support.machine import Machine
from scenarios.support.ports import free_port
from scenarios.support.waiting import eventually

# The time limit excludes the build of the previous release.
pytestmark = [pytest.mark.weekly, pytest.mark.part("procedures"), pytest.mark.timeout(300, func_only=True)]

PEOPLE = ["db-1", "db-2", "db-3", "db-4"]
CONFIGURATION = """
route: {receiver: db}
receivers:
- {name: db, on_call: [{receivers: [db-1, db-2, db-3, db-4], start: 2026-01-05 09:00, every: 1d}]}
""" + "".join(f"- {{name: {name}, webhook_configs: [{{url: 'http://127.0.0.1:9/'}}]}}\n" for name in PEOPLE)
TODAY = datetime.now(UTC)


def day(number: int) -> str:
    return f"{TODAY + timedelta(days=number):%F}T09:00:00Z"


def test_a_peer_and_a_rollback_have_the_same_calendar(
    machine: Machine, amserver: str, amtool: str, previous: str
) -> None:
    file = machine.write("alertmanager.yml", CONFIGURATION)

    def start(name: str, program: str, *flags: str) -> tuple[str, str]:
        """Returns the amtool command for the node."""
        port = free_port()
        address = f"127.0.0.1:{port}"
        own = f"--config.file={file}", f"--storage.path={name}", f"--web.listen-address={address}"
        machine.start(name, port, program, *own, *flags)
        return amtool, f"--alertmanager.url=http://{address}"

    def calendar(node: tuple[str, str]) -> object:
        text = machine.run(*node, "oncall", f"--start={day(2)}", f"--end={day(40)}", "--output=json")
        return json.loads(text)

    peer = f"127.0.0.1:{free_port()}"
    new = start("new", amserver, f"--cluster.listen-address={peer}")
    old = start(
        "old", previous, f"--cluster.listen-address=127.0.0.1:{free_port()}", f"--cluster.peer={peer}"
    )
    configured, dice, changes = calendar(new), random.Random(1), []
    for _ in range(30):
        one, other = dice.sample(PEOPLE, 2)
        first = dice.randrange(2, 30)
        times = f"--start={day(first)}", f"--end={day(first + dice.randrange(1, 9))}"
        kinds = [
            ["override", one, "--receiver=db"],
            ["override", one, f"--for={other}"],
            ["swap", one, other, "--receiver=db"],
        ]
        result = machine.attempt(*new, "oncall", *dice.choice(kinds), *times, "--author=lead")
        assert result.returncode == 0 or "has no shift" in result.stderr or "is away" in result.stderr
        changes += result.stdout.split()
    machine.run(*new, "silence", "expire", *changes[::4])
    planned = calendar(new)
    assert "override_copy_of" in machine.run(*new, "silence", "export")
    eventually("the peer has the same calendar", lambda: calendar(old) == planned)

    machine.kill("new")
    assert calendar(start("new", previous, "--cluster.listen-address=")) == planned

    machine.kill("new")
    new = start("new", amserver, "--cluster.listen-address=")
    machine.run(*new, "silence", "expire", *changes)
    assert calendar(new) == configured
