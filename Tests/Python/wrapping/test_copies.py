"""Copies that fail, and real servers with their data."""
import os
import pathlib
import re
import signal
import subprocess

import pytest
from fixtures.built import ROOT
from fixtures.patience import PATIENCE, free_ports, wait_for
from runner import apart

from wrapping.wrappers import COPY, Wrappers, data_in, state_of

pytestmark = pytest.mark.step("run-copies", "program")

FIRST = {"a": "first"}
HALF = 'echo half >"$MUSTER_COPY_TO/half"'
GUIDE = (ROOT / "docs/guides/data.md").read_text()


def until_mended(fault: str) -> str:
    return f"if test -e $ROOT/mended; then {COPY}; else {fault}; fi"


def running_copy(web) -> int:
    file = web.folder / "copy"
    return int(wait_for("the copy runs", lambda: file.exists() and file.read_text()))


@pytest.mark.parametrize(("fault", "reason"), [
    (f"{HALF}; exit 3", "exit code 3"),
    (f"{HALF}; kill -9 $$", "by signal 9"),
    (f"{HALF}; sleep 1000", "has written nothing for"),
    ("true", "has put nothing into"),
])
def test_a_failed_copy_admits_nobody_and_is_tried_again(web, fault, reason):
    web.found()
    node = web.keep("n2", "--copy-stall", "2s", copy=until_mended(fault))
    node.says(reason)
    assert not node.children()
    assert not data_in(web.folder / "n2")
    assert not any(record["synced"] for record in web.records("n2"))
    (web.folder / "mended").touch()
    web.shows("n2", ready=True)
    assert data_in(web.folder / "n2") == FIRST
    assert not list((web.folder / "n2").glob("muster-[ai]*"))


def test_a_slow_copy_that_keeps_writing_is_not_ended(web):
    web.found()
    node = web.keep("n2", "--copy-stall", "2s", copy=f'for n in $(seq 30); do echo >>"$MUSTER_COPY_TO/b"; sleep 0.1; done; {COPY}')
    web.shows("n2", ready=True)
    assert "has failed" not in node.said()


def test_a_wrapper_that_is_killed_in_its_copy_ends_that_and_copies_again(web):
    web.found()
    node = web.keep("n2", copy=f"{HALF}; echo $$ >$ROOT/copy; sleep 1000")
    copy = running_copy(web)
    node.process.kill()
    node.end()
    wait_for("the copy has ended", lambda: state_of(copy) == "Z")
    web.keep("n2")
    web.shows("n2", ready=True)
    assert data_in(web.folder / "n2") == FIRST


def test_a_copy_whose_source_dies_is_ended_and_taken_from_another(web):
    founder = web.found()
    web.keep("n2")
    web.shows("n2", ready=True)
    web.keep("n3", copy=until_mended(f"{HALF}; echo $$ >$ROOT/copy; sleep 1000"))
    copy = running_copy(web)
    (web.folder / "mended").touch()
    os.kill(founder.child(), signal.SIGKILL)
    web.shows("n3", ready=True)
    assert state_of(copy) == "Z"
    assert data_in(web.folder / "n3") == FIRST


def test_a_copy_ends_when_its_join_is_cancelled(web):
    web.found()
    node = web.keep("n2", copy=f"{HALF}; echo $$ >$ROOT/copy; sleep 1000")
    copy = running_copy(web)
    web.run("cancel", "n2")
    node.says("`muster add n2 --cluster web`")
    assert state_of(copy) == "Z"
    assert not (web.folder / "n2/muster-incoming").exists()


def test_files_that_appear_during_a_copy_stay(web):
    web.found()
    node = web.keep("n2", copy=f"printf own >$ROOT/n2/a; {COPY}")
    node.says("data of its own")
    assert data_in(web.folder / "n2") == {"a": "own"}


def test_a_folder_that_is_emptied_under_its_program_is_copied_again(web):
    web.found()
    node = web.keep("n2", copy=f"while test -e $ROOT/held; do sleep 0.1; done; {COPY}")
    web.shows("n2", ready=True)
    (web.folder / "held").touch()
    for path in sorted((web.folder / "n2").iterdir()):
        path.unlink()
    web.shows("n2", notReady="notSynced")
    (web.folder / "held").unlink()
    web.shows("n2", ready=True)
    assert data_in(web.folder / "n2") == FIRST
    assert len(node.children()) == 2


@pytest.mark.apart(namespaces=apart.MOUNTS)
def test_a_mount_point_gets_its_copy_when_it_has_room():
    apart.require(apart.MOUNTS)
    with Wrappers() as web:
        web.disk("n1", big="x" * 2_000_000)
        web.found()
        folder = web.disk("n2")
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", folder], check=True)
        (folder / "lost+found").mkdir()
        node = web.keep("n2")
        node.says("No space left")
        node.says("has failed")
        assert not node.children()
        assert not data_in(folder)

        subprocess.run(["mount", "-o", "remount,size=8m", folder], check=True)
        web.shows("n2", ready=True)
        web.run("replace", "n2", "--with", "n2")
        web.shows("n2", ready=True)
        (aside,) = (folder / "muster-aside").iterdir()
        assert data_in(folder) == data_in(aside) == data_in(web.folder / "n1")
        node.stop()
        subprocess.run(["umount", folder], check=True)


def redis(port: int, *words: str) -> str:
    return subprocess.check_output(["redis-cli", "-p", str(port), *words], text=True, timeout=PATIENCE).strip()


def test_redis_gets_its_data_from_a_member_and_keeps_it(web):
    copy = re.search(r"--copy '(redis-cli .*?)'", GUIDE)[1]

    def start(node: str, port: int):
        folder: pathlib.Path = web.disk(node)
        wrapped = web.wrap(node, "--data", folder, "--copy", copy, port=port, check=f"redis-cli -e -p {port} ping",
                           program=("redis-server", "--bind", "127.0.0.1", "--port", port, "--dir", folder,
                                    "--appendonly", "yes", "--repl-diskless-sync-delay", "0"))
        web.shows(node, ready=True, address=wrapped.address)
        return wrapped

    ports = free_ports(3)
    first = start("r1", ports[0])
    redis(ports[0], "set", "greeting", "hello")
    second = start("r2", ports[1])
    assert redis(ports[1], "get", "greeting") == "hello"
    redis(ports[1], "set", "later", "too")
    os.kill(second.child(), signal.SIGKILL)
    assert (first.stop(), second.end()) == (0, 137)
    start("r2", ports[2])
    assert redis(ports[2], "get", "later") == "too"
