"""Compares `test-receiver` and `config test` with what a running server sends, for every integration."""

import email
import email.policy
import json
import re
from urllib.parse import parse_qsl

import pytest
import yaml

from scenarios.support import ROOT, Receiver, Response, eventually, free_port

pytestmark = [pytest.mark.ci, pytest.mark.part("previews")]

EXTERNAL = "http://127.0.0.1:1"
LABELS = {"alertname": "DiskFull", "cluster": "eu", "pod": "payments-" * 9, "site": "Zürich Süd"}
# The server's alert gets the mark of a test too, so that the texts can be equal.
ANNOTATIONS = {
    "summary": 'The disk "data" is 97% full',
    "amserver_test": "This is a test, sent by amserver test-receiver. Nothing is wrong.",
}
# These replace examples that do not set the URL of their service, or that sign the body with the time.
ENTRIES = """
feishu: {webhook_url: URL}
jira: {api_url: URL, project: P, issue_type: Bug}
opsgenie: {api_url: URL, api_key: HUSH}
pagerduty: {url: URL, routing_key: HUSH}
pushover: {api_url: URL, user_key: HUSH, token: HUSH}
rocketchat: {api_url: URL, token: HUSH, token_id: HUSH, channel: c}
slack: {api_url: URL, channel: '#{{ .GroupLabels.cluster }}', text: '{{ routeLabels "place" }}'}
sns: {api_url: URL, sigv4: {region: eu-west-1, access_key: AK, secret_key: HUSH},
      topic_arn: 'arn:aws:sns:a:b:c'}
telegram: {api_url: URL, bot_token: HUSH, chat_id: 5}
twilio: {api_url: URL, account_sid: AC1, auth_token: HUSH, from: '+12125550100', to: '+12125550101'}
victorops: {api_url: URL, api_key: HUSH, routing_key: r}
webex: {api_url: URL, room_id: r, http_config: {authorization: {credentials: HUSH}}}
wechat: {api_url: URL, corp_id: c, api_secret: HUSH}
"""
ACCEPTED = {"ok": True, "success": True, "errcode": 0, "code": 0, "issues": [], "status": "delivered"} | {
    name: "madeup" for name in ("access_token", "id", "event_id", "sid")
}
# Hashes of the group key, the key itself, and times.
VARYING = re.compile(r"[0-9a-f]{64}|^(?:\{\}[:/]|test:\{).*|\d{4}-\d\d-\d\dT[\d:.]+Z")


@pytest.fixture
def service():
    with Receiver(lambda _: Response.of_json(ACCEPTED)) as service:
        yield service


def localized(settings, url):
    """The settings of an example with inline secrets, and with `url` as the URL of the service."""
    result = {}
    for key, value in settings.items():
        name = key.removesuffix("_file")
        if isinstance(value, dict):
            result[name] = localized(value, url)
        else:
            result[name] = url if name.endswith("url") else "HUSH" if name != key else value
    return result


def entries_for(service):
    """An entry of each integration but email, which sends to `service`."""
    replaced, entries = yaml.safe_load(ENTRIES), {}
    for file in sorted((ROOT / "examples/integrations").iterdir()):
        if (kind := file.stem) != "email":
            example = yaml.safe_load(file.read_text())["receivers"][0][f"{kind}_configs"][0]
            url = f"{service.url}/{kind}/"
            entries[kind] = localized(replaced.get(kind, example), url)
            assert url in entries[kind].values(), f"{kind} would send to the real service: add it to ENTRIES"
    return entries


def flattened(value, path=""):
    if isinstance(value, dict | list):
        for key, member in value.items() if isinstance(value, dict) else enumerate(value):
            yield from flattened(member, f"{path}.{key}".lstrip("."))
    else:
        yield path, value if isinstance(value, str) else json.dumps(value)


