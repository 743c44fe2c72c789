#!/usr/bin/env python3
"""Tests examples/etcd-watch with a real etcd.

  test_etcd.py MUSTER       MUSTER is the built program

An etcd with three members is observed as three clusters of one log. The clusters have different policies, so the test
can compare their decisions.
"""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest
import uuid

import stoppable
from etcd_cluster import EtcdCluster
from patience import PATIENCE, wait_for

ROOT = pathlib.Path(__file__).resolve().parents[3]
MUSTER = "muster"
TIMES = ["--heartbeat-interval", "1s", "--lease", "4s", "--observation-interval", "1s", "--observation-age-max", "4s",
         "--removal-delay", "12s", "--stabilization", "1s"]
# The observer is a script that starts many programs for each report, so it needs more time than an agent.
OBSERVER_TIMES = ["--heartbeat-interval", "1s", "--lease", "16s", "--observation-interval", "1s", "--observation-age-max", "16s",
                  "--removal-delay", "48s", "--stabilization", "1s"]


class Muster:
    """A log, a manager and observers as processes. The end of the context stops them."""

    def __init__(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="muster-test-"))
        self.environment = {**os.environ, "MUSTER_LOG": f"sqlite:{self.folder}/muster.db", "MUSTER": str(MUSTER),
                            "MUSTER_AS": "test"}
        self.processes = []

    def __enter__(self):
        self.start("manager", [MUSTER, "manager", "--allow-short-removal-delay"])
        wait_for("the log has a journal", self.has_journal)
        return self

    def has_journal(self):
        """Whether the manager has created the journal. Its topics exist a little earlier, but no request works then."""
        return (self.run("topics", "list", check=False).returncode == 0
                and "no journal yet" not in self.run("nodes", check=False).stderr)

    def __exit__(self, kind, *_):
        if kind:
            print(self.decided(), self.said(), file=sys.stderr)
        for process in reversed(self.processes):
            process.terminate()
        for process in self.processes:
            try:
                process.wait(timeout=PATIENCE)
            except subprocess.TimeoutExpired:
                process.kill()
                process.wait()
        shutil.rmtree(self.folder, ignore_errors=True)

    def start(self, name, command):
        with open(self.folder / f"{name}.txt", "ab") as output:
            self.processes.append(subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, env=self.environment))

    def watch(self, cluster, endpoints, waiting=None):
        more = ["--waiting", f"{waiting.name}={self.folder}/{waiting.name},{waiting.peer}"] if waiting else []
        self.start(f"watch-{cluster}", [ROOT / "examples/etcd-watch", "--cluster", cluster, "--endpoints", endpoints,
                                        "--every", "1", *more])

    def run(self, *arguments, check=True):
        done = subprocess.run([MUSTER, *arguments], capture_output=True, text=True, timeout=PATIENCE, env=self.environment)
        if check and done.returncode != 0:
            raise AssertionError(f"muster {' '.join(arguments)}: {done.returncode}\n{done.stdout}{done.stderr}{self.said()}")
        return done

    def request(self, *words, cluster="kv"):
        """Sends a request that has to be accepted. It does not wait for the end of the change."""
        name = uuid.uuid4().hex
        self.run(*words, "--cluster", cluster, "--id", name, "--no-wait")
        answer = self.run("wait", "--cluster", cluster, "--timeout", "5m", "--for", f"request/{name}=answered").stdout
        assert "refused" not in answer, answer

    def ask(self, *arguments):
        return json.loads(self.run(*arguments, "-o", "json").stdout)

    def decided(self):
        """The newest decisions of each cluster."""
        status = self.run("status", "-o", "json", check=False).stdout
        names = [each["cluster"] for each in json.loads(status or "{}").get("clusters", [])]
        return "".join(f"== {name}\n{self.run('log', '--cluster', name, check=False).stdout[-9000:]}" for name in names)

    def said(self):
        return "".join(f"== {path.name}\n{path.read_text()[-9000:]}" for path in sorted(self.folder.glob("*.txt")))

    def wait(self, cluster, *wishes, seconds=PATIENCE):
        arguments = [word for wish in wishes for word in ("--for", wish)]
        self.run("wait", "--cluster", cluster, "--timeout", f"{seconds}s", *arguments)

    def commands(self, cluster):
        return self.ask("commands", "--cluster", cluster)["commands"]


class EtcdTests(unittest.TestCase):
    def test_a_real_etcd_is_adopted_and_a_dead_member_answered_by_the_policy(self):
        with EtcdCluster(3) as etcd, Muster() as muster:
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


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    MUSTER = pathlib.Path(sys.argv.pop()).resolve()
    stoppable.main()
