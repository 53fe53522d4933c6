"""The list of alerts, its filter, and the details of one."""

import json
import re
import shutil

import pytest
from playwright.sync_api import Page, expect

from deployment import Deployment
from samples import alert, many_alerts
from steps import add_filter, click, copied, press, rows, shows, type_text, visit


def test_no_alert_then_one_then_none(page: Page, empty: Deployment) -> None:
    visit(page, empty.url)
    shows(page, "h1", "No alerts yet")
    click(page, "Copy")
    assert f"targets: ['{empty.url.removeprefix('http://')}']" in copied(page)
    empty.post_alerts([alert({"alertname": "Lonely"})])
    expect(page).to_have_title("(1) Alerts · AMServer")
    shows(page, "h1", "1 without severity")
    expect(page.locator("#tab-icon[href*='%3E1%3C']")).to_be_attached()
    rows(page).get_by_role("link").click()
    empty.post_alerts([alert({"alertname": "Lonely"}, end=0)])
    shows(page, "#details", "Lonely", "Resolved at", "Started firing", "Resolved")
    shows(page, "h1", "All quiet")


def test_a_server_that_had_an_alert_is_quiet_also_after_a_restart(page: Page, empty: Deployment) -> None:
    for end in (120, 0):
        empty.post_alerts([alert({"alertname": "Lonely"}, end=end)])
    empty.await_record("kind=alert")
    visit(page, empty.url)
    shows(page, "h1", "All quiet")
    page.goto("about:blank")
    empty.server.kill()
    empty.server.start()
    visit(page, empty.url)
    shows(page, "h1", "All quiet")


@pytest.mark.failing_requests
@pytest.mark.parametrize(("link", "end"), [("board", 120), ("alerts", 120), ("board", 0)])
def test_an_open_page_is_not_all_quiet_when_the_server_comes_back_empty(
    page: Page, empty: Deployment, link: str, end: int
) -> None:
    for minutes in (120, end):
        empty.post_alerts([alert({"alertname": "Lonely"}, end=minutes)])
    visit(page, empty.url, link)
    shows(page, "main", "Lonely" if end else "All quiet")
    empty.server.kill()
    shutil.rmtree(f"{empty.server.folder}/data")
    empty.server.start()
    shows(page, "main", "No alerts yet")


def test_links_of_alertmanager(page: Page, shop: Deployment) -> None:
    for link, count in {
        "receiver=chat-db&active=true": 5,
        "receiver=chat-(db|payments)": 7,
        "filter={alertname=&quot;KubeNodeUnreachable&quot;}": 1,
        'filter={team="db",+cluster="prod-eu-1"}&silenced=true': 8,
        "active=false&muted=true": 4,
        "receiver=[": 0,
    }.items():
        visit(page, shop.url, f"alerts?{link}")
        expect(rows(page)).to_have_count(count)
    shows(page, ".chip.invalid", "not a regular expression")
    page.goto(f"{shop.direct_url}/ui/silences")
    expect(page).to_have_url(f"{shop.direct_url}/#/silences")


@pytest.mark.failing_requests
def test_links_that_lead_nowhere_say_so(page: Page, shop: Deployment) -> None:
    for link, text in {
        "other": "Page not found",
        "silences/xyz": "Not a silence ID",
        "silences/00000000-0000-4000-8000-000000000000": "does not exist",
        "alert/0123456789abcdef": "Resolved or unknown",
    }.items():
        visit(page, shop.url, link)
        shows(page, "main", text)


def test_a_chip_is_suggested_negated_switched_off_and_edited(page: Page, shop: Deployment) -> None:
    visit(page, shop.url)
    press(page, *"/tea", "ArrowDown", "Enter", *"db", "ArrowDown", "Enter")
    shows(page, ".filter", "9 of 48")
    click(page, 'team="db"', "Negate")
    shows(page, ".filter", "39 of 48")
    click(page, 'team!="db"', "Switch off")
    page.reload()
    shows(page, ".filter", "48 of 48")
    page.go_back()
    shows(page, ".filter", "39 of 48")
    press(page, "/", "Backspace")
    expect(page.locator("#filter")).to_have_value('team!="db"')


def test_labels_filter_and_an_empty_list_says_why(page: Page, shop: Deployment) -> None:
    visit(page, shop.url)
    add_filter(page, "backup")
    shows(page, ".empty", "backup hides 46")
    click(page, "Show 2 silenced")
    expect(rows(page)).to_have_count(2)
    click(page, "Remove backup")
    add_filter(page, "certificate")
    page.locator(".list").get_by_role("button", name="api.example.com").click(modifiers=["Shift"])
    shows(page, ".filter", 'host!="api.example.com"', "1 of 48")


