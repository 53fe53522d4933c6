"""The image's health check, which is the same for all flags of the server."""

import signal

from fake_receiver import make_certificate
from support import ENVIRONMENT, VERSION, run
from test_image import ImageCase

TLS = "cert_file: /etc/tls/ca.pem, key_file: /etc/tls/key.pem"
CLIENT_CERTIFICATES = "client_auth_type: RequireAndVerifyClientCert, client_ca_file: /etc/tls/ca.pem"
FILES = {
    "access.yml": "grants: [{to: [anyone], can: [reload]}]",
    "password.yml": "basic_auth_users: {admin: $2y$04$" + "." * 53 + "}",
    "tls.yml": f"tls_server_config: {{{TLS}}}",
    "mutual.yml": f"tls_server_config: {{{TLS}, {CLIENT_CERTIFICATES}}}",
    "mutual-1.3.yml": f"tls_server_config: {{{TLS}, {CLIENT_CERTIFICATES}, min_version: TLS13}}",
}
FLAGS = [
    "--web.external-url=https://alerts.example.org/prefix",
    "--web.access-file=/etc/access.yml",
    *(f"--web.config.file=/etc/{name}" for name in FILES if name != "access.yml"),
]
ADDRESSES = [
    (["--web.listen-address=:9000", "--web.config.file=/etc/mutual.yml"], "localhost:9000"),
    (["--web.listen-address", "10.0.0.7:9093"], "10.0.0.7:9093"),
    (["@/etc/flags"], "127.0.0.2:9002"),
]


class HealthCheck(ImageCase):
    def setUp(self) -> None:
        self.unpack("distroless", f"{VERSION}-distroless")
        (folder := self.files / "etc/tls").mkdir()
        make_certificate(folder)
        for name, text in FILES.items():
            (self.files / "etc" / name).write_text(text)
        run("chmod", "--recursive", "a+rX", self.files / "etc")
        self.enter = self.container(self.settings["User"], self.files / "alertmanager")

    def check(self, *options: str, url: str = "", status: int = 0) -> str:
        environment = ENVIRONMENT | {"ALERTMANAGER_URL": url}
        command = self.settings["Healthcheck"]["Test"][1:]
        command = [word for word in command if not (options and word.startswith("--timeout"))]
        return run(*self.enter, *command, *options, status=status, env=environment)

    def test_any_response_passes(self) -> None:
        for flag in FLAGS:
            server = self.serve(self.enter, [*self.settings["Cmd"], "--cluster.listen-address=", flag])
            for url in ("", "https://localhost:9093"):
                self.check(url=url)
            self.assertEqual(server.stop(), 0)

    def test_it_finds_a_server_on_any_address(self) -> None:
        (self.files / "etc/flags").write_text("--web.listen-address=127.0.0.2:9002\n")
        (self.files / "etc/flags").chmod(0o644)
        for flags, address in ADDRESSES:
            server = self.serve(self.enter, [*self.settings["Cmd"], "--cluster.listen-address=", *flags])
            self.assertIn(f"http://{address} responds", self.check())
            self.assertEqual(server.stop(), 0)

    def test_it_asks_only_a_given_url_and_fails_for_a_server_that_hangs(self) -> None:
        server = self.serve(self.enter, [*self.settings["Cmd"], "--web.listen-address=:9000"])
        self.assertIn("connection refused", self.check(url="http://localhost:9093", status=1))
        self.assertIn("connection refused", run(*self.enter, "amtool", "ping", status=1, env=ENVIRONMENT))
        self.check(url="http://localhost:9000")
        self.addCleanup(server.child.send_signal, signal.SIGCONT)
        server.child.send_signal(signal.SIGSTOP)
        for url in ("", "http://localhost:9000", "https://localhost:9000"):
            said = self.check("--timeout=200ms", url=url, status=1)
            self.assertIn("localhost:9000", said)
            # Another server may have the default port.
            self.assertNotIn("localhost:9093", said)
