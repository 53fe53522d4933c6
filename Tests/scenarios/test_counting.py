"""CI must count each way in which a step can fail. These tests run scripts/steps.sh in a copy."""

import shutil
import subprocess

import pytest

from scenarios.support import ROOT

pytestmark = [pytest.mark.ci, pytest.mark.part("counting")]

FUNCTIONS = """
set -u
source scripts/steps.sh example
write() { echo "<testsuite>$1</testsuite>" >"$report"; return "$2"; }
crash() { : >"$report"; return 139; }
check first true
"""


def run_steps(folder, steps):
    (folder / "scripts").mkdir()
    for name in ("steps.sh", "junit.py"):
        shutil.copy(ROOT / "scripts" / name, folder / "scripts")
    script = f"{FUNCTIONS}\n{steps}\nfinish"
    return subprocess.run(["bash", "-c", script], cwd=folder, capture_output=True, text=True)


@pytest.mark.parametrize(
    "step, summary",
    [
        ("check lint false", "1 passed, 1 failed"),
        ("must build true", "1 passed, 0 failed"),
        ("must build false", "1 passed, 1 failed"),
        ("run_tests tests write '<testcase/><testcase/>' 0", "3 passed, 0 failed"),
        ("run_tests tests write '<testcase><skipped/></testcase>' 0", "1 passed, 0 failed"),
        ("run_tests tests write '<testcase><failure/></testcase>' 1", "1 passed, 1 failed"),
        ("run_tests tests write '<testcase><error/></testcase>' 0", "1 passed, 1 failed"),
        ("run_tests tests write '<testcase/>' 1", "2 passed, 1 failed"),
        ("run_tests tests write '' 0", "1 passed, 1 failed"),
        ("run_tests tests true", "1 passed, 1 failed"),
        ("run_tests tests crash", "1 passed, 1 failed"),
        ("start check lint true; collect $!; collect", "2 passed, 0 failed"),
        ("start check lint false; collect", "1 passed, 1 failed"),
        ("start check lint eval 'kill -9 $BASHPID'; collect", "1 passed, 1 failed"),
        ("start check lint eval 'echo $undefined'; collect", "1 passed, 1 failed"),
    ],
)
def test_the_last_line_and_the_status_show_the_result(tmp_path, step, summary):
    result = run_steps(tmp_path, step)
    assert result.stdout.splitlines()[-1] == summary
    assert (result.returncode == 0) == summary.endswith(" 0 failed")


def test_skipped_steps_and_tests_are_listed_with_their_reasons(tmp_path):
    steps = """
        run_tests mesh write '<testcase name="split"><skipped message="needs root"/></testcase>' 0
        skip upgrade "not selected"
        junit skipped "$results"
    """
    assert run_steps(tmp_path, steps).stdout.splitlines()[-5:] == [
        "skipped: split: needs root",
        "skipped: upgrade: not selected",
        "",
        "2 skipped",
        "1 passed, 0 failed",
    ]
