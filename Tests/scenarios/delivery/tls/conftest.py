"""A webhook behind nginx, and the command that starts AMServer with each libcurl."""

from pathlib import Path

import pytest

from scenarios.delivery.tls.libcurls import LIBCURLS, install_libcurl
from scenarios.delivery.tls.site import Site


@pytest.fixture(scope="module")
def shared_site(conda):
    programs = conda("conform-nginx", "nginx=1")
    with pytest.MonkeyPatch.context() as patch:
        # The system's nginx may be too old for `http2 on`.
        patch.setenv("PATH", str(programs), prepend=":")
        site = Site()
    with site:
        site.issue("stranger")
        site.run("clang", "-shared", "-fPIC", "-o", "lookup.so", Path(__file__).with_name("hanging_lookup.c"))
        yield site


@pytest.fixture
def site(shared_site):
    """Undoes what a failed test may leave behind."""
    yield shared_site
    shared_site.print_logs()
    shared_site.webhook.response_time = 0
    shared_site.webhook.may_respond.set()
    (shared_site.folder / "works.test").unlink(missing_ok=True)


@pytest.fixture(params=[*LIBCURLS, pytest.param("system", marks=pytest.mark.ci)])
def command(request, amserver, site):
    """Also checks that the test's last server has loaded this libcurl."""
    if request.param == "system":
        yield ["env", "LD_PRELOAD=./lookup.so", amserver]
        return
    libraries = install_libcurl(request.param) / "lib"
    yield ["env", f"LD_LIBRARY_PATH={libraries}", "LD_PRELOAD=./lookup.so", amserver]
    is_loaded = f"{libraries}/libcurl" in Path(f"/proc/{site.processes['server'].pid}/maps").read_text()
    assert is_loaded, "the server has loaded another libcurl"
