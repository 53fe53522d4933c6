"""People copy the manual's templates, so each must say what is broken, and tell a notice from a page."""

import json
from datetime import UTC, datetime, timedelta

import pytest
import yaml

from scenarios.support import ROOT, Receiver, Response, eventually

pytestmark = [pytest.mark.ci, pytest.mark.part("blocks")]

PROBES = [{"alertname": "Probe", "instance": f"https://{site}.invalid/health"} for site in ("shop", "pay")]
PODS = [
    {"alertname": "Crash", "instance": "10.0.3.7:8080", "namespace": "prod", "pod": f"cart-{n}"}
    for n in range(3)
]
ALERTS = [
    *({"labels": labels, "annotations": {"summary": "It fails."}} for labels in PROBES + PODS),
    {"labels": {"alertname": "Backup"}, "annotations": {"description": "The ledger has no backup."}},
]


class Slack(Receiver):
    def respond(self, request):
        return Response(200, b"ok")


def entry(file, kind):
    receivers = yaml.safe_load((ROOT / "examples" / file).read_text())["receivers"]
    return next(one for receiver in receivers for one in receiver.get(f"{kind}_configs", []))


def examples():
    """The templates of each example, as the settings of a Slack integration."""
    files = "messages/blocks.yml", "messages/alertmanager.yml", "integrations/slack.yml", "on-call.yml"
    for file in files:
        yield {
            key: value for key, value in entry(file, "slack").items() if key in ("title", "text", "blocks")
        }
    email = entry("messages/alertmanager.yml", "email")
    yield {"title": email["headers"]["Subject"], "text": email["html"]}
    titles = [entry(f"integrations/{kind}.yml", kind)["title"] for kind in ("discord", "msteamsv2")]
    for title in (*titles, entry("integrations/email.yml", "email")["headers"]["Subject"]):
        yield {"title": title, "text": '{{ template "discord.default.message" . }}'}


def configuration(url):
    common = {"notify_acknowledged": True, "notify_silenced": True, "notify_handover": True, "pause": "0s"}
    entries = [one | common | {"api_url": f"{url}/{n}"} for n, one in enumerate(examples())]
    rotation = {"receivers": ["one", "two"], "start": f"{datetime.now(UTC) - timedelta(days=1):%F} 00:00"}
    return {
        "route": {"receiver": "db", "group_by": ["alertname"], "group_wait": "0s", "group_interval": "1s"},
        "templates": [str(ROOT / "examples/messages/team.tmpl")],
        "receivers": [
            {"name": "db", "on_call": [rotation], "notify_changes": True},
            {"name": "one", "slack_configs": entries},
            {"name": "two", "webhook_configs": [{"url": f"{url}/two"}]},
        ],
    }


def test_each_example_states_the_facts(start_server, machine, amtool):
    with Slack() as slack:
        server = start_server(json.dumps(configuration(slack.url)))
        count = len(list(examples()))

        def tool(*arguments):
            machine.run(
                amtool, f"--alertmanager.url=http://127.0.0.1:{server.port}", *arguments, "--author=lead"
            )

        def shown(number):
            for body in (one.json for one in slack.requests if one.path == f"/{number}"):
                yield str(body.get("blocks") or [body["attachments"][0][key] for key in ("title", "text")])

        def all_show(*facts):
            for n in range(count):
                eventually(
                    f"example {n} shows {facts}",
                    lambda n=n: any(all(fact in text for fact in facts) for text in shown(n)),
                )

        server.json("POST", "/api/v2/alerts", json.dumps(ALERTS))
        all_show("shop.invalid", "pay.invalid")
        all_show("prod", "cart-0", "cart-1", "cart-2")
        all_show("ledger")
        tool("ack", "Backup")
        tool("silence", "add", "Probe", "--comment=Planned")
        all_show("[ACKNOWLEDGED by lead]", "ledger")
        all_show("[SILENCED by lead", "shop.invalid")
        tool("page", "db", "--summary=Orders fail")
        all_show("Orders fail")
        tomorrow = f"--start={datetime.now(UTC) + timedelta(days=1):%FT%TZ}"
        tool("oncall", "override", "two", "--receiver=db", tomorrow, "--duration=1h")
        all_show("[ON CALL CHANGE]", "two takes db from one", "Changed on")
