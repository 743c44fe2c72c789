"""Tests common situations of etcd operators: restored backups, members that moved or never started, a lost majority, users."""
import contextlib
import json
import os
import shutil
import subprocess
import unittest

import pytest
from etcd.agents import Members, Writer, post
from fixtures.patience import PATIENCE, free_ports, wait_for
from etcd.harness import EtcdMuster
from fixtures.built import MUSTER
from etcd.harness import TIMES

pytestmark = pytest.mark.step("etcd-operations", "etcd")

# A name server that does not answer. Each lookup takes ten minutes.
NO_NAMES = """
#include <netdb.h>
#include <unistd.h>
int getaddrinfo(const char *host, const char *port, const struct addrinfo *hints, struct addrinfo **list) {
    sleep(600);
    return EAI_AGAIN;
}
"""
POLICY = ["--cluster", "kv", "--voters-min", "1", *TIMES]


def update_address(server, member, peer):
    """etcd drops a proposal without an answer while it elects a leader, as it does after the last move."""
    def is_accepted():
        with contextlib.suppress(TimeoutError):
            # A dropped proposal gets no answer, however long one waits.
            return post(server.client, "cluster/member/update", {"ID": member, "peerURLs": [peer]}, timeout=10)
    wait_for("etcd accepts the address", is_accepted)