def test_lines_say_which_one_and_no_name_is_cut(page: Page, shop: Deployment) -> None:
    cut = "(all) => all.filter((one) => one.scrollWidth > one.clientWidth).map((one) => one.textContent)"
    page.set_viewport_size({"width": 1440, "height": 2400})
    for link, names in {
        "alerts?view=groups": ".group h2 b",
        "alerts?view=table": ".row > b",
        "history": ".lane-name > :first-child",
    }.items():
        visit(page, shop.url, link)
        shows(page, "main", "KubeDeploymentReplicasMismatch")
        assert page.locator(names).evaluate_all(cut) == [], link
    visit(page, shop.url, "alerts?view=table")
    expect(rows(page)).to_have_count(31)
    lines = page.locator(".row .about").all_inner_texts()
    assert len(set(lines)) == len(lines)
    # The text gives way only to the labels that say which one it is.
    leading = page.locator(".row .labels:not(.further)").all_inner_texts()
    assert [line for line in leading if re.search("kube-state-metrics|monitoring/k8s", line)] == []


def test_a_stock_kube_prometheus_is_all_quiet(page: Page, empty: Deployment) -> None:
    empty.post_alerts(
        [alert({"alertname": name, "severity": "none"}) for name in ("Watchdog", "InfoInhibitor")]
    )
    for link, place in {"alerts": "h1", "board": ".calm"}.items():
        visit(page, empty.url, link)
        shows(page, place, "All quiet")


def test_back_returns_to_the_place_in_the_list(page: Page, shop: Deployment) -> None:
    visit(page, shop.url)
    shows(page, ".banner", "failing")
    page.evaluate("scrollTo(0, 900)")
    press(page, "g", "t")
    shows(page, "main", "Configuration")
    page.go_back()
    expect(rows(page).first).to_be_attached()
    assert page.evaluate("scrollY") == 900


def test_order_grouping_and_layout(page: Page, shop: Deployment) -> None:
    visit(page, shop.url)
    expect(page.locator(".notified").first).to_contain_text("ago")
    click(page, "Most severe first", "Newest first", "Notification groups", "By cluster")
    expect(page.locator(".group h2 b")).to_have_text(["cluster=prod-us-1", "cluster=prod-eu-1"])
    expect(rows(page).first).to_contain_text("QueueNotDrained")
    click(page, "Table")
    visit(page, shop.url)
    expect(page.locator(".table .row").first).to_contain_text("pager, chat-shop")


def test_the_keyboard_reaches_everything(page: Page, shop: Deployment) -> None:
    visit(page, shop.url)
    press(page, *"jjj")
    shows(page, ".position", "3 of 31")
    press(page, "Enter")
    expect(page.locator("#details")).to_be_focused()
    press(page, "j")
    shows(page, "#details", "cardgate")
    press(page, "Escape", "c")
    shows(page, ":focus", "cardgate")
    assert copied(page) == f"{shop.url}/#/alert/{shop.fingerprint(provider='cardgate')}"
    press(page, "H")
    expect(rows(page)).to_have_count(0)
    press(page, "l", "?", "Escape")
    shows(page, ":focus", "cardgate")
    press(page, "x", "j", "X", "s")
    click(page, "Edit matchers")
    expect(page.get_by_label("Value of alertname")).to_have_value(
        "PaymentProviderDown|PostgresReplicationLag"
    )
    for key, title in {
        "s": "Silences",
        "h": "History",
        "o": "On call",
        "r": "Routes",
        "t": "Status",
        "a": "Alerts",
    }.items():
        press(page, "g", key)
        expect(page).to_have_title(f"(30) {title} · AMServer")


def test_the_comment_of_a_prefilled_silence_is_typed_at_once(page: Page, shop: Deployment) -> None:
    visit(page, shop.url, "silences/new")
    comment = page.get_by_label("Comment")
    expect(comment).not_to_be_focused()
    visit(page, shop.url)
    press(page, "j", "s")
    expect(comment).to_be_focused()
    press(page, *"patching")
    expect(comment).to_have_value("patching")
    expect(comment).to_be_in_viewport()


def test_details_say_who_was_notified_or_why_not(page: Page, shop: Deployment) -> None:
    for labels, texts in [
        (
            {"provider": "cardgate"},
            ["pager was last notified", "chat-payments cannot be notified", "Escalates to backup"],
        ),
        ({"database": "crm"}, ["Silenced by oncall-db", "Silence ends"]),
        ({"broker": "3"}, ["Inhibited by KubeNodeUnreachable", "with the same cluster and node"]),
        ({"job_name": "sales-report"}, ["because of the time interval migration"]),
    ]:
        visit(page, shop.url, f"alert/{shop.fingerprint(**labels)}")
        shows(page, "#details", *texts)
    click(page, "Copy", "JSON")
    assert json.loads(copied(page))["labels"]["team"] == "data"


