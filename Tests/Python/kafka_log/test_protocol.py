"""A service that follows docs/raft/reference/protocol.md alone can be managed, and `muster node` names its mistakes.

Usage: test_protocol.py MUSTER [TEST]
MUSTER_TEST_KAFKA is the address of a broker.
"""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import unittest
import uuid

import pytest
from fixtures import status_answer
from fixtures.built import MUSTER
from fixtures.patience import PATIENCE, wait_for
from fixtures.scratch import scratch_folder

pytestmark = [pytest.mark.step("kafka-protocol", "kafka"), pytest.mark.kafka]

SERVICE = pathlib.Path(__file__).with_name("protocol_service.py")
FOUNDERS = ["n1", "n2", "n3"]
POLICY = ["--lease", "4s", "--heartbeat-interval", "1s", "--observation-interval", "1s", "--trust-delay", "1s", "--stabilization", "1s"]
NOT_FOUND = 5


def kill(process):
    process.kill()
    process.wait()


class Cluster(unittest.TestCase):
    """Gives each test its own topics and a manager."""

    program = str(MUSTER)

    def setUp(self):
        self.brokers, self.prefix = os.environ["MUSTER_TEST_KAFKA"], f"protocol-{uuid.uuid4().hex}"
        self.log = f"kafka://{self.brokers}/{self.prefix}"
        self.folder = self.enterContext(scratch_folder("muster-protocol-"))
        self.processes = {}
        self.muster("topics", "create", "--partitions", "1")
        self.spawn(self.program, "manager", "--log", self.log)

    def spawn(self, *command):
        process = subprocess.Popen(command)
        self.addCleanup(kill, process)
        return process

    def start(self, node, *options):
        self.processes[node] = self.spawn(
            sys.executable, SERVICE, self.brokers, self.prefix, self.folder / "group.json", node, self.folder / node, *options)
        wait_for(f"{node} has a disk", (self.folder / node / "disk.json").exists)

    def attempt(self, *arguments):
        return subprocess.run([self.program, *arguments, "--log", self.log], capture_output=True, text=True, check=False)

    def muster(self, *arguments):
        result = self.attempt(*arguments)
        self.assertEqual(result.returncode, 0, f"{arguments}: {result.stdout}{result.stderr}")
        return result.stdout

    def request(self, *arguments):
        """Sends a request once, and waits for its outcome."""
        self.muster(*arguments, "--cluster", "orders", "--valid-for", f"{PATIENCE}s", "--timeout", f"{PATIENCE}s")

    def node(self, name):
        """What Muster knows about the node: nothing before its nodeUp."""
        result = self.attempt("node", name, "-o", "json")
        self.assertIn(result.returncode, (0, NOT_FOUND), result.stderr)
        return json.loads(result.stdout) if result.returncode == 0 else {}

    def wait_until(self, name, **wanted):
        wait_for(f"{name} has {wanted}", lambda: wanted.items() <= self.node(name).items(), every=0.5)

    def group(self):
        return json.loads((self.folder / "group.json").read_text())

    def disk(self, node):
        return json.loads((self.folder / node / "disk.json").read_text())

    def found(self):
        for node in FOUNDERS:
            self.start(node, "--founders", *FOUNDERS)
        self.configure()
        self.wait_for_voters(*FOUNDERS)

    def configure(self):
        self.request("configure", *POLICY)

    def wait_for_voters(self, *names):
        """The service and Muster agree on the voters and their disks, and `muster status` finds no problem."""
        wait_for(f"the voters are {names}", lambda: self.members() == {name: ("up", self.disk(name)["store"]) for name in names}, every=0.5)
        self.wait_for_end_of_changes()
        wait_for("muster status ends with 0", lambda: self.attempt("status").returncode == 0, every=0.5)
        self.assertEqual({name: member["role"] for name, member in self.group()["members"].items()}, dict.fromkeys(names, "voter"))

    def members(self):
        """The status and the disk of each member, as Muster knows them."""
        nodes = json.loads(self.muster("nodes", "--cluster", "orders", "-o", "json"))["nodes"]
        return {each["node"]: (each["status"], each.get("store")) for each in nodes if each["membership"] == "member"}

    def start_blank(self, node, *options):
        """Starts a node on an empty directory, and waits until Muster has accepted its disk."""
        self.start(node, *options)
        self.wait_until(node, status="up", store=self.disk(node)["store"])

    def lose_disk(self, node):
        kill(self.processes[node])
        shutil.rmtree(self.folder / node)
        self.start_blank(node)

    def wait_for_stop(self, node):
        wait_for(f"the server of {node} is stopped", lambda: self.disk(node)["server"] == "stopped")
        self.wait_for_end_of_changes()

    def wait_for_end_of_changes(self):
        wait_for("no change is in progress", lambda: not json.loads(self.muster("changes", "-o", "json"))["changes"], every=0.5)


