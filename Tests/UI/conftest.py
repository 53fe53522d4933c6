"""Fixtures. A test fails on any message in the console and on any request to another host."""

import contextlib
from collections.abc import Iterator
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import Browser, Page

from deployment import PATIENCE, SHOP_DEFAULTS, Deployment, chromium, night_zone

# A test that is held up must not miss a message or its Undo.
KEEP_TOASTS = """{
    const sheet = new CSSStyleSheet();
    sheet.replaceSync('.toast { animation-play-state: paused }');
    document.adoptedStyleSheets = [sheet];
}"""

# Tests press faster than a hand can aim, so each press comes a second later on the page's clock.
TAKE_TIME = """{
    const real = performance.now.bind(performance);
    let taken = 0;
    performance.now = () => real() + taken;
    for (const type of ['pointerdown', 'keydown']) addEventListener(type, () => { taken += 1000; }, true);
}"""


@pytest.fixture(scope="session")
def browser() -> Iterator[Browser]:
    with chromium() as started:
        yield started


@pytest.fixture(scope="module")
def shop() -> Iterator[Deployment]:
    """For tests that change nothing."""
    with Deployment(SHOP_DEFAULTS) as deployment:
        yield deployment.with_resolved().with_shop()


@pytest.fixture
def cleanup() -> Iterator[contextlib.ExitStack]:
    """Stops servers after the page has closed."""
    with contextlib.ExitStack() as stack:
        yield stack


@pytest.fixture
def empty(cleanup: contextlib.ExitStack) -> Deployment:
    return cleanup.enter_context(Deployment())


@pytest.fixture
def own_shop(empty: Deployment) -> Deployment:
    return empty.with_shop()


@pytest.fixture
def zone() -> str:
    """The browser's time zone. It changes every hour, so a test that expects a fixed time sets its own."""
    return night_zone()


@pytest.fixture
def has_touch() -> bool:
    return False


@pytest.fixture
def page(
    browser: Browser,
    zone: str,
    has_touch: bool,
    cleanup: contextlib.ExitStack,
    request: pytest.FixtureRequest,
) -> Iterator[Page]:
    messages: list[str] = []
    urls: list[str] = []
    with browser.new_context(
        viewport={"width": 1280, "height": 900},
        timezone_id=zone,
        has_touch=has_touch,
        permissions=["clipboard-read", "clipboard-write", "notifications"],
    ) as context:
        context.set_default_timeout(PATIENCE)
        context.add_init_script(KEEP_TOASTS)
        context.add_init_script(TAKE_TIME)
        opened = context.new_page()
        opened.on("console", lambda message: messages.append(f"{message.text} {message.location['url']}"))
        opened.on("pageerror", lambda error: messages.append(str(error.stack)))
        opened.on("request", lambda sent: urls.append(sent.url))
        yield opened
    if request.node.get_closest_marker("failing_requests"):
        messages = [text for text in messages if not text.startswith(("Failed to load", "EventSource's"))]
    assert messages == []
    assert [url for url in urls if urlsplit(url).hostname != "127.0.0.1"] == []
