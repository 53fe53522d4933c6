"""The manual's recovery from a dead host's lock. A stopped process keeps its locks, as NFSv3 does."""

import signal
import socket

import pytest

from scenarios.deployment.reader import block
from scenarios.support import eventually, free_port

pytestmark = [pytest.mark.ci, pytest.mark.part("acceptance")]


def test_the_recovery_keeps_silences_and_history(machine, amserver, amtool):
    def server(port):
        return amserver, "--cluster.listen-address=", f"--web.listen-address=127.0.0.1:{port}"

    def tool(port, *arguments):
        return machine.attempt(amtool, f"--alertmanager.url=http://127.0.0.1:{port}", *arguments).stdout

    def silence(port, name):
        eventually(
            "a silence", lambda: tool(port, "silence", "add", f"job={name}", "-a", "admin", "-c", name)
        )
        eventually("its history", lambda: name in tool(port, "history"))

    old, new = free_port(), free_port()
    machine.write("alertmanager.yml", "{route: {receiver: nobody}, receivers: [{name: nobody}]}")
    machine.start("old", old, *server(old))
    silence(old, "before")
    holder = machine.processes["old"]
    holder.send_signal(signal.SIGSTOP)

    refused = machine.attempt(*server(new))
    assert refused.returncode == 1
    cause = f"data is in use by another process (pid {holder.pid} on host {socket.gethostname()})"
    assert refused.stderr.endswith(f'exited with error" err="unable to create data directory: {cause}"\n')

    machine.run("sh", "-ec", "cd data\n" + block("../reference/failures", "Volumes"))
    machine.start("new", new, *server(new))
    silence(new, "afterwards")
    assert "before" in tool(new, "silence", "query")
    assert "before" in tool(new, "history")
    assert "level=ERROR" not in machine.log("new") and "locked" not in machine.log("new")
