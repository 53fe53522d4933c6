"""WCAG 2.2 AA and best practices by the rules of axe, and what a screen reader is told."""

from pathlib import Path
from typing import Literal

import pytest
from axe_playwright_python.sync_playwright import Axe
from playwright.sync_api import Page, expect

from deployment import Deployment
from screens import visit_screens
from steps import click, press, rows, visit

RULES = {
    "runOnly": ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"],
    "resultTypes": ["violations"],
}
# iOS zooms into a field whose text is smaller than 16 px.
ZOOMING_FIELDS = """(fields) => fields
    .filter((one) => parseFloat(getComputedStyle(one).fontSize) < 16).map((one) => one.outerHTML)"""


def violations(page: Page) -> list[str]:
    if not page.evaluate("'axe' in window"):
        page.evaluate(Axe().axe_script)
    found = page.evaluate("async (rules) => (await axe.run(rules)).violations", RULES)
    texts = [
        f"{rule['id']}: {rule['nodes'][0]['html']} {rule['nodes'][0]['failureSummary']}" for rule in found
    ]
    if page.evaluate("document.documentElement.scrollWidth > innerWidth"):
        texts.append("scrolls sideways")
    return texts


@pytest.mark.parametrize(("width", "theme"), [(1440, "light"), (1440, "dark"), (768, "dark"), (320, "light")])
def test_no_screen_breaks_a_rule(
    page: Page, shop: Deployment, width: int, theme: Literal["light", "dark"]
) -> None:
    page.set_viewport_size({"width": width, "height": 800})
    page.emulate_media(color_scheme=theme, reduced_motion="reduce")
    found = [f"{name}: {text}" for name in visit_screens(page, shop) for text in violations(page)]
    assert not found, "\n".join(found)


def test_overlays_and_errors_in_high_contrast(page: Page, shop: Deployment) -> None:
    page.emulate_media(contrast="more", reduced_motion="reduce")
    visit(page, shop.url, "alerts?filter=team=db")
    for keys in ("jx", "?", "/se"):
        press(page, *keys)
        assert violations(page) == []
        press(page, "Escape")
    visit(page, shop.url, "silences/new")
    for name in ("Silence for 2 h", "Menu"):
        click(page, name)
        assert violations(page) == []


@pytest.mark.parametrize("has_touch", [True])
def test_every_target_on_a_phone_fits_a_finger(page: Page, shop: Deployment) -> None:
    page.set_viewport_size({"width": 320, "height": 800})
    page.emulate_media(reduced_motion="reduce")
    page.add_init_script(path=Path(__file__).with_name("small-targets.js"))
    for name in visit_screens(page, shop):
        assert page.evaluate("smallTargets()") == [], name
        assert page.evaluate("document.documentElement.scrollWidth <= innerWidth"), name
        assert page.locator("input, select, textarea").evaluate_all(ZOOMING_FIELDS) == [], name
    visit(page, shop.url, "alerts?filter=team=db")
    for keys, overlay in (("jx", ".selection"), ("?", ".keys"), ("/se", ".suggestions")):
        press(page, *keys)
        expect(page.locator(overlay)).to_be_visible()
        assert page.evaluate("smallTargets()") == [], overlay
        press(page, "Escape")
    visit(page, shop.url, "silences/new")
    for name in ("Silence for 2 h", "Menu"):
        click(page, name)
        assert page.evaluate("smallTargets()") == [], name


def test_the_details_slide_in_unless_motion_is_reduced(page: Page, shop: Deployment) -> None:
    visit(page, shop.url)
    press(page, "j", "o")
    expect(page.locator("#details")).to_have_css("animation-name", "slide-in")
    page.emulate_media(reduced_motion="reduce")
    expect(page.locator("#details")).to_have_css("animation-name", "none")


def test_a_row_is_read_with_severity_state_and_place(page: Page, shop: Deployment) -> None:
    visit(page, shop.url, "alerts?filter=alertname=BackupMissing&silenced=true")
    expect(rows(page).last).to_match_aria_snapshot("""
        - listitem:
          - button "warning, silenced"
          - link "Last backup of crm is 28 h old"
          - text: /silenced by oncall-db/
    """)
    expect(rows(page).last).to_have_attribute("aria-posinset", "2")
    expect(page.locator("#alert-list [tabindex='0']")).to_have_count(1)
