"""What generators of clients need to find in api/openapi.yaml."""

import pytest
import yaml

from scenarios.support import ROOT

pytestmark = [pytest.mark.ci, pytest.mark.part("openapi")]

COMBINATIONS = ("allOf", "anyOf", "oneOf")


def with_parts(path, schema):
    """A schema, and those of its members, items and alternatives. Conditions such as `if` are left out."""
    yield path, schema
    parts = schema.get("properties", {}) | {
        key: schema[key]
        for key in ("items", "additionalProperties", "propertyNames")
        if isinstance(schema.get(key), dict)
    }
    for key in COMBINATIONS:
        parts |= {f"{key}[{index}]": part for index, part in enumerate(schema.get(key, []))}
    for name, part in parts.items():
        yield from with_parts(f"{path}.{name}", part)


def schemas_below(path, node):
    members = node.items() if isinstance(node, dict) else enumerate(node) if isinstance(node, list) else ()
    for key, member in members:
        if key == "schema" or path.endswith("components.schemas"):
            yield from with_parts(f"{path}.{key}", member)
        else:
            yield from schemas_below(f"{path}.{key}", member)


@pytest.fixture(scope="module")
def schemas():
    text = (ROOT / "api/openapi.yaml").read_text()
    found = dict(schemas_below("", yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader))))
    assert ".components.responses.OK.content.text/plain.schema" in found
    assert ".components.schemas.ServerDetails.storage.sizeBytes" in found
    return found


def test_every_schema_has_a_type(schemas):
    """Without one, a Go client cannot decode a text. The empty schema is for bodies that may be any JSON."""
    sources = {"type", "$ref", *COMBINATIONS}
    untyped = [path for path, schema in schemas.items() if sources.isdisjoint(schema)]
    assert [path for path in untyped if schemas[path] or ".requestBody." not in path] == []


def test_every_integer_that_may_exceed_32_bits_is_int64(schemas):
    """Generators use 32 bits by default, and a counter or a size then stops the decoding of its response."""
    large = {
        path: schema
        for path, schema in schemas.items()
        if "integer" in schema.get("type", "") and schema.get("maximum", 2**31) >= 2**31
    }
    assert ".components.schemas.Count" in large
    assert [path for path, schema in large.items() if schema.get("format") != "int64"] == []


def test_no_all_of_has_one_element(schemas):
    """Generators take it for another name of that element, and drop the fields beside it."""
    assert [path for path, schema in schemas.items() if len(schema.get("allOf", ())) == 1] == []
