"""Runs one test of a test program: only.py CLASS[.TEST] PROGRAM ARGUMENT...

The test programs read their arguments in different ways, so the test is selected before they start.
"""
import runpy
import sys
import unittest

unittest.defaultTestLoader.testNamePatterns = [f"*.{sys.argv[1]}", f"*.{sys.argv[1]}.*"]
del sys.argv[:2]
runpy.run_path(sys.argv[0], run_name="__main__")
