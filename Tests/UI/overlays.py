"""The messages and dialogs of the interface with long names, for the check of the layout and for pictures."""

import json
from collections.abc import Iterator

from playwright.sync_api import Page, expect

from kube_prometheus import SCHEDULE, KubeDeployment, kube_silences
from samples import silence
from steps import click, open_schedule, paste, press, shows, visit

USER = "payments-engineer-europe@example.org"
COLLEAGUE = "payments-engineer-americas@example.org"
DIALOG = "dialog[open]"


def visit_overlays(page: Page, kube: KubeDeployment) -> Iterator[str]:
    """Shows one after the other on a phone, and yields its name. This changes the server's state."""
    for steps in (_of_alerts, _of_silences, _of_shifts, _of_the_frame):
        for name, text in steps(page, kube):
            expect(page.locator(".toast" if name.endswith("message") else DIALOG).last).to_contain_text(text)
            yield name


def _of_alerts(page: Page, kube: KubeDeployment) -> Iterator[tuple[str, str]]:
    pod = kube.fingerprint(alertname="KubePodCrashLooping", namespace="payments-production")
    kube.await_record(f"kind=notification&fingerprint={pod}")
    visit(page, kube.url, f"alert/{pod}?filter=alertname=KubePodCrashLooping,namespace=payments-production")
    details = page.locator("#details")
    # The message takes the escalation from the state of the listed group.
    expect(page.locator(".brief .icon")).to_be_attached()
    click(details, "Only this one")
    yield "name", "Who is working on KubePodCrashLooping"
    paste(page.get_by_label("Your name"), USER)
    click(page, "Acknowledge")
    shows(page, ".toast", "so it still escalates")
    yield "acknowledged-part-message", "KubePodCrashLooping (pod="
    click(page, "Add a comment")
    yield "comment", "Comment on"
    paste(page.get_by_label("Comment", exact=True), "Rolling back")
    click(page, "Save")
    yield "commented-message", "Comment saved for KubePodCrashLooping"
    click(details, "Escalate now")
    yield "escalate", "slack-incidents"
    click(page, "Escalate")
    yield "escalated-message", "Escalated to"
    click(details, "Page another team")
    page.get_by_label("Schedule or person").select_option(SCHEDULE)
    yield "page", "at once"
    click(page, "Page")
    yield "paged", "Reached"
    click(page, "Resolve")
    yield "resolve-page", "Resolve the page"
    page.locator(f"{DIALOG} .main").click()
    expect(page.locator(DIALOG)).to_have_count(1)
    click(page, "Close")
    yield "resolved-page-message", "Resolved the page"
    click(details, "Resolve")
    yield "resolve", "Resolve KubePodCrashLooping"
    click(page, "Resolve")
    yield "resolved-message", "Resolved KubePodCrashLooping"
    for name, link, target in (
        ("one", f"alerts?receiver={SCHEDULE}", "KubePersistentVolumeFillingUp ("),
        ("many", "alerts?filter=job=node-exporter", "NodeFilesystemAlmostOutOfSpace"),
    ):
        visit(page, kube.url, link)
        scope = (
            page.locator(".sent-group", has_text="VolumeFillingUp")
            if name == "one"
            else page.locator(".tools")
        )
        scope.get_by_role("button", name="Acknowledge").first.click()
        yield f"acknowledged-{name}-message", target
    click(page, "Undo")
    yield "undone-message", "Undone"


def _of_silences(page: Page, kube: KubeDeployment) -> Iterator[tuple[str, str]]:
    visit(page, kube.url, f"silences/{kube.silences('the release')[0]['id']}/edit")
    click(page, "Save")
    yield "saved-message", "Silenced until"
    click(page, "Extend")
    yield "extend-menu", "Until…"
    click(page, "By 1 h")
    yield "extended-message", "extended by 1 h"
    click(page, "Extend", "Until…")
    yield "extend", "Extend silence"
    click(page, "Extend")
    yield "extended-until-message", "Extended until"
    visit(page, kube.url, "silences")
    click(page, "Select all", "Comment")
    yield "comments", "Comment on"
    click(page, "Save")
    yield "comments-message", "Comment changed"
    click(page.locator(".selection"), "Expire")
    yield "expire", "Expire"
    click(page, "Expire")
    yield "expired-message", "expired"
    override = silence(f"amserver_on_call={SCHEDULE}") | {"annotations": {"amserver_override": USER}}
    click(page, "Import")
    paste(page.get_by_label("JSON"), json.dumps([*kube_silences(), override]))
    yield "import", "Import silences"
    click(page, "Import")
    yield "imported", "3 silences imported"
    click(page, "Close")
    visit(page, kube.url, "silences/new?filter=pod=a")
    click(page, "Edit matchers", "Choose values of pod")
    yield "values", "Values of pod"
    click(page, "Cancel")


def _of_shifts(page: Page, kube: KubeDeployment) -> Iterator[tuple[str, str]]:
    visit(page, kube.url, "on-call")
    schedule = open_schedule(page, SCHEDULE)
    click(schedule, "Swap")
    page.get_by_label("A colleague’s shifts").select_option(index=1)
    yield "swap", "You take"
    click(page, "Swap")
    yield "swapped-message", "Swapped with"
    click(schedule, "Undo swap")
    yield "undo-swap", "Undo the whole swap"
    click(page, "Undo swap")
    yield "swap-undone-message", "Swap undone"
    click(schedule, "Away")
    page.get_by_label("Who stands in").select_option(COLLEAGUE)
    yield "away", f"{COLLEAGUE} takes"
    click(page, "Cancel")
    click(schedule, "Take over")
    page.get_by_label("Who", exact=True).select_option(COLLEAGUE)
    yield "take-over", f"{COLLEAGUE} takes"
    click(page, "Take over")
    yield "taken-over-message", "takes over"
    click(schedule, "End")
    yield "end-override", "End the shift"
    click(page, "End")
    yield "override-ended-message", "Override ended"


def _of_the_frame(page: Page, kube: KubeDeployment) -> Iterator[tuple[str, str]]:
    visit(page, kube.url, "alerts?filter=namespace=payments-production")
    click(page, "Menu", "Save this view…")
    yield "save-view", "Save this view"
    paste(page.get_by_label("Name", exact=True), SCHEDULE)
    click(page, "Save")
    yield "view-saved-message", "is now in the menu"
    click(page, "Menu")
    yield "menu", SCHEDULE
    press(page, "Escape", "?")
    yield "shortcuts", "Keyboard shortcuts"
    click(page, "Close")
    click(page, "Notification groups", "By other labels…")
    yield "grouping", "Group"
    click(page, "Cancel")
    visit(page, kube.url, "settings")
    click(page, "Import")
    paste(page.locator(f"{DIALOG} textarea"), SCHEDULE)
    click(page, "Import")
    expect(page.locator(f"{DIALOG} .bad")).to_be_visible()
    yield "rejected-settings", "Import"
    click(page, "Cancel")
