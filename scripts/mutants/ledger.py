"""What earlier runs in this checkout have found. It is kept beside the build."""

import json
from pathlib import Path

from places import Key


class Ledger:
    def __init__(self, file: Path) -> None:
        self._file: Path = file
        saved = json.loads(file.read_text()) if file.exists() else {"keys": [], "broken": {}, "survivors": []}
        # A mutant keeps its number, so that an edit recompiles only its own file.
        self.keys: list[Key] = [Key(*fields) for fields in saved["keys"]]
        self._numbers: dict[Key, int] = {key: number for number, key in enumerate(self.keys)}
        # The mutants that do not compile, each with a digest of its file at that time.
        self.broken: dict[int, str] = {int(number): digest for number, digest in saved["broken"].items()}
        # The mutants that no test noticed in their latest run.
        self.survivors: set[int] = set(saved["survivors"])

    def number(self, key: Key) -> int:
        if key not in self._numbers:
            self._numbers[key] = len(self.keys)
            self.keys.append(key)
        return self._numbers[key]

    def save(self) -> None:
        draft = self._file.with_suffix(".new")
        draft.write_text(
            json.dumps({"keys": self.keys, "broken": self.broken, "survivors": sorted(self.survivors)})
        )
        draft.replace(self._file)
