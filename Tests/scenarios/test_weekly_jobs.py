"""Every test that is marked `weekly` runs in a job of .github/workflows/weekly.yml."""

import re
import subprocess
import sys
from itertools import takewhile

import pytest
import yaml

from scenarios.support import ROOT

pytestmark = [pytest.mark.ci, pytest.mark.part("workflows")]

RELEASE_CHECK = (ROOT / "scripts/release-check.sh").read_text()


def commands(workflow):
    """The commands of a workflow, and of those that it calls."""
    for job in yaml.safe_load((ROOT / workflow).read_text())["jobs"].values():
        if "uses" in job:
            yield from commands(job["uses"])
        yield from (step["run"] for step in job.get("steps", ()) if "run" in step)


@pytest.fixture
def script():
    return "\n".join(commands(".github/workflows/weekly.yml"))


def conform_arguments(script):
    return [text.strip('"').split() for text in re.findall(r'make conform ARGS=("[^"]*"|\S+)', script)]


def by_marker(script):
    [arguments] = [one for one in conform_arguments(script) if one[:2] == ["-m", "weekly"]]
    return arguments


def parts_run_by_name(script):
    parts = set(re.findall(r"^make (wear|soak)$", script, re.MULTILINE))
    for arguments in conform_arguments(script):
        # With one of these options, a command runs only some tests of its parts.
        if not any(re.match("-k|-m|--only|--quick|--without", word) for word in arguments):
            parts.update(takewhile(lambda word: not word.startswith("-"), arguments))
    if "make release-check" in script.splitlines():
        for steps, names in re.findall(
            r'^ *(.*)\) run_tests "\$1" scenarios (.*) ;;', RELEASE_CHECK, re.MULTILINE
        ):
            parts.update(steps.split(" | ") if names == '"$1"' else names.split())
    return parts


def test_the_job_that_selects_by_marker_leaves_out_only_what_other_jobs_run(script):
    _, _, option, *left_out = by_marker(script)
    assert option == "--without"
    assert set(left_out) - parts_run_by_name(script) == set()


def test_that_job_runs_a_weekly_test_without_a_part_or_with_a_new_one(script, tmp_path):
    marks = {
        "no_part": "weekly",
        "new_part": "weekly\n@pytest.mark.part('new')",
        "named_part": "weekly\n@pytest.mark.part('mesh')",
        "each_change": "ci",
    }
    tests = [f"@pytest.mark.{mark}\ndef test_{name}(): pass" for name, mark in marks.items()]
    file = tmp_path / "test_sample.py"
    file.write_text("\n".join(["import pytest", *tests]))
    collect = sys.executable, "-m", "pytest", "-c", ROOT / "pytest.ini", "--collect-only", "--quiet", file
    listed = subprocess.check_output([*collect, "--parts", *by_marker(script)], text=True)
    assert re.findall(r"::test_(\w+)", listed) == ["no_part", "new_part"]


def test_the_release_check_names_each_weekly_class_of_the_release_tests(script):
    """These tests need the namespaces of their own script, so no job can select them by the marker."""
    assert "make release-check" in script.splitlines()
    source = "".join(file.read_text() for file in sorted(ROOT.glob("Tests/Release/test_*.py")))
    weekly = re.findall(r"^@pytest\.mark\.weekly\nclass (\w+)", source, re.MULTILINE)
    assert len(weekly) == source.count("mark.weekly"), "mark whole classes"
    assert sorted(weekly) == sorted(re.findall(r'release_tests "\$1" (\w+)', RELEASE_CHECK))
