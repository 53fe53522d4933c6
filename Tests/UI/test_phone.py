"""From the link in a notification to "handled", on a phone."""

from contextlib import ExitStack

import pytest
from playwright.sync_api import Page, expect

from deployment import Deployment
from samples import alert, shop_alerts, silence
from steps import click, open_schedule, shows, type_text, visit

CHECKOUT = [one for one in shop_alerts() if one["labels"]["severity"] == "page"]


@pytest.fixture
def has_touch() -> bool:
    return True


@pytest.fixture(autouse=True)
def phone(page: Page) -> None:
    page.set_viewport_size({"width": 390, "height": 844})
    page.add_init_script("""localStorage['amserver.settings'] ??= '{"creator": "eu-1"}'""")


def test_a_group_is_acknowledged_with_one_tap_and_keeps_its_story(page: Page, empty: Deployment) -> None:
    empty.post_alerts(CHECKOUT)
    visit(page, empty.url, "alerts?receiver=pager")
    shows(page, ".standing", "Nobody has acknowledged it. It escalates to phone-", "Last sent")
    silence = page.get_by_role("button", name="Silence")
    before = silence.bounding_box()
    page.get_by_role("button", name="Acknowledge all 3").tap()
    shows(page, ".standing", "Acknowledged by eu-1")
    assert silence.bounding_box() == before
    assert empty.api("alerts?silenced=false") == []

    empty.post_alerts([alert(one["labels"], -11, 0) for one in CHECKOUT])
    shows(page, ".standing", "Resolved at", "Acknowledged by eu-1")
    page.get_by_role("link", name="/checkout/pay").tap()
    shows(page, "#details", "page", "burning its error budget", "Acknowledged by eu-1", "pager notified")
    expect(page.get_by_role("link", name="Runbook")).to_be_visible()
    visit(page, empty.url, "alerts?filter=alertname=CheckoutErrorBudgetBurn")
    expect(page.locator(".resolved .entry")).to_have_count(3)


@pytest.mark.parametrize(
    ("link", "label"),
    [("receiver=pager", "Acknowledge all 25 groups"), ("filter=severity=page", "Acknowledge all 25")],
)
def test_a_storm_is_acknowledged_with_one_tap(page: Page, empty: Deployment, link: str, label: str) -> None:
    storm = [alert(CHECKOUT[0]["labels"] | {"alertname": f"Fault{number}"}, -11) for number in range(25)]
    empty.post_alerts([*storm, alert({"alertname": "Other", "severity": "info"}, -11)])
    visit(page, empty.url, f"alerts?{link}")
    button = page.get_by_role("button", name=label, exact=True)
    expect(button).to_be_in_viewport(ratio=1)
    button.tap()
    shows(page, ".toast", "25 alerts acknowledged")
    assert [one["labels"]["alertname"] for one in empty.api("alerts?silenced=false")] == ["Other"]


def test_after_a_part_the_page_says_what_still_escalates(page: Page, empty: Deployment) -> None:
    empty.post_alerts(CHECKOUT)
    visit(page, empty.url, f"alert/{empty.fingerprint(route='/checkout/pay')}")
    shows(page, ".timeline", "Escalates to backup")
    click(page, "Only this one")
    for place in (".toast", "#details .outcome"):
        shows(
            page, place, "2 other alerts of the group are not acknowledged, so it still escalates to phone-"
        )
    shows(page, "#details", "pager is still notified of 2 other alerts", "Escalates to backup")
    click(page.locator("#details"), "Acknowledge the other 2")
    shows(page, "#details", "pager is not notified")
    expect(page.locator(".timeline .now + li p:first-child")).to_have_text("Acknowledgement ends")
    expect(page.locator(".timeline")).not_to_contain_text("other alert")


def test_silence_on_one_host_silences_that_host(page: Page, own_shop: Deployment) -> None:
    visit(page, own_shop.url, "alerts?receiver=mail-platform")
    page.get_by_role("link", name="10.0.5.87:9100").tap()
    page.locator("#details").get_by_role("button", name="Silence", exact=True).tap()
    shows(page, ".reach", "Silences only this alert")
    for control in (page.get_by_role("button", name="4 h"), page.get_by_label("Comment")):
        expect(control).to_be_in_viewport(ratio=1)
    for scope, reach, count in (
        (
            "Its group",
            "with cluster prod-eu-1, namespace monitoring and severity warning, on any instance",
            "3 alerts",
        ),
        ("All of this name", "every NodeFilesystemAlmostOutOfSpace alert, on any", "3 alerts"),
        ("This alert", "only this alert", "1 alert"),
    ):
        click(page, scope)
        shows(page, ".reach", reach)
        shows(page, ".submit strong", count)
    type_text(page.get_by_label("Comment"), "New disk")
    page.go_back()
    expect(page.locator("#details")).to_be_visible()
    page.go_forward()
    expect(page.get_by_label("Comment")).to_have_value("New disk")
    page.get_by_role("button", name="Silence for 2 h").tap()
    shows(page, ".result", "Mutes 1 alert", "10.0.5.87:9100")


def test_a_group_in_the_list_is_acknowledged_and_silenced(page: Page, own_shop: Deployment) -> None:
    visit(page, own_shop.url)
    group = page.locator(".group", has_text="CheckoutErrorBudgetBurn")
    click(group, "Acknowledge all 3")
    expect(group.get_by_role("img", name="acknowledged").and_(page.locator(".sign"))).to_have_count(3)
    # The rows say it while the list stands still, and then the line below them.
    expect(group).to_contain_text("acknowledged by eu-1", ignore_case=True)
    click(group, "Silence")
    expect(page.get_by_role("button", name="Its group")).to_have_attribute("aria-pressed", "true")
    shows(page, ".submit", "3 alerts", "Includes 3 critical alerts")
    click(page, "Cancel")
    shows(page, "h1", "6 critical")


def test_the_alerts_of_a_silence_do_not_cover_the_tabs(page: Page, own_shop: Deployment) -> None:
    created = own_shop.api("silences", silence("cluster=prod-eu-1"))
    visit(page, own_shop.url, f"silences/{created['silenceID']}")
    shows(page, ".result", "Mutes")
    assert page.evaluate("Boolean(document.elementFromPoint(40, innerHeight - 20).closest('nav'))")


def test_a_calendar_of_short_shifts_opens_in_days(page: Page, cleanup: ExitStack) -> None:
    visit(page, cleanup.enter_context(Deployment(file="nights.yml")).url, "on-call")
    nights, weekly = open_schedule(page, "nights"), open_schedule(page, "web")
    expect(nights.locator(".shift-day")).to_have_count(7)
    expect(weekly.locator(".shift-day")).to_have_count(4)
    click(nights, "Weeks")
    expect(nights.locator(".shift-day")).to_have_count(4)
