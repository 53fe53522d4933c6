"""The steps that the scenarios over HTTPS share."""

import re
import select
import socket
import socketserver
import ssl
import struct
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from scenarios.delivery.tls.site import Message, Site
from scenarios.support import eventually


def webhook(url: str, proxy: str | None = None, **tls: object) -> dict[str, object]:
    return {"url": url, "http_config": {"tls_config": tls} | ({"proxy_url": proxy} if proxy else {})}


def notify(site: Site, receiver: str, groups: int = 1, first: int = 0) -> list[Message]:
    """Fires new groups, and returns their messages."""

    def arrived() -> list[Message]:
        return [message for message in site.messages(receiver) if message.number >= first]

    site.fire(receiver, groups, first)
    eventually(f"{receiver} gets {groups} messages", lambda: len(arrived()) >= groups)
    return arrived()


def expect_failure(site: Site, receiver: str, cause: str, number: int = 0) -> None:
    def has_failed() -> bool:
        assert all(message.number != number for message in site.messages(receiver)), f"{receiver} is notified"
        return bool(re.search(f"receiver={receiver} .*{cause}", site.log("server")))

    site.fire(receiver, first=number)
    eventually(f"{receiver} fails with: {cause}", has_failed)


def proxy_context(site: Site, name: str) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(site.folder / f"{name}.crt", site.folder / f"{name}.key")
    return context


def first_readable(*sockets: socket.socket) -> socket.socket:
    """Uses `poll`, because after a storm the descriptors can exceed the 1,023 that `select` accepts."""
    poll = select.poll()
    for one in sockets:
        poll.register(one, select.POLLIN)
    ready = dict(poll.poll())
    return next(one for one in sockets if one.fileno() in ready)


@contextmanager
def relay(
    port: int,
    proxy: ssl.SSLContext | None = None,
    lost: int = 0,
    forget: threading.Event | None = None,
    address: tuple[str, int] = ("127.0.0.1", 0),
    is_silent: bool = False,
    accept_interval: float = 0,
    is_http_proxy: bool = False,
    batch_interval: float = 0,
) -> Iterator[int]:
    """Passes connections on to a port, but for the first `lost` ones. With a context it is an HTTPS proxy.

    Once `forget` is set, each older connection is reset when the client next uses it, as by a firewall.
    With `is_silent`, it stalls instead. `accept_interval` makes it a small server, whose backlog can fill.
    With `is_http_proxy`, it is a proxy without TLS of its own. With `batch_interval`, it collects the
    server's bytes for that long, and passes several of its TLS records on in one, as a busy Squid does.
    """
    to_lose, closing, forget = threading.Semaphore(lost), threading.Event(), forget or threading.Event()

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            if to_lose.acquire(blocking=False):
                closing.wait()
                return
            is_old = not forget.is_set()
            with (
                suppress(OSError),
                socket.create_connection(("127.0.0.1", port)) as far,
                proxy.wrap_socket(self.request, server_side=True) if proxy else self.request as near,
            ):
                if (proxy or is_http_proxy) and near.recv(65536).startswith(b"CONNECT "):
                    near.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
                while source := first_readable(near, far):
                    if source is far and batch_interval:
                        closing.wait(batch_interval)
                    if not (data := source.recv(65536)):
                        break
                    if source is near and is_old and forget.is_set():
                        if is_silent:
                            closing.wait()
                        near.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
                        break
                    (far if source is near else near).sendall(data)

    class Server(socketserver.ThreadingTCPServer):
        allow_reuse_address = True
        daemon_threads = True
        request_queue_size = 128

        def get_request(self) -> tuple[socket.socket, object]:
            closing.wait(accept_interval)
            return super().get_request()

    with Server(address, Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        try:
            yield server.server_address[1]
        finally:
            closing.set()
            server.shutdown()