def fields_of(body):
    fields = flattened(json.loads(body)) if body.startswith("{") else parse_qsl(body)
    return {path: VARYING.sub("\0", value).replace("HUSH", "<secret>") for path, value in fields}


def fields_of_mail(text):
    mail = email.message_from_string(text.replace("\r\n", "\n"), policy=email.policy.default)
    plain, html = (part.get_content() for part in mail.iter_parts())
    return {name: str(mail[name]) for name in ("subject", "to", "from", "x-long")} | {
        "text": plain,
        "html": html,
    }


class Commands:
    def __init__(self, machine, amserver, amtool, start_server):
        self.machine, self.amserver, self.amtool, self.start_server = machine, amserver, amtool, start_server

    def serve(self, entries):
        route = {"matchers": ['cluster="eu"'], "group_by": ["alertname", "cluster"]}
        route["labels"] = {"place": "{{ .GroupLabels.cluster }}/{{ .CommonLabels.site }}"}
        configuration = {
            "route": {"receiver": "team", "group_wait": "0s", "routes": [route]},
            "receivers": [{"name": "team"} | {f"{kind}_configs": [one] for kind, one in entries.items()}],
        }
        self.machine.write("alertmanager.yml", json.dumps(configuration))
        server = self.start_server(configuration, [f"--web.external-url={EXTERNAL}"])
        alert = {"labels": LABELS, "annotations": ANNOTATIONS, "generatorURL": EXTERNAL}
        server.json("POST", "/api/v2/alerts", json.dumps([alert]))

    def preview(self, *flags):
        return self.machine.run(
            *(
                self.amserver,
                "test-receiver",
                "--dry-run",
                "--receiver=team",
                f"--web.external-url={EXTERNAL}",
            ),
            *(f"--alert={name}={value}" for name, value in LABELS.items()),
            *(f"--annotation=summary={ANNOTATIONS['summary']}", *flags),
        )

    def expect(self, fields_by_kind):
        def check(value):
            parts = value.split("\0")
            return (
                value
                if len(parts) == 1
                else {"matches": "^" + ".+".join(rf"\Q{one}\E" for one in parts) + "$"}
            )

        expected = [
            {"at": "0s", "receiver": "team", "integration": kind}
            | {"fields": {path: check(value) for path, value in fields.items()}}
            for kind, fields in fields_by_kind.items()
        ]
        alert = {"labels": LABELS, "annotations": ANNOTATIONS, "generator_url": EXTERNAL}
        self.run_suite({"name": "same", "alerts": [alert], "until": "1m", "expect": expected})

    def run_suite(self, test):
        suite = {"config": "alertmanager.yml", "external_url": EXTERNAL, "tests": [test]}
        self.machine.run(
            self.amtool, "config", "test", self.machine.write("suite.yml", yaml.safe_dump(suite))
        )


@pytest.fixture
def commands(machine, amserver, amtool, start_server):
    return Commands(machine, amserver, amtool, start_server)


def test_every_request_equals_its_previews(commands, service):
    entries = entries_for(service)
    commands.serve(entries)

    def last_bodies():
        found = [one for one in service.requests if one.method != "GET" and "search" not in one.path]
        # Pushover's message is in the query.
        bodies = {one.path.split("/")[1]: one.body.decode() or one.target.partition("?")[2] for one in found}
        return bodies.keys() == entries.keys() and bodies

    sent = {kind: fields_of(body) for kind, body in eventually("all messages", last_bodies).items()}
    assert sent["slack"]["attachments.0.text"] == "eu/Zürich Süd"
    _, *parts = re.split(r"(?m)^(\w+)\[0\]: would send this", commands.preview())
    for kind, script in zip(parts[::2], parts[1::2], strict=True):
        assert fields_of(re.findall(r"(?:\n\n|\?)(\{.*|\w+=.*)", script)[-1]) == sent[kind], kind
    assert set(parts[::2]) == sent.keys()
    commands.expect(sent)


