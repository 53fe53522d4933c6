"""Servers for the three protocols, all with TLS, which record where a message arrives."""

import socket
import socketserver
import ssl
import threading
from contextlib import suppress
from http.client import parse_headers

from websockets.server import ServerProtocol

from Release.network_mocks import MailSession
from scenarios.support import Machine


class WebhookSession(socketserver.BaseRequestHandler):
    def handle(self) -> None:
        with self.server.tls.wrap_socket(self.request, server_side=True) as tls, tls.makefile("rb") as reader:
            if reader.readline():
                self.server.messages.append(reader.read(int(parse_headers(reader)["Content-Length"])))
                tls.sendall(b"HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n")


class ProxySession(WebhookSession):
    def handle(self) -> None:
        with self.request.makefile("rb") as reader:
            reader.readline()
            parse_headers(reader)
        self.request.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
        super().handle()


class SocketSession(socketserver.BaseRequestHandler):
    """Records the response to a ping, which shows that the client uses the socket."""

    def handle(self) -> None:
        protocol = ServerProtocol()
        with self.server.tls.wrap_socket(self.request, server_side=True) as tls:
            protocol.receive_data(tls.recv(65536))
            protocol.send_response(protocol.accept(protocol.events_received()[0]))
            protocol.send_text(b'{"type": "hello"}')
            protocol.send_ping(b"")
            tls.sendall(b"".join(protocol.data_to_send()))
            if pong := tls.recv(65536):
                self.server.messages.append(pong)
            while data := tls.recv(65536):
                protocol.receive_data(data)
                tls.sendall(b"".join(protocol.data_to_send()))


SESSIONS = {"http": WebhookSession, "proxy": ProxySession, "email": MailSession, "socket": SocketSession}


def server_context(machine: Machine) -> ssl.SSLContext:
    """Replaces the machine's certificate. Like Go, the context rejects a server name with a final dot."""
    machine.run(
        *("openssl", "req", "-x509", "-key", machine.key, "-subj", "/CN=names", "-out", machine.certificate),
        *("-addext", "subjectAltName=DNS:*.ok.test,DNS:*.slow.test"),
    )
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(machine.certificate, machine.key)
    context.sni_callback = lambda _, name, __: ssl.ALERT_DESCRIPTION_DECODE_ERROR if name[-1] == "." else None
    return context


class Endpoint:
    """Serves one protocol at one address, until the machine ends."""

    def __init__(self, machine: Machine, protocol: str, address: str, port: int, tls: ssl.SSLContext) -> None:
        self.address, self.tls, self.session = address, tls, SESSIONS[protocol]
        self.messages: list[bytes] = []
        family = socket.AF_INET6 if ":" in address else socket.AF_INET
        self.listener = machine.enter_context(socket.create_server((address, port), family=family))
        machine.callback(self.listener.shutdown, socket.SHUT_RDWR)
        threading.Thread(target=self.accept_all, daemon=True).start()

    def accept_all(self) -> None:
        # Shutting the listener down ends the loop.
        with suppress(OSError):
            while True:
                threading.Thread(target=self.serve, args=self.listener.accept(), daemon=True).start()

    def serve(self, connection: socket.socket, client: object) -> None:
        # The client may give up at any point, for which `MailSession` fails an assertion.
        with connection, suppress(OSError, AssertionError):
            self.session(connection, client, self)
