"""History, routes, status, settings, saved views and the wall board."""

import json
import re
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta

import pytest
from playwright.sync_api import Page, expect

from deployment import SHOP_DEFAULTS, Deployment
from samples import alert, many_alerts
from scenarios.support import eventually
from server_process import free_port
from steps import click, copied, paste, press, rows, shows, type_date, type_text, visit


def test_the_history_is_zoomed_moved_and_filtered(page: Page, own_shop: Deployment) -> None:
    for end in (10, -150):
        own_shop.post_alerts([alert({"alertname": "Earlier"}, start=-180, end=end)])
    visit(page, own_shop.url, "history?range=1h&filter=alertname=~Earlier|KubeNodeUnreachable")
    lanes = page.locator("#lanes a")
    expect(lanes).to_have_text(["KubeNodeUnreachable cluster prod-eu-1"])
    press(page, "-", "-")
    expect(lanes).to_have_count(2)
    page.mouse.move(500, 600)
    page.mouse.down()
    page.mouse.move(1000, 600, steps=3)
    page.mouse.up()
    expect(lanes).to_have_text(["Earlier"])
    expect(page).to_have_url(re.compile("start=.*end="))
    click(page, "6 h", "Table")
    shows(page, "#records", "pager notified", "after 30 min")
    click(page, "Delivered")
    expect(page.locator("#records")).not_to_contain_text("after 30 min")
    click(page, "Report")
    expect(page.locator(".bars").first.locator("tbody th")).to_contain_text(["KubeNodeUnreachable"])
    shows(page, ".report", "1 of 1 page came between 22:00 and 07:00")
    type_date(page.get_by_label("From"), "2020-01-06T09:00")
    type_date(page.get_by_label("To", exact=True), "2020-01-07T12:00")
    shows(page, "h1", "0 new alerts from 2020-01-06 09:00 to 2020-01-07 12:00")


@pytest.mark.parametrize(
    ("choice", "query"),
    [("6 h", r"\?range=6h$"), ("Since 18:00", r"\?start=[^&]*$"), ("Table", r"\?view=table&start=.*&end=")],
)
def test_a_choice_right_after_a_zoom_stays(page: Page, shop: Deployment, choice: str, query: str) -> None:
    page.clock.install()
    visit(page, shop.url, "history?range=1h")
    expect(page.locator("#lanes a").first).to_be_visible()
    # With the clock stopped, the zoom cannot reach the address before the click.
    page.clock.pause_at(datetime.now(UTC) + timedelta(minutes=2))
    press(page, "-")
    click(page, choice)
    expect(page).not_to_have_url(re.compile(r"\?range=1h$"))
    page.clock.run_for(1000)
    expect(page).to_have_url(re.compile(query))


@pytest.mark.parametrize("zone", ["Europe/Berlin"])
def test_labels_are_tried_on_the_routes(page: Page, shop: Deployment) -> None:
    visit(page, shop.url, "routes")
    type_text(page.get_by_label("Labels", exact=True), "severity=critical\nteam=sales")
    expect(page.locator(".route.taken strong")).to_have_text(["pager", "mail-data"])
    shows(page, ".tree", "team is sales, not db")
    type_date(page.get_by_label("At another time"), "2037-03-28T12:00")
    shows(page, ".result", "muted until 2037-03-30 09:00")
    click(page, "Copy amtool command")
    assert copied(page).endswith("""config routes test 'severity="critical"' 'team="sales"'""")
    node = "ip-10-0-7-113.eu-west-1.compute.internal"
    type_text(page.get_by_label("Labels", exact=True), f"cluster: prod-eu-1\nnode: {node}")
    shows(page, ".result", "but is inhibited now", "Inhibited by KubeNodeUnreachable")
    click(page, "Inhibition")
    shows(page, ".rule", "5 alerts inhibited")
    click(page, "Time intervals")
    expect(page.get_by_text(re.compile("09:00.17:00"))).to_have_count(5)


def test_status_of_a_cluster_and_a_failed_reload(page: Page, cleanup: ExitStack) -> None:
    peer = f"127.0.0.1:{free_port()}"
    first = cleanup.enter_context(Deployment(cluster=peer))
    second = cleanup.enter_context(Deployment(f"--cluster.peer={peer}", cluster=f"127.0.0.1:{free_port()}"))
    first.server.write("alertmanager.yml", "route: {receiver: nobody}")
    first.server.request("POST", "/-/reload")
    visit(page, first.url, "status")
    shows(page, "main", "last reload failed", "nobody", "(this server)", "<secret>")
    expect(page.locator(".facts dt", has_text="127.0.0.1")).to_have_count(2)
    # A peer can be lost only after it has answered.
    pinged = re.compile(r"^alertmanager_cluster_pings_seconds_count\S* [1-9]", re.MULTILINE)
    eventually("a ping", lambda: pinged.search(first.server.request("GET", "/metrics")[2]))
    second.server.kill()
    shows(page, "main", "2 problems", "1 peer is lost: 127.0.0.1:", "Alone")
    type_text(page.get_by_label("Search the configuration"), "name: chat-db")
    click(page.locator(".found").first, "chat-db")
    expect(page.locator(".route strong")).to_have_text(["mail-platform", "chat-db"])
    visit(page, first.url)
    shows(page, ".banner", "1 peer is lost")


