"""Sends requests to every route, and validates the responses against api/openapi.yaml.

    openapi.py SERVER [FILE]

It also fails if the file has a response or a member that the server never showed, unless UNSEEN lists it.
"""

import base64
import hashlib
import http.client
import json
import queue
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from scenarios.api.contract import Contract, Exchange
from server_process import Server, TestError, free_port

ROOT = Path(__file__).resolve().parents[2]
V2 = "/api/v2/"
OWN = "/api/amserver/v1/"
ESCALATE = OWN + "alerts/escalate?filter="
UNKNOWN_ID = "0fe17737-81ec-487d-92c0-77a077b71815"

UNSEEN = {
    # These need a disk that fails or is damaged, or an overloaded server.
    *("postAlerts 503", "postSilence 503", "expireSilence 500", "expireSilence 503", "acknowledgeByLink 503"),
    *("postBeat 503", "getBeat 503", "postInbound 503", "postSignedInbound 503"),
    *("putInbound 503", "putSignedInbound 503"),
    *("Status.journal", "Status.warnings", "HistoryPage.warning", "ExportError.error"),
    *("ServerDetails.storage.failure", "ServerDetails.history.damaged", "ServerDetails.history.failure"),
    # A silence with several sets of matchers, which only a peer can send.
    *("listSilences 500", "listSilencesWithWarnings 500", "getSilence 500"),
    # The URL of a calendar whose receiver a reload has removed; calendar_feed.py has that.
    "getCalendar 404",
    # The URL of an inbound webhook that a reload has removed.
    *("postSignedInbound 404", "putSignedInbound 404"),
    # An alert that begins anew during the request.
    "resolveAlerts 409",
    # A mail server that refuses one of several recipients.
    "NotificationRecord.unreached",
    # A day, 135 seconds or 15 seconds must pass.
    *("openLink 410", "checkLink 410", "acknowledgeByLink 410", "SilenceRecord.byServer"),
    "StreamEvent.data.now",
    # The server must have been down for longer than the life of an alert.
    "Explanation.unconfirmed",
    "RoutedAlert.unconfirmed",
}

CONFIGURATION = """
route:
  receiver: chat
  group_by: [alertname, namespace]
  group_wait: 1ms
  group_interval: 1h
  routes:
  - matchers: [team=db]
    receiver: duty
    escalate: [{after: 15m, receiver: backup}, {after: 30m, if: failed, receiver: chat}]
  - {matchers: ['team=~"web|edge"'], receiver: tickets, labels: {queue: web}}
  - {matchers: [team=batch], group_by: ['...'], mute_time_intervals: [these-days]}
  - {matchers: [team=shop], receiver: robot}
  - {matchers: [team=help], receiver: desk}
  - {matchers: [team=office], active_time_intervals: [office-hours]}
receivers:
- name: duty
  on_call: [{receivers: [phone-1, phone-2], start: YESTERDAY 09:00, location: Europe/Berlin}]
- {name: backup, on_call: [{receivers: [phone-2]}]}
- {name: desk, on_call: [{receivers: [tickets]}]}
- name: phone-1
  webhook_configs: [{url: 'HOOK/page'}]
  twilio_configs:
  - &call {api_url: 'HOOK', account_sid: AC1, auth_token: secret, from: '+15005550006', to: '+15005550001',
     call: true, after: 10m, ack_button: true}
- name: phone-2
  webhook_configs: [{url: 'HOOK/page'}, {url: 'HOOK/page', after: 5m}]
  twilio_configs: [*call]
- {name: chat, labels: {kind: chat}, webhook_configs: [{url: 'HOOK/chat'}]}
- name: tickets
  webhook_configs: [{url: 'HOOK/refuse'}]
  twilio_configs:
  - {api_url: 'HOOK/refuse', account_sid: AC1, auth_token: secret, from: '+15005550006', to: '+15005550002'}
- {name: robot, webhook_configs: [{url: 'HOOK/chat', pause: 1h}]}
heartbeats: [{name: backup, timeout: 25h}, {name: prometheus, matchers: [alertname=Watchdog], timeout: 1h}]
inbound_webhooks: [{name: uptime, for_each: checks, labels: {alertname: '{{ .name }}'}, lasts: 1h}]
inhibit_rules:
- {name: node, source_matchers: [alertname=NodeDown], target_matchers: [severity!=critical], equal: [node]}
time_intervals:
- {name: these-days, time_intervals: [{weekdays: [DAYS]}]}
- name: office-hours
  time_intervals:
  - times: [{start_time: '09:00', end_time: '17:00'}]
    weekdays: ['monday:friday']
    days_of_month: ['1:-1']
    months: ['january:december']
    years: ['2026:2100']
    location: Europe/Berlin
"""
# The password is U*U.
USERS = "basic_auth_users: {reader: '$2b$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW'}"
ACCESS = """
tokens: {prometheus: ['sha256:HASH']}
proxy: {networks: [127.0.0.1], user_header: X-User, groups_header: X-Groups}
grants:
- {to: [token:prometheus], can: [send]}
- {to: [group:db], can: [read]}
- {to: [group:db], can: [silence], matchers: ['alertname=~"DiskFull|Slow"']}
- {to: [group:db], can: [override], matchers: [alertname=DiskFull]}
""".replace("HASH", hashlib.sha256(b"token").hexdigest())
BROKEN_TEMPLATE = """
route: {receiver: chat, group_wait: 1ms, group_interval: 100ms, repeat_interval: 1ms}
receivers: [{name: chat, webhook_configs: [{url: 'http://127.0.0.1:9/{{ template "missing" . }}'}]}]
"""
POLICY = """
silence_policy: {max_duration: 1h, comment_pattern: main, require_one_of: [alertname], max_alerts: 9}
"""


