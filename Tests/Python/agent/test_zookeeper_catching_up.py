"""Shows how real servers of ZooKeeper lose writes while one catches up, and tests what the hooks do against it."""
import functools
import json
import re
import subprocess
import unittest

import pytest
from fixtures.built import MUSTER
from fixtures.patience import free_ports, wait_for

from agent.ordinary_stores import ZooKeeper, class_path
from agent.test_ordinary_stops import Stops
from agent.test_ordinary_stores import Servers, eventually
from agent.zookeeper_relay import Relay

pytestmark = pytest.mark.step("zookeeper-catching-up", "zookeeper")

LINE = "forceSnapshotSync=true"
WRITES = {f"w{number}" for number in range(20)}


@functools.cache
def release():
    text = subprocess.check_output(["java", "-cp", class_path(), "org.apache.zookeeper.version.VersionInfoMain"], text=True)
    return tuple(map(int, re.search(r"(\d+)\.(\d+)\.(\d+)", text).groups()))


class EngineTests(Servers, unittest.TestCase):
    """ZooKeeper without agents. Among servers with the same data, the one with the highest number is elected."""

    kind = ZooKeeper

    def launch(self, node):
        command = self.engine.founder(node, self.founders)
        if node is self.founders[0]:
            file = node.home / "zoo.cfg"
            file.write_text(file.read_text().replace(f":{self.relay.target}:", f":{self.relay.listener.getsockname()[1]}:"))
        node.server = self.start(f"{node.name}-server", command, MUSTER_DATA=str(node.data))

    def through(self, node, action):
        def attempt():
            with self.engine.connect(node) as client:
                return action(client)
        return eventually(f"{node.name} serves", attempt)

    def lost_by_a_broken_link(self, settings):
        # The relay has to read the packets. Without reconfigEnabled, each server keeps its own addresses of the others.
        self.edit_common("sslQuorum=true", "sslQuorum=false")
        self.engine.of_founders = settings
        behind, witness, leader = self.founders = [self.node(name) for name in ("n1", "n2", "n3")]
        self.relay = Relay(free_ports(1)[0], leader.port + 1)
        self.addCleanup(self.relay.close)
        self.launch(leader)
        for node in (witness, behind):
            self.launch(node)
            self.through(node, self.engine.prepare)
        behind.kill()
        self.through(witness, lambda client: [client.ensure_path(f"/orders/{each}") for each in WRITES])

        # The leader begins a new epoch, of which the witness does not hear.
        witness.kill()
        leader.kill()
        self.relay.is_armed = True
        self.launch(leader)
        self.launch(behind)
        wait_for("the link breaks", lambda: self.relay.is_broken)
        leader.kill()
        self.launch(witness)
        return WRITES - self.through(witness, self.engine.read)

    def test_a_server_that_is_catching_up_may_stop_only_when_it_is_stuck(self):
        self.edit_common("sslQuorum=true", "sslQuorum=false")
        self.engine.of_founders = f"{LINE}\n"
        behind, witness, leader = self.founders = [self.node(name) for name in ("n1", "n2", "n3")]
        self.relay = Relay(free_ports(1)[0], leader.port + 1)
        self.addCleanup(self.relay.close)
        self.relay.is_armed = True
        self.launch(leader)
        self.launch(witness)
        self.through(witness, self.engine.prepare)
        self.launch(behind)
        wait_for("the catching up is interrupted", lambda: self.relay.is_broken)
        wait_for("the hooks see it without a leader", lambda: "candidate" in self.run_hook(behind).stdout)

        def answer():
            members = json.dumps({node.name: node.address for node in self.founders})
            return self.run_hook(behind, "checkStop", MUSTER_STOP="restart", MUSTER_MEMBERS=members).returncode

        self.assertEqual(answer(), 75 if release() < (3, 9, 3) else 69)
        note = behind.data / "muster-state/leaderless.json"
        note.write_text(json.dumps(json.loads(note.read_text()) | {"since": 0}))
        self.assertEqual(answer(), 69)

    def test_a_broken_link_loses_writes_before_3_9_3(self):
        self.assertEqual(self.lost_by_a_broken_link(""), WRITES if release() < (3, 9, 3) else set())

    def test_a_broken_link_loses_nothing_with_snapshots(self):
        self.assertEqual(self.lost_by_a_broken_link(f"{LINE}\n"), set())


