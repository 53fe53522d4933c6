"""What a filter of the history finds, in the web interface."""

import json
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


def test_the_report_has_the_pages_that_nobody_answered(page: Page, cleanup: ExitStack) -> None:
    teams = cleanup.enter_context(Deployment(file="two-teams.yml"))
    labels = {
        name: {"alertname": name, "team": team, "severity": severity}
        for name, team, severity in [
            ("Answered", "db", "critical"),
            ("Ended", "db", "critical"),
            ("Open", "web", "critical"),
            ("Resolved", "web", "critical"),
            ("Warning", "web", "warning"),
        ]
    }
    teams.post_alerts([alert(one) for one in labels.values()])
    for name in labels:
        teams.await_record(f"kind=notification&filter=alertname={name}")
    teams.api("silences", acknowledgement("alertname=Answered"))
    teams.post_alerts([alert(labels["Ended"], end=0)])
    resolution = json.dumps({"fingerprints": [teams.fingerprint(alertname="Resolved")], "createdBy": "web-1"})
    assert teams.server.json("POST", "/api/amserver/v1/alerts/resolve", resolution)[0] == 200
    teams.await_record("kind=silence")
    for name in ("Ended", "Resolved"):
        teams.await_record(f"kind=alert&status=resolved&filter=alertname={name}")
    visit(page, teams.url, "history?view=report&range=1h")
    never = "never acknowledged, silenced, escalated or resolved by hand"
    shows(page, ".report", f"2 of 4 critical incidents were {never}; 1 of them had not")
    for name, count in {"never": "2", "db-1": "1", "Warning": "0"}.items():
        row = page.get_by_role("row").filter(has=page.get_by_role("rowheader", name=name, exact=True))
        expect(row.get_by_role("cell").first).to_have_text(count)
    visit(page, teams.url, "history?view=report&range=1h&filter=@receiver=db-1")
    expect(page.locator(".report")).to_contain_text(f"1 of 2 critical incidents was {never}.")
