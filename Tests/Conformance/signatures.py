"""Verifies the signatures of webhooks with the library of Standard Webhooks.

    signatures.py SERVER
"""

import base64
import json
import queue
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from standardwebhooks import Webhook, WebhookVerificationError

from server_process import Server

OLD, NEW, OTHER = ("whsec_" + base64.b64encode(bytes([n]) * 32).decode() for n in range(3))
SUMMARY = "磁盘已满: 97% <used>"
requests: queue.Queue[tuple[str, dict[str, str], bytes]] = queue.Queue()
refused: set[str] = set()


class Receiver(BaseHTTPRequestHandler):
    """Answers the first request for each path with 503, and the others with 200."""

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        status = 200 if self.path in refused else 503
        refused.add(self.path)
        headers = {name.lower(): value for name, value in self.headers.items()}
        requests.put((f"{self.command} {self.path}", headers, body))
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()

    do_PUT = do_PATCH = do_POST

    def log_message(self, *_: object) -> None:
        pass


def is_valid(secret: str, headers: dict[str, str], body: bytes) -> bool:
    try:
        Webhook(secret).verify(body, headers)
    except WebhookVerificationError:
        return False
    return True


def main(program: str) -> None:
    receiver = ThreadingHTTPServer(("127.0.0.1", 0), Receiver)
    threading.Thread(target=receiver.serve_forever, daemon=True).start()
    url = f"http://127.0.0.1:{receiver.server_port}"
    text = "{{ .CommonAnnotations.summary }}"
    entries = [
        {"url": url + "/usual", "signing_secret": NEW},
        {"url": url + "/body", "signing_secret_file": "secrets", "method": "PUT",
         "body": '{"text": {{ .CommonAnnotations.summary | toJson }}}'},
        {"url": url + "/payload", "signing_secret": f"{OLD} {NEW}", "method": "PATCH",
         "payload": {"text": text}, "payload_as_text": True},
    ]
    configuration = {
        "route": {"receiver": "r", "group_wait": "0s"},
        "receivers": [{"name": "r", "webhook_configs": entries}],
    }
    server = Server(program, json.dumps(configuration), ["--cluster.listen-address="])
    server.write("secrets", f"{OLD}\n{NEW}\n")
    ids: dict[str, list[str]] = {}
    try:
        server.start()
        alert = {"labels": {"alertname": "DiskFull"}, "annotations": {"summary": SUMMARY}}
        assert server.json("POST", "/api/v2/alerts", json.dumps([alert]))[0] == 200
        for _ in range(2 * len(entries)):
            name, headers, body = requests.get(timeout=30)
            ids.setdefault(name, []).append(headers["webhook-id"])
            assert is_valid(NEW, headers, body), f"{name}: the signature is wrong"
            assert is_valid(OLD, headers, body) == (name != "POST /usual"), f"{name}: the old secret"
            assert not is_valid(OTHER, headers, body), f"{name}: another secret is accepted"
            assert not is_valid(NEW, headers, body + b" "), f"{name}: another body is accepted"
            assert name == "POST /usual" or json.loads(body) == {"text": SUMMARY}, f"{name}: {body!r}"
    finally:
        server.stop()
    assert sorted(ids) == ["PATCH /payload", "POST /usual", "PUT /body"], ids
    assert all(first == second for first, second in ids.values()), f"a retry has another id: {ids}"
    assert len({first for first, _ in ids.values()}) == len(entries), f"entries share an id: {ids}"
    print(f"ok: {2 * len(entries)} signed requests, and retries keep their id")


if __name__ == "__main__":
    main(*sys.argv[1:])
