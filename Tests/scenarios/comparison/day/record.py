"""The record of a day, which can be kept and judged again."""

from __future__ import annotations

import json
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, NamedTuple

from scenarios.comparison.day.script import (
    Alert,
    Incident,
    Operation,
    Settings,
    Silence,
)


class Message(NamedTuple):
    at: float
    destination: str
    group: str
    node: str
    firing: list[Alert]
    resolved: list[Alert]


class Post(NamedTuple):
    """An alert as Prometheus sent it."""

    at: float
    alert: Alert
    ends_at: float

    @property
    def fires(self) -> bool:
        return self.at < self.ends_at


@dataclass
class Diary:
    """What was done to one program, and what it delivered."""

    settings: list[Settings] = field(default_factory=lambda: [Settings()])
    silences: list[Silence] = field(default_factory=list)
    messages: list[Message] = field(default_factory=list)
    resolve_grace: float = 0


@dataclass
class Day:
    length: float
    incidents: list[Incident]
    operations: list[Operation]
    diaries: dict[str, Diary] = field(default_factory=dict)
    posts: list[Post] = field(default_factory=list)
    # How busy the machine was: its load each real second, and the most that a timer of the script was late.
    loads: list[float] = field(default_factory=list)
    longest_stall: float = 0

    def save(self, folder: Path) -> None:
        (folder / "day.json").write_text(json.dumps(self, default=vars))

    @staticmethod
    def load(folder: Path) -> Day:
        def message(row: list[Any]) -> Message:
            return Message._make(row[:4] + [[Alert(*alert) for alert in alerts] for alerts in row[4:]])

        saved = json.loads((folder / "day.json").read_text())
        return Day(
            saved["length"],
            [Incident(Alert(*alert), begin, end) for alert, begin, end in saved["incidents"]],
            [Operation(*row) for row in saved["operations"]],
            {
                name: Diary(
                    [Settings(*row) for row in diary["settings"]],
                    [Silence(*row) for row in diary["silences"]],
                    [message(row) for row in diary["messages"]],
                    diary["resolve_grace"],
                )
                for name, diary in saved["diaries"].items()
            },
            [Post(at, Alert(*alert), ends_at) for at, alert, ends_at in saved["posts"]],
            saved["loads"],
            saved["longest_stall"],
        )