def test_an_acknowledgement_holds_exactly_the_selection(page: Page, empty: Deployment) -> None:
    empty.post_alerts(
        [alert({"alertname": "A", "x": x, "y": y}, start=-int(x + y)) for x in "12" for y in "12"]
    )
    visit(page, empty.url)
    press(page, *"jxjjjxa", *"eu-1", "Enter")
    shows(page, ".toast", "2 alerts acknowledged")
    expect(rows(page).filter(has_text="acknowledged by eu-1")).to_have_count(2)
    assert sorted(one["labels"]["x"] + one["labels"]["y"] for one in empty.api("alerts?active=false")) == [
        "11",
        "22",
    ]
    press(page, "u")
    shows(page, ".toast", "Undone")
    assert empty.silences() == []
    press(page, "a")
    shows(page, ".toast", "1 alert acknowledged")
    [first] = empty.silences()
    with page.expect_response("**/v2/silences"):
        press(page, "a")
    [renewed] = empty.silences()
    assert renewed["id"] == first["id"] and renewed["endsAt"] > first["endsAt"]
    press(page, "A")
    shows(page, ".toast", "4 alerts acknowledged")
    visit(page, empty.url, "silences/new?filter=alertname=A")
    expect(page.locator(".result h2 + p")).to_have_text("4 without severity.")


def test_text_of_alerts_stays_text(page: Page, empty: Deployment) -> None:
    markup = "<script>console.log(1)</script><img src=x>"
    labels = {"alertname": markup, "a b.c": "\"'\\\n😀", "constructor": "\u202eשלום", "long": "x" * 10_000}
    script = "javascript:console.log(1)"
    empty.post_alerts([alert(labels, summary=markup, runbook_url=script) | {"generatorURL": script}])
    visit(page, empty.url)
    press(page, "j", "o")
    shows(page, "#details", markup, script, "was last notified")
    expect(page.locator("main :is(script, img, [href^=javascript])")).to_have_count(0)
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    press(page, "s")
    shows(page, ".result h2", "1 alert will be silenced")


def test_thousands_of_alerts_need_few_elements(page: Page, empty: Deployment) -> None:
    for count in (5_000, 20_000):
        page.goto("about:blank")
        empty.post_alerts(many_alerts(count))
        with page.expect_worker():
            visit(page, empty.url, "alerts?view=groups")
        press(page, "L")
        page.mouse.wheel(0, 10**7)
        expect(page.locator(".group[aria-posinset='80'] .row").last).to_be_in_viewport()
        assert page.locator("*").count() < 4000
        add_filter(page, f"host-{count - 1}")
        shows(page, ".filter", f"1 of {count:,}")
        expect(rows(page)).to_be_in_viewport()


def test_a_large_update_is_parsed_in_a_worker(page: Page, empty: Deployment) -> None:
    visit(page, empty.url)
    press(page, "p")
    with page.expect_worker():
        empty.post_alerts(many_alerts(5_000))
        press(page, "r")
    shows(page, ".states", "5,000")


def test_an_acknowledgement_takes_a_comment_before_or_after(page: Page, empty: Deployment) -> None:
    empty.post_alerts([alert({"alertname": "A"})])
    visit(page, empty.url, f"alert/{empty.fingerprint(alertname='A')}")
    type_text(page.get_by_label("Comment for the acknowledgement"), "rolling back")
    press(page, "Enter", *"eu-1", "Enter")
    shows(page, ".suppression", "rolling back")
    shows(page, ".toast", "Undo (notifies again)")
    click(page, "Undo")
    click(page.locator(".panel"), "Acknowledge")
    click(page, "Add a comment")
    press(page, *"new disk", "Enter")
    shows(page, ".suppression", "new disk")


def test_a_row_shows_as_many_whole_labels_as_fit(page: Page, empty: Deployment) -> None:
    labels = {f"label{number}": f"value{number}" for number in range(10, 22)}
    empty.post_alerts([alert({"alertname": "A", "instance": "db1"} | labels, summary="Down")])
    page.add_init_script("""localStorage['amserver.settings'] = '{"density": "dense"}'""")
    visit(page, empty.url)
    # One step finds and measures the labels, because an update could replace the row between two steps.
    seen = """() => [...document.querySelectorAll('.list .row .pair')].filter((label) => {
        const [own, box] = [label, label.closest('.about')].map((one) => one.getBoundingClientRect());
        return own.top < box.bottom - 1 && label.scrollWidth <= label.clientWidth;
    }).map((label) => label.textContent)"""
    counts = []
    for width in (390, 1200, 1900):
        page.set_viewport_size({"width": width, "height": 900})
        expect(rows(page).locator("span.pair" if width == 390 else "button.pair").first).to_be_visible()
        shown = page.evaluate(seen)
        shown.remove("instance db1")  # The host is shown at every width, although it sorts last.
        assert shown == [f"{name} {value}" for name, value in labels.items()][: len(shown)]
        counts.append(len(shown))
    assert counts[0] > 2
    assert 2 < counts[1] < counts[2]
