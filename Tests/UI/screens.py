"""Every screen of the interface, for the checks of accessibility and for pictures."""

from collections.abc import Iterator
from dataclasses import dataclass

from playwright.sync_api import Page, expect

from deployment import Deployment


@dataclass
class Subjects:
    """What the screens show that are about one thing. Alerts are given by their fingerprints."""

    receiver: str
    firing: str
    resolved: str
    inhibited: str
    silence_id: str
    silence_form_query: str
    route_labels: str


def shop_subjects(shop: Deployment) -> Subjects:
    return Subjects(
        receiver="pager",
        firing=shop.fingerprint(route="/checkout/pay"),
        resolved=shop.resolved,
        inhibited=shop.fingerprint(broker="3"),
        silence_id=shop.silences("Backup")[0]["id"],
        silence_form_query=(
            "filter=alertname=NodeFilesystemAlmostOutOfSpace,cluster=prod-eu-1,namespace=monitoring"
            f",severity=warning&alert={shop.fingerprint(mountpoint='/var/log')}"
        ),
        route_labels="severity=critical,team=db",
    )


def visit_screens(page: Page, server: Deployment, subjects: Subjects | None = None) -> Iterator[str]:
    """Opens one screen after the other, and yields its name once it is complete. The default is the shop."""
    subjects = subjects or shop_subjects(server)
    every_state = "silenced=true&inhibited=true&muted=true"
    screens = {
        "alerts": ("alerts", ".day"),
        "receiver": (f"alerts?receiver={subjects.receiver}", ".standing li"),
        "details": (f"alert/{subjects.firing}", ".explanation p"),
        "resolved": (f"alert/{subjects.resolved}", ".timeline"),
        "table": (f"alerts?view=table&filter=team!=search&{every_state}", ".table .row"),
        "inhibited": (f"alert/{subjects.inhibited}?active=false&{every_state}", ".suppression .chip"),
        "invalid-filter": ("alerts?filter=team=~(", ".empty"),
        "silences": ("silences", ".silence"),
        "silence": (f"silences/{subjects.silence_id}", ".result .entry"),
        "silence-form": (f"silences/new?{subjects.silence_form_query}", ".share"),
        "silence-rows": ("silences/new", ".matcher"),
        "history": ("history", ".lane u.planned"),
        "history-table": ("history?view=table", "#records .record"),
        "report": ("history?view=report&range=7d", ".columns"),
        "on-call": ("on-call", ".heartbeats"),
        "on-call-days": ("on-call?view=days", ".shifts .shift-day"),
        "routes": (f"routes?labels={subjects.route_labels}", ".route.taken"),
        "inhibitions": ("routes?tab=inhibitions", ".targets"),
        "intervals": ("routes?tab=intervals", ".week"),
        "status": ("status", ".config"),
        "settings": ("settings", ".setting"),
        "board": ("board", ".tile"),
    }
    for name, (link, last_part) in screens.items():
        page.goto(f"{server.url}/#/{link}")
        expect(page.locator(last_part).first).to_be_attached()
        # Its arrival moves the page.
        expect(page.locator(".banner, .board .bad, .sent")).to_be_attached()
        yield name
