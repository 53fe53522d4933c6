"""amtool in a pseudo-terminal, with 300 Kubernetes alerts. Run pytest with -s to read the screens."""

import json
import math
import os
import pty
import re
import shlex
import subprocess
import termios
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from scenarios.support import ROOT, TIMEOUT, Receiver, Request, Response, Server, eventually

pytestmark = pytest.mark.ci

ID: str = r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"
# Job control gives the command a process group of its own, as an interactive shell does.
PERSON: Sequence[str] = ("bash", "-c", 'set -m; "$@"; exit $?', "-")
# What `docker exec -t` and `ssh -t` start: the command itself, or a shell without job control.
REMOTE: Sequence[Sequence[str]] = ((), ("bash", "-c", '"$@"; exit $?', "-"))
TABLES: Sequence[str] = (
    "alert",
    "alert -o extended KubePodNotReady",
    "silence",
    "silence -o extended",
    "silence preview severity=critical",
    "ack",
    "oncall",
    "oncall --me -a payments-engineer-europe@example.org",
    "oncall overrides",
    "oncall hours --month=2020-01",
    "heartbeat",
    "history --kind=silence",
    "history --kind=silence --summary",
)


@dataclass
class Shell:
    amtool: str
    url: str
    home: Path

    @property
    def environment(self) -> dict[str, str]:
        return {
            "PATH": os.environ["PATH"],
            "HOME": str(self.home),
            "ALERTMANAGER_URL": self.url,
            "NO_COLOR": "1",
            "TZ": "America/Los_Angeles",
        }

    def run(self, line: str, stdout: int = subprocess.PIPE) -> subprocess.CompletedProcess[str]:
        """Leaves SIGPIPE ignored, as systemd does, so that amtool itself sees a closed pipe."""
        return subprocess.run(
            [self.amtool, *shlex.split(line)],
            stdout=stdout,
            stderr=subprocess.PIPE,
            env=self.environment,
            text=True,
            timeout=TIMEOUT,
            restore_signals=False,
        )

    def piped(self, line: str) -> str:
        result = self.run(line)
        assert result.returncode == 0, result.stderr
        return result.stdout

    def screen(self, line: str, columns: int = 80, starter: Sequence[str] = PERSON) -> str:
        """Both streams of a command that must succeed."""
        terminal, device = pty.openpty()
        termios.tcsetwinsize(device, (24, columns))
        command = ["setsid", "--ctty", *starter, self.amtool, *shlex.split(line)]
        process = subprocess.Popen(command, stdin=device, stdout=device, stderr=device, env=self.environment)
        os.close(device)
        output = b""
        # Linux reports the end of a terminal as an error.
        with open(terminal, "rb", buffering=0) as reader, suppress(OSError):
            while chunk := reader.read(65536):
                output += chunk
        text = output.decode().replace("\r\n", "\n")
        print(f"[{columns}] $ amtool {line}", *text.splitlines()[:14], "", sep="\n")
        assert process.wait() == 0, text
        return text

    def follow(self, screen: str) -> str:
        """Runs the command that a note advises."""
        return self.screen(screen.partition(": amtool ")[2])


