"""A shadow beside three Alertmanagers that a real Prometheus feeds: it harms nobody, and reports no noise."""

import argparse
import itertools
import os
import random
import time
from collections import Counter
from collections.abc import Callable
from datetime import datetime
from typing import Any

from scenarios.support.machine import Machine, eventually, play
from scenarios.cluster.shadow_site import WINDOW, Site

# These come and go under the same labels.
FLAPPING = [(kind, f"pod-{number}") for kind in ("DiskFull", "Latency", "Errors") for number in range(1, 4)]
# These are muted at times, or send no resolved notification. If one of them fired anew, only AMServer would
# page, so each has a new pod.
UNIQUE = ("Maintenance", "PodNotReady", "JobFailed")
# For this long after a peer's start, a notification that it did not send stands apart.
AFTER_START = 135 + 3 * WINDOW


class Trial:
    def __init__(self, site: Site, seconds: float, seed: int) -> None:
        self.site, self.seconds, self.dice = site, seconds, random.Random(seed)
        self.firing = site.endpoints.firing
        self.pods = (f"pod-{number}" for number in itertools.count(100))
        self.restarted_at = 0.0

    def change_something(self) -> None:
        roll = self.dice.random()
        unique = sorted(alert for alert in self.firing if alert[0] in UNIQUE and alert[1] != "pod-0")
        if roll < 0.4:
            self.firing ^= {self.dice.choice(FLAPPING)}
        elif roll < 0.5:
            self.firing ^= {("NodeDown", "pod-0")}
        elif roll < 0.57:
            self.site.silence("Maintenance", self.dice.uniform(2, 40))
        elif self.dice.randrange(8) < len(unique):
            self.firing.remove(self.dice.choice(unique))
        else:
            self.firing.add((self.dice.choice(UNIQUE), next(self.pods)))

    def change_for(self, seconds: float) -> None:
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.change_something()
            time.sleep(self.dice.expovariate(1 / 2))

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


def joins_a_cluster_that_is_at_work(trial: Trial) -> None:
    """The groups that exist already have other timers on the two sides."""
    site = trial.site
    trial.firing |= {(kind, "pod-0") for kind in ("DiskFull", "Latency", *UNIQUE)}
    eventually("the first pages", lambda: trial.pages("trial"))
    time.sleep(trial.dice.uniform(0, 5))
    site.start_shadow()
    site.await_settled("shadow")
    trial.await_warm()
    for number in range(3):
        metrics = site.http.get(site.url(f"trial-{number}") + "/metrics").text
        assert f"alertmanager_peer_position {number}\n" in metrics
        assert "alertmanager_cluster_members 4\n" in metrics
    assert site.http.post(site.url("shadow") + "/api/v2/silences", json={}).status_code == 403


def reports_no_difference_through_silences_a_reload_and_a_restart(trial: Trial) -> None:
    site = trial.site
    trial.change_for(trial.seconds / 3)
    site.reload(*site.members, "shadow")
    trial.change_for(trial.seconds / 3)
    for name in ("trial-0", "control-0"):
        site.stop(name)
    trial.change_for(min(30, trial.seconds / 9))
    for name in ("trial-0", "control-0"):
        site.start_member(name)
    trial.restarted_at = time.monotonic()
    trial.change_for(trial.seconds / 3)
    time.sleep(WINDOW)
    eventually("all is judged", lambda: site.result()["pending"] == 0)
    code, text = site.report()
    print(text, end="")
    differences = site.result()["differences"]
    assert code == 0 and not differences, "\n".join(map(trial.circumstances, differences))
    sent = Counter(one.cluster for one in site.endpoints.received)
    print(f"the receivers got {sent['trial']} notifications, and {sent['control']} without a shadow")
    print("warm-ups:", site.machine.log("shadow").count("The warm-up begins"))
    assert site.result()["same"] > 0