def moment(**offset: float) -> str:
    return (datetime.now(UTC) + timedelta(**offset)).strftime("%Y-%m-%dT%H:%M:%SZ")


def alert(name: str, team: str, pod: int = 0, severity: str = "warning", **members: str) -> dict[str, Any]:
    labels = {
        **{"alertname": name, "team": team, "severity": severity, "cluster": "eu-1", "env": "production"},
        **{"namespace": team, "pod": f"{team}-{pod}", "container": "main", "node": f"node-{team}"},
        **{"job": "kubelet", "instance": f"10.0.0.{pod}:10250", "prometheus": "monitoring/k8s"},
    }
    annotations = {"summary": f"{name} in <{team}>", "description": f'Pod "{team}-{pod}" is at 97 %.'}
    return {"labels": labels, "annotations": annotations, **members}


def silence(*names: str, **members: Any) -> dict[str, Any]:
    matchers = [{"name": "alertname", "value": name, "isRegex": False, "isEqual": True} for name in names]
    times = {"startsAt": moment(), "endsAt": moment(hours=2)}
    return {"matchers": matchers, **times, "createdBy": "on-call", "comment": "maintenance", **members}


class Hook(BaseHTTPRequestHandler):
    links: queue.Queue[str] = queue.Queue()

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.path == "/page":
            self.links.put(urlsplit(json.loads(body)["ackURL"]).path)
        self.send_response(400 if self.path.startswith("/refuse") else 200)
        self.end_headers()

    def log_message(self, *_: Any) -> None:
        pass


