"""Trees of files in memory, written in the same way on each machine."""

import gzip
import io
import json
import os
import subprocess
import tarfile
from dataclasses import dataclass
from pathlib import Path, PurePosixPath

ROOT = Path(__file__).resolve().parents[2]


@dataclass(frozen=True)
class File:
    content: bytes
    mode: int = 0o644
    owner: int = 0


@dataclass(frozen=True)
class Link:
    """A hard link leads to a file of the same folder that sorts before it."""

    target: str
    is_hard: bool = False


@dataclass(frozen=True)
class Folder:
    mode: int = 0o755
    owner: int = 0


Entry = File | Link | Folder
# Entries by their relative paths. The folders above them need not be listed.
Tree = dict[str, Entry]


def output(*command: str | Path, **variables: str) -> str:
    """What a command prints, whatever the user's language and terminal."""
    environment = os.environ | {"LC_ALL": "C", "COLUMNS": "80"} | variables
    return subprocess.check_output(command, cwd=ROOT, env=environment, encoding="utf-8")


def read(path: str | Path, mode: int = 0o644) -> File:
    return File((ROOT / path).read_bytes(), mode)


def tracked(*paths: str) -> Tree:
    """The files of the checkout that git knows."""
    names = output("git", "ls-files", "-z", *paths).split("\0")[:-1]
    return {name: read(name, 0o755 if os.access(ROOT / name, os.X_OK) else 0o644) for name in names}


def template(path: str, **values: str) -> File:
    """A file with each @NAME@ replaced."""
    text = read(path).content.decode()
    for name, value in values.items():
        text = text.replace(f"@{name}@", value)
    return File(text.encode())


def as_json(value: object) -> File:
    return File(json.dumps(value, indent=2).encode() + b"\n")


def below(folder: str, tree: Tree) -> Tree:
    return {f"{folder}/{path}": entry for path, entry in tree.items()}


def compressed(content: bytes, level: int = 6) -> bytes:
    return gzip.compress(content, compresslevel=level, mtime=0)


def entries(tree: Tree) -> list[tuple[str, Entry]]:
    """All entries and the folders above them, sorted."""
    folders: Tree = {str(parent): Folder() for path in tree for parent in PurePosixPath(path).parents[:-1]}
    return sorted((folders | tree).items())


def as_tar(tree: Tree, time: int) -> bytes:
    result = io.BytesIO()
    with tarfile.open(fileobj=result, mode="w", format=tarfile.PAX_FORMAT) as archive:
        for path, entry in entries(tree):
            header = tarfile.TarInfo(path)
            header.mtime = time
            match entry:
                case File(content, mode, owner):
                    header.size, header.mode, header.uid, header.gid = len(content), mode, owner, owner
                case Link(target, is_hard=True):
                    sibling = str(PurePosixPath(path).with_name(target))
                    header.type, header.linkname, header.mode = tarfile.LNKTYPE, sibling, 0o755
                case Link(target):
                    header.type, header.linkname, header.mode = tarfile.SYMTYPE, target, 0o777
                case Folder(mode, owner):
                    header.type, header.mode, header.uid, header.gid = tarfile.DIRTYPE, mode, owner, owner
            archive.addfile(header, io.BytesIO(entry.content) if isinstance(entry, File) else None)
    return result.getvalue()


def write(tree: Tree, folder: Path, time: int) -> None:
    """Writes a tree into a folder, as files of the current user."""
    command = ["tar", "--extract", "--same-permissions", "--no-same-owner", "--warning=no-timestamp"]
    subprocess.run(command, cwd=folder, input=as_tar(tree, time), check=True)
