"""Runs the files and commands of the guides to routing and messages. Nothing is sent."""

import re

import pytest
import yaml

from scenarios.deployment.reader import Reader, block
from scenarios.support import ROOT, localized

pytestmark = [pytest.mark.ci, pytest.mark.part("recipes")]

HOSTS = {f"{name}.example.org": "127.0.0.1" for name in ("mail", "slack", "wiki", "alerts")}


@pytest.fixture
def reader_of(machine, amserver, amtool):
    def with_examples(guide):
        reader = Reader(machine, amserver, amtool)
        for file in (ROOT / "examples" / guide).iterdir():
            machine.write(file.name, localized(file.read_text(), HOSTS))
        return reader

    return with_examples


def test_the_steps_of_routing_add_up_to_its_example():
    guide = (ROOT / "docs/guides/routing.md").read_text()
    steps = re.findall(r"```yaml\n(.*?)```", guide, re.DOTALL)
    # The digest and the night are recipes of their own, which other tests run.
    for number in (2, 3):
        steps.remove(block("routing", "Keep quiet outside office hours", "yaml", number))

    def lines(name):
        return (ROOT / "examples/routing" / name).read_text().splitlines()[1:]

    def is_excerpt(text, name):
        remaining = iter(lines(name))
        return all(line in remaining for line in text.splitlines())

    assert [step for step in steps if not is_excerpt(step, "alertmanager.yml")] == []
    assert set("".join(steps).splitlines()) == set(lines("alertmanager.yml"))


def test_routing_passes_its_checks(reader_of):
    reader = reader_of("routing")
    assert "\nincidents-chat,db-pager\n" in reader.type(block("routing", "Test the result"))
    reader.type("amserver check-config --strict --compat alertmanager.yml")
    reader.configure(block("routing", "Send everything to one place", "yaml"))
    reader.type("amserver check-config --strict alertmanager.yml")


def test_slack_has_the_summary_only_with_a_text(reader_of):
    reader, heading = reader_of("messages"), "See the default messages"
    email, slack = reader.type(block("messages", heading)).split("slack[0]")
    title = block("messages", heading, "").strip()
    assert title in email and title in slack
    assert "97% full" in email and "97% full" not in slack
    default, text = (block("messages", heading, "yaml", number) for number in (0, 1))
    changed = default.replace("/webhook\n", "/webhook\n        " + text)
    reader.machine.write("default.yml", localized(changed, HOSTS))
    assert "97% full" in reader.type(block("messages", heading)).split("slack[0]")[1]


def test_messages_shows_the_real_preview_and_passes_its_checks(reader_of):
    reader = reader_of("messages")
    shown = localized(block("messages", "Preview it", ""), HOSTS)
    assert reader.type(block("messages", "Preview it")) == shown
    email = reader.type(block("messages", "Preview it", number=1) + "cat email.html")
    assert '(db1) <a href="https://127.0.0.1/disk">' in email
    assert 'href="https://127.0.0.1/#/silences/new' in email
    reader.type(block("messages", "Test it"))


def test_the_blocks_pass_their_checks(reader_of):
    reader = reader_of("messages")
    shown = reader.type(block("messages", "Use Slack's Block Kit"))
    assert "• The disk is 97% full" in shown and "instance=db1:9100" in shown
    reader.type("amserver check-config --strict blocks.yml")


def test_the_night_recipe_closes_its_incident_by_day(reader_of):
    reader = reader_of("routing")
    intervals, recipe = (block("routing", "Keep quiet outside office hours", "yaml", n) for n in (0, 3))
    reader.configure(f"""{intervals}
{recipe}
receivers: [{{name: day}}, {{name: night, pagerduty_configs: [{{routing_key: made-up}}]}}]
""")
    suite = """
        config: alertmanager.yml
        time_zone: Europe/Berlin
        start: 2026-03-03 08:00
        tests:
          - name: the alert ends in office hours
            alerts: [{labels: {alertname: ShopDown}, fires: 0s to 80m}]
            expect: [{at: 30s, receiver: night, firing: 1}, {at: 80m30s, receiver: night, resolved: 1}]
    """
    reader.type(f"amtool config test {reader.machine.write('night.yml', suite)}")


