"""The versions of libcurl that are tested besides the system's, which is that of Debian 12."""

import functools
import os
import re
from pathlib import Path

import pytest

from scenarios.support import tools

# That of Debian 13. LIBCURLS=all adds RHEL 9, Ubuntu 22.04, Amazon Linux 2023, and the newest version.
LIBCURLS = [pytest.param("8.14.1", marks=[pytest.mark.ci, pytest.mark.conda])]
if os.environ.get("LIBCURLS") == "all":
    LIBCURLS += [
        pytest.param(version, marks=[pytest.mark.weekly, pytest.mark.conda])
        for version in ("7.76.1", "7.81.0", "8.17.0", "8")
    ]


@functools.cache
def install_libcurl(version: str) -> Path:
    """Returns the directory that has its `lib` and `include`."""
    return tools.conda_programs(f"libcurl-{version}", f"libcurl={version}").resolve().parent


def loaded_version(pid: int) -> tuple[int, int]:
    """The major and minor version of the libcurl that a process has loaded."""
    library = re.findall(r"/.*/libcurl[^/\n]*$", Path(f"/proc/{pid}/maps").read_text(), re.M)[0]
    major, minor = re.findall(rb"libcurl[/ ](\d+)\.(\d+)", Path(library).read_bytes())[0]
    return int(major), int(minor)
