"""Participants on call, escalation and acknowledgement, in the list, an alert's details and the history."""

from contextlib import ExitStack
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import Page, Route, expect

from deployment import Deployment
from samples import alert, silence
from steps import click, copied, open_schedule, press, rows, shows, type_date, type_text, visit


@pytest.fixture
def team(cleanup: ExitStack) -> Deployment:
    server = cleanup.enter_context(Deployment(file="on-call.yml"))
    server.post_alerts([alert({"alertname": f"{name}-down", "team": name}) for name in ("db", "shop", "lab")])
    return server


def test_the_link_in_a_notification_finds_the_alerts_of_members_and_steps(
    page: Page, team: Deployment
) -> None:
    for receiver, names in {
        "eu-1": ["db-down"],
        "broken": ["shop-down"],
        "eu-2": ["db-down"],
        "unwatched": ["lab-down"],
        "duty": ["db-down"],
    }.items():
        visit(page, team.url, f"alerts?receiver={receiver}")
        expect(page.locator(".sent-group h2")).to_have_text(names)


def test_the_link_in_a_handover_notice_lists_the_alerts_of_the_schedule(page: Page, team: Deployment) -> None:
    team.api("silences", silence("alertname=db-down") | {"annotations": {"amserver_ack": "true"}})
    for schedule in ("duty", "backup"):
        visit(page, team.url, f"alerts?filter=%40receiver%3D%22{schedule}%22")
        shows(page, ".filter", schedule)
        shows(page, ".ack-line", "Acknowledged by oncall")
        expect(rows(page)).to_have_count(1)


def test_an_alert_escalates_is_acknowledged_and_given_back(page: Page, team: Deployment) -> None:
    visit(page, team.url, "alerts?filter=team=db")
    expect(page.locator(".notified p:has([aria-label=notified])")).to_contain_text(["eu-1 (duty)", "eu-2"])
    press(page, "j", "o")
    shows(page, ".explanation", "eu-1 (duty) was last notified", "eu-2 was last notified")
    story = page.locator(".timeline p:first-child")
    coming = ["Now", "eu-1 is notified again", "Escalates to everyone"]
    expect(story).to_contain_text(["Started firing", "eu-1 notified", *coming])
    shows(page, ".timeline", "Escalated to eu-2")
    press(page, "a", *"eu-2", "Enter")
    afterwards = ["Acknowledgement ends", "eu-1 is notified", "Escalates to backup", "Escalates to everyone"]
    expect(page.locator(".timeline .now ~ li p:first-child")).to_have_text(afterwards)
    click(page, "Expire")
    shows(page, "dialog[open]", "1 alert will notify duty at once")
    click(page, "Expire")
    expect(story).to_contain_text(["Acknowledged", "Acknowledgement ended", *coming])
    shows(page, ".timeline", "no longer muted")


def test_escalate_now_notifies_the_next_step(page: Page, team: Deployment) -> None:
    visit(page, team.url, f"alert/{team.fingerprint(team='db')}")
    shows(page, ".timeline", "Escalated to eu-2")
    click(page, "Escalate now")
    shows(page, "dialog[open]", "This wakes everyone.", "stay unacknowledged")
    press(page, *"eu-1", "Enter")
    shows(page, ".timeline", "Escalated to everyone", "escalated by eu-1")
    expect(page.get_by_role("button", name="Escalate now")).to_be_disabled()


def test_whoever_has_acknowledged_can_escalate(page: Page, team: Deployment) -> None:
    visit(page, team.url, f"alert/{team.fingerprint(team='db')}")
    shows(page, ".timeline", "Escalated to eu-2")
    press(page, "a", *"eu-1", "Enter")
    shows(page, ".timeline", "Acknowledgement ends")
    click(page, "Escalate now")
    shows(page, "dialog[open]", "This wakes everyone.", "no longer acknowledged")
    click(page, "Escalate")
    shows(page, ".toast", "Escalated to everyone.")
    shows(page, ".timeline", "Acknowledgement ended", "escalated by eu-1")
    click(page.locator("#details"), "Acknowledge")
    shows(page, ".timeline", "Acknowledgement ends")


@pytest.mark.failing_requests
@pytest.mark.parametrize(("status", "is_enabled"), [(409, False), (502, True)])
def test_only_a_refusal_blocks_the_dialog(
    page: Page, team: Deployment, status: int, is_enabled: bool
) -> None:
    page.route("**/alerts/escalate?*", lambda route: route.fulfill(status=status, json="the reason"))
    visit(page, team.url, f"alert/{team.fingerprint(team='db')}")
    click(page, "Escalate now")
    shows(page, "dialog[open]", "The reason.")
    expect(page.get_by_role("button", name="Escalate", exact=True)).to_be_enabled(enabled=is_enabled)


