"""Mocks of Slack, Telegram and a proxy. delivery/buttons verifies the first two with their SDKs."""

import contextlib
import itertools
import json
import select
import socket
import socketserver
import ssl
import threading
from typing import Any
from urllib.parse import parse_qsl

from websockets.exceptions import ConnectionClosed
from websockets.sync.server import ServerConnection, serve

from scenarios.support.receiver import Receiver, Request, Response
from scenarios.support.waiting import eventually

Json = dict[str, Any]


def content(request: Request) -> Json:
    """The decoded body, which is JSON or a form."""
    if "json" in request.headers.get("Content-Type", ""):
        return json.loads(request.body or "{}")
    return dict(parse_qsl(request.body.decode()))


class Service(Receiver):
    """An API that only accepts posts, and responds with JSON."""

    await_timeout = 30

    def respond(self, request: Request) -> Response:
        status, body = self.answer(request) if request.method == "POST" else (501, {})
        return Response.of_json(body, status)

    def answer(self, request: Request) -> tuple[int, Json]:
        raise NotImplementedError

    def calls(self, method: str) -> list[Request]:
        """The calls so far of this method of the API."""
        return [one for one in self.requests if one.method == "POST" and one.target.endswith("/" + method)]

    def message(self, method: str, text: str) -> Json:
        """Waits for a message with this text."""
        return eventually(
            f"{method} with {text}",
            lambda: next(
                (body for body in map(content, self.calls(method)) if text in json.dumps(body)), None
            ),
            self.await_timeout,
        )


class Hanging(Service):
    def answer(self, request: Request) -> tuple[int, Json]:
        self.closing.wait()
        return 504, {}


class Slack(Service):
    """An app in Socket Mode. A socket URL works once, and the app-level token alone gets one."""

    BOT_TOKEN = "xoxb-hush-bot"

    def __init__(self, tls: ssl.SSLContext | None = None) -> None:
        super().__init__(tls=tls)
        self.sockets: list[ServerConnection] = []
        # "open 1", "close 1", …
        self.events: list[str] = []
        self.confirmed: list[str] = []
        self.rejection = ""
        self.tickets: set[str] = set()
        self.numbers = itertools.count(1)
        self.socket_numbers = itertools.count(1)
        self.socket_server = serve(self.hold, "127.0.0.1", 0, ssl=tls, ping_interval=None)
        self.socket_url = f"{'wss' if tls else 'ws'}://127.0.0.1:{self.socket_server.socket.getsockname()[1]}"
        threading.Thread(target=self.socket_server.serve_forever, daemon=True).start()

    def server_close(self) -> None:
        self.socket_server.shutdown()
        super().server_close()

    def answer(self, request: Request) -> tuple[int, Json]:
        authorization = request.headers.get("Authorization", "")
        if request.path == "/api/apps.connections.open":
            if self.rejection or not authorization.startswith("Bearer xapp-"):
                # A service may repeat what it was sent.
                error = f"{self.rejection or 'not_allowed_token_type'} {authorization}"
                return 200, {"ok": False, "error": error}
            path = f"/link/?ticket=hush-{next(self.numbers)}"
            self.tickets.add(path)
            return 200, {"ok": True, "url": self.socket_url + path}
        if request.path == "/api/chat.postMessage" and authorization != "Bearer " + self.BOT_TOKEN:
            return 200, {"ok": False, "error": "invalid_auth"}
        return 200, {"ok": True}

    def hold(self, connection: ServerConnection) -> None:
        assert connection.request
        self.tickets.remove(connection.request.path)
        number = next(self.socket_numbers)
        self.events.append(f"open {number}")
        with contextlib.suppress(ConnectionClosed):
            connection.send(json.dumps({"type": "hello", "num_connections": len(self.sockets) + 1}))
            self.sockets.append(connection)
            for text in connection:
                self.confirmed.append(json.loads(text)["envelope_id"])
        if connection in self.sockets:
            self.sockets.remove(connection)
        self.events.append(f"close {number}")

    def press(self, button: Json, user: str = "duty", at: int = 0) -> str:
        """Sends an envelope, and waits for its confirmation. Returns its id."""
        name = f"envelope-{next(self.numbers)}"
        payload = {
            "type": "block_actions",
            "user": {"id": "U1", "username": user},
            "actions": [{"type": "button", "action_id": button["action_id"], "value": button["value"]}],
            "response_url": f"{self.url}/actions/hush/{name}",
        }
        text = json.dumps({"type": "interactive", "envelope_id": name, "payload": payload})
        self.sockets[at].send(text)
        eventually("the confirmation", lambda: name in self.confirmed, timeout=3)
        return name

    def response(self, envelope: str) -> Request:
        return eventually("a post to response_url", lambda: self.calls(envelope), self.await_timeout)[0]


