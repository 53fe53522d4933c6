"""Runs the programs of a recipe in one temporary folder, on loopback, and stops them at the end."""

import json
import os
import random
import re
import socket
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterable, Mapping
from contextlib import ExitStack, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from types import TracebackType
from typing import Any, TypeVar

import requests

ROOT = Path(__file__).resolve().parents[2]
# In seconds. Only a failure waits that long.
PATIENCE = 120
Value = TypeVar("Value")


def eventually(what: str, probe: Callable[[], Value | None]) -> Value:
    """The first true result of the probe. A program that does not listen yet counts as a false one."""
    end = time.monotonic() + PATIENCE
    while time.monotonic() < end:
        with suppress(requests.ConnectionError):
            if result := probe():
                return result
        time.sleep(0.1)
    raise AssertionError(f"not seen within {PATIENCE} s: {what}")


def play(steps: Iterable[Callable[[Value], None]], subject: Value) -> None:
    """Each step begins where the one before has ended."""
    for step in steps:
        step(subject)
        print("ok:", step.__name__.replace("_", " "), flush=True)


def localized(text: str, replacements: Mapping[str, str]) -> str:
    """An example with local addresses and paths. One that still names another machine is refused."""
    pattern = "|".join(map(re.escape, sorted(replacements, key=len, reverse=True)))
    text = re.sub(pattern, lambda found: replacements[found[0]], text)
    if left := re.findall(r"[\w.-]+\.example\.org", text):
        raise AssertionError(f"the example names hosts that the test does not replace: {left}")
    return text


class Recipient(BaseHTTPRequestHandler):
    server: "Webhooks"

    def do_POST(self) -> None:
        self.server.received.append(
            (self.path, json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
        )
        # An incoming webhook of Slack confirms with a body.
        body = b"ok" if self.path == "/slack" else b""
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass


class Webhooks(ThreadingHTTPServer):
    """Keeps the path and the message of each notification."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Recipient)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.received: list[tuple[str, Any]] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def paths_of(self, alertname: str) -> set[str]:
        return {path for path, message in self.received if message["groupLabels"]["alertname"] == alertname}


class Machine(ExitStack):
    """After a failure it prints the end of each program's log."""

    def __init__(self) -> None:
        super().__init__()
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="recipe-")))
        self.certificate, self.key = self.folder / "tls.crt", self.folder / "tls.key"
        # Nothing else is inherited, so that no program finds a proxy, a cluster or a setting of the user.
        self.environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(self.folder),
            "TZ": "UTC",
            "SSL_CERT_FILE": str(self.certificate),
        }
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        # Below the ports that the system gives to connections, one of which could take a port meanwhile.
        self.ports = iter(random.sample(range(20_000, 32_000), 1000))
        self.run(
            *("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=localhost"),
            *("-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1"),
            *("-keyout", self.key, "-out", self.certificate),
        )

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> bool | None:
        for name in self.processes if error else ():
            print(f"---- {name}", *self.log(name).splitlines()[-15:], sep="\n")
        return super().__exit__(kind, error, trace)

    def port(self) -> int:
        for port in self.ports:
            with socket.socket() as probe, suppress(OSError):
                probe.bind(("127.0.0.1", port))
                return port
        raise AssertionError("no port is free")

    def write(self, name: str, text: str) -> Path:
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def log(self, name: str) -> str:
        return (self.folder / f"{name}.log").read_text(errors="replace")

    def attempt(self, *command: object, stdin: str = "") -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            list(map(str, command)),
            input=stdin,
            cwd=self.folder,
            env=self.environment,
            capture_output=True,
            text=True,
            timeout=PATIENCE,
        )

    def run(self, *command: object, stdin: str = "") -> str:
        """The output of a command that must succeed."""
        result = self.attempt(*command, stdin=stdin)
        assert result.returncode == 0, f"{command}: {result.stdout}{result.stderr}"
        return result.stdout

    def start(self, name: str, port: int, *command: object, host: str = "127.0.0.1") -> None:
        """Returns when the program listens."""
        with open(self.folder / f"{name}.log", "ab") as log:
            process = self.processes[name] = subprocess.Popen(
                list(map(str, command)),
                cwd=self.folder,
                env=self.environment,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )
        self.callback(self.kill, name)

        def listens() -> bool:
            assert process.poll() is None, f"{name} has ended with status {process.returncode}"
            with socket.socket() as probe:
                return probe.connect_ex((host, port)) == 0

        eventually(f"{name} listens", listens)

    def kill(self, name: str) -> None:
        self.processes[name].kill()
        self.processes[name].wait()

    def start_nginx(self, port: int, site: str) -> None:
        """Serves a file of `conf.d`, in one process and with all its files in the folder."""
        kinds = ("client_body", "proxy", "fastcgi", "scgi", "uwsgi")
        paths = "".join(f"{kind}_temp_path {self.folder}/nginx-{kind};" for kind in kinds)
        main = self.write(
            "nginx.conf",
            # The user is not changed in one process, but the default one must exist.
            "daemon off; master_process off; user root; error_log stderr warn;\n"
            "events { worker_connections 8192; }\n"
            f"pid {self.folder}/nginx.pid;\n"
            f"http {{ access_log /dev/stdout; {paths} include {self.write('site.conf', site)}; }}\n",
        )
        self.start("nginx", port, "nginx", "-e", "stderr", "-c", main)

    def start_prometheus(self, name: str, configuration: Path) -> str:
        """Returns its URL. It evaluates rules and repeats alerts every second."""
        port, timing = self.port(), "\nglobal: {scrape_interval: 5s, evaluation_interval: 1s}\n"
        configuration.write_text(configuration.read_text() + timing)
        self.start(
            *(name, port, "prometheus", f"--config.file={configuration}", f"--storage.tsdb.path={name}-data"),
            *(f"--web.listen-address=127.0.0.1:{port}", "--rules.alert.resend-delay=1s"),
        )
        return f"http://127.0.0.1:{port}"

    def client(self, token: str = "") -> requests.Session:
        """Keeps cookies and follows redirects, as a browser does."""
        session = self.enter_context(PatientSession())
        session.trust_env = False
        session.verify = str(self.certificate)
        if token:
            session.headers["Authorization"] = f"Bearer {token}"
        return session


class PatientSession(requests.Session):
    def request(self, *arguments: Any, **options: Any) -> requests.Response:
        return super().request(*arguments, **{"timeout": PATIENCE} | options)
