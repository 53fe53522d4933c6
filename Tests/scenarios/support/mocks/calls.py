"""Mocks of Twilio and Pushover. delivery/calls verifies the first with Twilio's package."""

import base64
import re
from typing import Any
from xml.etree import ElementTree

from scenarios.support.receiver import Receiver, Request, Response

ACCOUNT, AUTH_TOKEN, APP_TOKEN = "AC" + "0" * 32, "twilio-token", "pushover-token"
# A status and a JSON body.
Answer = tuple[int, dict[str, Any]]


class Mock(Receiver):
    """A receiver that responds with JSON."""

    await_timeout = 60

    def respond(self, request: Request) -> Response:
        status, body = self.answer(request)
        return Response.of_json(body, status)

    def answer(self, request: Request) -> Answer:
        return 200, {}


class Twilio(Mock):
    """Rejects what Twilio rejects. Every call and message has the same final status."""

    def __init__(self, status: str, rejections: tuple[Answer, ...] = ()) -> None:
        super().__init__()
        self.status, self.rejections = status, list(rejections)
        self.sids: list[str] = []

    def answer(self, request: Request) -> Answer:
        credentials = base64.b64encode(f"{ACCOUNT}:{AUTH_TOKEN}".encode()).decode()
        if request.headers["Authorization"] != f"Basic {credentials}":
            return 401, {"code": 20003, "message": "Authenticate", "status": 401}
        pattern = rf"/2010-04-01/Accounts/{ACCOUNT}/(Calls|Messages)(?:/(\w+))?\.json"
        found = re.fullmatch(pattern, request.path)
        if found and request.method == "GET" and found[2] in self.sids:
            code = 30003 if self.status == "undelivered" else None
            return 200, {"sid": found[2], "status": self.status, "error_code": code}
        if not found or found[2] or request.method != "POST":
            return 404, {"code": 20404, "message": "The requested resource was not found", "status": 404}
        if self.rejections:
            return self.rejections.pop(0)
        name, max_length = ("Twiml", 4000) if found[1] == "Calls" else ("Body", 1600)
        if not {"To", "From", name} <= request.fields.keys() or len(request.fields[name]) > max_length:
            return 400, {"code": 21602, "message": "A field is missing or too long", "status": 400}
        if name == "Twiml":
            ElementTree.fromstring(request.fields[name])
        self.sids.append(("CA" if name == "Twiml" else "SM") + f"{len(self.sids):032x}")
        return 201, {"sid": self.sids[-1], "status": "queued"}


class Pushover(Mock):
    """Gives receipts for priority 2. A receipt is the title of its message, padded to 30 characters."""

    def __init__(self) -> None:
        super().__init__()
        self.pressed: dict[str, bool] = {}
        self.is_rejecting = False

    def answer(self, request: Request) -> Answer:
        if request.fields.get("token") != APP_TOKEN:
            return 400, {"token": "invalid", "errors": ["application token is invalid"], "status": 0}
        if (request.method, request.path) == ("POST", "/1/messages.json"):
            if request.fields["priority"] != "2":
                return 200, {"status": 1}
            self.pressed[request.fields["title"]] = False
            return 200, {"status": 1, "receipt": request.fields["title"].ljust(30, "0")}
        found = re.fullmatch(r"/1/receipts/([A-Za-z]+)0*(/cancel)?\.json", request.path)
        if not found or found[1] not in self.pressed or request.method != ("POST" if found[2] else "GET"):
            return 404, {"receipt": "not found", "errors": ["receipt not found"], "status": 0}
        if self.is_rejecting:
            return 200, {"status": 0, "errors": [f"{APP_TOKEN} is suspended"]}
        if found[2]:
            return 200, {"status": 1}
        is_pressed = self.pressed[found[1]]
        user = "user-key" if is_pressed else ""
        return 200, {"status": 1, "acknowledged": int(is_pressed), "acknowledged_by": user, "expired": 0}
