"""Unconfirmed alerts say what they are and when they go, and can be cleared."""

import re
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path
from typing import Literal

import pytest
from playwright.sync_api import Page, expect

from deployment import Deployment
from link_page import link_of
from samples import Json, acknowledgement, silence
from steps import add_filter, click, press, record_writes, rows, shows, type_text, visit
from test_accessibility import violations
from test_layout import OTHER_SCREENS, TOUCH_SCREENS, WIDE_FONT, resize
from unconfirmed import OWNER, after_chores, await_unconfirmed, expiring, rule

Chores = tuple[Deployment, list[Json]]


@pytest.fixture(scope="module")
def chores() -> Iterator[Chores]:
    with Deployment() as server:
        yield server, after_chores(server)


@pytest.fixture
def zone() -> str:
    return "UTC"


def end_of(unconfirmed: list[Json]) -> str:
    """A pattern, because a time after midnight has its weekday."""
    return rf"(\w+ )?{datetime.fromisoformat(unconfirmed[0]['resolvesAt']):%H:%M}"


def names(server: Deployment) -> list[str]:
    return sorted(one["labels"]["alertname"] for one in server.api("alerts"))


def test_the_list_counts_them_and_says_when_they_go(page: Page, chores: Chores) -> None:
    server, unconfirmed = chores
    visit(page, server.url)
    expect(page.locator("h1")).to_have_text("3 critical (2 unconfirmed)60 warnings (30 unconfirmed)")
    expect(page.locator(".headline p")).to_contain_text(
        re.compile(rf"32\sunconfirmed: no longer sent, resolve by {end_of(unconfirmed)}")
    )
    expect(page.locator(".group h2 b")).to_have_text(
        ["ReplicationLag", "QueueBacklog", "PostgresDown", "ImageOutdated"]
    )
    live, deleted, acknowledged, relabelled = (page.locator(".group").nth(index) for index in range(4))
    expect(live).not_to_contain_text("unconfirmed")
    expect(deleted).to_contain_text(
        re.compile(f"unconfirmed: no longer sent, resolves at {end_of(unconfirmed)}")
    )
    for text in ("unconfirmed", OWNER):
        expect(acknowledged).to_contain_text(text)
    expect(relabelled.locator("h2")).to_contain_text("60 alerts, 30 unconfirmed")
    expect(page.locator(".storm p").first.locator("button")).to_have_text(
        [
            "1 ReplicationLag",
            "1 QueueBacklog (unconfirmed)",
            "60 ImageOutdated (30 unconfirmed)",
            "1 PostgresDown (unconfirmed)",
        ]
    )
    visit(page, server.url, "alerts?view=table&filter=PostgresDown")
    shows(page, ".row", "unconfirmed", "acknowledged by")

    visit(page, server.url, "alert/" + server.fingerprint(alertname="PostgresDown"))
    expect(page.locator("#details")).to_contain_text(
        re.compile(f"No longer sent. Resolves at {end_of(unconfirmed)} unless it is sent again.")
    )
    visit(page, server.url, "alert/" + server.fingerprint(alertname="ReplicationLag"))
    shows(page, "#details", "The replica is behind.")
    expect(page.locator("#details")).not_to_contain_text("nconfirmed")


def test_the_board_puts_them_last_in_their_severity(page: Page, chores: Chores) -> None:
    visit(page, chores[0].url, "board")
    expect(page.locator("h1")).to_have_text("3 critical (2 unconfirmed)60 warnings (30 unconfirmed)")
    expect(page.locator(".tile-name")).to_have_text(
        ["ReplicationLag", "QueueBacklog", "ImageOutdated", "PostgresDown"]
    )
    expect(page.locator(".tile .place")).to_have_text(
        [
            re.compile(text)
            for text in ("^$", r"^\s*unconfirmed$", r"30\sunconfirmed$", f"unconfirmed · .*{OWNER}")
        ]
    )
    shows(page, ".board footer", "32 unconfirmed: no longer sent")


