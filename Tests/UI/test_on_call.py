"""Members on call, escalation and acknowledgement, in the list, an alert's details and the history."""

from contextlib import ExitStack

import pytest
from playwright.sync_api import Page, expect

from deployment import Deployment
from samples import alert
from steps import click, press, rows, shows, visit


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
    expect(page.locator(".timeline .now ~ li p:first-child")).to_have_text(["Acknowledgement ends"])
    click(page, "Expire")
    shows(page, "dialog[open]", "1 alert will notify duty at once")
    click(page, "Expire")
    expect(story).to_contain_text(["Acknowledged", "Acknowledgement ended", *coming])
    shows(page, ".timeline", "no longer muted")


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


def test_the_shifts_of_a_week(page: Page, team: Deployment) -> None:
    visit(page, team.url, "on-call")
    shows(page, "h1", "eu-1 and eu-2 are on call")
    duty = page.locator(".rotation", has_text="duty")
    expect(duty.locator(".shift-day")).to_have_text(["eu-1"] * 7)
    visit(page, team.url, "on-call?start=2050-01-01T12:00Z")
    expect(duty.locator(".shift-day")).to_have_text(["eu-2"] * 7)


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
