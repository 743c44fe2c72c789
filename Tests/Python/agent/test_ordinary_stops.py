"""Tests permits and the hook checkStop with real servers of ZooKeeper and NATS."""
import json
import os
import re
import signal
import unittest

import pytest
from fixtures.patience import PATIENCE, wait_for

from agent.ordinary_stores import Nats, ZooKeeper
from agent.test_ordinary_stores import Servers, eventually


class Stops(Servers):
    def permit(self, node, *more, code=0):
        return self.muster("permit", node.name, "--name", "test", "--timeout", "5m", *more, code=code)

    def followers(self):
        leader = self.group()["leader"]
        return [node for node in self.founders if node.name != leader]

    def leads_writes(self, node):
        return node.name == self.group()["leader"]

    def restart_unseen(self, node):
        """Restarts the server between two observations, and waits for the end of its permit."""
        self.assertIn("heldUntil", self.muster("nodes", "-o", "json"))
        node.agent.send_signal(signal.SIGSTOP)
        node.server.terminate()
        node.server.wait()
        self.start_founder(node)
        eventually("it serves again", lambda: self.engine.size(node))
        node.agent.send_signal(signal.SIGCONT)
        self.wait_for_release()

    def wait_for_release(self):
        """Finishes the permits of the test, which end when their nodes are healthy."""
        for each in json.loads(self.muster("nodes", "-o", "json"))["nodes"]:
            if each.get("heldUntil"):
                self.muster("finish", each["node"], "--name", "test", "--settle", "0s", "--timeout", "5m")


class Restarts(Stops):
    """Of a server that the hooks have started without a service manager."""

    def join(self):
        self.begin()
        self.joined = self.spare("n4")
        self.state = self.joined.data / "muster-state"
        self.muster("add", "n4", "--timeout", "5m")
        self.settle("it has joined")

    def process(self):
        return int((self.state / "lock").read_text() or 0)

    def pretend_reboot(self):
        (self.state / "boot.json").write_text(json.dumps({"kernel": "earlier"}))

    def assert_returns_after(self, event):
        before = self.process()
        event()
        wait_for("the server starts again", lambda: self.process() not in (0, before))
        eventually("it serves", lambda: self.engine.size(self.joined))
        self.settle("it is back")

    def assert_stays_down(self, members):
        """Observes the node when the pause between two starts is over. Muster takes these nodes for the members."""
        os.utime(self.state / "lock", (0, 0))
        done = self.run_hook(self.joined, MUSTER_MEMBERS=json.dumps({node.name: node.address for node in members}))
        self.assertEqual((done.returncode, (self.state / "lock").stat().st_mtime), (0, 0), done.stderr)

    def test_a_server_returns_after_a_crash_or_a_reboot_but_not_after_a_stop(self):
        self.join()
        self.assert_returns_after(lambda: os.kill(self.process(), signal.SIGKILL))

        def follow_advice():
            self.start("by-hand", re.search("`(setsid .*?)`", advice)[1].split(), MUSTER_DATA=str(self.joined.data))

        for event in (self.pretend_reboot, follow_advice):
            os.kill(self.process(), signal.SIGTERM)
            advice = self.wait_for_status("n4", "the hooks leave it alone")
            self.assert_stays_down(self.nodes.values())
            self.assert_returns_after(event)

        # Two of four have no leader that could confirm the membership.
        self.founders[0].kill_server()
        self.joined.kill()
        self.agent(self.joined)
        eventually("the majority is back", lambda: self.engine.size(self.joined))
        self.start_founder(self.founders[0])
        self.settle("all are back")
        self.assert_nothing_is_lost()

    def test_an_empty_or_removed_server_does_not_return(self):
        self.join()
        everybody = list(self.nodes.values())
        self.nodes.pop("n4").kill()
        self.assert_stays_down(self.founders)

        # The first observation after an upgrade knows no members. The next start still needs their addresses.
        (self.state / "watch").unlink()
        self.assert_stays_down([])
        self.assertIn(self.founders[0].address, (self.state / "run").read_text())

        folder = self.joined.data / ("jetstream" if self.kind is Nats else "version-2")
        unmounted = folder.rename(self.joined.home / "unmounted")
        folder.mkdir()
        self.assert_stays_down(everybody)
        self.assertEqual(self.start("by-unit", ["sh", self.state / "run"]).wait(PATIENCE), 0)
        self.assertEqual(list(folder.iterdir()), [])
        unmounted.rename(folder)

        self.muster("wait", "--for", "node/n4=down", "--timeout", "5m")
        self.muster("remove", "n4", "--timeout", "5m")
        self.assert_stays_down(everybody)


