"""Requests for alerts, silences, the history and the state of a server."""

from urllib.parse import urlsplit

from scenarios.api.openapi.client import OWN, UNKNOWN_ID, V2, Client
from scenarios.api.openapi.samples import BROKEN_TEMPLATE, alert, moment, silence


def fill(node: Client) -> None:
    """Makes alerts that are delivered, rejected, silenced, inhibited, muted and resolved, or wait."""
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
        "groups?forecast=none",
        "groups?alerts=1,2",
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
    with_object = (
        "routes/test",
        "silences/preview",
        "alerts/resolve",
        "oncall/swap",
        "oncall/preview",
        "pages",
    )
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


def let_expire(node: Client) -> None:
    source = {"endsAt": moment(seconds=8), "generatorURL": "http://127.0.0.1/graph?g0.expr=up%3D%3D0"}
    node.send("POST", V2 + "alerts", body=[alert("Deleted", "ci", **source)])
    node.wait(OWN + "alerts?onlyUnconfirmed=true", lambda changes: changes["alerts"])
    assert len(node.get(OWN + "alerts?onlyUnconfirmed=true")["alerts"]) == 1
    fingerprints = [one["alert"]["fingerprint"] for one in node.get(OWN + "explain?filter=alertname=Deleted")]
    body = {"fingerprints": fingerprints, "createdBy": "primary", "onlyUnconfirmed": True}
    node.send("POST", OWN + "alerts/resolve", body=body)


def reload(node: Client) -> None:
    node.send("POST", "/-/reload")
    node.server.write("alertmanager.yml", "route: {receiver: nobody}")
    node.send("POST", "/-/reload", 500)
    node.wait(OWN + "history?kind=config", lambda page: len(page["records"]) == 3)
    node.get(OWN + "status")


def read_history(node: Client, peer: Client) -> None:
    node.get(OWN + "history")
    # On a slow machine, retries push these records off the first page.
    causes = {"silence", "inhibitedBy", "timeIntervals"}
    node.wait(OWN + "history?kind=mute", lambda page: causes <= set().union(*page["records"]))
    cursor = node.get(OWN + "history?limit=1")["cursor"]
    node.get(f"{OWN}history?cursor={cursor}&kind=notification&maxAlerts=1&start={moment(hours=-1)}")
    node.send("GET", OWN + "history?format=ndjson&kind=config&kind=member")
    for kind in ("notification", "silence"):
        peer.wait(f"{OWN}history?kind={kind}", lambda page: page["records"])
        peer.get(f"{OWN}history?kind={kind}&limit=2")


def compare(shadow: Client, node: Client) -> None:
    shadow.wait(OWN + "shadow", lambda result: "warmUpEndsAt" in result)
    # Only the shadow has the alert that inhibits the other one.
    inhibited = alert("MutedHere", "cache")
    shadow.send("POST", V2 + "alerts", body=[alert("NodeDown", "cache", severity="critical"), inhibited])
    node.send("POST", V2 + "alerts", body=[inhibited])
    shadow.wait(OWN + "shadow", lambda result: any("mutedBy" in one for one in result["differences"]))
    shadow.server.write("alertmanager.yml", BROKEN_TEMPLATE)
    shadow.send("POST", "/-/reload")
    shadow.send("POST", V2 + "alerts", body=[alert("OnlyHere", "db")])
    shadow.wait(OWN + "shadow", lambda result: "would-fail" in [one["kind"] for one in result["differences"]])
    shadow.get(OWN + "shadow")
