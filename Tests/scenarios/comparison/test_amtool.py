"""Runs the amtool of each program against the server of each."""

import pytest

from scenarios.support import run_script

pytestmark = pytest.mark.prints_results


@pytest.mark.weekly
@pytest.mark.part("amtool")
def test_commands_have_the_same_output_and_status(amserver, amtool, alertmanager, alertmanager_amtool):
    run_script("amtool.py", amserver, amtool, alertmanager, alertmanager_amtool)


@pytest.mark.on_request
@pytest.mark.exclusive
@pytest.mark.timeout(3600)
@pytest.mark.part("import")
def test_10000_silences_are_imported_without_duplicates(amserver, amtool, alertmanager, alertmanager_amtool):
    run_script("import_silences.py", amserver, amtool, alertmanager, alertmanager_amtool)
