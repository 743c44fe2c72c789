"""Two processes with one name, and programs or machines that stand still."""
import os
import shutil
import signal
import sys

import pytest
from fixtures.patience import free_ports, wait_for

from wrapping.wrappers import data_in, signal_all

pytestmark = pytest.mark.step("run-silence", "program")


def test_twins_are_refused_and_one_gets_the_name_when_the_holder_stops(web):
    holder = web.wrap("w1")
    web.shows("w1", ready=True)
    seen = len(web.records("w1"))
    twins = []
    for _ in range(2):
        twins.append(web.wrap("w1"))
        twins[-1].says(f"this process is refused: another process at {holder.address}")
    assert {(record["address"], record["ready"]) for record in web.records("w1")[seen:]} == {(holder.address, True)}
    assert len(web.facts("nodeUp", "w1")) == 3
    assert "w1" in web.run("status", check=False).stdout

    twins[1].stop()
    wait_for("the other twin asks again", lambda: len(web.facts("nodeUp", "w1")) == 4)
    holder.stop()
    web.shows("w1", ready=True, address=twins[0].address)


def test_a_clone_of_a_folder_does_not_take_the_name(web):
    holder = web.found()
    seen = len(web.records("n1"))
    shutil.copytree(web.folder / "n1", web.folder / "clone")
    web.keep("n1", disk="clone").says("this process is refused")
    assert {(record["address"], record["ready"]) for record in web.records("n1")[seen:]} == {(holder.address, True)}


def test_a_backup_of_a_folder_is_not_taken_for_the_data(web):
    web.found().stop()
    shutil.copytree(web.folder / "n1", web.folder / "backup")
    later = web.keep("n1")
    web.shows("n1", ready=True, address=later.address)
    later.stop()
    web.shows("n1", notReady="down")
    node = web.keep("n1", disk="backup")
    node.says("muster adopt --identity-of n1")
    assert not node.children()


@pytest.mark.parametrize("has_data", [False, True])
def test_after_a_crash_the_same_member_has_its_new_address_and_nothing_late_counts(web, has_data):
    old = web.found() if has_data else web.wrap("n1")
    before = web.shows("n1", ready=True)
    old.process.kill()
    old.end()
    new = web.keep("n1") if has_data else web.wrap("n1")
    assert web.shows("n1", ready=True, address=new.address)["memberSince"] == before["memberSince"]

    web.run("publish", "node-down", "--node", "n1", *(f"--{key}={before[key]}" for key in ("store", "start", "process")))
    web.run("publish", "node-up", "--node", "marker")
    web.shows("marker")
    assert web.records("n1")[-1]["ready"]


def test_a_process_that_has_lost_its_name_keeps_its_program_and_waits(web):
    old = web.wrap("w1", "--lease", "1s")
    web.shows("w1", ready=True)
    old.process.send_signal(signal.SIGSTOP)
    new = web.wrap("w1")
    web.shows("w1", ready=True, address=new.address)
    old.process.send_signal(signal.SIGCONT)
    old.says("this process is refused")
    assert web.shows("w1")["address"] == new.address
    new.stop()
    web.shows("w1", ready=True, address=old.address)
    assert len(old.children()) == 1


def test_a_program_that_hangs_is_not_ready_and_returns(web):
    node = web.serve("w1")
    web.shows("w1", ready=True)
    os.kill(node.child(), signal.SIGSTOP)
    web.shows("w1", notReady="unready")
    assert "does not answer in time" in node.said()
    os.kill(node.child(), signal.SIGCONT)
    web.shows("w1", ready=True)


def listening(web, manner: str):
    """A server under the default check, after ten checks. The kernel would take 4,096 connections in its place."""
    server = """
import socket, sys
listener, kept = socket.create_server(("127.0.0.1", int(sys.argv[1])), backlog=4096), []
while True:
    kept.append(listener.accept()[0])
    if sys.argv[2] == "closes":
        kept.pop().close()
    print("taken", flush=True)
"""
    port = free_ports(1)[0]
    node = web.wrap("w1", "--check-every", "50ms", program=(sys.executable, "-c", server, port, manner), port=port, check=None)
    wait_for("ten checks have passed", lambda: node.said().splitlines().count("taken") >= 10)
    web.shows("w1", ready=True)
    return node


def test_the_default_check_notices_a_program_that_hangs(web):
    node = listening(web, "closes")
    os.kill(node.child(), signal.SIGSTOP)
    web.shows("w1", notReady="unready")
    assert "does not answer in time" in node.said()
    os.kill(node.child(), signal.SIGCONT)
    web.shows("w1", ready=True)


def test_the_default_check_passes_for_a_program_that_keeps_its_connections(web):
    assert "is not ready" not in listening(web, "keeps").said()


def test_a_check_that_hangs_is_ended(web):
    node = web.wrap("w1", check="test ! -e $ROOT/hangs || sleep 1000")
    web.shows("w1", ready=True)
    (web.folder / "hangs").touch()
    node.says("its check does not end in time")
    (web.folder / "hangs").unlink()
    web.shows("w1", ready=True)


def sleep_until_removed(web, name: str, node) -> None:
    web.shows(name, ready=True)
    processes = (node.process.pid, node.child())
    signal_all(signal.SIGSTOP, *processes)
    web.shows(name, membership="removed")
    signal_all(signal.SIGCONT, *processes)


def test_a_machine_that_has_slept_beyond_its_removal_returns_by_itself(web):
    web.shorten_removal_delay()
    web.wrap("w1")
    sleep_until_removed(web, "w2", web.wrap("w2", "--lease", "1s"))
    web.shows("w2", ready=True)


def test_with_data_it_says_what_a_person_has_to_decide(web):
    web.shorten_removal_delay()
    web.found()
    node = web.keep("n2", "--lease", "1s")
    web.shows("n2", ready=True)
    web.disk("n2", b="later")
    sleep_until_removed(web, "n2", node)
    node.says("may be out of date")
    node.says("`muster add n2 --cluster web`")
    web.shows("n2", ready=False)
    assert data_in(web.folder / "n2") == {"a": "first", "b": "later"}
    assert len(node.children()) == 1


def test_only_a_member_with_its_complete_data_starts_during_an_outage(web):
    web.found()
    for name in ("n2", "n3"):
        node = web.keep(name)
        web.shows(name, ready=True)
        node.stop()
    (web.folder / "n3/a").unlink()
    web.disk("n4", a="own")
    log = ("--log", f"sqlite:{web.folder}/away.db")
    waiting = [web.keep(name, *log) for name in ("n3", "n4", "n5")]
    for node in waiting:
        node.says("keeps trying")
    web.keep("n2", *log).child()
    assert not any(node.children() for node in waiting)
