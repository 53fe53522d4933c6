"""The first commands with a downloaded archive, word for word. The scenarios have the later ones."""

import re

from support import ENVIRONMENT, ROOT, Case, artifact, run


class FirstSteps(Case):
    def test_getting_started_leads_from_the_archive_to_a_notification(self) -> None:
        page = (ROOT / "docs/guides/getting-started.md").read_text()
        _build, server, receiver, alert, *_ = re.findall(r"```sh\n(.*?)```", page, re.DOTALL)
        [export] = re.findall(r"`(export PATH=.*?)`", page)
        downloads = self.folder()
        run("tar", "-xf", str(artifact("*.tar.gz")), "-C", str(downloads))
        [folder] = (path for path in downloads.iterdir() if path.is_dir())
        named = re.findall(r"examples/[\w./-]+", page)
        self.assertEqual([name for name in named if not (folder / name).exists()], [])

        def terminal(command: str) -> list[str]:
            return ["bash", "-ec", f"cd {folder}\n{export}\nexec {command}"]

        self.start(*terminal(server)).wait_for("Listening on")
        printed = self.start(*terminal(receiver))
        run(*terminal(alert), env=ENVIRONMENT)
        printed.wait_for("firing +DiskFull +to pager")
        self.assertIn("DiskFull", run(*terminal("amtool alert query"), env=ENVIRONMENT))
