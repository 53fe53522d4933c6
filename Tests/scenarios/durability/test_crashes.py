"""A server that dies says where, and one that gets no more threads goes on.

crashes.py SERVER

The limit on processes does not hold for root, so it is tried as another user, which only root can do.
"""

import contextlib
import json
import os
import re
import resource
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

from fake_receiver import FakeReceiver
from mesh_nodes import gossip_port, stamp, until
from server_process import Server, TestError

PATIENCE = 60
PLAIN = "route: {receiver: nobody}\nreceivers: [{name: nobody}]\n"
FRAMES = r"(?:    \S*0x[0-9a-f]+\n){2,}"
# A user that has no other processes.
USER = 50_000 + os.getpid() % 9000
AS_USER = ("setpriv", f"--reuid={USER}", f"--regid={USER}", "--clear-groups")


@contextlib.contextmanager
def made(text: str = PLAIN) -> Iterator[Server]:
    flags = [f"--cluster.listen-address=127.0.0.1:{gossip_port()}", "--cluster.settle-timeout=0s"]
    server = Server(sys.argv[1], text, flags)
    try:
        yield server
    except (AssertionError, OSError, subprocess.TimeoutExpired):
        print(server.log_text()[-4000:])
        raise
    finally:
        server.stop()


def threads(server: Server) -> dict[int, str]:
    names = {}
    for folder in Path(f"/proc/{server.process.pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            names[int(folder.name)] = (folder / "comm").read_text().strip()
    return names


def each_fatal_signal_leaves_a_report() -> None:
    for number in (signal.SIGILL, signal.SIGTRAP, signal.SIGSEGV, signal.SIGBUS, signal.SIGABRT):
        with made() as server:
            server.start().process.send_signal(number)
            assert server.process.wait(PATIENCE) == -number
            reason = rf"amserver crashed: {number.name}, .*\(sent by process {os.getpid()}\)\n"
            version = r"version \d+\.\d+\.\d+, commit \S+, build id \w+\n"
            # Lines of the log may come in between.
            report = re.sub(r"time=.*\n", "", server.log_text())
            assert re.search(rf"{reason}{version}thread \d+ \(.+\):\n{FRAMES}", report)


def the_next_start_says_that_the_last_run_did_not_end_in_order() -> None:
    with made() as server:
        for number, said in [(signal.SIGKILL, 0), (signal.SIGTERM, 1), (signal.SIGTERM, 1)]:
            starts = server.log_text().count("Listening on")
            server.start()
            assert until(lambda starts=starts: server.log_text().count("Listening on") > starts, PATIENCE)
            server.process.send_signal(number)
            server.process.wait(PATIENCE)
            assert server.log_text().count("The last run did not end in order") == said


def sigquit_lists_all_threads_by_name() -> None:
    with made() as server:
        server.start()
        main = threads(server)[server.process.pid]
        assert until(lambda: list(threads(server).values()).count(main) == 1, PATIENCE), threads(server)
        server.process.send_signal(signal.SIGQUIT)
        assert server.process.wait(PATIENCE) == 2
        listed = re.findall(r"thread \d+ \((.+)\):\n", server.log_text())
        assert {main, "LogWriter", "http-client", "gossip-packets"} <= set(listed), listed


def a_reader_that_does_not_read_keeps_no_crashed_server_alive() -> None:
    with made() as server:
        pipe = os.path.join(server.folder, "pipe")
        os.mkfifo(pipe)
        server.launcher = ("sh", "-c", f'exec "$@" 2>{pipe}', "sh")
        with open(os.open(pipe, os.O_RDWR | os.O_NONBLOCK), "wb", buffering=0) as end:
            server.start()
            while end.write(b"x"):
                pass
            server.process.send_signal(signal.SIGSEGV)
            assert server.process.wait(PATIENCE) == -signal.SIGSEGV


def give_to_user(server: Server) -> None:
    server.program = shutil.copy(server.program, server.folder)
    os.chown(server.folder, USER, USER)


def limit_processes(server: Server, most: int) -> None:
    subprocess.run([*AS_USER, "prlimit", f"--pid={server.process.pid}", f"--nproc={most}:"], check=True)


def without_threads_it_answers_reloads_notifies_and_stops() -> None:
    receiver = FakeReceiver()

    def configuration(host: str) -> str:
        secret = {"authorization": {"credentials_file": "token"}}
        hook = {"url": f"http://{host}:{receiver.ports['http']}/", "http_config": secret}
        route = {"receiver": "team", "group_by": ["alertname"], "group_wait": "0s"}
        return json.dumps({"route": route, "receivers": [{"name": "team", "webhook_configs": [hook]}]})

    def notifies(name: str) -> None:
        assert server.json("POST", "/api/v2/alerts", json.dumps([{"labels": {"alertname": name}}]))[0] == 200
        assert until(lambda: any(name.encode() in sent["body"] for sent in receiver.requests()), PATIENCE)

    with made(configuration("127.0.0.1")) as server:
        server.write("token", "secret")
        give_to_user(server)
        server.launcher = AS_USER
        hosts = ["127.0.0.1"]
        # libcurl looks up all names but localhost on threads of its own.
        if subprocess.run(["unshare", "--mount", "true"], capture_output=True, check=False).returncode == 0:
            server.write("hosts", "127.0.0.1 pager.test\n")
            script = 'mount --bind hosts /etc/hosts && exec "$@"'
            server.launcher = ("unshare", "--mount", "sh", "-ec", script, "sh", *AS_USER)
            hosts.append("pager.test")
        server.start()
        assert until(lambda: "Listening on" in server.log_text(), PATIENCE)
        assert until(lambda: "MemoryRelease" in threads(server).values(), PATIENCE)
        assert server.request("GET", "/-/ready")[0] == 200
        limit_processes(server, 1)
        for path in ("/api/v2/alerts", "/api/v2/alerts/groups", "/api/v2/status", "/metrics"):
            assert server.request("GET", path)[0] == 200
        for host in hosts:
            server.write("alertmanager.yml", configuration(host))
            assert server.request("POST", "/-/reload")[0] == 200
            notifies(f"Through {host}")
        times = {"startsAt": stamp(time.time()), "endsAt": stamp(time.time() + 3600)}
        silence = {
            "matchers": [{"name": "a", "value": "b", "isRegex": False}],
            "createdBy": "a",
            "comment": "b",
        }
        assert server.json("POST", "/api/v2/silences", json.dumps(silence | times))[0] == 200
        server.process.terminate()
        assert server.process.wait(PATIENCE) == 0
        assert "A thread cannot be started" in server.log_text()
        assert Path(server.folder, "data/silences").stat().st_size > 0
    receiver.stop()


def with_too_few_threads_it_refuses_to_start() -> None:
    """At each limit a start either works or names the cause."""
    for most in range(1, 100, 3):
        with made() as server:
            give_to_user(server)
            server.launcher = (*AS_USER, "prlimit", f"--nproc={most}")
            with contextlib.suppress(TestError):
                server.start()
                assert most > 1
                return
            assert server.process.wait(PATIENCE) == 1
            assert "cannot start a thread" in server.log_text()
    raise AssertionError("it starts at no limit")


def main() -> None:
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    checks = [
        each_fatal_signal_leaves_a_report,
        the_next_start_says_that_the_last_run_did_not_end_in_order,
        sigquit_lists_all_threads_by_name,
        a_reader_that_does_not_read_keeps_no_crashed_server_alive,
    ]
    if os.getuid() == 0:
        checks += [
            without_threads_it_answers_reloads_notifies_and_stops,
            with_too_few_threads_it_refuses_to_start,
        ]
    else:
        print("skipped without root: the limit on processes")
    for check in checks:
        check()
        print("ok:", check.__name__.replace("_", " "), flush=True)


if __name__ == "__main__":
    main()
