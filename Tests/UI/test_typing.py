"""Text and dates that are typed key by key, while the data changes."""

import random
import re
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from datetime import datetime, timedelta
from itertools import count

import pytest
from playwright.sync_api import Locator, Page, expect

from deployment import Deployment
from samples import acknowledgement, alert, silence
from steps import click, open_schedule, press, record_writes, rows, shows, type_date, type_text, visit

FORM = "silences/new?filter=a=1&comment=c&createdBy=platform"
COMMENT = "Comment for the acknowledgement"


@pytest.fixture
def zone() -> str:
    """In 2037 its clocks go forward on 29 March at 01:00, and back on 25 October at 02:00."""
    return "Europe/London"


def clear_date(field: Locator, parts: int = 6) -> None:
    field.focus()
    press(field.page, *["ArrowLeft"] * 5, *["Backspace", "ArrowRight"] * parts)


@pytest.mark.parametrize(
    ("start", "end", "saved"),
    [
        ("2037-01-02T02:05", "2037-01-09T06:00", ["2037-01-02T02:05", "2037-01-09T06:00"]),
        ("2037-03-29T11:00", "2037-03-29T22:30", ["2037-03-29T10:00", "2037-03-29T21:30"]),
        ("2037-10-25T00:30", "2037-10-25T10:01", ["2037-10-24T23:30", "2037-10-25T10:01"]),
    ],
)
def test_a_window_is_saved_as_typed(
    page: Page, empty: Deployment, start: str, end: str, saved: list[str]
) -> None:
    visit(page, empty.url, FORM)
    # The second time, each digit passes through a complete date of the same day.
    for _ in range(2):
        type_date(page.locator("#start"), start)
        type_date(page.locator("#end"), end)
    page.locator(".submit .main").click()
    shows(page, "h1", "Starts 2037")
    assert [empty.silences()[0][key][:16] for key in ("startsAt", "endsAt")] == saved


def test_a_skipped_time_shows_what_will_be_saved_once_it_is_left(page: Page, empty: Deployment) -> None:
    def type_and_leave(field: Locator) -> None:
        type_date(field, "2037-03-29T01:30")
        expect(field).to_have_value("2037-03-29T01:30")
        field.blur()
        expect(field).to_have_value("2037-03-29T02:30")

    visit(page, empty.url, "on-call")
    click(open_schedule(page, "backup"), "Take over")
    type_and_leave(page.get_by_label("Until"))
    press(page, "Escape")
    visit(page, empty.url, FORM)
    type_and_leave(page.locator("#start"))
    page.locator(".submit .main").click()
    click(page, "Extend", "Until…")
    type_and_leave(page.get_by_label("Until (", exact=False))
    assert empty.silences()[0]["startsAt"] == "2037-03-29T01:30:00.000Z"


@pytest.mark.parametrize("name", ["start", "end"])
def test_an_incomplete_date_cannot_be_saved(page: Page, empty: Deployment, name: str) -> None:
    writes = record_writes(page)
    visit(page, empty.url, FORM)
    field = page.locator(f"#{name}")
    type_date(field, "2037-01-02T02:05")
    clear_date(field, parts=1)
    page.locator(".submit .main").click()
    shows(page, "#problems", "The silence was not saved")
    assert writes == []
    field.focus()
    press(page, *["ArrowLeft"] * 5, *"03")
    expect(field).to_have_value("2037-03-02T02:05")


def test_a_cleared_start_means_now_until_a_digit_is_typed(page: Page, empty: Deployment) -> None:
    visit(page, empty.url, FORM)
    start = page.locator("#start")
    type_date(start, "2037-01-02T02:05")
    clear_date(start)
    shows(page, ".form", "Starts when you save")
    press(page, *["ArrowLeft"] * 5, "3", "Enter")
    shows(page, "#problems", "Enter a start")
    clear_date(start)
    start.blur()
    expect(start).not_to_have_value("")
    page.locator(".submit .main").click()
    shows(page, ".toast", "Silenced until")
    assert empty.silences()[0]["status"]["state"] == "active"


def test_passing_through_an_empty_end_keeps_the_duration(page: Page, empty: Deployment) -> None:
    visit(page, empty.url, FORM)
    type_text(page.locator("#duration"), "4 hrs?")
    press(page, "Tab", "Tab")
    page.locator("#end").blur()
    expect(page.locator("#duration")).to_have_value("4 hrs?")


def test_the_history_keeps_a_date_that_passes_through_a_wrong_one(page: Page, empty: Deployment) -> None:
    visit(page, empty.url, "history")
    start, end = page.get_by_label("From"), page.get_by_label("To", exact=True)
    type_date(start, "2020-01-06T09:00")
    for _ in range(2):
        type_date(end, "2020-01-24T09:00")
    clear_date(start, parts=1)
    start.blur()
    expect(start).to_have_value("2020-01-06T09:00")
    expect(end).to_have_value("2020-01-24T09:00")


