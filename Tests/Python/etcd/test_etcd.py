"""Tests examples/etcd-watch with a real etcd.

An etcd with three members is observed as three clusters of one log. The clusters have different policies, so the test
can compare their decisions.
"""
import pathlib
import unittest

import pytest
from etcd.etcd_cluster import EtcdCluster
from fixtures.patience import wait_for
from etcd.harness import EtcdMuster

pytestmark = pytest.mark.step("etcd-watch", "etcd")

ROOT = pathlib.Path(__file__).resolve().parents[3]
# The observer is a script that starts many programs for each report, so it needs more time than an agent.
OBSERVER_TIMES = ["--heartbeat-interval", "1s", "--lease", "16s", "--observation-interval", "1s", "--observation-age-max", "16s",
                  "--removal-delay", "48s", "--stabilization", "1s"]


class EtcdTests(unittest.TestCase):
    def test_a_real_etcd_is_adopted_and_a_dead_member_answered_by_the_policy(self):
        with EtcdCluster(3) as etcd, EtcdMuster() as muster:
            fourth = etcd.new_server()
            muster.watch("two", etcd.endpoints)
            muster.watch("three", etcd.endpoints, waiting=fourth)
            muster.watch("grown", etcd.endpoints, waiting=fourth)
            for cluster in ("two", "three", "grown"):
                muster.wait(cluster, "node/e1=member", "node/e2=member", "node/e3=member", "group/etcd=leader")
            self.adopts(muster)
            self.adds_in_the_order_of_etcd(muster, etcd)
            victim = etcd.leader()
            victim.kill()
            self.removes_the_dead(muster, etcd, victim)
            self.keeps_the_floor(muster, victim)
            self.replaces_the_dead(muster, etcd, victim)

    def adopts(self, muster):
        """Three healthy members: no command under any policy."""
        for cluster, least in (("two", "2"), ("three", "3"), ("grown", "3")):
            muster.run("configure", "--cluster", cluster, "--voters-min", least, *OBSERVER_TIMES)
            self.assertEqual(muster.commands(cluster), [])
        for cluster in ("two", "three", "grown"):
            members = muster.ask("nodes", "--cluster", cluster)["nodes"]
            self.assertEqual([each["node"] for each in members if each["membership"] == "member"], ["e1", "e2", "e3"])

    def adds_in_the_order_of_etcd(self, muster, etcd):
        """The leader adds the new node as a learner, and its server starts afterwards."""
        muster.request("add", "e4", cluster="grown")
        command = self.command_for_the_leader(muster, etcd, "grown")
        self.assertEqual((command["action"], command["node"]), ("addMember", "e4"))

    def command_for_the_leader(self, muster, etcd, cluster):
        """Waits until the current leader has the only command. If there is an election meanwhile, it gets the command later."""
        def found():
            commands = muster.commands(cluster)
            return [command["executor"] for command in commands] == [etcd.leader().name] and commands

        (command,) = wait_for("a command for the leader", found)
        return command

    def removes_the_dead(self, muster, etcd, victim):
        """If two voters are sufficient, the current leader gets the command to remove the dead one."""
        muster.wait("two", f"node/{victim.name}=down")
        command = self.command_for_the_leader(muster, etcd, "two")
        self.assertEqual((command["action"], command["node"]), ("removeMember", victim.name))
        why = muster.ask("why", victim.name, "--cluster", "two")
        (proof,) = [proof for decision in why["decisions"] for event in decision["events"]
                    if event.get("command") == command["id"] and "proofs" in event for proof in event["proofs"]]
        self.assertEqual((proof["healthyAfter"], proof["votersAfter"], proof["verdict"]), (2, 2, "allowed"))
        self.assertEqual(proof["leader"], command["executor"])

    def keeps_the_floor(self, muster, victim):
        """If three voters are wanted, the removal is due but blocked, and the reason is shown."""
        muster.wait("three", f"node/{victim.name}=down")

        def held():
            found = muster.ask("removals", "--cluster", "three")["removals"]
            return [each for each in found if each.get("blocked", {}).get("code") == "floor"]

        (removal,) = wait_for("the floor", held)
        self.assertEqual(removal["node"], victim.name)
        self.assertEqual(muster.commands("three"), [])

    def replaces_the_dead(self, muster, etcd, victim):
        """etcd refuses new members while a voter is unreachable.

        So the dead voter leaves before the waiting node is added.
        """
        muster.request("add", "e4", cluster="three")
        command = self.command_for_the_leader(muster, etcd, "three")
        self.assertEqual((command["action"], command["node"]), ("removeMember", victim.name))
        why = muster.run("why", victim.name, "--cluster", "three", "-o", "json").stdout
        self.assertIn('"replaceVoter"', why)
