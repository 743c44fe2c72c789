"""Tests that a member of a real etcd works again, whatever disk it starts with, and that a spare can replace any member."""
import base64
import contextlib
import json
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import time
import unittest

import pytest
from fixtures.patience import PATIENCE, wait_for

from etcd.agents import Members, Writer, post
from etcd.etcd_cluster import NO_ANSWER
from etcd.harness import EtcdMuster

pytestmark = pytest.mark.step("etcd-returning-disks", "etcd")

TIMES = ["--heartbeat-interval", "1s", "--lease", "6s", "--stabilization", "1s", "--trust-delay", "1s"]


class ReturningDiskTests(unittest.TestCase):
    @contextlib.contextmanager
    def managed(self, etcd):
        """Starts the servers and Muster, and yields a server that does not lead."""
        with etcd as self.etcd, EtcdMuster() as self.muster:
            for server in etcd.servers:
                self.muster.beside(etcd, server)
            self.muster.wait("kv", *(f"node/{server.name}=member" for server in etcd.servers), "group/etcd=leader")
            self.muster.run("configure", "--cluster", "kv", "--voters-min", "3", *TIMES)
            self.muster.wait("kv", "group/etcd=healthy")
            yield next(each for each in etcd.servers if each is not etcd.leader())

    def voter(self, server):
        """The id of the voter with the server's name, if that server takes a write; None otherwise."""
        with contextlib.suppress(*NO_ANSWER):
            # Short, because callers ask again.
            post(server.client, "kv/put", {"key": "cHJvYmU=", "value": "MQ=="}, timeout=2)
            # The same.
            members = post(server.client, "cluster/member/list", {}, timeout=2)["members"]
            return next((each["ID"] for each in members if each.get("name") == server.name and not each.get("isLearner")), None)
        return None

    def wait_for_new_voter(self, server, *earlier):
        wait_for("it votes as a new member", lambda: self.voter(server) not in (None, *earlier))
        self.muster.wait("kv", f"node/{server.name}=joined", f"change/{server.name}=ended", "group/etcd=healthy")
        return wait_for("it answers", lambda: self.voter(server))

    def power_off(self, server):
        self.muster.kill_agent(server.name)
        process = self.etcd.hook_process(server)
        self.etcd.kill(server)
        wait_for("its process has ended", lambda: not os.path.exists(f"/proc/{process}/cwd/."))
        (self.etcd.agent_folder(server) / "muster-etcd.pid").unlink(missing_ok=True)

    def unmount(self, server, name):
        """Moves the files of the server and its agent to a folder with this name, and returns it."""
        data, place = self.etcd.agent_folder(server), self.etcd.folder / name
        for path in [server.folder / "member", *data.glob("muster-*")]:
            if path not in self.etcd.neighbours.files:
                target = place / path.relative_to(data)
                target.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
                path.rename(target)
        return place

    def mount(self, server, place):
        shutil.copytree(place, self.etcd.agent_folder(server), dirs_exist_ok=True)

    def follow_status(self, server):
        """Runs the request that `status` names for the node, once."""
        pattern = rf"run `muster (replace {server.name} --with {server.name}[^`]*)`"
        found = wait_for("status names the step", lambda: re.search(pattern, self.muster.run("status", "--cluster", "kv", check=False).stdout))
        self.muster.run(*shlex.split(found[1]), "--no-wait")

    def test_a_volume_misses_one_boot_and_returns(self):
        with self.managed(Members(3)) as server:
            first = wait_for("it takes a write", lambda: self.voter(server))
            with Writer(self.etcd) as writer:
                self.power_off(server)
                volume = self.unmount(server, "volume")
                self.muster.beside(self.etcd, server)
                second = self.wait_for_new_voter(server, first)

                self.power_off(server)
                self.unmount(server, "hidden")
                self.mount(server, volume)
                self.muster.beside(self.etcd, server)
                self.follow_status(server)
                self.wait_for_new_voter(server, first, second)
            self.assertEqual(writer.missing(), [])
            self.assertIn("the data was moved to", self.muster.text_of(server.name))
            self.assertEqual(self.etcd.voters(), {"e1": True, "e2": True, "e3": True})
            self.muster.run("verify", "--strict")

    def findings(self):
        return json.loads(self.muster.run("status", "-o", "json", check=False).stdout)["findings"]

    def test_a_member_is_removed_and_added_by_hand_but_keeps_its_data(self):
        with self.managed(Members(3)) as server:
            first = wait_for("it takes a write", lambda: self.voter(server))
            # etcd refuses changes in the first five seconds of its connections.
            time.sleep(6)
            server.kill()
            self.etcd.control("member", "remove", f"{int(first):x}")
            self.etcd.control("member", "add", server.name, "--peer-urls", server.peer)
            server.start(self.etcd.servers, "existing")
            wait_for("one finding names the cause", lambda: [each["code"] for each in self.findings()] == ["diskLost"])
            step = self.findings()[0]["actions"][0]["sentence"]
            server.kill()
            os.rename(re.search(r"move (\S+) out of", step)[1], self.etcd.folder / "old")
            server.start(self.etcd.servers, "existing")
            self.wait_for_new_voter(server, first)
            wait_for("no finding is left", lambda: not self.findings())

    def test_a_learner_that_lacks_writes_gets_no_vote(self):
        """A forced recovery after a crash can cut entries from the log that the database has. A learner gets only the log."""
        with self.managed(Members(3)):
            last, *lost = self.etcd.servers
            # Only the last entry can be cut, and only if the member has stored it before it was committed, as a leader does.
            own = post(last.client, "maintenance/status", {})["header"]["member_id"]
            post(self.etcd.leader().client, "maintenance/transfer-leadership", {"targetID": own})
            for agent in self.muster.agents.values():
                agent.send_signal(signal.SIGSTOP)
            for number in range(20):
                post(last.client, "kv/put", {"key": "a2V5", "value": base64.b64encode(bytes([number])).decode()})
            # etcd commits its database every 100 ms.
            time.sleep(1)
            for server in self.etcd.servers:
                server.kill()
            for agent in self.muster.agents.values():
                agent.send_signal(signal.SIGCONT)
            last.start(self.etcd.servers, "existing", "--force-new-cluster")
            wait_for("status names the request", lambda: "muster adopt --identity-of e1" in str(self.findings()))
            self.muster.run("adopt", "--identity-of", "e1")
            self.muster.wait("kv", *(f"node/{each.name}=removed" for each in lost), "group/etcd=healthy")
            wait_for("the recovery is one finding", lambda: [each["nodes"] for each in self.findings()] == [["e2", "e3"]])
            newcomer = self.etcd.new_server()
            self.muster.beside(self.etcd, newcomer)
            self.muster.wait("kv", "node/e4=up")
            self.muster.run("add", "e4", "--no-wait")
            wait_for("the difference is found, or it votes",
                     lambda: self.etcd.voters().get("e4") or any(each["code"] == "dataCorrupt" for each in self.findings()))
            copies = [post(each.client, "kv/range", {"key": "a2V5", "serializable": True})["kvs"] for each in (last, newcomer)]
            if copies[0] == copies[1]:
                self.skipTest("this release of etcd has cut no entry in the forced recovery")
            self.assertEqual(self.etcd.voters(), {"e1": True, "e4": False})

    def test_old_members_accept_a_write_after_a_forced_recovery_and_it_stays_on_their_disks(self):
        with self.managed(Members(3)):
            last, *old = self.etcd.servers
            for server in old:
                self.power_off(server)
            last.process.terminate()
            last.process.wait()
            last.start(self.etcd.servers, "existing", "--force-new-cluster")
            self.muster.wait("kv", *(f"node/{each.name}=removed" for each in old))
            last.kill()
            for server in old:
                server.start(self.etcd.servers, "existing")
            wait_for("the old members have a leader", old[0].is_healthy)
            self.etcd.control("put", "only-on-the-old-members", "1")
            for server in old:
                self.muster.beside(self.etcd, server)
            expected = {"serverDown": ["e1"], "separateGroup": ["e2", "e3"]}
            wait_for("the split is one finding", lambda: {each["code"]: each["nodes"] for each in self.findings()} == expected)

            for server in old:
                server.kill()
            last.start(self.etcd.servers, "existing")
            wait_for("status names the way back", lambda: "muster add e2" in str(self.findings()))
            self.muster.run("add", "e2", "--no-wait")
            self.wait_for_new_voter(old[0])
            folder = wait_for("status names the data", lambda: re.search(r"delete the folder ([^']+)", str(self.findings())))[1]
            self.assertTrue(any(b"only-on-the-old-members" in path.read_bytes() for path in pathlib.Path(folder).rglob("*.wal")))
            shutil.rmtree(folder)
            wait_for("the notice ends", lambda: "delete the folder" not in str(self.findings()))

    def test_an_updated_learner_counts_only_if_it_has_a_vote(self):
        """With a low snapshot count, only the learner's snapshot shows its role. Otherwise its log does."""
        for options in ([], ["--snapshot-count", "5"]):
            with self.subTest(options), self.managed(Members(3)) as follower:
                learner, added = self.add_updated_learner(self.etcd, *options)
                self.muster.beside(self.etcd, learner)
                wait_for("the missing vote is found", lambda: "it has no vote" in str(self.findings()))
                wait_for("only the others count", lambda: self.muster.ask("groups")["groups"][0].get("healthy") == ["e1", "e2", "e3"])
                self.assertEqual(self.muster.run("permit", follower.name, check=False).returncode, 6)
                self.muster.run("replace", "e4", "--with", "e4", "--timeout", "5m")
                self.wait_for_new_voter(learner, added)

    def test_an_updated_learner_never_counts_although_its_own_agent_says_nothing(self):
        with self.managed(Members(3)):
            self.muster.run("configure", "--automation", "observe", "--lease", "60s")
            learner, leader = self.etcd.new_server(), self.etcd.leader()
            # etcd refuses changes in the first five seconds of its connections.
            time.sleep(6)
            added = post(leader.client, "cluster/member/add", {"peerURLs": [learner.peer], "isLearner": True})["member"]["ID"]
            learner.start(self.etcd.servers, "existing")
            self.muster.beside(self.etcd, learner)
            self.muster.wait("kv", "node/e4=up")
            time.sleep(3)
            self.muster.kill_agent("e4")
            listed = post(leader.client, "cluster/member/update", {"ID": added, "peerURLs": [learner.peer]})["members"]
            if any(each.get("isLearner") for each in listed):
                self.skipTest("this release of etcd keeps a learner a learner")
            wait_for("it is listed as a voter", lambda: "e4" in self.muster.ask("groups")["groups"][0]["voters"])
            for _ in range(10):
                self.assertNotIn("e4", self.muster.ask("groups")["groups"][0].get("healthy", []))
                time.sleep(0.3)

    def test_agents_without_etcds_files_rely_only_on_the_votes_of_founders(self):
        for founders, is_refused in ((3, False), (2, True)):
            with self.subTest(founders), Members(founders) as etcd, EtcdMuster() as muster:
                leader = etcd.leader()
                follower = next(each for each in etcd.servers if each is not leader)
                if founders == 2:
                    self.add_updated_learner(etcd, "--snapshot-count", "5")
                for server in etcd.servers:
                    (muster.folder / server.name).mkdir()
                    muster.alone(server.name, "--etcd", server.client, "--etcd-peer", server.peer)
                muster.wait("kv", *(f"node/{server.name}=member" for server in etcd.servers), "group/etcd=leader")
                muster.run("configure", "--cluster", "kv", "--automation", "observe", *TIMES)
                muster.wait("kv", "group/etcd=healthy")
                answer = muster.run("permit", follower.name, check=False)
                self.assertEqual(answer.returncode, 6 if is_refused else 0, answer)
                self.assertEqual("would depend on e3" in answer.stdout + answer.stderr, is_refused, answer)
                if is_refused:
                    wait_for("status says so", lambda: "will refuse a permit" in muster.run("status", check=False).stdout)

    def add_updated_learner(self, etcd, *options):
        """Adds a listed voter without a vote, and returns it with its id. If it restarts from a snapshot, its metrics hide that too."""
        learner, leader = etcd.new_server(), etcd.leader()
        # etcd refuses changes in the first five seconds of its connections.
        time.sleep(6)
        added = post(leader.client, "cluster/member/add", {"peerURLs": [learner.peer], "isLearner": True})["member"]["ID"]
        learner.start(etcd.servers, "existing", *options)
        wait_for("the learner has started", lambda: learner.name in etcd.voters())
        listed = post(leader.client, "cluster/member/update", {"ID": added, "peerURLs": [learner.peer]})["members"]
        if any(each.get("isLearner") for each in listed):
            self.skipTest("this release of etcd keeps a learner a learner")
        for _ in range(20):
            post(leader.client, "kv/put", {"key": "a2V5"})
        # etcd refuses this, but its log has the attempt.
        self.assertRaises(OSError, post, leader.client, "cluster/member/promote", {"ID": added})
        learner.kill()
        learner.start(etcd.servers, "existing")
        return learner, added

    def test_a_promoted_learner_counts_although_its_snapshot_shows_a_learner(self):
        with self.managed(Members(3)):
            learner, leader = self.etcd.new_server(), self.etcd.leader()
            # etcd refuses changes in the first five seconds of its connections.
            time.sleep(6)
            added = post(leader.client, "cluster/member/add", {"peerURLs": [learner.peer], "isLearner": True})["member"]["ID"]
            learner.start(self.etcd.servers, "existing", "--snapshot-count", "50")
            wait_for("the learner has started", lambda: "e4" in self.etcd.voters())
            for _ in range(60):
                post(leader.client, "kv/put", {"key": "a2V5"})
            wait_for("it has a snapshot", lambda: list(learner.folder.glob("member/snap/*.snap")))
            post(leader.client, "cluster/member/promote", {"ID": added})
            self.muster.beside(self.etcd, learner)
            self.muster.wait("kv", "node/e4=joined")
            # Long enough for two checks of its vote.
            time.sleep(12)
            self.muster.wait("kv", "group/etcd=healthy")

    def test_a_learner_that_never_starts_is_the_cause_of_the_join_that_it_blocks(self):
        with self.managed(Members(3)):
            absent, newcomer = self.etcd.new_server(), self.etcd.new_server()
            # etcd refuses changes in the first five seconds of its connections.
            time.sleep(6)
            self.etcd.control("member", "add", absent.name, "--learner", "--peer-urls", absent.peer)
            self.muster.beside(self.etcd, newcomer)
            self.muster.wait("kv", "node/e5=up")
            wait_for("the learner is known", self.findings)
            self.assertEqual(self.muster.run("add", "e5", "--dry-run", check=False).returncode, 6)
            self.muster.run("configure", "--join-policy", "open")
            wait_for("the blocked join is a problem", lambda: any(each["severity"] == "problem" for each in self.findings()))
            (finding,) = self.findings()
            self.muster.run(*shlex.split(re.search(r"`muster (remove [^`]+)`", str(finding))[1]))
            self.wait_for_new_voter(newcomer)

    def test_a_machine_is_set_back_to_a_snapshot(self):
        etcd = Members(3)
        # A new leader would know nothing of the lost entries, and send them again.
        for each in etcd.servers:
            each.options = ["--election-timeout", "10000"]
        with self.managed(etcd) as server:
            first = wait_for("it takes a write", lambda: self.voter(server))
            self.power_off(server)
            snapshot = self.unmount(server, "snapshot")
            self.mount(server, snapshot)
            server.start(self.etcd.servers, "existing")
            for start in ("2", "3"):
                self.muster.kill_agent(server.name)
                self.muster.beside(self.etcd, server)
                wait_for("it is announced", lambda start=start: self.muster.ask("node", server.name, "--cluster", "kv")["start"] == start)
            # The leader now knows that the member has more than its snapshot.
            for _ in range(20):
                wait_for("it takes a write", lambda: self.voter(server))

            self.power_off(server)
            self.unmount(server, "discarded")
            self.mount(server, snapshot)
            server.start(self.etcd.servers, "existing")
            self.muster.beside(self.etcd, server)
            wait_for("the agent goes on", lambda: self.muster.ask("node", server.name, "--cluster", "kv")["start"] == "4")
            self.assertIsNone(self.muster.agents[server.name].poll())
            self.assertNotEqual(server.process.wait(PATIENCE), 0)
            self.assertIn("is out of range", server.log.read_text())
            server.kill()
            self.follow_status(server)
            self.wait_for_new_voter(server, first)

    def test_wait_holds_a_script_until_the_successor_votes(self):
        with self.managed(Members(3)) as old:
            spare = self.etcd.new_server()
            # The hook does not start the server until the test lets it.
            gate = self.etcd.folder / "gate"
            (self.etcd.folder / "meet-startMember").write_text(f"while [ ! -e {gate} ]; do sleep 0.1; done\n")
            self.muster.beside(self.etcd, spare)
            self.muster.wait("kv", "node/e4=up")
            self.muster.run("replace", old.name, "--with", "e4", "--cluster", "kv", "--no-wait")
            wait_for("e4 is to be started", (self.etcd.folder / "meet-startMember.met").exists)
            for condition in ("node/e4=joined", "group/etcd=healthy"):
                early = self.muster.run("wait", "--cluster", "kv", "--for", condition, "--timeout", "1s", check=False)
                self.assertEqual(early.returncode, 8, early.stdout)
            gate.touch()
            self.muster.wait("kv", "node/e4=joined", "group/etcd=healthy")
            self.assertIs(self.etcd.voters()["e4"], True)

    def test_a_spare_replaces_the_only_member_that_its_settings_name(self):
        with self.managed(PeersWithAuthority(3)) as named:
            spare = self.etcd.new_server()
            self.etcd.named[spare.name] = named
            self.muster.beside(self.etcd, spare)
            self.muster.wait("kv", "node/e4=up")
            self.power_off(named)
            # What the spare has learned outlasts its process.
            self.muster.kill_agent(spare.name)
            self.muster.beside(self.etcd, spare)
            self.muster.wait("kv", f"node/{named.name}=down")
            self.muster.run("replace", named.name, "--with", "e4", "--cluster", "kv", "--no-wait")
            self.wait_for_new_voter(spare)
            self.assertNotIn(named.name, self.etcd.voters())


