"""Runs the short recipes of the guides to routing and on-call, with the settings that their text gives."""

import re

import pytest

from scenarios.deployment.reader import Reader, block
from scenarios.support import ROOT

pytestmark = [pytest.mark.ci, pytest.mark.part("recipes")]

HOOK = "url: 'http://127.0.0.1:5001/'"


@pytest.fixture
def reader(machine, amserver, amtool):
    return Reader(machine, amserver, amtool)


def settings(heading):
    """The settings in the prose of a recipe of the guide to routing."""
    text = (ROOT / "docs/guides/routing.md").read_text().split(f"\n### {heading}\n")[1].split("\n#")[0]
    return re.findall(r"`(\w+: .*?)`", text)


def simulate(reader, test):
    reader.type("amserver check-config --strict alertmanager.yml")
    clock = "time_zone: Europe/Berlin, start: 2026-03-02 03:03, resend_every: 4m"
    suite = f"{{config: alertmanager.yml, {clock}, tests: [{test}]}}"
    reader.type(f"amtool config test {reader.machine.write('suite.yml', suite)}")


def test_each_change_notifies_once_even_beyond_the_retention(reader):
    [repeat] = settings("Notify only once")
    reader.configure(f"""
route: {{receiver: a, {repeat}}}
receivers: [{{name: a, webhook_configs: [{{{HOOK}}}]}}]
""")
    simulate(
        reader,
        """{name: a, until: 14d, alerts: [{labels: {alertname: A}}, {labels: {alertname: B}, fires: from 3h}],
            expect: [{at: 30s, receiver: a, firing: 1}, {at: 3h30s, receiver: a, firing: 2}]}""",
    )


def test_the_digest_comes_each_morning_with_what_still_fires(reader):
    recipe = block("routing", "Keep quiet outside office hours", "yaml", number=2)
    reader.configure(f"{recipe}receivers: [{{name: operations-chat, webhook_configs: [{{{HOOK}}}]}}]")
    simulate(
        reader,
        """{name: a, until: 3d,
            alerts: [{labels: {alertname: A, severity: info}},
                     {labels: {alertname: B, severity: info}, fires: from 2h},
                     {labels: {alertname: Ended, severity: info}, fires: 1h to 2h}],
            expect: [{at: ['Mon 09:03:30', 'Tue 09:03:30', 'Wed 09:03:30'], receiver: operations-chat,
                      firing: [A, B]}]}""",
    )


def test_the_chat_of_the_rotation_learns_what_is_wrong_and_how_it_ends(reader):
    reader.configure(block("on-call", "Set up a rotation", "yaml"))
    suite = """
        config: alertmanager.yml
        start: 2026-01-06 03:00
        tests:
          - name: a page that is acknowledged late
            alerts:
              - labels: {alertname: DiskFull, severity: critical}
                annotations: {summary: The disk of db1 is full.}
                fires: 0s to 30m
            acks: [{matchers: [alertname=DiskFull], active: 18m to 1h}]
            ignore: [engineer-1]
            expect:
              - {at: 15m30s, receiver: team, fields: {attachments.0.text: {contains: db1 is full}}}
              - {at: 18m, receiver: team, fields: {attachments.0.text: {contains: Acknowledged by}}}
              - {at: 30m to 31m, receiver: team, resolved: 1}
    """
    reader.type(f"amtool config test {reader.machine.write('suite.yml', suite)}")


def test_the_silence_covers_an_alert_that_returns_and_no_other_host(reader):
    reader.start("amserver --config.file=alertmanager.yml --cluster.listen-address=")
    add = "amtool alert add DiskFull instance=db1"
    reader.type(add)
    reader.type(block("on-call", "Acknowledge", number=1))
    reader.type(f"{add} --start=2020-01-01T00:00:00Z --end=2020-01-01T00:01:00Z")
    assert "DiskFull" not in reader.type("amtool alert query --silenced --active")
    reader.type(f"{add} && amtool alert add DiskFull instance=db2")
    silenced = reader.type("amtool alert query --silenced -o json")
    assert "db1" in silenced and "db2" not in silenced
    assert "db2" in reader.type("amtool alert query -o json")


def test_the_two_lines_give_a_participant_the_link(reader):
    lines = ", ".join(block("on-call", "Set up a rotation", "yaml", number=1).splitlines())
    reader.configure(f"""
route: {{receiver: on-call, group_wait: 0s}}
receivers:
- {{name: on-call, on_call: [{{receivers: [engineer]}}]}}
- name: engineer
  msteamsv2_configs: [{{webhook_url: 'http://127.0.0.1:5001/teams', {lines}}}]
  mattermost_configs: [{{webhook_url: 'http://127.0.0.1:5001/mattermost', {lines}}}]
""")
    reader.type("openssl rand -hex 32 >ack.key")
    flags = f"--cluster.listen-address= --web.ack-key-file=ack.key --web.ack-url={reader.url}"
    reader.start(f"amserver --config.file=alertmanager.yml {flags}")
    reader.type("amtool alert add DiskFull")
    for chat in ("teams", "mattermost"):
        [link] = re.findall(r"\[Acknowledge\]\((.*?)\)", reader.webhooks.awaited("POST", chat).body.decode())
        assert "DiskFull" in reader.machine.client().get(link).text
