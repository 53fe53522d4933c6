"""The build scripts on other systems than that of CI."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from scenarios.support import ROOT

pytestmark = [pytest.mark.ci, pytest.mark.part("setup")]


def run(script, *arguments, path):
    environment = os.environ | {"PATH": str(path)}
    return subprocess.run([script, *arguments], env=environment, capture_output=True, text=True)


def write_program(path, text):
    path.unlink(missing_ok=True)
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


@pytest.fixture
def without_apt(tmp_path):
    """A directory for the PATH with all programs but Debian's package tools."""
    for program in Path("/usr/bin").iterdir():
        if not program.name.startswith(("apt", "dpkg", "sudo")):
            (tmp_path / program.name).symlink_to(program)
    for name in ("clang", "swift", "swiftc"):
        write_program(tmp_path / name, f'exec {shutil.which(name)} "$@"')
    return tmp_path


def test_without_apt_a_complete_system_is_accepted(without_apt):
    result = run(ROOT / "scripts/setup.sh", path=without_apt)
    assert result.returncode == 0, result.stderr


def test_without_apt_all_missing_headers_and_tools_are_named(without_apt):
    (without_apt / "curl").unlink()
    for header in ("xxhash.h", "yaml.h"):
        (without_apt / header).write_text("#error not installed\n")
    write_program(without_apt / "clang", f'exec {shutil.which("clang")} -I{without_apt} "$@"')
    result = run(ROOT / "scripts/setup.sh", path=without_apt)
    assert result.returncode == 1
    assert result.stderr.endswith("sudo dnf install xxhash-devel libyaml-devel curl\n")


@pytest.mark.parametrize("is_installed", [False, True], ids=["missing", "needs another library"])
def test_an_unusable_archive_means_shared_libraries_and_no_release(tmp_path, is_installed):
    archive = tmp_path / "libre2.a"
    if is_installed:
        (tmp_path / "re2.c").write_text("void abseil(void); void match(void) { abseil(); }\n")
        subprocess.run("clang -c re2.c && ar qc libre2.a re2.o", shell=True, cwd=tmp_path, check=True)
    lookup = f'[ "$1" != -print-file-name=libre2.a ] || exec echo {archive}'
    write_program(tmp_path / "clang", f'{lookup}\nexec {shutil.which("clang")} "$@"')
    for name in ("scripts", "packaging"):
        shutil.copytree(ROOT / name, tmp_path / name)
    write_program(tmp_path / "scripts/setup.sh", "")
    write_program(tmp_path / "scripts/swift.sh", "echo compiled")
    path = f"{tmp_path}:{os.environ['PATH']}"

    options = run(tmp_path / "scripts/link-options.sh", path=path)
    assert options.returncode == 0 and "--as-needed" in options.stdout
    assert "--remap-inputs" not in options.stdout

    (tmp_path / ".git").touch()
    release = run(tmp_path / "scripts/release.sh", path=path)
    assert (release.returncode, release.stdout) == (1, "")
    assert "libre2.a" in release.stderr and "needs static libraries" in release.stderr


def test_a_release_outside_a_clone_advises_cloning(tmp_path):
    (tmp_path / "scripts").mkdir()
    result = run(shutil.copy(ROOT / "scripts/release.sh", tmp_path / "scripts"), path=os.environ["PATH"])
    assert result.returncode == 1
    assert "Run git clone" in result.stderr and "Dockerfile" not in result.stderr


def test_git_for_windows_changes_no_file():
    def exported(autocrlf):
        command = ["git", "-c", f"core.autocrlf={autocrlf}", "archive", "HEAD"]
        return hash(subprocess.check_output(command, cwd=ROOT))

    assert exported("true") == exported("false")