class Story(Cluster):
    def test_join_lost_disk_replacement_removal_and_return(self):
        self.found()
        self.join()
        self.lose_disk_of_added_member()
        self.lose_disk_of_founder()
        self.replace()
        self.remove_leader()
        self.bring_back()
        for name in self.processes:
            self.wait_until(name, mistakes=[])

    def join(self):
        self.start_blank("n4")
        self.request("add", "n4")
        self.wait_for_voters("n1", "n2", "n3", "n4")

    def lose_disk_of_added_member(self):
        """The view has the old store, so Muster replaces the member by itself."""
        self.lose_disk("n4")
        wait_for("the new disk is a member", lambda: self.group()["members"].get("n4", {}).get("store") == self.disk("n4")["store"])
        self.wait_for_voters("n1", "n2", "n3", "n4")

    def lose_disk_of_founder(self):
        """The view has no store of a founder, so a person has to act."""
        self.lose_disk("n3")
        steps = {"muster remove n3", "muster add n3"}
        wait_for("the advice", lambda: steps <= {*status_answer.commands(self.attempt("status", "-o", "json").stdout)}, every=0.5)
        self.request("remove", "n3")
        self.request("add", "n3")
        self.wait_for_voters("n1", "n2", "n3", "n4")

    def replace(self):
        self.start_blank("n5")
        self.request("replace", "n2", "--with", "n5")
        self.wait_for_stop("n2")
        self.wait_for_voters("n1", "n3", "n4", "n5")

    def remove_leader(self):
        self.removed = self.group()["leader"]
        self.request("remove", self.removed)
        self.wait_for_stop(self.removed)
        self.wait_for_voters(*{"n1", "n3", "n4", "n5"} - {self.removed})

    def bring_back(self):
        old_store = self.disk(self.removed)["store"]
        self.request("add", self.removed)
        self.wait_for_voters("n1", "n3", "n4", "n5")
        self.assertNotEqual(self.disk(self.removed)["store"], old_store)


class LostDiskByRequest(Cluster):
    def test_a_node_that_returns_at_once_is_accepted_and_status_names_its_replacement(self):
        self.found()
        self.start_blank("n4")
        self.request("add", "n4")
        self.request("configure", "--replacement", "observe")
        self.lose_disk("n4")
        wait_for("the advice", lambda: "run `muster replace n4 --with n4`" in self.attempt("status").stdout, every=0.5)
        self.request("replace", "n4", "--with", "n4")
        self.wait_for_voters(*FOUNDERS, "n4")


class Mistakes(Cluster):
    def assert_named(self, node, message, words, consequence):
        def named():
            return [each for each in self.node(node).get("mistakes", []) if each["message"] == message and words in each["mistake"]]
        self.assertIn(consequence, wait_for(f"a mistake in {message} with '{words}'", named, every=0.5)[0]["consequence"])

    def assert_unknown(self, node, words):
        """A node without an accepted nodeUp has no JSON. The error names its mistake."""
        def named():
            result = self.attempt("node", node, "--cluster", "orders", "-o", "json")
            return result.returncode == NOT_FOUND and words in result.stderr
        wait_for(f"an error with '{words}'", named, every=0.5)

    def start_alone(self, mistake):
        self.start("n1", "--founders", "n1", "--mistake", mistake)

    def test_no_heartbeats(self):
        self.start_alone("NoHeartbeats")
        self.wait_until("n1", status="down")
        self.assert_named("n1", "heartbeat", "none has come", "may be removed")

    def test_heartbeats_with_a_wrong_start(self):
        self.start_alone("WrongStart")
        self.assert_named("n1", "heartbeat", "`start` 2", "commands go to the start of the nodeUp")

    def test_heartbeats_with_a_wrong_boot(self):
        self.start_alone("WrongBoot")
        self.assert_named("n1", "heartbeat", "boot", "do not count")

    def test_heartbeats_on_the_topic_events(self):
        self.start_alone("HeartbeatsOnEvents")
        self.assert_named("n1", "unreadable", "belong on the topic heartbeats", "no effect")

    def test_changes_only_on_the_topic_heartbeats(self):
        self.start_alone("ChangesOnHeartbeats")
        self.assert_named("n1", "groupObserved", "only on the topic heartbeats", "Muster waits")
        self.assertIn("no group is known, and a report of n1 is wrong", self.muster("status"))

    def test_a_leader_without_a_view(self):
        self.start_alone("NoView")
        self.assert_named("n1", "groupObserved", "no view", "changes nothing")

    def test_a_member_without_reports(self):
        self.start("n1", "--founders", *FOUNDERS)
        self.start("n2", "--founders", *FOUNDERS)
        self.start("n3", "--founders", *FOUNDERS, "--mistake", "NoReports")
        self.configure()
        self.assert_named("n3", "groupObserved", "none about kv", "whether the server runs")

    def test_no_node_up(self):
        self.start_alone("NoNodeUp")
        self.assert_unknown("n1", "no nodeUp has come")
        self.start_blank("n2")
        self.assert_unknown("n1", "no nodeUp has come")

    def test_a_malformed_node_up(self):
        self.start_alone("MalformedNodeUp")
        self.assert_unknown("n1", '"groupsVersion" is missing')

    def remove_founder(self, mistake):
        """Founds a cluster of four, and begins to remove n4, which makes the mistake."""
        for node in FOUNDERS:
            self.start(node, "--founders", *FOUNDERS, "n4")
        self.start("n4", "--founders", *FOUNDERS, "n4", "--mistake", mistake)
        self.configure()
        self.wait_for_voters(*FOUNDERS, "n4")
        self.request("remove", "n4", "--no-wait")

    def test_no_answer_to_a_command(self):
        self.remove_founder("NoAnswers")
        self.assert_named("n4", "commandSucceeded", "(stopMember)", "does not go on")
        self.assertRegex(self.muster("changes"), r"n4 has not answered command \S+ \(stopMember\); Muster waits for its commandSucceeded")

    def test_no_new_store_after_prepare_node(self):
        self.remove_founder("NoNewStore")
        self.wait_for_stop("n4")
        self.request("add", "n4", "--no-wait")
        self.assert_named("n4", "nodeUp", "a new `store`", "does not go on")
