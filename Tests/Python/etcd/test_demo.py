"""Tests `muster demo etcd`: complete runs and interrupted ones."""
import contextlib
import datetime
import json
import os
import re
import shutil
import signal
import socket
import sqlite3
import subprocess

import pytest
from fixtures.demo_case import DemoCase
from fixtures.fleet import rows
from fixtures.patience import PATIENCE, STORY_LIMIT, wait_for
from fixtures.built import MUSTER

pytestmark = pytest.mark.step("demo-etcd", "etcd")

# Values of the demo: its removal delay, and a time that is longer than every deadline.
DELAY, AGES = 10, 20
PARTS = ["form", "join", "restart", "return", "lose", "leader", "replace", "manager", "agent", "two", "drift", "silence"]


def moment(text):
    return datetime.datetime.fromisoformat(text).timestamp()


class Journal:
    """The journal's events, assigned to the parts of the demo by time."""

    def __init__(self, lines, parts):
        self.events = []
        for line in lines.splitlines():
            event = json.loads(line)
            event.setdefault("node", None)
            self.events.append((moment(event["time"]), event))
        self.spans = {part["part"]: (moment(part["began"]), moment(part["began"]) + part["done"] / 1000) for part in parts}

    def of(self, part):
        """The events from the beginning to the end of the part, with their times."""
        first, last = self.spans[part]
        return [(at, event) for at, event in self.events if first <= at <= last]

    def commands(self, part):
        found = [event for _, event in self.of(part) if event["event"] == "commandIssued"]
        return [f"{next(word for word in event['sentence'].split() if word.endswith(('Member', 'Leadership', 'Node')))} {event['node']}"
                for event in found]


