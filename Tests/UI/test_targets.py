"""An action hits what the user saw, and hits it once."""

import pytest
from playwright.sync_api import Locator, Page, Route, expect

from deployment import Deployment
from samples import acknowledgement, alert, silence
from steps import add_filter, click, press, record_writes, rows, shows, visit

REJECTED = "Nothing was sent"
Spot = tuple[float, float]


@pytest.fixture(autouse=True)
def stopped_clock(page: Page) -> None:
    """The page's time passes only through `pass_time`."""
    page.add_init_script("""
        window.stoppedAt = 0;
        addEventListener('DOMContentLoaded', () => { performance.now = () => window.stoppedAt; });
        localStorage['amserver.settings'] = '{"creator": "platform"}';
    """)


def pass_time(page: Page, milliseconds: int) -> None:
    page.evaluate(f"window.stoppedAt += {milliseconds}")


def fire(server: Deployment, name: str, age: float = 1, end: int = 120, **labels: str) -> None:
    """The youngest alert comes first in a list."""
    server.post_alerts([alert({"alertname": name, "severity": "critical"} | labels, start=-age, end=end)])


def first_button(page: Page, name: str) -> Locator:
    return page.locator("main").get_by_role("button", name=name, exact=True).first


def middle(button: Locator) -> Spot:
    box = button.bounding_box()
    assert box
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


def acknowledged(server: Deployment) -> list[str]:
    return sorted(one["labels"]["alertname"] for one in server.api("alerts?active=false"))


@pytest.mark.parametrize(
    ("link", "group", "has_touch"),
    [("alerts", ".group", False), ("alerts?receiver=pager", ".sent-group", True)],
)
def test_a_click_misses_a_newcomer_and_the_next_hits_it(
    page: Page, empty: Deployment, link: str, group: str, has_touch: bool
) -> None:
    writes = record_writes(page)
    hit = page.touchscreen.tap if has_touch else page.mouse.click
    fire(empty, "Old", age=9)
    empty.await_record("kind=notification&receiver=pager")
    visit(page, empty.url, link)
    shows(page, group, "Old")
    fire(empty, "Newcomer", age=8)
    expect(page.locator(group).first).to_contain_text("Newcomer")
    pass_time(page, 699)
    hit(*middle(first_button(page, "Acknowledge")))
    shows(page, ".toast", REJECTED)
    assert writes == []

    fire(empty, "Storm", age=7)
    # The list stands still after a click, and the page of a receiver does not.
    expect(page.locator(group if has_touch else ".news").first).to_contain_text(
        "Storm" if has_touch else "1 new"
    )
    page.locator(group).first.get_by_role("button", name="Acknowledge").click()
    shows(page, ".toast", f"{'Storm' if has_touch else 'Newcomer'}: 1 alert acknowledged")
    assert len(writes) == 1


def test_a_click_misses_a_newcomer_that_the_end_of_a_message_lets_in(page: Page, empty: Deployment) -> None:
    """The list stands still after a click for as long as the message about that click is shown."""
    fire(empty, "Old", age=9)
    visit(page, empty.url)
    first_button(page, "Acknowledge").click()
    shows(page, ".toast", "Old: 1 alert acknowledged")
    fire(empty, "Newcomer")
    shows(page, ".news", "1 new")
    pass_time(page, 1000)
    page.locator(".toast").evaluate("""(toast) => {
        const real = Date.now;
        Date.now = () => real() + 10_000;
        toast.dispatchEvent(new AnimationEvent('animationend'));
    }""")
    expect(page.locator(".group").first).to_contain_text("Newcomer")
    page.mouse.click(*middle(first_button(page, "Acknowledge")))
    shows(page, ".toast", REJECTED)
    assert acknowledged(empty) == ["Old"]


