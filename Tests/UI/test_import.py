"""The Import button of the silences."""

import json
from contextlib import ExitStack

import pytest
from playwright.sync_api import Page, Route, expect

from deployment import Deployment
from samples import Json, silence
from steps import click, paste, shows, visit

DIALOG = "dialog[open]"
pytestmark = pytest.mark.failing_requests


def import_silences(page: Page, server: Deployment, silences: list[Json]) -> None:
    visit(page, server.url, "silences")
    click(page, "Import")
    paste(page.get_by_label("JSON"), json.dumps(silences))
    click(page, "Import")


def test_only_ordinary_silences_are_imported_and_a_rejection_stops_none(
    page: Page, cleanup: ExitStack
) -> None:
    server = cleanup.enter_context(Deployment(file="on-call.yml"))
    override = {"annotations": {"amserver_override": "eu-2"}}
    import_silences(
        page,
        server,
        [
            silence("alertname=Down") | {"annotations": {"amserver_ack": "true"}},
            silence("host=~(", comment="<b>broken</b>"),
            silence("amserver_on_call=duty") | override,
            silence("amserver_member=eu-1") | override,
            silence("amserver_on_call=duty", -20, -10) | override,
            silence("host=db1", comment="maintenance") | {"annotations": {"ticket": "OPS-1"}},
            silence("amserver_on_call=duty", comment="mutes pages"),
        ],
    )
    shows(
        page,
        DIALOG,
        "2 silences imported, 1 expired left out",
        "2 overrides and 1 acknowledgement left out",
        "amtool silence import",
        "1 silence rejected",
        "Silence 2 (<b>broken</b>): ",
    )
    assert sorted(one["comment"] for one in server.silences()) == ["maintenance", "mutes pages"]
    expect(page.get_by_role("button", name="Close")).to_be_focused()
    click(page, "Undo")
    shows(page, ".toast", "Undone")
    assert server.silences() == []


def test_an_import_stops_when_the_connection_is_lost(page: Page, empty: Deployment) -> None:
    def lose_second(route: Route) -> None:
        if "db2" in (route.request.post_data or ""):
            route.abort()
        else:
            route.continue_()

    page.route("**/v2/silences", lose_second)
    import_silences(page, empty, [silence(f"host=db{number}") for number in (1, 2, 3)])
    shows(page, DIALOG, "1 silence imported", "Stopped with 2 silences left", "cannot be reached")
    expect(page.locator(DIALOG)).not_to_contain_text("amtool")
    assert len(empty.silences()) == 1
