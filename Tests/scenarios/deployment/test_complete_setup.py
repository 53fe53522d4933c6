"""Runs examples/complete with nginx, oauth2-proxy, Prometheus, ntfy and Mailpit."""

import secrets
import time
from xml.etree import ElementTree

import pytest

from scenarios.deployment.complete_site import Site
from scenarios.support import eventually, stamp

pytestmark = [pytest.mark.ci, pytest.mark.part("recipes")]

V2, OWN = "/api/v2/", "/api/amserver/v1/"
FORGED = {"X-Forwarded-Email": "lead@example.org", "X-Forwarded-Groups": "platform"}


@pytest.fixture(scope="module")
def site(shared_machine, recipe_programs, amserver, amtool):
    return Site(shared_machine, amserver, amtool)


def silence(team):
    now = time.time()
    return {
        "matchers": [{"name": "team", "value": team, "isRegex": False}],
        "startsAt": stamp(now),
        "endsAt": stamp(now + 3600),
        "createdBy": "posted",
        "comment": "Maintenance",
    }


def alert(name, severity, summary, pod):
    labels = {"alertname": name, "severity": severity, "team": "web", "pod": f"web-{pod}"}
    return {"labels": labels, "annotations": {"summary": summary}}


def await_watchdog(site):
    eventually("the Watchdog", lambda: site.outside.paths_of("Watchdog"))


def test_the_files_have_no_finding(site):
    access = f"--web.access-file={site.access_file}"
    site.machine.run(site.amserver, "check-config", "--strict", access, site.configuration)


def test_people_sign_in_and_get_the_rights_of_their_groups(site):
    others = [secrets.token_hex(18) for _ in range(200)]
    browser = site.sign_in("dba@example.org", *others, "db")
    assert browser.get(site.url + OWN + "bootstrap").json()["user"] == "dba@example.org"
    same_origin = {"Origin": site.url}
    rejected = browser.post(site.url + V2 + "silences", json=silence("web"), headers=same_origin)
    assert rejected.status_code == 403, rejected.text
    created = browser.post(site.url + V2 + "silences", json=silence("cache"), headers=same_origin).json()
    stored = browser.get(site.url + V2 + "silence/" + created["silenceID"]).json()
    assert stored["createdBy"] == "dba@example.org"
    with browser.get(site.url + OWN + "stream", stream=True) as stream:
        assert any(line.startswith(b"event: ") for line in stream.iter_lines(chunk_size=1))
    assert site.sign_in("guest@example.org", "sales").get(site.url + V2 + "alerts").status_code == 403
    # The end of the session, which the page recognizes by the status.
    browser.cookies.clear()
    assert browser.get(site.url + OWN + "bootstrap", allow_redirects=False).status_code == 401


@pytest.mark.parametrize(
    ("token", "status"), [("", 401), ("wrong", 401), ("jobs", 403)], ids=["no_token", "wrong_token", "job"]
)
def test_a_client_cannot_name_a_user(site, token, status):
    client = site.machine.client(site.tokens.get(token, token))
    response = client.post(site.url + V2 + "silences", json=silence("web"), headers=FORGED)
    assert response.status_code == status, response.text


def test_a_person_cannot_name_another_user(site):
    member = site.sign_in("dba@example.org", "db")
    assert member.post(site.url + V2 + "silences", json=silence("web"), headers=FORGED).status_code == 403


def test_the_name_for_links_serves_calendars_and_no_api(site):
    reader, nobody = site.machine.client(site.tokens["prometheus"]), site.machine.client()
    calendar = reader.get(site.url + OWN + "oncall/calendar-url?member=engineer-1").json()["url"]
    assert calendar.startswith(site.link_url) and "BEGIN:VEVENT" in nobody.get(calendar).text
    for path in ("/", V2 + "alerts", "/metrics", "/ack/..%2Fapi/v2/alerts"):
        assert reader.get(site.link_url + path).status_code == 404, path


def test_prometheus_pages_and_the_button_acknowledges(site):
    page = eventually("the page", lambda: site.pushed("The replica is 12 minutes behind."))[0]
    [button] = page["actions"]
    assert button["url"].startswith(site.link_url + "/ack/"), button
    # As the web app of ntfy presses it.
    origin = {"Origin": "https://ntfy.test", "Sec-Fetch-Site": "cross-site"}
    headers = button.get("headers", {}) | FORGED | origin
    phone = site.machine.client()
    pressed = phone.request(button["method"], button["url"], data=button.get("body"), headers=headers)
    assert pressed.status_code == 200 and not pressed.history, pressed.text
    assert pressed.headers["Access-Control-Allow-Origin"] == "*"
    reader = site.machine.client(site.tokens["prometheus"])
    [held] = reader.get(site.url + V2 + "alerts?filter=alertname=ReplicaLags").json()
    [acknowledgement] = held["status"]["silencedBy"]
    author = reader.get(site.url + V2 + "silence/" + acknowledgement).json()["createdBy"]
    assert author == page["topic"] + "@example.org" and author not in pressed.text
    history = site.url + OWN + "history?kind=silence"
    eventually("its record", lambda: acknowledgement in reader.get(history).text)
    assert "lead@" not in reader.get(history).text
    assert "/ack/" not in site.machine.log("nginx")


