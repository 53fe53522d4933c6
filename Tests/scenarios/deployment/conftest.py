"""A machine copies the PATH when it is created, so fixtures that add programs have session scope."""

import pytest

from scenarios.support import Machine


@pytest.fixture(scope="session")
def recipe_programs(conda, prometheus):
    conda("conform-recipes", "mailpit=1", "nginx=1", "ntfy=2", "oauth2-proxy=7")


@pytest.fixture(scope="module")
def shared_machine():
    with Machine() as machine:
        yield machine


@pytest.fixture(autouse=True)
def logs_of_shared_machine(request, exit_stack):
    """Prints them after each test, so that the report of a failure has them."""
    if "shared_machine" in request.fixturenames:
        exit_stack.callback(request.getfixturevalue("shared_machine").print_logs)
