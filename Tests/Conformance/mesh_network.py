"""Networks for scenes: a loopback that loses packets, and networks that can be separated."""

import ctypes
import functools
import os
import re
import shutil
import subprocess

CLONE_NEWNET = 0x40000000
# Classic BPF: a random word below 5 % of its range is dropped (2, TC_ACT_SHOT), the rest goes on (TC_ACT_UNSPEC).
DROPS_FIVE_PERCENT = "4,32 0 0 4294963256,53 0 1 214748364,6 0 0 4294967295,6 0 0 2"
# The smallest use of each feature of the kernel that a scene may need.
PROBES = {
    "network namespaces": "ip link set lo up",
    "bridges": "ip link add type bridge",
    "veth links": "ip link add type veth",
    "packet filters": "tc qdisc add dev lo clsact && tc filter add dev lo ingress bpf da bytecode '1,6 0 0 0'",
}
# How a probe reports a missing privilege or kernel module.
LACKING = "Operation not (permitted|supported)|Unknown device type|qdisc (kind is unknown|not found)|classifier not found"


class Skip(Exception):
    """Why a scene cannot run on this machine."""


@functools.cache
def lack_of(feature: str) -> str | None:
    """Why this machine lacks a feature, or None if it has it. A probe that fails for any other reason is an error."""
    if missing := [name for name in ("unshare", "nsenter", "ip", "tc") if not shutil.which(name)]:
        return "not installed: " + ", ".join(missing)
    try:
        command(["env", "LC_ALL=C", "unshare", "--net", "sh", "-c", PROBES[feature]])
    except RuntimeError as error:
        if found := re.search(LACKING, str(error)):
            return found[0]
        raise
    return None


def own_network(*features: str) -> None:
    """Moves this thread, and all processes that it starts from now on, to a new network namespace.

    Only this function skips a scene: if the machine lacks namespaces, or one of the given features of `PROBES`.
    """
    for feature in ("network namespaces", *features):
        if reason := lack_of(feature):
            raise Skip(f"needs {feature}: {reason}")
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.unshare(CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "unshare: " + os.strerror(ctypes.get_errno()))
    command("ip link set lo up")


def command(text):
    done = subprocess.run(text.split() if isinstance(text, str) else text, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise RuntimeError("%s: %s" % (text, done.stderr.strip()))


def lose_packets():
    """Creates a network whose loopback loses 5 % of the packets."""
    own_network("packet filters")
    command("tc qdisc add dev lo clsact")
    command("tc filter add dev lo ingress bpf da bytecode".split() + [DROPS_FIVE_PERCENT])


def spare_port(port):
    """After `lose_packets`, lets all IPv4 packets from and to a port pass."""
    # Classic BPF: the source port is at offset 34 of the frame, and the destination port at 36. 0 is TC_ACT_OK.
    program = f"6,40 0 0 34,21 2 0 {port},40 0 0 36,21 0 1 {port},6 0 0 0,6 0 0 4294967295"
    command("tc filter add dev lo ingress priority 1 bpf da bytecode".split() + [program])


class SeparateNetworks:
    """A network for each node, with one link to this thread's network for requests and notifications, and one for gossip."""

    hub = "10.78.0.254"

    def __init__(self, count):
        own_network("bridges", "veth links")
        self.holders = []
        try:
            for number, bridge in ((77, "gossip"), (78, "web")):
                command("ip link add name %s type bridge" % bridge)
                command("ip addr add 10.%d.0.254/24 dev %s" % (number, bridge))
                command("ip link set %s up" % bridge)
            for index in range(count):
                self.make(index)
        except Exception:
            self.__exit__(None, None, None)
            raise

    def make(self, index):
        """Creates the network of one node. It exists as long as a process in it, which ends with its input."""
        holder = subprocess.Popen(["unshare", "-n", "sh", "-c", "echo; exec cat"], stdin=subprocess.PIPE,
                                  stdout=subprocess.PIPE)
        self.holders.append(holder)
        holder.stdout.readline()
        inside = "nsenter -t %d -n ip " % holder.pid
        command(inside + "link set lo up")
        for number, bridge in ((77, "gossip"), (78, "web")):
            near, far = "%s%d" % (bridge, index), "%s-in" % bridge
            command("ip link add name %s type veth peer name %s netns %d" % (near, far, holder.pid))
            command("ip link set %s master %s" % (near, bridge))
            command("ip link set %s up" % near)
            command(inside + "addr add 10.%d.0.%d/24 dev %s" % (number, index + 1, far))
            command(inside + "link set %s up" % far)

    def place(self, index):
        """Returns the HTTP address, the gossip address, and the command that starts a process in the network."""
        return ("10.78.0.%d" % (index + 1), "10.77.0.%d" % (index + 1),
                ("nsenter", "-t", str(self.holders[index].pid), "-n"))

    @staticmethod
    def cut(index):
        command("ip link set gossip%d down" % index)

    @staticmethod
    def join(index):
        command("ip link set gossip%d up" % index)

    def __enter__(self):
        return self

    def __exit__(self, kind, value, trace):
        for holder in self.holders:
            holder.stdin.close()
            holder.wait(10)
