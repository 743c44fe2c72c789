"""Tests the example of a node without an agent: which commands it carries out, what it reports, and a whole cluster of such nodes."""
import json
import os
import subprocess
import sys
import time
import unittest

import pytest
import confluent_kafka

from fixtures import schemas
from manager import test_managers
from fixtures.patience import PATIENCE, closed_port, wait_for
from fixtures.scratch import scratch_folder
from agent.test_own_store import EXAMPLE, run_example
from fixtures.built import MUSTER

pytestmark = [pytest.mark.step("kafka-own-store", "kafka"), pytest.mark.kafka]

# A hook that leads a group of three voters, one of which is silent. A command ends with the exit code in its member `group`.
HOOK = """#!/usr/bin/python3
import json, os, pathlib, sys
if "MUSTER_ACTION" not in os.environ:
    members = [{"node": name, "role": "voter", "match": "9", "contactAge": age} for name, age in (("n1", "0"), ("n2", "5"), ("n3", "99999"))]
    print(json.dumps({"blank": False, "list": [{"group": "g"}], "groups": [{
        "group": "g", "state": "leader", "term": "3", "leader": "n1", "applied": "9", "view": {
            "confirmed": True, "changePermitted": True, "pending": False, "commit": "9", "version": {"term": "3", "index": "7"},
            "members": members}}]}))
else:
    command = json.load(sys.stdin)
    with open(pathlib.Path(__file__).with_name("ran"), "a") as file:
        file.write(command["command"] + "\\n")
    sys.exit(int(command["attempt"]))
"""


class CommandTests(unittest.TestCase):
    """One node, to which the test sends commands in the place of a manager."""

    def setUp(self):
        self.folder = self.enterContext(scratch_folder("muster-own-agent-"))
        self.log = test_managers.Kafka(self.folder)
        subprocess.run([MUSTER, "topics", "create", "--log", self.log.url], check=True, timeout=PATIENCE,
                       stdout=subprocess.DEVNULL)
        self.hook = self.folder / "hook"
        self.hook.write_text(HOOK)
        self.hook.chmod(0o755)
        self.number = 0
        self.start()

    def start(self):
        """Starts the node and waits for its announcement."""
        before = len(self.events("nodeUp"))
        self.node = subprocess.Popen([sys.executable, EXAMPLE / "node.py", "c", "n1", f"127.0.0.1:{closed_port()}", self.folder / "n1", self.hook],
                                     env={**os.environ, "BROKERS": self.log.servers, "PREFIX": self.log.prefix})
        self.addCleanup(self.node.wait, PATIENCE)
        self.addCleanup(self.node.kill)
        up = wait_for("the node is up", lambda: self.events("nodeUp")[before:])[0]
        self.identity = {name: up[name] for name in ("node", "store", "start")}

    def events(self, kind):
        """The data of all events of one type. Each event must be valid."""
        found = []
        for _, _, _, headers, value in self.log.records("events", "heartbeats"):
            self.assertFalse(schemas.trouble(headers["ce_type"], json.loads(value)), value)
            if headers["ce_type"] == f"muster.{kind}.v1":
                found.append(json.loads(value))
        return found

    def send(self, code=0, **changes):
        """Sends a command for the hook, which ends it with this code. Returns its id."""
        self.number += 1
        command = {"cluster": "c", "command": f"{self.number}:0:0000000000000007", "action": "startMember", "node": "n1",
                   "store": self.identity["store"], "executor": self.identity, "notAfter": str(int(time.time() * 1000) + 3_600_000),
                   "attempt": str(code), **changes}
        producer = confluent_kafka.Producer({"bootstrap.servers": self.log.servers})
        producer.produce(f"{self.log.prefix}.commands", json.dumps(command), partition=0)
        self.assertEqual(producer.flush(PATIENCE), 0)
        return command["command"]

    def report(self, kind, command):
        return wait_for(f"{kind} of {command}", lambda: [each for each in self.events(kind) if each["command"] == command])[0]

    def ran(self):
        place = self.folder / "ran"
        return place.read_text().split() if place.exists() else []

    def test_the_exit_code_of_the_hook_becomes_the_report(self):
        sent = {code: self.send(code) for code in (0, 1, 69, 75, 78)}
        self.report("commandSucceeded", sent[0])
        self.report("commandOutcomeUnknown", sent[1])
        for code, wanted in ((69, ("unsupported", False)), (75, ("failed", True)), (78, ("failed", False))):
            found = self.report("commandFailed", sent[code])
            self.assertEqual((found["code"], found["retryable"]), wanted)
        self.assertEqual(self.ran(), list(sent.values()))

    def test_only_commands_for_this_process_are_carried_out_and_only_once(self):
        other = {**self.identity, "start": "7"}
        ignored = self.send(executor=other)
        first = self.send()
        again = self.send(command=first)
        last = self.send()
        self.report("commandSucceeded", last)
        self.assertEqual(again, first)
        self.assertEqual(self.ran(), [first, last])
        # After a restart, it reads the commands from the beginning. They name another start.
        self.node.kill()
        self.node.wait(PATIENCE)
        self.start()
        newest = self.send()
        self.report("commandSucceeded", newest)
        self.assertEqual(self.ran(), [first, last, newest])
        self.assertNotIn(ignored, self.ran())

    def test_a_command_whose_proof_no_longer_holds_is_refused(self):
        require = {"term": "3", "version": {"term": "3", "index": "7"}, "activeAfterMin": 2}
        change = {"action": "removeMember", "node": "n3", "group": "g"}
        for what, sentence, changes in (
                ("late", "too late", {"notAfter": "1000"}),
                ("another disk", "another disk", {"store": "0" * 32}),
                ("another term", "has changed", {**change, "require": {**require, "term": "2"}}),
                ("another configuration", "has changed", {**change, "require": {**require, "version": {"term": "3", "index": "6"}}}),
                ("a voter too few", "too few voters", {**change, "node": "n2", "require": require})):
            with self.subTest(what):
                found = self.report("commandFailed", self.send(**changes))
                self.assertEqual((found["code"], found["retryable"]), ("preconditionFailed", True))
                self.assertIn(sentence, found["detail"])
        self.assertEqual(self.ran(), [])
        allowed = self.send(**change, require=require)
        self.report("commandSucceeded", allowed)

    def test_a_prepared_disk_is_a_new_store(self):
        self.report("commandSucceeded", self.send(action="prepareNode"))
        up = wait_for("the new store", lambda: [each for each in self.events("nodeUp") if each["store"] != self.identity["store"]])
        self.assertEqual(up[0]["start"], "1")


class ClusterTests(unittest.TestCase):
    def test_a_group_of_nodes_without_agents_grows_and_replaces_a_lost_node(self):
        run_example(self, MUSTER, EXAMPLE / "node.py", MUSTER_LOG=test_managers.Kafka(None).url)
