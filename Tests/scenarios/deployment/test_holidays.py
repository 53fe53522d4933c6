"""A holiday survives the cleanup of silences, and people learn when it changes or is lost."""

import json
from datetime import UTC, datetime, timedelta

import pytest

from scenarios.support.mocks.calls import AUTH_TOKEN, Twilio
from scenarios.support.ports import free_port
from scenarios.support.waiting import eventually

TODAY = datetime.now(UTC)


def day(number):
    return f"{TODAY + timedelta(days=number):%F} 09:00"


HOLIDAY = "oncall", "override", "db-3", "--for=db-2", f"--start={day(4)}", f"--end={day(13)}", "--author=db-2"


def configuration(url, people=("db-1", "db-2", "db-3"), **settings):
    """db-2 is on call from day 5 to day 12."""
    schedule = {"name": "db", "on_call": [{"receivers": people, "start": day(-2)}], **settings}
    receivers = [
        {"name": name, "webhook_configs": [{"url": f"{url}/{name}", "notify_handover": True}]}
        for name in people
    ]
    return {"route": {"receiver": "db"}, "receivers": [schedule, *receivers]}


@pytest.fixture
def start(machine, amserver, amtool):
    """Starts or restarts a node. Returns its URL, and a function that runs amtool and returns all output."""

    def start(settings, *flags, name="server", program=amserver, cluster=""):
        if name in machine.processes:
            machine.kill(name)
        port, file = free_port(), machine.write(f"{name}.yml", json.dumps(settings))
        url = f"http://127.0.0.1:{port}"
        addresses = f"--web.listen-address=127.0.0.1:{port}", f"--cluster.listen-address={cluster}"
        own = f"--config.file={file}", f"--storage.path={name}"
        machine.start(name, port, program, *own, *addresses, *flags)

        def tool(*arguments):
            result = machine.attempt(amtool, f"--alertmanager.url={url}", *arguments)
            assert result.returncode == 0, result.stderr
            return result.stdout + result.stderr

        return url, tool

    return start


@pytest.mark.ci
@pytest.mark.part("recipes")
class TestOneNode:
    @pytest.mark.parametrize("flags", [[], ["--silences.hide-overrides"], ["--no-silences.hide-overrides"]])
    def test_overrides_are_hidden_by_default_from_other_clients(self, machine, receiver, start, flags):
        url, tool = start(configuration(receiver.url), *flags)
        holiday = tool(*HOLIDAY).split()[0]
        silence = tool("silence", "add", "job=db", "--comment=upgrade", "--author=lead").split()[0]
        get = machine.client().get
        listed = [one["id"] for one in get(url + "/api/v2/silences").json()]
        assert listed == ([silence, holiday] if "--no-silences.hide-overrides" in flags else [silence])
        for path in ("/api/amserver/v1/silences", "/api/v2/silence/" + holiday):
            assert holiday in get(url + path).text
        for command in ("oncall overrides", "silence export", "silence query --overrides"):
            assert holiday in tool(*command.split())

    @pytest.mark.parametrize("restarts", [False, True])
    def test_a_holiday_whose_stand_in_leaves_is_reported(self, machine, receiver, start, restarts):
        listing = "--no-silences.hide-overrides"
        url, tool = start(configuration(receiver.url), listing)
        tool(*HOLIDAY)
        client = machine.client()

        def reports():
            return [
                "amserver_config_problems 1" in client.get(url + "/metrics").text,
                "db-2 is away, but on call for db from " + day(5) in tool("oncall"),
                "db-2 is away" in tool("oncall", "--me", "--author=db-2"),
                'is ignored: "db-3" is not a receiver' in tool("oncall", "overrides"),
                "is ignored" in tool("silence", "query", "--overrides"),
            ]

        assert not any(reports())
        smaller = configuration(receiver.url, people=("db-1", "db-2"))
        if restarts:
            url, tool = start(smaller, listing)
        else:
            machine.write("server.yml", json.dumps(smaller))
            assert client.post(url + "/-/reload").ok
        assert all(reports())
        eventually("the log line", lambda: "Override without effect" in machine.log("server"))
        assert "ignored" not in client.get(url + "/api/v2/silences").text
        tool("silence", "expire", tool("oncall", "overrides", "-q").split()[0])
        assert not any(reports())

    def test_a_phone_gets_the_whole_change(self, receiver, start):
        with Twilio("completed") as twilio:
            settings = configuration(receiver.url, notify_changes=True)
            settings["global"] = {
                "twilio_api_url": twilio.url,
                "twilio_account_sid": "AC" + "0" * 32,
                "twilio_auth_token": AUTH_TOKEN,
                "twilio_from": "+12125550100",
            }
            phone = {"to": "+12125550103", "notify_handover": True}
            settings["receivers"][-1]["twilio_configs"] = [phone, phone | {"call": True}]
            _, tool = start(settings)
            tool(*HOLIDAY)
            summary = receiver.awaited("POST", "db-2").json["commonAnnotations"]["summary"]
            assert summary.startswith("Override created by db-2.\ndb-3 takes db from db-2: ")
            message = twilio.awaited("POST", "Messages").fields["Body"]
            assert message == "[ON CALL CHANGE] db-3 (db)\n" + summary
            # The first call is for a handover.
            tool("oncall", "override", "db-3", "--receiver=db", "--duration=1h")
            assert "Override created" not in twilio.awaited("POST", "Calls").fields["Twiml"]


@pytest.mark.weekly
@pytest.mark.part("procedures")
@pytest.mark.timeout(300, func_only=True)
def test_the_previous_release_honours_an_announced_override(machine, receiver, start, previous):
    peer, plain = f"127.0.0.1:{free_port()}", configuration(receiver.url)
    quick = "--cluster.settle-timeout=1s", "--cluster.peer-timeout=1s"
    _, old = start(plain, *quick, "--cluster.peer-name=a", name="old", program=previous, cluster=peer)
    flags = *quick, "--cluster.peer-name=b", f"--cluster.peer={peer}"
    _, new = start(configuration(receiver.url, notify_changes=True), *flags, cluster="127.0.0.1:0")
    new("oncall", "override", "db-3", "--for=db-1", "--duration=1h", "--author=db-1")
    eventually("the peer has the log entries", lambda: "/change/" in old("history", "--output=json"))
    eventually("the peer has the override", lambda: "db-3" in old("oncall"))
    receiver.awaited("POST", count=3)
    machine.kill("server")
    old("page", "db", "--summary=Orders fail")
    eventually("the page", lambda: any(b"Orders fail" in one.body for one in receiver.requests))
    sent = [(one.path, one.json["commonLabels"]["alertname"]) for one in receiver.requests]
    changes = [("/db-1", "OnCallChange"), ("/db-3", "OnCallChange")]
    assert sorted(one for one in sent if one in changes) == changes
    assert set(sent) == {*changes, ("/db-3", "OnCallHandover"), ("/db-3", "ManualPage")}

    _, rolled_back = start(plain, program=previous)
    assert "db-3" in rolled_back("oncall")
