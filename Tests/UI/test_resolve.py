"""Resolving an alert by hand."""

from playwright.sync_api import Page, expect

from deployment import Deployment
from samples import alert
from steps import click, shows, type_text, visit


def test_only_an_alert_that_nobody_repeats_is_resolved(page: Page, empty: Deployment) -> None:
    empty.post_alerts([alert({"alertname": "CheckDown"}), alert({"alertname": "Repeated"}, end=4)])
    visit(page, empty.url, "alert/" + empty.fingerprint(alertname="CheckDown"))
    click(page.locator("#details"), "Resolve")
    type_text(page.get_by_label("Your name"), "primary")
    click(page.get_by_role("dialog"), "Resolve")
    shows(page, "#details", "Resolved by primary at")

    visit(page, empty.url, "alert/" + empty.fingerprint(alertname="Repeated"))
    expect(page.locator("#details .explanation p").first).to_be_visible()
    expect(page.get_by_role("button", name="Resolve", exact=True)).to_have_count(0)