class DemoTests(DemoCase):
    DATA = "e{}/etcd"

    def setUp(self):
        super().setUp()
        self.words = [MUSTER, "demo", "etcd", *self.place]

    def ask(self, *words):
        done = subprocess.run([MUSTER, *words, "--log", f"sqlite:{self.folder}/muster.db"], capture_output=True, text=True, timeout=PATIENCE)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def test_the_whole_story_comes_to_its_end_each_part_as_it_must(self):
        told, said = self.tell()
        parts = {part["part"]: part for part in told["parts"]}
        listed = json.loads(subprocess.run([MUSTER, "demo", "etcd", "--list", "-o", "json"], capture_output=True, timeout=PATIENCE).stdout)
        self.assertEqual([part["part"] for part in told["parts"]], [part["part"] for part in listed["parts"]])
        self.assertEqual(list(parts), PARTS)
        journal = Journal(self.ask("log", "--cluster", "kv", "-o", "jsonl"), told["parts"])
        for name, part in parts.items():
            with self.subTest(part=name):
                self.assertIn(f", {name}: {part['sentence']}", said)
                self.assertIn(f"{part['end']}: ", said)
                node = part["look"].removeprefix("muster why ")
                self.assertIn(node, self.ask("why", node, "--cluster", "kv"))
                # The reported commands must be those in the journal between the beginning of this part and the next
                # one.
                self.assertEqual(list(dict.fromkeys(journal.commands(name))), part["commands"])
                getattr(self, f"check_{name}")(part, journal)
        self.assertLessEqual(sum(part["written"] for part in parts.values()), told["written"])
        self.assertGreater(told["written"], 500)
        self.ask("verify")
        # No agent has begun a command twice, even if it was killed meanwhile.
        begun = [command for file in self.folder.glob("e*/muster-agent.txt")
                 for command in re.findall(r"carries out \w+ command=(\S+)", file.read_text())]
        self.assertEqual(len(begun), len(set(begun)))
        self.assertGreaterEqual(len(begun), sum(len(part["commands"]) for part in parts.values()))

    def tell(self, *words):
        """Runs the demo to its end and returns its result and its output."""
        done = subprocess.run([*self.words, *words, "-o", "json"], capture_output=True, text=True, timeout=STORY_LIMIT)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        wait_for("nothing is left", lambda: not self.left())
        return json.loads(done.stdout), done.stderr

    def commanded(self, part, *actions):
        """Checks that the part changed one node with these commands in their safe order, and returns the name of the node."""
        found = [command.split() for command in part["commands"] if not command.startswith("transferLeadership")]
        self.assertEqual([action for action, _ in found], list(actions))
        (node,) = {node for _, node in found}
        return node

    def down(self, journal, name, node):
        """How long the node was down before the command for its removal."""
        (since,) = [at for at, event in journal.of(name) if event["event"] == "nodeDown" and event["node"] == node]
        commanded = min(at for at, event in journal.of(name)
                        if event["event"] == "commandIssued" and event["node"] == node and "removeMember" in event["sentence"])
        return round(commanded - since, 3)

    def check_form(self, part, journal):
        self.assertEqual(part["commands"], [])

    def check_join(self, part, journal):
        one = ["addMember", "startMember", "promoteMember"]
        # The commands of the two nodes may alternate.
        by_node = sorted(part["commands"], key=lambda command: command.split()[1])
        self.assertEqual(by_node, [f"{action} {node}" for node in ("e4", "e5") for action in one])
        for node in ("e4", "e5"):
            steps = [text for _, event in journal.of("join") if event["node"] == node and event["event"] == "stepDone"
                     for text in [event["sentence"]]]
            places = [next(place for place, text in enumerate(steps) if result in text)
                      for result in ("it is a member", "the server runs", "it has caught up", "it is a voter")]
            self.assertEqual(places, sorted(places), steps)

    def check_restart(self, part, journal):
        self.assertEqual(part["commands"], [])
        started = [event["node"] for _, event in journal.of("restart") if event["event"] == "nodeStarted"]
        self.assertEqual(sorted(started), ["e1", "e2", "e3", "e4", "e5"])

    def check_return(self, part, journal):
        self.assertEqual(part["commands"], [])
        # The leader may reach the server before the agent is heard. That blocks the removal.
        removal = [event["event"] for _, event in journal.of("return") if event["event"].startswith("removal")]
        self.assertEqual([event for event in removal if event != "removalBlocked"], ["removalScheduled", "removalCancelled"])

    def check_lose(self, part, journal):
        node = self.commanded(part, "removeMember")
        self.assertGreaterEqual(self.down(journal, "lose", node), DELAY)

    def check_leader(self, part, journal):
        node = self.commanded(part, "removeMember", "stopMember")
        self.assertNotIn(f"{node} leads", part["end"])

    def check_replace(self, part, journal):
        self.commanded(part, "removeMember", "addMember", "startMember", "promoteMember")
        self.assertEqual(len([1 for _, event in journal.of("replace") if event["event"] == "nodeStarted"]), 1)

    def check_manager(self, part, journal):
        self.commanded(part, "addMember", "startMember", "promoteMember")
        authors = [json.loads(value)["decision"]["manager"]["id"]
                   for _, value in rows(self.folder / "muster.db", "journal") if "decision" in json.loads(value)]
        self.assertEqual(len(set(authors)), 2)

    def check_agent(self, part, journal):
        node = self.commanded(part, "addMember", "startMember", "promoteMember")
        # The first start was killed during its command, so nobody reported the result. The check above shows that it
        # was not begun twice.
        started = [event["sentence"] for _, event in journal.of("agent") if event["event"] == "nodeStarted" and event["node"] == node]
        self.assertEqual([sentence[-2] for sentence in started], ["1", "2"])
        said = [f"{event['event']} {event['sentence']}" for _, event in journal.of("agent") if event["node"] == node]
        places = [next(place for place, text in enumerate(said) if all(word in text for word in words))
                  for words in (("commandIssued", "startMember"), ("nodeStarted", "start 2)"), ("stepDone", "the server runs"))]
        self.assertEqual(places, sorted(places), said)

    def check_two(self, part, journal):
        found = [command.split() for command in part["commands"]]
        self.assertEqual([action for action, _ in found], ["removeMember"] * 2)
        for _, node in found:
            self.assertGreaterEqual(self.down(journal, "two", node), DELAY)

    def check_drift(self, part, journal):
        self.commanded(part, "stopMember")
        # A removed member, an added member, and the removal of the added one.
        self.assertEqual(len([1 for _, event in journal.of("drift") if event["event"] == "driftDetected"]), 3)

    def check_silence(self, part, journal):
        self.assertEqual(part["commands"], [])
        began = moment(part["began"])
        with contextlib.closing(sqlite3.connect(f"file:{self.folder}/muster.db-heartbeats?mode=ro", uri=True)) as base:
            beats = [time / 1000 for (time,) in base.execute("SELECT time FROM records WHERE topic = 'heartbeats' ORDER BY time")]
        # No node was heard during this time.
        self.assertGreater(max(after - before for before, after in zip(beats, beats[1:]) if after > began), AGES)
        # When the log is back, each node has three leases to be heard again.
        self.assertNotIn("nodeDown", [event["event"] for _, event in journal.of("silence")])

    def test_one_part_is_told_alone_and_what_it_needs_is_made_first(self):
        told, said = self.tell("--part", "leader")
        self.assertEqual([part["part"] for part in told["parts"]], ["form", "leader"])
        self.assertIn("one more machine is added before the next part", said)
        self.check_leader(told["parts"][1], None)
        nodes = {node["node"]: node["membership"] for node in told["nodes"]}
        self.assertEqual(sorted(nodes.values()), ["member", "member", "member", "removed"])

    def test_a_port_that_is_in_use_is_named(self):
        place = self.folder / "temporary"
        place.mkdir()
        words = [word for word in self.words if word not in ("--folder", self.folder)]
        with socket.create_server(("127.0.0.1", int(self.words[-1]) + 3)) as taken:
            done = subprocess.run(words, capture_output=True, text=True, timeout=PATIENCE, env={**os.environ, "TMPDIR": str(place)})
            self.assertNotEqual(done.returncode, 0, done.stdout)
            self.assertIn(f"port {taken.getsockname()[1]} of this machine is already in use", done.stderr)
            self.assertIn("--port", done.stderr)
        self.assertEqual(list(place.iterdir()), [])

    def test_a_story_that_is_stopped_says_so_and_leaves_no_process_whenever_that_is(self):
        # The demo is stopped before anything has started, while servers start, while a hook waits, while a machine is
        # lost, while all processes are paused, and while etcdctl changes the members.
        moments = [("export MUSTER_LOG", ["lose"], signal.SIGINT, 130), ("e2: is up", ["lose"], signal.SIGTERM, 143),
                   ("the manager is killed now", ["manager"], signal.SIGINT, 130), ("is down", ["lose"], signal.SIGHUP, 143),
                   ("nobody can reach the log", ["silence"], signal.SIGINT, 130),
                   ("etcdctl member remove", ["drift"], signal.SIGINT, 130)]
        for sentence, parts, number, status in moments:
            with self.subTest(sentence):
                self.stopped(sentence, parts, number, status)

    def stopped(self, sentence, parts, number, status):
        """Stops the demo when it prints the sentence.

        It must exit with the status, print the path of its log, and leave no process.
        """
        self.neighbours.lose(self.folder)
        words = [word for part in parts for word in ("--part", part)]
        process = subprocess.Popen([*self.words, *words], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        try:
            self.assertTrue(any(sentence in line for line in process.stdout), "it came to its end without saying that")
            process.send_signal(number)
            said = process.communicate(timeout=PATIENCE)[1]
        finally:
            process.kill()
            process.wait()
        self.assertEqual(process.returncode, status, said)
        self.assertIn("the demonstration was stopped before its end", said)
        self.assertIn(f"sqlite:{self.folder}/muster.db", said)
        self.assertEqual(self.left(), [])

    def test_who_is_told_to_stop_twice_leaves_no_process_either(self):
        process = subprocess.Popen([*self.words, "--part", "manager"], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        try:
            self.assertTrue(any("the manager is killed now" in line for line in process.stdout))
            process.send_signal(signal.SIGINT)
            process.send_signal(signal.SIGTERM)
            process.communicate(timeout=PATIENCE)
        finally:
            process.kill()
            process.wait()
        self.assertIn(process.returncode, (130, 143))
        wait_for("nothing is left", lambda: not self.left())

    def test_where_a_program_is_missing_that_is_said_and_nothing_is_left(self):
        tools = self.folder / "tools"
        tools.mkdir()
        (tools / "etcd").symlink_to(shutil.which("etcd"))
        place = self.folder / "temporary"
        place.mkdir()
        for path, more, sentence in (
                ("/nowhere", [], "there is no program etcd\n  install it, on Debian with: apt-get install etcd-server"),
                (tools, [], "there is no program etcdctl\n  install it, on Debian with: apt-get install etcd-client"),
                (tools, ["--part", "drift"], "there is no program etcdctl")):
            with self.subTest(sentence, more=more):
                done = subprocess.run([MUSTER, "demo", "etcd", *more], capture_output=True, text=True, timeout=PATIENCE,
                                      env={**os.environ, "PATH": str(path), "TMPDIR": str(place)})
                self.assertEqual((done.returncode, done.stdout), (1, ""), done.stderr)
                self.assertIn(sentence, done.stderr)
                self.assertEqual(list(place.iterdir()), [])
