"""Reads the calendars of shifts with the package icalendar, and compares them with the JSON answer.

calendar_feed.py SERVER
"""

import json
import sys
from datetime import UTC, datetime, timedelta
from typing import Any
from urllib.parse import urlencode, urlsplit

from icalendar import Calendar

from server_process import Server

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

Shift = tuple[str, datetime, datetime]
faults: list[str] = []


def check(holds: bool, text: str) -> None:
    print("ok    " if holds else "FAILED", text)
    if not holds:
        faults.append(text)


def get(server: Server, path: str, **query: str) -> Any:
    return json.loads(server.request("GET", f"{path}?{urlencode(query)}")[2])


def read(server: Server, target: str) -> list[Any]:
    """The events of a feed, whose form is checked."""
    status, headers, text = server.request("GET", target)
    calendar = Calendar.from_ical(text)
    lines = text.removesuffix("\r\n").split("\r\n")
    check(
        (status, headers["content-type"]) == (200, "text/calendar; charset=utf-8")
        and all(len(line.encode()) <= 75 and not {"\n", "\ufffd"} & set(line) for line in lines)
        and calendar["VERSION"] == "2.0"
        and bool(calendar["PRODID"] and calendar.subcomponents)
        and not any(component.errors for component in calendar.walk()),
        f"{target[:60]} is a calendar",
    )
    return list(calendar.walk("VEVENT"))


def compare(server: Server, target: str, receiver: str = "", member: str = "") -> list[Any]:
    """Compares a feed with the shifts of the JSON answer, which are filtered here."""
    events = read(server, target)
    now = events[0].decoded("DTSTAMP")
    end = now + timedelta(days=90)

    def moment(text: str | None, edge: datetime) -> datetime:
        return datetime.fromisoformat(text).replace(microsecond=0) if text else edge

    expected: list[Shift] = [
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
    check(found == expected, f"its {len(found)} events are the shifts of the JSON answer")
    check(len(uids(events)) == len(events), "each event has a UID of its own")
    return events


def uids(events: list[Any]) -> set[str]:
    return {str(event["UID"]) for event in events}


def signed(server: Server, **names: str) -> str:
    url = urlsplit(get(server, ON_CALL + "/calendar-url", **names)["url"])
    check(url.netloc == "links.example.org", "the signed URL begins with --web.ack-url")
    return str(url.path)


def override(server: Server, stand_in: str, matcher: str, name: str, days: tuple[int, int]) -> None:
    start, end = ((datetime.now(UTC) + timedelta(days=day)).isoformat() for day in days)
    silence = {
        "matchers": [{"name": matcher, "value": name, "isRegex": False}],
        "startsAt": start,
        "endsAt": end,
        "createdBy": "on-call",
        "comment": "",
        "annotations": {"amserver_override": stand_in},
    }
    check(server.json("POST", "/api/v2/silences", json.dumps(silence))[0] == 200, "an override is taken")


def play(server: Server) -> None:
    before = compare(server, ON_CALL + "?format=ics")
    check(read(server, signed(server, member="chat")) == [], "who has no shift gets an empty calendar")
    override(server, "chat", "amserver_on_call", "duty", (2, 12))
    override(server, "phone-2", "amserver_member", ODD, (10, 30))
    after = compare(server, signed(server))
    later = [event for event in before if event.decoded("DTSTART") > datetime.now(UTC) + timedelta(days=31)]
    check(bool(later) and uids(later) <= uids(after), "shifts that an override leaves alone keep their UID")
    compare(server, signed(server, member="chat"), member="chat")
    compare(server, signed(server, receiver="backup"), receiver="backup")
    target = signed(server, receiver="duty", member=ODD)
    compare(server, target, receiver="duty", member=ODD)

    server.write("alertmanager.yml", CONFIGURATION.replace('"duty"', '"primary"'))
    server.request("POST", "/-/reload")
    check(server.request("GET", target)[0] == 404, "the calendar of a receiver that is gone gets 404")
    server.write("ack.key", "n" * 32)
    server.request("POST", "/-/reload")
    check(server.request("GET", target)[0] == 403, "a URL ends with its key")


def main(program: str) -> int:
    flags = [
        "--cluster.listen-address=",
        "--web.ack-key-file=ack.key",
        "--web.ack-url=https://links.example.org",
    ]
    server = Server(program, CONFIGURATION, flags)
    try:
        server.write("ack.key", "k" * 32)
        play(server.start())
    finally:
        server.stop()
    return 1 if faults else 0


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    sys.exit(main(sys.argv[1]))
