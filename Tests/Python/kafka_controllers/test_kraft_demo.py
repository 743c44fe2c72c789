"""Tests `muster demo kafka`, and agents beside the controllers of a Kafka 3.9 with a static quorum."""
import json
import os
import pathlib
import signal
import subprocess
import unittest

import pytest
from fixtures.demo_case import DemoCase
from fixtures.patience import PATIENCE, STORY_LIMIT, wait_for
from fixtures.built import MUSTER
from kafka_controllers.harness import KraftMuster
from kafka_controllers.strange_kafka import CLUSTER

pytestmark = [pytest.mark.step("demo-kafka", "controllers"), pytest.mark.kafka]

HOME = pathlib.Path(os.environ.get("KAFKA_HOME", "/nonexistent"))
JOINING = ["startMember", "addMember", "promoteMember"]


class DemoTests(DemoCase):
    DATA = "controller-{}"

    def setUp(self):
        super().setUp()
        self.words = [MUSTER, "demo", "kafka", *self.place]

    def test_controllers_join_die_and_return_and_no_acknowledged_write_is_lost(self):
        done = subprocess.run([*self.words, "-o", "json"], capture_output=True, text=True, timeout=STORY_LIMIT)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        wait_for("nothing is left", lambda: not self.left())
        told = json.loads(done.stdout)
        commands = {part["part"]: [command.split() for command in part["commands"]] for part in told["parts"]}
        # For each part, what each node got. The commands of different nodes may alternate.
        actions = {name: sorted([action for action, of in each if of == node] for node in {node for _, node in each})
                   for name, each in commands.items()}
        self.assertEqual(actions, {"form": [], "join": [JOINING], "lose": sorted([["removeMember"], JOINING]),
                                   "leader": [["removeMember", "stopMember"]], "replace": [["removeMember", *JOINING]]})
        # The controller with the new disk has the same name.
        self.assertEqual(len({node for _, node in commands["replace"]}), 1)
        self.assertGreater(told["written"], 500)
        self.assertIn("none lost", done.stderr)

    def test_a_stopped_demonstration_leaves_no_process(self):
        with subprocess.Popen([*self.words, "--part", "form"], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as demo:
            wait_for("the servers are started", lambda: len(self.left()) > 4)
            demo.send_signal(signal.SIGINT)
            said = demo.communicate(timeout=PATIENCE)[1]
        self.assertEqual(demo.returncode, 130, said)
        wait_for("nothing is left", lambda: not self.left())


class StaticQuorumTests(unittest.TestCase):
    def test_the_members_of_a_static_quorum_are_refused_with_the_command_that_upgrades_it(self):
        if not (HOME / "libs-3.9").is_dir():
            self.skipTest("KAFKA_HOME has no Kafka 3.9")
        started = subprocess.run([HOME / "kafka-start"], env={**os.environ, "KAFKA_VERSION": "3.9"}, stdout=subprocess.PIPE, text=True, check=True)
        bootstrap, folder = started.stdout.split()
        port = int(bootstrap.split(":")[1])
        properties = dict(line.split("=", 1) for line in pathlib.Path(folder, "1/meta.properties").read_text().splitlines() if "=" in line)
        disk, cluster = properties["directory.id"], properties["cluster.id"]
        try:
            with KraftMuster() as muster:
                cases = {"static": (1, port + 100, cluster, "the controllers are a static quorum, whose members cannot be changed; upgrade it with"),
                         "broker": (1, port, cluster, "this is the listener of a broker"),
                         "number": (2, port + 100, cluster, "this is the server 1 of Kafka, and the node's is 2"),
                         "other": (1, port + 100, CLUSTER[::-1], f"it belongs to the Kafka cluster {cluster}, and the disk")}
                said = {name: muster.beside(name, number, f"127.0.0.1:{address}", disk=disk, cluster_id=known)
                        for name, (number, address, known, _) in cases.items()}
                for name, (*_, sentence) in cases.items():
                    with self.subTest(name):
                        wait_for(sentence, lambda name=name, sentence=sentence: sentence in said[name].read_text())
                # This release accepts the upgrade, and stays static.
                subprocess.run([HOME / "kafka-tool", "org.apache.kafka.tools.FeatureCommand", "--bootstrap-server", bootstrap, "upgrade",
                                "--feature", "kraft.version=1"], env={**os.environ, "KAFKA_VERSION": "3.9"}, check=True)
                later = muster.beside("upgraded", 1, f"127.0.0.1:{port + 100}", disk=disk, cluster_id=cluster)
                wait_for("it is still called static", lambda: cases["static"][3] in later.read_text())
                self.assertNotIn("--data", later.read_text())
        finally:
            subprocess.run([HOME / "kafka-stop", folder, "--delete"], stdout=subprocess.DEVNULL)
