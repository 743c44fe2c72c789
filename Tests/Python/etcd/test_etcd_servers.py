"""Tests that an agent speaks only for the etcd server of its own node, whatever its options say."""
import contextlib
import itertools
import json
import socket
import threading
import unittest
import urllib.error

import pytest
from etcd.agents import Members, post
from etcd.etcd_story import TIMES
from fixtures.patience import PATIENCE, closed_port, wait_for
from etcd.passage import Passages
from etcd.harness import EtcdMuster
from fixtures.built import MUSTER

pytestmark = pytest.mark.step("etcd-servers", "etcd")


class Balancer:
    """A load balancer: each connection leads to the next server. Use it as a context."""

    def __init__(self, servers):
        self.places = itertools.cycle([int(server.client.rsplit(":", 1)[1]) for server in servers])
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self.listener.getsockname()[1]}"

    def __enter__(self):
        threading.Thread(target=self.work, daemon=True).start()
        return self

    def __exit__(self, *_):
        self.listener.close()

    def work(self):
        with contextlib.suppress(OSError):
            while True:
                near, _ = self.listener.accept()
                far = socket.create_connection(("127.0.0.1", next(self.places)))
                for one, other in ((near, far), (far, near)):
                    threading.Thread(target=self.carry, args=(one, other), daemon=True).start()

    @staticmethod
    def carry(one, other):
        with contextlib.suppress(OSError):
            while data := one.recv(65536):
                other.sendall(data)
            other.shutdown(socket.SHUT_WR)


