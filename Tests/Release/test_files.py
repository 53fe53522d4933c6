"""What a release contains, and the scripts that make it."""

import json
import os
import re
import shutil
import socket
import tarfile
from pathlib import Path

import pytest
from cyclonedx.schema import SchemaVersion
from cyclonedx.validation.json import JsonStrictValidator
from support import API, DIST, PATIENCE, ROOT, VERSION, Case, artifact, documented, eventually, run


class Files(Case):
    def test_every_artifact_has_its_checksum(self) -> None:
        checked = run("env", "--chdir", DIST, "LC_ALL=C", "sha256sum", "--check", "SHA256SUMS").splitlines()
        self.assertCountEqual(checked, [f"{path.name}: OK" for path in DIST.glob("*-*") if path.is_file()])

    def test_no_file_has_the_path_of_the_checkout(self) -> None:
        paths = re.compile(re.escape(bytes(ROOT)) + rb"/(?:Sources|\.build)[ -~]*")
        for file in artifact("*/amtool").parent.rglob("*"):
            if file.is_file():
                self.assertEqual(paths.findall(file.read_bytes()), [], file)

    def test_the_programs_name_both_versions_and_the_commit(self) -> None:
        commit = run("git", "rev-parse", "HEAD").strip()
        for program in ("alertmanager", "amtool"):
            lines = run(artifact(f"*/{program}"), "--version").splitlines()
            self.assertRegex(lines[0], rf"^{program}, version 0\.\d+\.\d+ .*revision: {commit}")
            self.assertRegex(lines[1], f"AMServer: +{VERSION},")

    def test_the_archive_has_no_link_and_each_program_can_be_extracted_alone(self) -> None:
        with tarfile.open(artifact("*.tar.gz")) as archive:
            self.assertEqual([entry.name for entry in archive if entry.issym() or entry.islnk()], [])
        for name in ("alertmanager", "amserver", "amtool"):
            work = self.folder()
            options = ["--strip-components=1", "--wildcards", f"*/{name}"]
            run("tar", "-C", work, "-xf", artifact("*.tar.gz"), *options)
            self.assertIn("AMServer", run(work / name, "--version"))

    def test_an_abstract_socket_is_notified_and_an_unusable_one_is_logged(self) -> None:
        server = [
            str(artifact("*/amserver")),
            "--config.file=packaging/alertmanager.yml",
            "--cluster.listen-address=",
        ]
        manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        manager.bind("\0manager")
        manager.settimeout(PATIENCE)
        process = self.start("env", "NOTIFY_SOCKET=@manager", *server, f"--storage.path={self.folder()}")
        self.assertEqual(manager.recv(100), b"READY=1")
        self.assertEqual((process.stop(), manager.recv(100)), (0, b"STOPPING=1"))
        process = self.start("env", "NOTIFY_SOCKET=@" + "x" * 200, *server, f"--storage.path={self.folder()}")
        process.wait_for("The service manager cannot be reached.*name too long")

    def test_the_bill_of_materials_is_valid_and_each_component_has_its_licence(self) -> None:
        text = artifact("*.cdx.json").read_text()
        self.assertIsNone(JsonStrictValidator(SchemaVersion.V1_5).validate_str(text))
        libraries = [entry for entry in json.loads(text)["components"] if entry["type"] == "library"]
        # The name of a Swift package is that of its repository.
        names = {library["name"].rpartition("/")[2] for library in libraries}
        self.assertLessEqual({"boringssl", "libsqlite3-dev", "swift", "swift-nio"}, names)
        with tarfile.open(artifact("*.tar.gz")) as archive:
            self.assertLessEqual(names, set(re.findall(r"/licenses/(.+)/", "\n".join(archive.getnames()))))

    def test_the_table_of_symbols_is_read_only(self) -> None:
        headers = run("readelf", "--segments", "--dynamic", artifact("*/amserver"))
        self.assertIn("GNU_RELRO", headers)
        self.assertIn("BIND_NOW", headers)

    def test_the_programs_need_no_glibc_newer_than_that_of_rhel_9(self) -> None:
        headers = run("objdump", "--private-headers", artifact("*/amserver"))
        versions = re.findall(r"GLIBC_(\S+)", headers)
        self.assertIn("2.34", versions)
        newer = [name for name in versions if not name.startswith("2.") or int(name.split(".")[1]) > 34]
        self.assertEqual(newer, [])

    def test_the_links_of_the_install_page_lead_into_the_archive(self) -> None:
        page = artifact("*/INSTALL.md")
        links = re.findall(r"\]\((?!https:)([^)#]+)", page.read_text())
        self.assertTrue(links)
        self.assertEqual([link for link in links if not (page.parent / link).exists()], [])

    def test_amclient_and_amtool_need_no_other_package(self) -> None:
        work = self.folder()
        options = [f"--package-path={ROOT}", *(f"--{name}-path={work}" for name in ("scratch", "cache"))]
        chosen = os.environ | {"AM_TESTS": "AMClient,amtool"}
        package = json.loads(run("swift", "package", *options, "dump-package", env=chosen))
        self.assertIn("AMHTTPClient", [target["name"] for target in package["targets"]])
        needs = [need for target in package["targets"] for need in target["dependencies"]]
        self.assertEqual([need for need in needs if "byName" not in need], [])