def leaves_the_receivers_what_they_get_without_it(trial: Trial) -> None:
    """Of the alerts that nothing mutes, and that fired for longer than the timers of two clusters differ."""
    with_shadow, without = trial.pages("trial"), trial.pages("control")
    delays = []
    for key, moment in without.items():
        start = (*key[:-1], "firing")
        end = without.get((*key[:-1], "resolved"), time.time())
        if key == start and key[1] not in UNIQUE and end - moment > WINDOW:
            delays.append(with_shadow[key] - moment)
    delays.sort()
    print(f"{len(delays)} pages: {delays[len(delays) // 2]:.2f} s later (median), {delays[-1]:.2f} s at most")
    assert delays[-1] < WINDOW


def reports_a_changed_route(trial: Trial) -> None:
    time.sleep(max(0, trial.restarted_at + AFTER_START - time.monotonic()))
    trial.configure_shadow("  routes:\n", "  routes:\n  - {matchers: [alertname=Backup], receiver: chat}\n")
    found = trial.provoke("Backup", lambda new: len(new) >= 3)
    assert {(one["kind"], one["receiver"]) for one in found} == {
        *(("only-theirs", "db"), ("only-theirs", "web"), ("only-ours", "chat")),
    }, found
    assert all("routed to chat" in one["reason"] for one in found if one["kind"] == "only-theirs"), found


def reports_a_broken_template(trial: Trial) -> None:
    trial.configure_shadow("slack.default.title", "slack.title")
    found = trial.provoke("JobFailed", lambda new: any(one["kind"] == "would-fail" for one in new))
    assert any('template "slack.title" not defined' in one["reason"] for one in found), found
    code, text = trial.site.report()
    print(text, end="")
    assert code == 1


def keeps_its_result_over_a_crash(trial: Trial) -> None:
    site = trial.site
    trial.configure_shadow()
    before = site.result()
    file = site.machine.folder / "shadow-data/shadow.json"
    eventually("the result is written", lambda: file.read_text().count('["') >= len(before["differences"]))
    site.machine.kill("shadow")
    site.start_shadow()
    after = site.result()
    assert after["since"] == before["since"]
    assert all(one in after["differences"] for one in before["differences"])


def has_talked_to_its_peers_only(trial: Trial) -> None:
    site = trial.site
    assert site.ports_of_shadow() == {site.gossip[f"trial-{number}"] for number in range(3)}
    assert not any("http://shadow" in str(one.message) for one in site.endpoints.received)


def pages_what_is_owed_when_it_is_promoted(trial: Trial) -> None:
    """The receiver `db` repeats after four hours, so it gets nothing but what is new."""
    site = trial.site
    site.await_settled("shadow")
    trial.await_warm()
    for number in range(3):
        site.stop(f"trial-{number}")
    trial.firing.add(("Backup", "owed"))
    query = "/api/amserver/v1/groups?receiver=db&filter=alertname=Backup"
    count = sum(kind == "Backup" for kind, _ in trial.firing)
    eventually(
        "the page is pretended", lambda: f'"firing":{count}' in site.http.get(site.url("shadow") + query).text
    )
    seen = len(site.endpoints.received)
    site.promote_shadow()
    eventually(
        "the page that is owed",
        lambda: any(key[:3] == ("db", "Backup", "owed") for key in trial.pages("trial")),
    )
    time.sleep(WINDOW / 2)
    new = [one for one in site.endpoints.received[seen:] if (one.cluster, one.receiver) == ("trial", "db")]
    assert [one.message["groupLabels"]["alertname"] for one in new] == ["Backup"], new
    assert site.http.get(site.url("shadow") + "/api/amserver/v1/shadow").status_code == 404


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for program in ("amserver", "amtool", "alertmanager"):
        parser.add_argument(program, type=os.path.abspath)
    parser.add_argument("--seconds", type=float, default=90, help="for how long the alerts change")
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    steps = [
        joins_a_cluster_that_is_at_work,
        reports_no_difference_through_silences_a_reload_and_a_restart,
        leaves_the_receivers_what_they_get_without_it,
        reports_a_changed_route,
        reports_a_broken_template,
        keeps_its_result_over_a_crash,
        has_talked_to_its_peers_only,
        pages_what_is_owed_when_it_is_promoted,
    ]
    with Machine() as machine:
        site = Site(machine, options.amserver, options.amtool, options.alertmanager)
        play(steps, Trial(site, options.seconds, options.seed))


if __name__ == "__main__":
    main()
