"""The images, unpacked by the tools of others and run as an engine would run them."""

import json
import os
import re
from pathlib import Path

from outside import Outside
from support import API, ENVIRONMENT, TIME_INTERVALS, VERSION, Case, Process, artifact, eventually, run

# What prometheus-operator passes to a pod with the address {ip}. The pods here share one network, so the
# address for HTTP differs too.
OPERATOR_FLAGS = """
    --config.file=/etc/alertmanager/alertmanager.yml --storage.path=/alertmanager --data.retention=120h
    --cluster.listen-address=[{ip}]:9094 --web.listen-address=:{port} --web.route-prefix=/ --web.timeout=30
    --cluster.peer-name=main-{port} --cluster.label=monitoring/main --cluster.reconnect-timeout=5m
    --cluster.peer=main-0.operated:9094 --cluster.peer=main-1.operated:9094 --cluster.peer=main-2.operated:9094
    --web.config.file=/etc/alertmanager/web-config.yaml
"""
# Does what the scripts and Dockerfiles of users do in Alertmanager's image.
ENTRY_POINT = """#!/usr/bin/env sh
set -e
cd /etc/alertmanager
mkdir templates ~nobody/.aws
cat /template.yml >alertmanager.yml
sed -i s/PLACEHOLDER/team/g alertmanager.yml
exec alertmanager "$@"
"""


class ImageCase(Case):
    def unpack(self, kind: str, tag: str) -> None:
        archive = artifact(f"*.{kind}.tar")
        self.pull(f"oci-archive:{archive}:{tag}", ENVIRONMENT)
        for_docker = run("skopeo", "inspect", "--config", "--raw", f"docker-archive:{archive}:amserver:{tag}")
        self.assertEqual(json.loads(for_docker)["config"], self.settings)

    def pull(self, source: str, environment: dict[str, str]) -> None:
        work = self.folder()
        copy = f"oci:{work}/layout:test"
        run("skopeo", "copy", source, copy, env=environment)
        self.settings = json.loads(run("skopeo", "inspect", "--config", "--raw", copy))["config"]
        self.files = work / "root"
        run("umoci", "raw", "unpack", "--image", f"{work}/layout:test", self.files)
        pods = "".join(f"127.0.0.{number + 1} main-{number}.operated\n" for number in range(3))
        (self.files / "etc/hosts").write_text("127.0.0.1 localhost\n" + pods)
        self.hook = self.webhook()
        self.hook.trust_in(self.files)

    def configure(self) -> None:
        configuration = self.hook.configuration + TIME_INTERVALS
        (self.files / "etc/alertmanager/alertmanager.yml").write_text(configuration)
        (self.files / "etc/alertmanager/web-config.yaml").write_text("{}")

    def container(self, user: str, volume: Path) -> list[str]:
        """Mounts a read-only root with a volume, and returns the command that enters it."""
        root = self.folder()
        self.mount("--bind", "--read-only", self.files, root)
        self.mount("--types=proc", "proc", root / "proc")
        self.mount("--bind", volume, root / "alertmanager")
        return ["chroot", f"--userspec={user}", str(root)]

    def serve(self, enter: list[str], flags: list[str]) -> Process:
        server = self.start(*enter, *self.settings["Entrypoint"], *flags)
        server.wait_for("Listening on")
        return server

    def check_defaults(self) -> list[str]:
        self.assertEqual(self.settings["User"], "65534:65534")
        # A proxy routes to the container only after its first check, which is due after one interval.
        timing = {key: value for key, value in self.settings["Healthcheck"].items() if key != "Test"}
        self.assertEqual(timing, {"Interval": 5 * 10**9, "StartPeriod": 90 * 10**9, "Retries": 9})
        enter = self.container(self.settings["User"], self.files / "alertmanager")
        health_check = [*enter, *self.settings["Healthcheck"]["Test"][1:]]
        server = self.serve(enter, self.settings["Cmd"])
        run(*health_check, env=ENVIRONMENT)
        server.wait_for("level=WARN.*receiver-notifies-nobody")
        self.configure()
        API().text("/-/reload", {})
        self.hook.expect_notification_from(API())
        self.assertEqual(server.stop(), 0)
        run(*health_check, status=1, env=ENVIRONMENT)
        return enter


