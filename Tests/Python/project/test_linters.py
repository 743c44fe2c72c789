"""Runs the linters and the type check.

The Python files in unchecked.txt are older than these checks, and are left out. No file is added to that list.
"""
import os
import re

import pytest
from fixtures.built import ROOT, TESTS
from fixtures.programs import succeed, succeed_in_python
from fixtures.sources import files

pytestmark = [pytest.mark.step("python-checks", "ci"), pytest.mark.unbuilt, pytest.mark.reads("*.py", "*.swift")]


def scripts(interpreter: bytes) -> list[str]:
    def first_line(name: str) -> bytes:
        with (ROOT / name).open("rb") as content:
            return content.readline()

    return [name for name in files() if re.match(rb"#!.*\b" + interpreter, first_line(name))]


def checked_python() -> list[str]:
    unchecked = set((TESTS / "unchecked.txt").read_text().split())
    found = {*files("*.py"), *scripts(b"python")}
    assert not unchecked - found, "unchecked.txt names files that do not exist"
    return sorted(found - unchecked)


def test_python_passes_ruff():
    succeed_in_python("ruff", "check", "--no-cache", *checked_python())


def test_python_outside_of_tests_passes_mypy():
    # One by one, because programs without a suffix all have the same module name. A program finds the modules beside it.
    for name in checked_python():
        if not name.startswith("Tests/"):
            succeed_in_python("mypy", "--strict", "--cache-dir", ".build/mypy", "--follow-imports", "silent", name,
                              MYPYPATH=os.path.dirname(name))


@pytest.mark.step("shell-scripts", "ci")
def test_shell_scripts_pass_shellcheck():
    succeed("shellcheck", *scripts(rb"(bash|sh)\n"))


@pytest.mark.step("swift-format", "ci")
def test_swift_is_formatted():
    succeed("swift", "format", "lint", "--strict", *files("*.swift"))
