"""Runs the examples of docs/raft/reference/protocol.md and the consumer of docs/guides/follow.md, with a real Kafka and a manager."""
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import time
import unittest
import uuid

import pytest
from fixtures.patience import PATIENCE
from manager.test_managers import Kafka, World
from fixtures.built import MUSTER

pytestmark = [pytest.mark.step("kafka-publishing", "kafka"), pytest.mark.kafka]

GUIDE = pathlib.Path(__file__).resolve().parents[3] / "docs/raft/reference/protocol.md"
REACTING = GUIDE.parents[2] / "guides/follow.md"
TIMEOUT = PATIENCE


class PublishingTests(unittest.TestCase):
    def setUp(self):
        self.world = World(1, Kafka)
        self.addCleanup(self.world.__exit__, None)
        self.world.start()
        self.world.wait_for_journal()

    def snippet(self, language, file):
        if language != "python":
            return GUIDE.parents[3] / "examples/publishers" / file
        (text,) = re.findall(rf"^```{language}\n(.*?)^```$", GUIDE.read_text(), re.MULTILINE | re.DOTALL)
        path = self.world.folder / file
        path.write_text(text)
        return path

    def node(self, name):
        done = self.world.run("nodes", "-o", "json", check=False)
        found = json.loads(done.stdout)["nodes"] if done.returncode == 0 else []
        return next((node for node in found if node["node"] == name), None)

    def heartbeats(self, name):
        return [value for *_, value in self.world.log.records("heartbeats") if value and name.encode() in value]

    def surroundings(self, name):
        return {**os.environ, "BROKERS": self.world.log.servers, "PREFIX": self.world.log.prefix, "NODE": name,
                "DATA": str(self.world.folder / name)}

    def refuses(self, command):
        """Checks that the example reports missing topics and exits."""
        environment = self.surroundings("n1") | {"PREFIX": "absent"}
        done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=TIMEOUT)
        self.assertNotEqual(done.returncode, 0)
        self.assertRegex(done.stdout + done.stderr, "(?i)unknown topic|not present in metadata|timed out")

    def stops(self, name):
        return [value for *_, value in self.world.log.records("events") if value and name.encode() in value]

    def check(self, name, command, ends_itself=True):
        """Runs the example twice until its node is known and has sent three heartbeats.

        It must announce its stop, and no message may be refused. The second time it is the next start on the same store.
        """
        if ends_itself:
            self.refuses(command)
        stores = []
        for start in ("1", "2"):
            self.run_once(name, command, ends_itself, start)
            stores.append(self.node(name)["store"])
        self.assertEqual(stores[0], stores[1])

    def run_once(self, name, command, ends_itself, start):
        said = open(self.world.folder / f"{name}.txt", "w+b")
        self.addCleanup(said.close)
        process = subprocess.Popen(command, env=self.surroundings(name), stdout=said, stderr=said, start_new_session=True)
        try:
            limit = time.monotonic() + TIMEOUT
            before = len(self.heartbeats(name))
            while (self.node(name) or {}).get("start") != start or len(self.heartbeats(name)) < before + 3:
                said.seek(0)
                self.assertIsNone(process.poll(), said.read())
                self.assertLess(time.monotonic(), limit, f"{self.node(name)}, {len(self.heartbeats(name))} heartbeats")
                time.sleep(0.2)
            self.assertEqual(self.node(name)["status"], "up")
            said_before = len(self.stops(name))
            os.killpg(process.pid, signal.SIGTERM)
            process.wait(timeout=TIMEOUT)
            if ends_itself:
                self.assertEqual(len(self.stops(name)), said_before + 1)
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGKILL)
                process.wait()
        self.assertEqual(list(self.world.log.records("quarantine")), [])

    def test_the_shell(self):
        self.check("shell-1", ["sh", "-eu", self.snippet("sh", "publish.sh")])

    def test_python(self):
        self.check("python-1", [sys.executable, self.snippet("python", "publish.py")])

    def test_java(self):
        home = os.environ.get("KAFKA_DISTRIBUTION") or os.environ.get("KAFKA_HOME", "")
        if not shutil.which("javac") or not pathlib.Path(home, "libs").is_dir():
            self.skipTest("there is no compiler for Java, or Kafka's folder libs is not there")
        self.check("java-1", ["java", "-cp", f"{home}/libs/*", self.snippet("java", "Publish.java")])

    def test_swift(self):
        """The page refers to this example."""
        self.check("swift-1", [MUSTER.parent / "ClientService", self.world.log.url, "orders", "swift-1",
                               self.world.folder / "swift-1"], ends_itself=False)

    def test_reading_members(self):
        """The example that reads the topic `members` must print every node, including earlier ones."""
        text = next(text for text in re.findall(r"^```python\n(.*?)^```$", REACTING.read_text(), re.MULTILINE | re.DOTALL) if "confluent" in text)
        sample = self.world.folder / "members.py"
        sample.write_text(text)
        environment = {**os.environ, "BROKERS": self.world.log.servers, "PREFIX": self.world.log.prefix, "NODE": "reader"}
        for name in ("early", "late"):
            self.world.run("publish", "node-up", "--cluster", "orders", "--node", name, "--store", uuid.uuid4().hex, "--groups-version", "1")
            if name == "early":
                process = subprocess.Popen([sys.executable, sample], env=environment, stdout=subprocess.PIPE, text=True)
                self.addCleanup(process.stdout.close)
                self.addCleanup(process.wait)
                self.addCleanup(process.kill)
            self.assertEqual(process.stdout.readline(), f"{name} is now known\n")

    def test_what_is_malformed_lies_in_quarantine_with_its_reason(self):
        text = self.snippet("python", "publish.py").read_text()
        lame = self.world.folder / "lame.py"
        lame.write_text(text.replace('"blank": True, ', ""))
        environment = self.surroundings("lame-1")
        # A cluster is known after one correct message.
        self.world.run("publish", "node-reported-up", "--cluster", "orders", "--node", "n1")
        process = subprocess.Popen([sys.executable, lame], env=environment)
        try:
            limit = time.monotonic() + TIMEOUT
            while True:
                done = self.world.run("quarantine", "list", "-o", "json", check=False)
                if 'the field \\"blank\\" is missing' in done.stdout:
                    break
                self.assertLess(time.monotonic(), limit, done.stdout[-1000:])
                time.sleep(0.2)
        finally:
            process.kill()
            process.wait()
        self.assertIsNone(self.node("lame-1"))
