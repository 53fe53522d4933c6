"""A shadow beside three Alertmanagers that a real Prometheus feeds: it harms nobody, and reports no noise."""

import time
from collections import Counter

import pytest

from scenarios.cluster.shadow_site import WINDOW, Site
from scenarios.cluster.shadow_trial import UNIQUE, Trial
from scenarios.support import eventually, tools

pytestmark = [
    pytest.mark.weekly,
    pytest.mark.part("shadow"),
    pytest.mark.exclusive,
    pytest.mark.prints_results,
]

# For this long after a peer's start, a notification that it did not send stands apart.
AFTER_START = 135 + 3 * WINDOW


def joins_a_cluster_that_is_at_work(trial: Trial) -> None:
    """The groups that exist already have other timers on the two sides."""
    site = trial.site
    trial.firing |= {(kind, "pod-0") for kind in ("DiskFull", "Latency", *UNIQUE)}
    eventually("the first pages", lambda: trial.pages("trial"))
    time.sleep(trial.random.uniform(0, 5))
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


def pytest_generate_tests(metafunc):
    seconds = metafunc.config.getoption("seconds")
    timeout = pytest.mark.timeout(2 * seconds + 1200)
    metafunc.parametrize("seconds", [pytest.param(seconds, marks=timeout, id=f"{seconds:g}s")])


@pytest.mark.usefixtures("prometheus")
def test_a_shadow_harms_nobody_and_reports_only_real_differences(
    machine, amserver, amtool, alertmanager, seconds, pytestconfig
):
    tools.debian_packages("strace")
    seed = pytestconfig.getoption("seed")
    trial = Trial(Site(machine, amserver, amtool, alertmanager), seconds, 1 if seed is None else seed)
    # Each step continues from the state that the previous one has left.
    for step in (
        joins_a_cluster_that_is_at_work,
        reports_no_difference_through_silences_a_reload_and_a_restart,
        leaves_the_receivers_what_they_get_without_it,
        reports_a_changed_route,
        reports_a_broken_template,
        keeps_its_result_over_a_crash,
        has_talked_to_its_peers_only,
        pages_what_is_owed_when_it_is_promoted,
    ):
        step(trial)
        print("ok:", step.__name__.replace("_", " "))
