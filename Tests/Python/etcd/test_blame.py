"""Tests that `muster status` and `muster why` blame the right member of a real etcd."""
import json
import re
import shutil
import signal
import subprocess
import time
import unittest

import pytest
from fixtures.patience import PATIENCE, free_ports, wait_for

from etcd.agents import Members, post
from etcd.harness import EtcdMuster

pytestmark = pytest.mark.step("etcd-blame", "etcd")

TIMES = ["--heartbeat-interval", "1s", "--lease", "6s", "--stabilization", "1s", "--trust-delay", "1s"]


class CertifiedPeers(Members):
    """Members that accept only each other at their peer URLs, each with a certificate of its own. The agents have none."""

    def __init__(self, count):
        super().__init__(count)
        key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"]
        self.openssl("req", "-x509", *key, "-days", "100", "-keyout", "ca.key", "-out", "ca.pem", "-subj", "/CN=authority")
        self.openssl("req", *key, "-keyout", "peer.key", "-out", "peer.csr", "-subj", "/CN=peer")
        (self.folder / "san").write_text("subjectAltName=IP:127.0.0.1\n")
        for server in self.servers:
            self.certify(server, days=90)
            server.peer = server.peer.replace("http:", "https:")
            server.options = [f"--peer-cert-file={self.folder}/{server.name}.pem", f"--peer-key-file={self.folder}/peer.key",
                              f"--peer-trusted-ca-file={self.folder}/ca.pem", "--peer-client-cert-auth"]

    def openssl(self, *words):
        subprocess.run(["openssl", *words], check=True, capture_output=True, cwd=self.folder, timeout=PATIENCE)

    def certify(self, server, days, authority="ca"):
        """Replaces the server's certificate. With -1 days, it has expired."""
        self.openssl("x509", "-req", "-in", "peer.csr", "-CA", f"{authority}.pem", "-CAkey", f"{authority}.key", "-days", str(days),
                     "-extfile", "san", "-out", "new.pem")
        (self.folder / "new.pem").replace(self.folder / f"{server.name}.pem")


class SelfCertifiedPeers(Members):
    """Members with --peer-auto-tls, whose certificates have expired."""

    def __init__(self, count):
        super().__init__(count)
        for server in self.servers:
            folder = server.folder / "fixtures/peer"
            folder.mkdir(mode=0o700, parents=True)
            for words in ("req -newkey rsa:2048 -nodes -keyout key.pem -out request -subj /O=etcd",
                          "x509 -req -in request -signkey key.pem -days -1 -out cert.pem"):
                subprocess.run(["openssl", *words.split()], check=True, capture_output=True, cwd=folder, timeout=PATIENCE)
            server.peer, server.options = server.peer.replace("http:", "https:"), ["--peer-auto-tls"]


class BlameCase(unittest.TestCase):
    members = Members

    def setUp(self):
        self.etcd, self.muster = self.enterContext(self.members(3)), self.enterContext(EtcdMuster())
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

    def restart_agents(self, *more):
        for server in self.etcd.servers:
            self.muster.kill_agent(server.name)
            self.muster.beside(self.etcd, server, *more)


