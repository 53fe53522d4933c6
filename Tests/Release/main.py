"""Runs the tests of a release, inside the namespaces that run.sh has made."""

import os
import sys
import tempfile
import unittest

from support import CACHE, ROOT, run

if os.getpid() != 1:
    sys.exit("These tests mount folders and use fixed ports. Start them with: make test-release")

tempfile.tempdir = str(CACHE / "tmp")
run("mount", "--mkdir", "--types=tmpfs", "tmpfs", tempfile.tempdir)
run("ip", "link", "set", "lo", "up")
# With its default flags, a server looks for a private address to advertise.
run("ip", "link", "add", "unplugged", "up", "type", "bridge")
run("ip", "address", "add", "10.0.0.7/24", "dev", "unplugged")

loader = unittest.TestLoader()
loader.testNamePatterns = [f"*{part}*" for part in sys.argv[1:]] or None
result = unittest.TextTestRunner(sys.stdout, verbosity=2).run(loader.discover(str(ROOT / "Tests/Release")))
failed = len(result.failures) + len(result.errors)
passed = max(0, result.testsRun - len(result.skipped) - failed)
print(f"\n{passed} passed, {failed} failed")
sys.exit(failed > 0 or passed == 0)
