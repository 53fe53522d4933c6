"""Compares requests and responses with an OpenAPI file, and remembers which of its parts they have shown."""

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

import yaml
from jsonschema.exceptions import ValidationError, best_match
from jsonschema.validators import extend
from openapi_schema_validator import OAS31Validator, oas31_format_checker
from openapi_spec_validator import OpenAPIV31SpecValidator

Node = dict[str, Any]

# What the response `default` stands for.
NOT_SERVED = {401, 403, 413, 429, 500, 503}


@dataclass
class Exchange:
    method: str
    target: str
    sent: Any
    """The JSON body of the request; None: it has none."""
    status: int
    headers: dict[str, str]
    text: str

    @property
    def media_type(self) -> str:
        return self.headers.get("content-type", "").split(";")[0]

    def values(self) -> list[Any]:
        """The parts of the response's body that its schema describes."""
        if self.media_type == "application/json":
            return [json.loads(self.text)]
        if self.media_type == "application/x-ndjson":
            return [json.loads(line) for line in self.text.splitlines()]
        if self.media_type == "text/event-stream":
            blocks = self.text.strip().split("\n\n")
            events = [dict(line.split(": ", 1) for line in block.splitlines()) for block in blocks]
            return [{**event, "data": json.loads(event["data"])} for event in events]
        return [self.text]


class Contract:
    def __init__(self, path: Path) -> None:
        self.document: Node = yaml.load(path.read_text(), getattr(yaml, "CSafeLoader", yaml.SafeLoader))
        OpenAPIV31SpecValidator(self.document).validate()
        self.faults: list[str] = []
        self.count = 0
        self.seen_responses: set[str] = set()
        self.seen_members: set[tuple[int, str]] = set()
        checker = extend(OAS31Validator, {"properties": self._properties})
        self.validator = checker(self.document, format_checker=oas31_format_checker)

    def check(self, exchange: Exchange) -> None:
        self.count += 1
        label = f"{exchange.method} {exchange.target[:100]} -> {exchange.status}"
        self.faults += [f"{label}: {fault}" for fault in self._faults(exchange)]

    def unseen(self) -> set[str]:
        """The responses and the members of schemas that the file has, and no exchange had."""
        responses = {
            f"{operation['operationId']} {status}"
            for item in self.document["paths"].values()
            for method, operation in item.items()
            if method != "parameters"
            for status in operation["responses"]
            if status != "default"
        }
        schemas = self.document["components"]["schemas"]
        members = {name for title, schema in schemas.items() for name in self._unseen_members(title, schema)}
        return responses - self.seen_responses | members

    def _unseen_members(self, title: str, schema: Node) -> Iterator[str]:
        properties = schema.get("properties", {})
        for name, member in properties.items():
            if (id(properties), name) in self.seen_members:
                yield from self._unseen_members(f"{title}.{name}", member)
            else:
                yield f"{title}.{name}"
        if "items" in schema:
            yield from self._unseen_members(title, schema["items"])

    def _properties(self, validator: Any, names: Node, value: Any, schema: Node) -> Iterator[ValidationError]:
        if isinstance(value, dict):
            self.seen_members |= {(id(names), name) for name in value}
        yield from OAS31Validator.VALIDATORS["properties"](validator, names, value, schema)

    def _faults(self, exchange: Exchange) -> Iterator[str]:
        url = urlsplit(exchange.target)
        paths = self.document["paths"]
        item = next((paths[p] for p in paths if re.fullmatch(re.sub(r"{\w+}", "[^/]+", p), url.path)), {})
        operation = item.get(exchange.method.lower())
        if operation is None:
            yield "the operation is not described"
            return
        status = str(exchange.status)
        self.seen_responses.add(f"{operation['operationId']} {status}")
        responses = operation["responses"]
        response = responses.get(status, responses["default"] if exchange.status in NOT_SERVED else None)
        if response is None:
            yield "the status is not described"
            return
        yield from self._response_faults(self._resolve(response), exchange)
        known = {self._resolve(parameter)["name"] for parameter in operation.get("parameters", [])}
        for name in sorted(parse_qs(url.query).keys() - known):
            yield f"the parameter {name} is not described"
        if exchange.sent is not None and exchange.status == 200:
            schema = operation["requestBody"]["content"]["application/json"]["schema"]
            yield from self._value_faults("request", schema, exchange.sent)

    def _response_faults(self, response: Node, exchange: Exchange) -> Iterator[str]:
        described = {name.lower(): self._resolve(node) for name, node in response.get("headers", {}).items()}
        for name in ("etag", "location", "warning"):
            if name not in exchange.headers:
                if described.get(name, {}).get("required"):
                    yield f"the header {name} is missing"
            elif name in described:
                yield from self._value_faults(name, described[name]["schema"], exchange.headers[name])
            elif exchange.media_type != "text/html":
                yield f"the header {name} is not described"
        content = response.get("content", {})
        if not content and not exchange.text:
            return
        if exchange.media_type not in content:
            yield f"the media type {exchange.media_type!r} is not described"
        elif exchange.method != "HEAD":
            for value in exchange.values():
                yield from self._value_faults("body", content[exchange.media_type].get("schema", {}), value)

    def _value_faults(self, part: str, schema: Node, value: Any) -> Iterator[str]:
        errors = list(self.validator.evolve(schema=schema).iter_errors(value))
        # If one part of a schema fails, all members of that part count as unevaluated too.
        causes = [error for error in errors if error.validator != "unevaluatedProperties"]
        if error := best_match(causes or errors):
            yield f"{part}{error.json_path[1:]}: {error.message[-300:]}"

    def _resolve(self, node: Node) -> Node:
        if "$ref" not in node:
            return node
        _, components, kind, name = node["$ref"].split("/")
        return self.document[components][kind][name]
