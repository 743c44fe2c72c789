"""The search `deliberate-bugs` takes long. This finds at once that a change has moved the place of a bug."""
import shutil

import pytest
from fixtures.built import ROOT
from searches.bug_table import BUGS
from searches.deliberate_bugs import plant

pytestmark = [pytest.mark.step("bug-places", "ci"), pytest.mark.unbuilt, pytest.mark.reads("Sources/*")]


def test_each_deliberate_bug_has_its_place(tmp_path):
    sources = shutil.copytree(ROOT / "Sources", tmp_path / "Sources")
    plant(sources)
    text = "".join(file.read_text() for file in sources.rglob("*.swift"))
    assert [name for name in BUGS if f'deliberateBug == "{name}"' not in text] == []
