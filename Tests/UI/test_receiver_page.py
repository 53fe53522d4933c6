"""What a second responder finds behind the link in a notification, during and after the incident."""

import pytest
from playwright.sync_api import Page, expect

from deployment import Deployment
from samples import Json, alert, silence
from steps import click, copied, shows, visit

LINK = "alerts?receiver=mail-platform"
# Whether the name is drawn to the left of the time that follows it in the sentence.
IS_IN_ORDER = """(element, name) => {
    const left = (text) => {
        const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
        while (walker.nextNode()) {
            const at = walker.currentNode.data.search(text);
            if (at < 0) continue;
            const range = new Range();
            range.setStart(walker.currentNode, at);
            range.setEnd(walker.currentNode, at + 1);
            return range.getBoundingClientRect().left;
        }
    };
    return left(name) < left(/[0-9]+[^0-9]+ left/);
}"""


def acknowledgement(matchers: str, author: str, comment: str, end: float = 60) -> Json:
    return silence(matchers, 0, end, author, comment) | {"annotations": {"amserver_ack": "true"}}


def test_the_lines_say_what_is_broken(page: Page, empty: Deployment) -> None:
    page.set_viewport_size({"width": 390, "height": 844})
    ids = [f"/subscriptions/{'0' * 120}/{group}/{'vm' * 70}" for group in ("shop-prod", "shop-test")]
    empty.post_alerts(
        [
            alert({"alertname": "InstanceDown", "instance": "db1:9100", "cluster": "eu-1"}),
            alert({"alertname": "Bare"}),
            *(alert({"alertname": "MachineDown", "resource": one, "zone": "west"}) for one in ids),
        ]
    )
    visit(page, empty.url, LINK)
    lone, bare, group = (
        page.locator(".sent-group", has_text=name) for name in ("InstanceDown", "Bare", "MachineDown")
    )
    expect(lone.locator(".entry a")).to_have_text("instance db1:9100")
    expect(lone.locator(".sent-labels")).to_have_text("instance db1:9100")
    expect(bare.locator(".entry a")).to_have_text("Bare")
    for one in ids:
        expect(group.locator(".entries")).to_contain_text(one)
    expect(group.locator(".entries")).not_to_contain_text("west")
    assert page.evaluate("document.documentElement.scrollWidth") == 390


def test_a_comment_stays_in_view_and_a_resolved_alert_is_copied(page: Page, empty: Deployment) -> None:
    labels, comment = {"alertname": "DiskFull"}, "Resizing, <b>do not</b> restart"
    empty.post_alerts([alert(labels, summary="The disk is full")])
    fingerprint = empty.fingerprint(**labels)
    empty.await_record("kind=notification")
    first = empty.api("silences", acknowledgement("alertname=DiskFull", "eu-1", comment))["silenceID"]
    empty.api("silences", acknowledgement("alertname=~Disk.*", "eu-2", "Acknowledged.", end=120))
    visit(page, empty.url, LINK)
    shows(page, ".standing", "Acknowledged by eu-2", f"eu-1 wrote: {comment}")
    expect(page.locator(".ack-note")).to_have_count(1)

    assert empty.server.json("DELETE", f"/api/v2/silence/{first}", None, 60)[0] == 200
    visit(page, empty.url, f"alert/{fingerprint}")
    shows(page, ".timeline", f"by eu-1: {comment}")

    empty.post_alerts([alert(labels, end=0)])
    shows(page, "#details", "What happened", "Resolved at", comment)
    click(page.locator("#details"), "Copy", "Text")
    lines = copied(page).splitlines()
    assert lines[0] == "DiskFull: The disk is full"
    assert [line.partition(":")[0] for line in lines[1:4]] == ["since", "until", "alertname"]
    assert lines[-1].endswith(f"#/alert/{fingerprint}")
    visit(page, empty.url, LINK)
    shows(page, ".standing", "Resolved at", f"eu-1 wrote: {comment}")


def test_a_right_to_left_name_does_not_reorder_its_sentence(page: Page, empty: Deployment) -> None:
    name = "תורן"
    empty.post_alerts([alert({"alertname": "DiskFull"})])
    empty.api("silences", acknowledgement("alertname=DiskFull", name, "Acknowledged"))
    for link, place in {
        LINK: ".standing li",
        "alerts": ".ack-line",
        f"alert/{empty.fingerprint(alertname='DiskFull')}": ".suppression p",
    }.items():
        visit(page, empty.url, link)
        assert page.locator(place, has_text=name).evaluate(IS_IN_ORDER, name), link


def silenced_labels(page: Page) -> list[str]:
    """The matchers that the silence form begins with."""
    shows(page, "h1", "New silence")
    return sorted(page.locator(".chip.toggle[aria-pressed=true]").all_inner_texts())


@pytest.mark.parametrize("other", [None, "firing", "resolved"])
def test_a_resolved_alert_is_silenced_with_its_own_labels(
    page: Page, empty: Deployment, other: str | None
) -> None:
    hosts = ["db-1", "db-2"] if other else ["db-1"]
    labels = [{"alertname": "DiskFull", "instance": host, "mount": "/var"} for host in hosts]
    empty.post_alerts([alert(one) for one in labels])
    fingerprints = [empty.fingerprint(instance=host) for host in hosts]
    for fingerprint in fingerprints:
        empty.await_record(f"kind=notification&fingerprint={fingerprint}")
    empty.post_alerts([alert(one, end=0) for one in (labels if other == "resolved" else labels[:1])])
    own = ["alertname=DiskFull", "instance=db-1", "mount=/var"]

    visit(page, empty.url, LINK)
    expect(page.locator(".entry time")).to_have_count(1 if other == "firing" else 0)
    expect(page.get_by_role("button", name="Silence", exact=True)).to_have_count(len(hosts))
    expect(page.get_by_title("Silence only this alert")).to_have_count(
        {None: 0, "firing": 1, "resolved": 2}[other]
    )
    click(page.locator(".entry", has_text="db-1") if other else page.locator(".handle"), "Silence")
    assert silenced_labels(page) == own

    visit(page, empty.url, f"alert/{fingerprints[0]}")
    shows(page, "#details .outcome", "Resolved")
    click(page.locator("#details"), "Silence")
    assert silenced_labels(page) == own

    page.go_back()
    shows(page, "#details .outcome", "Resolved")
    page.keyboard.press("s")
    assert silenced_labels(page) == own


def test_a_resolved_manual_page_offers_no_silence(page: Page, empty: Deployment) -> None:
    labels = {"alertname": "ManualPage", "amserver_on_call": "mail-platform", "__amserver_page__": "1f"}
    empty.post_alerts([alert(labels, summary="Please call")])
    fingerprint = empty.fingerprint(**labels)
    empty.await_record("kind=notification")
    empty.post_alerts([alert(labels, end=0, summary="Please call")])
    for link, place in {LINK: ".sent-group", f"alert/{fingerprint}": "#details"}.items():
        visit(page, empty.url, link)
        shows(page, place, "Resolved at")
        expect(page.locator(place).get_by_role("button", name="Silence")).to_have_count(0)
        page.keyboard.press("s")
        assert page.evaluate("location.hash") == f"#/{link}"
