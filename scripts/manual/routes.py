"""The table of the HTTP routes, from api/openapi.yaml."""

import yaml  # type: ignore[import-untyped]

from declarations import ROOT
from markup import table


def routes() -> str:
    paths = yaml.safe_load((ROOT / "api/openapi.yaml").read_text())["paths"]
    rows = [
        [f"`{method.upper()} {path}`", operation.get("x-right", ""), operation["summary"] + "."]
        for path, operations in paths.items()
        for method, operation in operations.items()
        if method in ("get", "post", "put", "delete")
    ]
    return table(["request", "right", "purpose"], rows)
