"""The HTTP client's source and its Swift tests, with other versions of libcurl than the system's."""

import os
import re
import subprocess

import pytest

from scenarios.delivery.tls.libcurls import LIBCURLS, install_libcurl
from scenarios.support import ROOT, TIMEOUT

pytestmark = pytest.mark.parametrize("version", LIBCURLS)

SWIFT_TESTS = ROOT / ".build-debug/debug/AMServerPackageTests.xctest"
SUITES = (
    r"^AMNetTests\.(Trust|Client"
    r"(Address|Connection|Generation|Idle|Isolation|Loopback|Reuse|Throttle|TLS|Token|Version))Tests"
)


@pytest.mark.part("https")
def test_the_source_needs_nothing_that_the_headers_lack(version, tmp_path):
    """Compiles the C files, and one that names each constant of libcurl that the Swift files use."""
    swift = "".join(path.read_text() for path in (ROOT / "Sources/AMHTTPClient").rglob("*.swift"))
    names = sorted(set(re.findall(r"\bCURL[A-Z]*_\w+", re.sub("//.*", "", swift))))
    uses, module = tmp_path / "uses.c", ROOT / "Sources/CCurl"
    uses.write_text(f'#include "shim.h"\nlong used[] = {{{", ".join(names)}}};\n')
    headers = ["-isystem", install_libcurl(version) / "include", "-I", module / "include"]
    command = ["clang", "-fsyntax-only", "-Werror", *headers, uses, *module.glob("*.c")]
    subprocess.run(command, check=True, timeout=TIMEOUT)


@pytest.mark.part("libcurls")
@pytest.mark.debug_build
@pytest.mark.prints_results
def test_the_swift_tests_of_the_http_client_pass(version):
    assert SWIFT_TESTS.is_file(), "`make test` builds the Swift tests"
    result = subprocess.run(
        [SWIFT_TESTS, "--testing-library", "swift-testing", "--no-parallel", "--filter", SUITES],
        cwd=ROOT,
        env=os.environ | {"LD_LIBRARY_PATH": str(install_libcurl(version) / "lib")},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )
    if result.returncode != 0:
        pytest.fail(f"{result.stdout}\nThe tests exited with status {result.returncode}.", pytrace=False)
    print(result.stdout.splitlines()[-1])
