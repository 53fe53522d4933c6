"""The recipes of docs/guides/other-services.md. Grafana and Slack are imitated; inbound.py has the mails.

recipe_services.py SERVER AMTOOL
"""

import hashlib
import json
import re
import sys
from datetime import UTC, datetime, timedelta
from pathlib import Path

import yaml

from scenarios.support.mocks.calls import Answer, Mock, Request
from scenarios.support.machine import ROOT, Machine, Webhooks, eventually, localized

EXAMPLES = ROOT / "examples"
TOKEN = "a-token"


class Slack(Mock):
    """Has one user group, and refuses with status 200."""

    members = ""

    def answer(self, request: Request) -> Answer:
        if request.path != "/api/usergroups.users.update" or request.authorization != f"Bearer {TOKEN}":
            return 200, {"ok": False, "error": "invalid_auth"}
        if request.fields["usergroup"] != "S0000000001" or not request.fields.get("users", "").isalnum():
            return 200, {"ok": False, "error": "invalid_users"}
        self.members = request.fields["users"]
        return 200, {"ok": True}


def start(machine: Machine, program: Path, configuration: str, *flags: str) -> str:
    port = machine.port()
    machine.write("alertmanager.yml", configuration)
    listeners = (f"--web.listen-address=127.0.0.1:{port}", "--cluster.listen-address=")
    machine.start("amserver", port, program, "--config.file=alertmanager.yml", *listeners, *flags)
    return f"http://127.0.0.1:{port}"


def the_group_in_slack_follows_the_schedule(machine: Machine, program: Path, amtool: Path) -> None:
    slack = Slack()
    local = {
        "https://slack.com": slack.url,
        "http://127.0.0.1:5001": Webhooks().url,
        "/etc/amserver/slack-token": str(machine.write("token", TOKEN)),
        # The first shift began yesterday, so no handover falls into the test.
        "2026-01-05 09:00": f"{datetime.now(UTC) - timedelta(1):%Y-%m-%d %H:%M}",
    }
    url = start(machine, program, localized((EXAMPLES / "slack-group.yml").read_text(), local))
    by_hand = (program, "test-receiver", "--config.file=alertmanager.yml", "--receiver=slack-group")
    machine.run(*by_hand, "--alert=member=engineer-1")
    assert slack.members == "U0000000001"
    refused = machine.attempt(*by_hand, "--alert=member=unlisted")
    assert refused.returncode == 1 and "invalid_users" in refused.stdout + refused.stderr, refused

    tool = (amtool, f"--alertmanager.url={url}")
    machine.run(*tool, "oncall", "override", "engineer-2", "--receiver=on-call", "--duration=1h")
    eventually("the stand-in", lambda: slack.members == "U0000000002")
    [override] = machine.client().get(url + "/api/v2/silences").json()
    machine.run(*tool, "silence", "expire", override["id"])
    eventually("the shift's owner", lambda: slack.members == "U0000000001")


def only_the_contact_point_of_grafana_resolves_falsely(machine: Machine, program: Path, amtool: Path) -> None:
    team = Webhooks()
    quick = "global: {resolve_timeout: 2s}\nroute:\n  group_wait: 0s\n  group_interval: 1s\n"
    local = {"http://127.0.0.1:5001": team.url, "route:\n": quick}
    access = {
        "tokens": {"grafana": ["sha256:" + hashlib.sha256(TOKEN.encode()).hexdigest()]},
        "grants": [{"to": ["token:grafana"], "can": ["send"]}],
    }
    flag = f"--web.access-file={machine.write('access.yml', json.dumps(access))}"
    url = start(machine, program, localized((EXAMPLES / "grafana/alertmanager.yml").read_text(), local), flag)
    example = (EXAMPLES / "grafana/datasource.yaml").read_text()
    # Copied without a token, `basicAuth` would have an empty password, with which Grafana sends nothing.
    assert "basicAuth" not in yaml.safe_load(example)["datasources"][0]
    uncommented = re.sub(r"# (?= *(basicAuth|secureJsonData))", "", example)
    local = {"http://am-1.example.org:9093": url, "$AMSERVER_TOKEN": TOKEN}
    [source] = yaml.safe_load(localized(uncommented, local))["datasources"]
    grafana, began = machine.client(), datetime.now(UTC)
    grafana.auth = (source["basicAuthUser"], source["secureJsonData"]["basicAuthPassword"])

    def post(name: str, end: datetime | None, folder: str = "Shop") -> None:
        labels = {
            "alertname": name,
            "grafana_folder": folder,
            "datasource_uid": "1",
            "__alert_rule_uid__": "a",
        }
        alert = {"labels": labels, "annotations": {"__orgId__": "1"}, "startsAt": began.isoformat()}
        alert["endsAt"] = end.isoformat() if end else "0001-01-01T00:00:00Z"
        grafana.post(source["url"] + "/api/v2/alerts", json=[alert]).raise_for_status()

    def told(name: str) -> list[tuple[str, int]]:
        messages = [one for _, one in team.received if one["groupLabels"]["alertname"] == name]
        return [(one["status"], len(one["alerts"])) for one in messages]

    post("ByDataSource", began + timedelta(minutes=4))
    post("ByContactPoint", None)
    for folder in ("Shop", "Billing"):
        post("DatasourceError", began + timedelta(minutes=4), folder)
    eventually("the false end", lambda: ("resolved", 1) in told("ByContactPoint"))
    eventually("both rules in one message", lambda: ("firing", 2) in told("DatasourceError"))
    assert told("ByDataSource") == [("firing", 1)]
    post("ByDataSource", datetime.now(UTC))
    eventually("the true end", lambda: ("resolved", 1) in told("ByDataSource"))


def main(*programs: str) -> None:
    for scene in (
        the_group_in_slack_follows_the_schedule,
        only_the_contact_point_of_grafana_resolves_falsely,
    ):
        with Machine() as machine:
            scene(machine, *(Path(one).resolve() for one in programs))
        print("ok:", scene.__name__.replace("_", " "), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
