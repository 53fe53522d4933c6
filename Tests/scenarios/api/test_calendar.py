"""Reads the calendars of shifts with the package icalendar, and compares them with the JSON response."""

import json
from datetime import UTC, datetime, timedelta
from urllib.parse import urlencode, urlsplit

import pytest
from icalendar import Calendar

pytestmark = [pytest.mark.ci, pytest.mark.part("calendar")]

ON_CALL = "/api/amserver/v1/oncall"
# Needs every escape of the format, and is folded inside its characters if they are cut.
ODD = "值班, 第二; a\\b\n" + "é电" * 30
HOOK = [{"url": "http://127.0.0.1:9/"}]
ROTATION = {"receivers": ["phone-1", ODD], "start": "2026-01-05 09:00", "location": "Europe/Berlin"}
STEPS = [{"after": "15m", "receiver": "backup"}, {"after": "30m", "receiver": "chat"}]
RECEIVERS = [
    {
        "name": "duty",
        "on_call": [{**ROTATION, "active_time_intervals": ["weekend"], "every": "1d"}, ROTATION],
    },
    {"name": "backup", "on_call": [{"receivers": ["phone-2"]}]},
    *({"name": name, "webhook_configs": HOOK} for name in ("phone-1", "phone-2", ODD, "chat")),
]
CONFIGURATION = json.dumps(
    {
        "route": {"receiver": "duty", "escalate": STEPS},
        "receivers": RECEIVERS,
        "time_intervals": [{"name": "weekend", "time_intervals": [{"weekdays": ["saturday", "sunday"]}]}],
    },
    ensure_ascii=False,
)


@pytest.fixture
def server(start_server):
    flags = ["--web.ack-key-file=ack.key", "--web.ack-url=https://links.example.org"]
    return start_server(CONFIGURATION, flags, {"ack.key": "k" * 32})


def get(server, path, **query):
    return json.loads(server.request("GET", f"{path}?{urlencode(query)}")[2])


def read(server, target):
    """The events of a feed, whose form is checked."""
    status, headers, text = server.request("GET", target)
    calendar = Calendar.from_ical(text)
    lines = text.removesuffix("\r\n").split("\r\n")
    assert (status, headers["content-type"]) == (200, "text/calendar; charset=utf-8")
    assert not [line for line in lines if len(line.encode()) > 75 or {"\n", "\ufffd"} & set(line)]
    assert calendar["VERSION"] == "2.0" and calendar["PRODID"] and calendar.subcomponents
    assert not any(component.errors for component in calendar.walk())
    return list(calendar.walk("VEVENT"))


def compare(server, target, receiver="", member=""):
    """Compares a feed with the shifts of the JSON response, which are filtered here."""
    events = read(server, target)
    now = events[0].decoded("DTSTAMP")
    end = now + timedelta(days=90)

    def moment(text, edge):
        return datetime.fromisoformat(text).replace(microsecond=0) if text else edge

    expected = [
        (
            f"On call: {shift['member']} ({one['receiver']})",
            moment(shift["startsAt"], now),
            moment(shift["endsAt"], end),
        )
        for one in get(server, ON_CALL, end=end.isoformat())
        for shift in one["shifts"]
        if receiver in ("", one["receiver"]) and member in ("", shift["member"])
    ]
    found = [(str(event["SUMMARY"]), event.decoded("DTSTART"), event.decoded("DTEND")) for event in events]
    assert found == expected
    assert len(uids(events)) == len(events), "each event has a UID of its own"
    return events


def uids(events):
    return {str(event["UID"]) for event in events}


def signed(server, **names):
    url = urlsplit(get(server, ON_CALL + "/calendar-url", **names)["url"])
    assert url.netloc == "links.example.org"
    return str(url.path)


def override(server, stand_in, matcher, name, days):
    start, end = ((datetime.now(UTC) + timedelta(days=day)).isoformat() for day in days)
    silence = {
        "matchers": [{"name": matcher, "value": name, "isRegex": False}],
        "startsAt": start,
        "endsAt": end,
        "createdBy": "on-call",
        "comment": "",
        "annotations": {"amserver_override": stand_in},
    }
    assert server.json("POST", "/api/v2/silences", json.dumps(silence))[0] == 200


def add_overrides(server):
    override(server, "chat", "amserver_on_call", "duty", (2, 12))
    override(server, "phone-2", "amserver_member", ODD, (10, 30))


def test_a_member_without_a_shift_gets_an_empty_calendar(server):
    assert read(server, signed(server, member="chat")) == []


def test_the_calendar_has_all_shifts_and_keeps_the_uids_that_no_override_touches(server):
    before = compare(server, ON_CALL + "?format=ics")
    add_overrides(server)
    after = compare(server, signed(server))
    later = [event for event in before if event.decoded("DTSTART") > datetime.now(UTC) + timedelta(days=31)]
    assert later and uids(later) <= uids(after)


@pytest.mark.parametrize(
    "names",
    [{"member": "chat"}, {"receiver": "backup"}, {"receiver": "duty", "member": ODD}],
    ids=["member", "receiver", "both"],
)
def test_a_signed_url_has_only_the_shifts_that_it_selects(server, names):
    add_overrides(server)
    compare(server, signed(server, **names), **names)


def test_a_signed_url_ends_with_its_receiver_and_with_its_key(server):
    add_overrides(server)
    target = signed(server, receiver="duty", member=ODD)
    assert read(server, target)
    server.write("alertmanager.yml", CONFIGURATION.replace('"duty"', '"primary"'))
    server.request("POST", "/-/reload")
    assert server.request("GET", target)[0] == 404
    server.write("ack.key", "n" * 32)
    server.request("POST", "/-/reload")
    assert server.request("GET", target)[0] == 403
