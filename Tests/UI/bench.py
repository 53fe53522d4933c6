"""Measures the interface and prints a Markdown table. Fails if a figure exceeds its budget.

The optional argument multiplies the budgets, for slow machines.
"""

import sys
from collections.abc import Iterator
from pathlib import Path
from statistics import median, quantiles

from playwright.sync_api import Browser, Page

from deployment import Deployment, chromium
from proxy import compressed_size
from samples import many_alerts, many_silences
from server_cost import alerts_refresh, on_call_tab
from unconfirmed import await_unconfirmed, expiring, of_prometheus

# What is measured, its unit, and its budgets with 5,000 alerts, firing or unconfirmed, and with 20,000.
ALERT_CASES = {
    "size": ("files of the first screen, compressed", "kB", 150, 150),
    "paint": ("first paint", "ms", 300, 300),
    "open": ("first rows, from opening the page with an empty cache", "ms", None, None),
    "rows": ("first rows, from the arrival of the alerts", "ms", 300, 1200),
    "key": ("a key in the filter box, 95th percentile", "ms", 50, 200),
    "expand": ("expand all groups", "ms", 200, 800),
    "details": ("open the details", "ms", 50, 200),
    "tasks": ("tasks over 50 ms while scrolling", "", 0, 0),
    "elements": ("most elements in the page", "", 4000, 4000),
    "update": ("1 % of the alerts change, main thread", "ms", 30, 120),
    "heap": ("JavaScript heap", "MB", 60, 200),
    "idle": ("idle, main thread", "%", 1, 4),
}
SILENCE_CASES = {
    "rows": ("first rows, from the arrival of the silences", "ms", 500),
    "key": ("a key in the filter box, 95th percentile", "ms", 50),
}


def open_page(browser: Browser, url: str) -> tuple[Page, dict[str, float]]:
    """Opens the page in three fresh profiles. Returns the last one and the medians."""
    runs = []
    for _ in range(3):
        for context in browser.contexts:
            context.close()
        page = browser.new_page(viewport={"width": 1280, "height": 900})
        page.add_init_script(path=Path(__file__).with_name("stopwatch.js"))
        page.wait_for_timeout(1000)  # for the browser's processes to start
        page.goto(url)
        drawn = page.evaluate("stopwatch.firstRow")
        answered = page.evaluate("stopwatch.answerEnd()")
        page.wait_for_timeout(1000)
        paint = page.evaluate("performance.getEntriesByType('paint')[0].startTime")
        runs.append({"paint": paint, "open": drawn, "rows": drawn - answered})
    return page, {name: median(run[name] for run in runs) for name in runs[0]}


def key_times(page: Page, keys: list[str]) -> Iterator[float]:
    for key in keys:
        page.keyboard.press(key)
        yield page.evaluate("stopwatch.lastKey")
        page.wait_for_timeout(120)


def typing_time(page: Page, *texts: str) -> float:
    page.keyboard.press("/")
    times = list(key_times(page, [key for text in texts for key in [*text, *["Backspace"] * len(text)]]))
    page.keyboard.press("Escape")
    return quantiles(times, n=20)[-1]


def background_costs(page: Page, server: Deployment, count: int) -> dict[str, float]:
    devtools = page.context.new_cdp_session(page)
    devtools.send("Performance.enable", {"timeDomain": "threadTicks"})

    def metric(name: str) -> float:
        return next(
            float(one["value"])
            for one in devtools.send("Performance.getMetrics")["metrics"]
            if one["name"] == name
        )

    updates = []
    for value in range(91, 96):
        page.wait_for_timeout(2500)
        changed = many_alerts(count, value)[::100]
        page.evaluate(f"stopwatch.awaitText('uses {value} %')")
        before = metric("TaskDuration")
        server.post_alerts(changed)
        page.evaluate("stopwatch.textDrawn")
        updates.append(1000 * (metric("TaskDuration") - before))
    devtools.send("HeapProfiler.collectGarbage")
    heap = metric("JSHeapUsedSize") / 1e6
    page.wait_for_timeout(2500)
    before = metric("TaskDuration")
    page.wait_for_timeout(10_000)
    return {"update": median(updates), "heap": heap, "idle": 10 * (metric("TaskDuration") - before)}