def test_an_email_equals_its_previews(recipe_programs, commands, machine):
    smtp, web = free_port(), free_port()
    machine.start(
        *("mailpit", web, "mailpit", "--disable-version-check", "--smtp-disable-rdns", "--database=mail.db"),
        *(f"--listen=127.0.0.1:{web}", f"--smtp=127.0.0.1:{smtp}"),
    )
    entry = {"smarthost": f"127.0.0.1:{smtp}", "require_tls": False, "from": "Überwachung <alerts@localhost>"}
    entry["to"] = "database-operations@localhost, Büro Süd <office@localhost>, payments-on-call@localhost"
    entry |= {"text": '.{{ routeLabels "place" }}\n', "headers": {"X-Long": "key: value " * 20 + "end"}}
    commands.serve({"email": entry})
    client, url = machine.client(), f"http://127.0.0.1:{web}/api/v1/message/latest/raw"
    sent = fields_of_mail(eventually("the email", lambda: client.get(url)).text)
    assert fields_of_mail(commands.preview().split("\n\n", 2)[2]) == sent
    commands.expect({"email": sent})


@pytest.mark.parametrize(
    ("routes", "group"),
    [
        ("{receiver: team, match: {a: b}, group_by: [pod]}, {receiver: team, group_by: [site]}", ["site"]),
        ("{group_by: [pod], continue: true}, {receiver: team, group_by: ['...']}", list(LABELS)),
        ("{}, {receiver: team, match: {a: b}, group_by: [pod]}, {receiver: team, group_by: [site]}", ["pod"]),
        ("{group_by: [site], escalate: [{after: 5m, receiver: team}]}", ["site"]),
        ("{receiver: team}", []),
        ("{group_by: [pod]}", ["alertname"]),
    ],
)
def test_the_route_gives_the_group_labels_but_not_the_key(commands, machine, routes, group):
    machine.write(
        "alertmanager.yml",
        f"route: {{receiver: other, routes: [{routes}]}}\n"
        "receivers: [{name: other}, {name: team, webhook_configs: [{url: 'http://127.0.0.1:2/'}]}]",
    )
    message = json.loads(commands.preview("--resolved").strip().splitlines()[-1])
    assert list(message["groupLabels"]) == group
    assert message["groupKey"] == 'test:{alertname="DiskFull"}'
    # A bridge that goes by the group labels must not mistake a plain test for a real group.
    plain = json.loads(commands.preview("--alert=alertname=AMServerTest").strip().splitlines()[-1])
    assert plain["groupLabels"] == message["groupLabels"] | {"alertname": "AMServerTest"}


def test_a_suite_sees_updates_and_replies(commands, machine):
    machine.write(
        "alertmanager.yml",
        f"""
        route: {{receiver: team}}
        receivers:
        - name: team
          slack_configs:
          - {{app_token: HUSH, app_url: '{EXTERNAL}/chat.postMessage', channel: c, send_resolved: true,
              update_message: true, post_updates_to_thread: true}}
          telegram_configs: [{{api_url: '{EXTERNAL}', bot_token: HUSH, chat_id: 5,
                              threading: {{enabled: true}}}}]
        """,
    )
    slack = {"url": {"contains": "chat.update"}, "thread_ts": {"matches": "."}, "channel": "c"}
    later = {"at": "5m30s", "receiver": "team"}
    expected = [
        {"at": "30s", "receiver": "team"},
        later | {"integration": "slack", "fields": slack},
        later | {"integration": "telegram", "fields": {"body": {"contains": "message_id"}}},
    ]
    test = {"name": "thread", "alerts": [{"labels": LABELS, "fires": "0s to 1m"}], "expect": expected}
    commands.run_suite(test)
    # One of the two requests has it.
    slack["url"] = {"lacks": "chat.update"}
    with pytest.raises(AssertionError, match="expected lacks"):
        commands.run_suite(test)