class PeersWithAuthority(Members):
    """Members that accept only each other at their peer URLs. An agent has no certificate for them."""

    def __init__(self, count):
        # The one member that the agent of a node knows, by the name of that node.
        self.named = {}
        super().__init__(count)
        key, certificate = self.folder / "peer.key", self.folder / "peer.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "2",
                        "-keyout", key, "-out", certificate, "-subj", "/CN=peers", "-addext", "subjectAltName=IP:127.0.0.1"],
                       check=True, capture_output=True, timeout=PATIENCE)
        options = [f"--peer-cert-file={certificate}", f"--peer-key-file={key}", f"--peer-trusted-ca-file={certificate}", "--peer-client-cert-auth"]
        for server in self.servers:
            server.options = options
        start = self.hooks / "startMember"
        start.write_text(start.read_text().replace("--log-level warn", "--log-level warn " + shlex.join(options)))

    def new_server(self):
        server = super().new_server()
        server.peer = server.peer.replace("http:", "https:")
        return server

    def agent(self, muster, cluster, server, *more, client=None):
        words = super().agent(muster, cluster, server, *more, client=client)
        named = self.named.get(server.name)
        for other in self.servers:
            if named and other is not named and other is not server:
                place = words.index(other.client)
                del words[place - 1:place + 1]
        return words