# These take minutes together, and few changes can break them. `make release-check` runs them.
@pytest.mark.weekly
class Packaging(Case):
    def test_packing_again_gives_the_same_bytes(self) -> None:
        sums = (DIST / "SHA256SUMS").read_text()
        run("sh", "-c", "umask 077; TZ=Asia/Tokyo COLUMNS=40 python3 packaging/release")
        self.assertEqual((DIST / "SHA256SUMS").read_text(), sums)

    def test_lintian_finds_no_error_in_the_package_but_the_libraries_linked_in(self) -> None:
        options = ["--no-cfg", "--allow-root", "--no-override", "--suppress-tags=embedded-library"]
        report = run("lintian", *options, "--fail-on=error", artifact("*.deb"))
        self.assertNotIn("md5sums", report)

    def test_the_example_of_amclient_builds_beside_a_newer_swift_nio_and_runs(self) -> None:
        work = self.folder()
        run("git", "clone", "--bare", "--shared", ROOT, work / "amserver.git")
        run("git", "-C", work / "amserver.git", "update-ref", "refs/heads/main", "HEAD")
        (work / "Sources/Reporter").mkdir(parents=True)
        shutil.copy(ROOT / "examples/swift-client/main.swift", work / "Sources/Reporter")
        manifest = documented("The client as a Swift package").replace(
            "GIT_URL", f"file://{work}/amserver.git"
        )
        nio = '.package(url: "https://github.com/apple/swift-nio.git", from: "2.999.0")'
        (work / "Package.swift").write_text(f"{manifest}package.dependencies.append({nio})\n")
        # There is no network: the packages come from the copies that the build has.
        mirrors = []
        for pin in json.loads((ROOT / "Package.resolved").read_text())["pins"]:
            copy = work / f"{pin['identity']}.git"
            run(
                "git",
                "clone",
                "--bare",
                "--shared",
                ROOT / ".build-release/checkouts" / pin["identity"],
                copy,
            )
            mirrors.append({"original": pin["location"], "mirror": copy.as_uri()})
        run("git", "-C", work / "swift-nio.git", "tag", "2.999.0", "HEAD")
        (work / "mirrors.json").write_text(json.dumps({"version": 1, "object": mirrors}))
        private = [f"--{name}-path={work}" for name in ("package", "cache", "security")]
        environment = os.environ | {"SWIFTPM_MIRROR_CONFIG": str(work / "mirrors.json")}
        graph = run("swift", "package", *private, "show-dependencies", env=environment)
        self.assertIn("amserver.git@", graph)
        self.assertIn("swift-nio.git@2.999.0", graph)
        run("swift", "build", *private, "--product=Reporter", env=environment)
        self.expect_alert_to_fire_and_resolve(work / ".build/debug/Reporter")

    def expect_alert_to_fire_and_resolve(self, reporter: Path) -> None:
        """Runs the example against two servers that share nothing."""
        nodes = [API(port) for port in (9093, 9193)]
        for node in nodes:
            self.start(
                *(artifact("*/amserver"), "--config.file=packaging/alertmanager.yml"),
                *(f"--storage.path={self.folder()}", "--cluster.listen-address="),
                f"--web.listen-address={node.url.removeprefix('http://')}",
            )
            node.wait_until_ready()
        marker = self.folder() / "backup.failed"
        marker.touch()
        self.start("env", "--chdir", marker.parent, reporter, *(node.url for node in nodes))

        def alerts() -> list[dict[str, str]]:
            return [alert for node in nodes for alert in node.json("/api/v2/alerts")]

        eventually("both nodes have the alert", lambda: len(alerts()) == 2)
        first = alerts()[0]
        self.assertLessEqual(first["startsAt"], first["updatedAt"])
        eventually("it is refreshed", lambda: alerts()[0]["endsAt"] > first["endsAt"])
        self.assertEqual(alerts()[0]["startsAt"], first["startsAt"])
        marker.unlink()
        eventually("it is resolved", lambda: not alerts())