class BlameTests(BlameCase):
    def test_a_server_that_dies_again_after_its_replacement_is_no_partition(self):
        name = self.follower.name
        self.etcd.kill(self.follower)
        wait_for("its agent reports it", lambda: ("serverDown", name) in self.causes("problem"))
        self.muster.run("replace", name, "--with", name)
        self.muster.wait("kv", f"node/{name}=member", "group/etcd=healthy")
        self.etcd.kill(self.follower)

        def is_reported():
            causes = self.causes("problem")
            self.assertNotIn("networkPartition", [cause[0] for cause in causes])
            return ("serverDown", name) in causes

        wait_for("its agent reports it again", is_reported)

    def test_agents_with_a_wrong_data_directory_are_no_outage(self):
        followers = [each for each in self.etcd.servers if each is not self.leader]
        for server in followers:
            self.muster.kill_agent(server.name)
            self.muster.alone(server.name, "--etcd", server.client, "--etcd-peer", server.peer)
        status = wait_for("status doubts --data", lambda: "works, but Muster cannot change it" in (text := self.output("status")) and text)
        self.assertIn("leave the server running", status)
        self.assertNotIn("--force-new-cluster", status)

    def test_a_server_at_another_client_port_is_not_called_stopped(self):
        self.etcd.kill(self.follower)
        self.follower.client = f"http://127.0.0.1:{free_ports(1)[0]}"
        self.follower.start(self.etcd.servers, "existing")
        wait_for("its agent finds it on the disk", lambda: self.causes("problem") == [("serverUnobserved", self.follower.name)])
        status = self.output("status")
        self.assertIn("correct --etcd", status)
        self.assertNotIn("muster replace", status)

    @property
    def is_recent(self):
        version = subprocess.check_output(["etcd", "--version"], text=True).split()[2]
        return [*map(int, version.split("."))] >= [3, 5, 30]

    def test_a_refused_login_is_one_problem_and_a_missing_role_is_a_notice(self):
        for words in ("user add root:secret", "user grant-role root root", "user add watcher:secret", "role add keys",
                      "role grant-permission keys --prefix readwrite muster/", "user grant-role watcher keys", "auth enable"):
            self.etcd.control(*words.split())
        wait_for("all agents are refused", lambda: self.causes("outage", "problem") == [("serverUnobserved", "e1", "e2", "e3")])
        status = self.output("status")
        self.assertRegex(status, "--etcd-password-file .* role root")
        self.assertEqual(status.count("e1 e2 e3:"), 1, status)
        self.assertNotIn("too few voters", status + self.output("permit", "e1", "--dry-run"))
        password = self.muster.folder / "password"
        password.write_text("secret\n")
        self.restart_agents("--etcd-user", "watcher", "--etcd-password-file", password)
        if self.is_recent:
            # This release tells its status only to the role root.
            wait_for("the permission is missed", lambda: re.search("denies the agent's user watcher.*role root", self.output("status"), re.DOTALL))
        else:
            wait_for("only the role is missed", lambda: self.causes("outage", "problem", "notice") == [("nodeWarning", "e1", "e2", "e3")])
            self.assertIn("grant-role watcher root", self.muster.run("status").stdout)
        self.etcd.control("--user", "root:secret", "user", "grant-role", "watcher", "root")
        self.restart_agents("--etcd-user", "watcher", "--etcd-password-file", password)
        wait_for("nothing is missed", lambda: not self.causes("outage", "problem", "notice"))

    def test_the_data_of_another_cluster_is_named_as_etcd_names_it(self):
        def cluster():
            return f"{int(post(self.follower.client, 'maintenance/status', {})['header']['cluster_id']):x}"

        known = cluster()
        self.muster.agents[self.follower.name].send_signal(signal.SIGSTOP)
        self.etcd.kill(self.follower)
        shutil.rmtree(self.follower.folder / "member")
        self.follower.start([self.follower], "new", "--initial-cluster-token", "another")
        wait_for("it runs", self.follower.is_healthy)
        self.muster.agents[self.follower.name].send_signal(signal.SIGCONT)
        pattern = rf"the cluster id on {self.follower.name} is {cluster()} .*, and Muster expects {known} "
        wait_for("status names both", lambda: re.search(pattern, self.output("status")))
        self.assertNotIn("`muster status`", self.output("status"))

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

    def test_slow_observations_do_not_make_a_working_majority_look_lost(self):
        """The observations are further apart than the lease, as on a busy machine with a member that hangs."""
        self.muster.run("configure", "--cluster", "kv", "--observation-age-max", "30s")
        self.muster.kill_agent(self.leader.name)
        self.muster.beside(self.etcd, self.leader, "--observe-every", "7s")
        self.muster.wait("kv", "group/etcd=healthy")
        self.follower.process.send_signal(signal.SIGSTOP)
        wait_for("the hanging server is reported", lambda: ("serverSilent", self.follower.name) in self.causes("outage", "problem"))
        end = time.monotonic() + 16
        while time.monotonic() < end:
            self.assertEqual(self.causes("outage"), [])
            time.sleep(1)

    def test_a_dead_and_a_hanging_server_are_no_partition(self):
        self.etcd.kill(self.follower)
        self.leader.process.send_signal(signal.SIGSTOP)
        both = [("serverDown", self.follower.name), ("serverSilent", self.leader.name)]
        wait_for("both are causes of the outage", lambda: self.causes("outage") == both)
        self.assertNotIn("partition", self.output("status"))
        self.assertIn(f"etcd at {self.leader.client} does not answer in time", self.output("status"))
        self.assertIn("was last led by", self.output("why", "etcd"))
        self.assertNotIn("ends within seconds", self.output("permit", "e1", "--dry-run"))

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

    def test_a_server_that_was_forced_by_mistake_does_not_replace_the_majority(self):
        others = [each for each in self.etcd.servers if each is not self.follower]
        self.etcd.kill(self.follower)
        post(self.leader.client, "kv/put", {"key": "a2V5", "value": "a2VwdA=="})
        self.follower.start([self.follower], "existing", "--force-new-cluster")
        wait_for("etcd ends the others", lambda: all(each.process.poll() is not None for each in others))
        wait_for("it is one finding", lambda: [each[:2] for each in self.causes("outage", "problem")] == [("separateGroup", self.follower.name)]
                 and "only then start the servers of" in self.output("status"))
        # Another forced recovery would be accepted after one lease.
        time.sleep(12)
        self.assertEqual(self.muster.ask("groups")["groups"][0]["voters"], ["e1", "e2", "e3"])

        self.etcd.kill(self.follower)
        for server in others:
            server.start(self.etcd.servers, "existing")
        wait_for("the majority works again", self.leader.is_healthy)
        self.assertEqual(post(self.leader.client, "kv/range", {"key": "a2V5"})["kvs"][0]["value"], "a2VwdA==")
        wait_for("status says how the forced server returns", lambda: f"stop the server of {self.follower.name} and move" in self.output("status"))
        wait_for("nobody is told to start the forced server", lambda: "leave it stopped" in self.output("status"))
        self.assertNotIn(f"for {self.follower.name}: start", self.output("status"))

    def test_a_voter_with_a_mistyped_address_explains_why_a_join_waits(self):
        spare = self.start_spare()
        # etcd refuses changes in the first five seconds of its connections.
        time.sleep(6)
        peer = self.etcd.new_server().peer
        added = post(self.leader.client, "cluster/member/add", {"peerURLs": [peer]})["member"]["ID"]
        name = f"member-{int(added):x}"
        wait_for("it is the only finding", lambda: self.causes("problem", "notice") == [("serverDown", name)])
        self.assertIn(peer, self.output("status"))
        if self.is_recent:
            self.skipTest("this release of etcd adds a member while a voter is away")
        self.assertIn("e4 cannot join yet", self.output("add", spare.name, "--dry-run"))
        self.muster.run("add", spare.name, "--no-wait")
        wait_for("the story names the voter", lambda: f"muster remove {name}" in self.output("why", spare.name))
        self.assertEqual(self.causes("problem", "notice"), [("serverDown", name)])
        self.muster.run("remove", name)
        wait_for("it votes", lambda: self.etcd.voters().get(spare.name))


