"""When check-config reads standard input beside an access file, with real descriptors."""

import os
import socket
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import IO

import pytest

pytestmark = pytest.mark.ci

INVALID = b"route: {receiver: missing}\n"
VALID = b"route: {receiver: a}\nreceivers: [{name: a}]\n"
ACCESS = b"grants: [{to: [anyone], can: [read, send]}]\n"
WARNING = "warning: no configuration was checked; name /dev/stdin to check standard input\n"

Check = Callable[..., subprocess.CompletedProcess[str]]


@pytest.fixture(params=["amserver", "amtool"])
def check(request: pytest.FixtureRequest, tmp_path: Path) -> Check:
    """Runs check-config with an access file."""
    program: str = request.getfixturevalue(request.param)
    (tmp_path / "access.yml").write_bytes(ACCESS)

    def run(
        stdin: int | IO[bytes], *files: str, access: str = "access.yml"
    ) -> subprocess.CompletedProcess[str]:
        command = [program, "check-config", f"--web.access-file={access}", *files]
        return subprocess.run(
            command, stdin=stdin, cwd=tmp_path, capture_output=True, text=True, timeout=120, check=False
        )

    return run


def opened(path: Path, content: bytes) -> IO[bytes]:
    path.write_bytes(content)
    return path.open("rb", buffering=0)


@pytest.mark.parametrize(("content", "code"), [(INVALID, 1), (VALID, 0)], ids=["invalid", "valid"])
def test_a_redirected_file_is_checked(check: Check, tmp_path: Path, content: bytes, code: int) -> None:
    with opened(tmp_path / "input", content) as file:
        result = check(file)
    assert result.returncode == code
    assert "Checking '/dev/stdin'" in result.stdout
    assert "Checking 'access.yml'  SUCCESS" in result.stdout
    assert WARNING not in result.stderr


@pytest.mark.parametrize(("content", "offset"), [(b"", 0), (INVALID, 3)], ids=["empty", "partly-read"])
def test_another_file_is_left_alone(check: Check, tmp_path: Path, content: bytes, offset: int) -> None:
    with opened(tmp_path / "input", content) as file:
        file.seek(offset)
        result = check(file)
        assert file.tell() == offset
    assert result.returncode == 0
    assert result.stderr.endswith(WARNING)


def test_an_open_pipe_is_not_read(check: Check) -> None:
    reader, writer = os.pipe()
    with open(reader, "rb", buffering=0) as output, open(writer, "wb", buffering=0) as source:
        source.write(INVALID)
        result = check(output)
        source.close()
        assert output.read() == INVALID
    assert result.returncode == 0
    assert result.stderr.endswith(WARNING)


def test_naming_standard_input_checks_even_a_socket(check: Check) -> None:
    writer, reader = socket.socketpair()
    with reader:
        with writer:
            writer.sendall(INVALID)
        result = check(reader.fileno(), "/dev/stdin")
    assert result.returncode == 1
    assert 'undefined receiver "missing"' in result.stdout


def test_no_warning_if_no_input_is_meant_as_the_configuration(check: Check, tmp_path: Path) -> None:
    (tmp_path / "named.yml").write_bytes(VALID)
    with opened(tmp_path / "input", INVALID) as invalid, opened(tmp_path / "grants", ACCESS) as grants:
        results = [check(subprocess.DEVNULL), check(invalid, "named.yml"), check(grants, access="/dev/stdin")]
    assert [(result.returncode, result.stderr) for result in results] == [(0, "")] * 3
