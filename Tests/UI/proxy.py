"""What stands around the server in tests: a reverse proxy that can misbehave, and a webhook receiver."""

import contextlib
import gzip
import http.client
import mimetypes
import re
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import urlsplit

SOURCES = Path(__file__).parents[2] / "Sources/CWebUI/ui"
POLICY = "default-src 'self'; img-src 'self' data:; style-src 'self'"


def compressed_size(url: str) -> int:
    """Of the files that the first screen may need, as they are sent. `other-pages.js` is loaded later."""

    def load(path: str) -> bytes:
        with contextlib.closing(http.client.HTTPConnection(urlsplit(url).netloc)) as server:
            server.request("GET", f"/{path}", headers={"Accept-Encoding": "gzip"})
            answer = server.getresponse()
            assert answer.status == 200, path
            return answer.read()

    page = load("")
    paths = re.findall(r'<(?:link|script) [^>]*(?:href|src)="([^"]+)"', gzip.decompress(page).decode())
    assert any(path.endswith("main.js") for path in paths)
    return len(page) + sum(len(load(path)) for path in [*paths, "js/data/json-worker.js"])


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self) -> None:
        with contextlib.suppress(OSError, http.client.HTTPException):  # either side may go away
            super().handle()

    def read_body(self) -> bytes:
        return self.rfile.read(int(self.headers.get("Content-Length", 0)))

    def answer(self, status: int, media_type: str = "text/plain", body: bytes = b"") -> None:
        self.send_response(status)
        self.send_header("Content-Type", media_type)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Content-Security-Policy", POLICY)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        """Keeps requests out of the tests' output."""


class Listener(ThreadingHTTPServer):
    """Serves on a free port of loopback until it is closed."""

    request_queue_size = 256

    def __init__(self, handler: type[Handler]) -> None:
        super().__init__(("127.0.0.1", 0), handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    def server_close(self) -> None:
        self.shutdown()
        super().server_close()


class Receiver(Handler):
    """Answers with the status that the path names."""

    def do_POST(self) -> None:
        self.read_body()
        self.answer(int(self.path[1:]))


class Proxy(Listener):
    """Serves the interface from the source tree, and passes the API on."""

    def __init__(self, upstream_port: int) -> None:
        self.upstream_port = upstream_port
        self.added_headers: dict[str, str] = {}
        self.buffers_streams = False
        # Status, media type and body that replace the API's answers.
        self.substitute: tuple[int, str, bytes] | None = None
        # Requests to the API wait while this is cleared.
        self.passing = threading.Event()
        self.passing.set()
        super().__init__(Forwarder)


class Forwarder(Handler):
    server: Proxy

    def do_GET(self) -> None:
        body = self.read_body()
        if "/api/" not in self.path:
            self.serve_source()
        elif self.server.substitute:
            self.answer(*self.server.substitute)
        else:
            self.server.passing.wait()
            self.forward(body)

    do_POST = do_DELETE = do_GET

    def serve_source(self) -> None:
        file = SOURCES / (self.path[1:] or "index.html")
        if file.is_file():
            self.answer(200, mimetypes.types_map[file.suffix], file.read_bytes())
        else:
            self.answer(404)

    def forward(self, body: bytes) -> None:
        with contextlib.closing(
            http.client.HTTPConnection("127.0.0.1", self.server.upstream_port)
        ) as upstream:
            upstream.request(self.command, self.path, body, dict(self.headers) | self.server.added_headers)
            answer = upstream.getresponse()
            self.send_response_only(answer.status)
            for name, value in answer.getheaders():
                if name.lower() not in ("transfer-encoding", "connection"):
                    self.send_header(name, value)
            self.send_header("Connection", "close")
            self.end_headers()
            while chunk := answer.read() if self.server.buffers_streams else answer.read1():
                self.wfile.write(chunk)
