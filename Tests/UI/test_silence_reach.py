"""A silence mutes what the person meant, and the form shows what it would have muted."""

import json
from contextlib import ExitStack
from urllib.parse import parse_qs, urlsplit

import pytest
from playwright.sync_api import Page, Request, Route, expect

from deployment import Deployment
from samples import alert, silence
from steps import add_filter, click, press, rows, shows, type_date, type_text, visit

SIGNED = "comment=Known&createdBy=platform"
FORM = f"silences/new?filter=namespace=shop&{SIGNED}"


@pytest.fixture
def cluster(cleanup: ExitStack) -> Deployment:
    return cleanup.enter_context(Deployment(file="by-namespace.yml"))


def named(name: str, severity: str = "critical", **labels: str) -> dict[str, str]:
    return {"alertname": name, "severity": severity} | labels


def fire(server: Deployment, *label_sets: dict[str, str]) -> None:
    server.post_alerts([alert(labels) for labels in label_sets])


def fire_and_resolve(server: Deployment, *label_sets: dict[str, str]) -> None:
    fire(server, *label_sets)
    server.post_alerts([alert(labels, end=0) for labels in label_sets])
    server.await_record(f"kind=alert&status=resolved&filter=alertname={label_sets[-1]['alertname']}")


def save(page: Page) -> None:
    type_text(page.get_by_label("Comment"), "Known")
    type_text(page.get_by_label("Created by"), "platform")
    click(page, "Silence for 2 h")
    shows(page, ".toast", "Silenced until")


def unsilenced(server: Deployment) -> list[dict[str, str]]:
    return [one["labels"] for one in server.api("alerts") if not one["status"]["silencedBy"]]


def history_requests(page: Page) -> list[list[str]]:
    """The filters of the page's requests for the history from now on."""
    filters: list[list[str]] = []

    def record(sent: Request) -> None:
        if "/history?" in sent.url:
            filters.append(parse_qs(urlsplit(sent.url).query).get("filter", []))

    page.on("request", record)
    return filters


def test_a_group_is_silenced_by_its_names(page: Page, cluster: Deployment) -> None:
    fire(cluster, named("KubeSchedulerDown"), named("KubeControllerManagerDown"))
    visit(page, cluster.url)
    click(page.locator(".group"), "Silence")
    expect(page.get_by_role("button", name="Its group")).to_have_attribute("aria-pressed", "true")
    shows(page, ".reach", "named KubeControllerManagerDown and KubeSchedulerDown", "without a namespace")
    names = page.get_by_role("button", name="alertname")
    names.click()
    shows(page, ".reach", "every alert with severity critical and without a namespace")
    names.click()
    save(page)
    fire(cluster, named("etcdNoLeader"))
    assert unsilenced(cluster) == [named("etcdNoLeader")]


def test_unlike_alerts_keep_their_labels_or_are_explained(page: Page, cluster: Deployment) -> None:
    fire(cluster, named("NotReady", node="n1"), named("CrashLooping", pod="cart-1"), {"disk": "sda"})
    visit(page, cluster.url)
    expect(rows(page)).to_have_count(3)
    press(page, *"jxjxjxs")
    shows(page, ".reach", "no label in common")
    visit(page, cluster.url, "alerts?filter=@severity=critical")
    click(page, "Silence these")
    shows(page, ".reach", "node n1 or none", "pod cart-1 or none")
    save(page)
    fire(cluster, named("NotReady", node="n7"))
    assert sorted(unsilenced(cluster), key=len) == [{"disk": "sda"}, named("NotReady", node="n7")]


def test_the_preview_names_what_it_would_have_muted(page: Page, cluster: Deployment) -> None:
    warnings = [named("HighLoad", "warning", namespace="shop", pod=f"cart-{n}") for n in range(1200)]
    fire_and_resolve(cluster, named("PostgresDown", namespace="shop"), named("Elsewhere", namespace="data"))
    fire_and_resolve(cluster, *warnings)
    fire(cluster, named("CrashLooping", "warning", namespace="shop"))
    requests = history_requests(page)
    visit(page, cluster.url, FORM)
    expect(page.locator(".recent-names li")).to_have_text(["PostgresDown", "HighLoad"])
    note = page.locator(".submit").get_by_text("In the last 7 days, this would also have muted PostgresDown.")
    expect(note).to_be_in_viewport(ratio=1)
    page.set_viewport_size({"width": 360, "height": 640})
    expect(note).to_be_in_viewport(ratio=1)
    page.set_viewport_size({"width": 1280, "height": 900})

    fire(cluster, named("HighLoad", "warning", namespace="shop"))
    expect(page.locator(".recent-names li")).to_have_text(["PostgresDown"])
    with page.context.expect_page() as opened:
        click(page, "PostgresDown")
    shows(opened.value, "h1", "1 new alert")
    opened.value.close()
    assert len(requests) == 2


def test_the_history_is_asked_when_typing_pauses(page: Page, cluster: Deployment) -> None:
    fire_and_resolve(cluster, named("PostgresDown", namespace="orders"))
    page.clock.install()
    requests = history_requests(page)
    visit(page, cluster.url, "silences/new")
    page.clock.pause_at(page.evaluate("Date.now()") / 1000 + 10)
    type_text(page.get_by_label("Label 1"), "alertname=HighLoad")
    page.clock.run_for(1000)
    type_text(page.get_by_label("Label 1"), "namespace=orders")
    page.clock.resume()
    shows(page, ".recent-names", "PostgresDown")
    assert requests == [['namespace="orders"']]


