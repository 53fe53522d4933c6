"""What the released program leaves when it dies, and what the manual makes of it."""

import re
import signal
from pathlib import Path

from support import API, PATIENCE, ROOT, Case, Process, artifact, run


def build_id(file: Path) -> str:
    return str(re.findall(r"Build ID: (\w+)", run("readelf", "--notes", file))[0])


class Crash(Case):
    def server(self, *environment: str) -> Process:
        flags = ["--config.file=packaging/alertmanager.yml", f"--storage.path={self.folder()}"]
        process = self.start("env", *environment, artifact("*/amserver"), *flags, "--cluster.listen-address=")
        process.wait_for("Listening on")
        API().wait_until_ready()
        return process

    def test_the_manual_turns_the_frames_of_a_report_into_names(self) -> None:
        process = self.server()
        process.child.send_signal(signal.SIGQUIT)
        self.assertEqual(process.child.wait(PATIENCE), 2)
        symbols = artifact("*.debug")
        self.assertEqual(build_id(symbols), build_id(artifact("*/amserver")))
        self.assertIn(f"build id {build_id(symbols)}\n", process.log.read_text())

        folder = self.folder()
        (folder / "crash.log").symlink_to(process.log)
        (folder / symbols.name).symlink_to(symbols)
        section = (
            (ROOT / "docs/guides/troubleshooting.md").read_text().split("## The server has crashed\n")[1]
        )
        lines = section.split("```sh\n")[1].split("```")[0]
        names = run("env", "--chdir", folder, "sh", "-ec", lines)
        self.assertRegex(names, r"amserver\+0x\w+\t.*Program\.\w+\(")
        self.assertNotRegex(names, r"amserver\+0x\w+\t\n")

    def test_the_program_has_the_sentences_of_its_preconditions(self) -> None:
        program = artifact("*/amserver").read_bytes()
        sentences = [
            b"libcrypto has a source of randomness",
            b"a label was released more often than retained",
            b"more requests left than came",
        ]
        self.assertEqual([sentence for sentence in sentences if sentence not in program], [])

    def test_it_runs_where_openssl_is_configured_for_fips(self) -> None:
        file = self.folder() / "openssl.cnf"
        file.write_text("openssl_conf = a\n[a]\nalg_section = b\n[b]\ndefault_properties = fips=yes\n")
        self.server(f"OPENSSL_CONF={file}")
        silence = API().add_silence("DiskFull")
        self.assertEqual(API().silences(), [silence])
