"""An HTTP server that records its requests. Webhooks and the mocks of services are built on it."""

import json
import re
import socket
import ssl
import threading
import time
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from email.message import Message
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qsl, urlsplit

from scenarios.support.waiting import TIMEOUT, eventually


@dataclass
class Request:
    method: str
    # The path with its query.
    target: str
    headers: Message
    body: bytes
    # Of time.monotonic().
    received_at: float
    # Identifies the connection.
    client_port: int

    @property
    def path(self) -> str:
        return urlsplit(self.target).path

    @property
    def json(self) -> Any:
        return json.loads(self.body)

    @property
    def fields(self) -> dict[str, str]:
        """The parameters of the query, and of the body if it is a form."""
        form = self.body.decode() if "form" in self.headers.get("Content-Type", "") else ""
        return dict(parse_qsl(urlsplit(self.target).query) + parse_qsl(form))


@dataclass
class Response:
    status: int = 200
    body: bytes = b""
    headers: Mapping[str, str] = field(default_factory=dict)

    @classmethod
    def of_json(cls, value: object, status: int = 200) -> "Response":
        return cls(status, json.dumps(value).encode(), {"Content-Type": "application/json"})


class Receiver(ThreadingHTTPServer):
    """Listens on loopback from its creation until `server_close`, or the end of a `with` block.

    It responds with 200, unless it is given `respond` or a subclass overrides that method. Each connection
    has a thread, so `respond` may block, for example on `closing` to imitate a receiver that hangs.
    If `respond` raises an exception, such as for a malformed request, closing the receiver raises it again.
    """

    request_queue_size = 4096
    # In seconds, for `awaited`.
    await_timeout: float = TIMEOUT

    def __init__(
        self,
        respond: Callable[[Request], Response] | None = None,
        *,
        tls: ssl.SSLContext | None = None,
        port: int = 0,
        keep_alive: bool = False,
        record: bool = True,
    ) -> None:
        self.requests: list[Request] = []
        self.errors: list[Exception] = []
        self.closing = threading.Event()
        self.responder, self.tls, self.keep_alive, self.record = respond, tls, keep_alive, record
        self.thread = threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True)
        super().__init__(("127.0.0.1", port), Handler)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}"
        self.thread.start()

    def respond(self, request: Request) -> Response:
        return self.responder(request) if self.responder else Response()

    def matching(self, method: str, pattern: str = "") -> list[Request]:
        """The requests so far with this method, and a path in which the pattern is found."""
        return [one for one in self.requests if one.method == method and re.search(pattern, one.path)]

    def awaited(self, method: str, pattern: str = "", count: int = 1) -> Request:
        """Waits for the matching request with this number, counting from 1."""
        what = f"request {count} of {method} {pattern}"
        return eventually(what, lambda: self.matching(method, pattern)[count - 1 :], self.await_timeout)[0]

    def finish_request(self, request: Any, client_address: Any) -> None:
        # The client may reject the certificate, or give up before the response.
        with suppress(ConnectionError, ssl.SSLError):
            request.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            with self.tls.wrap_socket(request, server_side=True) if self.tls else request as connection:
                super().finish_request(connection, client_address)

    def server_close(self) -> None:
        self.closing.set()
        if self.thread.is_alive():
            self.shutdown()
        super().server_close()
        if self.errors:
            raise self.errors.pop(0)


class Handler(BaseHTTPRequestHandler):
    server: Receiver

    def setup(self) -> None:
        super().setup()
        self.protocol_version = "HTTP/1.1" if self.server.keep_alive else "HTTP/1.0"

    def do_POST(self) -> None:
        length = int(self.headers["Content-Length"] or 0)
        body = self.rfile.read(length)
        if len(body) < length:
            raise ConnectionError("the client closed the connection within the body")
        port = self.client_address[1]
        request = Request(self.command, self.path, self.headers, body, time.monotonic(), port)
        if self.server.record:
            self.server.requests.append(request)
        try:
            response = self.server.respond(request)
        except ConnectionError:
            # This is how a mock drops a connection.
            raise
        except Exception as error:
            self.server.errors.append(error)
            raise
        # One write, because the benchmarks share the machine with this handler.
        reason = self.responses.get(response.status, ("",))[0]
        headers = {"Content-Length": str(len(response.body)), **response.headers}
        lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
        head = f"{self.protocol_version} {response.status} {reason}\r\n{lines}\r\n"
        self.wfile.write(head.encode("latin-1") + response.body)

    do_GET = do_PUT = do_PATCH = do_DELETE = do_POST

    def log_message(self, *_: object) -> None:
        pass