class HookTests(Stops, unittest.TestCase):
    kind = ZooKeeper

    def setUp(self):
        super().setUp()
        self.engine.of_founders = "reconfigEnabled=true\n"

    def has_expected_status(self):
        """While the founders lack a setting that they need, that is the only problem."""
        if release() >= (3, 9, 4) or LINE in self.engine.of_founders:
            return super().has_expected_status()
        answer = subprocess.run([MUSTER, "status", "-o", "json"], env=self.environment, capture_output=True, check=False)
        problems = json.loads(answer.stdout or "{}").get("problems")
        return answer.returncode != 0 and problems and all(LINE in each["sentence"] for each in problems)

    def begin_affected(self):
        if release() >= (3, 9, 4):
            self.skipTest("this release needs no snapshots")
        self.begin()
        self.wait_for_status(LINE, "zoo.cfg")

    def test_only_the_restarts_that_bring_the_setting_are_permitted(self):
        self.begin_affected()
        first = self.founders[0]
        self.assertIn(f"{LINE} to {first.home}/zoo.cfg", self.permit(first, code=6))
        removal = self.run_hook(first, "removeMember", MUSTER_ID="2")
        self.assertEqual((removal.returncode, LINE in removal.stderr), (78, True), removal.stderr)

        self.engine.of_founders = ZooKeeper.of_founders
        for node in self.founders:
            with (node.home / "zoo.cfg").open("a") as file:
                print(LINE, file=file)
            self.assertIn(LINE, self.run_hook(node).stdout, "the edit alone has no effect")
            (node.data / "muster-state/snapshots.json").unlink()
            self.assertIn(LINE, self.run_hook(node).stdout, "hooks that are installed after the edit know that too")
            if node is not first:
                self.assertIn(node.address, self.run_hook(first, "checkStop", MUSTER_STOP="restart").stderr)
            self.permit(node, "--wait")
            self.restart(node)
            self.wait_for_release()
        wait_for("nothing is named any more", lambda: LINE not in self.muster("status", code=None), every=1)
        self.settle("all have the setting")
        self.permit(first, "--wait")
        self.assert_nothing_is_lost()

    def test_a_dead_server_is_replaced_by_one_with_the_setting(self):
        self.begin_affected()
        dead, spare = self.followers()[0], self.spare("n4")
        self.nodes.pop(dead.name).kill()
        self.muster("replace", dead.name, "--with", "n4", "--timeout", "5m")
        self.assertEqual(self.group()["voters"], sorted(self.nodes))
        self.assertIn(LINE, (spare.data / "muster-state/zoo.cfg").read_text())
        self.assertNotIn(LINE, self.run_hook(spare).stdout)
        self.assert_nothing_is_lost()

    def test_a_safe_release_needs_no_setting(self):
        if release() < (3, 9, 4):
            self.skipTest("this release needs snapshots")
        self.begin()
        spare = self.spare("n4")
        self.muster("add", "n4", "--timeout", "5m")
        self.assertNotIn(LINE, (spare.data / "muster-state/zoo.cfg").read_text())
        self.permit(self.founders[0], "--wait")


class OverlapTests(Stops, unittest.TestCase):
    """With five voters, the majority alone would allow a second stop."""

    kind = ZooKeeper

    def assert_waits(self, reason, node, action="checkStop", **variables):
        """Later releases have nothing against it."""
        def answer_with_majority():
            # On a busy machine, voters answer late, and the hook objects for that reason. An agreement ends the wait too.
            answer = self.run_hook(node, action, **variables)
            return "majority" not in answer.stdout and answer

        answer = wait_for("enough voters answer in time", answer_with_majority, every=1)
        self.assertEqual((answer.returncode, reason in answer.stderr), (75, True) if release() < (3, 9, 3) else (0, False), answer.stderr)

    def test_no_working_voter_goes_while_another_one_has_to_catch_up(self):
        self.begin(5)
        leader, (away, other, *_) = self.nodes[self.group()["leader"]], self.followers()
        numbers = {node.name: (node.data / "myid").read_text().strip() for node in self.founders}
        if release() < (3, 9, 3):
            self.wait_for_status("upgrade to 3.9.4")
        self.permit(away, "--wait")
        self.assert_waits(f"permit of {away.name}", leader, MUSTER_STOP="restart", MUSTER_PERMITTED=json.dumps([away.name]))
        if release() < (3, 9, 3):
            self.assertIn(f"permit of {away.name}", self.permit(other, code=6))

        away.kill_server()
        for node in (leader, other):
            self.assert_waits(away.address, node, MUSTER_STOP="restart")
            self.assert_waits(away.address, leader, MUSTER_STOP="removeMember", MUSTER_ID=numbers[node.name])
        self.assertEqual(self.run_hook(leader, "checkStop", MUSTER_STOP="removeMember", MUSTER_ID=numbers[away.name]).returncode, 69)
        if release() < (3, 9, 3):
            self.permit(leader, code=6)

        self.start_founder(away)
        self.wait_for_release()
        self.permit(leader, "--wait")
        self.assertEqual("upgrade to 3.9.4" in self.muster("log"), release() < (3, 9, 3))
        self.assert_nothing_is_lost()

    def test_an_observer_gets_no_vote_during_a_permit(self):
        self.engine.observers = ["n4"]
        self.begin(4)
        leader = self.nodes[self.group()["leader"]]
        self.assert_waits(f"permit of {leader.name}", leader, "promoteMember", MUSTER_NODE="n4", MUSTER_ID="4",
                          MUSTER_PERMITTED=json.dumps([leader.name]))