def test_a_critical_group_comes_first_also_if_the_history_names_it_early(
    page: Page, empty: Deployment
) -> None:
    fire(empty, "Old")
    empty.await_record("kind=notification&receiver=pager")
    visit(page, empty.url, "alerts?receiver=pager")
    shows(page, ".sent-group", "Old")
    held: list[Route] = []
    page.route("**/v1/alerts?*", lambda route: held.append(route), times=1)
    with page.expect_request("**/v1/alerts?*"):
        fire(empty, "Early")
    fingerprint = empty.fingerprint(alertname="Early")
    empty.await_record(f"kind=notification&receiver=pager&fingerprint={fingerprint}")
    press(page, "r")
    expect(page.locator(".sent-group h2")).to_have_text(["Old", "Early"])
    held[0].continue_()
    expect(page.locator(".sent-group h2")).to_have_text(["Early", "Old"])


@pytest.mark.parametrize("case", ["time has passed", "stayed in place", "keyboard"])
def test_an_aimed_press_is_never_rejected(page: Page, empty: Deployment, case: str) -> None:
    fire(empty, "First", age=5)
    visit(page, empty.url)
    shows(page, ".group", "First")
    fire(empty, "Second", age=9 if case == "stayed in place" else 1)
    expect(page.locator(".group")).to_have_count(2)
    pass_time(page, 700 if case == "time has passed" else 0)
    if case == "keyboard":
        first_button(page, "Acknowledge").press("Enter")
    else:
        first_button(page, "Acknowledge").click()
    shows(page, ".toast", "1 alert acknowledged")
    assert acknowledged(empty) == ["First" if case == "stayed in place" else "Second"]


@pytest.mark.parametrize(("edge", "message"), [("right", "3 alerts acknowledged"), ("left", REJECTED)])
def test_a_button_that_shifts_takes_a_click_where_it_was_before(
    page: Page, empty: Deployment, edge: str, message: str
) -> None:
    fire(empty, "Disk", instance="a")
    visit(page, empty.url)
    before = first_button(page, "Acknowledge").bounding_box()
    pass_time(page, 1000)
    for instance in "bc":
        fire(empty, "Disk", instance=instance)
    after = first_button(page, "Acknowledge all 3").bounding_box()
    assert before
    assert after
    assert after["x"] + 10 < before["x"]
    x = before["x"] + before["width"] - 5 if edge == "right" else after["x"] + 5
    page.mouse.click(x, after["y"] + after["height"] / 2)
    shows(page, ".toast", message)


def test_a_new_button_that_does_not_write_works_at_once(page: Page, empty: Deployment) -> None:
    visit(page, empty.url)
    fire(empty, "Newcomer")
    click(page.locator(".group"), "Silence")
    shows(page, "h1", "New silence")


@pytest.mark.parametrize("name", ["Expire", "Extend"])
def test_a_click_misses_a_silence_that_has_moved_up(page: Page, empty: Deployment, name: str) -> None:
    first, _ = (empty.api("silences", silence(f"job={end}", end=end))["silenceID"] for end in (30, 60))
    visit(page, empty.url, "silences")
    expect(page.locator(".silence")).to_have_count(2)
    spot = middle(first_button(page, name))
    empty.server.request("DELETE", f"/api/v2/silence/{first}")
    expect(page.locator(".silence")).to_have_count(1)
    page.mouse.dblclick(*spot)
    shows(page, ".toast", REJECTED)
    expect(page.locator("dialog")).to_have_count(0)
    page.mouse.click(*spot)
    expect(page.locator("dialog[open]")).to_be_visible()


def test_a_click_misses_a_silence_that_has_appeared_in_the_details(page: Page, empty: Deployment) -> None:
    fire(empty, "Disk")
    visit(page, empty.url, f"alert/{empty.fingerprint(alertname='Disk')}")
    empty.post_silences([silence("alertname=Disk")])
    click(page.locator(".suppression"), "Expire")
    shows(page, ".toast", REJECTED)
    expect(page.locator("dialog")).to_have_count(0)


