"""A volume whose `flock` fails, as on NFS without a lock manager. strace makes the calls fail."""

import pytest

from scenarios.support import eventually, free_port, tools

pytestmark = [pytest.mark.ci, pytest.mark.part("acceptance")]


@pytest.mark.parametrize(
    ("fault", "lacks_locks"), [("error=ENOLCK", True), ("error=EIO:when=1", False)], ids=["always", "once"]
)
def test_a_server_that_cannot_lock_its_directory_keeps_silences(
    machine, amserver, amtool, fault, lacks_locks
):
    tools.debian_packages("strace")
    port = free_port()
    url = f"http://127.0.0.1:{port}"
    server = amserver, "--cluster.listen-address=", f"--web.listen-address=127.0.0.1:{port}"
    strace = ["strace", "-D", "-f", "--seccomp-bpf", "-o", "calls.txt", "-e", "trace=flock"]

    def tool(*arguments):
        return machine.attempt(amtool, f"--alertmanager.url={url}", *arguments).stdout

    machine.write("alertmanager.yml", "{route: {receiver: nobody}, receivers: [{name: nobody}]}")
    machine.start("first", port, *strace, "-e", f"inject=flock:{fault}", *server)
    client = machine.client()
    eventually(
        "the journal works", lambda: "\namserver_journal_healthy 1\n" in client.get(f"{url}/metrics").text
    )
    assert tool("silence", "add", "job=db", "-a", "admin", "-c", "maintenance")
    machine.kill("first")
    assert "(INJECTED)" in (machine.folder / "calls.txt").read_text()
    assert ("does not support locks" in machine.log("first")) == lacks_locks

    machine.start("second", port, *server)
    eventually("the silence is back", lambda: "maintenance" in tool("silence", "query"))
