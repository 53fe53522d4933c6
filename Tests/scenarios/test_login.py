"""The targets of make in an ordinary login. These tests run the scripts in a copy."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from scenarios.support import ROOT

pytestmark = [pytest.mark.ci, pytest.mark.part("setup")]

UNQUOTED = "echo $1\n"


def write(path, text, mode=0o644):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(mode)


@pytest.fixture
def clone(tmp_path):
    """The scripts for lint and installation, with one Swift file and no Python to lint."""
    root = tmp_path / "a clone"
    scripts = ("install.sh", "install-packages.sh", "junit.py", "lint.sh", "steps.sh", "swift-format.sh")
    for name in ("examples", "scripts", "Sources", "Tests"):
        (root / name).mkdir(parents=True)
    for name in ("Makefile", ".swift-format", *(f"scripts/{script}" for script in scripts)):
        shutil.copy(ROOT / name, root / name)
    write(root / "scripts/lint-python.sh", "#!/bin/sh\n", 0o755)
    write(root / "Package.swift", "let name = 1\n")
    return root


def path_without(directory, *names):
    """Returns a PATH with the system's programs and a working `swift`, except those named."""
    directory.mkdir()
    for program in Path("/usr/bin").iterdir():
        if not program.name.startswith(("swift", *names)):
            (directory / program.name).symlink_to(program)
    if "swift" not in names:
        write(directory / "swift", f'#!/bin/sh\nexec {shutil.which("swift")} "$@"\n', 0o755)
    return str(directory)


def make(clone, *arguments, **environment):
    command = ["prlimit", "--nofile=1024", "make", *arguments]
    environment = {"PATH": os.environ["PATH"], "HOME": str(clone.parent), "LANG": "C"} | environment
    return subprocess.run(command, cwd=clone, env=environment, capture_output=True, text=True, umask=0o077)


@pytest.mark.parametrize("target", ["run", "dev"])
def test_the_example_server_is_on_loopback_unless_told_otherwise(clone, target):
    def started(*arguments):
        result = make(clone, "--old-file=setup", target, *arguments)
        assert result.returncode == 0, result.stderr
        return result.stdout, re.findall(r"^flag (--\S*listen-address=.*)", result.stdout, re.MULTILINE)

    for name in ("swift.sh", "setup.sh"):
        write(clone / "scripts" / name, "#!/bin/sh\n", 0o755)
    for directory in (".build-release/release", ".build-debug/debug"):
        write(clone / directory / "amserver", "#!/bin/sh\nprintf 'flag %s\\n' \"$@\"\n", 0o755)
    printed, flags = started()
    assert flags == ["--web.listen-address=127.0.0.1:9093", "--cluster.listen-address="]
    assert f"run: make {target} LISTEN=:9093\n" in printed
    printed, flags = started("LISTEN=:9093", "ARGS=--cluster.listen-address=:9194")
    assert flags == ["--web.listen-address=:9093", "--cluster.listen-address=:9194"]
    assert "Only this machine" not in printed


def test_more_swift_files_than_the_limit_are_linted_and_formatted(clone):
    for number in range(1100):
        write(clone / f"Sources/File {number}.swift", "let name = 1\n")
    write(clone / "Tests/Last.swift", "let name   = 1\n")
    result = make(clone, "lint")
    assert result.returncode != 0 and "Last.swift:1:" in result.stdout
    assert make(clone, "format").returncode == 0
    assert (clone / "Tests/Last.swift").read_text() == "let name = 1\n"


@pytest.mark.parametrize(
    "name, start, is_linted",
    [
        ("examples/new script.sh", "#!/bin/bash\n", True),
        ("packaging/debian/preinst", "#!/bin/sh -e\n", True),
        (".ci/new", "#!/usr/bin/env bash\n", True),
        ("scripts/tool", "#!/usr/bin/python3\n", False),
        ("scripts/test.sh", "#!/bin/bash\n", False),
        (".build-debug/checkouts/other.sh", "#!/bin/bash\n", False),
    ],
)
def test_shell_scripts_are_found_by_pattern(clone, name, start, is_linted):
    write(clone / name, start + UNQUOTED)
    result = make(clone, "lint", CI="true")
    assert (f"In {name} line 2" in result.stdout) == is_linted
    assert (result.returncode != 0) == is_linted, result.stdout


def test_a_missing_shellcheck_is_skipped_except_in_ci(clone, tmp_path):
    path = path_without(tmp_path / "bin", "shellcheck", "apt", "dpkg", "sudo")
    result = make(clone, "lint", PATH=path)
    assert result.returncode == 0, result.stdout
    assert "skipped: lint of shell scripts: ShellCheck is not installed" in result.stdout
    assert "failed: lint of shell scripts" in make(clone, "lint", PATH=path, CI="true").stdout


@pytest.mark.parametrize(
    "variables, directory",
    [
        (["DESTDIR={}/staged files"], "staged files/usr/local/bin"),
        (["DESTDIR={}/staged", "PREFIX=/usr"], "staged/usr/bin"),
        (["PREFIX={}/opt"], "opt/bin"),
        (["PREFIX=~/.local"], ".local/bin"),
    ],
)
def test_both_programs_are_installed_for_everybody_without_swift_or_git(
    clone, tmp_path, variables, directory
):
    for name in ("amserver", "amtool"):
        write(clone / ".build-release/release" / name, name, 0o700)
    path = path_without(tmp_path / "bin", "swift", "git")
    result = make(clone, "install", *(variable.format(tmp_path) for variable in variables), PATH=path)
    assert result.returncode == 0, result.stderr
    shutil.rmtree(clone)
    assert (tmp_path / directory).stat().st_mode & 0o777 == 0o755
    installed = {file.read_text(): file.stat().st_mode & 0o777 for file in (tmp_path / directory).iterdir()}
    assert installed == {"amserver": 0o755, "amtool": 0o755}


def test_nothing_is_installed_after_make_run_alone(clone, tmp_path):
    write(clone / ".build-release/release/amserver", "", 0o755)
    result = make(clone, "install", f"PREFIX={tmp_path}/opt")
    assert result.returncode != 0 and "amtool is missing. Run `make programs`" in result.stderr
    assert not (tmp_path / "opt").exists()
