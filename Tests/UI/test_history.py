"""What a filter of the history finds, in the web interface."""

from contextlib import ExitStack

from playwright.sync_api import Page, expect

from deployment import Deployment
from samples import acknowledgement, alert
from steps import shows, visit


def test_a_schedule_has_its_own_pages_and_a_filter_keeps_acknowledgements(
    page: Page, cleanup: ExitStack
) -> None:
    team = cleanup.enter_context(Deployment(file="on-call.yml"))
    team.post_alerts([alert({"alertname": "Down", "team": "db", "severity": "critical"})])
    team.await_record("receiver=eu-2")
    team.api("silences", acknowledgement("alertname=Down"))
    for schedule, title in {"duty": "eu-1 notified", "backup": "Escalated to eu-2"}.items():
        visit(page, team.url, f"history?view=table&filter=@receiver={schedule}")
        expect(page.locator("#records b")).to_have_text(["Acknowledgement created", title, "Started firing"])
        shows(page, "main", "1 notification sent")
    visit(page, team.url, "history?view=table&kind=silence&filter=severity=critical")
    expect(page.locator("#records b")).to_have_text(["Acknowledgement created"])
