"""Tests rolling upgrades: this program and a released one use the same log."""
import json
import os
import pathlib
import subprocess

import pytest
from fixtures import released
from manager import test_managers
from fixtures.patience import PATIENCE, wait_for
from agent.harness import FileMuster
from fixtures.built import MUSTER

NEW = MUSTER


def in_both_orders(test):
    """Runs a test twice: with the released program first, and with it second."""
    def run(self):
        for order in ((self.old, NEW), (NEW, self.old)):
            with self.subTest(order=str(order)):
                test(self, *order)
    return run


class Upgrade:
    """The release with this number is built, unless MUSTER_RELEASED names a program."""
    number = 0

    def setUp(self):
        self.old = pathlib.Path(os.environ.get("MUSTER_RELEASED") or released.program(self.number)).resolve()

    def test_a_manager_takes_over_from_a_released_one(self):
        with test_managers.World(4) as world:
            one = world.start([self.old, "manager", "--checkpoint-interval", "1s"])
            world.wait_for_journal()
            world.found()
            self.say(world, 5)
            other = world.start([NEW, "manager", "--checkpoint-interval", "1s"])
            self.say(world, 20)
            world.kill(one)
            self.say(world, 5)
            self.check(world, len(world.clusters))
            self.assertEqual(world.stop(other), 0)
            # This manager reads what both versions have written, including snapshots.
            again = world.start([NEW, "manager", "--checkpoint-interval", "1s"])
            self.say(world, 5)
            self.check(world, len(world.clusters))
            self.assertEqual(world.stop(again), 0)
            self.audit(world)

    def test_both_versions_decide_each_input_once_when_each_thinks_that_it_is_alone(self):
        with test_managers.World(4) as world:
            # The released manager begins, because it stops a cluster at the first seats of the other one.
            managers = [world.start([self.old, "manager", "--manager-group", "old", "--checkpoint-interval", "1s"])]
            world.wait_for_journal()
            world.found()
            self.check(world, len(world.clusters))
            managers.append(world.start([NEW, "manager", "--manager-group", "new", "--checkpoint-interval", "1s"]))
            self.say(world, 40)

            def have_both_decided():
                audit = world.audit()
                return len(audit.authors(audit.decisions)) == 2 or self.say(world, 5)

            # On a busy machine, one of them may begin late.
            wait_for("both versions decide", have_both_decided)
            self.check(world, len(world.clusters))
            for manager in managers:
                self.assertEqual(world.stop(manager), 0)
            self.audit(world)

    @in_both_orders
    def test_agents_of_one_version_carry_out_what_managers_of_the_other_decide(self, manager, agents):
        with FileMuster(manager) as muster:
            muster.program = agents
            group = muster.group("n1", "n2", "n3")
            muster.settled("n1", "n2", "n3")
            muster.agents["n4"] = muster.beside_file("n4")
            # Commands read the journal, so they have the version of the manager.
            muster.program = manager
            muster.wait("kv", "node/n4=up")
            muster.run("add", "n4", "--cluster", "kv", "--timeout", "5m")
            self.assertEqual(group.members.get("n4"), "voter")
            # The agent is upgraded or downgraded, and continues with the same files of the node.
            muster.agents["n4"].terminate()
            muster.agents["n4"].wait(timeout=PATIENCE)
            muster.agents["n4"] = muster.beside_file("n4")
            muster.wait("kv", "node/n4=up")
            muster.run("remove", "n4", "--cluster", "kv", "--timeout", "5m")
            self.assertNotIn("n4", group.members)
            self.assertEqual(muster.ask("node", "n4", "--cluster", "kv")["start"], "2")

    def test_a_released_manager_stops_at_seats_and_leaves_the_journal_intact(self):
        if self.number > 2:
            self.skipTest("this release knows seats")
        with FileMuster() as muster:
            muster.group("n1", "n2", "n3")
            muster.settled("n1", "n2", "n3")
            muster.agents["n4"] = muster.beside_file("n4")
            muster.wait("kv", "node/n4=up")
            muster.run("add", "n4", "--cluster", "kv", "--timeout", "5m")
            before = muster.ask("verify")["accepted"]
            muster.start("old", [self.old, "manager", "--manager-group", "old", "--log-level", "info"])
            # The first release takes an unknown event for damage. Only its commands say so.
            is_first = b" 0.2.0" in subprocess.check_output([self.old, "version"])
            sentence = "works on partition" if is_first else "upgrade this program"
            wait_for("it has read the journal", lambda: sentence in (muster.folder / "old.txt").read_text())
            if is_first:
                done = subprocess.run([self.old, "nodes", "--cluster", "kv"], capture_output=True, text=True, timeout=PATIENCE, env=muster.environment)
                self.assertRegex(done.stderr, "is damaged: .*seatsWanted")
            audit = muster.ask("verify")
            self.assertEqual((audit["findings"], audit["void"]), ([], 0))
            self.assertGreaterEqual(audit["accepted"], before)

    def say(self, world, rounds):
        """Publishes starts of nodes. Each must be decided."""
        for number in range(rounds):
            world.publish([cluster.restart(1 + number % 2) for cluster in world.clusters for _ in range(3)])
        world.observe()

    def audit(self, world):
        """Checks that the journal has no errors, except decisions that changed between the versions."""
        def ask(*words):
            done = subprocess.run([NEW, *words], capture_output=True, text=True, timeout=PATIENCE, env=world.environment)
            self.assertIn(done.returncode, (0, 9), done.stderr)
            return done.stdout

        version = ask("version").split()[1]
        findings = json.loads(ask("verify", "-o", "json"))["findings"]
        self.assertEqual([each for each in findings if each["kind"] != "decidedOtherwise" or each["version"] == version], [])


# pytest gives no parameters to a class of unittest, so each release gets a class.
for number in released.RELEASES:
    name = f"Release{number}Tests"
    marks = [pytest.mark.step(f"rolling-upgrade-{number}", "upgrades"), pytest.mark.timeout(3600)]
    globals()[name] = type(name, (Upgrade, test_managers.JournalCase), {"number": number, "pytestmark": marks})
