"""Trivy scans the images and the bill of materials, with invented advisories for every library in them."""

import json
import platform
import tarfile
from pathlib import Path
from typing import Any

import pytest

# isort: split
from advisories import write_database
from support import CACHE, ENVIRONMENT, ROOT, Case, artifact, run

# run.sh installs it if an argument names these tests.
TRIVY = CACHE / "trivy/bin/trivy"
OFFLINE = (
    "--offline-scan",
    "--skip-db-update",
    "--skip-java-db-update",
    "--skip-version-check",
    "--disable-telemetry",
)
RELEASE = platform.freedesktop_os_release().get("VERSION_ID", "")


def sbom_of_image(archive: Path) -> Any:
    """The one in the last layer."""
    with tarfile.open(archive) as image:
        [manifest] = json.load(image.extractfile("manifest.json"))
        with tarfile.open(fileobj=image.extractfile(manifest["Layers"][-1])) as layer:
            return json.load(layer.extractfile("usr/share/doc/amserver/sbom.cdx.json"))


def components(sbom: Any, kind: str) -> list[Any]:
    return [entry for entry in sbom["components"] if entry.get("purl", "").startswith(f"pkg:{kind}/")]


def debian_sources(sbom: Any) -> dict[str, str]:
    """The versions of the source packages, according to the system that has built the release."""
    names = [entry["name"] for entry in components(sbom, "deb")]
    lines = run("dpkg-query", "--show", "--showformat=${source:Package} ${source:Version}\n", *names)
    return dict(line.split() for line in lines.splitlines())


def swift_repositories(sbom: Any) -> dict[str, str]:
    """The pinned versions of the Swift packages that are linked in."""
    linked = {entry["name"].rpartition("/")[2] for entry in components(sbom, "swift")}
    return {
        pin["location"].removeprefix("https://").removesuffix(".git"): pin["state"]["version"]
        for pin in json.loads((ROOT / "Package.resolved").read_text())["pins"]
        if pin["identity"] in linked
    }


@pytest.mark.weekly
class Scanners(Case):
    def expect_open_advisories(self, sbom: Any, known: set[str], *target: str | Path) -> None:
        """`known` has source packages that the target must contain."""
        debian, swift = debian_sources(sbom), swift_repositories(sbom)
        self.assertLessEqual(known | {"openssl", "sqlite3", "zlib"}, set(debian))
        self.assertIn("github.com/apple/swift-nio-http2", swift)
        work = self.folder()
        write_database(work, RELEASE, debian, swift)
        options = ["--scanners=vuln", "--format=json", f"--output={work}/report", f"--cache-dir={work}"]
        log = run(TRIVY, *target, *OFFLINE, *options, env=ENVIRONMENT | {"HOME": str(work)})
        results = json.loads((work / "report").read_text()).get("Results", [])
        found = {one["VulnerabilityID"] for result in results for one in result.get("Vulnerabilities", [])}
        self.assertEqual(found, {f"OPEN-{name}" for name in debian | swift}, log)

    def expect_open_advisories_of_image(self, kind: str, known: set[str]) -> None:
        archive = artifact(f"*.{kind}.tar")
        sbom = sbom_of_image(archive)
        # Trivy takes a package from either dpkg's record or the bill of materials, at random.
        for _ in range(10):
            self.expect_open_advisories(sbom, known, "image", f"--input={archive}")

    def test_trivy_finds_each_library_of_the_image(self) -> None:
        self.expect_open_advisories_of_image("image", {"busybox", "curl", "glibc"})

    def test_trivy_finds_each_library_of_the_distroless_image(self) -> None:
        self.expect_open_advisories_of_image("distroless", {"curl", "glibc"})

    def test_trivy_finds_each_library_of_the_bill_of_materials(self) -> None:
        path = artifact("*.cdx.json")
        self.expect_open_advisories(json.loads(path.read_text()), set(), "sbom", path)

    def test_each_debian_package_names_its_distribution_and_source_as_grype_reads_them(self) -> None:
        packages = components(json.loads(artifact("*.cdx.json").read_text()), "deb")
        self.assertTrue(packages)
        for package in packages:
            source = run("dpkg-query", "--show", "--showformat=${source:Package}", package["name"])
            self.assertIn(f"&distro=debian-{RELEASE}&upstream={source}&", package["purl"] + "&")

    def test_the_security_policy_names_the_components_that_no_scanner_checks(self) -> None:
        sbom = sbom_of_image(artifact("*.image.tar"))
        checked = components(sbom, "deb") + components(sbom, "swift")
        unchecked = [
            entry for entry in sbom["components"] if entry["type"] == "library" and entry not in checked
        ]
        statement = (ROOT / "SECURITY.md").read_text().split("**No scanner checks")[1].split("**")[0]
        self.assertEqual([entry["name"] for entry in unchecked if entry["name"] not in statement.lower()], [])