@pytest.fixture
def shell(
    amtool: str,
    receiver: Receiver,
    start_server: Callable[..., Server],
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> Shell:
    monkeypatch.syspath_prepend(ROOT / "Tests/UI")
    from kube_prometheus import KUBE, kube_alerts, kube_silences

    text = (KUBE / "alertmanager.yml").read_text()
    server = start_server(text.replace("RECEIVER/", f"{receiver.url}/").replace("START", "2020-01-06 09:00"))
    for path, body in [*(("silences", one) for one in kube_silences()), ("alerts", kube_alerts())]:
        assert server.json("POST", f"/api/v2/{path}", json.dumps(body))[0] == 200
    return Shell(amtool, f"http://127.0.0.1:{server.port}", tmp_path)


def screen_lines(text: str, columns: int = 80) -> int:
    return sum(math.ceil(len(line) / columns) for line in text.splitlines())


def table_of(text: str) -> str:
    """Drops the sentences around a table, which amtool does not wrap."""
    return re.sub(r"^(You are on call|Warning:) .*\n+", "", text, flags=re.MULTILINE)


def test_no_table_cuts_a_word(shell: Shell) -> None:
    acknowledgement = shell.piped("ack KubePodCrashLooping namespace=payments-production").strip()
    shell.piped(
        "oncall override payments-engineer-europe@example.org -d 14d"
        " --for=payments-engineer-americas@example.org"
    )
    eventually("the history", lambda: "override created" in shell.piped("history --kind=silence"))
    for line in (*TABLES, f"silence update {acknowledgement} -c 'Rolling back'"):
        # Stacked records have no header.
        words = set(table_of(shell.piped(line)).partition("\n")[2].split())
        assert words, line
        for columns in (80, 200):
            screen = table_of(shell.screen(line, columns, starter=()))
            assert words - set(screen.split()) == set(), (line, columns)
            # The terminal would cut a longer line. That is unavoidable only for a single word.
            too_wide = [one for one in screen.splitlines() if len(one) > columns and len(one.split()) > 1]
            assert too_wide == [], (line, columns)
    for line in ("alert", "silence", "history --kind=silence"):
        assert screen_lines(shell.screen(line, starter=())) <= screen_lines(shell.piped(line)), line
    assert max(map(len, shell.screen("silence", 240).splitlines())) <= 240


@pytest.mark.parametrize("columns", [80, 200])
def test_each_write_says_what_it_did(shell: Shell, columns: int) -> None:
    said = shell.screen("ack severtiy!=critical", columns)
    assert re.fullmatch(
        rf"({ID})\nActive: from .* \(1 h\)\.\n300 alerts match now \(5 critical\): .* more names\.\n"
        r"Undo, notifies again: amtool silence expire \1\n",
        said,
    )
    assert shell.follow(said) == shell.piped("ack -q") == ""
    assert "\n240 alerts match" in shell.screen("silence add -c reboot cluster=~prod.* node=", columns)
    assert "\nNo alerts match now." in shell.screen("silence add -c known pod=argocd-*", columns)

    said = shell.screen("silence add KubePodCrashLooping -c move --start=2036-03-09 -d 1h", columns)
    silence = said.split()[0]
    assert shell.screen(f"silence extend {silence} 3h", columns).endswith(
        "Before: from Sun 2036-03-09 00:00 to 01:00 PST (1 h).\n"
        "Pending: from Sun 2036-03-09 00:00 PST to 05:00 PDT (4 h).\n"
        "45 alerts match now: KubePodCrashLooping.\n"
    )


def test_a_script_gets_only_the_id_through_a_remote_terminal(shell: Shell) -> None:
    for line in ("silence add TargetDown -c known", "ack TargetDown"):
        for starter in REMOTE:
            assert re.fullmatch(ID + "\n", shell.screen(line, starter=starter))
        assert re.fullmatch(ID + "\n", shell.screen(line + " -q"))


def test_the_advice_ends_a_series(shell: Shell) -> None:
    def occurrences() -> list[str]:
        return shell.piped("silence query -q Backup").split()

    for start, count, expires_first in (("2h", 1, False), ("0s", 2, False), ("0s", 2, True)):
        said = shell.screen(f"silence add Backup -c nightly --repeat='daily UTC' --start={start}")
        eventually("all occurrences", lambda count=count: len(occurrences()) == count)
        if expires_first:
            said = shell.screen(f"silence expire {said.split()[0]}")
        assert "repeats" in said and "Undo" not in said
        assert re.fullmatch(f"Silence {ID} no longer repeats: its series ended.\n", shell.follow(said))
        assert occurrences() == []


def test_a_count_that_hangs_is_given_up(amtool: str, tmp_path: Path) -> None:
    def respond(request: Request) -> Response:
        if request.path.endswith("/alerts"):
            server.closing.wait()
        return Response.of_json({"silenceID": "new"})

    with Receiver(respond) as server:
        said = Shell(amtool, server.url, tmp_path).screen("--timeout=0 silence add TargetDown -c known")
    assert said.endswith("could not be counted.\nUndo: amtool silence expire new\n")


def test_a_full_disk_is_an_error_and_a_closed_pipe_is_not(shell: Shell) -> None:
    reader, writer = os.pipe()
    os.close(reader)
    with open("/dev/full", "w") as full, open(writer, "w") as closed:
        for line in ("silence export", "silence -o json", "alert", "config show", "--version"):
            result = shell.run(line, full.fileno())
            assert result.stderr == "amtool: error: write /dev/stdout: no space left on device\n\n"
            assert result.returncode == 1
            result = shell.run(line, closed.fileno())
            assert (result.returncode, result.stderr) == (0, "")


def test_the_alerts_of_a_relabelled_rule_are_marked_and_cleared(
    amtool: str, start_server: Callable[..., Server], tmp_path: Path
) -> None:
    server = start_server("{route: {receiver: nobody}, receivers: [{name: nobody}]}")
    shell = Shell(amtool, f"http://127.0.0.1:{server.port}", tmp_path)
    now = datetime.now(UTC)
    alerts = [
        {
            "labels": {"alertname": name, "owner": owner},
            "startsAt": (now - timedelta(minutes=10)).isoformat(),
            "endsAt": (now + timedelta(seconds=seconds)).isoformat(),
            "generatorURL": "http://127.0.0.1/graph?g0.expr=up",
        }
        # The server would resolve `Job` if it were asked to, because its end is far away.
        for name, owner, seconds in [
            ("Disk", "old", 8),
            ("Disk", "new", 600),
            ("Gone", "old", 8),
            ("Job", "old", 7200),
        ]
    ]
    assert server.json("POST", "/api/v2/alerts", json.dumps(alerts))[0] == 200
    eventually(
        "two alerts expire", lambda: shell.piped("alert explain").count("No longer sent") == 2, TIMEOUT
    )
    screen = shell.screen("alert query")
    assert re.findall(r"(active|unconfirmed) *$", screen, re.MULTILINE).count("unconfirmed") == 2
    assert "Note: 2 alerts are unconfirmed. No longer sent. They resolve by 20" in screen
    assert "unconfirmed" not in shell.piped("alert query") + shell.screen("alert query owner=new")

    relabelled = shell.run("alert resolve Disk")
    assert (relabelled.returncode, relabelled.stdout) == (0, 'Resolved {alertname="Disk" owner="old"}\n')
    assert "silence" not in relabelled.stderr
    assert shell.piped("alert resolve --unconfirmed owner=old") == 'Resolved {alertname="Gone" owner="old"}\n'
    assert sorted(one["labels"]["alertname"] for one in json.loads(shell.piped("alert -o json"))) == [
        "Disk",
        "Job",
    ]
