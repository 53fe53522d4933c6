"""Compares the delay of pages with Alertmanager's. The times mean little on a busy machine."""

import resource
import time
from dataclasses import replace
from functools import partial

import pytest

from scenarios.delivery.delays.measurement import OPEN_FILES, Case, measure
from scenarios.support import eventually

pytestmark = [
    pytest.mark.weekly,
    pytest.mark.part("delays"),
    pytest.mark.exclusive,
    pytest.mark.prints_results,
    pytest.mark.timeout(1800),
    pytest.mark.usefixtures("prometheus"),
]

# How much later than Alertmanager's a page to another receiver may be during a storm, in seconds.
UNRELATED_ALLOWANCE = 1
# What the manual and the examples allow a server.
MAX_MEBIBYTES = 512


def hung_requests(outside, groups, seconds=5):
    outside.response_time, outside.series = 600, {"storm": groups}
    eventually("the storm arrives", lambda: outside.was_called)
    time.sleep(seconds)
    outside.response_time = 0
    outside.page(1)


def slow_receiver(outside, groups, seconds, unrelated=0):
    outside.response_time = seconds
    outside.page(1, storm=groups, unrelated=unrelated)


def maintenance_page(outside):
    outside.is_down, outside.series = True, {"page": 1}
    eventually("the first attempt arrives", lambda: outside.was_called)
    time.sleep(2)
    outside.is_down = False
    outside.page(1)


def crowded_prometheus(outside, alerts):
    """The first pages come behind new alerts, and the others behind their repeats."""
    for count in range(5, 31, 5):
        outside.page(count, crowd=alerts)


BAD_RECEIVERS = {
    "70-requests-hang": Case(partial(hung_requests, groups=70)),
    "1500-requests-hang": Case(partial(hung_requests, groups=1500)),
    "250-hang-4096-files": Case(partial(hung_requests, groups=250, seconds=60), open_files=4096),
    "250-hang-1024-files": Case(
        partial(hung_requests, groups=250, seconds=30), open_files=1024, repeats_storm=True
    ),
    "1000-responses-of-3s": Case(partial(slow_receiver, groups=1000, seconds=3), nodes=3),
    "3000-responses-of-0.5s": Case(partial(slow_receiver, groups=3000, seconds=0.5, unrelated=1)),
    "503-asks-for-an-hour": Case(maintenance_page),
}


def compare(ours, theirs, allowance):
    """`allowance` is how much later than Alertmanager's a page may be, in seconds."""
    if (limit := resource.getrlimit(resource.RLIMIT_NOFILE)[1]) < OPEN_FILES:
        print(f"This machine allows only {limit} open files, where the manual asks for {OPEN_FILES}.")
    print(f"AMServer {ours}; Alertmanager {theirs}")
    assert ours.delay <= theirs.delay + allowance
    assert ours.unrelated_delay <= theirs.unrelated_delay + UNRELATED_ALLOWANCE
    assert ours.dropped == 0
    assert ours.mebibytes <= MAX_MEBIBYTES


@pytest.mark.parametrize("case", BAD_RECEIVERS.values(), ids=BAD_RECEIVERS)
def test_a_page_is_on_time_behind_a_bad_receiver(amserver, alertmanager, case):
    theirs, ours = measure(case, alertmanager), measure(case, amserver)
    compare(ours, theirs, allowance=3)
    assert ours.duplicates <= theirs.duplicates


@pytest.fixture(scope="module")
def crowd(pytestconfig):
    return Case(partial(crowded_prometheus, alerts=pytestconfig.getoption("alerts")), nodes=2, disk=0.1)


@pytest.fixture(scope="module")
def alertmanager_in_crowd(crowd, alertmanager, prometheus):
    """Alertmanager does not wait for its disk, so one run stands for all speeds."""
    return measure(crowd, alertmanager)


@pytest.mark.parametrize("seconds", [0.1, 1, 4, 7], ids="disk-of-{}s".format)
def test_a_page_is_on_time_with_a_slow_disk(amserver, crowd, alertmanager_in_crowd, seconds):
    ours = measure(replace(crowd, disk=seconds), amserver)
    compare(ours, alertmanager_in_crowd, allowance=5)
    assert ours.duplicates == 0
    assert ours.names_slow_disk
