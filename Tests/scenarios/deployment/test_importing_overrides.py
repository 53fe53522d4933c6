"""After an export and an import, the same people have all future shifts."""

import json
from datetime import UTC, datetime, timedelta
from random import Random

import pytest

from scenarios.support.ports import free_port

pytestmark = [pytest.mark.ci, pytest.mark.part("recipes")]

PEOPLE = ["db-1", "db-2", "db-3", "db-4"]
SCHEDULES = {"primary": PEOPLE[:3], "backup": PEOPLE[:0:-1]}
TODAY = datetime.now(UTC)
ON_CALL = "/api/amserver/v1/oncall"


def day(number):
    return f"{TODAY + timedelta(days=number):%FT%R}:00.000Z"


class Server:
    def __init__(self, machine, amserver, amtool, name):
        port = free_port()
        self.machine, self.amtool, self.client = machine, amtool, machine.client()
        self.url = f"http://127.0.0.1:{port}"
        receivers = [{"name": one, "webhook_configs": [{"url": self.url}]} for one in PEOPLE]
        for schedule, people in SCHEDULES.items():
            rotation = {"receivers": people, "start": f"{TODAY - timedelta(days=3):%F %R}"}
            receivers.append({"name": schedule, "on_call": [rotation]})
        route = {"receiver": "primary", "escalate": [{"after": "5m", "receiver": "backup"}]}
        file = machine.write(f"{name}.yml", json.dumps({"route": route, "receivers": receivers}))
        flags = f"--config.file={file}", f"--storage.path={name}", f"--web.listen-address=127.0.0.1:{port}"
        machine.start(name, port, amserver, *flags, "--cluster.listen-address=")

    def silence(self, *arguments):
        result = self.machine.attempt(self.amtool, f"--alertmanager.url={self.url}", "silence", *arguments)
        assert result.returncode == 0, result.stderr
        return result.stdout

    def export(self):
        return json.loads(self.silence("export"))

    def restore(self, silences):
        self.silence("import", self.machine.write("silences.json", json.dumps(silences)))

    def calendar(self):
        """Who has each schedule on each day. Shifts change only at whole days."""
        schedules = self.client.get(f"{self.url}{ON_CALL}?start={day(0.5)}&end={day(25)}").json()
        return {
            (schedule["receiver"], number): next(
                shift["member"] for shift in schedule["shifts"] if shift["endsAt"] > day(number + 0.5)
            )
            for schedule in schedules
            for number in range(25)
        }

    def override(self, stand_in, start, end, **labels):
        matchers = [{"name": "amserver_" + key, "value": labels[key], "isRegex": False} for key in labels]
        body = {"matchers": matchers, "startsAt": day(start), "endsAt": day(end), "createdBy": "lead"}
        body |= {"comment": "cover", "annotations": {"amserver_override": stand_in}}
        response = self.client.post(self.url + "/api/v2/silences", json=body)
        assert response.ok, response.text

    def swap(self, random):
        shifts = [
            {"receiver": schedule, "member": person, "startsAt": day(number), "endsAt": day(number + 2)}
            for (schedule, number), person in random.sample(sorted(self.calendar().items()), 2)
        ]
        if shifts[0]["member"] != shifts[1]["member"]:
            body = {"shifts": shifts, "createdBy": "lead"}
            response = self.client.post(f"{self.url}{ON_CALL}/swap", json=body)
            assert response.ok or "away" in response.text, response.text


@pytest.fixture
def servers(machine, amserver, amtool):
    return [Server(machine, amserver, amtool, name) for name in ("old", "new")]


@pytest.mark.parametrize("seed", range(4))
def test_random_changes_survive_one_import_and_two(servers, seed):
    old, new = servers
    random = Random(seed)
    for kind in random.sample(["takeover", "holiday", "swap"], counts=[10, 6, 8], k=24):
        start = random.choice([0, 0, 2, 4, 5, 8, 11])
        end, (stand_in, absent) = start + random.choice([1, 3, 6, 11]), random.sample(PEOPLE, 2)
        if kind == "takeover":
            old.override(stand_in, start, end, on_call=random.choice(list(SCHEDULES)))
        elif kind == "holiday":
            old.override(stand_in, start, end, member=absent)
        else:
            old.swap(random)
    backup = old.export()
    assert {"override_swap", "override_copy_of"} <= {name for one in backup for name in one["annotations"]}
    new.restore(backup)
    assert new.calendar() == old.calendar()
    for server in servers:
        before = server.export()
        server.restore(backup)
        assert server.export() == before


def test_an_interrupted_import_can_be_repeated(servers):
    """The new server copies the long takeover to outrank the holiday, but the backup's copy ranks higher."""
    old, new = servers
    old.override("db-4", 2, 4, member="db-1")
    old.override("db-3", 2, 3, on_call="primary")
    old.override("db-2", 1, 5, on_call="primary")
    backup = old.export()
    new.restore(sorted(backup, key=lambda one: (one["startsAt"], one["id"]))[:2])
    new.restore(backup)
    assert new.calendar() == old.calendar()
