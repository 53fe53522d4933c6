"""How the files of the interface reach the browser: joined by the server, and kept."""

import re
from collections import Counter
from urllib.request import ProxyHandler, build_opener

import pytest
from playwright.sync_api import Browser, Page, Route, expect

from deployment import Deployment
from proxy import SOURCES, compressed_size
from steps import shows, visit

MODULES = {file: file.read_text() for file in SOURCES.rglob("*.js") if "worker" not in file.name}


def test_the_modules_can_be_joined(page: Page) -> None:
    """They share one scope then, in which a name must not hide another, nor one of the browser."""
    declaration = r"(?m)^(?:export )?(?:async )?(?:const|let|function|class) (\S+?)[ (;]"
    names = Counter(name for text in MODULES.values() for name in re.findall(declaration, text))
    assert [name for name, count in names.items() if count > 1 or not name.isidentifier()] == []
    assert page.evaluate("(names) => names.filter((name) => name in window)", list(names)) == []
    for file, text in MODULES.items():
        rest = re.sub(r'(?m)^import \{\s*\w+(,\s*\w+)*,?\s*\} from "\.[\w./-]+";$', "", text)
        assert not re.search(r"(?m)^import|^export (default|[{*])|import\.meta", rest), file


def test_a_visit_loads_five_files_and_the_next_only_checks_two(page: Page, shop: Deployment) -> None:
    fetched = """() => performance.getEntriesByType('resource')
        .filter(({ name, transferSize }) => transferSize > 0 && /[.](js|css)$/.test(name))
        .map(({ name }) => name.split('/').at(-1)).sort()"""
    for files in (["all.css", "main.js", "other-pages.js", "start-check.js"], ["start-check.js"]):
        page.goto("about:blank")
        visit(page, shop.direct_url, "status")
        shows(page, "main", "Configuration")
        assert page.evaluate(fetched) == files


def test_the_first_data_is_asked_for_at_once(page: Page, shop: Deployment) -> None:
    held: list[Route] = []
    page.route("**/v1/bootstrap", lambda route: held.append(route))
    with page.expect_request("**/v1/alerts"), page.expect_request("**/v1/silences?*"):
        page.goto(shop.url)
    shows(page, "main", "Waiting for the server")
    held[0].continue_()
    page.unroute("**/v1/bootstrap")
    shows(page, "h1", "6 critical")


def test_files_under_the_digest_of_another_version_are_not_kept(shop: Deployment) -> None:
    with build_opener(ProxyHandler({})).open(f"{shop.direct_url}/assets/0/js/main.js") as answer:
        assert answer.headers["Cache-Control"] == "no-cache"


def test_the_files_of_the_first_screen_stay_under_150_kB(shop: Deployment) -> None:
    assert compressed_size(shop.direct_url) < 150_000


TOO_OLD = "This browser is too old for AMServer. Use one from mid-2024 or later."


@pytest.mark.parametrize(
    ("lack", "link"),
    [("Map.groupBy", "alerts?receiver=pager"), ("URL.canParse", "silences/new"), ("syntax", "board")],
)
def test_an_old_browser_is_told_so(browser: Browser, shop: Deployment, lack: str, link: str) -> None:
    # The usual page would fail on the errors in the console.
    with browser.new_page() as page:
        if lack == "syntax":
            page.route(
                "**/main.js", lambda route: route.fulfill(content_type="text/javascript", body="a ?! b")
            )
        else:
            page.add_init_script(f"delete {lack}")
        page.goto(f"{shop.url}/#/{link}")
        expect(page.locator("body")).to_have_text(TOO_OLD, use_inner_text=True)


@pytest.mark.failing_requests
@pytest.mark.parametrize("arrives", [True, False])
def test_a_slow_or_lost_script_is_not_blamed_on_the_browser(
    page: Page, shop: Deployment, arrives: bool
) -> None:
    held: list[Route] = []
    page.route("**/main.js", lambda route: held.append(route), times=1)
    with page.expect_request("**/main.js"), page.expect_response("**/start-check.js"):
        page.goto(shop.url, wait_until="commit")
    expect(page.locator("body")).to_have_text("AMServer", use_inner_text=True)
    if arrives:
        held[0].continue_()
        shows(page, "h1", "6 critical")
    else:
        page.route("**/main.js", lambda route: route.abort())
        held[0].abort()
        expect(page.get_by_text("AMServer could not be loaded")).to_be_visible()
    page.wait_for_load_state()
    expect(page.get_by_text(TOO_OLD)).to_be_hidden()


def test_no_text_is_offered_for_translation(page: Page, shop: Deployment) -> None:
    """A translator replaces text nodes, and each redraw would add the original again."""
    visit(page, shop.url)
    page.keyboard.press("?")
    shows(page, "dialog", "Keyboard shortcuts")
    assert page.evaluate("[...document.querySelectorAll('*')].filter((one) => one.translate).length") == 0
