"""Tests the guards that every engine with hooks gets, on the example with three shards of hashicorp/raft."""
import concurrent.futures
import contextlib
import json
import os
import shutil
import signal
import sqlite3
import subprocess
import threading
import urllib.request

import pytest
from fixtures.built import ROOT
from fixtures.muster import Muster
from fixtures.patience import free_ports, wait_for
from fixtures.scratch import scratch_folder
from guides.reader import Reader, Terminal
from guides.transcript import Page

from agent.test_own_store import check

pytestmark = pytest.mark.step("sharded-store", "program")

EXAMPLE = ROOT / "examples/sharded-store"
FOUNDERS = ("n1", "n2", "n3")
HEALTHY = [f"group/shard{number}=healthy" for number in (1, 2, 3)]


@pytest.fixture(scope="module")
def hooks():
    with scratch_folder("muster-sharded-") as folder:
        subprocess.run(["go", "build", "-buildvcs=false", "-o", folder / "store"], cwd=EXAMPLE, check=True,
                       env=os.environ | {"GO111MODULE": "off", "GOPATH": "/usr/share/gocode"})
        shutil.copy(EXAMPLE / "hook", folder / "default")
        (folder / "default").chmod(0o755)
        yield folder


class Shop(Muster):
    """Three founders with agents, and the address of a fourth node."""

    def __init__(self, hooks):
        super().__init__()
        self.hooks, self.environment["MUSTER_CLUSTER"] = hooks, "kv"
        self.addresses = {node: f"127.0.0.1:{free_ports(4, in_a_row=True)[0]}" for node in (*FOUNDERS, "n4")}

    def found(self):
        for node in FOUNDERS:
            self.serve(node, *FOUNDERS)
            self.agent(node)
        self.run("configure", "--stabilization", "1s", "--trust-delay", "1s", "--observation-age-max", "10s")
        self.wait("kv", *HEALTHY)

    def __exit__(self, *error):
        super().__exit__(*error)
        for node in self.addresses:
            self.stop(node)

    def serve(self, node, *founders):
        self.start(f"server-{node}", [self.hooks / "store", self.data(node), node, self.addresses[node],
                                      *(f"{each}={self.addresses[each]}" for each in founders)])
        wait_for("the server answers", lambda: self.status(node))

    def agent(self, node, *more):
        self.start(f"agent-{node}", [self.program, "agent", "--node", node, "--data", self.folder / node, "--hooks", self.hooks,
                                     "--address", self.addresses[node], *more])
        self.agents[node] = self.processes[-1]

    def data(self, node):
        return self.folder / node / "store"

    def call(self, node, path, body=None):
        """None if the server does not answer, refuses or redirects."""
        # A stopped server never answers, and the caller tries the next one.
        with contextlib.suppress(OSError), urllib.request.urlopen(f"http://{self.addresses[node]}/{path}", body, timeout=15) as answer:
            return answer.read().decode()
        return None

    def status(self, node):
        return json.loads(self.call(node, "status") or "null")

    def stop(self, node):
        self.call(node, "stop", b"")
        wait_for("the server has ended", lambda: not self.status(node))

    def votes(self, node):
        """For each shard that has the node's running server as a member, whether it votes."""
        own = (self.status(node) or {}).get("id")
        return [member["votes"] for shard in self.status("n1")["shards"] for member in shard["members"] if member["id"] == own]

    def record(self, node):
        with contextlib.closing(sqlite3.connect(f"file:{self.folder}/muster.db?mode=ro", uri=True)) as base:
            values = base.execute("SELECT value FROM records WHERE topic = 'members' ORDER BY offset DESC").fetchall()
        return next(each for (value,) in values if (each := json.loads(value))["node"] == node)

    def disks(self, node):
        return {each["store"] for each in self.facts("nodeUp", node)}

    @contextlib.contextmanager
    def writing(self):
        """Yields the acknowledged keys. Each is its own value."""
        keys, is_over = [], threading.Event()

        def write():
            for number in range(3000):
                if any(self.call(node, f"keys/k{number}", f"k{number}".encode()) is not None for node in self.addresses):
                    keys.append(f"k{number}")
                if is_over.wait(0.1):
                    return

        with concurrent.futures.ThreadPoolExecutor() as pool:
            pool.submit(write)
            try:
                wait_for("the first writes", lambda: len(keys) > 10)
                yield keys
            finally:
                is_over.set()

    def wait_for_keys(self, node, keys):
        wait_for(f"{node} has all writes", lambda: all(self.call(node, f"keys/{key}") == f"{key}\n" for key in keys))


def changed(hooks, folder, old, new):
    copy = shutil.copytree(hooks, folder / "hooks")
    text = (copy / "default").read_text()
    assert old in text
    (copy / "default").write_text(text.replace(old, new))
    return copy


