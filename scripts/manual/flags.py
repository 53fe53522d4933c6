"""The tables of the server's flags, from its help."""

import re
import subprocess
from pathlib import Path

from markup import codes, table

FLAG = re.compile(r"^  (?:-\w, |    )(--\S+(?: \.\.\.)?)\s+(.*(?:\n {8}.*)*)", re.MULTILINE)
# Every command has them.
OMITTED = ("--[no-]help", "--[no-]version")


def output(*command: str | Path) -> str:
    return subprocess.run(
        command,
        env={"COLUMNS": "80"},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=True,
    ).stdout


def quoted(text: str) -> str:
    """Marks flags, patterns and variables as code."""
    return re.sub(r"--[\w.-]*\w|\S*[*$]\S*[\w}]", r"`\g<0>`", text)


def flags(help_text: str) -> dict[str, str]:
    """The flags with their defaults, and their meanings."""
    found = {}
    for flag, meaning in FLAG.findall(help_text):
        # A flag without a default or a name for its value repeats its own name in capitals.
        flag = re.sub(r"^(--([\w.-]+))=(?i:\2|\"\")(?= |$)", r"\1", flag).removesuffix(" ...")
        if flag not in OMITTED:
            found[flag] = quoted(" ".join(meaning.split()))
    return found


def tables(server: Path) -> str:
    help_text = output(server, "--help")
    of_server = flags(help_text)
    parts = [table(["flag", "meaning"], ([f"`{flag}`", meaning] for flag, meaning in of_server.items()))]
    commands = re.findall(r"^  ([a-z-]+)  ", help_text.partition("\nFlags:")[0], re.MULTILINE)
    if not commands:
        raise SystemExit("the server's help lists no commands before its flags")
    for command in commands:
        text = output(server, command, "--help")
        usage, description = text.split("\n\n")[:2]
        listed = flags(text)
        shared = [flag for flag, meaning in listed.items() if of_server.get(flag) == meaning]
        rows = [[f"`{flag}`", meaning] for flag, meaning in listed.items() if flag not in shared]
        rows += [[codes(shared), "Same as for the server."]] if shared else []
        parts += [f"## amserver {command}", f"`{usage.removeprefix('usage: ')}`", quoted(description)]
        parts.append(table(["flag", "meaning"], rows))
    return "\n\n".join(parts)