class OperationsTests(unittest.TestCase):
    def begin(self, etcd, muster, *more):
        """Starts agents for all members and sets a policy."""
        for server in etcd.servers:
            muster.beside(etcd, server, *more)
        muster.wait("kv", *(f"node/{server.name}=member" for server in etcd.servers), "group/etcd=leader")
        muster.run("configure", *POLICY)
        muster.wait("kv", "group/etcd=healthy")

    def listed(self, server):
        """The members according to this server: peer URLs by name."""
        return {each.get("name", ""): each["peerURLs"] for each in post(server.client, "cluster/member/list", {})["members"]}

    def problems(self, muster):
        done = muster.run("status", "--cluster", "kv", "-o", "json", check=False)
        status = json.loads(done.stdout)
        return status["clusters"][0]["health"], [each["sentence"] for each in status["problems"]]

    def test_a_member_that_was_added_and_never_started_is_removed(self):
        with Members(1) as etcd, EtcdMuster() as muster:
            self.begin(etcd, muster)
            (port,) = free_ports(1)
            wait_for("etcd takes the learner", lambda: self.adds(etcd, f"http://127.0.0.1:{port}"))
            (ghost,) = wait_for("it is listed", lambda: [
                name for name in muster.run("nodes", "--cluster", "kv", "-o", "name").stdout.split() if name.startswith("member-")])
            muster.run("remove", ghost, "--cluster", "kv", "--reason", "never started", "--timeout", "5m")
            self.assertEqual(self.listed(etcd.servers[0]).keys(), {"e1"})
            self.assertEqual([row for row in muster.journal() if row["event"] == "commandFailed"], [])
            wait_for("nothing is left of it", lambda: not muster.ask("removals", "--cluster", "kv")["removals"])

    def test_a_dry_run_knows_that_a_removed_member_without_hooks_cannot_return(self):
        with Members(3) as etcd, EtcdMuster() as muster:
            self.begin(etcd, muster)
            server = next(each for each in etcd.servers if each is not etcd.leader())
            muster.kill_agent(server.name)
            words = etcd.agent(MUSTER, "kv", server)
            muster.start("without-hooks", [word for word in words if word not in ("--hooks", etcd.hooks)])
            wait_for("the agent has started", lambda: muster.ask("node", server.name, "--cluster", "kv")["start"] == "2")
            muster.wait("kv", "group/etcd=healthy")
            muster.run("remove", server.name, "--cluster", "kv", "--reason", "test", "--timeout", "5m")
            wait_for("the dry run names the hook",
                     lambda: "no hook startMember" in muster.run("add", server.name, "--cluster", "kv", "--dry-run", check=False).stdout, every=1)

    def test_a_stopped_server_is_reported_while_its_removal_waits(self):
        with Members(3) as etcd, EtcdMuster() as muster:
            self.begin(etcd, muster)
            leaving, other = (each for each in etcd.servers if each is not etcd.leader())
            # The leader's agent would carry the removal out.
            muster.kill_agent(etcd.leader().name)
            muster.run("remove", leaving.name, "--cluster", "kv", "--reason", "test", "--no-wait")
            wait_for("the removal has begun", lambda: muster.ask("node", leaving.name, "--cluster", "kv")["membership"] == "removing")
            for server in (leaving, other):
                server.kill()
            wait_for("the agent reports it",
                     lambda: "serverDown" in [each["problem"] for each in muster.ask("node", leaving.name, "--cluster", "kv")["problems"]], every=1)

    def adds(self, etcd, peer):
        try:
            return etcd.control("member", "add", "ghost", "--learner", f"--peer-urls={peer}")
        except subprocess.CalledProcessError:
            return False

    def move(self, etcd, muster, places, *more):
        """Stops these servers and their agents, and starts them with other URLs: pairs of client and peer URLs by
        server.
        """
        for server in places:
            muster.kill_agent(server.name)
            server.kill()
        for server, (client, peer) in places.items():
            server.client, server.peer = client, peer
        for server in places:
            server.start(etcd.servers, "existing")
        for server in places:
            muster.beside(etcd, server, *more)

    def test_a_member_that_has_moved_is_corrected_in_the_list_of_etcd(self):
        with Members(3) as etcd, EtcdMuster() as muster:
            self.begin(etcd, muster)
            moved = next(server for server in etcd.servers if server is not etcd.leader())
            other = next(server for server in etcd.servers if server is not moved)
            for host in ("127.0.0.1", "localhost", "[::1]"):
                with self.subTest(host):
                    (port,) = free_ports(1)
                    self.move(etcd, muster, {moved: (moved.client, f"http://{host}:{port}")})
                    wait_for("the others know where it is", lambda: self.listed(other)[moved.name] == [moved.peer])
                    muster.wait("kv", "group/etcd=healthy")
            self.assertEqual([row["sentence"].split()[:3] for row in muster.journal() if row["event"] == "addressAsked"],
                             [["command:", "updateAddress", moved.name]] * 3)

    def test_a_request_takes_a_wrong_update_of_the_list_back(self):
        with Members(3) as etcd, EtcdMuster() as muster:
            self.begin(etcd, muster)
            moved = next(server for server in etcd.servers if server is not etcd.leader())
            other = next(server for server in etcd.servers if server is not moved)
            member = post(moved.client, "maintenance/status", {})["header"]["member_id"]
            post(other.client, "cluster/member/update", {"ID": member, "peerURLs": [f"http://127.0.0.1:{free_ports(1)[0]}"]})
            wait_for("status names the request", lambda: f"`muster readdress {moved.name}`" in " ".join(self.problems(muster)[1]))
            muster.run("readdress", moved.name, "--cluster", "kv", "--timeout", "5m")
            self.assertEqual(self.listed(other)[moved.name], [moved.peer])
            muster.wait("kv", "group/etcd=healthy")
            muster.run("verify", "--strict")

    def test_all_members_move_in_the_order_of_etcds_manual(self):
        with Members(3) as etcd, EtcdMuster() as muster:
            self.begin(etcd, muster)
            for moved in etcd.servers:
                other = next(server for server in etcd.servers if server is not moved)
                new = f"http://127.0.0.1:{free_ports(1)[0]}"
                member = post(moved.client, "maintenance/status", {})["header"]["member_id"]
                update_address(other, member, new)
                wait_for("the agent has seen it", lambda moved=moved: "etcdctl member update" in muster.text_of(moved.name))
                self.move(etcd, muster, {moved: (moved.client, new)})
                wait_for("the cluster is whole", lambda: self.problems(muster)[0] == "well")
            self.assertEqual(self.listed(etcd.servers[0]), {server.name: [server.peer] for server in etcd.servers})
            self.assertEqual([row for row in muster.journal() if row["event"] == "addressAsked"], [])

    def test_an_address_that_a_person_has_changed_in_the_list_stays(self):
        with Members(3) as etcd, EtcdMuster() as muster:
            self.begin(etcd, muster)
            moved = next(server for server in etcd.servers if server is not etcd.leader())
            other = next(server for server in etcd.servers if server is not moved)
            (port,) = free_ports(1)
            new = f"http://127.0.0.1:{port}"
            member = post(moved.client, "maintenance/status", {})["header"]["member_id"]
            post(other.client, "cluster/member/update", {"ID": member, "peerURLs": [new]})
            for attempt in ("the running agent", "a restarted one"):
                before = 0
                if attempt == "a restarted one":
                    muster.kill_agent(moved.name)
                    before = muster.text_of(moved.name).count("etcdctl member update")
                    muster.beside(etcd, moved)
                wait_for(f"{attempt} names the difference", lambda before=before: muster.text_of(moved.name).count("etcdctl member update") > before)
                self.assertEqual(self.listed(other)[moved.name], [new])
            self.move(etcd, muster, {moved: (moved.client, new)})
            muster.wait("kv", "group/etcd=healthy")
            self.assertEqual(self.listed(other)[moved.name], [new])

    def test_the_port_for_clients_is_no_address_for_peers(self):
        with Members(3) as etcd, EtcdMuster() as muster:
            self.begin(etcd, muster)
            leader = etcd.leader()
            wrong = next(server for server in etcd.servers if server is not leader)
            member = post(wrong.client, "maintenance/status", {})["header"]["member_id"]
            post(leader.client, "cluster/member/update", {"ID": member, "peerURLs": [wrong.client]})
            wait_for("the agent names both addresses",
                     lambda: f"{wrong.client} for this member, but the member listens at {wrong.peer}" in muster.text_of(wrong.name))

    def test_a_learner_that_has_moved_stays_a_learner(self):
        """`member update` turns a learner into a voter in etcd's list, but not in Raft."""
        with Members(3) as etcd, EtcdMuster() as muster:
            self.begin(etcd, muster)
            learner = etcd.new_server()
            wait_for("etcd takes the learner", lambda: self.adds(etcd, learner.peer))
            learner.start(etcd.servers, "existing")
            muster.beside(etcd, learner, "--role", "replica")
            muster.wait("kv", "node/e4=member")
            (port,) = free_ports(1)
            self.move(etcd, muster, {learner: (learner.client, f"http://127.0.0.1:{port}")}, "--role", "replica")
            wait_for("the agent says what to do", lambda: "the address of a learner is not corrected" in muster.text_of("e4"))
            members = post(etcd.servers[0].client, "cluster/member/list", {})["members"]
            self.assertEqual([each["name"] for each in members if each.get("isLearner")], ["e4"])

    def test_the_same_address_in_another_form_is_left_as_it_is(self):
        with Members(1) as etcd, EtcdMuster() as muster:
            (server,) = etcd.servers
            listed = server.peer
            server.peer = listed.replace("127.0.0.1", "localhost")
            self.begin(etcd, muster)
            before = muster.offset()
            wait_for("it is looked at again and again", lambda: muster.offset() > before + 10)
            self.assertEqual(self.listed(server), {"e1": [listed]})

    def test_containers_that_have_swapped_their_addresses_find_each_other(self):
        def swap(etcd, muster, first, second):
            self.move(etcd, muster, {first: (second.client, second.peer), second: (first.client, first.peer)})

        self.find_each_other(swap)

    def test_a_container_that_has_swapped_its_address_with_the_leader_finds_it(self):
        """Each looks for the other at its own address, so the server never answers its agent."""
        def swap(etcd, muster, first, second):
            place = (second.client, second.peer)
            muster.kill_agent(first.name)
            first.kill()
            self.move(etcd, muster, {second: (first.client, first.peer)})
            wait_for("the first one is corrected", lambda: f"the address of {second.name} was corrected" in muster.decided())
            (third,) = (server for server in etcd.servers if server not in (first, second))

            def leads():
                with contextlib.suppress(OSError):
                    status = post(second.client, "maintenance/status", {})
                    if status["leader"] == status["header"]["member_id"]:
                        return True
                    post(third.client, "maintenance/transfer-leadership", {"targetID": status["header"]["member_id"]})

            wait_for("it leads", leads)
            first.client, first.peer = place
            first.start(etcd.servers, "existing")
            muster.beside(etcd, first)

        self.find_each_other(swap)

    def find_each_other(self, swap):
        etcd, (client, peer) = Members(3), free_ports(2)
        for number, server in enumerate(etcd.servers, 1):
            server.client, server.peer = (f"http://127.0.1.{number}:{port}" for port in (client, peer))
        with etcd, EtcdMuster() as muster:
            self.begin(etcd, muster)
            first, second = (server for server in etcd.servers if server is not etcd.leader())
            swap(etcd, muster, first, second)

            def listed():
                """The addresses at which agents look for members. An IPv4 address may be written in its IPv6 form."""
                with contextlib.suppress(OSError):
                    return {name: [url.replace("[::ffff:", "").replace("]", "") for url in urls]
                            for name, urls in self.listed(etcd.current_leader() or first).items()}

            wait_for("each is looked for where it is", lambda: listed() == {each.name: [each.peer] for each in etcd.servers})
            muster.wait("kv", "group/etcd=healthy")

    def test_all_members_restored_from_a_snapshot_are_taken_over_by_one_request(self):
        self.restore(seen_empty=[])

    def test_a_restore_is_taken_over_although_one_agent_saw_its_empty_directory(self):
        self.restore(seen_empty=["e2"])

    def test_a_restore_is_taken_over_although_all_agents_saw_their_empty_directories(self):
        self.restore(seen_empty=["e1", "e2", "e3"])

    def test_a_snapshot_that_is_restored_on_one_member_is_named(self):
        with Members(3) as etcd, EtcdMuster() as muster:
            self.begin(etcd, muster)
            file, restored, server = etcd.folder / "snapshot", etcd.folder / "restored", etcd.servers[1]
            options = {"check": True, "timeout": PATIENCE, "capture_output": True, "env": {**os.environ, "ETCDCTL_API": "3"}}
            subprocess.run(["etcdctl", "--endpoints", server.client, "snapshot", "save", file], **options)
            subprocess.run([shutil.which("etcdutl") or "etcdctl", "snapshot", "restore", file, "--name", server.name, "--data-dir", restored,
                            "--initial-cluster", ",".join(f"{each.name}={each.peer}" for each in etcd.servers),
                            "--initial-cluster-token", "restored", "--initial-advertise-peer-urls", server.peer], **options)
            server.kill()
            (server.folder / "member").rename(etcd.folder / "earlier")
            (restored / "member").rename(server.folder / "member")
            server.start(etcd.servers, "existing")
            wait_for("status names the cause", lambda: "data of another cluster" in muster.run("status", "--cluster", "kv", check=False).stdout)

    def restore(self, seen_empty):
        """Restores all members while their agents run. The agents of the named nodes look while there is no data."""
        with Members(3) as etcd, EtcdMuster() as muster:
            self.begin(etcd, muster)
            file = etcd.folder / "snapshot"
            leader = etcd.leader()
            for _ in range(300):
                post(leader.client, "kv/put", {"key": "eA==", "value": "eA=="})
            subprocess.run(["etcdctl", "--endpoints", leader.client, "snapshot", "save", file], check=True, timeout=PATIENCE,
                           env={**os.environ, "ETCDCTL_API": "3"}, capture_output=True)
            for server in etcd.servers:
                server.kill()
            restore = ["etcdutl"] if shutil.which("etcdutl") else ["etcdctl"]
            for server in etcd.servers:
                before = muster.ask("node", server.name, "--cluster", "kv")["store"]
                etcd.neighbours.remove(server.folder)
                if server.name in seen_empty:
                    wait_for("it has a new store", lambda: muster.ask("node", server.name, "--cluster", "kv")["store"] != before)
                subprocess.run([*restore, "snapshot", "restore", file, "--name", server.name, "--data-dir", server.folder,
                                "--initial-cluster", ",".join(f"{each.name}={each.peer}" for each in etcd.servers),
                                "--initial-advertise-peer-urls", server.peer], check=True, timeout=PATIENCE, capture_output=True,
                               env={**os.environ, "ETCDCTL_API": "3"})
            for server in etcd.servers:
                server.start(etcd.servers, "existing")
            for server in etcd.servers:
                wait_for(f"{server.name} is healthy", server.is_healthy)
            words = "muster adopt --identity-of e"
            wait_for("status names the request", lambda: words in muster.run("status", "--cluster", "kv", check=False).stdout)
            asked = ["remove", "e3", "--cluster", "kv", "--dry-run"]
            wait_for("the refusal names it too", lambda: words in muster.run(*asked, check=False).stdout)
            muster.run("adopt", "--identity-of", "e1", "--cluster", "kv", "--reason", "restored from a backup")
            muster.wait("kv", "group/etcd=healthy", *(f"node/{server.name}=member" for server in etcd.servers))
            wait_for("the group can be changed", lambda: muster.run(*asked, check=False).returncode == 0)
            self.assertTrue(all(muster.agents[server.name].poll() is None for server in etcd.servers), "an agent has ended")
            # The dry run allows the removal. Check that it also works.
            wait_for("e3 is removed", lambda: muster.run(
                "remove", "e3", "--cluster", "kv", "--timeout", "5m", check=False).returncode == 0)
            self.assertNotIn("e3", self.listed(etcd.servers[0]))

    def test_all_members_are_restarted_one_by_one_and_none_while_it_leads(self):
        with Members(3) as etcd, EtcdMuster() as muster, Writer(etcd) as writer:
            self.begin(etcd, muster)
            first_leader = etcd.leader()
            # The test has started the servers. So the restart program writes a request for each restart and waits for
            # it.
            wanted, program = muster.folder / "wanted", muster.folder / "restart"
            program.write_text(f'#!/bin/sh\necho "$MUSTER_NODE" >"{wanted}.new"\nmv "{wanted}.new" "{wanted}"\n'
                               f'while [ -e "{wanted}" ]; do sleep 0.05; done\n')
            program.chmod(0o755)
            muster.start("upgrade", [MUSTER, "upgrade", "--cluster", "kv", "--id", "v2", "--run", program, "--timeout", "2m"])
            restarted = []

            def is_over():
                if wanted.exists():
                    server = next(each for each in etcd.servers if each.name == wanted.read_text().strip())
                    self.assertIsNot(server, etcd.leader(), "its leadership has moved away")
                    restarted.append(server.name)
                    server.kill()
                    server.start(etcd.servers, "existing")
                    wanted.unlink()
                return muster.processes[-1].poll() is not None

            # Each member has to be healthy for 30 seconds.
            wait_for("the upgrade is over", is_over, seconds=3 * 30 + PATIENCE)
            self.assertEqual(muster.processes[-1].returncode, 0, (muster.folder / "upgrade.txt").read_text())
            self.assertEqual(sorted(restarted), ["e1", "e2", "e3"], "each once")
            self.assertEqual(restarted[-1], first_leader.name, "who led at the beginning is the last one")
            self.assertEqual([node for node in muster.ask("nodes", "--cluster", "kv")["nodes"] if "heldUntil" in node], [])
            written = max(len(writer.acknowledged), 100)
            wait_for("enough writes, also after the restarts", lambda: len(writer.acknowledged) > written)
            writer.__exit__()
            self.assertEqual(writer.missing(), [], "acknowledged writes are gone")

    def test_a_lost_majority_is_said_first_and_the_last_member_begins_anew(self):
        with Members(3) as etcd, EtcdMuster() as muster:
            self.begin(etcd, muster)
            last, *lost = etcd.servers
            for server in lost:
                server.kill()
                muster.kill_agent(server.name)
                etcd.neighbours.lose(server.folder.parent)

            def is_said(others=""):
                health, problems = self.problems(muster)
                return health == "unknown" and "(e1) have no working leader; missing: e2 e3" in problems[0] and others in "".join(problems[1:])

            wait_for("the loss is said", is_said)
            # Half of the members are silent now. That problem must be shown too, and must not replace this one.
            wait_for("removals are frozen, and the loss is still said first", lambda: is_said("frozen"))
            before = muster.offset()
            wait_for("the last agent beats on", lambda: muster.offset() > before + 5)
            wait_for("nothing has changed", lambda: is_said("frozen"))
            # The same steps as in the guide.
            last.kill()
            last.start(etcd.servers, "existing", "--force-new-cluster")
            wait_for("it is healthy alone", last.is_healthy)
            last.kill()
            last.start(etcd.servers, "existing")
            wait_for("it is healthy", last.is_healthy)
            muster.run("adopt", "--cluster", "kv", "--reason", "begun anew from e1")
            muster.wait("kv", "group/etcd=healthy")
            second = lost[0]
            second.process = None
            muster.beside(etcd, second)
            wait_for("e2 comes in on a new disk", lambda: muster.run(
                "add", "e2", "--cluster", "kv", "--timeout", "5m", check=False).returncode == 0)
            self.assertEqual(self.listed(last).keys(), {"e1", "e2"})

    def test_a_lost_voter_is_replaced_in_the_order_that_this_version_of_etcd_allows(self):
        """etcd accepts a new member while a voter is away since 3.5.30 and 3.6.11. Before, the lost voter must leave first."""
        with Members(5) as etcd, EtcdMuster() as muster:
            self.begin(etcd, muster)
            muster.run("configure", "--cluster", "kv", "--removal", "observe")
            leader = etcd.leader()
            version = post(leader.client, "maintenance/status", {})["version"]
            numbers = tuple(map(int, version.split(".")))
            is_added_first = numbers >= (3, 6, 11) or (3, 5, 30) <= numbers < (3, 6)
            lost = next(server for server in etcd.servers if server is not leader)
            etcd.kill(lost)
            muster.kill_agent(lost.name)
            newcomer = etcd.new_server()
            muster.beside(etcd, newcomer)
            muster.wait("kv", f"node/{lost.name}=down", f"node/{newcomer.name}=up")
            muster.run("replace", lost.name, "--with", newcomer.name, "--cluster", "kv", "--timeout", "5m")
            self.assertEqual(self.listed(leader).keys(), {server.name for server in etcd.servers if server is not lost})
            issued = [row["sentence"] for row in muster.journal() if row["event"] == "commandIssued"]
            order = [next(place for place, text in enumerate(issued) if action in text) for action in ("addMember", "removeMember")]
            self.assertEqual(order[0] < order[1], is_added_first, f"etcd {version}: {issued}")

    def test_agents_and_commands_keep_their_time_limits_while_no_name_server_answers(self):
        with EtcdMuster() as muster:
            library = muster.folder / "names.so"
            subprocess.run(["cc", "-shared", "-fPIC", "-x", "c", "-", "-o", library], input=NO_NAMES, text=True, check=True, timeout=PATIENCE)
            muster.environment["LD_PRELOAD"] = str(library)
            muster.alone("e1", "--etcd", "http://etcd.test:2379", "--etcd-peer", "http://etcd.test:2380")
            wait_for("it is said", lambda: muster.text_of("e1").count("the name etcd.test is not looked up in time"))
            done = muster.run("nodes", "--log", "kafka://kafka.test:9092/muster", check=False)
            self.assertIn("does not answer", done.stderr)

    def test_a_node_joins_an_etcd_that_asks_who_calls_while_agents_restart(self):
        with Members(3) as etcd, EtcdMuster() as muster:
            for words in (("user", "add", "root:secret"), ("user", "grant-role", "root", "root"), ("auth", "enable")):
                etcd.control(*words)
            (muster.folder / "password").write_text("secret\n")
            user = ["--etcd-user", "root", "--etcd-password-file", muster.folder / "password"]
            self.begin(etcd, muster, *user)
            fourth = etcd.new_server()
            muster.beside(etcd, fourth, *user)
            muster.wait("kv", "node/e4=up")
            muster.request("add", "e4")
            for server in etcd.servers[:3]:
                muster.kill_agent(server.name)
                muster.beside(etcd, server, *user)
            muster.wait("kv", "node/e4=member")
            failed = [row["sentence"] for row in muster.journal() if row["event"] == "commandFailed"]
            # etcd refuses changes for five seconds after a disturbance. No other command may fail.
            self.assertEqual([each for each in failed if "startMember" in each or "token" in each or "user" in each], [])
