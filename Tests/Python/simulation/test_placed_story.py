"""Plays `muster dev` with automatic placement."""
import pytest
from fixtures.programs import succeed


@pytest.mark.step("placed-story", "program")
def test_the_story_tells_how_replicas_move(muster, tmp_path):
    told = succeed(muster, "dev", "--replicas", 3, "--folder", tmp_path / "placed")
    for text in ("gets a replica", "a replica moves from n2", "n2: is removed", "a replica moves from n1"):
        assert text in told
