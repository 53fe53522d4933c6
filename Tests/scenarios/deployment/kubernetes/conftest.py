import os
import subprocess
from pathlib import Path

import pytest

REPOSITORY = "https://prometheus-community.github.io/helm-charts"


@pytest.fixture(scope="session")
def kubernetes_programs(conda):
    conda("conform-kubernetes", "etcd", "kubernetes-client=1.34", "kubernetes-server=1.34", "kubernetes-helm")


@pytest.fixture(scope="session")
def charts(kubernetes_programs, tmp_path_factory):
    """The directory of both charts: HELM_CHARTS, or the newest release, so that new defaults are noticed."""
    if given := os.environ.get("HELM_CHARTS"):
        return Path(given).absolute()
    directory = tmp_path_factory.mktemp("charts")
    pull = ["helm", "pull", "alertmanager", "kube-prometheus-stack", f"--repo={REPOSITORY}"]
    subprocess.run([*pull, "--untar", f"--untardir={directory}"], check=True)
    return directory