class Telegram(Service):
    """A bot. An offset confirms all updates before it, and a second poll ends the first with 409."""

    TOKEN = "4711:hush-telegram"

    def __init__(self) -> None:
        super().__init__()
        self.updates: list[Json] = []
        self.has_webhook = False
        self.changed = threading.Condition()
        self.latest_poll: Request | None = None
        self.numbers = itertools.count(500)

    def answer(self, request: Request) -> tuple[int, Json]:
        prefix, method = request.path.rsplit("/", 1)
        if prefix != "/bot" + self.TOKEN:
            return 401, {"ok": False, "error_code": 401, "description": "Unauthorized"}
        if method == "getUpdates":
            return self.poll(request)
        results = {"getMe": {"id": 4711, "is_bot": True, "first_name": "alerts"}, "sendMessage": {}}
        return 200, {"ok": True, "result": results.get(method, True)}

    def poll(self, request: Request) -> tuple[int, Json]:
        body = content(request)
        with self.changed:
            self.latest_poll = request
            self.updates = [u for u in self.updates if u["update_id"] >= int(body.get("offset", 0))]
            self.changed.notify_all()
            self.changed.wait_for(
                lambda: self.updates or self.has_webhook or self.latest_poll is not request,
                timeout=min(float(body.get("timeout", 0)), 50),
            )
            if self.has_webhook or self.latest_poll is not request:
                why = "can't use getUpdates method while webhook is active"
                why = why if self.has_webhook else "terminated by other getUpdates request"
                return 409, {"ok": False, "error_code": 409, "description": "Conflict: " + why}
            return 200, {"ok": True, "result": self.updates[: int(body.get("limit", 100))]}

    def set_webhook(self, is_set: bool) -> None:
        with self.changed:
            self.has_webhook = is_set
            self.changed.notify_all()

    def press(self, data: str, **user: str) -> str:
        """Returns the id of the query."""
        with self.changed:
            number = next(self.numbers)
            sender = {"id": 7, "is_bot": False, "first_name": "On call", **user}
            query = {"id": f"query-{number}", "from": sender, "chat_instance": "1", "data": data}
            self.updates.append({"update_id": number, "callback_query": query})
            self.changed.notify_all()
        return f"query-{number}"


class Proxy(socketserver.ThreadingTCPServer):
    """Tunnels to ports of loopback for the user `u` with the password `hush-proxy`: CONNECT or SOCKS 5."""

    daemon_threads = True

    def __init__(self, scheme: str, tls: ssl.SSLContext) -> None:
        super().__init__(("127.0.0.1", 0), Tunnel)
        self.scheme = scheme
        self.ports: set[int] = set()
        if scheme == "https":
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"{scheme}://u:hush-proxy@127.0.0.1:{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def server_close(self) -> None:
        self.shutdown()
        super().server_close()


class Tunnel(socketserver.StreamRequestHandler):
    server: Proxy
    rbufsize = 0

    def handle(self) -> None:
        port = self.socks() if self.server.scheme == "socks5" else self.connect()
        self.server.ports.add(port)
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)) as far:
            other = {self.request: far, far: self.request}
            while data := (ready := select.select(list(other), [], [])[0][0]).recv(65536):
                other[ready].sendall(data)

    def connect(self) -> int:
        lines = list(iter(lambda: self.rfile.readline().decode().strip(), ""))
        assert "Proxy-Authorization: Basic dTpodXNoLXByb3h5" in lines, lines
        self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
        return int(lines[0].split()[1].rsplit(":", 1)[1])

    def socks(self) -> int:
        assert 2 in self.rfile.read(self.rfile.read(2)[1])
        self.wfile.write(b"\x05\x02")
        assert self.rfile.read(14) == b"\x01\x01u\x0ahush-proxy"
        self.wfile.write(b"\x01\x00")
        self.rfile.read(self.rfile.read(1)[0] if self.rfile.read(4)[3] == 3 else 4)
        port = int.from_bytes(self.rfile.read(2))
        self.wfile.write(b"\x05\x00\x00\x01" + bytes(6))
        return port