class Images(ImageCase):
    def use_every_path(self) -> None:
        outside = Outside(self, self.files, "alertmanager")
        (self.files / "etc/alertmanager/alertmanager.yml").write_text(outside.configuration())
        enter = self.container(self.settings["User"], self.files / "alertmanager")
        server = self.serve(enter, self.settings["Cmd"] + outside.flags)
        self.addCleanup(lambda: print(server.log.read_text()))
        outside.expect_every_path_to_work(Path(f"/proc/{server.child.pid}/status").read_text())
        self.assertEqual(server.stop(), 0)

    def test_the_image_uses_every_path_to_the_outside(self) -> None:
        self.unpack("image", VERSION)
        self.use_every_path()

    def test_the_distroless_image_uses_every_path_to_the_outside(self) -> None:
        self.unpack("distroless", f"{VERSION}-distroless")
        self.use_every_path()

    def test_the_image_notifies_and_has_a_shell(self) -> None:
        self.unpack("image", VERSION)
        self.assertIn(
            "amserver.db", run(*self.check_defaults(), "sh", "-c", "ls /alertmanager", env=ENVIRONMENT)
        )

    def test_an_entry_point_script_writes_the_configuration(self) -> None:
        self.unpack("image", VERSION)
        (self.files / "usr/local/bin").mkdir(parents=True)
        (self.files / "usr/local/bin/start").write_text(ENTRY_POINT)
        (self.files / "template.yml").write_text(self.hook.configuration.replace("team", "PLACEHOLDER"))
        run("chmod", "--recursive", "a+rx", self.files / "usr/local", self.files / "template.yml")
        self.mount("--types=proc", "proc", self.files / "proc")
        enter = ["chroot", f"--userspec={self.settings['User']}", str(self.files)]
        self.assertEqual(run(*enter, "sh", "-c", "echo ~root ~nobody", env=ENVIRONMENT), "/root /home\n")
        server = self.start(*enter, "env", "-i", *self.settings["Env"], "start", *self.settings["Cmd"])
        server.wait_for("Listening on")
        self.hook.expect_notification_from(API())
        self.assertNotIn("notifies-nobody", server.log.read_text())

    def test_the_distroless_image_notifies_and_has_no_other_program(self) -> None:
        self.unpack("distroless", f"{VERSION}-distroless")
        self.check_defaults()
        self.assertCountEqual(os.listdir(self.files / "bin"), ["alertmanager", "amserver", "amtool"])

    def test_three_pods_of_the_operator_hold_10000_alerts_in_100_mib_each(self) -> None:
        self.unpack("distroless", f"{VERSION}-distroless")
        self.configure()
        servers, apis = [], [API(9000 + number) for number in range(3)]
        for number in range(3):
            # As kube-prometheus has it: a user that the image does not know, and a volume of its group.
            volume = self.folder()
            os.chown(volume, 0, 2000)
            volume.chmod(0o2775)
            flags = OPERATOR_FLAGS.format(ip=f"127.0.0.{number + 1}", port=9000 + number).split()
            servers.append(self.serve(self.container("1000:2000", volume), flags))
        for number in range(1000):
            apis[0].add_silence(f"Retired{number}")
        for first in range(0, 10_000, 100):
            for api in apis:
                api.text("/api/v2/alerts", [pod_alert(number) for number in range(first, first + 100)])
        eventually("all groups are notified", lambda: len(self.hook.receiver.requests()) >= 100)
        eventually("all have the silences", lambda: all(len(api.silences()) == 1000 for api in apis))
        for server, api in zip(servers, apis, strict=True):
            self.assertEqual(len(api.json("/api/v2/alerts")), 10_000)
            self.assertEqual(len(api.json("/api/v2/alerts/groups")), 100)
            status = Path(f"/proc/{server.child.pid}/status").read_text()
            peak = int(re.findall(r"VmHWM:\s+(\d+) kB", status)[0]) / 1024
            print(f"{peak:.0f} MiB", end=" ")
            self.assertLess(peak, 100)


def pod_alert(number: int) -> dict[str, object]:
    pod = f"checkout-7d9f8b6c5d-{number:05}"
    return {
        "labels": {
            "alertname": f"PodNotReady{number // 100}",
            "cluster": "production-eu",
            "job": "kube-state-metrics",
            "namespace": f"team-{number % 40}",
            "pod": pod,
            "severity": "warning",
        },
        "annotations": {
            "summary": "A pod is not ready",
            "description": f"{pod} is not ready since 15 minutes.",
        },
        "generatorURL": "http://prometheus.example.org/graph?g0.expr=kube_pod_status_ready+%3D%3D+0",
        "endsAt": "2100-01-01T00:00:00Z",
    }