class Permits(Stops):
    def test_no_server_may_stop_while_another_one_hangs(self):
        self.begin()
        hanging, other = sorted(self.followers(), key=self.leads_writes)
        hanging.server.send_signal(signal.SIGSTOP)
        self.addCleanup(hanging.server.send_signal, signal.SIGCONT)
        self.permit(other, code=6)
        before = len(self.acknowledged)
        wait_for("the client writes", lambda: len(self.acknowledged) > before)
        self.assertIn(self.group_of_engine, [each["kind"] for each in self.harms(other) if each["effect"] == "majority"])

        hanging.server.send_signal(signal.SIGCONT)
        self.permit(other, "--wait")
        self.restart_unseen(other)
        self.assert_nothing_is_lost()

    def test_a_stopped_server_gets_a_permit_and_no_other_one(self):
        self.begin()
        stopped, other = self.followers()
        stopped.server.terminate()
        stopped.server.wait()
        self.permit(stopped, "--id", "repair")
        self.permit(other, code=6)
        self.assertEqual(self.ask_hook(stopped).returncode, 69)
        self.start_founder(stopped)
        self.muster("finish", stopped.name, "--permit", "repair", "--timeout", "5m")

    def ask_hook(self, node):
        return self.run_hook(node, "checkStop", MUSTER_STOP="restart")

    def harms(self, node):
        """What the engine says by itself, without Muster's proof. It refuses to answer during an election."""
        return json.loads(wait_for("the hook answers", lambda: self.ask_hook(node).stdout, every=1))["harms"]


@pytest.mark.step("zookeeper-stops", "zookeeper")
class ZooKeeperTests(Permits, Restarts, unittest.TestCase):
    kind, group_of_engine = ZooKeeper, "ensemble"


class NatsStops(Stops):
    kind, group_of_engine = Nats, "meta group"

    def create(self, name, **settings):
        """A stream with one replica. Returns the node that has it."""
        return self.node_of(self.ask(lambda client: self.engine.prepare(client, name, 1, **settings))["cluster"]["leader"])

    def leads_writes(self, node):
        """If this server hangs, NATS 2.9 can lose a write by itself. See packaging/hooks/nats/divergence.py."""
        return node is self.node_of(wait_for("the stream has a leader", lambda: self.request("$JS.API.STREAM.INFO.orders")["cluster"].get("leader")))

    def node_of(self, server):
        return self.nodes[server.removeprefix("old-").partition("-")[0]]

    def request(self, subject, body=None):
        return self.ask(lambda client: self.engine.ask(client, subject, body))


@pytest.mark.step("nats-stops", "nats")
class NatsTests(NatsStops, Permits, Restarts, unittest.TestCase):
    def test_a_single_copy_pauses_on_disk_and_is_lost_in_memory(self):
        self.begin()
        holder = self.create("cache", storage="memory")
        self.assertIn("APP/cache", self.permit(holder, code=6))
        self.request("$JS.API.STREAM.DELETE.cache")
        # The hooks doubt for ten seconds that a stream is gone.
        wait_for("Muster knows that", lambda: "APP/cache" not in self.muster("remove", holder.name, "--dry-run", code=None), every=1)

        holder = self.create("single")
        self.request("$JS.API.CONSUMER.DURABLE.CREATE.single.reader",
                     {"stream_name": "single", "config": {"durable_name": "reader", "ack_policy": "explicit"}})
        self.request("single", "kept")
        answer = self.permit(holder)
        for name in ("stream APP/single", "consumer APP/single/reader"):
            self.assertIn(f"{name} will pause", answer)
        self.restart_unseen(holder)
        self.assertEqual(self.request("$JS.API.CONSUMER.INFO.single.reader")["num_pending"], 1)
        self.assert_nothing_is_lost()

    def test_a_stopped_server_has_nothing_in_memory_to_lose(self):
        self.begin()
        holder = self.create("cache", storage="memory")
        self.permit(holder, code=6)
        holder.server.kill()
        holder.server.wait()
        # In the last reports, the server still runs.
        self.permit(holder, "--wait")