def test_an_unanswered_call_has_no_tick(page: Page, team: Deployment) -> None:
    def without_answer(route: Route) -> None:
        groups = route.fetch().json()
        for integration in (one for group in groups for one in group["integrations"] if "told" in one):
            integration["failed"] = {"at": integration["told"]["at"], "error": "no-answer"}
        route.fulfill(json=groups)

    page.route("**/v1/groups?*", without_answer)
    visit(page, team.url, "alerts?filter=team=db")
    shows(page, ".notified", "no answer")
    expect(page.locator(".notified [aria-label=notified]")).to_have_count(0)
    visit(page, team.url, "alerts?receiver=eu-1")
    shows(page, ".standing", "was not answered")
    page.unroute_all(behavior="wait")


def test_an_unconfirmed_alert_is_marked_on_every_screen(page: Page, team: Deployment) -> None:
    def unconfirmed(route: Route) -> None:
        answer = route.fetch().json()
        route.fulfill(json=answer | {"alerts": [one | {"unconfirmed": True} for one in answer["alerts"]]})

    page.route("**/v1/alerts*", unconfirmed)
    for link, place in {
        "alerts?filter=team=db": ".row",
        "board?filter=team=db": ".tile",
        "alerts?receiver=eu-1": ".sent-group",
    }.items():
        visit(page, team.url, link)
        shows(page, place, "unconfirmed")
        expect(page.locator(place).get_by_role("img", name="unconfirmed")).to_be_visible()
    expect(page.get_by_role("button", name="Escalate now")).to_be_disabled()
    page.unroute_all(behavior="wait")


def test_a_failing_step_is_not_blamed_on_the_receiver(page: Page, team: Deployment) -> None:
    visit(page, team.url)
    page.get_by_role("link", name="broken failing").click()
    shows(page, ".standing .bad", "Failing since", "403")
    click(page, "Show in the list of alerts")
    expect(rows(page)).to_have_count(1)
    shows(page, ".notified .bad", "broken")
    press(page, "j", "o")
    shows(page, ".explanation", "everyone was last notified", "broken cannot be notified")


def test_the_history_shows_what_is_planned_and_what_a_member_got(page: Page, team: Deployment) -> None:
    visit(page, team.url, "history?filter=@receiver=eu-2")
    for title in ("Escalated to eu-2", "Escalates to everyone"):
        expect(page.locator(f"#lanes u[title*='{title}']")).to_be_attached()
    team.post_alerts([alert({"alertname": "db-down", "team": "db"}, end=0)])
    expect(page.locator("#lanes a")).to_have_accessible_name("none, resolved db-down")


def test_the_shifts_of_four_weeks_and_of_seven_days(page: Page, team: Deployment) -> None:
    visit(page, team.url, "on-call")
    shows(page, "h1", "eu-1 and eu-2 are on call")
    duty = open_schedule(page, "duty")
    expect(duty.locator(".shift-day > :not(.unknown)")).to_contain_text(["eu-1"] * 4)
    expect(duty.locator(".unknown")).to_have_text("not known")
    visit(page, team.url, "on-call?view=days&start=2050-01-01T12:00Z")
    expect(duty.locator(".shift-day")).to_have_text(["eu-2"] * 7)


def test_a_colleague_takes_over_and_hands_back(page: Page, team: Deployment) -> None:
    visit(page, team.url, "on-call")
    duty = open_schedule(page, "duty")
    click(duty, "Take over")
    expect(page.get_by_label("Who")).to_have_value("")
    page.get_by_label("Who").select_option("eu-2")
    type_date(page.get_by_label("Until"), "2020-01-01T00:00")
    click(page, "Take over")
    shows(page, "dialog[open] [role=alert]", "in the future")
    type_date(page.get_by_label("Until"), "2040-01-01T09:00")
    type_text(page.get_by_label("Comment"), "<b>dentist</b>")
    click(page, "Take over")
    shows(page, ".toast", "eu-2 takes over", "backup")
    shows(page, "h1", "eu-2 is on call")
    expect(duty.locator(".overrides li")).to_contain_text(["eu-2: <b>dentist</b>"])
    expect(duty.locator(".override.current").last).to_have_text("eu-2 for eu-1")
    expect(page.locator(".chain li b").first).to_have_text("eu-2")
    visit(page, team.url, "silences")
    shows(page, ".empty", "No active silences")
    visit(page, team.url, f"silences/{team.silences()[0]['id']}")
    click(page, "Show who is on call")
    click(open_schedule(page, "duty"), "End", "End")
    shows(page, "h1", "eu-1 and eu-2 are on call")
    expect(duty.locator(".overrides li")).to_have_count(0)


@pytest.mark.failing_requests
def test_an_absence_covers_all_schedules_and_a_refusal_keeps_the_form(page: Page, team: Deployment) -> None:
    visit(page, team.url, "on-call")
    click(open_schedule(page, "duty"), "Away")
    page.get_by_label("Who is away").select_option("eu-2")
    page.get_by_label("Who stands in").select_option("eu-1")
    page.route("**/v2/silences", lambda route: route.fulfill(status=403, json="not yours"), times=1)
    click(page, "Hand over all shifts")
    shows(page, "dialog[open] [role=alert]", "not yours")
    click(page, "Hand over all shifts")
    shows(page, "h1", "eu-1 is on call")


