"""Builds a copy of the package in which each mutant has a switch, and each test can be forked."""

import hashlib
import os
import re
import shutil
import subprocess
from pathlib import Path

from failure import Failure
from ledger import Ledger
from places import Mutant, with_switches
from selection import MODULES, git

TEST_MODULES = ("AMCoreTests", "SimulationTests", "AMStoreTests")
TEMPLATES = Path(__file__).parent / "swift"
COMPILER_ERROR = re.compile(r"(Sources/[^:\s]+):(\d+):\d+: error")


def forkable(source: str) -> str:
    """A file of tests with the traits of ForkTrait.swift.in. Each line keeps its number."""
    traits = ".exitsOnIssue, .forks"
    source = re.sub(
        r"^( *)@Test\b(?!\()",
        rf"\1@Test({traits})",
        source.replace("@Test(", f"@Test({traits}, "),
        flags=re.MULTILINE,
    )
    # These tests run one at a time anyway, and the trait's watchdog would end a test that has many mutants.
    return source.replace("@Suite(.exclusive)", "@Suite")


class Workspace:
    def __init__(self, root: Path, directory: Path, ledger: Ledger) -> None:
        self._root: Path = root
        self._ledger: Ledger = ledger
        self.package: Path = directory / "package"

    def build(self, mutants: dict[int, Mutant]) -> dict[int, Mutant]:
        """Returns the mutants that compile."""
        paths = {mutant.key.path for mutant in mutants.values()}
        digests = {path: hashlib.sha256((self._root / path).read_bytes()).hexdigest() for path in paths}
        while True:
            mutants = {n: m for n, m in mutants.items() if self._ledger.broken.get(n) != digests[m.key.path]}
            self._copy(mutants)
            errors = self._compile()
            if errors is None:
                return mutants
            broken = blamed(mutants, errors)
            if not broken:
                raise Failure(f"the package does not build:\n{summary(errors)}")
            print(f"Building again without {len(broken)} mutants that do not compile", flush=True)
            self._ledger.broken |= {number: digests[mutants[number].key.path] for number in broken}
            self._ledger.save()

    def _generated(self, names: list[str], mutants: dict[int, Mutant]) -> dict[str, str]:
        """The content of each file that differs from the checkout."""
        files = {
            f"{module}/Mutants.swift": (TEMPLATES / "Switches.swift.in").read_text() for module in MODULES
        }
        for module in TEST_MODULES:
            files[f"Tests/{module}/ForkTrait.swift"] = (TEMPLATES / "ForkTrait.swift.in").read_text()
        tests = tuple(f"Tests/{module}/" for module in TEST_MODULES)
        for name in names:
            if name.startswith(tests) and name.endswith(".swift") and not (self._root / name).is_symlink():
                files[name] = forkable((self._root / name).read_text())
        by_path: dict[str, dict[int, Mutant]] = {}
        for number, mutant in mutants.items():
            by_path.setdefault(mutant.key.path, {})[number] = mutant
        for path, numbered in by_path.items():
            files[path] = with_switches((self._root / path).read_text(), numbered)
        return files

    def _copy(self, mutants: dict[int, Mutant]) -> None:
        """Writes only the files that differ, so that the build is incremental."""
        listed = git(self._root, "ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")
        names = [name for name in [*listed, "Package.resolved"] if (self._root / name).is_file()]
        generated = self._generated(names, mutants)
        wanted = {*names, *generated}
        for file in [*self.package.glob("Sources/**/*"), *self.package.glob("Tests/**/*")]:
            if not file.is_dir() and str(file.relative_to(self.package)) not in wanted:
                file.unlink()
        for name in sorted(wanted):
            source, target = self._root / name, self.package / name
            target.parent.mkdir(parents=True, exist_ok=True)
            if source.is_symlink():
                if not target.is_symlink():
                    target.symlink_to(os.readlink(source))
                continue
            data = generated[name].encode() if name in generated else source.read_bytes()
            if not target.exists() or target.read_bytes() != data:
                target.write_bytes(data)
                if source.exists():
                    shutil.copymode(source, target)

    def _compile(self) -> str | None:
        """Returns the output if the build fails."""
        variables = {"AM_TESTS": ",".join([*TEST_MODULES, "amsim"]), "AM_WHOLE_MODULES": "0"}
        done = subprocess.run(
            ["scripts/swift.sh", "debug", "build", "--build-tests"],
            cwd=self.package,
            env=os.environ | variables | {"AM_MUTANTS": "1", "AM_WARNINGS_AS_ERRORS": "0"},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            errors="replace",
        )
        return done.stdout if done.returncode else None


def blamed(mutants: dict[int, Mutant], output: str) -> set[int]:
    """The mutants on the lines that the compiler rejects."""
    places = {(path, int(line)) for path, line in COMPILER_ERROR.findall(output)}
    return {
        number
        for number, mutant in mutants.items()
        if any((mutant.key.path, line) in places for line in mutant.lines)
    }


def summary(output: str) -> str:
    errors = dict.fromkeys(line for line in output.splitlines() if re.search(r"^(\S+ )?error: ", line))
    return "\n".join(errors) or output[-4000:]
