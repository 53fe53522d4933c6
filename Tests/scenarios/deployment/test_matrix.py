"""Sets up examples/integrations/matrix.yml as the manual says, against Synapse."""

import json
from pathlib import Path

import pytest

from scenarios.support import ROOT, eventually, free_port, localized, tools

pytestmark = [pytest.mark.weekly, pytest.mark.part("matrix")]


class Chat:
    """A homeserver with two users: a reader, and the bot."""

    def __init__(self, machine, amserver, programs):
        self.machine, self.amserver, port = machine, amserver, free_port()
        self.url = f"http://127.0.0.1:{port}"
        self.api = self.url + "/_matrix/client/v3/"
        listener = {"port": port, "bind_addresses": ["127.0.0.1"], "type": "http"}
        settings = {
            "server_name": "localhost",
            "listeners": [listener | {"resources": [{"names": ["client"]}]}],
            "database": {"name": "sqlite3", "args": {"database": "synapse.db"}},
            **{"report_stats": False, "trusted_key_servers": [], "federation_domain_whitelist": []},
            **{"registration_shared_secret": "secret", "signing_key_path": "signing.key", "bcrypt_rounds": 4},
        }
        file = machine.write("synapse.yml", json.dumps(settings))
        synapse = programs / "python3", "-m", "synapse.app.homeserver", "-c", file
        machine.run(*synapse, "--generate-keys")
        machine.start("synapse", port, *synapse)
        register = programs / "register_new_matrix_user", "-c", file, "--no-admin"
        for user in ("reader", "alerts"):
            machine.run(*register, "-u", user, "-p", "password", self.url)
        self.reader, token = machine.client(self.log_in("reader")), self.log_in("alerts")
        self.bot = machine.client(token)
        machine.write("matrix-token", token + "\n")
        self.room = ""

    def create_room(self):
        """The reader creates it, and invites the bot."""
        self.room = self.call(self.reader, "POST", "createRoom", {"invite": ["@alerts:localhost"]})["room_id"]

    def join(self):
        self.call(self.bot, "POST", f"join/{self.room}", {})

    def raise_power_level(self):
        path = f"rooms/{self.room}/state/m.room.power_levels"
        levels = self.call(self.reader, "GET", path)
        levels["users"]["@alerts:localhost"] = 50
        self.call(self.reader, "PUT", path, levels)

    def call(self, user, method, path, body=None):
        response = user.request(method, self.api + path, json=body)
        assert response.ok, response.text
        return response.json()

    def log_in(self, user):
        body = {
            "type": "m.login.password",
            "identifier": {"type": "m.id.user", "user": user},
            "password": "password",
        }
        return self.call(self.machine.client(), "POST", "login", body)["access_token"]

    def configuration(self, mentions=""):
        replacements = {
            "https://matrix.example.org": self.url,
            "!OGEhHVWSdvArJzumhm:example.org": self.room,
            "/etc/amserver": str(self.machine.folder),
            "receiver: matrix": "receiver: matrix\n  group_wait: 0s",
        }
        text = localized((ROOT / "examples/integrations/matrix.yml").read_text(), replacements)
        return self.machine.write("alertmanager.yml", text + f"        mentions: '{mentions}'\n")

    def is_highlighted(self, summary, mentions):
        """Whether the message about an alert rings at the reader."""
        port, name = free_port(), f"amserver-{len(self.machine.processes)}"
        self.machine.start(
            *(name, port, self.amserver, f"--config.file={self.configuration(mentions)}"),
            f"--storage.path={name}",
            *(f"--web.listen-address=127.0.0.1:{port}", "--cluster.listen-address="),
        )
        alert = {"labels": {"alertname": "DiskFull"}, "annotations": {"summary": summary}}
        self.machine.client().post(f"http://127.0.0.1:{port}/api/v2/alerts", json=[alert]).raise_for_status()

        def notifications():
            every = self.call(self.reader, "GET", "notifications")["notifications"]
            return [one for one in every if summary in one["event"]["content"].get("body", "")]

        [found] = eventually(f"the message {summary!r}", notifications, interval=0.1)
        self.machine.kill(name)
        tweaks = [action for action in found["actions"] if isinstance(action, dict)]
        return any(one["set_tweak"] == "highlight" and one.get("value", True) for one in tweaks)


@pytest.fixture(scope="module")
def homeserver(shared_machine, amserver):
    programs = tools.python_environment("conform-matrix", Path(__file__).with_name("requirements-matrix.txt"))
    return Chat(shared_machine, amserver, programs)


@pytest.fixture
def chat(homeserver):
    """Each test has its own room."""
    homeserver.create_room()
    return homeserver


def test_the_bot_must_join_the_room(chat):
    command = chat.amserver, "test-receiver", f"--config.file={chat.configuration()}", "--receiver=matrix"
    rejected = chat.machine.attempt(*command)
    assert rejected.returncode != 0 and "M_FORBIDDEN" in rejected.stdout + rejected.stderr, rejected
    chat.join()
    chat.machine.run(*command)


def test_a_mention_highlights(chat):
    chat.join()
    assert chat.is_highlighted("Für einen", "@reader:localhost")


def test_all_highlights_only_from_power_level_50(chat):
    chat.join()
    assert not chat.is_highlighted("Without power", "all")
    chat.raise_power_level()
    assert chat.is_highlighted("With power", "all")


def test_the_text_of_an_alert_mentions_nobody(chat):
    chat.join()
    chat.raise_power_level()
    assert not chat.is_highlighted("@room and reader", "")
