"""Tests agents with a real etcd, while a client writes."""
import base64
import json
import os
import signal
import subprocess
import sys
import time
import unittest
import urllib.error
import urllib.request

import pytest
from etcd.agents import Members, Writer, post
from etcd.etcd_cluster import ETCDCTL_LIMIT
from fixtures.fleet import rows
from fixtures.patience import PATIENCE, closed_port, wait_for
from etcd.strange_etcd import StrangeEtcd
from etcd.harness import TIMES, EtcdMuster

pytestmark = pytest.mark.step("etcd-agents", "etcd")

REMOVAL_DELAY = 12


class AgentTests(unittest.TestCase):
    def test_a_real_etcd_grows_and_loses_a_member_while_a_client_writes(self):
        with Members(3) as etcd, EtcdMuster() as muster, Writer(etcd) as writer:
            for server in etcd.servers:
                muster.beside(etcd, server)
            muster.wait("kv", "node/e1=member", "node/e2=member", "node/e3=member", "group/etcd=leader")
            muster.run("configure", "--cluster", "kv", "--voters-min", "3", *TIMES)
            muster.wait("kv", "group/etcd=healthy")
            self.assertNotIn("commandIssued", [row["event"] for row in muster.journal()], "an etcd that is well is adopted, without a command")
            self.grow(muster, etcd)
            self.lose(muster, etcd)
            written = max(len(writer.acknowledged), 500)
            wait_for("enough writes, also after the removal", lambda: len(writer.acknowledged) > written)
            writer.__exit__()
            self.assertEqual(writer.missing(), [], "acknowledged writes are gone")
            print(f"writes acknowledged: {len(writer.acknowledged)}, refused or unanswered: {writer.refused}, "
                  f"longest between two: {writer.longest:.2f} s", file=sys.stderr)

    def grow(self, muster, etcd):
        """A fourth node with an empty disk is added as a learner, started, and promoted when it has caught up."""
        fourth = etcd.new_server()
        muster.beside(etcd, fourth)
        muster.wait("kv", "node/e4=up")
        began = time.monotonic()
        muster.request("add", "e4")
        wait_for("e4 votes", lambda: etcd.voters().get("e4"))
        muster.wait("kv", "node/e4=joined")
        self.assertEqual(muster.roles("e4"), ["learner", "voter"])
        print(f"joined and voting after {time.monotonic() - began:.1f} s", file=sys.stderr)

    def lose(self, muster, etcd):
        """The leader's machine is lost. It is removed after the delay, and not earlier."""
        victim = etcd.leader()
        killed = time.monotonic()
        etcd.kill(victim)
        muster.kill_agent(victim.name)
        muster.wait("kv", f"node/{victim.name}=down")
        wait_for(f"{victim.name} is no member of etcd", lambda: victim.name not in (etcd.voters() or {victim.name: True}))
        took = time.monotonic() - killed
        self.assertGreaterEqual(muster.time_to_removal(victim.name), REMOVAL_DELAY)
        muster.wait("kv", f"node/{victim.name}=removed")
        self.assertEqual(len(etcd.voters()), 3)
        self.assertTrue(all(etcd.voters().values()))
        print(f"removed from etcd {took:.1f} s after it was killed", file=sys.stderr)
        self.proved(muster, victim.name)

    def proved(self, muster, name):
        """Checks that each command for the removal had a proof. etcd refuses some after an election, and they are repeated."""
        events = [event for decision in muster.decisions(name) for event in decision["events"]]
        issued = [event for event in events if event["event"] == "commandIssued" and "removeMember" in event["sentence"]]
        self.assertEqual({event["proofs"][0]["verdict"] for event in issued}, {"allowed"}, issued)

    def test_what_is_said_of_a_member_is_what_the_member_says_and_how_long_it_has_not_answered(self):
        with Members(3) as etcd, EtcdMuster() as muster:
            for server in etcd.servers:
                muster.beside(etcd, server)
            muster.wait("kv", "node/e1=member", "node/e2=member", "node/e3=member", "group/etcd=leader")

            def index(server):
                return post(server.client, "maintenance/status", {})["raftIndex"]

            def newest():
                views = muster.views(leader.name)
                return {each["node"]: each for each in views[-1]["members"]} if views else {}

            def is_well(server):
                seen = newest().get(server.name, {})
                return seen.get("match") == index(server) and int(seen.get("contactAge", "60000")) < 3000

            def position(server):
                status = post(server.client, "maintenance/status", {})
                return int(status["raftIndex"]), int(status["raftTerm"])

            def has_finished_its_start():
                """etcd writes its version once, and each agent the record of its disk."""
                keys = {"key": base64.b64encode(b"muster/members/").decode(), "range_end": base64.b64encode(b"muster/members0").decode()}
                with urllib.request.urlopen(f"{etcd.leader().client}/version", timeout=PATIENCE) as answer:
                    major_minor = {tuple(each.split(".")[:2]) for each in json.load(answer).values() if each[0].isdigit()}
                return len(major_minor) == 1 and post(etcd.leader().client, "kv/range", keys).get("count") == "3"

            wait_for("etcd and the agents have written what they write at the start", has_finished_its_start)
            leader = etcd.leader()
            (first_index, first_term), looks = position(leader), len(muster.views(leader.name))
            wait_for("it was looked at again and again", lambda: len(muster.views(leader.name)) > looks + 4 or etcd.leader() is not leader)
            last_index, last_term = position(leader)
            # Each new leader writes one entry.
            self.assertLessEqual(last_index - first_index, last_term - first_term, "whoever looks writes")
            leader = etcd.leader()
            hung, well = [server for server in etcd.servers if server is not leader]
            for server in etcd.servers:
                wait_for(f"{server.name} has all that it says", lambda: is_well(server))
            wait_for("what is committed is what the leader has",
                     lambda: muster.views(leader.name)[-1]["commit"] == index(leader))
            hung.signal(signal.SIGSTOP)
            try:
                for _ in range(20):
                    post(leader.client, "kv/put", {"key": "eA==", "value": "eA=="})
                # Connections to the member still work. Only missing answers show the failure.
                wait_for("it has not been heard", lambda: int(newest()[hung.name].get("contactAge", "60000")) > 5000)
                self.assertNotIn("match", newest()[hung.name], "nobody but the member itself says how far it is")
                wait_for("the other one has what was written", lambda: is_well(well))
                wait_for("a majority confirms the leader", lambda: muster.views(leader.name)[-1]["confirmed"])
            finally:
                hung.signal(signal.SIGCONT)
            wait_for("it has caught up", lambda: is_well(hung))

    def test_a_leader_that_no_majority_answers_confirms_nothing_and_another_s_list_is_not_used(self):
        with StrangeEtcd("s1") as etcd, EtcdMuster() as muster:
            muster.alone("s1", "--etcd", etcd.url, "--etcd-peer", etcd.peer)
            muster.wait("kv", "node/s1=member", "group/etcd=leader")

            def confirms(mode, is_confirmed):
                etcd.mode = mode
                start = muster.offset()
                wait_for(f"{mode}: {is_confirmed}", lambda: [
                    (view["confirmed"], view["changePermitted"]) for view in muster.views("s1", start)[-2:]] == [(is_confirmed,) * 2] * 2)

            for mode, is_confirmed in (("good", True), ("alone", False), ("good", True)):
                confirms(mode, is_confirmed)
            etcd.mode = "shared"
            wait_for("it is said", lambda: "leads to several members in turn: 9 and b answered" in muster.text_of("s1"))
            # An earlier observation may still arrive.
            start = muster.offset()
            wait_for("it beats on", lambda: muster.offset() > start + 5)
            self.assertEqual(muster.views("s1", start + 2), [])
            confirms("good", True)

    def test_a_leader_that_loses_its_leadership_while_it_is_looked_at_does_not_claim_the_next_term(self):
        with StrangeEtcd("s1") as etcd, EtcdMuster() as muster:
            muster.alone("s1", "--etcd", etcd.url, "--etcd-peer", etcd.peer)
            muster.wait("kv", "node/s1=member", "group/etcd=leader")
            etcd.mode = "moved"

            def said():
                found = [json.loads(value) for topic in ("events", "heartbeats") for _, value in rows(muster.folder / "muster.db", topic)]
                return [(group["state"], group["term"]) for each in found for group in each.get("groups", []) if "state" in group]

            wait_for("it follows in the next term", lambda: said().count(("follower", "3")) > 2)
            self.assertNotIn(("leader", "3"), said())
            self.assertNotIn("identityConflict", muster.run("log", "--cluster", "kv").stdout)

    def test_whom_etcd_did_not_add_is_expected_there_no_more(self):
        with StrangeEtcd("s1") as etcd, EtcdMuster() as muster:
            muster.alone("s1", "--etcd", etcd.url, "--etcd-peer", etcd.peer)
            nowhere = f"http://127.0.0.1:{closed_port()}"
            muster.alone("s2", "--etcd", nowhere, "--etcd-peer", nowhere)
            muster.wait("kv", "node/s1=member", "group/etcd=leader", "node/s2=up")
            muster.run("configure", "--cluster", "kv", "--voters-min", "1", *TIMES)
            muster.wait("kv", "group/etcd=healthy")
            muster.request("add", "s2")
            calls = {"/v3/kv/put", "/v3/cluster/member/add", "/v3/kv/deleterange"}

            def changes():
                return [path for path in etcd.heard if path in calls]

            wait_for("it was expected, not added, and is forgotten", lambda: changes()[:3] == [
                "/v3/kv/put", "/v3/cluster/member/add", "/v3/kv/deleterange"])

    def test_an_alarm_of_etcd_is_said_once(self):
        with EtcdMuster() as muster:
            server = muster.lone_server()
            with open(muster.folder / "etcd.txt", "ab") as log:
                muster.processes.append(subprocess.Popen(
                    ["etcd", "--name", "e1", "--data-dir", server.folder, "--log-level", "error", "--listen-client-urls",
                     server.client, "--advertise-client-urls", server.client, "--listen-peer-urls", server.peer,
                     "--initial-advertise-peer-urls", server.peer, "--initial-cluster", f"e1={server.peer}",
                     "--quota-backend-bytes", "1000000"], stdin=subprocess.DEVNULL, stdout=log, stderr=log))
            wait_for("etcd is healthy", server.is_healthy)
            muster.alone("e1", "--etcd", server.client, "--etcd-peer", server.peer)
            muster.wait("kv", "node/e1=member", "group/etcd=leader")
            sentence = "etcd's alarm NOSPACE is on"
            self.assertNotIn(sentence, muster.text_of("e1"))
            with self.assertRaises(urllib.error.HTTPError):
                for number in range(100):
                    key = base64.b64encode(str(number).encode()).decode()
                    post(server.client, "kv/put", {"key": key, "value": base64.b64encode(bytes(60_000)).decode()})
            wait_for("the alarm is said", lambda: sentence in muster.text_of("e1"))
            before = len(muster.views("e1"))
            wait_for("it has looked three times more", lambda: len(muster.views("e1")) > before + 3)
            self.assertEqual(muster.text_of("e1").count(sentence), 1)
            muster.wait("kv", "node/e1=up")

    def test_an_etcd_that_answers_badly_is_lived_through_and_another_cluster_s_is_not_touched(self):
        with StrangeEtcd("s1") as etcd, EtcdMuster() as muster:
            # No server listens at this address, so the test fails if the agent uses a proxy.
            muster.environment["http_proxy"] = muster.environment["all_proxy"] = f"http://127.0.0.1:{closed_port()}"
            agent = muster.alone("s1", "--etcd", etcd.url, "--etcd-peer", etcd.peer)
            muster.wait("kv", "node/s1=member", "group/etcd=leader")
            for mode, sentence in (("error", "/v3/maintenance/status answers 503"), ("half", "cut off"), ("silent", "without an answer"),
                                   ("garbage", "does not speak HTTP"), ("slow", "does not answer in time")):
                etcd.mode = mode
                wait_for(f"{mode}: {sentence}", lambda: sentence in muster.text_of("s1"))
                self.assertIsNone(agent.poll(), mode)
                etcd.mode = "good"
            muster.wait("kv", "node/s1=up")
            etcd.mode = "other"
            sentence = "belongs to the cluster 8, but the disk of this node is bound to 7"
            wait_for("another cluster's is said", lambda: sentence in muster.text_of("s1"))
            etcd.heard.clear()
            wait_for("it is looked at again and again", lambda: len(etcd.heard) > 3)
            self.assertLessEqual(set(etcd.heard), {"/v3/maintenance/status", "/v3/cluster/member/list"},
                                 "a stranger is asked who it is, and nothing else")
            self.assertIsNone(agent.poll())

    def test_tls_and_a_user_are_needed_where_etcd_wants_them(self):
        with EtcdMuster() as muster:
            server = muster.lone_server()
            self.certificates(muster.folder)
            client = server.client.replace("http:", "https:")

            def start(certificate):
                muster.start("etcd", [
                    "etcd", "--name", "e1", "--data-dir", server.folder, "--log-level", "warn", "--listen-client-urls", client,
                    "--advertise-client-urls", client, "--listen-peer-urls", server.peer,
                    "--initial-advertise-peer-urls", server.peer, "--initial-cluster", f"e1={server.peer}",
                    "--cert-file", muster.folder / f"{certificate}.pem", "--key-file", muster.folder / "server.key"])
                return muster.processes[-1]

            etcd = start("server")

            def control(*words):
                done = subprocess.run(["etcdctl", "--endpoints", client, "--cacert", muster.folder / "ca.pem", ETCDCTL_LIMIT, *words],
                                      env={**os.environ, "ETCDCTL_API": "3"}, capture_output=True, text=True, timeout=PATIENCE)
                return done.stdout if done.returncode == 0 else ""

            wait_for("etcd is healthy", lambda: control("endpoint", "status"))
            for words in (("user", "add", "root:secret word"), ("user", "grant-role", "root", "root"), ("auth", "enable")):
                wait_for(" ".join(words), lambda: control(*words))
            (muster.folder / "password").write_text("secret word\n")
            stranger = muster.alone("e1", "--etcd", client, "--etcd-peer", server.peer)
            wait_for("the certificate is not trusted", lambda: "its certificate is not trusted" in muster.text_of("e1"))
            stranger.terminate()
            stranger.wait(timeout=PATIENCE)
            muster.alone("e1", "--etcd", client, "--etcd-peer", server.peer, "--tls-authority", muster.folder / "ca.pem",
                         "--etcd-user", "root", "--etcd-password-file", muster.folder / "password")
            muster.wait("kv", "node/e1=member", "group/etcd=leader")

            store = muster.ask("node", "e1", "--cluster", "kv")["store"]
            wait_for("the member is bound to its store", lambda: f"{store} e1" in control(
                "--user", "root:secret word", "get", "--prefix", "muster/members/"))
            self.assertEqual(control("get", "--prefix", "muster/members/"), "", "etcd asks who reads")

            def restart(certificate):
                etcd.terminate()
                etcd.wait(timeout=PATIENCE)
                return muster.offset(), start(certificate)

            # etcd keeps tokens in memory. After the restart, the agent's token is invalid, and reads without a token
            # are refused.
            before, etcd = restart("server")
            wait_for("the agent has another token", lambda: any(
                view["confirmed"] for view in muster.views("e1", before)))
            said = len(muster.text_of("e1"))
            _, etcd = restart("elsewhere")
            wait_for("the certificate is another host's", lambda: "its certificate is not trusted: no alternative certificate subject name matches"
                     in muster.text_of("e1")[said:])
            # An earlier observation may still arrive.
            before = muster.offset()
            wait_for("it beats on", lambda: muster.offset() > before + 5)
            self.assertEqual(muster.views("e1", before + 2), [])

    def test_a_certificate_with_a_common_name_is_refused_with_the_reason_of_etcd(self):
        with EtcdMuster() as muster:
            folder = muster.folder
            self.certificates(folder)
            for words in (["req", "-new", "-key", "server.key", "-out", "plain.csr", "-subj", "/O=agents"],
                          ["x509", "-req", "-in", "plain.csr", "-CA", "ca.pem", "-CAkey", "ca.key", "-out", "plain.pem", "-days", "1"]):
                subprocess.run(["openssl", *words], check=True, capture_output=True, cwd=folder, timeout=PATIENCE)
            server = muster.lone_server()
            server.client = server.client.replace("http:", "https:")
            self.addCleanup(server.kill)
            server.start([server], "new", "--cert-file", folder / "server.pem", "--key-file", folder / "server.key",
                         "--client-cert-auth", "--trusted-ca-file", folder / "ca.pem")
            control = ["etcdctl", "--endpoints", server.client, "--cacert", folder / "ca.pem", "--cert", folder / "server.pem",
                       "--key", folder / "server.key", ETCDCTL_LIMIT]
            for words in (("user", "add", "root:secret"), ("user", "grant-role", "root", "root"), ("auth", "enable")):
                wait_for(" ".join(words), lambda: subprocess.run([*control, *words], env={**os.environ, "ETCDCTL_API": "3"},
                                                                 capture_output=True, timeout=PATIENCE).returncode == 0)
            (folder / "password").write_text("secret\n")
            options = ["--etcd", server.client, "--etcd-peer", server.peer, "--tls-authority", folder / "ca.pem", "--tls-key",
                       folder / "server.key", "--etcd-user", "root", "--etcd-password-file", folder / "password"]
            refused = muster.alone("e1", *options, "--tls-certificate", folder / "server.pem")
            wait_for("the reason is passed on", lambda: "CommonName of client" in muster.text_of("e1"))
            refused.terminate()
            refused.wait(timeout=PATIENCE)
            # The way around it that the guide names.
            muster.alone("e1", *options, "--tls-certificate", folder / "plain.pem")
            muster.wait("kv", "node/e1=member", "group/etcd=leader")
            server.kill()

    def certificates(self, folder):
        """Creates an authority and two server certificates: one for the loopback address and one for another address.
        """
        def openssl(*words):
            subprocess.run(["openssl", *words], check=True, capture_output=True, cwd=folder, timeout=PATIENCE)
        openssl("req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", "ca.key", "-out", "ca.pem", "-subj", "/CN=authority",
                "-days", "1")
        openssl("req", "-newkey", "rsa:2048", "-nodes", "-keyout", "server.key", "-out", "server.csr", "-subj", "/CN=etcd")
        for name, address in (("server", "127.0.0.1"), ("elsewhere", "127.0.0.2")):
            (folder / "san").write_text(f"subjectAltName=IP:{address}\n")
            openssl("x509", "-req", "-in", "server.csr", "-CA", "ca.pem", "-CAkey", "ca.key", "-CAcreateserial", "-out", f"{name}.pem",
                    "-days", "1", "-extfile", "san")
