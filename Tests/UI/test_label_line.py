"""The labels of a group: in its title, and on its label line."""

import json
import re
from collections.abc import Iterator
from contextlib import ExitStack

import pytest
from playwright.sync_api import Page, expect

from deployment import ROOT, Deployment
from samples import acknowledgement, alert
from steps import rows, shows, visit

SENDERS = json.loads((ROOT / "Tests/Vectors/pages/senders.json").read_text())
WHOLE_VALUES = """(labels) => labels
    .filter((one) => one.scrollWidth <= one.clientWidth && one.getBoundingClientRect().right <= innerWidth)
    .map((one) => one.querySelector('bdi').textContent)"""


@pytest.fixture(scope="module")
def senders() -> Iterator[Deployment]:
    with Deployment(file="on-call.yml") as server:
        server.post_alerts([alert(one["labels"], summary=one["summary"]) for one in SENDERS])
        yield server


@pytest.mark.parametrize(("width", "has_touch"), [(1440, False), (390, True)])
def test_a_lone_alert_says_where_it_is(page: Page, senders: Deployment, width: int) -> None:
    page.set_viewport_size({"width": width, "height": 844})
    visit(page, senders.url)
    expect(rows(page).nth(2)).to_be_in_viewport(ratio=1)
    for sender in SENDERS:
        visit(page, senders.url, f"alerts?filter=alertname={sender['labels']['alertname']}")
        expect(rows(page)).to_contain_text([sender["summary"]])
        labels = page.locator(".label-line .pair")
        seen = labels.evaluate_all(WHOLE_VALUES)
        assert len(seen) == labels.count(), "a label is cut"
        # A phone has about as much room as a call.
        wanted = {sender["labels"][name] for name in sender["written" if width > 390 else "spoken"]}
        assert wanted <= set(seen), sender["name"]


def test_a_bare_value_filters_and_the_count_opens_the_details(page: Page, senders: Deployment) -> None:
    visit(page, senders.url)
    page.get_by_role("button", name="storefront", exact=True).click()
    shows(page, ".filter", 'k8s_namespace_name="storefront"')
    page.locator(".label-line").get_by_role("link", name="+").click()
    shows(page, "#details", "telemetry_sdk_name")


def test_dense_rows_keep_their_labels(page: Page, senders: Deployment) -> None:
    page.add_init_script("""localStorage['amserver.settings'] = '{"density": "dense"}'""")
    visit(page, senders.url, "alerts?filter=alertname=PodRestarting")
    expect(rows(page).locator(".labels:not(.further) bdi")).to_have_text(["prod-eu-1", "worker-5"])
    expect(page.locator(".label-line")).to_have_count(0)


def test_a_long_group_shows_its_shared_labels_once(page: Page, empty: Deployment) -> None:
    empty.post_alerts([alert({"alertname": "A", "zone": "west", "pod": f"web-{n}"}) for n in range(40)])
    visit(page, empty.url)
    expect(page.get_by_role("button", name="zone west")).to_be_in_viewport(ratio=1)
    expect(rows(page).first).to_contain_text("pod web-")


def test_a_title_keeps_a_label_that_all_alerts_have(page: Page, empty: Deployment) -> None:
    empty.post_alerts([alert({"alertname": name, "cluster": "eu-1"}) for name in "ABC"])
    for link, title in {
        "alerts": ".group h2",
        "alerts?receiver=mail-platform": ".sent-group",
        "board": ".tile",
    }.items():
        visit(page, empty.url, link)
        expect(page.locator(title)).to_contain_text(["cluster eu-1"] * 3)


def test_the_cluster_stays_in_front_as_an_outage_grows(page: Page, cleanup: ExitStack) -> None:
    server = cleanup.enter_context(Deployment(file="on-call.yml"))
    pods = [alert(SENDERS[0]["labels"] | {"pod": f"web-{n}"}) for n in range(50)]
    server.post_alerts([*pods, alert({"alertname": "Other", "cluster": "prod-eu-1"})])
    visit(page, server.url)
    expect(page.locator(".label-line")).to_contain_text(["cluster prod-eu-1"] * 2)
    shows(page, ".storm", "namespace billing")


def test_values_have_the_colour_of_the_text(page: Page, senders: Deployment) -> None:
    visit(page, senders.url)
    ink = page.evaluate("getComputedStyle(document.body).color")
    expect(page.locator(".label-line bdi").first).to_have_css("color", ink)
    expect(page.locator(".label-line i").first).not_to_have_css("color", ink)


@pytest.mark.parametrize("count", [1, 3])
def test_the_link_of_a_notification_shows_all_labels(page: Page, empty: Deployment, count: int) -> None:
    page.set_viewport_size({"width": 390, "height": 844})
    page.add_init_script("""localStorage['amserver.settings'] = '{"hiddenLabels": ["chart"]}'""")
    shared = {"cluster": "eu-1"} | {f"shared_{letter}": f"same-{letter}" for letter in "abcdefghij"}
    own = [{f"own_{letter}": f"value-{n}-{letter}" for letter in "abcdefghij"} for n in range(count)]
    others = {"alertname": "A", "chart": "unseen", "__id__": "unseen", "arn": "x" * 900 + ":orders"}
    empty.post_alerts([alert(shared | labels | others, summary="It is down.") for labels in own])
    visit(page, empty.url, "alerts?receiver=mail-platform")
    shows(page, ".sent-labels", "x…x", ":orders", *(" ".join(pair) for one in own for pair in one.items()))
    text = page.locator(".sent-group").inner_text()
    # The line of a lone alert repeats its first labels.
    repeated = page.locator(".entry .pair").all_inner_texts() if count == 1 else []
    pairs = [" ".join(pair) for pair in shared.items()]
    assert {text.count(pair) - repeated.count(pair) for pair in pairs} == {1}
    assert "unseen" not in text
    expect(page.get_by_role("button", name="Silence")).to_be_in_viewport(ratio=1)
    assert page.evaluate("document.documentElement.scrollWidth") == 390


@pytest.mark.parametrize(("width", "has_touch"), [(1366, False), (360, True)])
def test_a_shared_acknowledgement_is_shown_once(page: Page, empty: Deployment, width: int) -> None:
    page.set_viewport_size({"width": width, "height": 844})
    empty.post_alerts([alert({"alertname": name, "pod": pod}) for name in "AB" for pod in "12"])
    author = "payments-engineer-europe@example.org"
    for matchers in ("alertname=A", "alertname=B pod=1"):
        empty.api("silences", acknowledgement(matchers, author) | {"comment": "Rolling <b>back</b>"})
    visit(page, empty.url)
    line = page.locator(".ack-line span")
    expect(line).to_have_text(re.compile(f"Acknowledged by .?{author}.*, .+ left: .?Rolling <b>back</b>"))
    assert line.evaluate("(one) => one.scrollHeight <= one.clientHeight"), "the line is cut"
    # Only in the group that is acknowledged in part.
    expect(rows(page).filter(has_text="acknowledged by")).to_have_count(1)
    empty.post_alerts([alert({"alertname": "A", "pod": "3"})])
    expect(rows(page).filter(has_text="acknowledged by")).to_have_count(3)
    expect(line).to_have_count(0)
