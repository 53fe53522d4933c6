"""Slack's incoming webhook on loopback, over TLS: it accepts each message at once.

    slack_receiver.py CERTIFICATE KEY

Prints its port, and then a line for each message: the monotonic clock in nanoseconds, a space and the body.
"""

import os
import socket
import ssl
import sys
import threading
import time

RESPONSE = b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"


def serve(context: ssl.SSLContext, plain: socket.socket) -> None:
    plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    with context.wrap_socket(plain, server_side=True) as connection, connection.makefile("rb") as requests:
        length = 0
        for line in requests:
            if line.lower().startswith(b"content-length:"):
                length = int(line.partition(b":")[2])
            elif line == b"\r\n":
                body = requests.read(length)
                os.write(1, b"%d %s\n" % (time.monotonic_ns(), body.strip()))
                connection.sendall(RESPONSE)


def main(certificate: str, key: str) -> None:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    with socket.create_server(("127.0.0.1", 0), backlog=4096) as listener:
        print(listener.getsockname()[1], flush=True)
        while True:
            threading.Thread(target=serve, args=(context, listener.accept()[0]), daemon=True).start()


if __name__ == "__main__":
    main(*sys.argv[1:])
