"""`kill $PID; amserver &` leaves a server, however the old one's shutdown and the new one's start overlap."""

import json
import signal
import socket
import subprocess
from collections.abc import Iterator

import pytest

from scenarios.support import TIMEOUT, Machine, Receiver, Request, Response, eventually, free_port

pytestmark = [pytest.mark.ci, pytest.mark.part("acceptance")]

WAITING = "Waiting for the lock"


class Host(Machine):
    """Its servers have the same directory and the same ports."""

    def __init__(self, program: str) -> None:
        super().__init__()
        self.port: int = free_port()
        self.url: str = f"http://127.0.0.1:{self.port}"
        self.command: list[str] = [
            *(program, "--enable-feature=event-recorder", f"--web.listen-address=127.0.0.1:{self.port}"),
            f"--cluster.listen-address=127.0.0.1:{free_port()}",
        ]

    def configure(self, **settings: object) -> None:
        plain = {"route": {"receiver": "nobody"}, "receivers": [{"name": "nobody"}]}
        self.write("alertmanager.yml", json.dumps(plain | settings))

    def launch(self, name: str, message: str) -> subprocess.Popen[bytes]:
        self.start(name, self.port, *self.command)
        self.expect(name, message)
        return self.processes[name]

    def expect(self, name: str, message: str) -> None:
        def is_logged() -> bool:
            assert self.processes[name].poll() is None, f"the {name} server has exited"
            return message in self.log(name)

        eventually(f"the {name} server logs: {message}", is_logged)


@pytest.fixture
def host(amserver: str) -> Iterator[Host]:
    with Host(amserver) as host:
        host.configure()
        yield host


@pytest.mark.parametrize("stop", [signal.SIGTERM, signal.SIGKILL], ids=lambda one: one.name)
def test_a_waiting_server_takes_over_the_state_and_the_ports(host: Host, stop: signal.Signals) -> None:
    def respond_slowly(_: Request) -> Response:
        collector.closing.wait(1)
        return Response()

    # The last event keeps the old server and its gossip port alive after it has closed the journal.
    collector = host.enter_context(Receiver(respond_slowly))
    host.configure(event_recorder={"webhook_outputs": [{"name": "archive", "url": collector.url}]})
    old, new = host.launch("old", "Listening on"), host.launch("new", WAITING)
    assert f"(pid {old.pid} on host {socket.gethostname()})" in host.log("new")
    alerts = host.url + "/api/v2/alerts"
    host.client().post(alerts, json=[{"labels": {"alertname": "DiskFull"}}]).raise_for_status()

    new.send_signal(signal.SIGHUP)
    old.send_signal(stop)
    host.expect("new", "Listening on")
    assert "DiskFull" in host.client().get(alerts).text
    assert host.client().get(host.url + "/api/amserver/v1/history").ok
    assert host.log("new").count(WAITING) == 1 and "level=ERROR" not in host.log("new")
    assert WAITING not in host.log("old")


@pytest.mark.parametrize("stop", [signal.SIGTERM, signal.SIGINT], ids=lambda one: one.name)
def test_a_shutdown_signal_ends_the_wait(host: Host, stop: signal.Signals) -> None:
    old, new = host.launch("old", "Listening on"), host.launch("new", WAITING)
    new.send_signal(stop)
    assert new.wait(TIMEOUT) == 0
    assert "exiting gracefully" in host.log("new") and "level=ERROR" not in host.log("new")
    assert (host.folder / "data/amserver.lock").read_text().startswith(f"{old.pid}\n")
    assert host.client().get(host.url + "/-/healthy").ok


def test_no_other_error_is_waited_for(host: Host) -> None:
    host.launch("old", "Listening on")
    for path, cause in (("other", "address already in use"), ("alertmanager.yml", "not a directory")):
        result = host.attempt(*host.command, f"--storage.path={path}")
        assert result.returncode == 1 and cause in result.stderr and WAITING not in result.stderr
