"""When the debug build compiles whole modules, when it gets internal options, when its warnings are errors,
and what it links."""

import json
import os
import shutil
import subprocess

import pytest

from scenarios.support import ROOT

pytestmark = [pytest.mark.ci, pytest.mark.part("setup")]


@pytest.fixture
def clone(tmp_path):
    """A clone whose `swift` only prints its arguments, and leaves the directory of a build."""
    for name in ("scripts", "Sources", "Tests"):
        (tmp_path / name).mkdir()
    for name in ("swift.sh", "check-swift.sh", "precompile-headers.sh"):
        shutil.copy(ROOT / "scripts" / name, tmp_path / "scripts")
    (tmp_path / ".swift-version").write_text("6.3.1\n")
    (tmp_path / "bin").mkdir()
    target = f'"runtimeResourcePath": "{tmp_path}/lib/swift"'
    for name, text in (
        ("scripts/link-options.sh", "echo -O2"),
        ("bin/clang", ""),
        ("swiftc", f"echo Swift version ${{SWIFT:-6.3.1}} && echo '{target}'"),
        ("swift", 'mkdir -p .build-debug/debug && echo "$@"'),
    ):
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    return tmp_path


def options(clone, kind, variables):
    """The arguments that `swift` gets for a kind of build."""
    environment = {"PATH": f"{clone}:{os.environ['PATH']}"} | variables
    command = [clone / "scripts/swift.sh", kind, "build"]
    return subprocess.run(command, env=environment, capture_output=True, text=True, check=True).stdout.split()


def mode_after(clone, step):
    """A step is the name of a file to edit, a variable to set, or empty."""
    variables = {}
    if "=" in step:
        variables.update([step.split("=")])
    elif step:
        (clone / step).touch()
        # Two writes in quick succession may get the same time.
        for stamp in clone.glob(".build-debug/whole-modules"):
            os.utime(stamp, (0, 0))
    return "whole" if "-wmo" in options(clone, "debug", variables) else "incremental"


@pytest.mark.parametrize(
    "steps, modes",
    [
        (["", "", "ONLY=AMCore"], "whole whole whole"),
        (["", "Sources/Edited.swift", ""], "whole incremental incremental"),
        (["", "Tests/Edited.swift"], "whole incremental"),
        (["", "Tests/cache.pyc"], "whole whole"),
        (["ONLY=AMCore", ""], "incremental incremental"),
        (["FILTER=Decision", ""], "incremental incremental"),
        (
            ["AM_WHOLE_MODULES=0", "AM_WHOLE_MODULES=1", "", "AM_WHOLE_MODULES=0"],
            "incremental whole whole incremental",
        ),
    ],
)
def test_a_first_build_compiles_whole_modules_until_a_source_changes(clone, steps, modes):
    assert [mode_after(clone, step) for step in steps] == modes.split()


@pytest.mark.parametrize(
    "version, is_tested",
    [("6.3", True), ("6.3.1", True), ("6.3.9", True), ("6.4", False), ("6.30", False), ("7.0-dev", False)],
)
@pytest.mark.parametrize(
    "kind, whole_modules, expected",
    [
        ("debug", "1", {"-Xfrontend", "-no-emit-module-separately-wmo", "-include-pch"}),
        ("debug", "0", {"-Xfrontend", "-include-pch"}),
        ("optimized", "", {"-Xfrontend"}),
        ("release", "", {"-include-pch"}),
    ],
)
def test_only_the_tested_swift_gets_internal_options(
    clone, version, is_tested, kind, whole_modules, expected
):
    given = options(clone, kind, {"SWIFT": version, "AM_WHOLE_MODULES": whole_modules})
    internal = {"-Xfrontend", "-no-emit-module-separately-wmo", "-include-pch"}
    assert internal.intersection(given) == (expected if is_tested else set())
    assert ("-wmo" in given) == (whole_modules == "1")


@pytest.mark.parametrize("value", ["", "1"])
def test_warnings_are_errors_only_on_request(tmp_path, value):
    shutil.copy(ROOT / "Package.swift", tmp_path)
    environment = os.environ | {"AM_WARNINGS_AS_ERRORS": value}
    command = ["swift", "package", "dump-package"]
    result = subprocess.run(
        command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=True
    )
    targets = [one for one in json.loads(result.stdout)["targets"] if one["type"] != "system"]
    assert {"treatAllWarnings" in json.dumps(one["settings"]) for one in targets} == {value == "1"}


def test_ci_requests_it():
    assert "export CI=true AM_WARNINGS_AS_ERRORS=1" in (ROOT / ".ci/run").read_text()


@pytest.mark.parametrize("value", ["", "1"])
def test_the_engine_is_optimized_only_on_request_and_keeps_its_assertions(tmp_path, value):
    shutil.copy(ROOT / "Package.swift", tmp_path)
    environment = os.environ | {"AM_OPTIMIZED_ENGINE": value}
    dumped = subprocess.check_output(["swift", "package", "dump-package"], cwd=tmp_path, env=environment)
    settings = {
        target["name"]: setting
        for target in json.loads(dumped)["targets"]
        for setting in target["settings"]
        if '"-O"' in json.dumps(setting)
    }
    assert settings.keys() & {"AMCore", "AMCoreTests", "AMServer"} == ({"AMCore"} if value else set())
    for setting in settings.values():
        assert setting["condition"]["config"] == "debug"
        assert '"-assert-config", "Debug"' in json.dumps(setting)


@pytest.mark.parametrize("command, expected", [("build", "libc.so.6"), ("test", "")])
def test_only_a_build_gets_the_preloaded_library(clone, command, expected):
    (clone / "swift").write_text('#!/bin/sh\necho "$LD_PRELOAD"\n')
    environment = {"PATH": f"{clone}:{os.environ['PATH']}", "AM_BUILD_PRELOAD": "libc.so.6"}
    script = clone / "scripts/swift.sh"
    assert (
        subprocess.check_output([script, "release", command], env=environment, text=True).strip() == expected
    )


def symbols(*arguments):
    """The names that nm lists, without their versions."""
    command = ["nm", "--format=just-symbols", *arguments]
    output = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    return {name.split("@")[0] for name in output.split()}


@pytest.mark.debug_build
def test_precompiled_headers_keep_boringssl_apart_from_openssl():
    objects = sorted((ROOT / ".build-debug/debug/CNIOBoringSSL.build").rglob("*.cc.o"))
    assert objects, "`make test` builds BoringSSL"
    directory = subprocess.check_output(["pkg-config", "--variable=libdir", "openssl"], text=True).strip()
    openssl = symbols("--dynamic", "--defined-only", f"{directory}/libcrypto.so", f"{directory}/libssl.so")
    assert "MD5" in openssl
    assert symbols("--extern-only", *objects) & openssl == set()
