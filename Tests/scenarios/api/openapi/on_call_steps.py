"""Requests for escalations, acknowledgements, shifts and pages."""

from pathlib import Path
from urllib.parse import urlsplit

from scenarios.api.openapi.client import ESCALATE, OWN, V2, Client
from scenarios.api.openapi.samples import moment, silence


def escalate(node: Client) -> None:
    target = ESCALATE + "team%3Ddb"
    node.send("GET", target, 200)
    node.send("GET", ESCALATE + "team%3Dweb", 409)
    node.send("GET", OWN + "alerts/escalate", 400)
    node.post(target, {"createdBy": "on-call"})
    node.send("GET", OWN + "explain?filter=team%3Ddb", 200)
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
    node.post(OWN + "oncall/preview", duty["shifts"][0] | {"receiver": "duty"})
    node.post(OWN + "oncall/preview", duty["shifts"][0] | {"member": "robot", "for": "chat"})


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
    node.post(V2 + "silences", silence("ManualPage", endsAt=moment(days=2)))
    node.get(pages + "/preview?receiver=duty")
    node.get(pages + "/preview?receiver=chat")
    node.send("DELETE", own, 400)
    node.send("DELETE", own + "?createdBy=a")
    node.get(own)
    node.send("GET", pages + "/x", 404)
    node.send("DELETE", pages + "/x?createdBy=a", 404)
    for target in (pages + "?createdBy=%20", pages + "/preview"):
        node.send("GET", target, 400)
    for name, status in {"robot": 404, "spare": 409}.items():
        node.send("GET", f"{pages}/preview?receiver={name}", status)
        node.send("POST", pages, status, body | {"requestID": "2", "receiver": name})
    for number in range(2, 22):
        node.send("POST", pages, 200 if number <= 20 else 429, body | {"requestID": str(number)})


def lose_holiday(node: Client) -> None:
    matchers = [{"name": "amserver_member", "value": "phone-1", "isRegex": False}]
    node.post(V2 + "silences", silence(matchers=matchers, annotations={"amserver_override": "phone-2"}))
    file = Path(node.server.configuration)
    file.write_text(file.read_text().replace("phone-2", "phone-9"))
    node.send("POST", "/-/reload")
    node.send("GET", V2 + "silences", 200, AMServer_Overrides="include")
    for path in ("silences", "oncall", "oncall/me?createdBy=phone-1"):
        node.get(OWN + path)
