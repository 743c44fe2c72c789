"""Tests a manager with clusters whose nodes are in many groups: nodes join, die, leave and are removed."""
import contextlib
import json
import os
import pathlib
import subprocess
import tempfile
import time
import unittest

import pytest
from fixtures import built, large_fleet
from serving.browser import Browser
from serving.served import WAIT, World

pytestmark = pytest.mark.step("large-clusters", "serving")

MUSTER = str(built.MUSTER)
POLICY = ["--join-policy", "listed", "--heartbeat-interval", "1s", "--lease", "3s", "--trust-delay", "1s", "--removal-delay", "10s",
          "--stabilization", "1s", "--observation-interval", "1s", "--voters-max", "99", "--voters-min", "2"]
# The time limit for each change in seconds, sufficient for a slow machine.
LIMIT = 600


class LargeClusterTests(unittest.TestCase):
    def setUp(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        self.environment = {**os.environ, "MUSTER_LOG": f"sqlite:{self.folder}/muster.db", "MUSTER_CLUSTER": "c"}
        with open(self.folder / "manager.txt", "w") as output:
            self.manager = subprocess.Popen([MUSTER, "manager", "--partitions", "1", "--allow-short-removal-delay"],
                                            stdout=output, stderr=subprocess.STDOUT, env=self.environment)
        stack.callback(self.manager.wait, LIMIT)
        stack.callback(self.manager.terminate)
        self.wait("a log", lambda: (self.folder / "muster.db").exists() and self.muster("quarantine", "list", may_fail=True) is not None)

    def muster(self, *words, may_fail=False):
        done = subprocess.run([MUSTER, *words, "-o", "json"], env=self.environment, capture_output=True, text=True, timeout=LIMIT)
        if done.returncode and not may_fail:
            self.fail(f"{words}: {done.stdout} {done.stderr}")
        return None if done.returncode else json.loads(done.stdout)

    def wait(self, what, is_true):
        begun = time.monotonic()
        while not is_true():
            self.assertLess(time.monotonic() - begun, LIMIT, f"{what} took too long\n{self.log()}")
            self.assertIsNone(self.manager.poll(), self.log())
            time.sleep(0.2)
        print(f"  {time.monotonic() - begun:6.1f} s  {what}", flush=True)

    def log(self):
        return (self.folder / "manager.txt").read_text()[-2000:]

    def groups(self):
        return (self.muster("groups", may_fail=True) or {"groups": []})["groups"]

    def node(self, name):
        return next((node for node in self.muster("nodes")["nodes"] if node["node"] == name), {})

    def join(self, fleet, node, count):
        """A new node joins `count` groups, those with the fewest members."""
        fleet.start(node)
        self.wait("a node is known", lambda: self.node(node))
        with fleet.lock:
            wanted = sorted(fleet.groups, key=lambda name: len(fleet.groups[name].members))[:count]
        self.muster("add", node, "--no-wait", *[word for group in wanted for word in ("--group", group)])
        self.wait(f"a node joins {count} groups",
                  lambda: sum(node in group["voters"] for group in self.groups()) == count)

    def live(self, nodes, groups, voters, joined):
        with large_fleet.LargeFleet(MUSTER, self.folder / "muster.db", nodes, groups, voters, self.environment) as fleet:
            self.wait("all groups are known", lambda: len(self.groups()) == groups)
            self.muster("configure", *POLICY)
            dead, leaving, unwanted = fleet.nodes[:3]
            fleet.die(dead)
            self.wait("a dead node is suspected", lambda: self.node(dead)["status"] != "up")
            self.wait("it is down", lambda: self.node(dead)["status"] == "down")
            self.wait("it is removed", lambda: self.node(dead)["membership"] == "removed")
            self.join(fleet, "x1", joined)
            fleet.leave(leaving)
            self.wait("a leader leaves", lambda: self.node(leaving)["membership"] == "removed")
            self.join(fleet, "x2", joined)
            begun = time.monotonic()
            self.muster("remove", unwanted, "--timeout", "5m")
            print(f"  {time.monotonic() - begun:6.1f} s  a request is answered")
            self.wait("the node is removed", lambda: self.node(unwanted)["membership"] == "removed")
            self.assertEqual(self.muster("quarantine", "list")["records"], [])

    def test_placement_shows_the_progress_and_the_end_of_a_copy(self):
        with large_fleet.LargeFleet(MUSTER, self.folder / "muster.db", 4, 1, 3, self.environment) as fleet:
            say, begun, stalled = fleet.say, time.monotonic(), []

            def copy():
                copied = 25_000_000 + int(((stalled[0] if stalled else time.monotonic()) - begun) * 100)
                return {"group": "group-00000", "bytes": str(copied), "bytesTotal": "100000000"}

            fleet.receive = lambda command: None
            fleet.say = lambda kind, node, **data: say(kind, node, **data, **({"copies": [copy()]} if (kind, node) == ("heartbeat", "n003") else {}))
            self.wait("the group is known", self.groups)
            self.muster("configure", "--join-policy", "open", "--replicas", "3", "--trust-delay", "1s")
            self.wait("the move is accepted", lambda: self.muster("move", "group-00000", "--from", "n001", "--to", "n003", "--no-wait", may_fail=True)
                      and self.muster("placement")["moves"])
            self.wait("the copy is shown", lambda: self.muster("placement")["moves"][0].get("copied") == 25)
            self.wait("its end is predicted", lambda: (move := self.muster("placement")["moves"][0]).get("end", "") > move["began"])
            page = self.muster("placement")
            self.assertEqual([(node["coming"], node["going"]) for node in page["nodes"]], [(0, 0), (0, 1), (0, 0), (1, 0)])
            stalled.append(time.monotonic())
            self.wait("a stalled copy has no end", lambda: all("end" not in move for move in self.muster("placement")["moves"]))

    def test_the_console_shows_the_replicas_of_5000_groups_on_100_nodes(self):
        world = World(MUSTER, members=False)
        self.addCleanup(world.close)
        with large_fleet.LargeFleet(MUSTER, world.file, 100, 5000, 3, world.environment), Browser() as page:
            world.muster("configure", "--replicas", "3", "--placement", "observe", *WAIT)
            self.wait("all groups are known", lambda: json.loads(world.server.get("/api/v1/placement?cluster=c")[1]).get("groups") == 5000)
            page.open(f"http://127.0.0.1:{world.server.port}/#/c/replicas")
            page.shows("3 replicas each")
            page.until("each node has a square", lambda: page.run("document.querySelectorAll('.map a').length") == 100)
            self.assertEqual(page.complaints, [])

    def test_few_nodes_in_many_groups(self):
        self.live(6, 2000, 3, joined=2000)

    def test_many_nodes_and_groups(self):
        self.live(100, 5000, 3, joined=150)

    def test_all_nodes_in_all_groups(self):
        self.live(15, 100, 15, joined=100)
