"""Runs the amtool of each program against the server of each."""

import pytest

from scenarios.support import run_script

pytestmark = pytest.mark.prints_results


@pytest.mark.weekly
@pytest.mark.part("amtool")
@pytest.mark.usefixtures("exact_comparison")
def test_commands_have_the_same_output_and_status(amserver, amtool, alertmanager, alertmanager_amtool):
    run_script("amtool.py", amserver, amtool, alertmanager, alertmanager_amtool)
