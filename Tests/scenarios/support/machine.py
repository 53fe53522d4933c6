"""Runs real programs in one temporary directory, on loopback, and stops them at the end."""

import os
import re
import socket
import subprocess
import tempfile
from collections.abc import Mapping
from contextlib import ExitStack
from pathlib import Path
from types import TracebackType
from typing import Any

import requests

from scenarios.support.ports import free_port
from scenarios.support.waiting import TIMEOUT, eventually


def localized(text: str, replacements: Mapping[str, str]) -> str:
    """An example with local addresses and paths. It fails if another host remains."""
    pattern = "|".join(map(re.escape, sorted(replacements, key=len, reverse=True)))
    text = re.sub(pattern, lambda found: replacements[found[0]], text)
    if left := re.findall(r"[\w.-]+\.example\.org", text):
        raise AssertionError(f"the example names hosts that the test does not replace: {left}")
    return text


class Machine(ExitStack):
    """Prints the end of each log after an error, and always in a test, where pytest shows it on failure."""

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
        self.run(
            *("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=localhost"),
            *("-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1"),
            *("-keyout", self.key, "-out", self.certificate),
        )

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> bool | None:
        if error or "PYTEST_CURRENT_TEST" in os.environ:
            self.print_logs()
        return super().__exit__(kind, error, trace)

    def print_logs(self) -> None:
        for name in self.processes:
            print(f"---- {name}", *self.log(name).splitlines()[-15:], sep="\n")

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
            timeout=TIMEOUT,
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

    def start_nginx(self, port: int, site: str, name: str = "nginx") -> None:
        """Serves a file of `conf.d`, in one process and with all its files in the folder."""
        kinds = ("client_body", "proxy", "fastcgi", "scgi", "uwsgi")
        paths = "".join(f"{kind}_temp_path {self.folder}/{name}-{kind};" for kind in kinds)
        main = self.write(
            f"{name}.conf",
            # The user is not changed in one process, but the default one must exist.
            "daemon off; master_process off; user root; error_log stderr warn;\n"
            "events { worker_connections 8192; }\n"
            f"pid {self.folder}/{name}.pid;\n"
            f"http {{ access_log /dev/stdout; {paths} include {self.write(name + '-site.conf', site)}; }}\n",
        )
        self.start(name, port, "nginx", "-e", "stderr", "-c", main)

    def start_prometheus(self, name: str, configuration: Path) -> str:
        """Returns its URL. It evaluates rules and repeats alerts every second."""
        port, timing = free_port(), "\nglobal: {scrape_interval: 5s, evaluation_interval: 1s}\n"
        configuration.write_text(configuration.read_text() + timing)
        self.start(
            *(name, port, "prometheus", f"--config.file={configuration}", f"--storage.tsdb.path={name}-data"),
            *(f"--web.listen-address=127.0.0.1:{port}", "--rules.alert.resend-delay=1s"),
        )
        return f"http://127.0.0.1:{port}"

    def client(self, token: str = "") -> requests.Session:
        """Keeps cookies and follows redirects, as a browser does."""
        session = self.enter_context(SessionWithTimeout())
        session.trust_env = False
        session.verify = str(self.certificate)
        if token:
            session.headers["Authorization"] = f"Bearer {token}"
        return session


class SessionWithTimeout(requests.Session):
    def request(self, *arguments: Any, **options: Any) -> requests.Response:
        return super().request(*arguments, **{"timeout": TIMEOUT} | options)
