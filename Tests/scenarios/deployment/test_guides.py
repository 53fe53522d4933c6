"""Runs the commands and files that the guides show."""

import re
import subprocess
import sys
from functools import partial
from urllib.parse import urlsplit
from xml.etree import ElementTree

import pytest
import yaml

from scenarios.deployment.reader import Reader, block
from scenarios.support import ROOT, eventually, free_port, localized
from scenarios.support.mocks.calls import AUTH_TOKEN, Twilio

pytestmark = [pytest.mark.ci, pytest.mark.part("recipes")]

ALONE = "--cluster.listen-address="


@pytest.fixture
def reader(machine, amserver, amtool):
    return Reader(machine, amserver, amtool)


@pytest.fixture
def twilio(reader):
    """Also writes the secret files of the guide to on-call."""
    reader.machine.write("twilio-token", AUTH_TOKEN)
    reader.machine.write("slack-url", reader.webhooks.url + "/slack")
    with Twilio("completed") as mock:
        yield mock


def test_the_manual_shows_the_files_of_the_examples():
    subprocess.run([sys.executable, ROOT / "scripts/include_examples.py", "--check"], check=True)


def test_the_readme_leads_to_a_first_notification(reader):
    section = (ROOT / "README.md").read_text().split("\n## Run it\n")[1].split("\n## ")[0]
    webhook, post = re.findall(r"```sh\n(.*?)```", section, re.DOTALL)[1].split("\n", 1)
    port = free_port()
    reader.replacements |= {"http://127.0.0.1:5001": f"http://127.0.0.1:{port}", "localhost:9093": reader.url}
    reader.configure((ROOT / "examples/alertmanager.yml").read_text())
    reader.machine.write("examples/demo/receiver.py", (ROOT / "examples/demo/receiver.py").read_text())
    reader.start("amserver", ALONE)
    reader.machine.start("receiver", port, *webhook.split(" &")[0].replace("5001", str(port)).split())
    reader.type(post)
    (printed,) = re.findall(r"it prints `(.*?)`", section)
    eventually(printed, lambda: printed in reader.machine.log("receiver"))

def test_the_readme_validates_survives_a_kill_and_calls_the_api(reader):
    section = (ROOT / "README.md").read_text().split("\n## Use it\n")[1].split("\n## ")[0]
    validate, cluster, api = re.findall(r"```sh\n(.*?)```", section, re.DOTALL)
    for name in re.findall(r"examples/\S+", validate):
        reader.machine.write(name, (ROOT / name).read_text())
    reader.type(validate)
    reader.replacements |= {
        ":9093": f":{reader.port}",
        ":9094": f":{free_port()}",
        "examples/": "",
        # `wait` returns the status of a killed node.
        "; start": " || [ $? = 137 ]; start",
    }
    reader.machine.environment["USER"] = "engineer"
    printed = reader.type("""trap 'kill "${nodes[@]}"' ERR; set -E\n""" + cluster + api + "wait")
    assert re.search("DiskFull .* suppressed", printed) and '"comment":"cleanup"' in printed


def test_getting_started_leads_to_a_notification_and_an_acknowledged_page(reader):
    shown, machine, port = partial(block, "getting-started"), reader.machine, free_port()
    reader.replacements |= {
        "http://127.0.0.1:5001": f"http://127.0.0.1:{port}",
        "$(mktemp -d)": "empty",
        # The reader listens on a free port of loopback instead.
        "--web.listen-address=127.0.0.1:9093": "",
        "group_wait: 5s": "group_wait: 0s",
        "group_interval: 10s": "group_interval: 1s",
        "after: 20s": "after: 1s",
    }
    for name in ("examples/alertmanager.yml", "examples/first-rotation.yml", "examples/demo/receiver.py"):
        machine.write(name, localized((ROOT / name).read_text(), reader.replacements))

    def awaits_printed(text):
        for notification in re.split(r"\d\d:\d\d:\d\d", text):
            eventually(notification, lambda wanted=notification: wanted in machine.log("receiver"))

    reader.start(shown("Start the server"))
    machine.start("receiver", port, *shown("Get a notification").replace("5001", str(port)).split())
    reader.sends_an_alert()
    awaits_printed(shown("Get a notification", ""))
    reader.type(shown("Use amtool"))
    reader.awaits("amtool alert explain instance=db2", "silenced by", "cleaning up")
    reader.stop()

    reader.start(shown("Put two people on call"))
    shifts = reader.type(shown("Put two people on call", number=1))
    assert re.search("engineer-2 .* engineer-1", shifts), "the override changes no shift"
    reader.type(shown("Let a page escalate"))
    awaits_printed(shown("Let a page escalate", ""))
    assert "acknowledged by engineer-2" in reader.type(shown("Acknowledge it"))
    reader.type(shown("Acknowledge it", number=1))
    for person in ("engineer-2", "team-lead"):
        awaits_printed(f"resolved  CheckoutDown  to {person}")
    assert "engineer-1" not in machine.log("receiver") and "db2" not in machine.log("receiver")


