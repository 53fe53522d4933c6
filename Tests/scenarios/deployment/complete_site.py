"""Installs examples/complete as the manual says, with real programs in place of the hosts that it names."""

import json
import re
import shlex
from typing import Any

import requests

from scenarios.deployment.webhooks import Webhooks
from scenarios.support import ROOT, Machine, free_port, localized
from scenarios.support.mocks.calls import AUTH_TOKEN, Twilio
from scenarios.support.mocks.identity_provider import SECRET, IdentityProvider

NTFY_TOKEN = "tk_" + "a" * 29
# The password is "board". Nobody uses it, but ntfy has no token without a user.
NTFY_USER = "amserver:$2b$10$1npC.yIx7kiofUHRJ0q8geixzgp7gMZ2gvEVqWYUnyOYhYsmJ0Vzm:user"
# A rule of the user. It fires once a scrape with the token has worked.
RULE = """
      - {alert: ReplicaLags, expr: 'max_over_time(up[1h]) == 1', labels: {severity: critical, team: db},
         annotations: {summary: The replica is 12 minutes behind.}}
"""


class Site:
    rule = RULE

    def __init__(self, machine: Machine, amserver: str, amtool: str) -> None:
        self.machine, self.amserver, self.amtool = machine, amserver, amtool
        self.provider = machine.enter_context(IdentityProvider())
        self.outside = machine.enter_context(Webhooks())
        self.twilio = machine.enter_context(Twilio("completed"))
        listeners = "https", "server", "proxy", "ntfy", "smtp", "mailpit"
        self.ports = {name: free_port() for name in listeners}
        # Two names for one port, as in the example.
        self.url = f"https://localhost:{self.ports['https']}"
        self.link_url = f"https://127.0.0.1:{self.ports['https']}"
        self.tokens: dict[str, str] = {}
        self.replacements = self.local_names()
        self.make_secrets()
        self.start_ntfy()
        self.start_mailpit()
        self.access_file = machine.write("amserver/access.yml", self.example("access.yml"))
        self.configuration = machine.write("amserver/alertmanager.yml", self.example("alertmanager.yml"))
        self.start_nodes()
        machine.write("prometheus/watchdog.yml", self.example("watchdog.yml") + self.rule)
        machine.write("prometheus/rules.yml", (ROOT / "monitoring/rules.yml").read_text())
        configuration = machine.write("prometheus/prometheus.yml", self.prometheus_file())
        self.prometheus = machine.start_prometheus("prometheus", configuration)

    def local_names(self) -> dict[str, str]:
        address = {name: f"127.0.0.1:{port}" for name, port in self.ports.items()}
        return {
            "/etc/nginx/tls/alerts.crt": str(self.machine.certificate),
            "/etc/nginx/tls/alerts.key": str(self.machine.key),
            "/etc/": f"{self.machine.folder}/",
            "listen 443": "listen " + address["https"],
            "server_name alerts.example.org": "server_name localhost",
            "server_name ack.example.org": "server_name 127.0.0.1",
            "alerts.example.org": f"localhost:{self.ports['https']}",
            "ack.example.org": address["https"],
            "127.0.0.1:9093": address["server"],
            "127.0.0.1:4180": address["proxy"],
            "https://login.example.org": self.provider.url,
            "https://ntfy.example.org": "http://" + address["ntfy"],
            "mail.example.org:587": address["smtp"],
            "  twilio_from:": f"  twilio_api_url: {self.twilio.url}\n  twilio_from:",
            "group_wait: 30s": "group_wait: 0s",
        }

    def example(self, name: str) -> str:
        return localized((ROOT / "examples/complete" / name).read_text(), self.replacements)

    def make_secrets(self) -> None:
        write, run = self.machine.write, self.machine.run
        for name in ("prometheus", "jobs"):
            printed = run(self.amtool, "token", name)
            self.tokens[name] = printed.splitlines()[0]
            self.replacements[f"HASH_OF_{name.upper()}"] = re.findall(r"sha256:(\w+)", printed)[0]
        write("prometheus/amserver.token", self.tokens["prometheus"] + "\n")
        write("amserver/ack.key", run("openssl", "rand", "-hex", "32"))
        write("amserver/ntfy-token", NTFY_TOKEN + "\n")
        write("amserver/twilio-token", AUTH_TOKEN + "\n")
        write("amserver/smtp-password", "mail-password\n")
        write("amserver/watchdog-url", self.outside.url + "/watchdog\n")
        write("oauth2-proxy/cookie-secret", run("openssl", "rand", "-hex", "16").strip())
        write("oauth2-proxy/client-secret", SECRET)

    def start_ntfy(self) -> None:
        port = self.ports["ntfy"]
        settings = {
            "listen-http": f"127.0.0.1:{port}",
            "base-url": f"http://127.0.0.1:{port}",
            "visitor-request-limit-exempt-hosts": "127.0.0.1",
            # With its cache in memory, ntfy responds with 500 if a poll meets a new message.
            "cache-file": "ntfy-cache.db",
            "auth-file": "ntfy-users.db",
            "auth-default-access": "deny-all",
            "auth-users": [NTFY_USER],
            "auth-access": ["amserver:engineer-*:read-write"],
            "auth-tokens": [f"amserver:{NTFY_TOKEN}"],
        }
        self.machine.start(
            "ntfy", port, "ntfy", "serve", "-c", self.machine.write("ntfy.yml", json.dumps(settings))
        )

    def start_mailpit(self) -> None:
        machine = self.machine
        machine.start(
            *("mailpit", self.ports["smtp"], "mailpit", "--disable-version-check", "--smtp-disable-rdns"),
            *(f"--listen=127.0.0.1:{self.ports['mailpit']}", f"--smtp=127.0.0.1:{self.ports['smtp']}"),
            *(f"--smtp-tls-cert={machine.certificate}", f"--smtp-tls-key={machine.key}"),
            f"--smtp-auth-file={machine.write('mail-users', 'alerts@example.org:mail-password')}",
            *("--smtp-require-starttls", "--database=mail.db"),
        )

    def prometheus_file(self) -> str:
        return self.example("prometheus.yml")

    def start_nodes(self) -> None:
        self.start_server("amserver", self.ports["server"], self.example("amserver.env"))
        self.start_proxy()
        self.machine.start_nginx(self.ports["https"], self.example("nginx.conf"))

    def start_server(self, name: str, port: int, environment_file: str, *flags: str) -> None:
        [assignment] = shlex.split(environment_file.replace("\\\n", ""), comments=True)
        self.machine.start(
            *(name, port, self.amserver, f"--config.file={self.configuration}"),
            *(f"--storage.path={name}-data", *assignment.removeprefix("ARGS=").split(), *flags),
        )

    def start_proxy(self) -> None:
        settings = self.machine.write("oauth2-proxy/oauth2-proxy.cfg", self.example("oauth2-proxy.cfg"))
        self.machine.start("oauth2-proxy", self.ports["proxy"], "oauth2-proxy", f"--config={settings}")

    def sign_in(self, email: str, *groups: str, path: str = "/") -> requests.Session:
        self.provider.claims = {"email": email, "groups": groups}
        browser = self.machine.client()
        page = browser.get(self.url + path)
        assert page.url == self.url + "/", (page.url, page.status_code, page.text)
        return browser

    def pushed(self, text: str) -> list[Any]:
        """The messages with this text that the phones of the rotation have received."""
        url = f"http://127.0.0.1:{self.ports['ntfy']}/engineer-1,engineer-2/json?poll=1"
        with self.machine.client(NTFY_TOKEN) as phone:
            response = phone.get(url)
        response.raise_for_status()
        return [message for message in map(json.loads, response.iter_lines()) if text in message["message"]]

    def mails(self, subject: str) -> list[Any]:
        api = f"http://127.0.0.1:{self.ports['mailpit']}/api/v1/"
        with self.machine.client() as reader:
            found = [
                one for one in reader.get(api + "messages").json()["messages"] if subject in one["Subject"]
            ]
            return [reader.get(api + "message/" + one["ID"]).json() for one in found]