class PeerCertificateTests(BlameCase):
    members = CertifiedPeers

    def test_an_expired_certificate_is_reported_and_forbids_restarts_until_it_is_renewed(self):
        expired = self.follower
        other = next(each for each in self.etcd.servers if each not in (self.leader, expired))
        self.etcd.certify(expired, days=-1)
        self.etcd.certify(other, days=5)
        for server in (expired, other):
            answer = self.muster.run("permit", server.name, check=False)
            self.assertNotEqual(answer.returncode, 0)
            self.assertIn(f"the peer certificate of {expired.name} has expired", answer.stdout + answer.stderr)
        # An agent looks at a valid certificate only once a minute.
        self.restart_agents()
        wait_for("the end is reported", lambda: f"{expired.peer} has expired" in self.output("status"))
        wait_for("the near end is reported", lambda: f"{other.peer} expires in 4 days" in self.output("status"))
        self.etcd.kill(expired)
        expired.start(self.etcd.servers, "existing")
        wait_for("it explains the silence", lambda: "does not answer, and its peer certificate has expired" in self.output("status"))
        self.etcd.certify(expired, days=90)
        wait_for("the renewal is enough", lambda: not self.causes("outage", "problem"))
        self.muster.wait("kv", "group/etcd=healthy")
        self.muster.run("permit", other.name)

    def test_a_member_may_stop_with_a_new_authority_only_after_the_others_trust_it(self):
        for subject in ("/CN=new", "/CN=authority"):
            self.etcd.openssl("req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", "next.key", "-out", "next.pem", "-subj", subject)
            self.etcd.certify(self.follower, days=90, authority="next")
            answer = self.muster.run("permit", self.follower.name, "--name", "early", check=False)
            self.assertIn("shares no trusted authority", answer.stdout + answer.stderr)
        self.etcd.certify(self.follower, days=90)
        with open(self.etcd.folder / "ca.pem", "a") as bundle:
            bundle.write((self.etcd.folder / "next.pem").read_text())
        for server in self.etcd.servers:
            self.restart_with_permit(server)
        self.etcd.certify(self.follower, days=90, authority="next")
        self.restart_with_permit(self.follower)

    def restart_with_permit(self, server):
        self.muster.run("permit", server.name, "--name", "authority", "--wait")
        self.etcd.kill(server)
        server.start(self.etcd.servers, "existing")
        wait_for("it has returned", server.is_healthy)
        self.muster.run("finish", server.name, "--name", "authority", "--settle", "0s")


class UnverifiedCertificateTests(BlameCase):
    members = SelfCertifiedPeers

    def test_certificates_that_nobody_verifies_may_expire(self):
        self.muster.run("permit", self.follower.name)
        self.assertNotIn("certificate", self.muster.text_of(self.follower.name))
