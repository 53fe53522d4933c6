"""A name server and a mail server. On their standard ports, they need the namespaces of run.sh."""

import base64
import socket
import socketserver
import ssl
import struct
import threading
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def serving(server: socketserver.BaseServer) -> Iterator[None]:
    threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
    with server:
        try:
            yield
        finally:
            server.shutdown()


class NameServer(socketserver.UDPServer):
    """Resolves every name to 127.0.0.1."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 53), NameQuery)


class NameQuery(socketserver.DatagramRequestHandler):
    def handle(self) -> None:
        """Source: RFC 1035, section 4.1."""
        header, rest = self.rfile.read(12), self.rfile.read()
        question = rest[: rest.index(0) + 5]
        asks_for_ipv4 = question.endswith(struct.pack(">HH", 1, 1))
        self.wfile.write(header[:2] + struct.pack(">5H", 0x8180, 1, asks_for_ipv4, 0, 0) + question)
        if asks_for_ipv4:
            self.wfile.write(struct.pack(">HHHIH", 0xC00C, 1, 1, 60, 4) + socket.inet_aton("127.0.0.1"))


class MailServer(socketserver.ThreadingTCPServer):
    """Accepts an email only after STARTTLS and a login."""

    USER, PASSWORD = "alerts", "hush-mail"
    allow_reuse_address = daemon_threads = True

    def __init__(self, tls: ssl.SSLContext, port: int = 587) -> None:
        super().__init__(("127.0.0.1", port), MailSession)
        self.tls = tls
        self.messages: list[bytes] = []


class MailSession(socketserver.StreamRequestHandler):
    server: MailServer

    def expect(self, command: bytes, reply: bytes) -> None:
        line = self.rfile.readline()
        assert line.startswith(command), f"expected {command!r}, got {line!r}"
        self.request.sendall(reply + b"\r\n")

    def handle(self) -> None:
        self.request.sendall(b"220 relay\r\n")
        self.expect(b"EHLO", b"250-relay\r\n250 STARTTLS")
        self.expect(b"STARTTLS", b"220 ready")
        with self.server.tls.wrap_socket(self.request, server_side=True) as self.request:
            self.setup()
            login = base64.b64encode(f"\0{MailServer.USER}\0{MailServer.PASSWORD}".encode())
            self.expect(b"EHLO", b"250-relay\r\n250 AUTH PLAIN")
            self.expect(b"AUTH PLAIN " + login + b"\r\n", b"235 accepted")
            self.expect(b"MAIL", b"250 ok")
            self.expect(b"RCPT", b"250 ok")
            self.expect(b"DATA", b"354 go on")
            message = b""
            while (line := self.rfile.readline()) != b".\r\n":
                assert line, "the email is incomplete"
                message += line
            self.server.messages.append(message)
            self.request.sendall(b"250 queued\r\n")
            self.expect(b"QUIT", b"221 bye")
