"""What the archive, the Debian package and the images have in common."""

import re
from datetime import UTC, datetime

from components import BUILD, Component, bill_of_materials, licence_texts, linked
from files import File, Link, Tree, below, output, read, template, tracked
from symbols import split

PROGRAMS = ("amserver", "amtool")


def printed_by(program: str, flag: str) -> File:
    return File(output(BUILD / "release" / program, flag).encode())


def required_glibc() -> str:
    """The oldest glibc that runs the programs. Refuses programs that need any other library."""
    headers = output("objdump", "--private-headers", BUILD / "release/amserver")
    for library in re.findall(r"NEEDED +(\S+)", headers):
        if not library.startswith(("libc.so", "libm.so", "ld-linux")):
            raise SystemExit(f"release: {library} is not linked in; see scripts/link-options.sh")
    minors = re.findall(r"GLIBC_2\.(\d+)", headers.replace("GLIBC_ABI_DT_RELR", "GLIBC_2.36"))
    return f"2.{max(map(int, minors))}"


def unit(layout: str) -> File:
    """The systemd unit for a layout of files: `archive` or `debian`."""
    start = read(f"packaging/systemd/{layout}.conf").content.decode()
    return template("packaging/systemd/service.in", START=start)


class Contents:
    def __init__(self) -> None:
        banner = printed_by("amserver", "--version").content.decode()
        self.version: str = re.findall(r"AMServer: +(\S+),", banner)[0]
        self.commit: str = re.findall(r"revision: (\S+)\)", banner)[0]
        # By the name that Go, Debian and OCI use.
        self.architecture: str = re.findall(r"linux/(\w+)", banner)[0]
        # The time of every file.
        self.time = int(output("git", "log", "-1", "--format=%ct"))
        self.timestamp = datetime.fromtimestamp(self.time, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
        self.glibc = required_glibc()
        program, self.symbols = split(BUILD / "release/amserver")
        self.programs: Tree = {"amserver": program, "amtool": Link("amserver", is_hard=True)}
        self.man_pages = {f"{name}.1": printed_by(name, "--help-man") for name in PROGRAMS}
        self.completions = {
            shell: printed_by("amtool", f"--completion-script-{shell}") for shell in ("bash", "fish", "zsh")
        }
        self.manual = tracked(":(glob)*.md", "api", "docs", ":!docs/man", "examples", "monitoring")
        self.linked = linked()

    def bill_of_materials(self, components: list[Component]) -> File:
        subject: dict[str, object] = {
            "type": "application",
            "name": "amserver",
            "version": self.version,
            "licenses": [{"expression": "Apache-2.0"}],
            "pedigree": {"commits": [{"uid": self.commit}]},
        }
        return bill_of_materials(subject, self.timestamp, components)

    def notices(self, components: list[Component]) -> Tree:
        """The licences and the bill of materials."""
        own: Tree = {name: read(name) for name in ("LICENSE", "NOTICE")}
        own["sbom.cdx.json"] = self.bill_of_materials(components)
        return own | below("licenses", licence_texts(components))
