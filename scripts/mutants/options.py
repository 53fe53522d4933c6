"""The command line."""

import argparse
import os
import re

from accepted import REASONS

DESCRIPTION = """Breaks single lines of the engine or the journal, and lists the faults that no test notices.

A mutant is one such fault. It has one of these kinds:

  true, false   a condition, or one operand of && or ||, always has this value
  boundary      < for <=, > for >= or the reverse, where one side looks like a count
  min-max       min for max, or the reverse
  skip          a statement that assigns or calls is left out

The exit status is 1 if a survivor is not accepted, and 2 after an error."""


def pattern(text: str) -> re.Pattern[str]:
    try:
        return re.compile(text)
    except re.error as error:
        raise argparse.ArgumentTypeError(f"not a regular expression: {error}") from error


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) == 0:
        raise argparse.ArgumentTypeError(f"not a positive number: {text}")
    return int(text)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="make mutants ARGS=",
        description=DESCRIPTION,
        epilog="reasons:\n" + "\n".join(f"  {word:12}{meaning}" for word, meaning in REASONS.items()),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    add = parser.add_argument
    add("paths", nargs="*", metavar="PATH[:FIRST[-LAST]]", help="of AMCore, AMModel or AMStore")
    add("--diff", metavar="REVISION", help="the lines that differ from a revision, such as HEAD or main")
    add("--sample", type=positive, metavar="COUNT", help="a random sample of the selected mutants")
    add("--seed", type=int, default=1, help="of the sample")
    add("--only", choices=["open", "accepted"], help="the survivors of earlier runs, or those of the list")
    add(
        "--tests",
        type=pattern,
        default="",
        metavar="REGEX",
        help='the cases whose "MODULE/FILE NAME" matches',
    )
    add("--long", action="store_true", help="also run the long tests of the engine and the journal")
    add("--jobs", type=positive, default=os.cpu_count() or 1)
    add("--verbose", action="store_true", help="also print the test that noticed each mutant")
    add("--list", action="store_true", help="only print the selected mutants")
    add("--build-only", action="store_true", help="run no test")
    add(
        "--accept",
        nargs="+",
        metavar=("REASON", "NUMBER"),
        help="add survivors to the list, by their numbers",
    )
    options = parser.parse_args()
    if options.paths and options.diff:
        parser.error("give either paths or --diff")
    if options.accept:
        reason, *numbers = options.accept
        if reason not in REASONS or not numbers or not all(number.isdecimal() for number in numbers):
            parser.error(f"--accept takes one of {', '.join(REASONS)}, and then numbers")
    return options