class Client:
    """Each of its requests must get the expected status, and is checked against the contract."""

    def __init__(self, server: Server, contract: Contract, headers: dict[str, str]) -> None:
        self.server, self.contract, self.headers = server, contract, headers

    def send(self, method: str, target: str, status: int = 200, body: Any = None, **headers: str) -> Exchange:
        """A body that is not text is sent as JSON."""
        sent = None if isinstance(body, str) else body
        fields = {"Content-Type": "application/json"} if body is not None else {}
        fields |= self.headers | {name.replace("_", "-"): value for name, value in headers.items()}
        answer = self.server.request(method, target, body if sent is None else json.dumps(sent), fields)
        return self._checked(Exchange(method, target, sent, *answer), status)

    def get(self, target: str) -> Any:
        return self.send("GET", target).values()[0]

    def post(self, target: str, body: Any) -> Any:
        return self.send("POST", target, body=body).values()[0]

    def wait(self, target: str, holds: Callable[[Any], object]) -> None:
        end = time.monotonic() + 30
        while not holds(json.loads(self.server.request("GET", target, None, self.headers)[2])):
            if time.monotonic() > end:
                raise TestError(f"waited in vain for {target}")
            time.sleep(0.05)

    @contextmanager
    def stream(self) -> Iterator[None]:
        """Checks the four first events, and keeps the stream open."""
        with closing(
            http.client.HTTPConnection(self.server.host, self.server.port, timeout=30)
        ) as connection:
            connection.request("GET", OWN + "stream", headers=self.headers)
            answer = connection.getresponse()
            text = "".join(answer.readline().decode() for _ in range(4 * 3))
            headers = {name.lower(): value for name, value in answer.getheaders()}
            self._checked(Exchange("GET", OWN + "stream", None, answer.status, headers, text), 200)
            yield

    def _checked(self, exchange: Exchange, status: int) -> Exchange:
        if exchange.status != status:
            request = f"{exchange.method} {exchange.target}"
            raise TestError(f"{request}: {exchange.status}, not {status}: {exchange.text[:300]}")
        self.contract.check(exchange)
        return exchange


def fill(node: Client) -> None:
    """Makes alerts that are delivered, refused, silenced, inhibited, muted and resolved, or wait."""
    ids = [
        node.post(V2 + "silences", body)["silenceID"]
        for body in (
            silence("CertificateExpires", annotations={"ticket": "OPS-1"}),
            silence("Upgrade", startsAt=moment(hours=1)),
            silence("Never", "Both"),
        )
    ]
    node.post(V2 + "silences", silence("Upgrade", startsAt=moment(minutes=90), id=ids[1]))
    node.send("DELETE", V2 + "silence/" + node.post(V2 + "silences", silence("Over"))["silenceID"])
    node.get(V2 + "silence/" + ids[0])
    source = {"startsAt": moment(minutes=-5), "generatorURL": "http://127.0.0.1/graph?g0.expr=up%3D%3D0"}
    alerts = [alert("DiskFull", "db", pod, "critical", **source) for pod in range(2)]
    alerts += [alert("Slow", "web"), alert("JobFailed", "batch"), alert("CertificateExpires", "edge")]
    alerts += [
        alert("NodeDown", "infra", severity="critical"),
        alert("PodDown", "infra"),
        # Not inhibited, so its group's next page is not for the other alert.
        alert("PodDown", "infra", 1, "critical"),
        *(alert(name, "shop") for name in ("CartSlow", "CartDown")),
        alert("Blip", "ci", **source),
    ]
    node.send("POST", V2 + "alerts", body=alerts)
    revision = node.get(OWN + "alerts")["revision"]
    node.send("POST", V2 + "alerts", body=[alert("Blip", "ci", endsAt=moment(seconds=-1), **source)])
    node.wait(OWN + "failures", bool)
    node.wait(OWN + "groups", lambda groups: any(group["waiting"] == "pause" for group in groups))
    for selection in ("receiver=phone-.", "outcome=failed", "kind=alert&status=resolved"):
        node.wait(OWN + "history?" + selection, lambda page: page["records"])
    node.wait(OWN + "history?receiver=tickets", lambda page: "twilio" in str(page["records"]))
    node.get(f"{OWN}alerts?since={revision}&until={revision}x")


