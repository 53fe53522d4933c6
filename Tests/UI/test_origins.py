"""Pages of other origins, which call the API or show the interface in a frame.

A browser trusts loopback like HTTPS and sends Sec-Fetch-Site there, so the first test uses other names.
"""

import json
from contextlib import ExitStack

import pytest
from playwright.sync_api import Browser, FrameLocator, Page, expect

from deployment import PATIENCE, Deployment, launch
from proxy import Handler, Listener
from samples import alert
from steps import click, record_writes, shows, type_text, visit

# All that a page can send. In the mode no-cors the browser asks nobody, but drops a type that is not simple.
ATTEMPTS = """async ([url, body, id]) => {
    const types = ["application/json", "application/json; charset=utf-8", "application/json;, text/plain",
        "text/plain", "text/plain; application/json", "application/x-www-form-urlencoded"];
    const tries = [fetch(`${url}/api/v2/silence/${id}`, { method: "DELETE" })];
    for (const path of ["/api/v2/silences", "/-/reload"])
        for (const type of types)
            for (const mode of ["cors", "no-cors"]) {
                const options = { method: "POST", mode, keepalive: true };
                tries.push(fetch(url + path, { ...options, body, headers: { "Content-Type": type } }));
                tries.push(fetch(url + path, { ...options, body: new Blob([body], { type }) }));
            }
    await Promise.allSettled(tries);
}"""


class ForeignPage(Handler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.send_header("Content-Type", "text/html")
        self.send_header("Content-Length", "0")
        self.end_headers()


def test_our_page_can_silence_and_a_foreign_one_cannot(browser: Browser, cleanup: ExitStack) -> None:
    site = cleanup.enter_context(Deployment())
    site.proxy.added_headers["Host"] = f"127.0.0.1:{site.server.port}"
    site.post_alerts([alert({"alertname": "DiskFull"})])
    named = launch(browser.browser_type, "--no-proxy-server", "--host-resolver-rules=MAP *.test 127.0.0.1")
    cleanup.callback(named.close)
    own, foreign = named.new_page(), named.new_page()
    for page in (own, foreign):
        page.set_default_timeout(PATIENCE)

    url = f"http://alerts.test:{site.proxy.server_port}"
    visit(own, url, "alert/" + site.fingerprint(alertname="DiskFull"))
    click(own.locator("#details"), "Silence")
    type_text(own.get_by_label("Comment"), "Repair")
    type_text(own.get_by_label("Created by"), "primary")
    with own.expect_response(
        lambda one: one.request.method == "POST" and one.url.endswith("/v2/silences")
    ) as post:
        click(own, "4 h", "Silence for 4 h")
    assert post.value.status == 200
    assert "sec-fetch-site" not in post.value.request.all_headers()
    shows(own, ".result", "Mutes 1 alert")
    [created] = site.silences()

    # A reload would show in the status.
    site.server.write("alertmanager.yml", "{route: {receiver: reloaded}, receivers: [{name: reloaded}]}")
    # Past the proxy, so that the server itself answers the preflights.
    foreign.goto(f"http://other.test:{cleanup.enter_context(Listener(ForeignPage)).server_port}")
    body = json.dumps(created | {"id": ""})
    foreign.evaluate(ATTEMPTS, [f"http://alerts.test:{site.server.port}", body, created["id"]])
    assert site.silences() == [created]
    assert "reloaded" not in site.api("status")["config"]["original"]

    with own.expect_response(lambda one: one.request.method == "DELETE"):
        click(own, "Expire")
        shows(own, "dialog[open]", "Expire")
        click(own, "Expire")
    assert site.silences() == []
    assert "origin=http://other.test" in site.server.log_text()


FORM = "#/silences/new?filter=%7Balertname%3D%22DiskFull%22%7D&comment=Repair&createdBy=primary"
ADD_FRAME = """(body, src) => body.prepend(
    Object.assign(document.createElement("iframe"), { src, width: 1200, height: 800 }))"""


def framed_form(page: Page, site: Deployment, cleanup: ExitStack, parents: list[str]) -> FrameLocator:
    """The filled form of a silence, inside the "own" or "foreign" pages, of which the outermost is first."""
    site.post_alerts([alert({"alertname": "DiskFull"})])
    foreign = cleanup.enter_context(Listener(ForeignPage))
    urls = {"own": f"{site.url}/-/healthy", "foreign": f"http://127.0.0.1:{foreign.server_port}/"}
    page.route("**/favicon.ico", lambda route: route.fulfill(status=204))
    page.route(urls["own"], lambda route: route.fulfill(content_type="text/html", body="OK"))
    page.goto(urls[parents[0]])
    body = page.locator("body")
    for url in [*(urls[name] for name in parents[1:]), f"{site.url}/{FORM}"]:
        body.evaluate(ADD_FRAME, url)
        frame = body.frame_locator("iframe")
        expect(frame.locator("body")).to_contain_text("OK" if url == urls["own"] else "")
        body = frame.locator("body")
    expect(frame.locator("main")).to_contain_text("1 alert")
    return frame


@pytest.mark.parametrize("parents", [["foreign"], ["foreign", "own"]], ids="-".join)
def test_a_frame_in_a_foreign_page_changes_nothing_and_offers_a_tab(
    page: Page, empty: Deployment, cleanup: ExitStack, parents: list[str]
) -> None:
    writes = record_writes(page)
    frame = framed_form(page, empty, cleanup, parents)
    frame.get_by_role("button", name="Silence for").click()
    expect(frame.get_by_text("Open this page in a new tab")).to_be_visible()
    assert writes == [] and empty.silences() == []

    with page.context.expect_page() as opened:
        frame.get_by_role("link", name="Open in a new tab").click()
    opened.value.get_by_role("button", name="Silence for").click()
    shows(opened.value, ".toast", "Undo")
    assert [silence["comment"] for silence in empty.silences()] == ["Repair"]
    expect(opened.value.get_by_text("inside another site")).to_have_count(0)


def test_a_frame_in_a_page_of_the_same_origin_can_silence(
    page: Page, empty: Deployment, cleanup: ExitStack
) -> None:
    frame = framed_form(page, empty, cleanup, ["own"])
    frame.get_by_role("button", name="Silence for").click()
    expect(frame.locator(".toast")).to_contain_text("Undo")
    assert len(empty.silences()) == 1
    expect(frame.get_by_text("inside another site")).to_have_count(0)
