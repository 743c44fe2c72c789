"""Ends the story of `muster dev` in different ways. project/test_readme.py checks what it tells."""
import contextlib
import json
import os
import pathlib
import signal
import subprocess

import pytest
from fixtures.built import MUSTER
from fixtures.patience import PATIENCE, wait_for
from fixtures.programs import succeed
from runner import processes

pytestmark = pytest.mark.step("main-story", "program")


@contextlib.contextmanager
def story(folder, *words, until):
    """Plays the story up to a line, and yields its process and the file with its output."""
    output = folder / "told.txt"
    with output.open("w") as file:
        process = subprocess.Popen([MUSTER, "dev", "--folder", folder, "--listen", "127.0.0.1:0", *words], stdout=file, stderr=file)
    try:
        wait_for(until, lambda: until in output.read_text() or process.poll() is not None)
        assert until in output.read_text()
        yield process, output
    finally:
        process.kill()
        process.wait()


def process_with(word):
    (found,) = [each for each in processes.marked() if word.encode() in pathlib.Path(f"/proc/{each}/cmdline").read_bytes()]
    return found


def test_with_stay_the_servers_run_on_with_their_copies_until_ctrl_c(tmp_path):
    with story(tmp_path, "--stay", "--verbose", until="the nodes continue to run") as (process, output):
        assert "n1: founds the list" in output.read_text()
        ready = json.loads(succeed(MUSTER, "follow", "--once", "--cluster", "dev", "--format", "json", "--log", tmp_path / "muster.db"))
        assert [(each["node"], each["host"]) for each in ready["members"]] == [(node, "127.0.0.1") for node in ("n2", "n3", "n4")]
        first, copied = ((tmp_path / "servers" / node / "catalog").read_bytes() for node in ("n1", "n4"))
        assert first and first == copied
        process.send_signal(signal.SIGINT)
        assert process.wait(PATIENCE) == 0
        assert processes.marked() == {}


@pytest.mark.parametrize(("stop", "status"), [(signal.SIGINT, 130), (signal.SIGKILL, -9)])
def test_a_stop_in_the_middle_leaves_no_process(tmp_path, stop, status):
    with story(tmp_path, until="a fourth server starts") as (process, _):
        assert len(processes.marked()) >= 8
        process.send_signal(stop)
        assert process.wait(PATIENCE) == status
        wait_for("no process is left", lambda: not processes.marked())


def test_the_story_fails_if_a_step_cannot_happen(tmp_path):
    with story(tmp_path, until="a client sends") as (process, output):
        os.kill(process_with("follow\0--each"), signal.SIGKILL)
        assert process.wait(PATIENCE) == 1
        assert "the process follow has ended by signal 9" in output.read_text()
        assert processes.marked() == {}


def test_the_servers_of_an_earlier_story_are_not_used_again(tmp_path):
    (tmp_path / "servers").mkdir()
    done = subprocess.run([MUSTER, "dev", "--folder", tmp_path], capture_output=True, text=True, timeout=PATIENCE, check=False)
    assert (done.returncode, "earlier demonstration" in done.stderr) == (64, True)
