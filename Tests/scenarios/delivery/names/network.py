"""A network namespace with working and broken addresses, and two name servers, which are dnsmasq."""

import socket
from collections.abc import Mapping, Sequence

from mesh_network import own_network
from scenarios.support import Machine

WORKS, WRONG, STALLS = "10.1.0.1", "10.1.0.2", "10.1.0.3"
REFUSES, REFUSES_TOO = "10.1.0.4", "10.1.0.5"
SILENT, SILENT_TOO = "10.2.0.1", "10.2.0.2"
# Fails with "no route to host" after three seconds.
OFF = "10.3.0.1"
# The system prefers the "first" IPv6 addresses to IPv4, and IPv4 to the "last" ones.
WORKS_FIRST6, SILENT_FIRST6 = "2001:db8:1::1", "2001:db8:1:2::1"
WORKS_LAST6, WRONG_LAST6, UNREACHABLE_LAST6 = "2001:db8:2::1", "2001:db8:2::2", "2001:db8:3::1"
SEVEN_SILENT = [f"10.2.0.{number}" for number in range(1, 8)]
SEVEN_SILENT_FIRST6 = [f"2001:db8:1:2::{number}" for number in range(1, 8)]

# All IPv4 routes have one source address, so that glibc keeps the order of the DNS response.
LINKS = f"""
link add near type veth peer name far
link set near up
link set far up
address add 10.0.0.1/24 dev near
route add local 10.1.0.0/24 dev lo src 10.0.0.1
neighbour add 10.0.0.2 lladdr 02:00:00:00:00:02 dev near
route add 10.2.0.0/24 via 10.0.0.2
route add 10.3.0.0/24 dev near
address add {WORKS_FIRST6}/48 dev near nodad
address add {WORKS_LAST6}/128 dev near nodad
address add {WRONG_LAST6}/128 dev near nodad
neighbour add 2001:db8:1::2 lladdr 02:00:00:00:00:02 dev near
route add 2001:db8:1:2::/64 via 2001:db8:1::2
"""
SYSTEM_FILES = {
    "resolv.conf": "nameserver 127.0.0.51\nnameserver 127.0.0.52\nsearch .\noptions attempts:1\n",
    "nsswitch.conf": "hosts: dns\n",
    "gai.conf": "precedence 2001:db8:1::/48 3\nprecedence ::ffff:0:0/96 2\nprecedence ::/0 1\n",
}
MOUNTS = "".join(f"mount --bind {name} /etc/{name}; " for name in SYSTEM_FILES)
# Runs a command with these files.
WITH_RESOLVER = ("unshare", "--mount", "sh", "-ec", MOUNTS + 'exec "$@"', "sh")


def enter_network(machine: Machine, names: Mapping[str, Sequence[str]]) -> None:
    """Moves this thread, and what it starts, into the namespace. The domain of a name selects its DNS fault:

    - `ok.test`: none.
    - `slow.test`: the first server is silent, which costs glibc five seconds.
    - `dead.test`: both are silent.
    - Any other: both respond with an error.
    """
    own_network()
    machine.run("ip", "-batch", "-", stdin=LINKS)
    for name, text in SYSTEM_FILES.items():
        machine.write(name, text)
    machine.enter_context(socket.socket(type=socket.SOCK_DGRAM)).bind(("127.0.0.53", 53))
    for host, served in (("127.0.0.51", ("ok.test",)), ("127.0.0.52", ("ok.test", "slow.test"))):
        lines = ["no-resolv", "no-hosts", "bind-interfaces", f"listen-address={host}"]
        for domain in ("ok.test", "slow.test", "dead.test"):
            lines.append(f"server=/{domain}/{'' if domain in served else '127.0.0.53'}")
        # Unlike `host-record`, `address` bypasses the cache, which reorders. The last line is served first.
        for name, addresses in names.items():
            if addresses and name.endswith(served):
                lines += [f"local=/{name}/", *(f"address=/{name}/{one}" for one in reversed(addresses))]
        file = machine.write(f"{host}.conf", "\n".join(lines) + "\n")
        machine.start(host, 53, "/usr/sbin/dnsmasq", "--no-daemon", f"--conf-file={file}", host=host)
    expected = {name: list(found) for name, found in names.items() if found and name.endswith("ok.test")}
    rows = machine.run(*WITH_RESOLVER, "getent", "ahosts", *expected).splitlines()
    order = [row.split()[0] for row in rows if "STREAM" in row]
    moved = [pair for pair in zip(order, sum(expected.values(), []), strict=True) if pair[0] != pair[1]]
    assert not moved, f"the system does not keep the table's order of addresses: {moved}"
