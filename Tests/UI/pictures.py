"""Takes the pictures of the manual or, given a folder, every screen in both themes at three widths."""

import io
import random
import sys
from pathlib import Path

from PIL import Image
from playwright.sync_api import Page

from deployment import ROOT, SHOP_DEFAULTS, Deployment, chromium, night_zone
from samples import alert, in_minutes, shop_alerts, shop_silences, silence
from screens import visit_screens

MANUAL = {("alerts", "light"), ("details", "dark"), ("silence-form", "light"), ("history", "dark")}


def fill(shop: Deployment) -> None:
    """The shop with a day of resolved alerts and two acknowledgements."""
    dice = random.Random(1)
    shop.post_silences(shop_silences())
    for earliest in (-1400, -1050, -700, -400):
        recent = [one for one in shop_alerts()[1:] if one["startsAt"] > in_minutes(-100)]
        for one in dice.sample(recent, 9):
            start = earliest + dice.randrange(180)
            shop.post_alerts([alert(one["labels"], start)])
            shop.post_alerts([alert(one["labels"], start, start + dice.randrange(15, 110))])
    shop.post_alerts(shop_alerts())
    for matchers, author in (("instance=pg-orders-3", "oncall-db"), ("alertname=NodeDown", "oncall-infra")):
        shop.api(
            "silences",
            silence(matchers, end=43, author=author, comment="Acknowledged")
            | {"annotations": {"amserver_ack": "true"}},
        )


def save(page: Page, path: Path) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    picture = Image.open(io.BytesIO(page.screenshot(animations="disabled")))
    picture.quantize(method=Image.Quantize.MAXCOVERAGE, kmeans=1).save(path, optimize=True)


def main(folder: Path | None) -> None:
    with chromium() as browser, Deployment(SHOP_DEFAULTS) as shop:
        fill(shop)
        page = browser.new_page(timezone_id=night_zone(), locale="en-GB")
        for width in (1440, 768, 390) if folder else (1440,):
            page.set_viewport_size({"width": width, "height": 860})
            for name in visit_screens(page, shop):
                for theme in ("light", "dark"):
                    page.emulate_media(color_scheme=theme)
                    if folder:
                        save(page, folder / f"{name}-{width}-{theme}.png")
                    elif (name, theme) in MANUAL:
                        save(page, ROOT / f"docs/images/{name}.png")


if __name__ == "__main__":
    main(Path(sys.argv[1]) if len(sys.argv) > 1 else None)
