"""What the scenarios share. The fixtures are in `fixtures`, and the markers and options in `plugin`.

`Server` and `Cluster` come from Tests/Conformance, whose scripts use them too.
"""

from mesh_nodes import Cluster, stamp
from scenarios.support.machine import Machine, localized
from scenarios.support.paths import ROOT
from scenarios.support.ports import free_port
from scenarios.support.receiver import Receiver, Request, Response
from scenarios.support.scripts import run_script
from scenarios.support.waiting import TIMEOUT, eventually
from server_process import Server

__all__ = [
    "ROOT",
    "TIMEOUT",
    "Cluster",
    "Machine",
    "Receiver",
    "Request",
    "Response",
    "Server",
    "eventually",
    "free_port",
    "localized",
    "run_script",
    "stamp",
]
