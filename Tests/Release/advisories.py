"""A database of invented advisories for Trivy, which has no command that builds one offline."""

import json
import struct
from pathlib import Path

# The database is a bbolt file: nested buckets of keys and values.
Bucket = dict[str, "Bucket | str"]

PAGE_SIZE = 4096
# The page's number, its kind, the number of its elements, and the number of further pages that it covers.
PAGE_HEADER = struct.Struct("<QHHI")
LEAF_PAGE, META_PAGE, FREE_LIST_PAGE = 0x02, 0x04, 0x10
# Whether the value is a bucket, the distance from the element to its key, and the sizes of key and value.
ELEMENT = struct.Struct("<IIII")
MAGIC, FORMAT_VERSION = 0xED0CDAED, 2
# Two meta pages come first.
FREE_LIST, ROOT_BUCKET = 2, 3


def elements(bucket: Bucket) -> bytes:
    """The body of a leaf page. Nested buckets are inline, so one page holds the whole tree."""
    table, contents = b"", b""
    for name in sorted(bucket):
        key, member = name.encode(), bucket[name]
        if isinstance(member, str):
            value = member.encode()
        else:
            # A root page and a sequence number of 0 mark an inline bucket.
            value = bytes(16) + PAGE_HEADER.pack(0, LEAF_PAGE, len(member), 0) + elements(member)
        distance = len(bucket) * ELEMENT.size - len(table) + len(contents)
        table += ELEMENT.pack(not isinstance(member, str), distance, len(key), len(value))
        contents += key + value
    return table + contents


def page(number: int, kind: int, count: int = 0, body: bytes = b"") -> bytes:
    further = (PAGE_HEADER.size + len(body) - 1) // PAGE_SIZE
    return (PAGE_HEADER.pack(number, kind, count, further) + body).ljust((further + 1) * PAGE_SIZE, b"\0")


def fnv1a(content: bytes) -> int:
    digest = 14695981039346656037
    for byte in content:
        digest = ((digest ^ byte) * 1099511628211) & (2**64 - 1)
    return digest


def bbolt_file(root: Bucket) -> bytes:
    tree = page(ROOT_BUCKET, LEAF_PAGE, len(root), elements(root))
    end = ROOT_BUCKET + len(tree) // PAGE_SIZE
    # The zeros are the flags, the root bucket's sequence number and the transaction.
    meta = struct.pack("<4I5Q", MAGIC, FORMAT_VERSION, PAGE_SIZE, 0, ROOT_BUCKET, 0, FREE_LIST, end, 0)
    meta += struct.pack("<Q", fnv1a(meta))
    metas = page(0, META_PAGE, body=meta) + page(1, META_PAGE, body=meta)
    return metas + page(FREE_LIST, FREE_LIST_PAGE) + tree


def write_database(cache: Path, release: str, debian: dict[str, str], swift: dict[str, str]) -> None:
    """Each package gets two advisories: `OPEN-name` affects its version, and `FIXED-name` only older ones.

    `debian` has the versions of source packages in the Debian `release`, and `swift` those of repositories.
    """
    debian_bucket: Bucket = {
        name: {
            f"OPEN-{name}": json.dumps({"FixedVersion": f"{version}+a1"}),
            f"FIXED-{name}": json.dumps({"FixedVersion": version}),
        }
        for name, version in debian.items()
    }
    swift_bucket: Bucket = {
        name: {
            f"OPEN-{name}": json.dumps({"VulnerableVersions": [f"<={version}"]}),
            f"FIXED-{name}": json.dumps({"VulnerableVersions": [f"<{version}"]}),
        }
        for name, version in swift.items()
    }
    sources: Bucket = {f"debian {release}": debian_bucket, "swift::Invented": swift_bucket}
    details: Bucket = {f"{state}-{name}": "{}" for name in debian | swift for state in ("OPEN", "FIXED")}
    root: Bucket = {**sources, "data-source": {name: "{}" for name in sources}, "vulnerability": details}
    (cache / "db").mkdir()
    (cache / "db/trivy.db").write_bytes(bbolt_file(root))
    (cache / "db/metadata.json").write_text(json.dumps({"Version": 2}))
