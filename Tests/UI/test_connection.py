"""Live updates, and whatever may stand between the page and its data."""

from contextlib import ExitStack

import pytest
from playwright.sync_api import Page, Request, expect

from deployment import ALERTMANAGER, Deployment
from samples import SHOP, alert, shop_alerts
from steps import click, press, rows, shows, visit

NEWCOMER = alert({"alertname": "Newcomer", "severity": "critical"})


def test_new_alerts_do_not_move_what_is_being_read(page: Page, own_shop: Deployment) -> None:
    visit(page, own_shop.url)
    shows(page, ".banner", "chat-payments failing")
    press(page, *"j" * 20)
    focused = page.locator(":focus")
    before = (focused.text_content(), focused.bounding_box())
    # Made now, since it has to be the newest however long the tests have run.
    own_shop.post_alerts([alert(NEWCOMER["labels"]), alert(shop_alerts()[0]["labels"], end=0)])
    shows(page, ".news", "1 new critical, 1 resolved")
    expect(page.locator(".news .urgent")).to_be_visible()
    assert (focused.text_content(), focused.bounding_box()) == before
    click(page, "1 new critical, 1 resolved: show")
    expect(page.locator(".group").first).to_contain_text("Newcomer")


def test_the_list_goes_on_after_the_mouse_has_closed_the_details(page: Page, empty: Deployment) -> None:
    empty.post_alerts([alert({"alertname": "First"})])
    visit(page, empty.url, f"alert/{empty.fingerprint()}")
    click(page, "Close")
    expect(rows(page).get_by_role("link")).to_be_focused()
    empty.post_alerts([NEWCOMER])
    expect(rows(page)).to_have_count(2)


def test_seven_windows_share_one_stream(page: Page, empty: Deployment) -> None:
    streams: list[Request] = []
    page.context.on("request", lambda sent: streams.append(sent) if sent.url.endswith("/stream") else None)
    windows = [page, *(page.context.new_page() for _ in range(6))]
    for window in windows:
        visit(window, empty.url, "settings")
        shows(window, ".freshness", "live")
    # A window that got no answer in time has opened a stream too, and one of the two gives way.
    while len(held := [stream for stream in streams if not stream.failure]) > 1:
        page.context.wait_for_event("requestfailed")
    windows.remove(held[0].frame.page)
    held[0].frame.page.goto("about:blank")
    empty.post_alerts([NEWCOMER])
    for window in windows:
        expect(window).to_have_title("(1) Settings · AMServer")
        shows(window, ".freshness", "live")


def test_a_paused_page_changes_only_on_request(page: Page, empty: Deployment) -> None:
    page.clock.install()
    visit(page, empty.url)
    shows(page, ".freshness", "live")
    press(page, "p")
    empty.post_alerts([NEWCOMER])
    page.clock.run_for(20_000)
    shows(page, "#app", "paused", "No alerts yet")
    press(page, "r")
    shows(page, "h1", "1 critical")


@pytest.mark.parametrize("watched_view", ["", "Mine"])
def test_a_hidden_page_lets_go_of_the_stream_and_keeps_its_count(
    page: Page, empty: Deployment, watched_view: str
) -> None:
    page.add_init_script(
        f"localStorage['amserver.settings'] = JSON.stringify({{notifyView: '{watched_view}'}})"
    )
    set_hidden = """(value) => {
        Object.defineProperty(document, 'hidden', { value, configurable: true });
        document.dispatchEvent(new Event('visibilitychange'));
    }"""
    page.clock.install()
    visit(page, empty.url)
    shows(page, ".freshness", "live")
    with page.expect_event("requestfailed", lambda request: request.url.endswith("/stream")):
        page.evaluate(set_hidden, True)
    empty.post_alerts([NEWCOMER])
    page.clock.fast_forward(30_000)
    expect(page).to_have_title("(1) Alerts · AMServer")
    page.evaluate(set_hidden, False)
    shows(page, ".freshness", "live")


def test_a_proxy_that_buffers_leads_to_polling(page: Page, empty: Deployment) -> None:
    empty.proxy.buffers_streams = True
    visit(page, empty.proxy.url)
    empty.post_alerts([NEWCOMER])
    shows(page, "#app", "1 critical", "as of")


