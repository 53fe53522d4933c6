"""Follows docs/guides/kubernetes.md with both charts, and runs its commands as they are written.

Helm, the API server, the StatefulSet controller, Alertmanager and Prometheus are real. The operator and the
kubelet are stand-ins.
"""

import pytest

from scenarios.deployment.kubernetes import chart_steps, stack_steps
from scenarios.deployment.kubernetes.site import Site
from scenarios.support import tools

pytestmark = [pytest.mark.weekly, pytest.mark.part("kubernetes"), pytest.mark.alertmanager]


@pytest.fixture
def site(machine, charts, amserver, amtool, prometheus):
    tools.debian_packages("busybox", "curl", "jq")
    site = Site(machine, charts, amserver, amtool)
    yield site
    site.stop_controllers()


@pytest.mark.timeout(3600)
@pytest.mark.filterwarnings("ignore:Unverified HTTPS request")
def test_every_command_of_the_guide_works_with_both_charts(site):
    # Each step continues from the state that the previous one left.
    for step in stack_steps.STEPS + chart_steps.STEPS:
        step(site)
        print("ok:", step.__name__.replace("_", " "), flush=True)
    # Tests/Release copies the image, because that needs a release.
    assert site.not_run == {("Copy the image", 0)}