def read(node: Client) -> None:
    node.send("POST", OWN + "heartbeats/backup", 204)
    node.send("POST", OWN + "heartbeats/restore", 404)
    node.send("GET", OWN + "heartbeats/backup", 204)
    node.send("GET", OWN + "heartbeats/restore", 404)
    for path in ("alerts", "alerts/groups", "receivers", "silences", "status"):
        node.get(V2 + path)
        node.send("GET", V2 + path, 406, Accept="text/html")
    for path in (
        "bootstrap",
        "escalations",
        "explain",
        "failures",
        "groups",
        "groups?forecast=escalating",
        "heartbeats",
        "inhibitions",
        "intervals",
        "oncall",
        "routes",
    ):
        node.get(OWN + path)
    for target in (V2 + "alerts", V2 + "alerts/groups", V2 + "silences", OWN + "silences"):
        tag = node.send("GET", target, If_None_Match='"none"').headers["etag"]
        node.send("GET", target, 304, If_None_Match=tag)
    selection = (
        "?filter=team=db&active=true&silenced=false&inhibited=false&receiver=d.*&receiver_matchers=a=''"
    )
    for target in (V2 + "alerts", V2 + "alerts/groups", OWN + "alerts", OWN + "explain", OWN + "groups"):
        node.get(target + selection)
    node.get(f"{OWN}oncall?start={moment()}&end={moment(days=14)}")
    for team in ("db", "batch"):
        node.post(
            OWN + "routes/test", {"labels": alert("CertificateExpires", team)["labels"], "at": moment()}
        )
    everything = [{"name": "cluster", "value": "eu-.*", "isRegex": True}]
    for matchers in (everything, silence("Never", "Both")["matchers"]):
        node.post(OWN + "silences/preview", {"matchers": matchers, "limit": 2, "severityLabel": "severity"})
    for path in ("/-/healthy", "/-/ready"):
        node.send("GET", path)
        node.send("HEAD", path)
    node.send("GET", "/metrics")
    protobuf = "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited"
    node.send("GET", "/metrics", Accept=protobuf)
    node.send("GET", "/")
    node.send("GET", "/ui/silences", 302)


def make_mistakes(node: Client) -> None:
    for path in ("alerts", "alerts/groups", "silences"):
        node.send("GET", V2 + path + "?filter=%7B%22", 400)
    node.send("GET", V2 + "receivers?receiver_matchers=%7B%22", 400)
    for path in ("alerts", "explain", "groups", "silences"):
        node.send("GET", OWN + path + "?filter=%7B%22", 400)
    for path in ("history?kind=x", "inhibitions?limit=-1", "intervals?from=soon", "oncall?end=soon"):
        node.send("GET", OWN + path, 400)
    with_object = ("routes/test", "silences/preview", "alerts/resolve", "oncall/swap", "pages")
    for target in (V2 + "alerts", V2 + "silences", *(OWN + path for path in with_object)):
        node.send("POST", target, 400, "{")
        node.send("POST", target, 415, "{}", Content_Type="text/plain")
        node.send("POST", target, 422, "")
    for path in with_object:
        node.send("POST", OWN + path, 413, " " * (1 << 20) + "{}")
    node.send("POST", V2 + "alerts", 400, [alert("Slow", "web"), {"labels": {}}])
    node.send("POST", V2 + "alerts", 422, [alert("Slow", "web"), {}])
    node.send("POST", V2 + "silences", 400, silence("A", endsAt=moment(hours=-1)))
    node.send("POST", V2 + "silences", 404, silence("A", id=UNKNOWN_ID))
    for method in ("GET", "DELETE"):
        node.send(method, V2 + "silence/" + UNKNOWN_ID, 404)
        node.send(method, V2 + "silence/x", 422)
    node.send("GET", V2 + "silence/" + UNKNOWN_ID, 406, Accept="text/html")


def escalate(node: Client) -> None:
    target = ESCALATE + "team%3Ddb"
    node.send("GET", target, 200)
    node.send("GET", ESCALATE + "team%3Dweb", 409)
    node.send("GET", OWN + "alerts/escalate", 400)
    node.post(target, {"createdBy": "on-call"})
    node.send("POST", ESCALATE + "team%3Dweb", 409, {"createdBy": "on-call"})
    node.send("POST", OWN + "alerts/escalate", 400, {})
    for status, body in ((413, " " * (1 << 20) + "{}"), (422, "")):
        node.send("POST", target, status, body)
    node.send("POST", target, 415, "{}", Content_Type="text/plain")


