"""A silence mutes what the person meant, and the form shows what it would have muted."""

import json
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta
from urllib.parse import parse_qs, urlsplit
from zoneinfo import ZoneInfo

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


def disk(instance: str, severity: str = "warning", cluster: str = "staging") -> dict[str, str]:
    return named("DiskFull", severity, namespace="shop", instance=instance, cluster=cluster)


@pytest.mark.parametrize("origin", ["filter", "typed filter", "grouping", "details"])
def test_a_group_keeps_to_its_severities_and_its_list(page: Page, cluster: Deployment, origin: str) -> None:
    fire(cluster, disk("a"), disk("b", "info"), disk("prod", cluster="prod"))
    links = {
        "filter": "alerts?filter=cluster=staging",
        "typed filter": "alerts",
        "grouping": "alerts?customGrouping=true&group=cluster",
        "details": f"alert/{cluster.fingerprint(instance='a')}?filter=cluster=staging",
    }
    visit(page, cluster.url, links[origin])
    if origin == "typed filter":
        type_text(page.locator("#filter"), "cluster=staging")
        press(page, "Escape")
    if origin == "details":
        click(page.locator("#details"), "Silence")
        click(page, "Its group")
    else:
        click(page.locator(".group", has_text="2 alerts"), "Silence")
    expect(page.get_by_role("button", name="Its group")).to_have_attribute("aria-pressed", "true")
    shows(page, ".reach", "staging", "severity info or warning")
    severities = page.get_by_role("button", name="severity")
    severities.click()
    expect(page.locator(".reach")).not_to_contain_text("severity")
    severities.click()
    save(page)
    fire(cluster, disk("replacement"), disk("page", "critical"))
    assert sorted(labels["instance"] for labels in unsilenced(cluster)) == ["page", "prod"]


def test_the_preview_looks_back_a_week_for_the_critical_stage(page: Page, cluster: Deployment) -> None:
    fire_and_resolve(cluster, disk("a", "critical"))
    fire(cluster, disk("a"))
    before = datetime.now(UTC)
    with page.expect_request("**/history?*status=firing*") as sent:
        visit(page, cluster.url, FORM)
    shows(page, ".submit", "In the last 7 days, this would also have muted DiskFull (critical).")
    start = datetime.fromisoformat(parse_qs(urlsplit(sent.value.url).query)["start"][0])
    assert round((before - start) / timedelta(hours=1)) == 7 * 24


@pytest.mark.parametrize(
    "order", ["hour duration days", "days duration hour", "days hour end", "hour duration date days"]
)
def test_a_nightly_window_is_saved_as_typed(page: Page, cluster: Deployment, zone: str, order: str) -> None:
    """It is after 03:00 in the browser's zone."""
    tomorrow = datetime.now(ZoneInfo(zone)) + timedelta(days=1)
    keys = {
        "hour": ("#start", [*["Tab"] * 3, *"0100A"]),
        "end": ("#end", [*["Tab"] * 3, *"0200A"]),
        "date": ("#start", [*f"{tomorrow:%m%d%Y}"]),
    }
    visit(page, cluster.url, FORM)
    for step in order.split():
        if step in keys:
            page.locator(keys[step][0]).focus()
            press(page, *keys[step][1])
        else:
            click(
                page, *(["1 h"] if step == "duration" else ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"])
            )
    shows(page, ".series", "every day from 01:00 to 02:00 (1 h", f"Begins {tomorrow:%a %-d %b} 01:00")
    click(page, f"Silence for 1 h from {tomorrow:%a} 01:00")
    shows(page, ".toast", f"Will be silenced from {tomorrow:%a} 01:00 to 02:00")
    [saved] = cluster.silences()
    assert [datetime.fromisoformat(saved[key]) for key in ("startsAt", "endsAt")] == [
        tomorrow.replace(hour=hour, minute=0, second=0, microsecond=0) for hour in (1, 2)
    ]


def test_a_nightly_window_does_not_take_the_date_that_its_end_offered(
    page: Page, cluster: Deployment
) -> None:
    """It is after 03:00 in the browser's zone, so the end is tomorrow, as it is for 2 h in the evening."""
    visit(page, cluster.url, f"{FORM}&duration=22h")
    for field, keys in (("#start", "0100A"), ("#end", "0200A")):
        page.locator(field).focus()
        press(page, *["Tab"] * 3, *keys)
    click(page, "Mon")
    shows(page, ".series", "from 01:00 to 02:00 (1 h")


@pytest.mark.parametrize(("name", "value"), [("alertname", "JobFailed"), ("JobFailed", "")])
def test_a_bare_word_needs_a_choice(page: Page, cluster: Deployment, name: str, value: str) -> None:
    visit(page, cluster.url, FORM)
    click(page, "Edit matchers", "Add matcher")
    page.keyboard.type("JobFailed")
    click(page, "Silence for 2 h")
    shows(page, "#problems", "JobFailed has no value")
    click(page, f'{name}="{value}"', "Silence for 2 h")
    shows(page, ".toast", "Silenced until")
    [saved] = cluster.silences()
    assert [(one["name"], one["value"]) for one in saved["matchers"]] == [
        ("namespace", "shop"),
        (name, value),
    ]


def test_a_pattern_that_only_the_server_runs_is_previewed_and_saved(page: Page, cluster: Deployment) -> None:
    fire_and_resolve(cluster, named("Earlier", env="eu-Prod"))
    fire(cluster, named("Muted", env="eu-PROD"), named("Other", env="EU-prod"))
    query = 'filter=env=~"eu-(?i)prod"'
    visit(page, cluster.url, f"alerts?{query}")
    shows(page, ".empty", "The browser cannot run this filter")
    visit(page, cluster.url, f"silences/new?{query}")
    shows(page, ".result", "1 alert will be silenced", "would also have muted Earlier")
    expect(page.locator(".result .entry")).to_have_count(1)
    shows(page, ".result .entry", "eu-PROD")
    save(page)
    shows(page, ".result", "Mutes 1 alert")
    assert unsilenced(cluster) == [named("Other", env="EU-prod")]
    visit(page, cluster.url, f"silences/new?{query}&{SIGNED}&start=2037-03-07T02:00Z")
    page.locator(".submit .main").click()
    shows(page, ".result", "cannot list the alerts")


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
    assert len(requests) == 3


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
    assert [filters[0] for filters in requests] == ['namespace="orders"'] * 2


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
