"""The fixtures of all scenarios. Those that return a program return its path."""

import json
import os
import subprocess
import warnings
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest

from scenarios.support import ROOT, Cluster, Machine, Receiver, Server, free_port, tools
from scenarios.support.paths import CONFORMANCE
from scenarios.support.privileges import without_capabilities


def built_program(name: str) -> str:
    path = Path(os.environ.get(name.upper()) or ROOT / ".build-release/release" / name)
    if not path.is_file():
        pytest.fail(f"{path} does not exist. Run `make programs`, or set {name.upper()}.", pytrace=False)
    return str(path.absolute())


@pytest.fixture(scope="session")
def amserver() -> str:
    return without_capabilities(built_program("amserver"))


@pytest.fixture(scope="session")
def amtool() -> str:
    return without_capabilities(built_program("amtool"))


def version_change(alertmanager: str | Path) -> str | None:
    """A message if the comparisons were written for another version."""
    command = [CONFORMANCE / "original_version.sh", alertmanager]
    check = subprocess.run(command, capture_output=True, text=True)
    return check.stderr if check.returncode != 0 else None


@pytest.fixture(scope="session")
def alertmanager() -> str:
    path = os.environ.get("ORIGINAL") or tools.original_programs() / "prometheus-alertmanager"
    if change := version_change(path):
        warnings.warn(change, stacklevel=1)
    return os.path.abspath(path)


@pytest.fixture(scope="session")
def exact_comparison(alertmanager: str) -> None:
    """For a test that any change of Alertmanager can fail, unlike a mixed cluster or a rollback."""
    # Debian unstable keeps no older version. A new one fails the weekly job, but must not block a release.
    if os.environ.get("GITHUB_REF_TYPE") == "tag" and (change := version_change(alertmanager)):
        pytest.skip(change)


@pytest.fixture(scope="session")
def alertmanager_amtool(alertmanager: str) -> str:
    return os.path.abspath(os.environ.get("ORIGINAL_AMTOOL") or Path(alertmanager).with_name("amtool"))


@pytest.fixture(scope="session")
def prometheus() -> str:
    """Also puts it on the PATH, with `prometheus-alertmanager`. The version of conda-forge is too old."""
    directory = tools.original_programs()
    tools.add_to_path(directory)
    return str(directory / "prometheus")


@pytest.fixture(scope="session")
def conda() -> Callable[..., Path]:
    """`conda(NAME, *packages)` puts programs of conda-forge on the PATH, and returns their directory."""

    def install(name: str, *packages: str) -> Path:
        directory = tools.conda_programs(name, *packages)
        # At the end, because some packages bring a Python or an OpenSSL of their own.
        os.environ["PATH"] += f":{directory}"
        return directory

    return install


@pytest.fixture
def exit_stack() -> Iterator[ExitStack]:
    with ExitStack() as stack:
        yield stack


@pytest.fixture
def receiver() -> Iterator[Receiver]:
    with Receiver() as started:
        yield started


@pytest.fixture
def machine() -> Iterator[Machine]:
    with Machine() as created:
        yield created


@pytest.fixture
def start_server(amserver: str, exit_stack: ExitStack) -> Callable[..., Server]:
    """Starts a server without a cluster. `files` are written next to the configuration."""

    def start(
        configuration: str | dict[str, Any],
        flags: Sequence[str] = (),
        files: dict[str, str] | None = None,
        **options: Any,
    ) -> Server:
        text = configuration if isinstance(configuration, str) else json.dumps(configuration)
        if not any(flag.startswith("--cluster.listen-address") for flag in flags):
            flags = ["--cluster.listen-address=", *flags]
        server = Server(amserver, text, flags, **{"port": free_port()} | options)
        exit_stack.callback(server.stop)
        exit_stack.callback(lambda: print("---- amserver", *server.log_text().splitlines()[-15:], sep="\n"))
        for name, content in (files or {}).items():
            server.write(name, content)
        return server.start()

    return start


@pytest.fixture
def start_cluster(amserver: str, exit_stack: ExitStack) -> Callable[..., Cluster]:
    """Starts nodes with short timers, and waits until they are ready. The options are those of `Cluster`."""

    def start(size: int = 3, **options: Any) -> Cluster:
        return exit_stack.enter_context(Cluster({"O": amserver}, "O" * size, **options)).start()

    return start