def test_one_team_pages_and_the_other_acknowledges(site):
    lead, origin = site.sign_in("lead@example.org", "platform"), {"Origin": site.url}
    body = {
        "requestID": "1",
        "receiver": "on-call",
        "summary": "Checkout cannot write.",
        "createdBy": "posted",
    }
    sent = lead.post(site.url + OWN + "pages", json=body, headers=origin).json()
    pushed = eventually("the page", lambda: site.pushed("Checkout cannot write."))[0]
    assert "Paged by lead@example.org." in pushed["message"], pushed
    engineer = site.sign_in(pushed["topic"] + "@example.org", "db")
    own = engineer.get(site.url + OWN + "oncall/me").json()
    assert own["member"] == pushed["topic"] and own["shifts"][0]["current"], own
    matchers = [{"name": name, "value": value, "isRegex": False} for name, value in sent["labels"].items()]
    acknowledgement = silence("db") | {"matchers": matchers, "annotations": {"amserver_ack": "true"}}
    assert engineer.post(site.url + V2 + "silences", json=acknowledgement, headers=origin).ok
    assert lead.get(site.url + OWN + "pages/" + sent["id"]).json()["acknowledgedBy"] == own["user"]


def test_prometheus_evaluates_the_rules_and_its_watchdog_gets_outside(site):
    await_watchdog(site)
    client = site.machine.client()

    def health():
        groups = client.get(site.prometheus + "/api/v1/rules").json()["data"]["groups"]
        return {rule["health"] for group in groups for rule in group["rules"]}

    eventually("all rules have been evaluated", lambda: "unknown" not in health())
    assert health() == {"ok"}


def test_a_sender_with_a_wrong_token_shows_in_the_status(site):
    reader = site.machine.client(site.tokens["prometheus"])

    def warns():
        return "rejected" in str(reader.get(site.url + V2 + "status").json().get("warnings"))

    assert not warns()
    assert site.machine.client("outdated").post(site.url + V2 + "alerts", json=[]).status_code == 401
    eventually("the warning", warns)


def test_a_job_beats_with_its_token(site):
    await_watchdog(site)
    token = site.machine.write("jobs.token", site.tokens["jobs"])
    site.machine.run(
        site.amtool, f"--alertmanager.url={site.url}", f"--token-file={token}", "heartbeat", "backup"
    )
    beats = site.machine.client(site.tokens["prometheus"]).get(site.url + OWN + "heartbeats").json()
    assert {one["name"] for one in beats if one["lastSeen"]} == {"backup", "prometheus"}, beats


def test_a_large_post_becomes_a_mail_while_nobody_can_sign_in(site, exit_stack):
    site.machine.kill("oauth2-proxy")
    exit_stack.callback(site.start_proxy)
    alerts = [alert("DiskFills", "warning", "Für 3 Tage ist noch Platz.", pod) for pod in range(20)]
    # More than the megabyte that nginx takes by default.
    body = [one | {"padding": " " * 60_000} for one in alerts]
    assert site.machine.client(site.tokens["jobs"]).post(site.url + V2 + "alerts", json=body).ok
    mail = eventually("the mail", lambda: site.mails("DiskFills"))[0]
    assert [mail["From"]["Address"], mail["To"][0]["Address"]] == ["alerts@example.org", "team@example.org"]
    assert "Für 3 Tage ist noch Platz." in mail["HTML"] and site.url in mail["HTML"]


# The remaining tests change the site permanently, so they must be the last.


def test_anyone_reads_once_the_two_lines_are_switched_on(site):
    site.replacements |= {"# skip_auth_routes": "skip_auth_routes", "# - {to: [anyone]": "- {to: [anyone]"}
    site.access_file.write_text(site.example("access.yml"))
    site.machine.kill("oauth2-proxy")
    site.start_proxy()
    lead = site.sign_in("lead@example.org", "platform", path="/sign-in")
    assert lead.get(site.url + OWN + "bootstrap").json()["user"] == "lead@example.org"
    assert lead.post(site.url + "/-/reload").ok
    reader = site.machine.client()
    seen = reader.get(site.url + OWN + "bootstrap", headers=FORGED).json()
    assert seen["anonymous"] and seen["can"] == ["read"], seen
    rejected = reader.post(site.url + V2 + "silences", json=silence("web"), headers=FORGED)
    assert rejected.status_code == 401 and "WWW-Authenticate" not in rejected.headers


def test_a_dead_prometheus_pages_and_then_calls(site):
    await_watchdog(site)
    site.machine.kill("prometheus")
    site.replacements |= {"timeout: 5m": "timeout: 10s", "after: 5m": "after: 1s"}
    site.configuration.write_text(site.example("alertmanager.yml"))
    assert site.sign_in("lead@example.org", "platform", path="/sign-in").post(site.url + "/-/reload").ok
    text = "Prometheus has stopped sending alerts."
    page = eventually("the page of the heartbeat", lambda: site.pushed(text), interval=0.1)[0]
    assert page["priority"] == 5
    call = site.twilio.awaited("POST", "Calls")
    assert text in call.fields["Twiml"] and call.fields["To"][-1] == page["topic"][-1]
    action = next(ElementTree.fromstring(call.fields["Twiml"]).iter("Gather")).attrib["action"]
    assert action.startswith(site.link_url + "/ack/")
    assert site.machine.client().post(action, data={"Digits": "1"}).ok
    reader = site.machine.client(site.tokens["prometheus"])
    [held] = reader.get(site.url + V2 + "alerts?filter=heartbeat=prometheus").json()
    assert held["status"]["silencedBy"]
