#!/usr/bin/env python3
"""Tests that `muster status` and `muster why` blame the right member of a real etcd.

  test_blame.py MUSTER [-k NAME]      MUSTER is the built program
"""
import json
import pathlib
import re
import shutil
import signal
import sys
import time
import unittest

import stoppable
import test_etcd
from agents import Members, post
from patience import wait_for
from test_agents import Muster

TIMES = ["--heartbeat-interval", "1s", "--lease", "6s", "--stabilization", "1s", "--trust-delay", "1s"]


class BlameTests(unittest.TestCase):
    def setUp(self):
        self.etcd, self.muster = self.enterContext(Members(3)), self.enterContext(Muster())
        for server in self.etcd.servers:
            self.muster.beside(self.etcd, server)
        self.muster.wait("kv", "node/e1=member", "node/e2=member", "node/e3=member", "group/etcd=leader")
        self.muster.run("configure", "--cluster", "kv", "--voters-min", "3", *TIMES)
        self.muster.wait("kv", "group/etcd=healthy")
        self.leader = self.etcd.leader()
        self.follower = next(each for each in self.etcd.servers if each is not self.leader)

    def start_spare(self):
        spare = self.etcd.new_server()
        self.muster.beside(self.etcd, spare)
        self.muster.wait("kv", "node/e4=up")
        return spare

    def output(self, *words):
        return self.muster.run(*words, check=False).stdout

    def causes(self, *severities):
        findings = json.loads(self.output("status", "-o", "json"))["findings"]
        return sorted((each["code"], *each["nodes"]) for each in findings if each["severity"] in severities)

    def test_a_successor_that_cannot_start_is_the_only_problem(self):
        hook = self.etcd.hooks / "startMember"
        working = hook.read_text()
        hook.write_text("#!/bin/sh\necho bad flag >&2\nexit 1\n")
        self.start_spare()
        self.etcd.kill(self.follower)
        wait_for("its agent reports it", lambda: ("serverDown", self.follower.name) in self.causes("problem"))
        self.muster.kill_agent(self.follower.name)
        self.muster.run("replace", self.follower.name, "--with", "e4", "--no-wait")
        wait_for("the story has the error", lambda: "bad flag" in self.output("why", "e4"))
        wait_for("the others miss its server", lambda: "cannot reach e4" in self.output("log"))
        self.assertEqual(self.causes("outage", "problem"), [("changeStuck", "e4")], self.output("status"))
        hook.write_text(working)
        wait_for("it votes", lambda: self.etcd.voters().get("e4"))

    def test_a_dead_and_a_hanging_server_are_no_partition(self):
        self.etcd.kill(self.follower)
        self.leader.process.send_signal(signal.SIGSTOP)
        both = [("serverDown", self.follower.name), ("serverSilent", self.leader.name)]
        wait_for("both are causes of the outage", lambda: self.causes("outage") == both)
        self.assertNotIn("partition", self.output("status"))
        self.assertIn("was last led by", self.output("why", "etcd"))
        self.assertNotIn("ends within seconds", self.output("hold", "e1", "--until-back", "--dry-run"))

    def test_nobody_is_told_to_start_a_server_that_muster_starts(self):
        (self.etcd.hooks / "startMember").write_text('#!/bin/sh\nmkdir -p "$MUSTER_DATA/etcd"\n')
        self.muster.run("configure", "--start-limit", "8s")
        self.muster.run("add", self.start_spare().name, "--no-wait")
        wait_for("the failed starts are named", lambda: re.search("without success|starting the server has failed", self.output("status")))
        self.assertNotIn("start etcd", self.output("status"))

    def test_the_survivor_of_a_forced_recovery_keeps_its_data(self):
        self.muster.run("configure", "--lease", "15s")
        for server in self.etcd.servers:
            self.etcd.kill(server)
        for server in self.etcd.servers[1:]:
            shutil.rmtree(server.folder / "member")
        wait_for("both disks are lost", lambda: self.output("status").count("has another disk now") >= 2)
        self.etcd.servers[0].start(self.etcd.servers[:1], "existing", "--force-new-cluster")

        def is_accepted():
            self.assertNotIn("stop the server of e1 and move", self.output("status"))
            return self.muster.ask("groups")["groups"][0]["voters"] == ["e1"]

        wait_for("the recovery is accepted", is_accepted)

    def test_a_voter_with_a_mistyped_address_explains_why_a_join_waits(self):
        spare = self.start_spare()
        # etcd refuses changes in the first five seconds of its connections.
        time.sleep(6)
        added = post(self.leader.client, "cluster/member/add", {"peerURLs": [self.etcd.new_server().peer]})["member"]["ID"]
        name = f"member-{int(added):x}"
        wait_for("it is the only finding", lambda: self.causes("problem", "notice") == [("voterUnhealthy", name)])
        self.assertIn("check its address", self.output("status"))
        self.assertIn("e4 cannot join yet", self.output("add", spare.name, "--dry-run"))
        self.muster.run("add", spare.name, "--no-wait")
        wait_for("the story names the voter", lambda: f"muster remove {name}" in self.output("why", spare.name))
        self.assertEqual(self.causes("problem", "notice"), [("voterUnhealthy", name)])
        self.muster.run("remove", name)
        wait_for("it votes", lambda: self.etcd.voters().get(spare.name))


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    test_etcd.MUSTER = pathlib.Path(sys.argv.pop(1)).resolve()
    stoppable.main()
