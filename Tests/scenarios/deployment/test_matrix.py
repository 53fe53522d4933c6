"""Sets up examples/integrations/matrix.yml as the manual says, against Synapse.

recipe_matrix.py AMSERVER
"""

import json
import sys
from pathlib import Path
from typing import Any

import requests

from scenarios.support.machine import ROOT, Machine, eventually, localized, play


class Chat:
    """A reader has made a room, and has invited the bot."""

    def __init__(self, machine: Machine, amserver: Path) -> None:
        self.machine, self.amserver, port = machine, amserver, machine.port()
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
        synapse = "python3", "-m", "synapse.app.homeserver", "-c", file
        machine.run(*synapse, "--generate-keys")
        machine.start("synapse", port, *synapse)
        for user in ("reader", "alerts"):
            machine.run(
                "register_new_matrix_user", "-c", file, "-u", user, "-p", "password", "--no-admin", self.url
            )
        self.reader, token = machine.client(self.log_in("reader")), self.log_in("alerts")
        self.bot = machine.client(token)
        machine.write("matrix-token", token + "\n")
        self.room = self.call(self.reader, "POST", "createRoom", {"invite": ["@alerts:localhost"]})["room_id"]

    def call(self, user: requests.Session, method: str, path: str, body: object = None) -> Any:
        answer = user.request(method, self.api + path, json=body)
        assert answer.ok, answer.text
        return answer.json()

    def log_in(self, user: str) -> str:
        body = {
            "type": "m.login.password",
            "identifier": {"type": "m.id.user", "user": user},
            "password": "password",
        }
        return str(self.call(self.machine.client(), "POST", "login", body)["access_token"])

    def configuration(self, mentions: str = "") -> Path:
        replacements = {
            "https://matrix.example.org": self.url,
            "!OGEhHVWSdvArJzumhm:example.org": self.room,
            "/etc/amserver": str(self.machine.folder),
            "receiver: matrix": "receiver: matrix\n  group_wait: 0s",
        }
        text = localized((ROOT / "examples/integrations/matrix.yml").read_text(), replacements)
        return self.machine.write("alertmanager.yml", text + f"        mentions: '{mentions}'\n")

    def is_highlighted(self, summary: str, mentions: str) -> bool:
        """Whether the message about an alert rings at the reader."""
        port, name = self.machine.port(), f"amserver-{len(self.machine.processes)}"
        self.machine.start(
            *(
                name,
                port,
                self.amserver,
                f"--config.file={self.configuration(mentions)}",
                f"--storage.path={name}",
            ),
            *(f"--web.listen-address=127.0.0.1:{port}", "--cluster.listen-address="),
        )
        alert = {"labels": {"alertname": "DiskFull"}, "annotations": {"summary": summary}}
        self.machine.client().post(f"http://127.0.0.1:{port}/api/v2/alerts", json=[alert]).raise_for_status()

        def notifications() -> list[Any]:
            every = self.call(self.reader, "GET", "notifications")["notifications"]
            return [one for one in every if summary in one["event"]["content"].get("body", "")]

        [found] = eventually(f"the message {summary!r}", notifications)
        self.machine.kill(name)
        tweaks = [action for action in found["actions"] if isinstance(action, dict)]
        return any(one["set_tweak"] == "highlight" and one.get("value", True) for one in tweaks)


def the_bot_must_join_the_room(chat: Chat) -> None:
    command = chat.amserver, "test-receiver", f"--config.file={chat.configuration()}", "--receiver=matrix"
    refused = chat.machine.attempt(*command)
    assert refused.returncode != 0 and "M_FORBIDDEN" in refused.stdout + refused.stderr, refused
    chat.call(chat.bot, "POST", f"join/{chat.room}", {})
    chat.machine.run(*command)


def a_mention_highlights(chat: Chat) -> None:
    assert chat.is_highlighted("Für einen", "@reader:localhost")


def all_highlights_only_from_power_level_50(chat: Chat) -> None:
    assert not chat.is_highlighted("Without power", "all")
    path = f"rooms/{chat.room}/state/m.room.power_levels"
    levels = chat.call(chat.reader, "GET", path)
    levels["users"]["@alerts:localhost"] = 50
    chat.call(chat.reader, "PUT", path, levels)
    assert chat.is_highlighted("With power", "all")


def the_text_of_an_alert_mentions_nobody(chat: Chat) -> None:
    assert not chat.is_highlighted("@room and reader", "")


STEPS = [
    the_bot_must_join_the_room,
    a_mention_highlights,
    all_highlights_only_from_power_level_50,
    the_text_of_an_alert_mentions_nobody,
]


def main(amserver: str) -> None:
    with Machine() as machine:
        play(STEPS, Chat(machine, Path(amserver).absolute()))


if __name__ == "__main__":
    main(*sys.argv[1:])
