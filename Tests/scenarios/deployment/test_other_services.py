"""The recipes of docs/guides/other-services.md, with mocks of Grafana and Slack."""

import hashlib
import json
import re
from datetime import UTC, datetime, timedelta

import pytest
import yaml

from scenarios.deployment.webhooks import Webhooks
from scenarios.support import ROOT, Receiver, Response, eventually, free_port, localized

pytestmark = [pytest.mark.ci, pytest.mark.part("recipes")]

EXAMPLES = ROOT / "examples"
TOKEN = "a-token"


class Slack(Receiver):
    """Has one user group, and reports errors with status 200."""

    members = ""

    def respond(self, request):
        is_authorized = request.headers["Authorization"] == f"Bearer {TOKEN}"
        if request.path != "/api/usergroups.users.update" or not is_authorized:
            return Response.of_json({"ok": False, "error": "invalid_auth"})
        if request.fields["usergroup"] != "S0000000001" or not request.fields.get("users", "").isalnum():
            return Response.of_json({"ok": False, "error": "invalid_users"})
        self.members = request.fields["users"]
        return Response.of_json({"ok": True})


def start(machine, amserver, configuration, *flags):
    port = free_port()
    machine.write("alertmanager.yml", configuration)
    listeners = (f"--web.listen-address=127.0.0.1:{port}", "--cluster.listen-address=")
    machine.start("amserver", port, amserver, "--config.file=alertmanager.yml", *listeners, *flags)
    return f"http://127.0.0.1:{port}"


def test_the_group_in_slack_follows_the_schedule(machine, receiver, amserver, amtool):
    slack = machine.enter_context(Slack())
    local = {
        "https://slack.com": slack.url,
        "http://127.0.0.1:5001": receiver.url,
        "/etc/amserver/slack-token": str(machine.write("token", TOKEN)),
        # The first shift began yesterday, so no handover falls into the test.
        "2026-01-05 09:00": f"{datetime.now(UTC) - timedelta(1):%Y-%m-%d %H:%M}",
    }
    url = start(machine, amserver, localized((EXAMPLES / "slack-group.yml").read_text(), local))
    send_test = (amserver, "test-receiver", "--config.file=alertmanager.yml", "--receiver=slack-group")
    machine.run(*send_test, "--alert=member=engineer-1")
    assert slack.members == "U0000000001"
    rejected = machine.attempt(*send_test, "--alert=member=unlisted")
    assert rejected.returncode == 1 and "invalid_users" in rejected.stdout + rejected.stderr, rejected

    tool = (amtool, f"--alertmanager.url={url}")
    machine.run(*tool, "oncall", "override", "engineer-2", "--receiver=on-call", "--duration=1h")
    eventually("the stand-in", lambda: slack.members == "U0000000002")
    [override] = machine.client().get(url + "/api/amserver/v1/silences").json()
    machine.run(*tool, "silence", "expire", override["id"])
    eventually("the shift's owner", lambda: slack.members == "U0000000001")


def test_only_the_contact_point_of_grafana_resolves_falsely(machine, amserver):
    team = machine.enter_context(Webhooks())
    quick = "global: {resolve_timeout: 2s}\nroute:\n  group_wait: 0s\n  group_interval: 1s\n"
    local = {"http://127.0.0.1:5001": team.url, "route:\n": quick}
    access = {
        "tokens": {"grafana": ["sha256:" + hashlib.sha256(TOKEN.encode()).hexdigest()]},
        "grants": [{"to": ["token:grafana"], "can": ["send"]}],
    }
    flag = f"--web.access-file={machine.write('access.yml', json.dumps(access))}"
    url = start(
        machine, amserver, localized((EXAMPLES / "grafana/alertmanager.yml").read_text(), local), flag
    )
    example = (EXAMPLES / "grafana/datasource.yaml").read_text()
    # Copied without a token, `basicAuth` would have an empty password, with which Grafana sends nothing.
    assert "basicAuth" not in yaml.safe_load(example)["datasources"][0]
    uncommented = re.sub(r"# (?= *(basicAuth|secureJsonData))", "", example)
    local = {"http://am-1.example.org:9093": url, "$AMSERVER_TOKEN": TOKEN}
    [source] = yaml.safe_load(localized(uncommented, local))["datasources"]
    grafana, began = machine.client(), datetime.now(UTC)
    grafana.auth = (source["basicAuthUser"], source["secureJsonData"]["basicAuthPassword"])

    def post(name, end, folder="Shop"):
        labels = {
            "alertname": name,
            "grafana_folder": folder,
            "datasource_uid": "1",
            "__alert_rule_uid__": "a",
        }
        alert = {"labels": labels, "annotations": {"__orgId__": "1"}, "startsAt": began.isoformat()}
        alert["endsAt"] = end.isoformat() if end else "0001-01-01T00:00:00Z"
        grafana.post(source["url"] + "/api/v2/alerts", json=[alert]).raise_for_status()

    def notifications(name):
        messages = [one for _, one in team.received if one["groupLabels"]["alertname"] == name]
        return [(one["status"], len(one["alerts"])) for one in messages]

    post("ByDataSource", began + timedelta(minutes=4))
    post("ByContactPoint", None)
    for folder in ("Shop", "Billing"):
        post("DatasourceError", began + timedelta(minutes=4), folder)
    eventually("the false end", lambda: ("resolved", 1) in notifications("ByContactPoint"))
    eventually("both rules in one message", lambda: ("firing", 2) in notifications("DatasourceError"))
    assert notifications("ByDataSource") == [("firing", 1)]
    post("ByDataSource", datetime.now(UTC))
    eventually("the true end", lambda: ("resolved", 1) in notifications("ByDataSource"))