def measure_alerts(browser: Browser, count: int, is_unconfirmed: bool = False) -> dict[str, float]:
    with Deployment() as server:
        if is_unconfirmed:
            server.post_alerts(expiring([of_prometheus(one) for one in many_alerts(count)], lifetime=30))
            await_unconfirmed(server, count)
        else:
            server.post_alerts(many_alerts(count))
        page, figures = open_page(browser, server.url)
        figures["key"] = typing_time(page, "host-123", "cluster=zone-2", "instance=host-4")
        figures |= background_costs(page, server, count)
        figures["expand"] = median(list(key_times(page, ["H", "L"] * 5))[1::2])
        figures["tasks"], figures["elements"] = page.evaluate("stopwatch.scroll()")
        figures["details"] = median(list(key_times(page, ["j", "o", "Escape"] * 5))[1::3])
        return figures | {"size": compressed_size(server.direct_url) / 1000}


def measure_silences(browser: Browser) -> dict[str, float]:
    with Deployment() as server:
        server.post_silences(many_silences(10_000))
        page, figures = open_page(browser, f"{server.url}/#/silences")
        return figures | {"key": typing_time(page, "change-1234", "instance=old-77")}


def measure_slow_line(browser: Browser) -> list[float]:
    """The first and the second visit to the shop, at 150 ms of latency and 10 Mbit/s."""
    with Deployment() as server:
        server.with_shop()
        page = browser.new_page(viewport={"width": 390, "height": 844})
        page.add_init_script(path=Path(__file__).with_name("stopwatch.js"))
        devtools = page.context.new_cdp_session(page)
        devtools.send("Network.enable")
        line = {"offline": False, "latency": 150, "downloadThroughput": 1.25e6, "uploadThroughput": 1.25e6}
        devtools.send("Network.emulateNetworkConditions", line)
        times = []
        for _ in range(2):
            page.goto(server.direct_url)
            times.append(page.evaluate("stopwatch.firstRow"))
            page.wait_for_timeout(1000)
            page.goto("about:blank")
        return times


def main(factor: float) -> None:
    with chromium() as browser:
        few, expired, many, silences = (
            measure_alerts(browser, 5_000),
            measure_alerts(browser, 5_000, is_unconfirmed=True),
            measure_alerts(browser, 20_000),
            measure_silences(browser),
        )
        visits = measure_slow_line(browser)
        refresh, on_call = alerts_refresh(browser, 10_000), on_call_tab(browser)
    exceeded = []

    def cells(value: float, unit: str, budget: int | None) -> str:
        text = f"{value:,.{int(unit == '%')}f} {unit}".strip()
        if budget is not None and value > budget * factor:
            exceeded.append(text)
            text = f"**{text}**"
        return f"{text} | {'' if budget is None else f'{budget:,}'}"

    print("| | 5,000 alerts | budget | 5,000 unconfirmed | budget | 20,000 alerts | budget |")
    print("| --- |" + " ---: |" * 6)
    for name, (title, unit, small, large) in ALERT_CASES.items():
        columns = ((few, small), (expired, small), (many, large))
        print(f"| {title} | {' | '.join(cells(run[name], unit, budget) for run, budget in columns)} |")
    print("\n| | 10,000 silences | budget |\n| --- | ---: | ---: |")
    for name, (title, unit, limit) in SILENCE_CASES.items():
        print(f"| {title} | {cells(silences[name], unit, limit)} |")
    print("\n| at 150 ms of latency | 48 alerts | budget |\n| --- | ---: | ---: |")
    for title, time, limit in zip(("first", "second"), visits, (2000, 1000), strict=True):
        print(f"| first rows, {title} visit | {cells(time, 'ms', limit)} |")
    print("\n| one open tab | the server's CPU time | budget |\n| --- | ---: | ---: |")
    print(f"| a refresh of the alerts, with 10,000 escalating groups | {cells(refresh, 'ms', 300)} |")
    print(f"| On call with 10 schedules, while 20 alerts arrive in 40 s | {cells(on_call, 'ms', 300)} |")
    if exceeded:
        sys.exit(f"over budget: {', '.join(exceeded)}")


if __name__ == "__main__":
    main(float(sys.argv[1]) if len(sys.argv) > 1 else 1)
