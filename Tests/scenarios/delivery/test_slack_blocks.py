"""Sends the guide's Block Kit example to a mock, which validates it with Slack's SDK."""

import json
from datetime import UTC, datetime

import pytest
import yaml
from slack_sdk.errors import SlackObjectFormationError
from slack_sdk.models.blocks import Block

from scenarios.support import ROOT, Receiver, Response, eventually

pytestmark = [pytest.mark.ci, pytest.mark.part("blocks")]

TOO_LONG = [{"type": "header", "text": {"type": "plain_text", "text": "x" * 151}}]


class Slack(Receiver):
    def respond(self, request):
        try:
            for block in request.json.get("blocks", []):
                assert Block.parse(block).to_dict() == block
        except SlackObjectFormationError:
            return Response(400, b"invalid_blocks")
        return Response(200, b"ok")

    def example(self, **settings):
        configuration = yaml.safe_load((ROOT / "examples/messages/blocks.yml").read_text())
        configuration["route"] |= {"group_wait": "0s", "group_interval": "1s"}
        configuration["receivers"][0]["slack_configs"][0] |= {"api_url": self.url} | settings
        return json.dumps(configuration)


@pytest.fixture
def slack():
    with Slack() as slack:
        yield slack


def post(server, name, count=1, text="", **more):
    alert = {"annotations": {"summary": text}} | more
    alerts = [alert | {"labels": {"alertname": name, "instance": f"{n}{text}:9100"}} for n in range(count)]
    server.json("POST", "/api/v2/alerts", json.dumps(alerts))


def test_the_example_is_valid_for_any_group(slack, start_server):
    server = start_server(slack.example())

    def lines_with(heading):
        def found():
            texts = [
                "\n".join(block["text"]["text"] for block in one.json["blocks"][:2]) for one in slack.requests
            ]
            return [text.splitlines() for text in texts if heading in text]

        return eventually(heading, found)[0]

    post(server, "Five", 5)
    assert lines_with("FIRING:5") == ["*[FIRING:5] Five*", *(f"• Five ({n}:9100)" for n in range(5))]
    post(server, "<!channel>", 2, '"a" <!channel>')
    assert lines_with("FIRING:2")[1] == '• "a" &lt;!channel&gt; (0"a" &lt;!channel&gt;:9100)'
    post(server, "&" * 300, 60, "<" * 600)
    assert lines_with("FIRING:60")[6:] == ["…and 55 more"]
    post(server, "One", 1, "<!channel>" * 600)
    assert len(lines_with("FIRING:1")) == 2
    post(server, "Five", 5, endsAt=datetime.now(UTC).isoformat())
    assert len(lines_with("RESOLVED")) == 6
    for request in slack.requests:
        assert slack.respond(request).status == 200
        assert request.json["text"] and "<!channel>" not in str(request.json)


def test_the_server_logs_why_it_sends_the_ordinary_message(slack, start_server):
    server = start_server(slack.example(blocks=TOO_LONG))
    post(server, "DiskFull", text="97% full")
    assert "97% full" in slack.awaited("POST", count=2).json["attachments"][0]["text"]
    eventually("the cause", lambda: "invalid_blocks" in server.log_text())
    assert "Slack blocks failed" in server.log_text()


@pytest.mark.parametrize(
    ("blocks", "codes"), [([{"type": "divider"}], [0, 0, 0]), (TOO_LONG, [1, 0, 0]), ("[", [1, 1, 1])]
)
def test_a_fallback_fails_the_commands_and_the_button_stays(slack, machine, amserver, amtool, blocks, codes):
    button = {"ack_button": True, "socket_token": "HUSH", "app_url": slack.url}
    machine.write("alertmanager.yml", slack.example(blocks=blocks, **button))
    test = {"name": "one", "alerts": [{"labels": {"a": "b"}}], "until": "1s"}
    test["expect"] = [{"at": "0s", "receiver": "team"}]
    machine.write("suite.yml", json.dumps({"config": "alertmanager.yml", "tests": [test]}))
    send = (amserver, "test-receiver", "--receiver=team")
    commands = send, (*send, "--dry-run"), (amtool, "config", "test", "suite.yml")
    assert [machine.attempt(*command).returncode for command in commands] == codes
    *ordinary, last = slack.requests[-1].json["attachments"]
    assert len(ordinary) == codes[0]
    assert last["blocks"][0]["elements"][0]["action_id"] == "amserver_ack"


def test_the_checks_report_extensions_and_unescaped_json(slack, machine, amserver):
    def check(*flags, **settings):
        return machine.attempt(
            amserver, "check-config", "--json", *flags, stdin=slack.example(**settings)
        ).stdout

    report = json.loads(check("--compat"))["files"][0]
    assert [one["key"] for one in report["original_refuses"]] == ["blocks"]
    assert {"default", "sub", "slackEscape"} <= {one["name"] for one in report["original_lacks"]}
    blocks = '[{"type": "markdown", "text": %s}]'
    assert "text-not-escaped" in check("--strict", blocks=blocks % '"{{ .CommonLabels.a }}"')
    assert "text-not-escaped" not in check("--strict", blocks=blocks % "{{ toJson .CommonLabels.a }}")
