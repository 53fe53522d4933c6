"""Writes packaging/code-order.txt, with which the linker puts the code that every server runs together.

The kernel maps 64 KiB or more around each page that is used, so scattered code makes most of the program
resident. This builds the release, and has callgrind record what it executes: first during startup, and then
under a typical load.
"""

import json
import re
import socket
import subprocess
import sys
import threading
import time
import urllib.request
from bisect import bisect_right
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from tempfile import TemporaryDirectory

ROOT = Path(__file__).resolve().parents[1]
ORDER = ROOT / "packaging/code-order.txt"
TIMEOUT_SECONDS = 120
# Long enough for the timers that fire soon after startup or a notification.
QUIET_SECONDS = 6
CONFIGURATION = """
route:
  receiver: team
  group_by: [alertname]
  group_wait: 0s
  group_interval: 2s
  routes: [{{matchers: ['team=~"db|web.+"'], receiver: mail}}]
inhibit_rules: [{{source_matchers: [severity=critical], target_matchers: [severity=info], equal: [job]}}]
receivers:
  - name: team
    webhook_configs: [{{url: "{url}webhook"}}]
    slack_configs: [{{api_url: "{url}slack", channel: alerts}}]
    pagerduty_configs: [{{url: "{url}pagerduty", routing_key: key}}]
  - name: mail
    email_configs: [{{to: team@localhost, from: alerts@localhost, smarthost: "127.0.0.1:{port}"}}]
"""
# Address, load address, size and alignment. The indent marks an output section, an input section or a symbol.
MAP_LINE = re.compile(r" *(\w+) +\w+ +(\w+) +\d+ ( *)(.*)")


@dataclass
class Section:
    """The unit that the linker can move: a function, or most of the functions of one source file."""

    address: int
    size: int
    symbols: list[str] = field(default_factory=list)


class Receiver(BaseHTTPRequestHandler):
    paths: set[str] = set()

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.paths.add(self.path)
        self.send_response(200)
        self.send_header("Content-Length", "2")
        self.end_headers()
        self.wfile.write(b"ok")

    def log_message(self, *_: object) -> None:
        pass


@dataclass
class Server:
    pid: int
    port: int
    gossip_port: int

    def request(self, path: str, body: object = None) -> bytes:
        data = None if body is None else json.dumps(body).encode()
        headers = {"Content-Type": "application/json", "Accept-Encoding": "gzip"}
        request = urllib.request.Request(f"http://127.0.0.1:{self.port}{path}", data, headers)
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(request, timeout=TIMEOUT_SECONDS) as response:
            return bytes(response.read())


def wait_until(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while time.monotonic() < deadline:
        with suppress(OSError):
            if condition():
                return
        time.sleep(0.1)
    sys.exit(f"order_code: timed out waiting until {what}")


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])


@contextmanager
def serving(command: list[str], folder: Path, name: str) -> Iterator[Server]:
    port, gossip_port = free_port(), free_port()
    flags = [
        *(f"--config.file={folder}/alertmanager.yml", f"--storage.path={folder}/{name}"),
        *(f"--web.listen-address=127.0.0.1:{port}", f"--cluster.listen-address=127.0.0.1:{gossip_port}"),
        *(f"--cluster.peer-name={name}", "--cluster.settle-timeout=1s"),
    ]
    with subprocess.Popen([*command, *flags]) as process:
        try:
            server = Server(process.pid, port, gossip_port)
            wait_until(f"the server {name} is ready", lambda: server.request("/-/ready"))
            yield server
        finally:
            process.kill()


def apply_load(server: Server, peer: Server) -> None:
    times = {"startsAt": "2020-01-01T00:00:00Z", "endsAt": "2100-01-01T00:00:00Z"}
    alerts = [
        {"labels": {"alertname": "DiskFull", "severity": "critical", "disk": str(disk)}} | times
        for disk in range(10)
    ]
    for node in (server, peer, server):
        node.request("/api/v2/alerts", [alert | {"annotations": {"summary": "full"}} for alert in alerts])
    wait_until("all integrations have sent", lambda: len(Receiver.paths) == 3)
    matchers = [{"name": "disk", "value": "0", "isRegex": False}]
    server.request(
        "/api/v2/silences", {"matchers": matchers, "createdBy": "operator", "comment": "-"} | times
    )
    server.request("/api/v2/alerts", [alerts[1] | {"endsAt": "2020-01-02T00:00:00Z"}])
    for path in ("/metrics", "/-/healthy", "/api/v2/alerts/groups"):
        server.request(path)