def test_a_rejected_click_keeps_the_comment(page: Page, empty: Deployment) -> None:
    fire(empty, "Disk", instance="db-1")
    visit(page, empty.url, f"alert/{empty.fingerprint(alertname='Disk')}")
    comment = page.get_by_label("Comment for the acknowledgement")
    comment.press_sequentially("mine")
    empty.post_silences([acknowledgement("instance=db-1")])
    shows(page, "#details .done", "Acknowledged")
    fire(empty, "Disk", instance="db-2")
    click(page.locator("#details"), "Acknowledge the other 1")
    shows(page, ".toast", REJECTED)
    expect(comment).to_have_value("mine")


def test_only_a_repeat_on_the_same_target_is_ignored(page: Page, empty: Deployment) -> None:
    writes = record_writes(page)
    for age, name in enumerate("ABC", 1):
        fire(empty, name, age)
    visit(page, empty.url)
    held: list[Route] = []
    page.route("**/v2/silences", lambda route: held.append(route), times=1)
    with page.expect_request("**/v2/silences"):
        press(page, "j", "a")
    pass_time(page, 5000)
    press(page, *"aja")
    shows(page, ".toast", "B: 1 alert acknowledged")
    held[0].continue_()
    shows(page, ".toast", "A: 1 alert acknowledged")
    pass_time(page, 499)
    press(page, *"aja")
    shows(page, ".toast", "C: 1 alert acknowledged")
    assert (len(writes), acknowledged(empty)) == (3, ["A", "B", "C"])
    press(page, "u")
    shows(page, ".toast", "Undone")
    press(page, "a")
    shows(page, ".toast", "C: 1 alert acknowledged")


def test_a_double_click_acts_once_whatever_the_first_click_uncovers(page: Page, empty: Deployment) -> None:
    writes = record_writes(page)
    for age, name in enumerate("AB", 1):
        fire(empty, name, age)
    visit(page, empty.url)
    first_button(page, "Acknowledge").dblclick()
    shows(page, ".toast", "1 alert acknowledged")
    pass_time(page, 5000)
    for button in (page.locator(".toast").get_by_text("Undo"), first_button(page, "Acknowledge")):
        page.mouse.move(*middle(button))
        page.mouse.down(click_count=2)
        page.mouse.up(click_count=2)
    click(page, "Undo")
    shows(page, ".toast", "Undone")
    assert ([one.method for one in writes], acknowledged(empty)) == (["POST", "DELETE"], [])


def test_a_selection_drops_what_the_filter_hides(page: Page, empty: Deployment) -> None:
    for age, (name, team) in enumerate([("Hidden", "a"), ("Kept", "b"), ("Unselected", "b")], 1):
        fire(empty, name, age, team=team)
    visit(page, empty.url)
    press(page, *"jxjx")
    shows(page, ".selection", "2 selected")
    add_filter(page, "team=b")
    shows(page, ".selection", "1 selected")
    click(page.locator(".selection"), "Acknowledge")
    shows(page, ".toast", "Kept")
    assert acknowledged(empty) == ["Kept"]


@pytest.mark.parametrize("keys", ["joa", "ja", "jA", "jxa"])
def test_the_cursor_follows_an_alert_that_fires_again(page: Page, empty: Deployment, keys: str) -> None:
    fire(empty, "Flapping")
    fire(empty, "Steady", age=5)
    visit(page, empty.url)
    expect(rows(page)).to_have_count(2)
    press(page, *keys[:-1])
    for end, firing in ((0, 1), (120, 2)):
        fire(empty, "Flapping", end=end)
        expect(page).to_have_title(f"({firing}) Alerts · AMServer")
    press(page, keys[-1])
    shows(page, ".toast", "1 alert acknowledged")
    assert acknowledged(empty) == ["Flapping"]


def test_dialogs_name_their_alert(page: Page, empty: Deployment) -> None:
    for instance in ("db-1", "db-2"):
        fire(empty, "DiskFull", instance=instance)
    empty.await_record("kind=notification&receiver=pager")
    visit(page, empty.url, f"alert/{empty.fingerprint(instance='db-2')}")
    for buttons in (["Escalate now"], ["Only this one", "Add a comment"]):
        click(page, *buttons)
        shows(page, "dialog h2", "DiskFull (instance=db-2")
        press(page, "Escape")
