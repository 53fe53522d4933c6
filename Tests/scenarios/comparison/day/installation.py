"""The nodes of one program, and what their operator does to them."""

from __future__ import annotations

import itertools
import json
import signal
import urllib.error
import urllib.request
from pathlib import Path
from typing import Any

from scenarios.comparison.day.processes import Process, World, free_address, restart
from scenarios.comparison.day.record import Diary
from scenarios.comparison.day.script import (
    GROUP_INTERVAL,
    GROUP_WAIT,
    OPERATIONS,
    PEER_TIMEOUT,
    RESOLVE_GRACE,
    TEAM,
    Settings,
    Silence,
)


class Installation:
    def __init__(
        self, world: World, name: str, program: Path, nodes: int, grace: float | None = None
    ) -> None:
        """`grace` is None for a program that may lack --alerts.resolve-grace."""
        self.world, self.clock, self.name, self.grace = world, world.clock, name, grace
        self.diary = world.day.diaries[name] = Diary(resolve_grace=grace or 0)
        self.peers = [free_address() for _ in range(nodes)] if nodes > 1 else []
        self.nodes = [
            self.node(f"{name}-{number}", program, own, self.peers)
            for number, own in enumerate(self.peers or [""])
        ]

    def node(self, name: str, program: Path, own: str, peers: list[str]) -> Process:
        timers = {
            "data.maintenance-interval": 900,
            "alerts.gc-interval": 1800,
            "dispatch.maintenance-interval": 30,
            "cluster.peer-timeout": PEER_TIMEOUT,
            "cluster.pushpull-interval": 60,
            "cluster.reconnect-interval": 10,
            "cluster.settle-timeout": 10,
        }
        node = Process(
            self.world,
            name,
            [
                str(program),
                "--storage.path=data",
                f"--cluster.listen-address={own}",
                f"--cluster.label={self.name}-{self.world.address}",
                *(f"--cluster.peer={peer}" for peer in peers),
                *(
                    f"--{flag}={self.clock.span(seconds)}"
                    for flag, seconds in timers.items()
                    if self.clock.speed != 1
                ),
            ],
        )
        node.command.append(f"--web.external-url=http://{node.address}")
        if self.grace is not None and (self.grace, self.clock.speed) != (RESOLVE_GRACE, 1):
            node.command.append(f"--alerts.resolve-grace={self.clock.span(self.grace)}")
        node.write(self.configuration())
        return node

    def configuration(self) -> dict[str, Any]:
        settings, span = self.diary.settings[-1], self.clock.span

        def receiver(*destinations: str) -> dict[str, Any]:
            return {
                "name": destinations[0],
                "webhook_configs": [
                    {
                        "url": f"http://{self.world.address}/{self.name}/{one}/key{settings.new_receiver:d}",
                        "send_resolved": one == "pager",
                    }
                    for one in destinations
                ],
            }

        return {
            "global": {"resolve_timeout": span(300)},
            "inhibit_rules": [
                {
                    "source_matchers": ["severity=critical"],
                    "target_matchers": ["severity=~warning|info"],
                    "equal": ["namespace", "alertname"],
                }
            ],
            "route": {
                "receiver": "chat",
                "group_by": ["namespace"],
                "group_wait": span(GROUP_WAIT),
                "group_interval": span(180 if settings.new_timers else GROUP_INTERVAL),
                "repeat_interval": span(settings.repeat_interval),
                "routes": [
                    {
                        "matchers": ["alertname=Watchdog"],
                        "receiver": "watchdog",
                        "group_wait": "0s",
                        "group_interval": span(60),
                        "repeat_interval": span(90),
                    },
                    {"matchers": ["severity=critical"], "receiver": "pager"},
                    {"matchers": [f'namespace=~"{"|".join(TEAM)}"'], "receiver": "pager"}
                    if settings.new_route
                    else {"matchers": ["alertname=JobFailed"], "receiver": "null"},
                ],
            },
            "receivers": [
                {"name": "null"},
                receiver("watchdog"),
                receiver("pager"),
                receiver("chat", "mail") if settings.new_receiver else receiver("chat"),
            ],
        }

    def reload(self, settings: Settings) -> None:
        self.diary.settings.append(settings._replace(since=self.clock.now()))
        for node in self.nodes:
            node.write(self.configuration())
            node.ask("POST", "/-/reload")
            self.clock.sleep(10)  # A new file reaches the pods one by one.

    def operate(self) -> None:
        for operation in self.world.day.operations:
            self.clock.sleep_until(operation.time_for(self.name))
            settings, one = self.diary.settings[-1], [self.nodes[operation.node]]
            pause = OPERATIONS[operation.name]
            match operation.name:
                case "reload":
                    self.reload(settings)
                case "new-route":
                    self.reload(settings._replace(new_route=not settings.new_route))
                case "new-receiver":
                    self.reload(settings._replace(new_receiver=not settings.new_receiver))
                case "new-timers":
                    self.reload(settings._replace(new_timers=not settings.new_timers))
                case "restart":
                    restart(one, self.clock, pause)
                case "kill":
                    restart(one, self.clock, pause, signal.SIGKILL)
                case "empty":
                    restart(one, self.clock, pause, is_emptied=True)
                case "joint":
                    restart(self.nodes, self.clock, pause)
                case "rolling":
                    for node in reversed(self.nodes):
                        restart([node], self.clock, 15)
                        self.clock.sleep(25)

    def ask_any(self, method: str, path: str, body: object = None) -> bytes:
        nodes = itertools.cycle(self.nodes)
        while True:
            try:
                return next(nodes).ask(method, path, body)
            except OSError as error:
                if isinstance(error, urllib.error.HTTPError) and error.code == 404:
                    return b""  # The program has lost the silence.
                if self.clock.now() > self.world.day.length:
                    raise
                self.clock.sleep(2)

    def silence(self, silence: Silence) -> None:
        self.clock.sleep_until(silence.begin)
        answer = self.ask_any(
            "POST",
            "/api/v2/silences",
            {
                "matchers": [
                    {"name": name, "value": getattr(silence, name), "isRegex": False}
                    for name in ("alertname", "namespace")
                ],
                "startsAt": self.clock.stamp(silence.begin),
                "createdBy": "day",
                "comment": "maintenance",
                "endsAt": self.clock.stamp(silence.end + (7200 if silence.is_expired_by_hand else 0)),
            },
        )
        begin = self.clock.now()
        self.clock.sleep_until(silence.end)
        if silence.is_expired_by_hand:
            self.ask_any("DELETE", f"/api/v2/silence/{json.loads(answer)['silenceID']}")
        self.diary.silences.append(silence._replace(begin=begin, end=self.clock.now()))