def executed_addresses(dump: Path, program: Path) -> set[int]:
    addresses, is_in_program = set(), False
    for line in dump.read_text().splitlines():
        if line.startswith("ob="):
            is_in_program = line == f"ob={program}"
        elif is_in_program and line.startswith("0x"):
            addresses.add(int(line.split()[0], 16))
    if not addresses:
        sys.exit(f"order_code: callgrind recorded no code of {program}")
    return addresses


def profile(program: Path, folder: Path) -> list[set[int]]:
    """Returns the addresses that were executed during startup, and those under load."""
    receiver = HTTPServer(("127.0.0.1", 0), Receiver)
    threading.Thread(target=receiver.serve_forever, daemon=True).start()
    port = receiver.server_port
    (folder / "alertmanager.yml").write_text(CONFIGURATION.format(url=f"http://127.0.0.1:{port}/", port=port))
    callgrind = [
        *("valgrind", "--quiet", "--tool=callgrind", f"--callgrind-out-file={folder}/dump"),
        *("--dump-instr=yes", "--compress-pos=no", "--compress-strings=no", "--demangle=no"),
    ]

    def dump(server: Server, number: int) -> set[int]:
        time.sleep(QUIET_SECONDS)
        subprocess.run(["callgrind_control", "--dump", str(server.pid)], check=True)
        return executed_addresses(folder / f"dump.{number}", program)

    with serving([*callgrind, str(program)], folder, "first") as server:
        startup = dump(server, 1)
        with serving(
            [str(program), f"--cluster.peer=127.0.0.1:{server.gossip_port}"], folder, "peer"
        ) as peer:
            apply_load(server, peer)
            return [startup, dump(server, 2)]


def code_sections(link_map: Path) -> list[Section]:
    sections: list[Section] = []
    is_code = False
    for match in filter(None, map(MAP_LINE.fullmatch, link_map.read_text().splitlines()[1:])):
        address, size, indent, name = match.groups()
        if not indent:
            is_code = name == ".text"
        elif is_code and len(indent) == 8:
            sections.append(Section(int(address, 16), int(size, 16)))
        elif is_code:
            sections[-1].symbols.append(name)
    return [section for section in sections if section.size and section.symbols]


def ordered_names(sections: list[Section], addresses: set[int]) -> set[str]:
    """Returns one symbol for each section that has one of the addresses."""
    counts = Counter(symbol for section in sections for symbol in section.symbols)
    starts = [section.address for section in sections]
    used = {
        index
        for address in addresses
        if (index := bisect_right(starts, address) - 1) >= 0
        and address < starts[index] + sections[index].size
    }
    # A short name has no signature, so it survives most changes. An ambiguous one would move other sections.
    return {min(sections[i].symbols, key=lambda name: (counts[name] > 1, len(name), name)) for i in used}


def build(link_map: Path) -> Path:
    """Returns the program. The map's new path makes SwiftPM link it even if nothing has changed."""
    subprocess.run([ROOT / "scripts/setup.sh", "valgrind", "perl"], check=True)
    options = ["--product", "amserver", "-Xlinker", f"-Map={link_map}", "-Xlinker", "--no-demangle"]
    subprocess.run([str(ROOT / "scripts/swift.sh"), "release", "build", *options], check=True)
    return (ROOT / ".build-release/release/amserver").resolve()


def main() -> None:
    with TemporaryDirectory() as folder:
        link_map = Path(folder, "map")
        program = build(link_map)
        sections = code_sections(link_map)
        startup, load = (ordered_names(sections, one) for one in profile(program, Path(folder)))
    lines = [
        "# Generated by scripts/order_code.py. Each symbol stands for its section.",
        *("# Startup", *sorted(startup)),
        *("# Alerts, notifications, silences, peers and metrics", *sorted(load - startup)),
    ]
    ORDER.write_text("\n".join(lines) + "\n")
    print(f"{ORDER.name}: {len(startup)} sections for startup, {len(load - startup)} more under load")


if __name__ == "__main__":
    main()