@pytest.mark.parametrize(("has_touch", "theme"), [(True, "dark"), (False, "light")])
def test_their_screens_can_be_read(
    page: Page, chores: Chores, has_touch: bool, theme: Literal["light", "dark"]
) -> None:
    server = chores[0]
    page.emulate_media(color_scheme=theme, reduced_motion="reduce")
    page.add_init_script(path=Path(__file__).with_name("text-faults.js"))
    page.add_init_script(WIDE_FONT)
    faults = []
    for link, ready in {
        "alerts": ".storm",
        "alerts?view=table&filter=@state=unconfirmed": ".table .row",
        "alerts?receiver=pager": ".standing li",
        "alert/" + server.fingerprint(alertname="PostgresDown"): ".explanation p",
        "board": ".tile",
    }.items():
        visit(page, server.url, link)
        expect(page.locator(ready).first).to_be_attached()
        for size in TOUCH_SCREENS if has_touch else OTHER_SCREENS:
            resize(page, *size)
            faults += [f"{link} at {size[0]}: {fault}" for fault in page.evaluate("textFaults()")[:3]]
        faults += [f"{link}: {fault}" for fault in violations(page)]
    assert not faults, "\n".join(faults)


def test_a_selection_resolves_only_its_unconfirmed_alerts(page: Page, empty: Deployment) -> None:
    # More than one request takes.
    old = [rule("Old", "Its rule is gone.", pod=str(number)) for number in range(501)]
    others = [rule(name, "Its rule is gone.", "warning") for name in ("Acknowledged", "Silenced", "Returns")]
    # The server would resolve this one if it were asked to, because its end is far away.
    empty.post_alerts([*expiring(old + others), rule("Live", "It fires.")])
    empty.post_silences([acknowledgement("alertname=Acknowledged"), silence("alertname=Silenced")])
    await_unconfirmed(empty, 504)
    visit(page, empty.url, "alerts?view=table")
    add_filter(page, "@state=unconfirmed")
    expect(page.locator(".tools").get_by_role("button", name="Resolve 504 unconfirmed")).to_be_visible()
    add_filter(page, "severity=warning")
    expect(rows(page)).to_have_count(3)

    visit(page, empty.url, "alerts?view=table")
    expect(rows(page).first).to_contain_text("Live")
    expect(page.get_by_role("button", name="Resolve")).to_have_count(0)
    page.get_by_role("combobox", name="Filter").blur()
    press(page, "j", "x")
    shows(page, ".selection", "1 selected")
    expect(page.get_by_role("button", name="Resolve")).to_have_count(0)
    press(page, "X")
    writes = record_writes(page)
    click(page.locator(".selection"), "Resolve 503 unconfirmed")
    shows(page, "dialog[open]", "If Prometheus is only restarting", "1 other alert stays listed")
    assert writes == []
    empty.post_alerts([others[2]])
    type_text(page.get_by_label("Your name"), "primary")
    click(page, "Resolve")
    shows(page, ".toast", "Resolved 502 alerts. 1 was sent again meanwhile")
    assert names(empty) == ["Live", "Returns", "Silenced"]
    expect(page.locator(".selection")).to_have_count(0)


@pytest.mark.parametrize("has_touch", [True])
def test_the_page_of_a_link_says_it_above_its_buttons(page: Page) -> None:
    page.set_viewport_size({"width": 360, "height": 640})
    with link_of(expiring([rule("QueueBacklog", "The mail queue has a backlog.", team="platform")])) as link:
        page.goto(link)
        while "unconfirmed" not in page.locator("header").inner_text():
            page.reload()
        expect(page.locator("header")).to_contain_text(
            re.compile(r"No longer sent\. Resolves in (19|20) min unless it is sent again\.")
        )
        expect(page.get_by_role("button", name="Acknowledge")).to_be_in_viewport(ratio=1)
