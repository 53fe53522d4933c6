"""Checks api/alertmanager.schema.json with an independent validator."""

import json
import re
import unittest
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml
from jsonschema import Draft7Validator

ROOT = Path(__file__).resolve().parents[2]
SCHEMA = json.loads((ROOT / "api/alertmanager.schema.json").read_text())
VALIDATOR = Draft7Validator(SCHEMA)
CAPTURES = ROOT / "Tests/Vectors/config"
# It has a fraction for an integer.
UNUSUAL = {"yaml-octal-and-hex-ints.yml"}
# Their keys are the user's.
FREE = {
    "labels",
    "annotations",
    "details",
    "fields",
    "payload",
    "blocks",
    "headers",
    "form",
    "claims",
    "attributes",
    "http_headers",
}
# A setting, values that the server accepts, and values that it refuses.
DURATIONS = [
    ("route: {group_wait: VALUE}", "0 '0' 30s 1d12h 1m500ms null '${WAIT}'", "30 '30' 1.5h 30m1h -5m 5us ''"),
    ("global: {resolve_timeout: VALUE}", "5m 1w", "300 0.5m"),
    ("receivers: [{webhook_configs: [{timeout: VALUE}]}]", "0 30 1.5s 30s1m 5us", "'30' 1d 1.2.3s"),
    ("receivers: [{pushover_configs: [{retry: VALUE}]}]", "0 1.5h .5h", "30 1d"),
    ("receivers: [{email_configs: [{timeout: VALUE}]}]", "1.5s", "30 1d"),
]


class Loader(yaml.CSafeLoader):
    """Leaves times and the values `=` and `<<` as texts, as editors do."""


for tag in ("timestamp", "value", "merge"):
    Loader.add_constructor(f"tag:yaml.org,2002:{tag}", Loader.construct_yaml_str)


def read(text: str) -> Any:
    return next(yaml.load_all(text, Loader), None)


def examples() -> Iterator[tuple[str, Any]]:
    texts = [(path, path.read_text()) for path in sorted(ROOT.glob("examples/**/*.yml"))]
    for page in sorted(ROOT.glob("docs/**/*.md")):
        texts += [
            (page, block) for block in re.findall(r"^```yaml\n(.*?)^```", page.read_text(), re.M | re.S)
        ]
    # Prometheus has `global` too, and a test suite has `routes`.
    start = re.compile(f"^({'|'.join(SCHEMA['properties'].keys() - {'global'})}):", re.M)
    return ((path.name, read(text)) for path, text in texts if start.search(text) and "\ntests:" not in text)


def captures() -> Iterator[tuple[str, dict[str, Any]]]:
    for name, result in json.loads((CAPTURES / "expected.json").read_text()).items():
        yield name, result | result.get("v0_34_0", {}) | result.get("v0_35_0", {})


def sections(value: Any) -> Iterator[dict[str, Any]]:
    if isinstance(value, dict):
        yield value
        value = [member for key, member in value.items() if key not in FREE]
    for member in value if isinstance(value, list) else []:
        yield from sections(member)


class ConfigSchema(unittest.TestCase):
    maxDiff = None

    def assert_accepted(self, documents: list[tuple[str, Any]], least: int) -> None:
        faults = [
            f"{name}: {error.message}" for name, one in documents for error in VALIDATOR.iter_errors(one)
        ]
        self.assertEqual(faults, [])
        self.assertGreater(len(documents), least)

    def test_it_is_a_schema(self) -> None:
        Draft7Validator.check_schema(SCHEMA)

    def test_every_example_is_accepted(self) -> None:
        self.assert_accepted(list(examples()), 60)

    def test_every_valid_captured_file_is_accepted(self) -> None:
        valid = [name for name, result in captures() if result["ok"] and name not in UNUSUAL]
        self.assert_accepted([(name, read((CAPTURES / name).read_text())) for name in valid], 100)

    def test_what_alertmanager_prints_with_its_defaults_is_accepted(self) -> None:
        printed = [(name, result.get("status_original")) for name, result in captures()]
        self.assert_accepted([(name, read(text)) for name, text in printed if text], 100)

    def test_a_misspelt_key_is_refused_in_every_section(self) -> None:
        for name, document in examples():
            for section in list(sections(document)):
                section["reciever"] = None
                self.assertFalse(VALIDATOR.is_valid(document), f"{name}: {section}")
                del section["reciever"]

    def test_a_wrong_type_is_refused(self) -> None:
        for setting in ["group_wait: 5 minutes", "continue: maybe", "matchers: a=b", "receiver: [a]"]:
            self.assertFalse(VALIDATOR.is_valid(read(f"route: {{routes: [{{{setting}}}]}}")), setting)

    def test_each_kind_of_duration_is_read_as_the_server_reads_it(self) -> None:
        for place, valid, invalid in DURATIONS:
            for value in valid.split() + invalid.split():
                text = place.replace("VALUE", value)
                self.assertEqual(VALIDATOR.is_valid(read(text)), value in valid.split(), text)

    def test_a_boolean_of_yaml_1_1_is_accepted_from_an_editor_that_reads_it_as_text(self) -> None:
        for word in ["yes", "No", "ON", "off"]:
            self.assertTrue(VALIDATOR.is_valid({"route": {"continue": word}}), word)


if __name__ == "__main__":
    unittest.main()
