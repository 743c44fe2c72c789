"""Tests that the program has the commands and options that the manual of 0.46.0 names.

Tests/Released/commands.txt has a line for each command. To remove an entry, put the step for users into the changelog.
"""
import re
import subprocess

import pytest
from fixtures.built import MUSTER, ROOT

pytestmark = [pytest.mark.step("released-files", "ci"), pytest.mark.reads("Tests/Released/commands.txt")]


def options_by_command(reference: str) -> dict[str, list[str]]:
    """Reads the output of `muster reference`. The options of all commands are those of `muster`."""
    found = {}
    for section in re.split(r"(?m)^##+ ", reference.replace("## Options of all commands", "## `muster`")):
        if command := re.match(r"`(muster.*)`\n", section):
            spellings = re.findall(r"(?m)^\| `-[^`]*`|^\[Shared options\].*", section)
            found[command[1]] = re.findall(r"(?<=[` ])--?[A-Za-z][\w-]*", " ".join(spellings))
    return found


def test_the_released_commands_and_options_exist():
    present = options_by_command(subprocess.check_output([MUSTER, "reference"], text=True))
    released = [line.split(":") for line in (ROOT / "Tests/Released/commands.txt").read_text().splitlines()]
    assert released
    assert [command for command, _ in released if command not in present] == []
    assert [f"{command} {option}" for command, options in released for option in options.split() if option not in present[command]] == []
