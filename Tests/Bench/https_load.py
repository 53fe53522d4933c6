"""What a storm of notifications over HTTPS costs a server that has just started, beside Alertmanager."""

import argparse
import os
import re
import sys
import time
from dataclasses import dataclass
from itertools import product
from pathlib import Path
from statistics import median

from scenarios.delivery.tls import distance
from scenarios.delivery.tls.site import PROTOCOLS, Site
from scenarios.support import TIMEOUT, free_port

START, END = "<!-- written by https_load.py from here on -->", "<!-- written by https_load.py up to here -->"
ROUND_TRIP = 0.25


@dataclass
class Cost:
    processor_seconds: float
    megabytes: float
    seconds_to_last: float
    connections: int


def processor_time(site: Site) -> float:
    """Of all the server's threads, by the process's clock of clock_getcpuclockid(3)."""
    return time.clock_gettime(~site.processes["server"].pid << 3 | 2)


def distant_url(site: Site, protocol: str, round_trip: float) -> str:
    """Starts a relay that adds this many seconds to each round trip to nginx."""
    port, script = free_port(), distance.__file__
    site.start(
        f"distance-{port}", port, sys.executable, script, port, site.receiver_ports[protocol], round_trip
    )
    return f"https://127.0.0.1:{port}/"


def settle(site: Site) -> float:
    """Waits until the server is idle, and returns its processor time."""
    last = -1.0
    while (now := processor_time(site)) - last > 0.005:
        last = now
        time.sleep(0.3 + ROUND_TRIP + site.webhook.response_time)
    return now


def measure(site: Site, program: str, protocol: str, url: str, tls: dict[str, str], groups: int) -> Cost:
    site.serve([program], {"team": {"url": url, "http_config": {"tls_config": tls}}})
    before, began, memory = settle(site), time.monotonic(), 0
    site.fire("team", groups)
    while len(site.webhook.messages) < groups:
        assert time.monotonic() < began + TIMEOUT, "notifications are missing"
        memory = max(memory, site.memory())
        time.sleep(0.01)
    last, memory = time.monotonic() - began, max(memory, site.memory())
    seconds = settle(site) - before
    seen = {(message.number, message.protocol) for message in site.messages("team")}
    assert seen == {(number, protocol) for number in range(groups)}, "a group or the protocol is wrong"
    connections = len({message.connection for message in site.messages("team")})
    return Cost(seconds, max(memory, site.memory()) / 1e6, last, connections)


def compared(pairs: list[list[Cost]], figure: str, digits: int, unit: str) -> str:
    ours, theirs = (median(getattr(pair[side], figure) for pair in pairs) for side in (0, 1))
    return f"{ours:.{digits}f} against {theirs:.{digits}f} {unit} ({theirs / ours:.1f} ×)"


def table(programs: list[str], groups: int, answer_time: float, repeat: int) -> str:
    lines = [
        "| protocol | round trip | CA certificates | CPU time | peak anonymous memory "
        "| until the last notification | connections used |",
        "| --- " * 7 + "|",
    ]
    with Site() as site:
        site.webhook.response_time = answer_time
        cases = [
            (0, "the system's", {}),
            (0, "a bundle as `ca_file`", {"ca_file": site.bundle.name}),
            (ROUND_TRIP, "the system's", {}),
        ]
        for protocol, (round_trip, name, tls) in product(PROTOCOLS, cases):
            url = distant_url(site, protocol, round_trip) if round_trip else site.url(protocol)
            pairs = [
                [measure(site, one, protocol, url, tls, groups) for one in programs] for _ in range(repeat)
            ]
            cells = [
                compared(pairs, "processor_seconds", 2, "s"),
                compared(pairs, "megabytes", 0, "MB"),
                compared(pairs, "seconds_to_last", 1, "s"),
                " against ".join(
                    f"{median(pair[side].connections for pair in pairs):.0f}" for side in (0, 1)
                ),
            ]
            lines.append(f"| {' | '.join([protocol, f'{round_trip * 1000:.0f} ms', name, *cells])} |")
    return "\n".join(lines)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", nargs=2, type=os.path.abspath, help="AMServer and Alertmanager")
    parser.add_argument("--groups", type=int, default=1000)
    parser.add_argument("--answer-time", type=float, default=0.1, help="that of the receiver, in seconds")
    parser.add_argument("--repeat", type=int, default=3)
    parser.add_argument("--page", type=Path, help="a page whose table is replaced")
    options = parser.parse_args()
    marked = re.compile(f"{START}.*{END}", re.S)
    if options.page and not marked.search(options.page.read_text()):
        parser.error(f"{options.page} lacks the lines {START} and {END}")
    text = table(options.programs, options.groups, options.answer_time, options.repeat)
    print(text)
    if options.page:
        options.page.write_text(marked.sub(f"{START}\n\n{text}\n\n{END}", options.page.read_text()))


if __name__ == "__main__":
    main()
