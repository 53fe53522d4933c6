"""`make test` must report each failure of each run. These tests run its scripts in a copy, with mocks."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from scenarios.support import ROOT

pytestmark = [pytest.mark.ci, pytest.mark.part("counting")]

# Each run takes the next word of PLAN.
TEST_PROGRAM = """
echo >>runs
report=${!#}
write() { echo "<testsuites><testcase name='flaky'>$1</testcase></testsuites>" >"$report"; }
case $(cut -d' ' -f"$(wc -l <runs)" <<<"$PLAN") in
pass) write '' ;;
fail) write '<failure/>'; exit 1 ;;
unmatched) exit 69 ;;
crash)
    printf '%s\\n' '✘ Test "early" failed after 1 seconds with 1 issue.' '◇ Test "fatal" started.'
    echo '<testsuites>' >"$report"
    exit 139 ;;
esac
"""


def make_test(folder: Path, plan: str, *variables: str) -> subprocess.CompletedProcess[str]:
    for name in ("scripts", "Tests/AMNetTests", "Tests/Manual", ".build-debug/debug"):
        (folder / name).mkdir(parents=True)
    for name in (
        "Makefile",
        "scripts/lint.sh",
        "scripts/test.sh",
        "scripts/test-steps.sh",
        "scripts/steps.sh",
        "scripts/junit.py",
    ):
        shutil.copy(ROOT / name, folder / name)
    for name, text in (
        ("scripts/setup.sh", ""),
        ("scripts/docs.sh", ""),
        ("scripts/install-packages.sh", ""),
        ("scripts/lint-python.sh", ""),
        ("scripts/swift-format.sh", 'exit "${LINT_STATUS:-0}"'),
        ("shellcheck", ""),
        ("Tests/Manual/links.py", ""),
        (".build-debug/debug/amsim", 'echo "<testcase/>" >"${4#junit=}"'),
        ("scripts/swift.sh", "echo built >>builds"),
        (".build-debug/debug/AMServerPackageTests.xctest", TEST_PROGRAM),
    ):
        (folder / name).write_text(f"#!/bin/bash\n{text}\n", encoding="utf-8")
        (folder / name).chmod(0o755)
    environment = {"PATH": f"{folder}:{os.environ['PATH']}", "PLAN": plan}
    return subprocess.run(
        ["make", "test", *variables], cwd=folder, env=environment, capture_output=True, text=True
    )


@pytest.mark.parametrize(
    "plan, summary",
    [
        ("pass pass pass", ["3 passed, 0 failed"]),
        ("fail fail pass", ["failed: flaky (2 times)", "1 passed, 2 failed"]),
        ("unmatched", ["0 passed, 0 failed"]),
        (
            "pass crash pass",
            [
                'failed: "early"',
                'failed: a test program ended early with status 139, after starting "fatal"; '
                "see .build-logs/network-tests-2",
                "2 passed, 2 failed",
            ],
        ),
    ],
)
def test_one_build_is_followed_by_all_runs(tmp_path: Path, plan: str, summary: list[str]) -> None:
    result = make_test(tmp_path, plan, "ONLY=AMNet", "FILTER=flaky", "REPEAT=3")
    assert result.stdout.split("\n\n")[-1].splitlines() == summary
    assert (result.returncode == 0) == (plan == "pass pass pass")
    assert (tmp_path / "builds").read_text() == "built\n"


@pytest.mark.parametrize("value", ["0", "-1", "08", "1.5", "many", "9" * 20])
def test_an_invalid_count_is_rejected_before_the_build(tmp_path: Path, value: str) -> None:
    result = make_test(tmp_path, "pass", f"REPEAT={value}")
    assert result.returncode != 0
    assert f"REPEAT must be a number from 1 to 9999, not {value}" in result.stderr
    assert not (tmp_path / "builds").exists()


@pytest.mark.parametrize("status, count", [(0, "9 passed, 0 failed"), (1, "8 passed, 1 failed")])
def test_only_the_last_line_has_a_count(tmp_path: Path, status: int, count: str) -> None:
    result = make_test(tmp_path, "pass", f"LINT_STATUS={status}")
    assert re.findall(r"\d+ passed, \d+ failed", result.stdout) == result.stdout.splitlines()[-1:] == [count]
    assert (result.returncode == 0) == (status == 0)