@pytest.mark.failing_requests
@pytest.mark.parametrize("history", ["fails", "hangs"])
def test_a_silence_is_saved_without_the_history(page: Page, cluster: Deployment, history: str) -> None:
    fire_and_resolve(cluster, named("PostgresDown", namespace="shop"))
    held: list[Route] = []
    page.route("**/history?*status=firing*", lambda route: held.append(route))
    with page.expect_request("**/history?*"):
        visit(page, cluster.url, FORM)
    shows(page, ".result", "No alerts match now")
    if history == "fails":
        with page.expect_response("**/history?*"):
            held[0].fulfill(status=503, body=json.dumps("the history is unreadable"))
    expect(page.locator(".result")).not_to_contain_text("days")
    click(page, "Silence for 2 h")
    shows(page, ".toast", "Silenced until")
    for route in held[history == "fails" :]:
        route.abort()


def test_the_preview_begins_with_the_most_severe_of_all(page: Page, cluster: Deployment) -> None:
    fire(cluster, *[named("HighLoad", "warning", namespace="shop", pod=str(n)) for n in range(60)])
    fire(cluster, *[named("PostgresDown", namespace="shop", pod=str(n)) for n in range(4)])
    cluster.api("silences", silence("alertname=PostgresDown pod=0"))
    visit(page, cluster.url, FORM)
    expect(page.locator(".result .entry .name")).to_have_text(["PostgresDown"] * 4 + ["HighLoad"] * 6)
    page.set_viewport_size({"width": 1366, "height": 500})
    expect(page.get_by_role("button", name="Silence for 2 h")).to_be_in_viewport(ratio=1)


@pytest.mark.parametrize("zone", ["UTC"])
def test_a_later_start_is_named(page: Page, cluster: Deployment) -> None:
    visit(page, cluster.url, FORM)
    type_date(page.locator("#start"), "2020-03-07T02:00")
    page.get_by_label("Comment").focus()
    shows(page, ".form", "Starts when you save")
    assert not page.locator("#start").input_value().startswith("2020")
    type_date(page.locator("#start"), "2037-03-07T02:00")
    click(page, "Silence for 2 h from 2037-03-07 02:00")
    shows(page, ".toast", "Will be silenced from 2037-03-07 02:00 to 04:00")


def test_matchers_are_typed_as_in_alertmanager(page: Page, cluster: Deployment) -> None:
    visit(page, cluster.url, FORM)
    click(page, "Edit matchers", "Add matcher")
    page.keyboard.type('pod="cart-1"\njob!=a')
    press(page, "Tab")
    expect(page.get_by_label("Value of job")).to_have_value("a")
    click(page, "Add matcher")
    page.keyboard.type("node\nn1\n")
    for control in ("Use node", "Operator of node"):
        page.get_by_label(control).press("Enter")
    click(page, "Add matcher")
    page.keyboard.type('env="prod\n')
    expect(page.get_by_label("Label 5")).to_have_accessible_description(
        "Cannot be read: a quote is not closed at position 5"
    )
    click(page, "Silence for 2 h")
    shows(page, "#problems", "cannot be read")
    assert cluster.silences() == []

    page.get_by_label("Label 5").press("End")
    page.keyboard.type('"')
    click(page, "Silence for 2 h")
    shows(page, ".toast", "Silenced until")
    [saved] = cluster.silences()
    assert [(one["name"], one["isEqual"], one["value"]) for one in saved["matchers"]] == [
        ("namespace", True, "shop"),
        ("pod", True, "cart-1"),
        ("job", False, "a"),
        ("node", True, "n1"),
        ("env", True, "prod"),
    ]


def test_a_running_occurrence_says_that_its_series_stays(page: Page, cluster: Deployment) -> None:
    daily = silence("namespace=data", comment="Backup") | {"annotations": {"amserver_repeat": "daily UTC"}}
    running, single = (
        cluster.api("silences", one)["silenceID"] for one in (daily, silence("namespace=logs"))
    )
    visit(page, cluster.url, f"silences/{running}/edit")
    shows(page, ".form", "This changes only this occurrence.")
    shows(page, ".result", "No alerts match now")
    expect(page.locator(".result")).not_to_contain_text("exists already")
    expect(page.get_by_role("group", name="Repeat on")).to_have_count(0)
    visit(page, cluster.url, f"silences/{running}")
    click(page, "Expire")
    shows(page, "dialog[open]", "namespace=data", "Backup", "This ends only this occurrence.")
    page.locator("dialog[open] a").click()
    shows(page, "h1", "Starts")
    click(page, "Expire")
    shows(page, "dialog[open]", "no longer repeat")
    expect(page.locator(".occurrence")).to_have_count(0)
    click(page, "Cancel")
    visit(page, cluster.url, f"silences/{single}/edit")
    expect(page.get_by_role("group", name="Repeat on")).to_be_visible()
    expect(page.locator(".occurrence")).to_have_count(0)


def test_a_host_finds_its_silence(page: Page, cluster: Deployment) -> None:
    fire(cluster, named("NodeDown", instance="db1.example.org:9100"))
    cluster.api("silences", silence("instance=db2.example.org:9100"))
    visit(page, cluster.url, f"alert/{cluster.fingerprint(alertname='NodeDown')}")
    click(page.locator("#details"), "Silence host")
    save(page)
    for text in ("db1.example.org", "instance=db1.example.org:9100"):
        visit(page, cluster.url, "silences")
        expect(page.locator(".silence")).to_have_count(2)
        add_filter(page, text)
        expect(page.locator(".silence")).to_have_count(1)
        shows(page, ".silence", "db1")
