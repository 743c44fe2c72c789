"""A wrapped program with a folder: nothing is overwritten, and nothing incomplete or empty counts as the data."""
import shutil

import pytest
from fixtures.patience import wait_for

from wrapping.wrappers import COPY, data_in

pytestmark = pytest.mark.step("run", "quick")

FIRST = {"a": "first"}


def test_a_newcomer_copies_first_and_gets_an_identity_of_its_own(web):
    founder = web.found()
    (web.disk("n2") / "lost+found").mkdir()
    copy = f'test -z "$(ls -A "$MUSTER_COPY_TO")" && echo "from $MUSTER_SOURCE_HOST:$MUSTER_SOURCE_PORT" && {COPY}'
    second = web.keep("n2", copy=copy, program=("sh", "-c", "echo found $(cat $ROOT/n2/a); exec sleep 1000"))
    before = web.shows("n2", ready=True)
    second.says("found first")
    assert f"from {founder.address}\n" in second.said()
    assert [web.facts("nodeUp", node)[0]["blank"] for node in ("n1", "n2")] == [False, True]
    assert before["store"] != web.shows("n1")["store"]

    second.stop()
    again = web.keep("n2", copy="false")
    after = web.shows("n2", ready=True, address=again.address)
    assert [after[key] for key in ("store", "memberSince", "start")] == [before["store"], before["memberSince"], "2"]


def test_files_of_its_own_wait_and_are_moved_aside_by_an_ordered_copy(web):
    web.found()
    folder = web.disk("n2", a="own", b="own too")
    node = web.keep("n2")
    node.says("`muster adopt --identity-of n2 --cluster web`")
    assert not node.children()
    assert data_in(folder) == {"a": "own", "b": "own too"}

    web.run("add", "n2")
    web.shows("n2", ready=True)
    (aside,) = (folder / "muster-aside").iterdir()
    assert (data_in(folder), data_in(aside)) == (FIRST, {"a": "own", "b": "own too"})
    assert f"are now in {aside}" in node.said()


def test_a_copy_over_a_running_member_stops_its_program_first(web):
    web.found()
    node = web.keep("n2", program=("sh", "-c", "trap 'echo last >$ROOT/n2/b; exit' TERM; echo set; sleep 1000 & wait"))
    web.shows("n2", ready=True)
    node.says("set\n")
    web.run("replace", "n2", "--with", "n2")
    web.shows("n2", ready=True)
    (aside,) = (web.folder / "n2/muster-aside").iterdir()
    assert (data_in(web.folder / "n2"), data_in(aside)) == (FIRST, FIRST | {"b": "last\n"})
    assert len(node.children()) == 2


def test_a_copy_that_was_half_in_place_is_no_data(web):
    web.found()
    folder = web.disk("n2", half="x", **{"muster-copy": "incomplete\n"})
    web.keep("n2", program=("sh", "-c", "echo has $(ls $ROOT/n2 | grep -v muster-).; exec sleep 1000")).says("has a.")
    assert data_in(folder) == FIRST


def test_an_unfinished_copy_that_a_person_adopts_stays_the_data(web):
    web.found().stop()
    web.disk("n2", half="x", **{"muster-copy": "incomplete\n"})
    node = web.keep("n2")
    node.says("no member with the data")
    web.run("adopt", "--identity-of", "n2", "--risk-protected", "--reason", "nothing else is left")
    web.shows("n2", ready=True)
    node.stop()
    web.shows("n2", ready=True, address=web.keep("n2").address)


def test_a_second_wrapper_on_one_folder_is_refused(web):
    web.found()
    second = web.keep("n2", disk="n1")
    assert second.end() == 6
    assert "in use by another process" in second.said()
    assert not second.children()


@pytest.mark.parametrize("pattern", ["*", "a"])
def test_an_emptied_folder_never_stands_in_for_the_last_copy(web, pattern):
    web.found().stop()
    shutil.copytree(web.folder / "n1", web.folder / "old")
    for path in (web.folder / "n1").glob(pattern):
        path.unlink()
    emptied, newcomer = web.keep("n1"), web.keep("n2")
    for node in (emptied, newcomer):
        node.says("no member with the data")
        assert not node.children()
    web.shows("n1", notReady="notSynced")

    emptied.stop()
    returned = web.keep("n1", disk="old")
    returned.says("`muster adopt --identity-of n1 --cluster web`")
    assert not returned.children()
    web.run("adopt", "--identity-of", "n1")
    web.shows("n2", ready=True)
    assert data_in(web.folder / "n2") == FIRST