def test_banners_report_a_broken_node(page: Page, empty: Deployment) -> None:
    bootstrap = page.request.get(f"{empty.url}/api/amserver/v1/bootstrap").json()
    bootstrap["health"] |= {"clusterWarnings": ["no UDP"], "storageFailure": "disk is full"}
    times = {"since": bootstrap["now"], "at": bootstrap["now"]}
    failure = {"receiver": "pager", "name": "webhook", "error": "refused", "groups": 0} | times
    page.route("**/v1/bootstrap", lambda route: route.fulfill(json=bootstrap))
    page.route("**/v1/failures", lambda route: route.fulfill(json=[failure]))
    visit(page, empty.url)
    expect(page.locator(".banner")).to_contain_text(["a peer delivered", "disk is full", "No UDP"])
    click(page, "The cluster has 1 warning")
    shows(page, "main", "pager (webhook) failed on this node")


def test_settings_of_alertmanager_are_read_once(page: Page, shop: Deployment) -> None:
    page.add_init_script("""localStorage.defaultCreator ??= 'eu-1';
        localStorage.firstDayOfWeek = '"Sunday"'; localStorage.groupExpandAll = 'true'""")
    visit(page, shop.url, "settings")
    page.evaluate("localStorage.defaultCreator = 'later'")
    page.reload()
    click(page, "Export")
    assert json.loads(copied(page)) == {"creator": "eu-1", "firstDayOfWeek": "sunday", "expandAll": True}


def test_settings_take_effect(page: Page, shop: Deployment) -> None:
    visit(page, shop.url, "settings")
    click(page, "Import")
    paste(
        page.get_by_label("Exported settings"),
        '{"severities": ["info", "warning"], "keyboardShortcuts": false}',
    )
    click(page, "Import", "Dark", "Dense", "Absolute", "12 hours")
    type_text(page.get_by_label("Default filter"), "team=search")
    click(page, "AMServer")
    press(page, "t")
    expect(page.locator("html")).to_have_css("color-scheme", "dark")
    expect(rows(page)).to_have_count(5)
    expect(rows(page).first).to_have_css("height", "24px")
    expect(rows(page).first).to_contain_text(re.compile(r"throttled.*\d\s[ap]m"))


def test_a_saved_view_is_the_start_page_and_notifies(page: Page, own_shop: Deployment) -> None:
    page.add_init_script("""window.Notification = class {
        static permission = 'granted';
        static requestPermission = () => 'granted';
        constructor(title) { document.body.dataset.notified = title; }
    }""")
    visit(page, own_shop.url, "alerts?filter=team=db")
    click(page, "Menu", "Save this view…")
    press(page, *"Mine", "Enter")
    click(page, "Menu", "Settings")
    page.get_by_label("Start page").select_option("Mine")
    page.get_by_label("Desktop notification").select_option("Mine")
    click(page.get_by_role("group", name="Sound"), "On")
    own_shop.post_alerts([alert({"team": "db"}), alert({"team": "other"})])
    expect(page.locator("body")).to_have_attribute("data-notified", "Mine: 1 new alert")
    click(page, "AMServer", "Menu")
    expect(page.get_by_role("button", name="Mine 6")).to_be_visible()
    expect(rows(page)).to_have_count(6)


def test_the_board_is_not_quiet_without_its_watchdog(page: Page, cleanup: ExitStack) -> None:
    server = cleanup.enter_context(Deployment(SHOP_DEFAULTS))
    visit(page, server.url, "board")
    shows(page, ".board", "Unknown", "Watchdog is not firing")
    server.post_alerts([alert({"alertname": "Watchdog"})])
    shows(page, ".board", "All quiet")


@pytest.mark.parametrize(("width", "height"), [(1920, 1080), (768, 1024), (320, 568)])
def test_the_alarm_of_a_full_board_is_in_view(
    page: Page, cleanup: ExitStack, width: int, height: int
) -> None:
    server = cleanup.enter_context(Deployment(SHOP_DEFAULTS))
    server.post_alerts(many_alerts(80))
    page.set_viewport_size({"width": width, "height": height})
    visit(page, server.url, "board")
    expect(page.locator(".alarm")).to_be_in_viewport(ratio=0.9)