@pytest.mark.parametrize(
    ("fate", "begun"),
    [("acknowledged by colleague", "I will "), ("silenced by colleague", ""), ("resolved", "I ")],
)
def test_a_comment_outlasts_its_alert(page: Page, empty: Deployment, fate: str, begun: str) -> None:
    writes = record_writes(page)
    empty.post_alerts([alert({"alertname": name}) for name in ("Open", "Other")])
    visit(page, empty.url, f"alert/{empty.fingerprint(alertname='Open')}")
    field = page.get_by_label(COMMENT)
    type_text(field, begun)
    if fate == "resolved":
        empty.post_alerts([alert({"alertname": "Open"}, end=0)])
    else:
        make = acknowledgement if fate.startswith("ack") else silence
        empty.post_silences([make("alertname=Open", author="colleague")])
    expect(page.locator("#details").get_by_role("button", name="Acknowledge", exact=True)).to_have_count(0)
    press(page, *"look at it, jake", "Enter")
    shows(page, ".toast", "Nothing was sent", fate)
    expect(field).to_have_value(f"{begun}look at it, jake")
    expect(field).to_be_focused()
    assert writes == []


def test_keys_for_a_field_that_has_gone_are_no_shortcuts(page: Page, empty: Deployment) -> None:
    visit(page, empty.url, "on-call?find=b")
    # With few schedules, the search is only shown while it has a text.
    type_text(page.locator("#filter"), "")
    expect(page.locator("#filter")).to_have_count(0)
    press(page, *"gs")
    shows(page, ".toast", "Press Esc")
    expect(page).to_have_title("On call · AMServer")
    press(page, "Escape", *"gs")
    expect(page).to_have_title("Silences · AMServer")


def test_shortcuts_work_as_soon_as_the_user_has_left_a_field(page: Page, empty: Deployment) -> None:
    empty.post_alerts([alert({"alertname": name}) for name in "AB"])
    visit(page, empty.url, f"alert/{empty.fingerprint(alertname='A')}")
    type_text(page.get_by_label(COMMENT), "mine")
    press(page, "Enter", *"platform")
    click(page, "Acknowledge")
    shows(page, ".toast", "1 alert acknowledged")
    press(page, "u")
    shows(page, ".toast", "Undone")
    type_text(page.get_by_label(COMMENT), "mine again")
    press(page, "Enter")
    shows(page, ".suppression", "mine again")
    press(page, "x")
    expect(rows(page).get_by_role("button", pressed=True)).to_have_count(1)


@pytest.mark.parametrize("is_composing", [True, False], ids=["composing", "only the key code"])
def test_the_keys_of_an_input_method_stay_in_the_field(
    page: Page, empty: Deployment, is_composing: bool
) -> None:
    """Safari's Enter follows the end of the composition."""
    writes = record_writes(page)
    session = page.context.new_cdp_session(page)
    empty.post_alerts([alert({"alertname": "Open"})])
    details = f"alert/{empty.fingerprint(alertname='Open')}"
    for link, selector in ((details, "#ack-comment"), ("alerts", "#filter"), ("silences/new", "#name-0")):
        visit(page, empty.url, link)
        field = page.locator(selector)
        type_text(field, "x")
        for key, code in (("Escape", 27), ("Enter", 13)):
            if is_composing:
                session.send(
                    "Input.imeSetComposition", {"text": "ka", "selectionStart": 2, "selectionEnd": 2}
                )
            session.send(
                "Input.dispatchKeyEvent",
                {"type": "rawKeyDown", "key": key, "windowsVirtualKeyCode": code if is_composing else 229},
            )
            page.keyboard.insert_text("確")
        press(page, *"kan")
        expect(field).to_have_value("x確確kan")
    assert writes == []


def test_enter_in_a_matcher_does_not_save_on_android(page: Page, empty: Deployment) -> None:
    session = page.context.new_cdp_session(page)
    visit(page, empty.url, FORM)
    click(page, "Edit matchers")
    page.evaluate(
        "window.submits = []; addEventListener('submit', () => submits.push(document.activeElement.id), true)"
    )
    for label in ("Use a", "Label 1", "Value of a", "Created by"):
        page.get_by_label(label, exact=True).focus()
        session.send(
            "Input.dispatchKeyEvent",
            {"type": "keyDown", "key": "Enter", "windowsVirtualKeyCode": 229, "text": "\r"},
        )
    shows(page, ".toast", "Silenced until")
    assert page.evaluate("submits") == ["creator"]


