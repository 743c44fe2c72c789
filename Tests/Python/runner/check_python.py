#!/usr/bin/env python3
"""Runs ruff on all Python files, and mypy on those that are no tests.

  check_python.py

The files in unchecked.txt are older than these checks, and are left out. No file is added to that list.
"""
import os
import pathlib
import re
import subprocess
import sys

from run_steps import files
from step import ROOT


def is_python(path: pathlib.Path) -> bool:
    with path.open("rb") as content:
        return path.suffix == ".py" or bool(re.match(rb"#!.*\bpython", content.readline()))


def main() -> int:
    unchecked = set((ROOT / "Tests/Python/unchecked.txt").read_text().split())
    found = {name for name in files() if is_python(ROOT / name)}
    if gone := unchecked - found:
        sys.exit(f"unchecked.txt names files that do not exist: {', '.join(sorted(gone))}")
    checked = sorted(found - unchecked)
    commands = [["ruff", "check", "--no-cache", *checked]]
    # One by one, because programs without a suffix all have the same module name.
    commands += [["mypy", "--strict", "--cache-dir", ".build/mypy", "--follow-imports", "silent", name]
                 for name in checked if not name.startswith("Tests/")]
    # A program finds the modules beside it.
    return max(subprocess.run([sys.executable, "-m", *command], cwd=ROOT, check=False,
                              env=os.environ | {"MYPYPATH": os.path.dirname(command[-1])}).returncode for command in commands)


if __name__ == "__main__":
    sys.exit(main())