def acknowledge(node: Client, link: str) -> None:
    form = {"Content_Type": "application/x-www-form-urlencoded"}
    for method in ("GET", "HEAD", "POST"):
        node.send(method, link[:-1], 403)
    node.send("GET", link)
    node.send("HEAD", link)
    node.send("POST", link, 400, "duration=25h", **form)
    node.send("POST", link, 200, "createdBy=on-call&duration=4h", **form)
    node.send("POST", link[:-1] + "/call", 403, "Digits=1", **form)
    node.send("POST", link + "/call", 200, "Digits=2", **form)
    node.post(V2 + "silences", silence("Slow", annotations={"amserver_ack": "true"}))
    for target in (V2 + "alerts", V2 + "silences", OWN + "explain", OWN + "groups"):
        node.get(target)


def hand_over(node: Client) -> None:
    matchers = [{"name": "amserver_on_call", "value": "duty", "isRegex": False}]
    override = silence(matchers=matchers, annotations={"amserver_override": "phone-2"})
    node.post(V2 + "silences", override)
    node.wait(OWN + "history?kind=turn", lambda page: any("override" in turn for turn in page["records"]))
    node.get(OWN + "history?kind=turn")
    node.get(OWN + "oncall?receiver=duty&member=phone-2")
    node.get(f"{OWN}oncall?start={moment(days=-1)}")
    node.send("GET", OWN + "oncall?format=ics")
    for path in ("oncall", "oncall/calendar-url"):
        node.send("GET", OWN + path + "?member=nobody", 404)
    calendar = urlsplit(node.get(OWN + "oncall/calendar-url?receiver=duty&member=phone-2")["url"]).path
    for method in ("GET", "HEAD"):
        node.send(method, calendar)
        node.send(method, calendar.replace("/calendar/", "/calendar/AAAA"), 403)


def swap(node: Client) -> None:
    node.get(OWN + "oncall/me?createdBy=phone-1")
    node.send("GET", OWN + "oncall/me?createdBy=%20", 400)
    [duty] = node.get(f"{OWN}oncall?receiver=duty&start={moment(days=8)}&end={moment(days=15)}")
    body = {"shifts": [shift | {"receiver": "duty"} for shift in duty["shifts"]], "createdBy": "phone-1"}
    node.post(OWN + "oncall/swap", body | {"dryRun": True})
    node.post(OWN + "oncall/swap", body)
    node.send("POST", OWN + "oncall/swap", 409, body)


def page(node: Client) -> None:
    pages = OWN + "pages"
    body = {
        "requestID": "1",
        "receiver": "desk",
        "summary": "Help",
        "link": "http://127.0.0.1/",
        "createdBy": "a",
    }
    sent = node.post(pages, body)
    own = f"{pages}/{sent['id']}"
    node.wait(own, lambda status: len(status["deliveries"]) == 2)
    node.get(pages + "?createdBy=a")
    node.post(V2 + "silences", silence("ManualPage", annotations={"amserver_ack": "true"}))
    node.get(own)
    node.post(V2 + "silences", silence("ManualPage"))
    node.get(pages + "/preview?receiver=duty")
    node.send("DELETE", own, 400)
    node.send("DELETE", own + "?createdBy=a")
    node.get(own)
    node.send("GET", pages + "/x", 404)
    node.send("DELETE", pages + "/x?createdBy=a", 404)
    for target in (pages + "?createdBy=%20", pages + "/preview"):
        node.send("GET", target, 400)
    for name, status in {"chat": 404, "backup": 409}.items():
        node.send("GET", f"{pages}/preview?receiver={name}", status)
        node.send("POST", pages, status, body | {"requestID": "2", "receiver": name})
    for number in range(2, 22):
        node.send("POST", pages, 200 if number <= 20 else 429, body | {"requestID": str(number)})


