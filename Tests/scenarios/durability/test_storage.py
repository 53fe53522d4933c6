"""What a server has acknowledged survives kills and full disks. Each script lists its checks at its top."""

import pytest

from scenarios.support import run_script


@pytest.mark.part("kill9")
@pytest.mark.prints_results
@pytest.mark.parametrize(
    "options",
    [
        pytest.param(["--short"], marks=pytest.mark.ci, id="short"),
        pytest.param([], marks=pytest.mark.weekly, id="full"),
    ],
)
def test_kills_at_random_moments_lose_nothing(amserver, options):
    run_script("kill9.py", amserver, *options)


@pytest.mark.ci
@pytest.mark.part("disk")
def test_a_server_with_a_full_disk_notifies_and_recovers(amserver):
    """Skipped if a file system cannot be mounted, not even in a user namespace."""
    run_script("disk_full.py", amserver)