def test_a_confined_team_is_offered_only_its_own_shifts(
    page: Page, cleanup: ExitStack, tmp_path: Path
) -> None:
    access = tmp_path / "access.yml"
    access.write_text(
        "grants: [{to: [anyone], can: [read]},"
        " {to: [anyone], can: [silence], matchers: [amserver_on_call=backup]}]"
    )
    server = cleanup.enter_context(Deployment(f"--web.access-file={access}", file="on-call.yml"))
    visit(page, server.url, "on-call")
    for name in ("duty", "backup"):
        open_schedule(page, name)
    expect(page.locator(".on-call-schedule:has(button:text('Take over')) h2")).to_have_text(["backup"])
    click(page, "Take over")
    expect(page.get_by_label("Who").locator("option")).to_have_text(["Choose…", "eu-2"])


def test_a_group_that_may_escalate_stands_apart(page: Page, team: Deployment) -> None:
    team.post_alerts([alert({"alertname": "db-full", "team": "db", "severity": "critical"})])
    visit(page, team.url, "alerts?receiver=everyone")
    expect(page.locator(".sent > .sent-group h2")).to_have_text(["shop-down"])
    expect(page.locator(".unsent .sent-group")).to_have_count(2)
    expect(page.locator(".unsent .main")).to_have_count(0)


def test_a_host_is_silenced_from_one_of_its_alerts(page: Page, team: Deployment) -> None:
    team.post_alerts(
        [
            alert({"alertname": "Disk", "instance": "db-1:9100", "cluster": "eu", "device": "sda"}),
            alert({"alertname": "Postgres", "instance": "db-1:9187", "cluster": "eu"}),
            alert({"alertname": "Neighbor", "instance": "db-10:9100", "cluster": "eu"}),
        ]
    )
    visit(page, team.url, f"alert/{team.fingerprint(device='sda')}")
    click(page, "Silence host")
    shows(page, ".reach", "Silences every alert with", "instance db-1 (any port)", "cluster eu")
    expect(page.locator(".entry", has_text="Postgres")).to_be_visible()
    expect(page.locator(".entry", has_text="Neighbor")).to_have_count(0)
    expect(page.get_by_role("button", name="This host", exact=True)).to_have_attribute("aria-pressed", "true")


@pytest.mark.parametrize("zone", ["Europe/Berlin"])
def test_chains_and_heartbeats_are_listed_and_found(page: Page, team: Deployment) -> None:
    team.beat("prometheus")
    visit(page, team.url, "on-call")
    expect(page.locator(".chain", has_text="db").locator("li")).to_have_text(
        ["at onceeu-1 (duty)webhook", "after 1 seu-2 (backup)webhook", "after 2 heveryonewebhook"]
    )
    expect(page.locator(".heartbeats li")).to_contain_text(["no beat yet", "last beat"])
    missing = {"name": "backup", "lastSeen": None, "deadline": "2026-01-05T08:00:00Z", "missing": True}
    page.route("**/v1/heartbeats", lambda route: route.fulfill(json=[missing]))
    page.reload()
    shows(page, ".page-head", "1 heartbeat is missing")
    shows(page, ".heartbeats a", "missing since Mon 5 Jan 2026 09:00")
    visit(page, team.url, "on-call?find=broken")
    expect(page.locator(".on-call-schedule, .chain, .heartbeats")).to_contain_text(["shop"])


def test_the_link_of_a_calendar_is_copied(page: Page, cleanup: ExitStack, tmp_path: Path) -> None:
    key = tmp_path / "key"
    key.write_text("k" * 44)
    server = cleanup.enter_context(Deployment(f"--web.ack-key-file={key}", file="on-call.yml"))
    visit(page, server.url, "on-call")
    click(page, "Calendar link", "Shifts of eu-1")
    feed = server.server.json("GET", urlsplit(copied(page)).path, None, 60)[1]
    assert "eu-1" in str(feed)
    assert "eu-2" not in str(feed)


def test_routes_are_found_by_member_and_say_who_is_on_call(page: Page, team: Deployment) -> None:
    for time, member in {"2030-01-01T12:00+01:00": "eu-1", "2050-01-01T12:00+01:00": "eu-2"}.items():
        visit(page, team.url, f"routes?find=eu-2&labels=team=db&at={time}")
        shows(page, ".result", f"{member} is on call")
    expect(page.locator(".route strong")).to_have_text(["unwatched", "duty"])


@pytest.mark.failing_requests
def test_details_do_not_depend_on_the_history(page: Page, team: Deployment) -> None:
    page.route("**/v1/history?*", lambda route: route.fulfill(status=503, json="the disk does not respond"))
    visit(page, team.url, f"alert/{team.fingerprint(team='db')}")
    shows(page, "#details", "the disk does not respond", "Escalated to eu-2", "Escalates to everyone")