def send_inbound(node: Client) -> None:
    signed = urlsplit(node.get(OWN + "inbound-url?name=uptime")["url"]).path
    node.send("GET", OWN + "inbound-url?name=other", 404)
    for method in ("POST", "PUT"):
        for path in (OWN + "inbound/uptime", signed):
            node.send(method, path, body={"checks": [{"name": "Shop"}]})
            node.send(method, path, 400, body="[" * 501)
        node.send(method, OWN + "inbound/other", 404, body={})
        node.send(method, signed + "A", 403, body={})
    fingerprints = [one["alert"]["fingerprint"] for one in node.get(OWN + "explain?filter=alertname=Shop")]
    node.send("POST", OWN + "alerts/resolve", body={"fingerprints": fingerprints, "createdBy": "primary"})


def reload(node: Client) -> None:
    node.send("POST", "/-/reload")
    node.server.write("alertmanager.yml", "route: {receiver: nobody}")
    node.send("POST", "/-/reload", 500)
    node.wait(OWN + "history?kind=config", lambda page: len(page["records"]) == 3)
    node.get(OWN + "status")


def read_history(node: Client, peer: Client) -> None:
    node.get(OWN + "history")
    cursor = node.get(OWN + "history?limit=1")["cursor"]
    node.get(f"{OWN}history?cursor={cursor}&kind=notification&maxAlerts=1&start={moment(hours=-1)}")
    node.send("GET", OWN + "history?format=ndjson&kind=config&kind=member")
    for kind in ("notification", "silence"):
        peer.wait(f"{OWN}history?kind={kind}", lambda page: page["records"])
        peer.get(f"{OWN}history?kind={kind}&limit=2")


def be_refused(node: Client, link: str) -> None:
    """The node has users, is read-only, has no history and allows one stream."""
    Client(node.server, node.contract, {}).send("GET", V2 + "alerts", 401)
    node.send("POST", V2 + "silences", 403, silence("A"))
    node.send("DELETE", V2 + "silence/" + UNKNOWN_ID, 403)
    node.send("DELETE", OWN + "pages/x", 403)
    node.send("POST", OWN + "oncall/swap", 403, {})
    node.send("POST", link, 403)
    node.send("GET", OWN + "history", 503)
    for target in (V2 + "status", OWN + "status", OWN + "bootstrap"):
        node.get(target)
    with node.stream():
        node.send("GET", OWN + "stream", 503)


def use_rights(member: Client) -> None:
    """The node has an access file and a policy for silences."""
    nobody = Client(member.server, member.contract, {})
    sender = Client(member.server, member.contract, {"Authorization": "Bearer token"})
    nobody.send("GET", "/-/ready")
    nobody.send("GET", V2 + "alerts", 401)
    sender.send("POST", V2 + "alerts", body=[alert("Blip", "batch")])
    sender.send("GET", V2 + "alerts", 403)
    member.send("POST", "/-/reload", 403)
    member.post(V2 + "silences", silence("DiskFull"))
    member.send("POST", V2 + "silences", 400, silence("Slow"))
    member.send("POST", V2 + "silences", 403, silence("NodeDown"))
    member.send("POST", V2 + "silences", 403, silence("DiskFull"), Sec_Fetch_Site="cross-site")
    member.send("GET", ESCALATE + "alertname%3DBlip", 403)
    member.send("POST", ESCALATE + "alertname%3DBlip", 403, "{}")
    member.get(OWN + "bootstrap")
    member.get(OWN + "oncall")
    member.send("GET", "/sign-in", 302)


def compare(shadow: Client) -> None:
    shadow.server.write("alertmanager.yml", BROKEN_TEMPLATE)
    shadow.send("POST", "/-/reload")
    shadow.wait(OWN + "shadow", lambda result: "warmUpEndsAt" in result)
    shadow.send("POST", V2 + "alerts", body=[alert("OnlyHere", "db")])
    shadow.wait(OWN + "shadow", lambda result: result["differences"])
    shadow.get(OWN + "shadow")


