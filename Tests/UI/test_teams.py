"""Two teams behind a login proxy: their own shifts, swaps and manual pages, on a desktop and on a phone."""

import json
import re
from contextlib import ExitStack
from datetime import timedelta
from pathlib import Path

import pytest
from playwright.sync_api import Page, Route, expect

from deployment import Deployment
from samples import SHOP, alert
from steps import click, copied, open_schedule, press, shows, type_date, type_text, visit

DIALOG = "dialog[open]"
GROUPS = {"dba": "db", "second-dba": "db", "backup": "db", "developer": "web", "guest": "sales"}


@pytest.fixture
def zone() -> str:
    return "UTC"


@pytest.fixture
def teams(cleanup: ExitStack, tmp_path: Path) -> Deployment:
    key = tmp_path / "key"
    key.write_text("k" * 44)
    flags = f"--web.access-file={SHOP / 'two-teams-access.yml'}", f"--web.ack-key-file={key}"
    return cleanup.enter_context(Deployment(*flags, file="two-teams.yml"))


def sign_in(page: Page, server: Deployment, role: str, link: str = "on-call") -> None:
    page.goto("about:blank")
    server.proxy.added_headers = {"X-User": f"{role}@example.org", "X-Groups": GROUPS[role]}
    visit(page, server.proxy.url, link)


def fire(server: Deployment, team: str) -> str:
    """Returns the link of the alert's details."""
    body = json.dumps([alert({"alertname": "SlowCheckout", "team": team}, summary="Checkout is <b>slow</b>")])
    server.server.request(
        "POST", "/api/v2/alerts", body, {"Content-Type": "application/json", "X-User": "prometheus"}
    )
    return f"alert/{server.fingerprint(alertname='SlowCheckout')}"


def press_on_schedule(page: Page, schedule: str, name: str) -> None:
    click(open_schedule(page, schedule), name)


def use_a_phone(page: Page) -> None:
    page.set_viewport_size({"width": 390, "height": 844})
    page.emulate_media(reduced_motion="reduce")
    page.add_init_script(path=Path(__file__).with_name("small-targets.js"))


def assert_fits_a_phone(page: Page) -> None:
    if page.viewport_size != {"width": 390, "height": 844}:
        return
    assert page.locator("html, dialog, .handle > *").evaluate_all(
        "(all) => all.every((e) => e.scrollWidth <= e.clientWidth)"
    )
    assert page.evaluate("smallTargets()") == []


@pytest.mark.parametrize("has_touch", [False, True])
def test_one_team_pages_the_other_and_follows_the_page(
    page: Page, teams: Deployment, has_touch: bool
) -> None:
    if has_touch:
        use_a_phone(page)
    link = fire(teams, "web")
    sign_in(page, teams, "developer", link)
    click(page.locator("#details"), "Page another team")
    expect(page.get_by_label("What is wrong")).to_have_value(
        "SlowCheckout: Checkout is <b>slow</b> (team web)"
    )
    expect(page.get_by_label("Link (optional)")).to_have_value(f"{teams.proxy.url}/#/{link}")
    page.get_by_label("Schedule").select_option("db")
    expect(page.locator(f"{DIALOG} li")).to_contain_text(
        ["db-1 (webhook) at once", "db-3 (webhook) in 15 min, unless acknowledged", "db-lead"]
    )
    assert_fits_a_phone(page)
    click(page, "Page")
    shows(page, ".page-status", "Checkout is <b>slow</b>", "Delivered, not acknowledged yet", "Reached db-1")
    expect(page.locator(f"{DIALOG} button:focus")).to_have_count(0)
    assert_fits_a_phone(page)

    sign_in(page, teams, "dba", f"alert/{teams.fingerprint(alertname='ManualPage')}")
    shows(page, "#details", "Paged by developer@example.org.")
    expect(page.locator("main")).not_to_contain_text(re.compile(r"team\W*db|__amserver"))
    type_text(page.get_by_label("Comment for the acknowledgement"), "Failing over")
    assert_fits_a_phone(page)
    click(page.locator("#details"), "Acknowledge until it ends")
    shows(page, ".toast", "acknowledged until it ends")
    assert teams.silences()[0]["endsAt"] > teams.api("alerts?filter=alertname=ManualPage")[0]["endsAt"]
    visit(page, teams.proxy.url, "alerts?receiver=db-1")
    shows(page, ".sent-group", "Paged by developer@example.org.")
    assert page.locator(".sent-group").inner_text().count("Checkout is <b>slow</b>") == 1

    sign_in(page, teams, "developer")
    shows(page, ".own-page", "Acknowledged by dba@example.org", "wrote: Failing over")
    shows(page, ".bar", "You are on call")
    assert_fits_a_phone(page)
    click(page.locator(".own-page"), "Resolve", "Resolve")
    expect(page.locator(".own-page")).to_have_count(0)
    assert teams.api("alerts?filter=alertname=ManualPage") == []


