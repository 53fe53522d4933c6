"""A mail relay whose steps can be slow."""

import re
import socket
import socketserver
import ssl
import threading
import time
from collections.abc import Callable
from contextlib import suppress

from server_process import Server


def failed_attempts(server: Server) -> int:
    """How many attempts to send an email have failed, including those whose retry has succeeded."""
    pattern = r'^alertmanager_notification_requests_failed_total\{integration="email"\} (\d+)$'
    (count,) = re.findall(pattern, server.request("GET", "/metrics")[2], re.MULTILINE)
    return int(count)


class MailRelay(socketserver.ThreadingTCPServer):
    """Calls `before` with the name of each step, which may block.

    The steps are "TLS", "greeting", each command, and "confirmation".
    With `max_sessions`, further connections wait in an accept queue of 100.
    """

    daemon_threads = True
    request_queue_size = 1024

    def __init__(
        self,
        before: Callable[[str], object],
        tls: ssl.SSLContext | None = None,
        implicit_tls: bool = False,
        max_sessions: int | None = None,
    ) -> None:
        if max_sessions:
            self.request_queue_size = 100
        self.max_sessions = max_sessions
        self.sessions, self.changed, self.last_end = 0, threading.Condition(), time.monotonic()
        super().__init__(("127.0.0.1", 0), Session)
        self.before, self.tls, self.implicit_tls = before, tls, implicit_tls
        self.address = f"127.0.0.1:{self.server_address[1]}"
        # The recipient of each email, also if the client did not wait for the confirmation.
        self.emails: list[str] = []
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def idle_seconds(self) -> float:
        with self.changed:
            return 0 if self.sessions else time.monotonic() - self.last_end

    def get_request(self) -> tuple[socket.socket, object]:
        with self.changed:
            self.changed.wait_for(lambda: self.sessions != self.max_sessions)
            accepted = super().get_request()
            self.sessions += 1
        return accepted

    def close_request(self, request: socket.socket) -> None:
        super().close_request(request)
        with self.changed:
            self.sessions, self.last_end = self.sessions - 1, time.monotonic()
            self.changed.notify()

    def server_close(self) -> None:
        self.shutdown()
        super().server_close()


class Session(socketserver.StreamRequestHandler):
    server: MailRelay

    def handle(self) -> None:
        # The client may give up at any step.
        with suppress(ConnectionError, ssl.SSLError):
            self.converse()
        self.request.close()

    def encrypt(self) -> None:
        self.server.before("TLS")
        self.request = self.server.tls.wrap_socket(self.request, server_side=True)
        self.rfile = self.request.makefile("rb")

    def reply(self, step: str, text: str) -> None:
        self.server.before(step)
        self.request.sendall(text.encode() + b"\r\n")

    def converse(self) -> None:
        replies = {
            "EHLO": "250-relay\r\n250-STARTTLS\r\n250 AUTH PLAIN" if self.server.tls else "250 relay",
            "STARTTLS": "220 ready",
            "AUTH": "235 welcome",
            "DATA": "354 ready",
            "QUIT": "221 bye",
        }
        if self.server.implicit_tls:
            self.encrypt()
        self.reply("greeting", "220 relay")
        recipient = ""
        while line := self.rfile.readline().decode():
            command = line.split()[0]
            self.reply(command, replies.get(command, "250 ok"))
            if command == "STARTTLS":
                self.encrypt()
            elif command == "RCPT":
                recipient = re.search("<(.*)>", line)[1]
            elif command == "DATA" and b".\r\n" in self.rfile:
                self.server.emails.append(recipient)
                self.reply("confirmation", "250 queued")