class ServerTests(unittest.TestCase):
    def bindings(self, etcd):
        """The keys that agents have written, with the node that each belongs to."""
        lines = etcd.control("get", "--prefix", "muster/members/").split("\n")
        return {key.rsplit("/", 1)[1]: value.split(" ")[-1] for key, value in zip(lines[::2], lines[1::2])}

    def ids(self, etcd):
        members = post(etcd.servers[0].client, "cluster/member/list", {})["members"]
        return {each["name"]: f"{int(each['ID']):x}" for each in members}

    def settled(self, etcd, muster, *names):
        muster.wait("kv", *(f"node/{name}=member" for name in names), "group/etcd=leader")

    def says_nothing(self, etcd, muster, name, url, *sentences, more=()):
        """Starts the agent with a wrong URL, and checks that it names these, announces nothing and writes nothing."""
        server = next(each for each in etcd.servers if each.name == name)
        before = self.bindings(etcd)
        muster.beside(etcd, server, *more, client=url)
        for sentence in sentences:
            wait_for(f"it says: {sentence}", lambda: sentence in muster.text_of(name))
        self.assertIsNone(muster.agents[name].poll())
        self.assertEqual(self.bindings(etcd), before)
        self.assertEqual(muster.facts("nodeUp", name), [], "the node is not announced")
        self.assertEqual(muster.views(name), [])
        muster.agents[name].terminate()
        muster.agents[name].wait(timeout=PATIENCE)

    def test_an_agent_at_another_member_s_server_names_both_and_the_option_and_leaves_no_trace(self):
        with Members(3) as etcd, EtcdMuster() as muster:
            first, second, third = etcd.servers
            ids = self.ids(etcd)
            self.says_nothing(etcd, muster, "e2", first.client, f"the member {ids['e1']} (e1)", f"the member {ids['e2']} (e2)",
                              "correct --etcd of this agent")
            for server in etcd.servers:
                muster.beside(etcd, server)
            self.settled(etcd, muster, "e1", "e2", "e3")
            wait_for("each member is bound to its node", lambda: self.bindings(etcd) == {ids[name]: name for name in ids})
            # A new node, for which there is no member yet.
            etcd.new_server()
            self.says_nothing(etcd, muster, "e4", third.client, f"the member {ids['e3']} (e3)", "correct --etcd of this agent")

    def test_an_agent_behind_a_load_balancer_says_nothing_until_it_has_its_own_url(self):
        with Members(3) as etcd, EtcdMuster() as muster, Balancer(etcd.servers) as balancer:
            # The leader's agent reports the group.
            first, *others = sorted(etcd.servers, key=lambda server: server is etcd.leader())
            for server in others:
                muster.beside(etcd, server)
            self.settled(etcd, muster, *(server.name for server in others))
            self.says_nothing(etcd, muster, first.name, balancer.url, balancer.url, "correct --etcd")
            muster.beside(etcd, first)
            muster.wait("kv", f"node/{first.name}=up")

    def test_a_url_that_leads_elsewhere_later_is_noticed(self):
        """A name or a proxy may lead to another server after the agent has started."""
        with Members(3) as etcd, EtcdMuster() as muster:
            first, second, _ = etcd.servers
            balancer = Balancer([first])
            with balancer:
                for server in etcd.servers:
                    muster.beside(etcd, server, client=balancer.url if server is first else None)
                self.settled(etcd, muster, "e1", "e2", "e3")
                ids = self.ids(etcd)
                balancer.places = itertools.repeat(int(second.client.rsplit(":", 1)[1]))
                wait_for("it is noticed", lambda: f"the member {ids['e2']} (e2)" in muster.text_of("e1"))
                self.assertIsNone(muster.agents["e1"].poll())
                self.assertEqual(self.bindings(etcd), {ids[name]: name for name in ids})

    def test_an_agent_whose_earlier_version_bound_another_member_finds_its_own(self):
        with Members(3) as etcd, EtcdMuster() as muster:
            # Only the agent of the leader knows the members.
            own = etcd.leader()
            other = next(each for each in etcd.servers if each.name != own.name)
            ids = self.ids(etcd)
            muster.beside(etcd, own)
            self.settled(etcd, muster, own.name)
            store = muster.ask("node", own.name, "--cluster", "kv")["store"]
            muster.kill_agent(own.name)
            # What a version without this check has left: the store is bound to the other member, here and in etcd.
            etcd.control("del", f"muster/members/{ids[own.name]}")
            etcd.control("put", f"muster/members/{ids[other.name]}", f"{store} {own.name}")
            mark = own.folder.parent / "muster-node"
            self.rewrite(mark, member=ids[other.name])
            for server in etcd.servers:
                muster.beside(etcd, server)
            self.settled(etcd, muster, "e1", "e2", "e3")
            wait_for("each member is bound to its node", lambda: self.bindings(etcd) == {ids[name]: name for name in ids})
            self.assertIn(ids[own.name], mark.read_text())

    def rewrite(self, mark, **values):
        """Changes the identity in the agent's file, which begins with a checksum."""
        import hashlib
        text = json.dumps({**json.loads(mark.read_text().split(" ", 1)[1]), **values}, separators=(",", ":"))
        mark.write_text(f"{hashlib.sha256(text.encode()).hexdigest()[:16]} {text}\n")

    def test_an_agent_keeps_working_where_names_urls_and_places_of_data_differ(self):
        """Nodes with other names than their members, data outside --data, a proxy, and other forms of the URLs."""
        with Members(3) as etcd, Passages() as passages, EtcdMuster() as muster:
            ways = [passages.before(etcd.servers[0]), etcd.servers[1].client.replace("127.0.0.1", "localhost"),
                    etcd.servers[2].client.replace("127.0.0.1", "0.0.0.0")]
            for number, (server, way) in enumerate(zip(etcd.servers, ways), 1):
                muster.alone(f"node-{number}", "--etcd", way, "--etcd-peer", server.peer.replace("127.0.0.1", "localhost"))
            self.settled(etcd, muster, "node-1", "node-2", "node-3")
            ids = self.ids(etcd)
            wait_for("each member is bound to its node", lambda: self.bindings(etcd) == {
                ids[f"e{number}"]: f"node-{number}" for number in (1, 2, 3)})

    def test_a_slip_in_the_name_of_a_node_is_told_from_a_wrong_url_and_costs_nothing(self):
        with Members(3) as etcd, EtcdMuster() as muster:
            # The leader's agent reports the group.
            first, *others = sorted(etcd.servers, key=lambda server: server is etcd.leader())
            own, other = first.name, others[0].name
            for server in others:
                muster.beside(etcd, server)
            self.settled(etcd, muster, *(server.name for server in others))

            def begin(node):
                before = len(muster.text_of(own)) if (muster.folder / f"agent-{own}.txt").exists() else 0
                muster.start(f"agent-{own}", [MUSTER, "agent", "--cluster", "kv", "--node", node, "--data", first.folder.parent,
                                          "--etcd", first.client, "--etcd-peer", first.peer, "--beat-every", "1s"])
                return muster.processes[-1], lambda: muster.text_of(own)[before:]

            wrong, said = begin(other)
            wait_for("the option is named", lambda: "correct --node of this agent" in said())
            wrong.terminate()
            wrong.wait(timeout=PATIENCE)
            agent, _ = begin(own)
            # A member is known before its agent starts.
            muster.wait("kv", f"node/{own}=up")
            wait_for("it is bound", lambda: self.bindings(etcd).get(self.ids(etcd)[own]) == own)
            agent.terminate()
            agent.wait(timeout=PATIENCE)
            # Now the directory holds the identity of a member.
            wrong, said = begin(other)
            self.assertEqual(wrong.wait(timeout=PATIENCE), 6)
            self.assertIn(f"holds the identity of the node {own}, not of {other}", said())
            self.assertIn(f"--node is wrong: start the agent with --node {own}", said())
            self.assertNotIn("delete", said())

    def test_metrics_of_another_member_are_not_used(self):
        with Members(1) as etcd, Members(1) as other, EtcdMuster() as muster:
            (server,), (stranger,) = etcd.servers, other.servers
            muster.beside(etcd, server, "--etcd-metrics", stranger.client)
            wait_for("the option is named", lambda: "correct --etcd-metrics" in muster.text_of("e1"))
            muster.wait("kv", "node/e1=up")
            self.assertEqual(muster.views("e1"), [])
            self.assertNotIn("configurationObserved", [row["event"] for row in muster.journal()])


    def lose_disk(self, etcd, muster, server):
        """A machine gets an empty disk. Its etcd and its agent do not run."""
        etcd.kill(server)
        muster.kill_agent(server.name)
        # If the disk changes within a lease of the old one's last heartbeat, there is an identity conflict.
        muster.wait("kv", f"node/{server.name}=down")
        etcd.neighbours.lose(server.folder.parent)
        server.process = None

    def managed(self, etcd, muster):
        for server in etcd.servers:
            muster.beside(etcd, server)
        self.settled(etcd, muster, *(server.name for server in etcd.servers))
        muster.run("configure", "--cluster", "kv", "--voters-min", str(len(etcd.servers)), *TIMES)
        muster.wait("kv", "group/etcd=healthy")

    def is_back(self, etcd, muster, server, before):
        """Whether the node votes with another disk than before."""
        node = muster.ask("node", server.name, "--cluster", "kv")
        return node["store"] != before and node["membership"] == "member" and etcd.voters() == {
            each.name: True for each in etcd.servers}

    def test_a_new_disk_is_taken_in_although_the_members_in_the_options_are_long_gone(self):
        with Members(3) as etcd, EtcdMuster() as muster:
            self.managed(etcd, muster)
            server = next(each for each in etcd.servers if each is not etcd.leader())
            before = muster.ask("node", server.name, "--cluster", "kv")["store"]
            self.lose_disk(etcd, muster, server)
            muster.alone(server.name, "--data", server.folder.parent, "--hooks", etcd.hooks, "--etcd", server.client, "--etcd-peer", server.peer,
                         "--etcd-other", f"http://127.0.0.1:{closed_port()}")
            wait_for("it votes with its new disk", lambda: self.is_back(etcd, muster, server, before))
            self.assertEqual([row["sentence"] for row in muster.journal() if row["event"] == "commandFailed"
                              and "startMember" in row["sentence"]], [])

    def test_a_machine_whose_etcd_starts_on_the_new_disk_before_the_agent_is_replaced(self):
        for state in ("existing", "new"):
            with self.subTest(state), Members(3) as etcd, EtcdMuster() as muster:
                self.managed(etcd, muster)
                server = next(each for each in etcd.servers if each is not etcd.leader())
                before = muster.ask("node", server.name, "--cluster", "kv")["store"]
                self.lose_disk(etcd, muster, server)
                server.start(etcd.servers, state)
                # etcd cannot start as a member that has forgotten its data.
                server.process.wait(timeout=PATIENCE)
                server.process = None
                self.assertTrue((server.folder / "member").exists())
                muster.beside(etcd, server)
                wait_for("it votes with its new disk", lambda: self.is_back(etcd, muster, server, before))

    def test_a_disk_that_is_emptied_while_the_agent_runs_is_noticed(self):
        with Members(3) as etcd, EtcdMuster() as muster:
            self.managed(etcd, muster)
            server = next(each for each in etcd.servers if each is not etcd.leader())
            before = muster.ask("node", server.name, "--cluster", "kv")["store"]
            etcd.kill(server)
            etcd.neighbours.remove(server.folder)
            wait_for("it votes with its new disk", lambda: self.is_back(etcd, muster, server, before))
            self.assertIsNone(muster.agents[server.name].poll())

    def test_a_member_on_another_disk_with_data_comes_back_as_advised(self):
        """Somebody has copied etcd's data to another disk, without the agent's files."""
        with Members(3) as etcd, EtcdMuster() as muster:
            self.managed(etcd, muster)
            server = next(each for each in etcd.servers if each is not etcd.leader())
            muster.kill_agent(server.name)
            # Otherwise there is an identity conflict.
            muster.wait("kv", f"node/{server.name}=down")
            for name in ("muster-node", "muster-journal", "muster-etcd", "muster-etcd-place"):
                (server.folder.parent / name).unlink()
            muster.beside(etcd, server)
            advice = f"muster replace {server.name} --with {server.name}"
            for command in ("status", "nodes", "why"):
                words = [command, *([server.name] if command == "why" else []), "--cluster", "kv"]
                wait_for(f"{command} says what to do", lambda: advice in muster.run(*words, check=False).stdout)
            before = muster.ask("node", server.name, "--cluster", "kv")["store"]
            muster.request("replace", server.name, "--with", server.name)
            wait_for("it votes with its new disk", lambda: self.is_back(etcd, muster, server, before))

    def test_a_member_is_replaced_while_etcd_has_no_space(self):
        with Members(3) as etcd, EtcdMuster() as muster:
            self.managed(etcd, muster)
            server = next(each for each in etcd.servers if each is not etcd.leader())
            before = muster.ask("node", server.name, "--cluster", "kv")["store"]
            # An alarm has the same effect as a full database: etcd accepts no writes.
            post(etcd.leader().client, "maintenance/alarm", {"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": str(int(self.ids(etcd)[server.name], 16))})
            with self.assertRaises(urllib.error.HTTPError):
                post(etcd.leader().client, "kv/put", {"key": "eA==", "value": "eA=="})
            self.lose_disk(etcd, muster, server)
            muster.beside(etcd, server)
            wait_for("it votes with its new disk", lambda: self.is_back(etcd, muster, server, before))
            etcd.control("alarm", "disarm")
            ids = self.ids(etcd)
            wait_for("its member is bound to it when etcd has space again",
                     lambda: self.bindings(etcd).get(ids[server.name]) == server.name)

    def test_data_of_a_removed_member_is_kept_until_the_node_votes_again(self):
        with Members(4) as etcd, EtcdMuster() as muster:
            self.managed(etcd, muster)
            muster.run("configure", "--cluster", "kv", "--voters-min", "3")
            server = next(each for each in etcd.servers if each is not etcd.leader())
            kept = server.folder.parent / "muster-aside"
            muster.run("remove", server.name, "--cluster", "kv", "--timeout", "5m")
            etcd.kill(server)
            server.process = None
            # The test looks at what the hook finds, before the new member starts.
            (etcd.folder / "meet-startMember").write_text('ls -R "$MUSTER_DATA/muster-aside" >"$MUSTER_DATA/../kept"\n')
            muster.run("add", server.name, "--cluster", "kv", "--timeout", "5m")
            self.assertIn("0000000000000000-0000000000000000.wal", (etcd.folder / "kept").read_text())
            self.assertIn("the data was moved to", muster.text_of(server.name))
            wait_for("it is deleted when the node votes", lambda: not kept.exists())
            self.assertIn("is deleted, because the node votes again", muster.text_of(server.name))

    def test_an_etcd_whose_http_interface_is_off_names_the_setting(self):
        """etcd 3.4 switches it off when it is started with a configuration file."""
        with EtcdMuster() as muster:
            server = muster.lone_server()
            settings = {"name": "e1", "data-dir": server.folder, "enable-grpc-gateway": "false",
                        "listen-client-urls": server.client, "advertise-client-urls": server.client,
                        "listen-peer-urls": server.peer, "initial-advertise-peer-urls": server.peer, "initial-cluster": f"e1={server.peer}"}
            file = muster.folder / "etcd.yaml"
            file.write_text("".join(f"{name}: {value}\n" for name, value in settings.items()))
            muster.start("etcd", ["etcd", "--config-file", file])
            wait_for("etcd is healthy", server.is_healthy)
            muster.alone("e1", "--etcd", server.client, "--etcd-peer", server.peer)
            wait_for("the setting is named", lambda: "`enable-grpc-gateway: true`" in muster.text_of("e1"))
