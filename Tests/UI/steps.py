"""What a user does in several tests."""

from collections.abc import Callable
from datetime import datetime

from playwright.sync_api import Locator, Page, Request, expect


def visit(page: Page, url: str, link: str = "alerts") -> None:
    page.goto(f"{url}/#/{link}")
    page.evaluate("new Promise((resolve) => setTimeout(resolve))")  # after the event of a changed fragment
    expect(page.locator("h1")).not_to_have_text("Loading")


def click(scope: Page | Locator, *names: str) -> None:
    """Clicks buttons or links one after the other, in the dialog if one is open."""
    page = scope if isinstance(scope, Page) else scope.page
    dialog = page.locator("dialog[open]")
    for name in names:
        within = dialog if dialog.count() else scope
        within.get_by_role("button", name=name, exact=True).or_(
            within.get_by_role("link", name=name, exact=True)
        ).click()


def press(page: Page, *keys: str) -> None:
    for key in keys:
        page.keyboard.press(key)


def type_text(field: Locator, text: str, between_keys: Callable[[], None] = lambda: None) -> None:
    """Replaces the text key by key. `fill` would hide what a redraw does between two keys."""
    expect(field).to_be_editable()
    field.press("ControlOrMeta+a")
    if not text:
        press(field.page, "Backspace")
    for key in text:
        field.page.keyboard.type(key)
        between_keys()


def type_date(field: Locator, date: str, between_keys: Callable[[], None] = lambda: None) -> None:
    """Types "2037-03-08T02:05" or "2037-03-08" in the US layout, with leading zeros. Keeps the focus."""
    time = datetime.fromisoformat(date)
    keys = [*f"{time:%m%d%Y}"]
    if "T" in date:
        # A year can have six digits, so the browser does not move on by itself.
        keys += ["ArrowRight", *f"{time:%I%M}", "A" if time.hour < 12 else "P"]
    expect(field).to_be_editable()
    field.focus()
    press(field.page, *["ArrowLeft"] * 5)
    for key in keys:
        press(field.page, key)
        between_keys()


def paste(field: Locator, text: str) -> None:
    """For a long text, which nobody would type."""
    field.fill(text)


def add_filter(page: Page, text: str) -> None:
    type_text(page.get_by_role("combobox", name="Filter"), text)
    press(page, "Enter")


def rows(page: Page) -> Locator:
    return page.locator(".list .row")


def shows(page: Page, selector: str, *texts: str) -> None:
    for text in texts:
        expect(page.locator(selector)).to_contain_text(text)


def open_schedule(page: Page, name: str) -> Locator:
    toggle = page.get_by_role("heading").get_by_role("button", name=name, exact=True)
    if toggle.get_attribute("aria-expanded") != "true":
        toggle.click()
    return page.locator(".on-call-schedule", has=toggle)


def copied(page: Page) -> str:
    shows(page, ".toast", "copied")
    return str(page.evaluate("navigator.clipboard.readText()"))


def record_writes(page: Page) -> list[Request]:
    """A list that collects the requests that change something on the server."""
    writes: list[Request] = []

    def record(sent: Request) -> None:
        is_preview = sent.url.endswith(("/preview", "/routes/test")) or '"dryRun":true' in (
            sent.post_data or ""
        )
        if sent.method != "GET" and not is_preview:
            writes.append(sent)

    page.on("request", record)
    return writes
