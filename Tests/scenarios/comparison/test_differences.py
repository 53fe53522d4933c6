"""Checks Tests/Conformance/differences.tsv against docs/reference/compatibility.md."""

import pytest

from scenarios.support import run_script


# It also runs with each part that the table excuses.
@pytest.mark.ci
@pytest.mark.part("differences", "api", "notify", "stories")
def test_each_intended_difference_is_documented():
    run_script("differences.py")
