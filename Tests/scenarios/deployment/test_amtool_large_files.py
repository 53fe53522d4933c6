"""amtool reports a file or a pipe that exceeds its limit, instead of reading a part."""

import subprocess
from pathlib import Path

import pytest

from scenarios.support import TIMEOUT

pytestmark = pytest.mark.ci

LIMIT: int = 16 << 20
VALID: bytes = b"route: {receiver: a}\nreceivers: [{name: a}]\n"


def run(amtool: str, *arguments: str, stdin: bytes = b"") -> tuple[int, str]:
    result = subprocess.run([amtool, *arguments], input=stdin, capture_output=True, timeout=TIMEOUT)
    return result.returncode, (result.stdout + result.stderr).decode()


def test_a_template_file_is_not_cut(amtool: str, tmp_path: Path) -> None:
    path = tmp_path / "large.tmpl"
    path.write_bytes(b" " * (LIMIT + 1))
    code, said = run(amtool, "template", "render", f"--template.glob={path}", "--template.text=a")
    assert code == 1 and f"read {path}: file too large: the limit is 16,777,216 bytes" in said


def test_the_end_of_a_pipe_is_not_checked_in_place_of_the_whole(amtool: str) -> None:
    code, said = run(amtool, "check-config", "/dev/stdin", stdin=b"\n" * (LIMIT + (1 << 20)) + VALID)
    assert code == 1 and "read /dev/stdin: file too large" in said
    assert run(amtool, "check-config", "/dev/stdin", stdin=VALID)[0] == 0
