"""Exports traces to collectors that are made of the libraries of gRPC and OpenTelemetry."""

import pytest

from scenarios.support import run_script

pytestmark = pytest.mark.part("tracing")


@pytest.mark.ci
def test_traces_reach_each_kind_of_collector(amserver):
    run_script("tracing.py", amserver)


@pytest.mark.weekly
@pytest.mark.usefixtures("exact_comparison")
def test_spans_and_attributes_have_the_names_of_alertmanager(amserver, alertmanager):
    run_script("tracing.py", amserver, alertmanager)
