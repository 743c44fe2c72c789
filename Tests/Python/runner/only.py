"""Runs some tests of a test program.

  only.py CLASS[.TEST] PROGRAM ARGUMENT...      this class or test
  only.py --without=PART PROGRAM ARGUMENT...    all tests that do not have PART, a regular expression, in CLASS.TEST

The test programs read their arguments in different ways, so the tests are selected before they start.
"""
import re
import runpy
import sys
import unittest

choice, loader = sys.argv[1], unittest.defaultTestLoader
if choice.startswith("--without="):
    pattern, names = choice.removeprefix("--without="), loader.getTestCaseNames
    loader.getTestCaseNames = lambda case: [name for name in names(case) if not re.search(pattern, f"{case.__name__}.{name}")]
else:
    loader.testNamePatterns = [f"*.{choice}", f"*.{choice}.*"]
del sys.argv[:2]
runpy.run_path(sys.argv[0], run_name="__main__")
