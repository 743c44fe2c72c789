"""Runs the commands of the README as a reader types them, and compares what they print with what it shows.

The example with Kafka runs if MUSTER_TEST_KAFKA has the address of a broker. guides/transcript.py explains the form of the examples.
"""
import os
import pathlib
import re
import shlex
import signal
import subprocess
import tempfile
import time
import unittest
import uuid

import pytest
from fixtures.built import MUSTER
from fixtures.patience import PATIENCE, STORY_LIMIT, wait_for
from fixtures.programs import succeed_in_python
from guides.transcript import Page, agrees

pytestmark = [pytest.mark.step("readme", "ci"), pytest.mark.reads("Tests/MusterWireTests/golden/*")]

ROOT = pathlib.Path(__file__).resolve().parents[3]
README = (ROOT / "README.md").read_text()
KAFKA = os.environ.get("MUSTER_TEST_KAFKA")
EXAMPLE_LOG = "kafka://localhost:9092/demo"
# The lines of one screen, with room for the few lines that a stall of the machine adds.
SCREEN = 40
# What the README promises of the story, in this order.
STORY = [
    "follow n1 127.0.0.1:", "client 150 requests", "event n4: publishes muster.nodeUp.v1", "command n4: syncGroup", "command n4: addMember",
    ", n4 127.0.0.1:", "by n4; 0 lost; all have the same data", "kill -9", "event n1: publishes muster.nodeDown.v1",
    "command n1: removeMember", "0 lost", "why n1 was removed", "verify verdict intact", "rebuild the manager's live projection exactly",
]
RAFT_STORY = [
    "event n4: publishes muster.nodeUp.v1", "decision n4: starts to join", "command n4: syncGroup", "command n4: addMember",
    "decision n4: has joined", "command n4: removeMember", "decision n4: is removed", "rebuild the manager's live projection exactly",
]
EXAMPLES = Page(ROOT / "README.md").examples


class Reader:
    """A checkout in which the program is built, so that `scripts/run` only has to start it."""

    def __init__(self, folder: str) -> None:
        self.folder = pathlib.Path(folder)
        (self.folder / ".build/debug").mkdir(parents=True)
        (self.folder / ".build/debug/muster").symlink_to(MUSTER)
        (self.folder / "scripts").mkdir()
        start = (ROOT / "scripts/run").read_text().splitlines()[-1]
        (self.folder / "scripts/run").write_text(f"#!/bin/bash\nbuild=.build/debug\n{start}\n")
        (self.folder / "scripts/run").chmod(0o755)
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith("MUSTER_")} | {"TMPDIR": folder}
        self.exports: list[str] = []

    def start(self, command: str) -> tuple[subprocess.Popen[bytes], pathlib.Path]:
        """Runs a command in a terminal of its own. Returns the file with its output."""
        output = self.folder / f"{uuid.uuid4()}.txt"
        with output.open("w") as file:
            return subprocess.Popen(["bash", "-c", f"exec {command}"], cwd=self.folder, env=self.environment, stdout=file), output

    def type(self, command: str) -> subprocess.CompletedProcess[str]:
        done = subprocess.run(["bash", "-c", "\n".join([*self.exports, command])], cwd=self.folder, env=self.environment,
                              capture_output=True, text=True, timeout=STORY_LIMIT, check=False)
        if command.startswith("export "):
            self.exports.append(command)
        return done


class ReadmeTests(unittest.TestCase):
    """The stories take up to 20 seconds, so they run at the same time."""

    reader: Reader
    stories: dict[str, tuple[subprocess.Popen[bytes], pathlib.Path]]

    @classmethod
    def setUpClass(cls) -> None:
        cls.reader = Reader(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="muster-readme-")))
        here, on_kafka = (example.command for example in EXAMPLES if example.command.startswith("scripts/run"))
        assert "--stay" in here and EXAMPLE_LOG in on_kafka
        commands = {"here": here, "raft": "scripts/run --raft --log sqlite:raft.db"}
        if KAFKA:
            commands["kafka"] = on_kafka.replace(EXAMPLE_LOG, f"kafka://{KAFKA}/readme-{uuid.uuid4().hex}")
        cls.stories = {name: cls.reader.start(command) for name, command in commands.items()}
        for process, _ in cls.stories.values():
            cls.addClassCleanup(process.wait)
            cls.addClassCleanup(process.kill)

    def check_story(self, name: str, promised: list[str] = STORY) -> None:
        process, output = self.stories[name]
        wait_for("the story is told", lambda: "Try next" in output.read_text() or process.poll() is not None)
        told = output.read_text()
        self.assertRegex(" ".join(told.split()), ".*".join(map(re.escape, promised)))
        self.assertLessEqual(len(told.splitlines()), SCREEN, told)

    def test_the_story_and_the_examples_print_what_is_shown(self) -> None:
        self.check_story("here")
        typed = [example for example in EXAMPLES if not example.command.startswith("scripts/run")]
        self.assertLessEqual({"publish", "why", "replay"}, {shlex.split(example.command)[1] for example in typed})
        for example in typed:
            # A reader types more slowly than the manager decides. So a query may be repeated, but an event is published once.
            end = time.monotonic() + (0 if " publish " in example.command else PATIENCE)
            while not agrees(example.shown, (done := self.reader.type(example.command)).stdout.splitlines()) and time.monotonic() < end:
                time.sleep(0.5)
            said = f"{example.command}\n{done.stdout}{done.stderr}"
            self.assertTrue(done.returncode == 0 and agrees(example.shown, done.stdout.splitlines()), said)
        process, _ = self.stories["here"]
        process.send_signal(signal.SIGINT)
        self.assertEqual(process.wait(PATIENCE), 0)
        self.validate(".build/demo.db")

    def test_the_story_of_raft_is_an_option(self) -> None:
        self.check_story("raft", RAFT_STORY)
        self.assertEqual(self.stories["raft"][0].wait(PATIENCE), 0)
        self.validate("raft.db")

    def validate(self, log: str) -> None:
        """Independent validators check the schemas, the golden files, and each record of the story."""
        specs = ["--specs", os.environ["MUSTER_SPECS"]] if "MUSTER_SPECS" in os.environ else []
        succeed_in_python("project.validate", "--log", self.reader.folder / log, *specs)

    @pytest.mark.kafka
    def test_the_story_is_the_same_on_kafka(self) -> None:
        self.check_story("kafka")
        process, output = self.stories["kafka"]
        self.assertEqual(process.wait(PATIENCE), 0)
        self.assertIn(f"muster --log kafka://{KAFKA}/", output.read_text())


class ComparisonTests(unittest.TestCase):
    def test_other_blocks_only_name_scripts_that_exist(self) -> None:
        lines = [line for block in re.findall(r"(?ms)^```sh\n(.*?)^```", README) for line in block.splitlines()]
        self.assertLessEqual({"scripts/run", "scripts/test"}, {line.split()[0] for line in lines})
        for line in lines:
            self.assertTrue(os.access(ROOT / line.split()[0], os.X_OK), line)
