"""Splits the linked program into one without symbols and a file of symbols. A build id pairs them."""

import re
from hashlib import sha1
from pathlib import Path
from subprocess import check_output
from tempfile import TemporaryDirectory

from files import File, output, read


def objcopy(*arguments: str | Path) -> None:
    # GNU's strip drops the segment that makes lld's relocations read-only.
    output(output("clang", "-print-prog-name=llvm-objcopy").strip(), *arguments)


def readable_names(program: Path) -> str:
    """A line for each symbol of Swift, with its name in the source. Whoever reads a crash has no Swift."""
    symbols = sorted(set(re.findall(r" [tTwW] (\$s\S+)$", output("nm", program), re.MULTILINE)))
    command = ["swift", "demangle", "--simplified", "--compact"]
    names = check_output(command, input="\n".join(symbols) + "\n", encoding="utf-8").splitlines()
    # In this list, # begins a comment.
    return "".join(f"{symbol} {name.replace('#', '')}\n" for symbol, name in zip(symbols, names, strict=True))


def split(linked: Path) -> tuple[File, File]:
    """Returns the program and its symbols."""
    with TemporaryDirectory() as folder:
        whole, program, symbols, names = (
            Path(folder, name) for name in ("whole", "program", "debug", "names")
        )
        # This section, and so the linker's build id, depend on the paths of the build.
        objcopy("--strip-debug", "--remove-section=.swift_modhash", linked, whole)
        objcopy("--strip-all", whole, program)
        names.write_text(readable_names(whole), encoding="utf-8")
        objcopy("--only-keep-debug", f"--redefine-syms={names}", whole, symbols)
        code, table = read(program).content, read(symbols).content
    linkers_id = bytes.fromhex(re.findall(r"Build ID: (\w{40})", output("readelf", "--notes", linked))[0])
    own_id = sha1(code.replace(linkers_id, b"")).digest()
    return File(code.replace(linkers_id, own_id), 0o755), File(table.replace(linkers_id, own_id))
