"""Runs the commands of the README as a reader types them, and compares what they print with what it shows.

The example with Kafka runs if MUSTER_TEST_KAFKA has the address of a broker. guides/transcript.py explains the form of the examples.
"""
import os
import pathlib
import re
import signal
import subprocess
import tempfile
import time
import unittest
import uuid

import pytest
from fixtures.built import MUSTER
from fixtures.patience import PATIENCE, STORY_LIMIT, free_ports, wait_for
from fixtures.programs import succeed_in_python
from guides.reader import Terminal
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
FURTHER_COMMANDS = [
    "publish node-up --node n1", "publish node-up --node n2", "publish synced --node n2", "configure --removal-delay 1m",
    "publish node-down --node n2", "wait --for node/n2=removed --timeout 2m", "why n2", "members --since 1h", "replay", "verify",
]
EXAMPLES = Page(ROOT / "README.md").examples
# The commands that only look. A reader types more slowly than Muster decides, so these may be repeated.
QUERIES = ("curl ", "muster why ")
ENDING = "kill $(jobs -p) $(cat nginx.pid)"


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

    def start(self, command: str) -> tuple[subprocess.Popen[bytes], pathlib.Path]:
        """Runs a command in a terminal of its own. Returns the file with its output."""
        output = self.folder / f"{uuid.uuid4()}.txt"
        with output.open("w") as file:
            return subprocess.Popen(["bash", "-c", f"exec {command}"], cwd=self.folder, env=self.environment, stdout=file), output

    def type(self, command: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(["bash", "-c", command], cwd=self.folder, env=self.environment, capture_output=True, text=True,
                              timeout=STORY_LIMIT, check=False)


class ReadmeTests(unittest.TestCase):
    """The stories take up to 20 seconds, so they run at the same time."""

    reader: Reader
    stories: dict[str, tuple[subprocess.Popen[bytes], pathlib.Path]]

    @classmethod
    def setUpClass(cls) -> None:
        cls.reader = Reader(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="muster-readme-")))
        on_kafka = f"scripts/run --log {EXAMPLE_LOG}"
        assert f"`{on_kafka}`" in README
        commands = {"here": "scripts/run --stay --log sqlite:.build/demo.db", "raft": "scripts/run --raft --log sqlite:raft.db"}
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

    def test_the_story_stays_for_further_commands(self) -> None:
        self.check_story("here")
        for command in FURTHER_COMMANDS:
            done = self.reader.type(f"MUSTER_CLUSTER=orders .build/debug/muster {command} --log sqlite:.build/demo.db")
            self.assertEqual(done.returncode, 0, f"{command}\n{done.stdout}{done.stderr}")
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


def follow_the_example(folder: pathlib.Path, log: str | None) -> None:
    """Types the example with nginx, on free ports."""
    ports = sorted(free_ports(3))
    # The example computes the servers' ports from their numbers.
    changes = {"808$n": "${ports[n]}"} | {f"808{number}": str(port) for number, port in enumerate(ports)}
    changes |= {"sqlite:muster.db": log} if log else {}

    def adapted(text: str) -> str:
        return re.sub("|".join(map(re.escape, changes)), lambda found: changes[found[0]], text)

    environment = {name: value for name, value in os.environ.items() if not name.startswith("MUSTER_")}
    environment |= {"PATH": f"{MUSTER.parent}:{os.environ['PATH']}:/usr/sbin", "XDG_STATE_HOME": str(folder / "state")}
    (folder / "nginx.conf").write_text(adapted(Page(ROOT / "README.md").block("nginx")))
    with Terminal([], environment) as terminal:
        terminal.type(f"cd {folder}; ports=({' '.join(map(str, ports))})")
        try:
            for example in EXAMPLES:
                shown, end = list(map(adapted, example.shown)), time.monotonic() + (PATIENCE if example.command.startswith(QUERIES) else 0)
                while not agrees(shown, printed := terminal.type(adapted(example.command))) and time.monotonic() < end:
                    time.sleep(0.5)
                assert terminal.code == 0 and agrees(shown, printed), "\n".join([example.command, *printed])
            wait_for("w2 has left the file", lambda: (folder / "web.inc").read_text() == adapted("server 127.0.0.1:8081;\n"))
        finally:
            print(*terminal.type(f"{ENDING}; wait; tail *.log"), sep="\n")
            wait_for("nginx has ended", lambda: not (folder / "nginx.pid").exists())


def test_two_servers_behind_nginx_take_ten_commands(tmp_path: pathlib.Path) -> None:
    assert len(EXAMPLES) <= 10 and f"`{ENDING}`" in README
    follow_the_example(tmp_path, None)


def test_the_example_is_the_same_on_kafka(tmp_path: pathlib.Path, kafka: str) -> None:
    follow_the_example(tmp_path, f"kafka://{kafka}/readme-{uuid.uuid4().hex}")


class ComparisonTests(unittest.TestCase):
    def test_other_blocks_only_name_scripts_that_exist(self) -> None:
        lines = [line for block in re.findall(r"(?ms)^```sh\n(.*?)^```", README) for line in block.splitlines()]
        self.assertLessEqual({"scripts/run", "scripts/test"}, {line.split()[0] for line in lines})
        for line in lines:
            self.assertTrue(os.access(ROOT / line.split()[0], os.X_OK), line)
