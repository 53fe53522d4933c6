"""A running server with the shop's configuration, and a browser to look at it."""

import contextlib
import json
import os
import re
import shutil
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any, Self

from playwright.sync_api import Browser, BrowserType, expect, sync_playwright

from proxy import Listener, Proxy, Receiver
from samples import SHOP, Json, alert, shop_alerts, shop_silences
from scenarios.support.privileges import without_capabilities
from server_process import Server

ROOT = Path(__file__).parents[2]
AMSERVER = without_capabilities(os.environ.get("AMSERVER", str(ROOT / ".build-debug/debug/amserver")))
ALERTMANAGER = str(ROOT / ".build-original/usr/bin/prometheus-alertmanager")
SHOP_DEFAULTS = f"--web.ui-defaults={SHOP / 'ui-defaults.yml'}"
# In milliseconds. Longer than the minute after which the page tries a stream again that was slow to open.
PATIENCE = float(os.environ.get("UI_TIMEOUT", 120)) * 1000


class Deployment(contextlib.ExitStack):
    """`url` is the server's own page or, with UI_FROM_SOURCES=1, the source tree's, which needs no build."""

    def __init__(
        self,
        *flags: str,
        program: str = AMSERVER,
        prefix: str = "",
        cluster: str = "",
        file: str | Path = "alertmanager.yml",
    ) -> None:
        super().__init__()
        receiver = self.enter_context(Listener(Receiver))
        configuration = (SHOP / file).read_text().replace("RECEIVER/", f"{receiver.url}/")
        self.first_day = datetime.now(UTC).date() - timedelta(days=2)
        configuration = configuration.replace("START", f"{self.first_day} 09:00")
        if program == ALERTMANAGER:
            configuration = re.sub(r".*# own\n", "", configuration)
        self.prefix = prefix
        self.server = Server(
            program,
            configuration,
            [f"--cluster.listen-address={cluster}", f"--web.route-prefix={prefix or '/'}", *flags],
        )
        self.callback(self.server.stop)
        self.server.start()
        self.proxy = self.enter_context(Proxy(self.server.port))
        self.direct_url = f"http://127.0.0.1:{self.server.port}{prefix}"
        self.url = self.proxy.url if os.environ.get("UI_FROM_SOURCES") else self.direct_url

    def api(self, path: str, body: object = None) -> Any:
        """GET from API v2, or POST if there is a body."""
        method, text = ("GET", None) if body is None else ("POST", json.dumps(body))
        status, answer = self.server.json(method, f"{self.prefix}/api/v2/{path}", text, PATIENCE / 1000)
        assert status == 200, answer
        return json.loads(answer or "null")

    def post_alerts(self, alerts: list[Json]) -> None:
        for start in range(0, len(alerts), 1000):
            self.api("alerts", alerts[start : start + 1000])

    def post_silences(self, silences: list[Json]) -> None:
        with ThreadPoolExecutor(32) as pool:
            list(pool.map(lambda silence: self.api("silences", silence), silences))

    def beat(self, name: str) -> None:
        path = f"{self.prefix}/api/amserver/v1/heartbeats/{name}"
        assert self.server.json("POST", path, "", PATIENCE / 1000)[0] == 204

    def with_shop(self) -> Self:
        self.post_silences(shop_silences())
        self.post_alerts(shop_alerts())
        return self

    def with_resolved(self) -> Self:
        """Adds an alert of the shop that has come and gone. `resolved` is its fingerprint."""
        first = next(one for one in shop_alerts() if one["labels"].get("provider"))
        labels = first["labels"] | {"provider": "bankpay", "cluster": "prod-us-1", "team": "platform"}
        texts = {name: text.replace("cardgate", "bankpay") for name, text in first["annotations"].items()}
        self.post_alerts([alert(labels, -25, 120, **texts)])
        self.resolved = self.fingerprint(provider="bankpay")
        self.await_record(f"kind=notification&receiver=pager&fingerprint={self.resolved}")
        self.post_alerts([alert(labels, -25, 0, **texts)])
        return self

    def await_record(self, query: str) -> None:
        """Returns once the history has such a record."""
        path, end = f"{self.prefix}/api/amserver/v1/history?{query}", time.monotonic() + PATIENCE / 1000
        while not json.loads(self.server.json("GET", path, None, PATIENCE / 1000)[1])["records"]:
            assert time.monotonic() < end, f"no record with {query}"
            time.sleep(0.05)

    def fingerprint(self, **labels: str) -> str:
        return next(
            str(one["fingerprint"]) for one in self.api("alerts") if labels.items() <= one["labels"].items()
        )

    def silences(self, comment: str = "") -> list[Json]:
        """Those that have not expired and whose comment contains the text, including overrides."""
        target, headers = f"{self.prefix}/api/v2/silences", {"AMServer-Overrides": "include"}
        status, _, answer = self.server.request("GET", target, None, headers, PATIENCE / 1000)
        assert status == 200, answer
        return [
            one
            for one in json.loads(answer)
            if one["status"]["state"] != "expired" and comment in one["comment"]
        ]


def night_zone() -> str:
    """A time zone in which it is between 3 and 4 in the morning, so that pages look alike in every run."""
    return f"Etc/GMT{(datetime.now(UTC).hour - 3 + 12) % 24 - 12:+}"


def launch(browser_type: BrowserType, *flags: str) -> Browser:
    """Starts the headless shell. The full Chromium would also render a window for each test."""
    program = shutil.which("chromium-headless-shell")
    return browser_type.launch(executable_path=program, args=["--disable-gpu", *flags])


@contextlib.contextmanager
def chromium() -> Iterator[Browser]:
    expect.set_options(timeout=PATIENCE)
    os.environ["FONTCONFIG_FILE"] = str(Path(__file__).with_name("fonts.conf"))
    with sync_playwright() as playwright:
        yield launch(playwright.chromium, "--font-render-hinting=none")
