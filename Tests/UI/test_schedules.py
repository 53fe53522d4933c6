"""The list of schedules, changes with their previews, and when calendars are fetched."""

from contextlib import ExitStack
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from deployment import Deployment
from samples import acknowledgement, alert, silence
from steps import click, open_schedule, shows, type_text, visit


@pytest.fixture
def zone() -> str:
    return "UTC"


@pytest.fixture
def server(cleanup: ExitStack) -> Deployment:
    return cleanup.enter_context(Deployment(file="nights.yml"))


def take_over(server: Deployment, schedule: str, member: str) -> None:
    server.api(
        "silences", silence(f"amserver_on_call={schedule}") | {"annotations": {"amserver_override": member}}
    )


def test_a_week_of_nights_is_swapped_and_undone_as_a_whole(page: Page, server: Deployment) -> None:
    visit(page, server.url, "on-call")
    click(page, "Show my shifts")
    type_text(page.get_by_label("Your name"), "ops-2")
    click(page, "Save")
    expect(page.locator(".schedule-row h2")).to_have_text(["nights", "web", "db"])
    nights = open_schedule(page, "nights")
    for undo in (["Undo"], ["Undo swap", "Undo swap"]):
        click(nights, "Swap")
        colleagues = page.get_by_label("A colleague’s shifts")
        colleagues.select_option(colleagues.locator("option", has_text="ops-1").nth(1).get_attribute("value"))
        expect(page.locator(".shift-preview b")).to_have_text(["ops-1 takes"] * 7 + ["You take"] * 7)
        click(page, "Swap")
        shows(page, ".toast", "Swapped with ops-1")
        shows(page, ".overrides li", "ops-1, 7 shifts", "ops-2, 7 shifts")
        expect(nights.locator(".override").first).to_be_visible()
        click(page, *undo)
        expect(nights.locator(".override, .overrides li")).to_have_count(0)


def test_after_a_handover_a_group_shows_the_next_step(page: Page, cleanup: ExitStack) -> None:
    server = cleanup.enter_context(Deployment(file="handover.yml"))
    server.post_alerts([alert({"alertname": "Down"})])
    server.await_record("kind=notification")
    take_over(server, "duty", "eu-2")
    visit(page, server.url)
    expect(page.locator(".notified .cut-off")).to_have_text(["eu-2 (duty)", "manager"])


@pytest.mark.parametrize(("width", "column"), [(1280, ".notified"), (390, ".brief")])
def test_an_acknowledgement_is_not_credited_to_the_next_participant(
    page: Page, cleanup: ExitStack, width: int, column: str
) -> None:
    server = cleanup.enter_context(Deployment(file="handover.yml"))
    server.post_alerts([alert({"alertname": "Down"})])
    server.await_record("kind=notification")
    server.api("silences", acknowledgement("alertname=Down", author="eu-1"))
    page.set_viewport_size({"width": width, "height": 800})
    visit(page, server.url)
    shows(page, column, "eu-1 (duty)", "ago")
    take_over(server, "duty", "eu-2")
    page.reload()
    expect(page.locator(column)).to_have_text("eu-2 (duty)not notified")
    shows(page, ".group", "Acknowledged by", "eu-1")


def test_a_change_is_not_made_if_its_preview_is_outdated(page: Page, server: Deployment) -> None:
    visit(page, server.url, "on-call")
    click(open_schedule(page, "db"), "Away")
    page.route("**/oncall/preview", lambda route: route.fulfill(json={"shifts": [], "warnings": []}))
    page.get_by_label("Who is away").select_option("db-1")
    page.get_by_label("Who stands in").select_option("web-2")
    shows(page, ".shift-preview", "No shift changes hands")
    page.unroute_all(behavior="wait")
    click(page, "Hand over all shifts")
    shows(page, "dialog[open]", "has changed meanwhile", "web-2 takes db from db-1, now to")
    assert server.silences() == []
    click(page, "Hand over all shifts")
    shows(page, ".overrides li", "web-2 for db-1")


def test_an_absence_shows_the_step_that_names_the_person(page: Page, server: Deployment) -> None:
    file = Path(server.server.configuration)
    step = "receiver: db, escalate: [{after: 15m, receiver: web-2}]}"
    file.write_text(file.read_text().replace("receiver: db}", step))
    server.server.request("POST", "/-/reload")
    visit(page, server.url, "on-call")
    click(open_schedule(page, "web"), "Away")
    page.get_by_label("Who is away").select_option("web-2")
    page.get_by_label("Who stands in").select_option("web-1")
    shows(page, ".shift-preview", "web-1 takes the escalation step of db from web-2, now to")
    page.get_by_label("Who stands in").select_option("db-1")
    shows(page, ".shift-preview", '"web-2" is still paged by an escalation step of "db"')


def test_calendars_are_fetched_only_when_they_can_have_changed(page: Page, server: Deployment) -> None:
    fetched: list[str] = []
    page.on("request", lambda request: fetched.append(request.url) if "/oncall?" in request.url else None)
    page.clock.install()
    visit(page, server.url, "on-call")
    db = open_schedule(page, "db")
    expect(db.locator(".current").last).to_contain_text("db-1")
    page.clock.fast_forward("05:00")
    server.post_alerts([alert({"alertname": "Down"})])
    server.post_silences([silence("alertname=Other")])
    expect(page.get_by_role("link", name="Silences 1")).to_be_visible()
    assert len(fetched) == 2

    take_over(server, "db", "web-2")
    expect(db.locator(".schedule-row")).to_contain_text("web-2 for db-1")
    expect(db.locator(".override").first).to_be_attached()
    assert len(fetched) == 4

    with page.expect_request("**/oncall?start=*"):
        server.server.request("POST", "/-/reload")


def test_a_lost_holiday_is_marked_as_soon_as_the_file_is_reloaded(page: Page, server: Deployment) -> None:
    for absent, stand_in in (("db-1", "web-2"), ("ops-2", "ops-1")):
        holiday = silence(f"amserver_member={absent}") | {"annotations": {"amserver_override": stand_in}}
        server.api("silences", holiday)
    visit(page, server.url, "on-call")
    db = open_schedule(page, "db")
    expect(db.locator(".schedule-row")).to_contain_text("web-2 for db-1")
    expect(page.locator(".on-call-schedule .bad")).to_have_count(0)

    file = Path(server.server.configuration)
    file.write_text(file.read_text().replace("-2,", "-3,").replace("-2]", "-3]"))
    server.server.request("POST", "/-/reload")
    expect(db.locator(".schedule-row .bad")).to_contain_text(["db-1 is away, but on call", "1 override is"])
    expect(db.locator(".overrides")).to_contain_text('ignored: "web-2" is not a receiver')
    orphans = page.locator("section", has_text="Ignored overrides")
    expect(orphans.locator("li")).to_contain_text(["ops-1 for ops-2"])
    click(orphans, "End")
    click(page.locator("dialog[open]"), "End")
    expect(orphans).to_have_count(0)