# This fixture also puts prometheus-alertmanager on the PATH.
@pytest.mark.usefixtures("prometheus")
@pytest.mark.alertmanager
def test_migrating_keeps_a_silence_in_both_directions(reader):
    assert "webhook[0]: accepted" in reader.type(block("migrating", "Check before you switch"))
    assert reader.webhooks.paths_of("AMServerTest") == {"/team"}
    alertmanager = "prometheus-alertmanager --config.file=alertmanager.yml --storage.path=data"
    reader.start(alertmanager, ALONE)
    silence = reader.type("amtool silence add job=db --author=db --comment=upgrade")
    reader.stop()
    reader.start("amserver", ALONE)
    takeover = "Importing the state files of another Alertmanager"
    eventually("the takeover is logged", lambda: takeover in reader.machine.log("server"))
    going_back = block("migrating", "Back to Alertmanager")
    reader.type(going_back)  # Without any acknowledgement.
    reader.sends_an_alert()
    reader.type("amtool ack DiskFull --author=db\n" + going_back)
    reader.stop()
    reader.start(alertmanager, ALONE)
    assert reader.type("amtool silence query -q") == silence


def test_operations_reloads_tests_a_receiver_and_restores_a_backup(reader):
    reader.start(block("operations", "Start"), ALONE)
    reader.type(block("operations", "Reload the configuration"))
    assert "webhook[0]: accepted" in reader.type(block("operations", "Test a receiver"))
    assert [path for path, _ in reader.webhooks.received] == ["/team"]
    silence = reader.type("amtool silence add job=db --author=db --comment=upgrade")
    reader.type(block("operations", "Back up and restore"))
    reader.stop()
    reader.type("rm data/* && cp monday/* data")
    reader.start(block("operations", "Start"), ALONE)
    assert reader.type("amtool silence query -q") == silence


def test_clustering_starts_three_nodes_that_notify(reader):
    gossip = {f"am-{number}": f"127.0.0.1:{free_port()}" for number in (1, 2, 3)}
    reader.replacements |= {f"{name}.example.org:9094": address for name, address in gossip.items()}
    for name, address in gossip.items():
        reader.start(
            block("clustering", "Start a cluster").replace("name=am-1", f"name={name}"),
            *(f"--cluster.listen-address={address}", f"--storage.path={name}"),
            "--cluster.gossip-interval=20ms",
            name=name,
            port=reader.port if name == "am-3" else free_port(),
        )
    reader.awaits(block("clustering", "Start a cluster", number=1), "ready", *gossip)
    reader.sends_an_alert()
    eventually("the notification", lambda: reader.webhooks.paths_of("DiskFull") == {"/pager"})


def test_clustering_with_tls_admits_only_the_nodes_that_have_the_key(reader):
    machine, shown = reader.machine, partial(block, "clustering", "Protect the cluster port")
    for directory in ("ours", "theirs"):
        machine.write(f"{directory}/cluster-tls.yml", shown("yaml"))
        reader.type(f"umask 022; cd {directory}\n{shown()}")
    assert (machine.folder / "ours/cluster.key").stat().st_mode & 0o777 == 0o600
    # The stranger trusts the cluster's certificate, which is no secret.
    machine.write("theirs/cluster-tls.yml", shown("yaml").replace("ca_file: ", "ca_file: ../ours/"))
    gossip = {name: f"127.0.0.1:{free_port()}" for name in ("am-1", "stranger", "am-2")}
    for name, address in gossip.items():
        reader.start(
            f"amserver --cluster.tls-config={'theirs' if name == 'stranger' else 'ours'}/cluster-tls.yml",
            *(f"--cluster.listen-address={address}", f"--cluster.peer={gossip['am-1']}"),
            *(f"--cluster.peer-name={name}", f"--storage.path={name}", "--cluster.gossip-interval=20ms"),
            name=name,
            port=reader.port if name == "am-1" else free_port(),
        )
    eventually("the rejection", lambda: "rejected a gossip connection" in machine.log("am-1"))
    reader.awaits("amtool -o extended cluster show", "ready", "am-1", "am-2")
    assert "stranger" not in reader.type("amtool -o extended cluster show")