def play(program: str, contract: Contract, stack: ExitStack) -> None:
    hook = stack.enter_context(ThreadingHTTPServer(("127.0.0.1", 0), Hook))
    threading.Thread(target=hook.serve_forever, daemon=True).start()
    stack.callback(hook.shutdown)
    days = [(datetime.now(UTC) + timedelta(days=n)).strftime("%A").lower() for n in (0, 1)]
    text = CONFIGURATION.replace("HOOK", f"http://127.0.0.1:{hook.server_port}").replace(
        "DAYS", ",".join(days)
    )
    # So the first member is on call in every week, and the override changes that.
    text = text.replace("YESTERDAY", moment(days=-1)[:10])

    def start(headers: dict[str, str], *flags: str, more: str = "") -> Client:
        server = Server(program, text + more, ["--web.ack-key-file=ack.key", *flags])
        stack.callback(server.stop)
        server.write("ack.key", "k" * 32)
        server.write("web.yml", USERS)
        server.write("access.yml", ACCESS)
        server.write("public.yml", "grants: [{to: [anyone], can: [read, send]}]")
        return Client(server.start(), contract, headers)

    cluster = ("--cluster.gossip-interval=20ms", "--cluster.settle-timeout=1ms")
    address = f"127.0.0.1:{free_port()}"
    node = start(
        {"X-User": "on-call"},
        *(
            *cluster,
            "--cluster.listen-address=" + address,
            "--cluster.peer-name=a",
            "--web.user-header=X-User",
        ),
        f"--web.ui-defaults={ROOT}/examples/ui-defaults.yml",
    )
    peer = start(
        {},
        *(*cluster, "--cluster.listen-address=127.0.0.1:0", "--cluster.peer-name=b"),
        "--cluster.peer=" + address,
    )
    node.wait(V2 + "status", lambda status: len(status["cluster"]["peers"]) == 2)
    fill(node)
    link = Hook.links.get(timeout=30)
    read(node)
    make_mistakes(node)
    escalate(node)
    acknowledge(node, link)
    hand_over(node)
    send_inbound(node)
    reload(node)
    read_history(node, peer)
    node.send("GET", OWN + "shadow", 404)
    trial = ("--shadow", "--shadow.warm-up=0s", "--cluster.peer=" + address)
    compare(start({}, *cluster, *trial, "--cluster.listen-address=127.0.0.1:0"))
    # A node that has started without its state does not know the alerts of the link.
    alone = start({}, "--cluster.listen-address=")
    alone.send("POST", link, 409)
    swap(alone)
    page(alone)
    restricted = start(
        {"Authorization": "Basic " + base64.b64encode(b"reader:U*U").decode()},
        *("--cluster.listen-address=", "--web.config.file=web.yml", "--web.read-only"),
        *("--history.retention=0s", "--web.max-streams=1"),
    )
    be_refused(restricted, link)
    member = {"X-User": "on-call", "X-Groups": "db"}
    use_rights(start(member, "--cluster.listen-address=", "--web.access-file=access.yml", more=POLICY))
    reader = start({}, "--cluster.listen-address=", "--web.access-file=public.yml")
    reader.get(OWN + "bootstrap")
    reader.send("GET", "/sign-in", 401)


def main(program: str, file: str = str(ROOT / "api/openapi.yaml")) -> int:
    contract = Contract(Path(file))
    with ExitStack() as stack:
        play(program, contract, stack)
    unseen = contract.unseen()
    faults = contract.faults + [f"described, but never seen: {name}" for name in sorted(unseen - UNSEEN)]
    for fault in faults:
        print(fault)
    print(f"{contract.count} responses, {len(faults)} faults")
    return 1 if faults else 0


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    sys.exit(main(*sys.argv[1:]))