class Churn:
    """Changes alerts, silences and acknowledgements at random, also those of the alert on the screen."""

    def __init__(self, page: Page, server: Deployment, dice: random.Random) -> None:
        self.page, self.server, self.dice = page, server, dice
        self.numbers = count()
        self.subject = ""

    def new_subject(self) -> str:
        """Returns the link of a new alert."""
        self.subject = f"Subject{next(self.numbers)}"
        self.fire(self.subject)
        return f"alert/{self.server.fingerprint(alertname=self.subject)}"

    def fire(self, name: str, end: int = 120) -> None:
        self.server.post_alerts([alert({"alertname": name, "team": "db", "severity": "critical"}, end=end)])

    def firing(self) -> int:
        muting = {one["id"] for one in self.server.silences() if not one.get("annotations")}
        return sum(muting.isdisjoint(one["status"]["silencedBy"]) for one in self.server.api("alerts"))

    def change(self) -> None:
        """Returns once the page has drawn it, which the count in the title shows."""
        before = self.firing()
        for name in (self.subject, f"Other{self.dice.randrange(3)}"):
            match self.dice.choice(["acknowledge", "silence", "resolve", "fire"]):
                case "acknowledge":
                    self.fire(name)
                    self.server.post_silences([acknowledgement(f"alertname={name}")])
                case "silence":
                    self.server.post_silences([silence(f"alertname={name}", end=self.dice.randrange(30, 90))])
                case event:
                    self.fire(name, end=0 if event == "resolve" else 120)
        while (after := self.firing()) in (0, before):
            self.fire(f"Newcomer{next(self.numbers)}")
        # The stream would take up to a second to announce it.
        self.page.evaluate("dispatchEvent(new PageTransitionEvent('pageshow', {persisted: true}))")
        expect(self.page).to_have_title(re.compile(rf"^\({after}\) "))

    def once_within(self, keys: int) -> Callable[[], None]:
        """For `between_keys`: changes the data after one of the first keys."""
        pressed, chosen = count(), self.dice.randrange(keys - 1)
        return lambda: self.change() if next(pressed) == chosen else None


def screens_with_fields(page: Page, server: Deployment, churn: Churn) -> Iterator[tuple[str, Locator]]:
    """Opens each screen and dialog that has a field. Yields its name, and the element around its fields."""
    kept = server.api("silences", silence("alertname=Kept"))["silenceID"]
    form = "silences/new?filter=team=db"
    for link, *buttons in [
        ["details"],
        ["details", "Acknowledge"],
        ["details", "Escalate now"],
        ["details", "Page another team"],
        ["alerts"],
        ["alerts", "Menu", "Save this view…"],
        ["alerts", "Notification groups", "By other labels…"],
        ["silences"],
        ["silences", "Import"],
        ["silences", "Select all", "Comment"],
        [f"silences/{kept}", "Extend", "Until…"],
        [form, "Edit matchers", "Add annotation"],
        [form, "Edit matchers", "Choose values of team"],
        ["history"],
        ["routes"],
        ["status"],
        ["on-call?find=web"],
        ["on-call", "Take over"],
        ["on-call", "Away"],
        ["on-call", "Show my shifts"],
        ["on-call", "Swap"],
        ["settings", "Import"],
        ["settings"],
    ]:
        if buttons == ["Swap"]:
            # Only a participant can swap, and the dialogs above ask for a name only while there is none.
            page.evaluate("""localStorage['amserver.settings'] = '{"creator": "web-2"}'""")
        page.goto("about:blank")
        details = churn.new_subject()
        visit(page, server.url, details if link == "details" else link)
        scope = page.locator("#details" if link == "details" else "body")
        if link == "on-call" and buttons != ["Show my shifts"]:
            scope = open_schedule(page, "web")
        click(scope, *buttons)
        is_dialog = buttons and buttons[-1] != "Add annotation"
        yield " ".join([link, *buttons]), page.locator("dialog[open]") if is_dialog else scope


def test_every_field_takes_its_text_while_the_data_changes(page: Page, cleanup: ExitStack) -> None:
    server = cleanup.enter_context(Deployment(file="two-teams.yml"))
    dice = random.Random(1)
    churn = Churn(page, server, dice)
    writes = record_writes(page)
    date = datetime.fromisoformat("2037-03-29T03:00")
    typed = "input:not([type=checkbox], [type=color]):visible, textarea:visible"
    for screen, scope in screens_with_fields(page, server, churn):
        fields = scope.locator(typed)
        expect(fields.first).to_be_visible()
        for field in fields.all():
            if field.get_attribute("type") == "datetime-local":
                date += timedelta(minutes=dice.randrange(600))
                text = date.isoformat(timespec="minutes")
                type_date(field, text, churn.once_within(14))
            else:
                # Each of these letters is a shortcut.
                text = "".join(dice.sample("aAejkxXsunopc", 8))
                type_text(field, text, churn.once_within(len(text)))
            expect(field, screen).to_be_focused()
            expect(field, screen).to_have_value(text)
            field.blur()
            expect(field, screen).to_have_value(text)
        assert writes == [], screen

    visit(page, server.url, churn.new_subject())
    type_text(page.get_by_label(COMMENT), "look at it")
    press(page, "Enter")
    shows(page, ".toast", "1 alert acknowledged")
    assert [(one.post_data_json or {})["comment"] for one in writes] == ["look at it"]