def test_data_that_a_program_writes_only_at_its_end_is_missed_when_it_is_gone(web):
    node = web.keep("n1", program=("sh", "-c", "trap 'echo saved >$ROOT/n1/dump; exit' TERM; echo set; sleep 1000 & wait"))
    node.says("set\n")
    node.stop()
    (web.folder / "n1/dump").unlink()
    web.keep("n1").says("no member with the data")


def test_a_founder_without_files_is_complete_only_until_another_member_has_some(web):
    web.shows("n1", ready=True, address=(alone := web.keep("n1")).address)
    alone.stop()
    web.shows("n1", ready=True, address=(founder := web.keep("n1")).address)
    second = web.keep("n2", copy='printf first >"$MUSTER_COPY_TO/a"')
    web.shows("n2", ready=True)
    wait_for("the founder knows", lambda: (web.folder / "n1/muster-copy").read_text() == "settled\n")
    second.stop()
    founder.stop()
    assert len(founder.children()) == 1
    assert all(record["synced"] for record in web.records("n1"))

    returned = web.keep("n1")
    returned.says("no member with the data")
    assert not returned.children()
    web.keep("n2")
    web.shows("n1", ready=True, address=returned.address)
    assert data_in(web.folder / "n1") == FIRST


def test_files_that_are_put_into_a_waiting_member_are_its_own(web):
    founder = web.found()
    second = web.keep("n2")
    web.shows("n2", ready=True)
    for node in (second, founder):
        node.stop()
    (web.folder / "n2/a").unlink()
    waiting = web.keep("n2")
    waiting.says("no member with the data")
    waiting.stop()
    web.disk("n2", a="by hand")
    web.keep("n1")
    web.shows("n1", ready=True)
    web.keep("n2").says("`muster add n2 --cluster web`")
    assert data_in(web.folder / "n2") == {"a": "by hand"}


def test_a_folder_of_another_cluster_waits_and_keeps_its_identity(web):
    web.found().stop()
    mistaken = web.keep("n1", "--cluster", "wep")
    mistaken.says("belongs to the node n1 of the cluster web. `muster adopt --identity-of n1 --cluster wep`")
    assert not mistaken.children()
    mistaken.stop()
    right = web.keep("n1")
    web.shows("n1", ready=True, address=right.address)
    right.stop()

    web.keep("n1", "--cluster", "wep").says("muster adopt")
    web.run("adopt", "--identity-of", "n1", "--cluster", "wep")
    web.shows("n1", cluster="wep", ready=True)


def test_a_disk_under_another_name_is_data(web):
    web.found().stop()
    web.keep("n9", disk="n1").says("`muster adopt --identity-of n9 --cluster web`")
    web.run("adopt", "--identity-of", "n9")
    web.shows("n9", ready=True)
    assert data_in(web.folder / "n1") == FIRST


@pytest.mark.parametrize("has_empty_founder", [False, True])
def test_after_the_loss_of_the_log_a_node_waits_for_its_adoption(web, has_empty_founder):
    web.found().stop()
    web.begin_log("new.db")
    if has_empty_founder:
        web.keep("n2")
        web.shows("n2", ready=True)
    node = web.keep("n1")
    node.says("from an earlier list")
    assert not node.children()
    web.run("adopt", "--identity-of", "n1", "--risk-protected", "--reason", "it is the newest")
    web.shows("n1", ready=True)
    assert data_in(web.folder / "n1") == FIRST


def test_a_restored_log_is_the_same_list(web):
    founder = web.found()
    web.run("backup", web.folder / "backup")
    founder.stop()
    web.run("restore", web.folder / "backup", "--log", f"sqlite:{web.folder}/restored.db")
    web.begin_log("restored.db")
    web.keep("n1", port=founder.port)
    web.shows("n1", ready=True, start="2")


@pytest.mark.parametrize("host", ["-oProxyCommand=x", "a;b", "$(touch x)", "../b"])
def test_a_source_whose_address_could_be_code_is_not_copied_from(web, host):
    web.run("publish", "node-up", "--node", "n1", f"--address={host}:1")
    web.shows("n1", synced=True)
    web.keep("n2", copy="touch $ROOT/ran").says("no plain HOST:PORT")
    assert not (web.folder / "ran").exists()
