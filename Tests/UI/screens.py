"""Every screen of the interface, for the checks of accessibility and for pictures."""

from collections.abc import Iterator

from playwright.sync_api import Page, expect

from deployment import Deployment


def visit_screens(page: Page, shop: Deployment) -> Iterator[str]:
    """Opens one screen after the other, and yields its name once it is complete."""
    every_state = "silenced=true&inhibited=true&muted=true"
    screens = {
        "alerts": ("alerts", ".day"),
        "receiver": ("alerts?receiver=pager", ".standing li"),
        "details": (f"alert/{shop.fingerprint(route='/checkout/pay')}", ".explanation p"),
        "resolved": (f"alert/{shop.resolved}", ".timeline"),
        "table": (f"alerts?view=table&filter=team!=search&{every_state}", ".table .row"),
        "inhibited": (
            f"alert/{shop.fingerprint(broker='3')}?active=false&{every_state}",
            ".suppression .chip",
        ),
        "invalid-filter": ("alerts?filter=team=~(", ".empty"),
        "silences": ("silences", ".silence"),
        "silence": (f"silences/{shop.silences('Backup')[0]['id']}", ".result .entry"),
        "silence-form": (
            "silences/new?filter=alertname=NodeFilesystemAlmostOutOfSpace,cluster=prod-eu-1,namespace=monitoring"
            f"&alert={shop.fingerprint(mountpoint='/var/log')}",
            ".share",
        ),
        "silence-rows": ("silences/new", ".matcher"),
        "history": ("history", ".lane u.planned"),
        "history-table": ("history?view=table", "#records .record"),
        "report": ("history?view=report&range=7d", ".columns"),
        "on-call": ("on-call", ".heartbeats"),
        "on-call-days": ("on-call?view=days", ".shifts .shift-day"),
        "routes": ("routes?labels=severity=critical,team=db", ".route.taken"),
        "inhibitions": ("routes?tab=inhibitions", ".targets"),
        "intervals": ("routes?tab=intervals", ".week"),
        "status": ("status", ".config"),
        "settings": ("settings", ".setting"),
        "board": ("board", ".tile"),
    }
    for name, (link, last_part) in screens.items():
        page.goto(f"{shop.url}/#/{link}")
        expect(page.locator(last_part).first).to_be_attached()
        # Its arrival moves the page.
        expect(page.locator(".banner, .board .bad, .sent")).to_be_attached()
        yield name
