"""Prints the survivors that are not accepted, and the score of each directory."""

import collections
from collections.abc import Collection

from places import Key, Mutant
from selection import area

COLUMNS = ("mutants", "noticed", "accepted", "open")


def describe(number: int, mutant: Mutant) -> str:
    key = mutant.key
    return f"{number:5} {key.path}:{mutant.lines.start} {key.function} [{key.kind}] {key.text}"


def print_report(
    mutants: dict[int, Mutant],
    noticed: dict[int, str],
    differing: Collection[int],
    accepted: dict[Key, str],
    is_verbose: bool,
) -> int:
    """Returns the number of open survivors. `differing` are the mutants that changed a value in some test."""
    scores: dict[str, collections.Counter[str]] = collections.defaultdict(collections.Counter)
    for number, mutant in sorted(mutants.items(), key=lambda item: (item[1].key.path, item[1].edit)):
        column = "noticed" if number in noticed else "accepted" if mutant.key in accepted else "open"
        for row in area(mutant.key.path), "all":
            scores[row].update(["mutants", column])
        if column == "open":
            print(
                describe(number, mutant) + ("" if number in differing else "  (changes no value in any test)")
            )
        elif is_verbose:
            verdict = noticed.get(number) or f"accepted: {accepted[mutant.key]}"
            print(f"{describe(number, mutant)}\n      {verdict}")
    print(f"\n{'':24}" + "".join(f"{column:>10}" for column in COLUMNS))
    for row in sorted(scores):
        print(f"{row:24}" + "".join(f"{scores[row][column]:10}" for column in COLUMNS))
    return scores["all"]["open"]
