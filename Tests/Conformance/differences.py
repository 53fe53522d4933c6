"""Reports the differences of a comparison, and checks the intended ones against docs/reference/compatibility.md."""

import fnmatch
import os
import re

HERE = os.path.dirname(os.path.abspath(__file__))
TABLE = os.path.join(HERE, "differences.tsv")
PAGE = os.path.join(HERE, "..", "..", "docs", "reference", "compatibility.md")


class IntendedDifferences:
    """The intended differences of a suite: case, location in the case, and the reason in docs/reference/compatibility.md."""

    def __init__(self, suite, path=TABLE):
        self.lines = []
        self.used = set()
        with open(path, encoding="utf-8") as table:
            for number, line in enumerate(table, 1):
                if line.startswith("#") or not line.strip():
                    continue
                fields = line.rstrip("\n").split("\t")
                if len(fields) != 4:
                    raise SystemExit("%s:%d has %d columns instead of 4" % (path, number, len(fields)))
                if fields[0] == suite:
                    self.lines.append(fields[1:])

    def reason(self, case, where):
        """The reason of a difference, or None if it is not an intended one."""
        for cases, places, reason in self.lines:
            if fnmatch.fnmatchcase(case, cases) and re.search(places, where):
                self.used.add((cases, places, reason))
                return reason
        return None

    def unused(self):
        return [line for line in self.lines if tuple(line) not in self.used]


def undocumented(path=TABLE, page=PAGE):
    """Reasons of the table that are missing in docs/reference/compatibility.md."""
    try:
        with open(page, encoding="utf-8") as text:
            known = " ".join(text.read().split())
    except FileNotFoundError:
        known = ""
    reasons = set()
    with open(path, encoding="utf-8") as table:
        for line in table:
            if not line.startswith("#") and line.strip():
                reasons.add(line.rstrip("\n").split("\t")[3])
    return sorted(reason for reason in reasons if " ".join(reason.split()) not in known)


class Results:
    """Collects and prints the differences in all cases of a suite for one server."""

    def __init__(self, suite, server, is_alertmanager, verbose=False):
        self.name = "%s, %s" % (suite, server)
        self.table = IntendedDifferences(suite)
        self.is_alertmanager = is_alertmanager
        self.verbose = verbose
        self.same, self.explained, self.different = 0, {}, []

    def add(self, case, differences):
        """Adds a case. `differences` is a list of (location, text)."""
        unexplained = []
        reasons = set()
        for where, text in differences:
            # Alertmanager itself must match its captures. Only AMServer has intended differences.
            reason = None if self.is_alertmanager else self.table.reason(case, where)
            if reason is None:
                unexplained.append((where, text))
            else:
                reasons.add(reason)
        if unexplained:
            self.different.append(case)
            print("DIFFERENT  %s" % case)
            for where, text in unexplained[:12]:
                print("    %s: %s" % (where, text))
            if len(unexplained) > 12:
                print("    and %d more" % (len(unexplained) - 12))
        elif reasons:
            for reason in reasons:
                self.explained.setdefault(reason, []).append(case)
        else:
            self.same += 1
            if self.verbose:
                print("same       %s" % case)

    def close(self):
        """Prints the result. Returns the exit code."""
        for reason in sorted(self.explained):
            cases = self.explained[reason]
            print("explained  %s  (%s)" % (reason, ", ".join(sorted(cases))))
        explained = len({case for cases in self.explained.values() for case in cases})
        print("%s: %d same, %d explained, %d different" % (
            self.name, self.same, explained, len(self.different)))
        return 1 if self.different else 0


def main():
    """Lists the reasons that are missing in docs/reference/compatibility.md."""
    missing = undocumented()
    for reason in missing:
        print("docs/reference/compatibility.md lacks: " + reason)
    return 1 if missing else 0


if __name__ == "__main__":
    raise SystemExit(main())
