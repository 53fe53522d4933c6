"""The archive and the package on a minimal Debian."""

import os
import re
import shutil
from pathlib import Path

from outside import Outside
from support import API, CACHE, DIST, ENVIRONMENT, TIME_INTERVALS, VERSION, Case, artifact, documented, run

NAME = "prometheus-alertmanager"
STATE = "var/lib/prometheus/alertmanager"


class Debian12(Case):
    suite = "bookworm"
    # Flags of this release's Alertmanager that the current one does not have.
    old_flags = "--web.ui-path=/srv/ui"

    def setUp(self) -> None:
        self.root, changes = self.folder(), self.folder()
        changes.chmod(0o755)
        layers = f"lowerdir={CACHE / self.suite},upperdir={changes},workdir={self.folder()}"
        self.mount("--types=overlay", "--options", layers, "overlay", self.root)
        shutil.copytree(DIST, self.root / "dist", ignore=lambda *_: [artifact("*/amtool").parent.name])
        (self.root / "etc/hosts").write_text("127.0.0.1 localhost\n")
        self.enter = ["chroot", str(self.root)]

    def shell(self, script: str, status: int = 0) -> str:
        return run(*self.enter, "sh", "-ec", f"cd /dist\n{script}", status=status, env=ENVIRONMENT)

    def boot(self) -> None:
        """Starts systemd in the tree. From then on, commands run under it."""
        self.shell("apt-get install --yes systemd")
        self.shell("systemctl mask console-getty.service timers.target")
        # Without systemd around it, there is nobody to ask for a unit.
        unit = [] if os.path.isdir("/run/systemd/system") else ["--keep-unit"]
        options = ["--register=no", "--console=read-only", "--kill-signal=SIGRTMIN+4", *unit]
        nspawn = ["env", "SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1", "systemd-nspawn", "--machine=release-test"]
        container = self.start(*nspawn, *options, "--resolv-conf=off", "--directory", self.root, "--boot")
        container.wait_for("Reached target.*Multi-User")
        [init] = run("ps", "-o", "pid=", "--ppid", str(container.child.pid)).split()
        self.enter = ["nsenter", "--target", init, "--mount", "--pid", "--uts", "--ipc", "--root", "--wd"]

    def install_package(self) -> None:
        self.shell(documented("Debian and Ubuntu").replace("apt install", "apt install --yes"))

    def leftovers(self) -> list[str]:
        names = r".*\(alertmanager\|amserver\|amtool\|prometheus\).*"
        return sorted(self.shell(f"find /etc /usr /var/lib /var/log -regex '{names}'").split())

    def serve_from_archive(self, configuration: str) -> tuple[str | Path, ...]:
        """Unpacks the archive, and returns the command that starts its server."""
        self.shell("tar -C /opt --strip-components=1 -xf amserver-*.tar.gz")
        (self.root / "opt/test.yml").write_text(configuration)
        flags = ["--config.file=/opt/test.yml", "--web.listen-address=:9000", "--cluster.listen-address="]
        return (*self.enter, "/opt/amserver", *flags)

    def use_every_path(self, unit: str, configuration: str, state: str) -> None:
        self.shell("apt-get install --yes librdkafka1")
        outside = Outside(self, self.root, state)
        (self.root / configuration).write_text(outside.configuration())
        (self.root / "etc/default" / unit).write_text(f'ARGS="{" ".join(outside.flags)}"\n')
        self.addCleanup(lambda: print(self.shell(f"systemctl stop {unit}; journalctl -n 30 -u {unit}")))
        self.shell(f"systemctl restart {unit}")
        status = self.shell(f"cat /proc/$(systemctl show --value -p MainPID {unit})/status")
        outside.expect_every_path_to_work(status)

    def test_without_libcurl_the_server_exits_and_says_what_to_install(self) -> None:
        command = self.serve_from_archive(self.webhook().configuration)
        advice = "libcurl cannot be loaded .*: install the package libcurl4"
        self.assertRegex(run(*command, status=1, env=ENVIRONMENT), f"level=ERROR.*{advice}")
        self.assertIn("SUCCESS", self.shell("/opt/amtool check-config /opt/test.yml"))
        self.assertRegex(self.shell("/opt/amtool --alertmanager.url=https://localhost alert", 1), advice)

    def test_without_proc_flags_count_and_a_webhook_is_notified_over_tls(self) -> None:
        webhook = self.webhook()
        self.shell("apt-get install --yes ca-certificates libcurl4")
        webhook.trust_in(self.root)
        self.assertEqual(os.listdir(self.root / "proc"), [])
        self.start(*self.serve_from_archive(webhook.configuration)).wait_for("Listening on")
        webhook.expect_notification_from(API(9000))
        self.assertIn("DiskFull", self.shell("/opt/amtool --alertmanager.url=localhost:9000 alert"))

    def test_the_install_page_makes_a_service_of_the_archive(self) -> None:
        self.boot()
        self.shell(documented("Archive").replace("apt install", "apt install --yes"))
        # No waiting: systemctl returns when the server has said that it is ready.
        silence = API().add_silence("DiskFull")
        self.shell("systemctl restart amserver")
        self.assertEqual(API().silences(), [silence])
        self.use_every_path("amserver", "etc/amserver/alertmanager.yml", "var/lib/amserver")
        report = self.shell(documented("Test a receiver", "operations"))
        self.assertIn("email[0]: accepted", report)

    def test_the_package_uses_every_path_to_the_outside(self) -> None:
        self.boot()
        self.install_package()
        self.use_every_path(NAME, "etc/prometheus/alertmanager.yml", STATE)

    def test_a_new_package_runs_in_a_sandbox_and_a_purge_leaves_nothing(self) -> None:
        self.boot()
        self.install_package()
        self.assertEqual(API().text("/-/ready"), "OK")
        self.assertEqual(self.shell(f"systemctl is-enabled {NAME}; dpkg --verify {NAME}"), "enabled\n")
        process = self.shell(f"cat /proc/$(systemctl show --value -p MainPID {NAME})/status")
        self.assertRegex(process, r"(?s)CapBnd:\t0{16}.*NoNewPrivs:\t1.*Seccomp:\t2")
        api = API()
        api.opener.addheaders = [("Origin", "https://other.example")]
        with api.opener.open(api.url + "/api/v2/status") as response:
            self.assertIsNone(response.headers["Access-Control-Allow-Origin"])

        webhook = self.webhook()
        webhook.trust_in(self.root)
        configuration = self.root / "etc/prometheus/alertmanager.yml"
        configuration.write_text("route: [")
        self.shell(f"systemctl restart {NAME}", status=1)
        configuration.write_text(webhook.configuration)
        self.shell(f"systemctl restart {NAME}; systemctl reload {NAME}")
        webhook.expect_notification_from(API())

        silence = API().add_silence("DiskFull")
        self.shell(f"apt-get remove --yes {NAME}")
        self.assertRaises(OSError, API().silences)
        self.install_package()
        self.assertEqual(API().silences(), [silence])
        # A crash leaves more files than a stop.
        self.shell(f"systemctl kill --signal=KILL {NAME}; systemctl stop {NAME}; apt-get purge --yes {NAME}")
        self.assertEqual(self.leftovers(), [])

    def test_the_service_runs_again_after_a_removal_that_fails(self) -> None:
        self.boot()
        self.install_package()
        self.shell(f"echo 'exit 1' >>/var/lib/dpkg/info/{NAME}.prerm")
        self.shell(f"dpkg --remove {NAME}", status=1)
        self.assertEqual(API().text("/-/ready"), "OK")

    def test_old_names_of_time_zones_are_known(self) -> None:
        self.install_package()
        (self.root / "opt/test.yml").write_text(self.webhook().configuration + TIME_INTERVALS)
        self.assertIn("SUCCESS", self.shell("amtool check-config /opt/test.yml"))

    def test_an_upgrade_keeps_silences_and_arguments_and_a_purge_keeps_files_of_others(self) -> None:
        self.boot()
        self.shell(f"apt-get install --yes {NAME} ca-certificates")
        webhook = self.webhook()
        webhook.trust_in(self.root)
        (self.root / "etc/prometheus/alertmanager.yml").write_text(webhook.configuration)
        arguments = f'ARGS="--web.listen-address=:9000 --cluster.listen-address= {self.old_flags}"\n'
        (self.root / "etc/default" / NAME).write_text(arguments)
        self.shell(f"systemctl restart {NAME}")
        api = API(9000).wait_until_ready()
        silences = [api.add_silence("Before")]

        self.install_package()
        self.assertRegex(api.text("/metrics"), f'amserver_build_info.*version="{VERSION}"')
        self.assertEqual(api.silences(), silences)
        webhook.expect_notification_from(api)
        log = self.shell(f"journalctl --sync; journalctl _PID=$(systemctl show --value -p MainPID {NAME})")
        self.assertEqual([line for line in log.splitlines() if " level=" not in line], [])
        for name in re.findall(r"web\.ui-path|auto-gomaxprocs", self.old_flags):
            self.assertRegex(log, f"level=WARN.*{name}")

        silences.append(api.add_silence("After"))
        self.shell(f"apt-get install --yes --allow-downgrades {NAME}/{self.suite}")
        self.assertCountEqual(api.wait_until_ready().silences(), silences)
        self.assertNotIn("amserver_build_info", api.text("/metrics"))

        self.install_package()
        others = [
            "/etc/prometheus/prometheus.yml",
            "/var/lib/prometheus/metrics",
            f"/{STATE}/amserver.db.copy",
        ]
        self.shell(f"touch {' '.join(others)}; apt-get purge --yes {NAME}; id prometheus")
        self.assertEqual(self.leftovers(), sorted({*others, *map(os.path.dirname, others)}))


class Debian13(Debian12):
    suite = "trixie"
    old_flags = "--web.ui-path /srv/ui --enable-feature=auto-gomaxprocs"