def test_only_their_team_answers_a_page_to_a_person(page: Page, teams: Deployment) -> None:
    sign_in(page, teams, "developer", fire(teams, "web"))
    click(page.locator("#details"), "Page another team")
    page.get_by_label("Schedule or person").select_option("db-2")
    click(page, "Page")
    shows(page, ".page-status", "Reached db-2")
    link = f"alert/{teams.fingerprint(alertname='ManualPage')}"
    sign_in(page, teams, "developer", link)
    shows(page, "#details", "for db-2", "You may silence and acknowledge only")
    sign_in(page, teams, "dba", link)
    click(page.locator("#details"), "Acknowledge until it ends")
    shows(page, ".toast", "acknowledged")
    expect(page.locator("#details").get_by_role("button", name="Silence")).to_have_count(0)
    click(page.locator("#details"), "Resolve")
    click(page, "Resolve")
    shows(page, ".toast", "esolved")


@pytest.mark.failing_requests
def test_a_retry_pages_once_and_the_dialog_says_what_stands_in_the_way(page: Page, teams: Deployment) -> None:
    def lose_the_answer(route: Route) -> None:
        route.fetch()
        route.abort()

    sign_in(page, teams, "developer")
    press_on_schedule(page, "db-backup", "Page")
    shows(page, DIALOG, "db-3 (webhook) at once")
    page.get_by_label("Schedule or person").select_option("db-2")
    shows(page, DIALOG, "db-2 (webhook) at once", "db-2 is not on call now.")
    press(page, "Escape")
    press_on_schedule(page, "db", "Page")
    type_text(page.get_by_label("What is wrong"), "Orders fail")
    page.route("**/v1/pages", lose_the_answer, times=1)
    click(page, "Page")
    shows(page, f"{DIALOG} [role=alert]", "cannot be reached")
    click(page, "Page")
    shows(page, f"{DIALOG} .page-status", "Delivered")
    assert len(teams.api("alerts")) == 1

    sign_in(page, teams, "guest")
    shows(page, ".page-head", "No receiver has the name or the user “guest@example.org”")
    expect(open_schedule(page, "db").locator(".shift-weeks")).to_be_visible()
    expect(
        page.locator(".on-call-schedule :not(.calendar-controls) > button.button, .on-duty")
    ).to_have_count(0)


@pytest.mark.parametrize("has_touch", [False, True])
def test_an_engineer_sees_their_shifts_and_swaps_one(page: Page, teams: Deployment, has_touch: bool) -> None:
    if has_touch:
        use_a_phone(page)
    handover = teams.first_day + timedelta(weeks=1)
    sign_in(page, teams, "dba")
    shows(page, "h1", f"You are on call for db until {handover:%a %-d %b} 09:00")
    click(page, "Your calendar link")
    assert "/calendar/" in copied(page)
    press_on_schedule(page, "db", "Take over")
    expect(page.get_by_label("Who")).to_have_value("db-1")
    press(page, "Escape")
    press_on_schedule(page, "db", "Away")
    expect(page.get_by_label("Who is away")).to_have_value("db-1")
    press(page, "Escape")

    click(page.locator(".own-shifts"), "Swap")
    colleagues = page.get_by_label("A colleague’s shift")
    expect(colleagues).not_to_contain_text("web-")
    colleagues.select_option(index=1)
    expect(page.locator(f"{DIALOG} li")).to_contain_text(["db-2 takes db, now to", "You take db"])
    assert_fits_a_phone(page)
    assert teams.silences() == []
    click(page, "Swap")
    shows(page, "h1", f"Your next shift begins on {handover:%a %-d %b} 09:00")
    expect(page.locator(".on-duty")).to_have_count(0)
    assert [one["createdBy"] for one in teams.silences()] == ["dba@example.org"] * 2


def test_whoever_is_on_call_hands_over_the_current_shift(page: Page, teams: Deployment) -> None:
    sign_in(page, teams, "dba")
    who, shift = page.get_by_label("Who"), page.get_by_label("Shift", exact=True)
    press_on_schedule(page, "db", "Take over")
    for member, index, result in (
        ("db-2", "0", "db-2 takes db from db-1, now to"),
        ("db-1", "1", "You take db from db-2"),
    ):
        who.select_option(member)
        expect(shift).to_have_value(index)
        shows(page, ".shift-preview", result)

    shift.select_option("2")
    who.select_option("db-2")
    shows(page, ".shift-preview", "db-2 takes db from db-1")
    expect(shift).to_have_value("2")
    click(page, "Cancel")

    press_on_schedule(page, "db", "Take over")
    end = f"{teams.first_day + timedelta(days=9)}T12:00"
    type_date(page.get_by_label("Until"), end)
    who.select_option("db-3")
    shows(page, ".shift-preview", "db-3 takes db from db-2")
    expect(page.get_by_label("Until")).to_have_value(end)


def test_escalating_passes_over_the_backup_who_asks(page: Page, teams: Deployment) -> None:
    link = fire(teams, "db")
    teams.await_record("kind=notification")
    sign_in(page, teams, "backup", link)
    click(page, "Escalate now")
    shows(page, DIALOG, "This wakes db-lead.")
    click(page, "Escalate")
    shows(page, ".timeline", "Escalated to db-lead")
    expect(page.locator(".timeline")).not_to_contain_text("Escalated to db-3")


def test_without_a_login_the_remembered_name_finds_the_shifts(page: Page, cleanup: ExitStack) -> None:
    server = cleanup.enter_context(Deployment(file="two-teams.yml"))
    visit(page, server.url, "on-call")
    click(page, "Show my shifts")
    type_text(page.get_by_label("Your name"), "web-2")
    click(page, "Save")
    shows(page, "h1", "Your next shift begins on")
