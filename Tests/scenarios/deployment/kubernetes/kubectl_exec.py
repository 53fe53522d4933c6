"""Stands in for `kubectl exec`. It runs as a script, so it imports only the standard library."""

import argparse
import json
import os
import re
import sys
from pathlib import Path


def with_local_paths(argument: str, paths: dict[str, str]) -> str:
    pattern = "|".join(map(re.escape, sorted(paths, key=len, reverse=True)))
    return re.sub(rf"(?<![\w.-])({pattern})(?![\w.-])", lambda found: paths[found[0]], argument)


def execute() -> None:
    separator = sys.argv.index("--")
    parser = argparse.ArgumentParser()
    parser.add_argument("pod")
    parser.add_argument("--namespace", required=True)
    parser.add_argument("--container", choices=["alertmanager"])
    parser.add_argument("--stdin", action="store_true")
    options = parser.parse_args(sys.argv[2:separator])
    pod = json.loads((Path.home() / f"pods/{options.pod}.{options.namespace}.json").read_text())
    if not options.stdin:
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    command = [with_local_paths(word, pod["paths"]) for word in sys.argv[separator + 1 :]]
    os.execvpe(command[0], command, {"PATH": pod["programs"]})


if __name__ == "__main__":
    execute()
