"""Takes the pictures of the manual or, given a folder, every screen in both themes at three widths."""

import io
import random
import sys
from pathlib import Path

from PIL import Image
from playwright.sync_api import Browser

from conftest import KEEP_TOASTS, TAKE_TIME
from deployment import ROOT, SHOP_DEFAULTS, Deployment, chromium, night_zone
from kube_prometheus import KubeDeployment
from link_page import link_of
from overlays import visit_overlays
from samples import alert, in_minutes, shop_alerts, shop_silences, silence, storm_alerts
from screens import visit_screens
from steps import click, open_schedule, type_text, visit

ON_A_PHONE = {("receiver", "light"), ("silence-form", "dark")}
MANUAL = {
    ("alerts", "light"),
    ("details", "dark"),
    ("silence-form", "light"),
    ("history", "dark"),
    ("report", "light"),
}


def fill(shop: Deployment) -> None:
    """The shop with a day of resolved alerts and two acknowledgements."""
    dice = random.Random(1)
    shop.with_resolved().post_silences(shop_silences())
    for earliest in (-1400, -1050, -700, -400):
        recent = [one for one in shop_alerts()[3:] if one["startsAt"] > in_minutes(-100)]
        for one in dice.sample(recent, 9):
            start = earliest + dice.randrange(180)
            for end in (120, start + dice.randrange(15, 110)):
                shop.post_alerts([alert(one["labels"], start, end, **one["annotations"])])
    shop.post_alerts(shop_alerts())
    shop.beat("prometheus-eu")
    for member, start, end in (("phone-1", 1740, 4620), ("phone-2", 11820, 14700)):
        shop.api(
            "silences",
            silence("amserver_on_call=backup", start, end, member, "Swap")
            | {"annotations": {"amserver_override": member}},
        )
    for matchers, author in (("instance=pg-orders-3", "oncall-db"), ("effect=NoSchedule", "oncall-infra")):
        shop.await_record(f"kind=notification&receiver=pager&filter={matchers}")
        shop.api(
            "silences",
            silence(matchers, end=43, author=author, comment="Acknowledged")
            | {"annotations": {"amserver_ack": "true"}},
        )


def save(path: Path, *shots: bytes) -> None:
    """Several shots stand side by side."""
    parts, gap = [Image.open(io.BytesIO(shot)) for shot in shots], 24
    picture = Image.new("RGB", (len(parts) * (parts[0].width + gap) - gap, parts[0].height), "white")
    for index, part in enumerate(parts):
        picture.paste(part, (index * (part.width + gap), 0))
    path.parent.mkdir(parents=True, exist_ok=True)
    picture.quantize(method=Image.Quantize.MAXCOVERAGE, kmeans=1).save(path, optimize=True)


def link_pages(browser: Browser) -> list[bytes]:
    """Before and after acknowledging."""
    page = browser.new_page(viewport={"width": 390, "height": 700})
    with link_of([one for one in shop_alerts() if one["labels"].get("team") == "db"]) as link:
        page.goto(link)
        before = page.screenshot()
        page.emulate_media(color_scheme="dark")
        page.get_by_role("button", name="Acknowledge").click()
        page.get_by_role("status").wait_for()
        return [before, page.screenshot()]


def storm(browser: Browser) -> bytes:
    with Deployment() as server, browser.new_page(timezone_id=night_zone(), locale="en-GB") as page:
        server.post_alerts(storm_alerts())
        server.await_record("kind=notification&filter=alertname=KubePodNotReady")
        page.set_viewport_size({"width": 1440, "height": 700})
        page.goto(server.url)
        for last_part in (".day", ".notified [aria-label=notified]"):
            page.locator(last_part).first.wait_for()
        return page.screenshot(animations="disabled")


def on_call(browser: Browser) -> bytes:
    """Three schedules, after the user has swapped a week."""
    with Deployment(file="two-teams.yml") as server, browser.new_page(timezone_id="UTC") as page:
        page.set_viewport_size({"width": 1440, "height": 860})
        visit(page, server.url, "on-call")
        click(page, "Show my shifts")
        type_text(page.get_by_label("Your name"), "dba@example.org")
        click(page, "Save")
        click(open_schedule(page, "db"), "Swap")
        page.get_by_label("Your shifts").select_option(index=1)
        page.get_by_label("A colleague’s shifts").select_option(index=2)
        type_text(page.get_by_label("Comment"), "Conference")
        click(page, "Swap")
        page.locator(".toast").wait_for()
        page.reload()
        open_schedule(page, "db").locator(".override").first.wait_for()
        page.mouse.move(0, 0)
        return page.screenshot(animations="disabled")


def overlays(browser: Browser, folder: Path) -> None:
    """Each message and dialog on a small phone, with both themes side by side."""
    with KubeDeployment() as kube, browser.new_page(has_touch=True, reduced_motion="reduce") as page:
        page.set_viewport_size({"width": 360, "height": 640})
        page.add_init_script(KEEP_TOASTS + TAKE_TIME)
        for name in visit_overlays(page, kube.with_alerts()):
            shots = []
            for theme in ("light", "dark"):
                page.emulate_media(color_scheme=theme)
                shots.append(page.screenshot())
            save(folder / f"overlay-{name}.png", *shots)


def main(folder: Path | None) -> None:
    with chromium() as browser, Deployment(SHOP_DEFAULTS) as shop:
        save((folder or ROOT / "docs/images") / "ack-link.png", *link_pages(browser))
        save((folder or ROOT / "docs/images") / "storm.png", storm(browser))
        save((folder or ROOT / "docs/images") / "on-call.png", on_call(browser))
        if folder:
            overlays(browser, folder)
        fill(shop)
        phone = []
        for width in (1440, 768, 390) if folder else (1440, 390):
            page = browser.new_page(timezone_id=night_zone(), locale="en-GB", has_touch=width < 1440)
            page.set_viewport_size({"width": width, "height": 860})
            for name in visit_screens(page, shop):
                for theme in ("light", "dark"):
                    page.emulate_media(color_scheme=theme)
                    if folder:
                        save(folder / f"{name}-{width}-{theme}.png", page.screenshot(animations="disabled"))
                    elif width == 1440 and (name, theme) in MANUAL:
                        save(ROOT / f"docs/images/{name}.png", page.screenshot(animations="disabled"))
                    elif width == 390 and (name, theme) in ON_A_PHONE:
                        phone.append(page.screenshot(animations="disabled"))
            page.close()
        if phone:
            save(ROOT / "docs/images/phone.png", *phone)


if __name__ == "__main__":
    main(Path(sys.argv[1]) if len(sys.argv) > 1 else None)