@pytest.fixture
def rota_reader(machine, amserver, amtool):
    reader = Reader(machine, amserver, amtool)
    rotation = block("on-call", "Set up a rotation", "yaml")
    recipe = block("on-call", "Move from a paging service", "yaml")
    reader.configure(re.sub(r"^route:\n(  .*\n)+", recipe, rotation, flags=re.MULTILINE))
    return reader


def test_the_recipes_for_working_hours_page_in_the_morning(rota_reader):
    rota_reader.type("amserver check-config --strict alertmanager.yml")
    suite = """
        config: alertmanager.yml
        time_zone: Europe/Berlin
        start: 2026-01-06 03:02
        tests:
          - name: working hours
            alerts: [{labels: {alertname: Late, service: reports, severity: critical}}]
            until: Tue 09:16
            expect:
              - {at: ['Tue 09:00', 'Tue 09:05'], receiver: engineer-1}
              - {at: 'Tue 09:15', receiver: team}
          - name: low urgency
            alerts: [{labels: {alertname: Slow, severity: warning}}]
            until: Tue 09:16
            expect:
              - {at: [30s, 4h5m30s, 'Tue 09:15'], receiver: team}
              - {at: ['Tue 09:00', 'Tue 09:05'], receiver: engineer-1}
    """
    rota_reader.type(f"amtool config test {rota_reader.machine.write('hours.yml', suite)}")


def test_the_shifts_of_a_file_warn_only_of_the_past(rota_reader):
    for flag, warns in (
        ("", False),
        ("--end=1w", False),
        ("--start=0s", False),
        ("--start=2026-01-05", True),
    ):
        printed = rota_reader.type(f"amtool oncall --config.file=alertmanager.yml {flag} 2>&1")
        assert ("past shifts" in printed) == warns, flag


def test_the_recipe_for_ci_finds_the_templates_of_the_server(reader_of):
    reader, heading = reader_of("messages"), "Check a configuration in CI"
    machine, template = reader.machine, (reader.machine.folder / "team.tmpl").read_text()
    text = (machine.folder / "alertmanager.yml").read_text().replace("'*.tmpl'", "/etc/alertmanager/*.tmpl")
    tls = "global:\n  http_config: {tls_config: {ca_file: /etc/alertmanager/ca.pem}}\n"
    machine.write("alertmanager.yml", text.replace("global:\n", tls))
    machine.environment["TMPDIR"] = str(machine.folder)
    # As in the shallow clone of a branch, `origin/main` does not exist until it is fetched.
    reader.type(
        "git init -q -b main && git add *.yml *.tmpl"
        " && git -c user.name=operator -c user.email=operator@example.org commit -q -m base"
        " && git clone -q --bare . origin.git && git remote add origin origin.git"
    )
    recipe = block("operations", heading)
    assert "team.tmpl" not in reader.type(recipe)
    machine.write("team.tmpl", template + '{{ define "new" }}{{ end }}\n')
    assert "team.tmpl" in reader.type(recipe)
    [hook] = yaml.safe_load(block("operations", heading, "yaml"))["repos"][0]["hooks"]
    reader.type(hook["entry"])
    machine.write("team.tmpl", "\n{{ nope }}")
    for commands in (recipe, hook["entry"]):
        result = machine.attempt("bash", "-e", "-c", commands)
        assert result.returncode == 1 and "\nteam.tmpl:2:1: error" in result.stdout


def test_the_first_example_has_no_finding(machine, amtool):
    assert "No findings." in machine.run(
        amtool, "check-config", "--strict", ROOT / "examples/alertmanager.yml"
    )