def test_a_wrong_clock_in_the_browser_changes_no_age(page: Page, empty: Deployment) -> None:
    page.clock.install(time="2020-01-01")
    empty.post_alerts([alert({"a": "1"}, start=-12 * 60 - 5)])
    visit(page, empty.url)
    shows(page, ".row time", "12 h")


@pytest.mark.failing_requests
def test_the_server_is_killed_and_comes_back(page: Page, own_shop: Deployment) -> None:
    visit(page, own_shop.url, "silences")
    shows(page, ".freshness", "live")
    own_shop.server.kill()
    shows(page, ".outage", "cannot be reached", "Showing data from", "Next attempt in")
    press(page, "g", "a")
    shows(page, "main.stale h1", "6 critical")
    visit(page, own_shop.url, "board")
    shows(page, ".alarm", "No answer from the server")
    own_shop.server.start()
    own_shop.post_alerts([NEWCOMER])
    shows(page, ".board", "Newcomer", "Updated")


@pytest.mark.failing_requests
def test_a_slow_server_errors_and_a_login_page(page: Page, own_shop: Deployment) -> None:
    proxy = own_shop.proxy
    proxy.passing.clear()
    page.goto(proxy.url)
    shows(page, "main", "Waiting for the server")
    proxy.passing.set()
    shows(page, ".freshness", "live")
    for answer, text in {
        (500, "text/plain", b""): "answered 500",
        (200, "text/html", b"<h1>Login</h1>"): "sign in again",
        (503, "application/json", b'"overloaded"'): "overloaded",
    }.items():
        proxy.substitute = answer
        press(page, "r")
        shows(page, "[role=alert]", text)
        shows(page, "h1", "6 critical")
    proxy.substitute = None
    press(page, "r")
    shows(page, ".freshness", "live")


def test_a_read_only_server_under_a_prefix(page: Page, cleanup: ExitStack) -> None:
    server = cleanup.enter_context(Deployment("--web.read-only", prefix="/a/b"))
    server.post_alerts([NEWCOMER])
    visit(page, server.direct_url)
    press(page, *"joasn")
    shows(page, "#details", "Newcomer")
    expect(page.locator("dialog, #details .actions *, [href*='silences/new']")).to_have_count(0)
    visit(page, server.direct_url, "silences/new")
    shows(page, "h1", "read-only")


def test_a_password_in_the_address_and_the_strictest_policy(page: Page, cleanup: ExitStack) -> None:
    server = cleanup.enter_context(Deployment(f"--web.config.file={SHOP / 'web.yml'}"))
    visit(page, server.direct_url.replace("//", "//wall:board@"), "board")
    shows(page, ".board", "No alerts yet")
    press(page, "Escape")
    shows(page, ".freshness", "live")
    expect(page.locator("#tab-icon")).to_have_attribute("href", "favicon.ico")


def test_the_user_that_a_proxy_announces_is_the_author(page: Page, cleanup: ExitStack) -> None:
    server = cleanup.enter_context(Deployment("--web.user-header=X-User"))
    server.proxy.added_headers = {"X-User": "eu-2"}
    visit(page, server.proxy.url, "silences/new?createdBy=other")
    expect(page.get_by_label("Created by")).to_have_value("eu-2")
    expect(page.get_by_label("Created by")).not_to_be_editable()


@pytest.mark.alertmanager
@pytest.mark.failing_requests
def test_alertmanager_gets_what_api_v2_allows(page: Page, cleanup: ExitStack) -> None:
    shop = cleanup.enter_context(Deployment(program=ALERTMANAGER)).with_shop()
    visit(page, shop.proxy.url, f"alert/{shop.fingerprint(provider='cardgate')}")
    shows(page, ".states", "Silenced8", "Inhibited5")
    expect(page.locator("#details .actions > *")).to_have_text(["Silence", "Runbook"])
    expect(page.locator("nav a")).to_have_count(3)
    for link, text in {
        "status": "Not clustered",
        "history": "no history",
        "routes": "does not list",
        "board": "KubeNodeUnreachable",
        "alerts?receiver=pager": "CheckoutErrorBudgetBurn",
    }.items():
        visit(page, shop.proxy.url, link)
        shows(page, "main", text)
