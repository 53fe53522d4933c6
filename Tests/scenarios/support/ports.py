"""Ports for programs that must know theirs before they start, and the connections to them."""

from collections.abc import Container
from pathlib import Path

from mesh_nodes import gossip_port


def free_port() -> int:
    """Returns a loopback port that is free for TCP and UDP, and that this process has not returned before.

    It is below the ephemeral range, so no outgoing connection takes it before the program listens.
    """
    return gossip_port()


def open_connections(ports: Container[int]) -> int:
    """Counts the established IPv4 connections to these ports."""

    def is_open(row: list[str]) -> bool:
        _, _, remote, state, *_ = row
        return state == "01" and int(remote.split(":")[1], 16) in ports

    return sum(is_open(line.split()) for line in Path("/proc/net/tcp").read_text().splitlines()[1:])