def test_on_call_sets_up_a_rotation_that_texts_and_calls(reader, twilio):
    reader.replacements |= {
        "on-call.yml": "alertmanager.yml",
        "https://status.example.org": reader.url,
        "https://ack.example.org": reader.url,
        "global:\n": f"global:\n  twilio_api_url: {twilio.url}\n",
    }
    configuration = block("on-call", "Set up a rotation", "yaml")
    reader.configure(configuration)
    reader.type("amserver check-config --strict --web.ack-url=https://ack.example alertmanager.yml")
    reader.replacements |= {"after: 5m": "after: 1s", "route:\n": "route:\n  group_wait: 0s\n"}
    reader.configure(configuration + block("on-call", "Notice a dead Prometheus", "yaml"))
    key, server = block("on-call", "Set up a rotation").splitlines()
    reader.type("umask 022\n" + key)
    assert (reader.machine.folder / "ack.key").stat().st_mode & 0o777 == 0o600
    reader.start(server, ALONE)
    assert "engineer-2" in reader.type(block("on-call", "Take over a shift"))
    assert "engineer-1" in reader.type(block("on-call", "Take over a shift", number=1))
    reader.sends_an_alert()
    message, call = twilio.awaited("POST", "Messages"), twilio.awaited("POST", "Calls")
    assert message.fields["To"] == call.fields["To"] == "+12125550102"
    assert f"{reader.url}/ack/" in message.fields["Body"]
    action = next(ElementTree.fromstring(call.fields["Twiml"]).iter("Gather")).attrib["action"]
    assert reader.machine.client().post(reader.url + urlsplit(action).path, data={"Digits": "1"}).ok
    reader.awaits("amtool alert explain DiskFull", "acknowledged by engineer-2@example.org")
    assert "replacing the disk" in reader.type(block("on-call", "Acknowledge"))
    reader.type("amtool heartbeat backup")
    for labels, receiver in {
        "alertname=Watchdog severity=none": "nobody",
        "alertname=InfoInhibitor severity=none": "nobody",
        "alertname=Slow severity=warning": "team",
        "alertname=Slow severity=info": "team",
    }.items():
        assert reader.type(f"amtool config routes test {labels}") == receiver + "\n"
    for heartbeat in yaml.safe_load(block("on-call", "Notice a dead Prometheus", "yaml"))["heartbeats"]:
        severity = heartbeat["labels"]["severity"]
        assert reader.type(f"amtool config routes test severity={severity}") == "on-call\n"
    assert "engineer-1" in reader.type(block("on-call", "See your shifts"))
    assert "Notifies engineer-2 (text message)" in reader.type(block("on-call", "Page a team"))


def test_the_drill_reaches_every_step(reader, twilio):
    # As with the real timers, an ordinary alert without an end would be over before the call is due.
    reader.replacements |= {
        "on-call.yml": "alertmanager.yml",
        "https://ack.example.org": reader.url,
        "global:\n": f"global:\n  twilio_api_url: {twilio.url}\n  resolve_timeout: 1s\n",
        "route:\n": "route:\n  group_wait: 0s\n",
        "after: 5m": "after: 2s",
        "after: 15m": "after: 3s",
    }
    reader.configure(block("on-call", "Set up a rotation", "yaml"))
    key, server = block("on-call", "Set up a rotation").splitlines()
    reader.type(key)
    reader.start(server, ALONE)
    printed = reader.type(block("on-call", "Run a drill"))
    assert "This is a drill" in twilio.awaited("POST", "Messages").fields["Body"]
    assert "This is a drill" in twilio.awaited("POST", "Calls").fields["Twiml"]
    eventually("the last step", lambda: "This is a drill" in str(reader.webhooks.received))
    end, history = block("on-call", "Run a drill", number=1).splitlines()
    reader.type(end.replace("ID", re.findall(r"[0-9a-f]{16}-[0-9a-f]{16}", printed)[0]))
    reader.awaits(history, "twilio[1]", "team/slack[0]")
    assert "ManualPage" not in reader.type("amtool alert query")


def test_a_team_file_routes_and_enforces_the_silence_policy(reader):
    team = block("teams", "Give each team its own file", "yaml")
    reader.machine.write("teams/db.yml", team + block("access", "Set rules for all silences", "yaml"))
    reader.machine.write("teams/db-pager.url", reader.webhooks.url + "/db")
    reader.type(block("teams", "Give each team its own file"))
    reader.start("amserver --config.dir=teams", ALONE)
    assert reader.type("amtool config routes test team=db severity=critical") == "db\n"
    rejected = reader.machine.attempt("amtool", "silence", "add", "team=db", "--author=db", "--comment=OPS-1")
    assert "require_one_of" in rejected.stderr


def test_troubleshooting_shows_the_real_output(reader):
    reader.start("amserver", ALONE)
    reader.sends_an_alert()
    reader.type("amtool alert add DiskFull instance=db1 severity=warning")
    shown = block("troubleshooting", "Why was I not paged?", "").splitlines()
    without_times = [line for line in shown if "UTC" not in line]
    reader.awaits(block("troubleshooting", "Why was I not paged?"), *without_times, "pager/webhook[0]")
