"""A Swift service that only publishes and follows links neither Raft's code nor libyaml."""
import re
import subprocess

import pytest
from fixtures.built import BUILD, ROOT

pytestmark = pytest.mark.step("main-job", "quick")

SERVICE = BUILD / "FileService"
# The modules in all other folders know Raft, or serve the command line.
SHARED_FOLDERS = ("Core", "Logs", "Support")


def test_the_example_needs_no_libyaml():
    libraries = subprocess.check_output(["ldd", SERVICE], text=True)
    assert "libsqlite3" in libraries
    assert "yaml" not in libraries


def test_the_example_has_no_symbol_of_raft():
    symbols = subprocess.check_output(["nm", SERVICE], text=True)
    # A Swift symbol has the name of its module after the length of that name.
    linked = {name[:int(length)] for length, name in re.findall(r"\$s(\d+)(Muster\w+)", symbols)}
    allowed = {module.name for folder in SHARED_FOLDERS for module in (ROOT / "Sources" / folder).iterdir()}
    assert "MusterMember" in linked
    assert linked <= allowed
    assert " yaml_" not in symbols