@pytest.mark.parametrize("has_cluster_id", [True, False])
def test_a_node_that_has_run_alone_joins_only_when_it_is_emptied(hooks, tmp_path, has_cluster_id):
    with Shop(hooks if has_cluster_id else changed(hooks, tmp_path, 'if own["cluster"]:', "if False:")) as shop:
        shop.found()
        # The real groups get later terms than a node that has only elected itself.
        for group in shop.ask("groups")["groups"]:
            shop.run("transfer", group["group"], "n2" if group["leader"] == "n1" else "n1")
        shop.serve("n4", "n4")
        wait_for("a write of its own", lambda: shop.call("n4", "keys/own", b"own") is not None)
        shop.agent("n4")
        wait_for("Muster knows the other data", lambda: any(
            each["event"] in ("strayObserved", "nodeRefused") for each in shop.journal()))
        shop.stop("n4")
        assert shop.run("add", "n4", "--timeout", "20s", check=False).returncode in (6, 8)
        assert not [each for each in shop.journal() if each["event"] == "commandIssued" and "n4" in each["sentence"]]
        with shop.writing() as keys:
            shop.data("n4").rename(shop.folder / "away")
            wait_for("a new disk", lambda: shop.record("n4")["store"] != shop.facts("nodeUp", "n4")[0]["store"])
            shop.run("add", "n4", "--timeout", "70s")
        shop.wait_for_keys("n4", keys)
        assert (shop.votes("n4"), shop.call("n4", "keys/own")) == ([True] * 3, "\n")


def test_data_whose_cluster_only_its_running_server_tells_gets_no_vote(hooks, tmp_path):
    late = changed(hooks, tmp_path, 'if own["cluster"]:', 'if own["cluster"] and status(OWN):')
    with Shop(late) as shop:
        shop.found()
        shop.serve("n4", "n4")
        shop.stop("n4")
        shop.agent("n4")
        shop.wait("kv", "node/n4=up")
        shop.request("add", "n4")
        wait_for("it is refused", lambda: shop.record("n4").get("refusal", {}).get("code") == "foreign")
        assert not any(shop.votes("n4"))


def test_a_voter_whose_raft_folder_is_lost_is_replaced_once(hooks):
    with Shop(hooks) as shop:
        shop.found()
        with shop.writing() as keys:
            shutil.rmtree(shop.data("n3"))
            wait_for("status asks for the stop", lambda: "the server still runs" in shop.run("status", check=False).stdout)
            shop.stop("n3")
            wait_for("it votes again", lambda: shop.votes("n3") == [True] * 3, every=1)
        shop.wait_for_keys("n3", keys)
        assert shop.status("n3")["id"] != "n3"
        assert len(shop.disks("n3")) == 2


def test_all_nodes_go_on_with_their_data_after_a_late_mount(hooks):
    with Shop(hooks) as shop:
        shop.found()
        before = [shop.record(node)["store"] for node in FOUNDERS]
        with shop.writing() as keys:
            for node in FOUNDERS:
                shop.stop(node)
                shop.data(node).rename(shop.folder / f"volume-{node}")
        wait_for("new disks", lambda: all(shop.record(node)["store"] not in before for node in FOUNDERS))
        for node in FOUNDERS:
            (shop.folder / f"volume-{node}").rename(shop.data(node))
            shop.serve(node)
        wait_for("the old disks", lambda: [shop.record(node)["store"] for node in FOUNDERS] == before)
        shop.wait("kv", *HEALTHY)
        for node in FOUNDERS:
            shop.wait_for_keys(node, keys)
            assert shop.status(node)["id"] == node


def test_a_readonly_node_stays_a_learner_and_its_server_outlives_its_agent(hooks):
    with Shop(hooks) as shop:
        shop.found()
        shop.agent("n4", "--role", "readonly")
        shop.wait("kv", "node/n4=up")
        shop.run("add", "n4", "--timeout", "70s")
        started = shop.status("n4")["started"]
        shop.kill_agent("n4")
        shop.agent("n4", "--role", "readonly")
        wait_for("the second start", lambda: shop.record("n4")["start"] == "2")
        assert (shop.status("n4")["started"], shop.votes("n4")) == (started, [False] * 3)


def test_a_frozen_founder_is_out_of_sync_and_keeps_its_disk(hooks):
    with Shop(hooks) as shop:
        shop.found()
        wait_for("it is in sync", lambda: shop.record("n3").get("synced"))
        server = next(each for each in shop.processes if shop.data("n3") in each.args)
        server.send_signal(signal.SIGSTOP)
        wait_for("only it is behind", lambda: [shop.record(node).get("synced") for node in FOUNDERS] == [True, True, False])
        server.send_signal(signal.SIGCONT)
        wait_for("it is in sync again", lambda: shop.record("n3").get("synced"))
        assert len(shop.disks("n3")) == 1


@pytest.mark.parametrize(("old", "new", "broken"), [
    ('order("start")', 'command["group"] == "shard3" or order("start")', "startMember"),
    ("    running = {}\n", "    running = {}\n    assert MEMBERS\n", "observe"),
])
def test_the_check_finds_a_mistake_in_another_group_or_after_a_restart_of_the_agent(hooks, tmp_path, old, new, broken):
    code, findings = check(changed(hooks, tmp_path, old, new), tmp_path)
    assert (code, {each["hook"] for each in findings if each["verdict"] == "broken"}) == (3, {broken}), findings


@pytest.mark.step("guide-connecting", "guides")
def test_the_commands_of_the_guide_print_what_is_shown(muster, kafka, tmp_path):
    with Terminal([], os.environ | {"PATH": f"{muster.parent}:{os.environ['PATH']}", "BROKERS": kafka, "TMPDIR": str(tmp_path)}) as terminal:
        terminal.type(f"cd {ROOT}")
        try:
            Reader({"": terminal}).follow(Page(ROOT / "docs/raft/guides/raft-store.md"))
        finally:
            terminal.type("kill $(jobs -p); wait")
