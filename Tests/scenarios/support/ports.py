"""Ports for programs that must know theirs before they start."""

from mesh_nodes import gossip_port


def free_port() -> int:
    """Returns a loopback port that is free for TCP and UDP, and that this process has not returned before.

    It is below the ephemeral range, so no outgoing connection takes it before the program listens.
    """
    return gossip_port()
