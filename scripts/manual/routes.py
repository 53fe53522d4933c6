"""The table of the HTTP routes, from api/openapi.yaml."""

from typing import Any

import yaml  # type: ignore[import-untyped]

from declarations import ROOT
from markup import table

HEALTH_CHECKS = ("/-/healthy", "/-/ready")


def right(path: str, operation: dict[str, Any]) -> str:
    """What an access file must grant to the caller."""
    is_signed = operation.get("security") == []
    return "none" if is_signed or path in HEALTH_CHECKS else str(operation["x-right"])


def routes() -> str:
    paths = yaml.safe_load((ROOT / "api/openapi.yaml").read_text())["paths"]
    rows = [
        [f"`{method.upper()} {path}`", right(path, operation), operation["summary"] + "."]
        for path, operations in paths.items()
        for method, operation in operations.items()
        if method in ("get", "post", "put", "delete")
    ]
    return table(["request", "permission", "purpose"], rows)
