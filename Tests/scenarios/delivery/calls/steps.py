"""The steps that the tests of Twilio and Pushover share."""

import json
from collections.abc import Callable
from typing import Any

from scenarios.support import Server, eventually, free_port

SUMMARY = 'Disk "data" <97%> full & rising, 磁盘.'
# What a proxy would publish. No request goes there.
PUBLISHED = "http://127.0.0.1:1/pager"


def until(what: str, probe: Callable[[], Any]) -> Any:
    return eventually(what, probe, timeout=60, interval=0.1)


def pair_flags(*common: str, named: bool = True) -> list[list[str]]:
    """The flags for two nodes of a cluster. With names, the first node also has the first position."""
    addresses = [f"127.0.0.1:{free_port()}" for _ in range(2)]
    return [
        [f"--cluster.listen-address={own}", f"--cluster.peer={other}", *common]
        + ([f"--cluster.peer-name={name}"] if named else [])
        for name, own, other in zip("ab", addresses, addresses[::-1], strict=True)
    ]


def fire(server: Server, name: str = "DiskFull") -> None:
    alert = {"labels": {"alertname": name}, "annotations": {"summary": SUMMARY}}
    assert server.json("POST", "/api/v2/alerts", json.dumps([alert]))[0] == 200


def get(server: Server, path: str) -> Any:
    return json.loads(server.request("GET", path)[2])


def acknowledgements(server: Server) -> list[tuple[str, str | None]]:
    silences = get(server, "/api/v2/silences")
    return sorted((one["createdBy"], one["annotations"].get("amserver_ack_via")) for one in silences)
