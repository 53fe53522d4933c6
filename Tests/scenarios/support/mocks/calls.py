"""Twilio and Pushover on loopback, as far as calls.py needs them."""

import base64
import json
import re
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qsl, urlsplit
from xml.etree import ElementTree

ACCOUNT, AUTH_TOKEN, APP_TOKEN = "AC" + "0" * 32, "twilio-token", "pushover-token"
Answer = tuple[int, dict[str, Any]]


@dataclass
class Request:
    method: str
    path: str
    fields: dict[str, str]
    content_type: str | None
    authorization: str | None
    at: float = field(compare=False, default_factory=time.monotonic)


class Mock:
    """A server that records its requests, and answers them with JSON."""

    def __init__(self) -> None:
        self.requests: list[Request] = []
        mock = self

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                target = urlsplit(self.path)
                body = self.rfile.read(int(self.headers["Content-Length"] or 0)).decode()
                kind = self.headers["Content-Type"]
                fields = dict(parse_qsl(target.query) + (parse_qsl(body) if "form" in (kind or "") else []))
                request = Request(self.command, target.path, fields, kind, self.headers["Authorization"])
                status, answer = mock.answer(request)
                mock.requests.append(request)
                data = json.dumps(answer).encode()
                self.send_response(status)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(data)))
                self.end_headers()
                self.wfile.write(data)

            do_GET = do_POST

            def log_message(self, *_: object) -> None:
                pass

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.url = f"http://127.0.0.1:{server.server_port}"

    def answer(self, request: Request) -> Answer:
        return 200, {}

    def matching(self, method: str, pattern: str = "") -> list[Request]:
        return [one for one in self.requests if one.method == method and re.search(pattern, one.path)]

    def awaited(self, method: str, pattern: str = "", count: int = 1) -> Request:
        """The request with this number among those that match."""
        return until(f"{method} {pattern} {count}", lambda: self.matching(method, pattern)[count - 1 :])[0]


def until(what: str, condition: Callable[[], Any]) -> Any:
    """Waits for the first result that is true."""
    end = time.monotonic() + 60
    while not (result := condition()):
        assert time.monotonic() < end, f"waited in vain for {what}"
        time.sleep(0.1)
    return result


class Twilio(Mock):
    """Refuses what Twilio refuses. Every call and message has the same final status."""

    def __init__(self, status: str, refusals: tuple[Answer, ...] = ()) -> None:
        super().__init__()
        self.status, self.refusals = status, list(refusals)
        self.sids: list[str] = []

    def answer(self, request: Request) -> Answer:
        if request.authorization != "Basic " + base64.b64encode(f"{ACCOUNT}:{AUTH_TOKEN}".encode()).decode():
            return 401, {"code": 20003, "message": "Authenticate", "status": 401}
        pattern = rf"/2010-04-01/Accounts/{ACCOUNT}/(Calls|Messages)(?:/(\w+))?\.json"
        found = re.fullmatch(pattern, request.path)
        if found and request.method == "GET" and found[2] in self.sids:
            code = 30003 if self.status == "undelivered" else None
            return 200, {"sid": found[2], "status": self.status, "error_code": code}
        if not found or found[2] or request.method != "POST":
            return 404, {"code": 20404, "message": "The requested resource was not found", "status": 404}
        if self.refusals:
            return self.refusals.pop(0)
        name, longest = ("Twiml", 4000) if found[1] == "Calls" else ("Body", 1600)
        if not {"To", "From", name} <= request.fields.keys() or len(request.fields[name]) > longest:
            return 400, {"code": 21602, "message": "A field is missing or too long", "status": 400}
        if name == "Twiml":
            ElementTree.fromstring(request.fields[name])
        self.sids.append(("CA" if name == "Twiml" else "SM") + f"{len(self.sids):032x}")
        return 201, {"sid": self.sids[-1], "status": "queued"}


class Pushover(Mock):
    """Gives receipts for priority 2. A receipt is the title of its message, filled up to 30 characters."""

    def __init__(self) -> None:
        super().__init__()
        self.pressed: dict[str, bool] = {}
        self.is_refusing = False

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
        if self.is_refusing:
            return 200, {"status": 0, "errors": [f"{APP_TOKEN} is suspended"]}
        if found[2]:
            return 200, {"status": 1}
        is_pressed = self.pressed[found[1]]
        user = "user-key" if is_pressed else ""
        return 200, {"status": 1, "acknowledged": int(is_pressed), "acknowledged_by": user, "expired": 0}
