"""Changes the alerts and silences of a site with a shadow, and reads what its receivers got."""

import itertools
import random
import time
from collections.abc import Callable
from datetime import datetime
from typing import Any

from scenarios.cluster.shadow_site import WINDOW, Site
from scenarios.support import eventually

# These come and go under the same labels.
FLAPPING = [(kind, f"pod-{number}") for kind in ("DiskFull", "Latency", "Errors") for number in range(1, 4)]
# These are muted at times, or send no resolved notification. If one of them fired anew, only AMServer would
# page, so each has a new pod.
UNIQUE = ("Maintenance", "PodNotReady", "JobFailed")


class Trial:
    def __init__(self, site: Site, seconds: float, seed: int) -> None:
        self.site, self.seconds, self.random = site, seconds, random.Random(seed)
        self.firing = site.endpoints.firing
        self.pods = (f"pod-{number}" for number in itertools.count(100))
        self.restarted_at = 0.0

    def change_something(self) -> None:
        roll = self.random.random()
        unique = sorted(alert for alert in self.firing if alert[0] in UNIQUE and alert[1] != "pod-0")
        if roll < 0.4:
            self.firing ^= {self.random.choice(FLAPPING)}
        elif roll < 0.5:
            self.firing ^= {("NodeDown", "pod-0")}
        elif roll < 0.57:
            self.site.silence("Maintenance", self.random.uniform(2, 40))
        elif self.random.randrange(8) < len(unique):
            self.firing.remove(self.random.choice(unique))
        else:
            self.firing.add((self.random.choice(UNIQUE), next(self.pods)))

    def change_for(self, seconds: float) -> None:
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.change_something()
            time.sleep(self.random.expovariate(1 / 2))

    def await_warm(self) -> str:
        """Returns when the warm-up has ended."""

        def end() -> str | None:
            text = self.site.result().get("warmUpEndsAt")
            return text if text and datetime.fromisoformat(text).timestamp() < time.time() else None

        return eventually("the warm-up ends", end)

    def provoke(self, kind: str, holds: Callable[[list[Any]], bool]) -> list[Any]:
        """The differences that a new alert makes. A stall begins another warm-up, which needs another."""
        while True:
            warm, before = self.await_warm(), self.site.result()["differences"]
            self.firing.add((kind, next(self.pods)))

            def outcome(warm: str = warm, before: list[Any] = before) -> tuple[list[Any] | None] | None:
                result = self.site.result()
                new = [one for one in result["differences"] if one not in before]
                return (new,) if holds(new) else (None,) if result.get("warmUpEndsAt") != warm else None

            if found := eventually(f"{kind} makes a difference", outcome)[0]:
                return found

    def configure_shadow(self, old: str = "", new: str = "") -> None:
        self.site.machine.write("shadow.yml", self.site.configuration("trial").replace(old, new))
        self.site.reload("shadow")

    def circumstances(self, difference: Any) -> str:
        """What the receiver got around a difference, and the silences of that time."""
        moment = datetime.fromisoformat(difference["time"]).timestamp()
        lines = [str(difference)]
        for one in self.site.endpoints.received:
            if one.cluster == "trial" and one.message.get("groupKey") == difference["groupKey"]:
                alerts = [(a["labels"]["pod"], a["startsAt"], a["endsAt"]) for a in one.message["alerts"]]
                if abs(one.time - moment) < 2 * WINDOW:
                    lines.append(f"  {one.time - moment:+.1f} s, {one.message['externalURL']}: {alerts}")
        for silence in self.site.get("shadow", "/api/v2/silences"):
            start, end = (
                datetime.fromisoformat(silence[key]).timestamp() - moment for key in ("startsAt", "endsAt")
            )
            if start < 2 * WINDOW and end > -2 * WINDOW:
                lines.append(f"  a silence from {start:+.1f} s to {end:+.1f} s")
        return "\n".join(lines)

    def pages(self, cluster: str) -> dict[tuple[str, ...], float]:
        """When each receiver first heard of each start and each end of an alert."""
        first: dict[tuple[str, ...], float] = {}
        for one in self.site.endpoints.received:
            for alert in one.message.get("alerts", []) if one.cluster == cluster else []:
                labels = alert["labels"]
                key = (one.receiver, labels["alertname"], labels["pod"], alert["startsAt"], alert["status"])
                first.setdefault(key, one.time)
        return first
