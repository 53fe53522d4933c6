"""An alert is outside an active interval, and muted by a mute interval."""

from contextlib import ExitStack

import pytest
from playwright.sync_api import Page, expect

from kube_prometheus import KubeDeployment
from samples import alert
from steps import rows, shows, visit

CASES = {
    "customer-portal-staging": (
        "outside office-hours",
        "Outside office-hours",
        "is not notified outside office-hours.",
    ),
    "data-warehouse-ingestion": (
        "muted by warehouse-migration",
        "Muted by the time interval warehouse-migration",
        "is not notified because of the time interval warehouse-migration.",
    ),
}


@pytest.mark.parametrize("namespace", CASES)
def test_every_page_says_how_an_interval_mutes(page: Page, cleanup: ExitStack, namespace: str) -> None:
    note, event, explanation = CASES[namespace]
    server = cleanup.enter_context(KubeDeployment())
    labels = {"alertname": "KubeJobFailed", "namespace": namespace}
    server.post_alerts([alert(labels)])
    fingerprint = server.fingerprint(**labels)
    server.await_record("kind=mute")
    visit(page, server.url, f"alert/{fingerprint}?filter=@state=muted")
    expect(rows(page).locator(".reason")).to_have_text(note)
    shows(page, ".explanation", explanation)
    shows(page, ".timeline", event)
    shows(
        page, ".suppression", event if event.startswith("Outside") else "Time interval: warehouse-migration"
    )
    visit(page, server.url, "alerts?receiver=Default")
    shows(page, ".standing", f"{note.capitalize()}.")
    visit(page, server.url, "history?view=table")
    shows(page, "#records", event)
    server.post_alerts([alert(labels, end=0)])
    visit(page, server.url, f"alert/{fingerprint}")
    shows(page, "#details .outcome", "Resolved", f"{event}.")
