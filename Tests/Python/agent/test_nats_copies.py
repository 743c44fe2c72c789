"""Tests with real servers of NATS that no copy counts without proof, and that no last copy goes without a person."""
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
import unittest

import pytest
from fixtures.built import MUSTER
from fixtures.patience import PATIENCE, wait_for
from runner import apart

from agent.test_ordinary_stops import NatsStops
from agent.test_ordinary_stores import eventually

pytestmark = pytest.mark.step("nats-copies", "nats")



class Copies(NatsStops):
    def stored(self, node, name):
        return eventually("it tells its messages", lambda: self.engine.stored(node, name))

    def reported(self, node, name):
        """The entry of a group in the node's observation; None without one."""
        seen = json.loads(self.run_hook(node).stdout or "{}")
        return next((each for each in seen.get("protected", []) if each["name"] == name), None)

    def working(self, node, name):
        entry = wait_for("the hook reports the group", lambda: self.reported(node, name), every=1)
        return sum(each["current"] for each in entry["members"])

    def wait_until_allowed(self, *request):
        wait_for(f"a dry run allows {request}", lambda: self.muster_code(*request, "--dry-run") == 0, every=1)

    def muster_code(self, *words):
        return subprocess.run([MUSTER, *words], env=self.environment, capture_output=True, check=False).returncode

    def wait_for_protection(self, node, name):
        wait_for("Muster knows the stream", lambda: name in self.muster("remove", node.name, "--dry-run", code=None), every=1)


@pytest.mark.apart(namespaces=apart.NETWORK)
class SlowLink(Copies):
    """Each test runs in a network namespace of its own, whose link carries 1 MB in a second."""
    MESSAGE_BYTES, BATCH = 65536, 25

    def setUp(self):
        apart.require(apart.NETWORK)
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        super().setUp()
        # Small batches leave room on the link for the heartbeats.
        self.edit_common("jetstream { ", "jetstream { max_outstanding_catchup: 128KB, ")

    def fill(self, node, name, count):
        """Returns the messages, which NATS has acknowledged."""
        texts = [os.urandom(self.MESSAGE_BYTES // 2).hex() for _ in range(count)]
        with self.engine.connect(node, patience=PATIENCE) as client:
            for first in range(0, count, self.BATCH):
                for text in texts[first:first + self.BATCH]:
                    self.engine.send(client, name, text)
                for _ in texts[first:first + self.BATCH]:
                    self.engine.answer(client)
        return texts

    def throttle(self):
        subprocess.run(["tc", "qdisc", "replace", "dev", "lo", "root", "tbf", "rate", "8mbit", "burst", "256k", "latency", "400ms"], check=True)

    def unthrottle(self):
        subprocess.run(["tc", "qdisc", "del", "dev", "lo", "root"], check=True)


class SlowLinkTests(SlowLink, unittest.TestCase):
    COUNT = 1500

    def test_a_stream_that_is_raised_to_three_replicas_keeps_its_server_until_they_have_the_messages(self):
        self.begin(4)
        owner = self.create("big")
        others = [node for node in self.founders if node is not owner]
        self.fill(owner, "big", self.COUNT)
        self.throttle()
        self.request("$JS.API.STREAM.UPDATE.big", self.request("$JS.API.STREAM.INFO.big")["config"] | {"num_replicas": 3})

        def copied():
            return max(self.stored(node, "big") for node in others)

        wait_for("the copies are under way", lambda: copied() > self.COUNT // 20, every=1)
        self.assertEqual(self.working(owner, "APP/big"), 1)
        self.assertIn("APP/big", self.permit(owner, code=6))
        self.assertIn("APP/big", self.muster("remove", owner.name, "--timeout", "5m", code=6))
        self.assertLess(copied(), self.COUNT)

        self.unthrottle()
        self.wait_until_allowed("remove", owner.name)
        self.muster("remove", self.nodes.pop(owner.name).name, "--timeout", "10m")
        self.assertEqual([self.stored(node, "big") for node in others], [self.COUNT] * 3)

    def test_unfinished_copies_do_not_count_when_the_complete_one_falls_silent(self):
        self.begin()
        owner = self.create("big")
        other = next(node for node in self.founders if node is not owner)
        self.fill(owner, "big", self.COUNT)
        self.throttle()
        self.request("$JS.API.STREAM.UPDATE.big", self.request("$JS.API.STREAM.INFO.big")["config"] | {"num_replicas": 3})
        wait_for("the copies are under way", lambda: self.stored(other, "big") > self.COUNT // 20, every=1)
        owner.kill()
        self.muster("wait", "--for", f"node/{owner.name}=down", "--timeout", "5m")
        self.assertEqual(self.working(other, "APP/big"), 0)
        self.assertIn("APP/big", self.muster("remove", owner.name, "--below-floor", "--reason", "test", "--timeout", "5m", code=6))


class AcceptanceTests(SlowLink, unittest.TestCase):
    # Two minutes for each copy.
    COUNT = 1900

    def test_three_replacements_and_a_rolling_restart_lose_nothing(self):
        self.begin()
        self.request("$JS.API.CONSUMER.DURABLE.CREATE.orders.reader",
                     {"stream_name": "orders", "config": {"durable_name": "reader", "ack_policy": "explicit"}})
        self.acknowledged += self.fill(self.founders[0], "orders", self.COUNT)
        self.spare("n4")
        # Followers may have been behind during the burst.
        self.wait_until_allowed("replace", "n1", "--with", "n4")
        self.throttle()
        for old, new in (("n1", "n4"), ("n2", "n5"), ("n3", "n6")):
            successor = self.nodes.get(new) or self.spare(new)
            began, written = time.monotonic(), len(self.acknowledged)
            del self.nodes[old]
            self.muster("replace", old, "--with", new, "--timeout", "20m")
            print(f"{new} has replaced {old} after {time.monotonic() - began:.0f} s", file=sys.stderr)
            self.assertGreaterEqual(self.stored(successor, "orders"), written)
        for node in self.nodes.values():
            self.permit(node, "--wait")
            self.restart(node)
            self.wait_for_release()
        self.unthrottle()
        self.settle("all servers are new, and have restarted")
        self.assertGreater(len(self.acknowledged), self.COUNT)
        self.assert_nothing_is_lost()
        self.assertGreater(self.request("$JS.API.CONSUMER.INFO.orders.reader")["num_pending"], self.COUNT)
        print(len(self.acknowledged), "acknowledged messages, none lost", file=sys.stderr)


class VolumeTests(Copies, unittest.TestCase):
    def boot_without_volume(self):
        """Returns the node that has the only replica of a stream, and the folder with its volume."""
        self.begin()
        self.muster("configure", "--replacement", "act", "--removal", "act")
        holder = self.create("single")
        self.request("single", "kept")
        self.wait_for_protection(holder, "APP/single")
        holder.server.terminate()
        holder.server.wait()
        holder.kill()
        volume = holder.data.rename(holder.home / "volume")
        holder.data.mkdir(mode=0o700)
        self.agent(holder)
        self.wait_for_status(holder.name, "APP/single", "--risk-group")
        # Automation has had every chance: the group has a usable view, and the leader has missed the server for long.
        self.nodes = {name: self.nodes[name] for name in sorted(self.nodes, key=holder.name.__eq__)}
        other = next(iter(self.nodes.values()))
        eventually("a leader answers", lambda: self.engine.meta_group(other))
        # A new leader of NATS 2.15 tells no time for a server that it has never heard, so the test counts the time itself.
        time.sleep(40)
        self.assertEqual(self.engine.size(other), 3)
        self.assertFalse((holder.data / "jetstream").exists())
        return holder, volume

    def test_a_server_without_its_meta_log_starts_only_while_the_others_have_a_leader(self):
        self.begin()
        joined, founder = self.spare("n4"), self.founders[-1]
        self.muster("add", "n4", "--timeout", "5m")
        self.settle("it has joined")

        def may_start():
            return subprocess.run([self.hooks / "mayStart", founder.data], capture_output=True, check=False).returncode == 0

        self.assertTrue(may_start())
        for node in (joined, founder):
            node.kill()
            (node.data / "jetstream/$SYS/_js_/_meta_").rename(node.home / "meta")
        self.assertFalse(may_start())
        self.assertEqual(self.start("by-unit", ["sh", joined.data / "muster-state/run"]).wait(PATIENCE), 0)
        for node in (joined, founder):
            self.agent(node)
            self.wait_for_status(f"`touch {node.data}/muster-state/start-without-meta-log`")
        self.assertFalse(may_start())
        self.assertFalse((joined.data / "jetstream/$SYS/_js_/_meta_").exists())

        permission = founder.data / "muster-state/start-without-meta-log"
        permission.touch()
        os.utime(permission, (0, time.time() - 120))
        self.assertFalse(may_start())
        permission.touch()
        self.assertTrue(may_start())
        # NATS 2.15 elects no leader here with the vote of a server that has no log.
        (founder.home / "meta").rename(founder.data / "jetstream/$SYS/_js_/_meta_")
        self.start_founder(founder)
        wait_for("the hooks start the other server", (joined.data / "jetstream/$SYS/_js_/_meta_").exists)
        self.settle("both are back")
        self.assert_nothing_is_lost()

        founder.kill_server()
        self.assertFalse(permission.exists())
        shutil.rmtree(founder.data / "jetstream/$SYS/_js_/_meta_")
        wait_for("the agent allows the start", may_start)
        self.founders[0].kill()
        self.wait_for_status(f"`touch {permission}`")
        self.assertFalse(may_start())

    def test_a_volume_that_returns_has_lost_nothing(self):
        holder, volume = self.boot_without_volume()
        holder.kill()
        holder.data.rename(holder.home / "below-the-volume")
        volume.rename(holder.data)
        self.start_founder(holder)
        self.agent(holder)
        self.settle("the volume is back")
        self.assertEqual(self.request("$JS.API.STREAM.INFO.single")["state"]["messages"], 1)
        self.assert_nothing_is_lost()

    def test_a_volume_with_only_the_folder_of_jetstream_is_missed_too(self):
        self.begin()
        self.muster("configure", "--replacement", "act", "--removal", "act")
        holder = self.create("single")
        self.wait_for_protection(holder, "APP/single")
        holder.server.terminate()
        holder.server.wait()
        holder.kill()
        (holder.data / "jetstream").rename(holder.home / "volume")
        self.agent(holder)
        self.nodes = {name: self.nodes[name] for name in sorted(self.nodes, key=holder.name.__eq__)}
        self.wait_for_status("had the only replica of APP/single", f"muster replace {holder.name} --with {holder.name}")
        self.assertIn("APP/single", self.muster("replace", holder.name, "--with", holder.name, code=6))
        self.muster("replace", holder.name, "--with", holder.name, "--risk-group", "APP/single", "--reason", "it is gone", "--timeout", "3m")
        self.settle("the node is back without the stream")
        self.assert_nothing_is_lost()

    def test_a_person_gives_the_stream_up_and_the_journal_tells_it(self):
        holder, _ = self.boot_without_volume()
        self.assertIn("APP/single", self.muster("replace", holder.name, "--with", holder.name, code=6))
        self.muster("replace", holder.name, "--with", holder.name, "--risk-group", "APP/single", "--reason", "the disk has burnt",
                    "--timeout", "10m")
        self.settle("the node is back without the stream")
        self.assertIn(f"has given up the last copy of the stream APP/single on {holder.name}", self.muster("why", "APP/single"))
        self.assert_nothing_is_lost()


class ReplacedVolumeTests(Copies, unittest.TestCase):
    """A volume returns after Muster has replaced its server, and that server adds itself again."""

    def replace_on_empty_folder(self, settings=""):
        """Returns the node, and the folder with its volume."""
        self.begin()
        self.edit_common("jetstream { ", settings + "jetstream { ")
        self.muster("configure", "--replacement", "act", "--removal", "act")
        node = self.founders[-1]
        node.server.terminate()
        node.server.wait()
        node.kill()
        volume = node.data.rename(node.home / "volume")
        node.data.mkdir(mode=0o700)
        self.agent(node)
        self.wait_for_joins(node, 1)
        self.settle("the node is a member on the folder below the volume")
        return node, volume

    def compact_meta_log(self):
        """NATS 2.9 does that within two minutes, and after a deletion if its last snapshot is two seconds old."""
        # Muster believes a deletion only later, and would protect a single replica until then.
        self.ask(lambda client: self.engine.prepare(client, "passing", 3))
        time.sleep(3)
        self.request("$JS.API.STREAM.DELETE.passing")

    def mount(self, node, volume, settings=""):
        # Otherwise the old server may find its removal in the log, and switch JetStream off. A test of its own covers that.
        self.compact_meta_log()
        node.kill()
        node.own_settings = settings
        node.data.rename(node.home / "below-the-volume")
        volume.rename(node.data)
        self.start_founder(node)
        # Later releases keep a removed member out for five minutes.
        wait_for("the machine has two members", lambda: eventually("its size", lambda: self.engine.size(self.founders[0])) == 4, 420, every=1)

    def wait_for_joins(self, node, count):
        wait_for(f"{node.name} has joined {count} times", lambda: self.muster("log").count(f"{node.name} has joined") == count, every=1)

    def current_followers(self, name):
        return sum(each["current"] for each in self.request(f"$JS.API.STREAM.INFO.{name}")["cluster"].get("replicas", []))

    def assert_becomes_whole(self, node):
        self.wait_for_joins(node, 2)
        self.settle("the machine has one member")
        self.assertEqual(re.findall(r"the target size of meta is (\d+)", self.muster("log"))[-1], "3")
        wait_for("the stream has its three copies", lambda: self.current_followers("orders") == 2, every=1)
        self.assert_nothing_is_lost()

    def test_the_cluster_becomes_whole_by_itself(self):
        node, volume = self.replace_on_empty_folder()
        self.mount(node, volume)
        # NATS may give these streams a replica on each of the two disks.
        for name in ("first", "second", "third"):
            self.ask(lambda client, name=name: self.engine.prepare(client, name, 3))
        self.agent(node)
        self.assert_becomes_whole(node)

    def test_unmounting_brings_the_leader_back_if_the_old_server_has_switched_itself_off(self):
        node, volume = self.replace_on_empty_folder()
        if not self.ask(lambda client: client.info["version"]).startswith("2.9."):
            self.skipTest("later releases do not add a server while they tell it of its removal")
        self.mount(node, volume)
        # This is what a server leaves that has heard of its removal.
        node.kill()
        shutil.rmtree(node.data / "jetstream/$SYS/_js_/_meta_")
        self.agent(node)
        self.wait_for_status("group meta has lost its majority")

        node.kill()
        node.data.rename(volume)
        (node.home / "below-the-volume").rename(node.data)
        self.start("by-unit", ["sh", node.data / "muster-state/run"], MUSTER_DATA=str(node.data))
        self.agent(node)
        old_server = re.search(r"`muster remove (unknown-\w+)", self.wait_for_status("muster remove unknown-"))[1]
        # The node has lost contact three times, so it counts as unstable.
        removal = ("remove", old_server, "--damped", "--reason", "its volume is unmounted")
        self.wait_until_allowed(*removal)
        self.muster(*removal, "--timeout", "3m")
        # An unstable node counts as healthy only after up to half an hour, so NATS is asked whether it works.
        wait_for("the stream has its three copies", lambda: self.current_followers("orders") == 2, every=1)
        self.assertEqual(eventually("its size", lambda: self.engine.size(node)), 3)
        self.assertEqual((self.group()["voters"], self.group()["desired"]), (sorted(self.nodes), 3))
        problems = re.findall(r"(?m)^(?:problem|outage) +(.*)", self.muster("status", code=None))
        self.assertEqual([text for text in problems if "has failed too often" not in text], [])
        before = len(self.acknowledged)
        wait_for("the client writes", lambda: len(self.acknowledged) > before)
        self.assert_nothing_is_lost()

    def test_a_last_copy_on_the_volume_keeps_its_server(self):
        node, volume = self.replace_on_empty_folder()
        self.mount(node, volume, settings="server_tags: [volume]\n")
        self.assertIs(self.create("single", placement={"tags": ["volume"]}), node)
        self.request("single", "kept")
        self.agent(node)
        wait_for("the dead member has left", lambda: self.engine.size(self.founders[0]) == 3, every=1)
        self.wait_for_status(f"muster replace {node.name} --with {node.name} --risk-group=APP/single")
        self.assertEqual(self.request("$JS.API.STREAM.INFO.single")["state"]["messages"], 1)
        self.muster("replace", node.name, "--with", node.name, "--risk-group", "APP/single", "--reason", "it is not needed", "--timeout", "3m")
        self.assert_becomes_whole(node)

    def test_a_last_copy_below_the_volume_needs_the_request_of_status(self):
        node, volume = self.replace_on_empty_folder(settings="server_tags: [below]\n")
        self.assertIs(self.create("single", placement={"tags": ["below"]}), node)
        self.wait_for_protection(node, "APP/single")
        self.mount(node, volume)
        self.agent(node)
        self.wait_for_status("unknown-")
        self.wait_for_status(f"muster replace {node.name} --with {node.name} --risk-group=APP/single")
        # Automation has the time to remove the member, which it must not do.
        time.sleep(15)
        self.assertEqual(self.engine.size(self.founders[0]), 4)
        self.muster("replace", node.name, "--with", node.name, "--risk-group", "APP/single", "--reason", "it is hidden")
        self.assert_becomes_whole(node)


class UnreportedStreamTests(Copies, unittest.TestCase):
    def lose_machine_with_new_stream(self):
        """Returns a node that has died before any agent could report its stream, and the folder with its volume."""
        for node in self.founders:
            node.agent.send_signal(signal.SIGSTOP)
        holder = self.create("new")
        self.request("new", "kept")
        holder.kill()
        self.nodes = {name: self.nodes[name] for name in sorted(self.nodes, key=holder.name.__eq__)}
        for node in self.founders:
            node.agent.send_signal(signal.SIGCONT)
        return holder, holder.data.rename(holder.home / "volume")

    def assert_volume_returns(self, holder, volume):
        volume.rename(holder.data)
        self.start_founder(holder)
        self.agent(holder)
        self.settle("the volume is back")
        self.assertEqual(self.request("$JS.API.STREAM.INFO.new")["state"]["messages"], 1)

    def test_a_node_that_returns_empty_keeps_its_seat_until_its_volume_is_back(self):
        self.begin()
        self.muster("configure", "--replacement", "act", "--removal", "act")
        holder, volume = self.lose_machine_with_new_stream()
        holder.data.mkdir(mode=0o700)
        self.agent(holder)
        self.wait_for_status(holder.name, "APP/new", "--risk-group")
        holder.kill()
        holder.data.rename(holder.home / "below-the-volume")
        self.assert_volume_returns(holder, volume)

    def test_a_silent_node_is_removed_only_by_a_request_that_names_the_stream(self):
        self.begin(4)
        self.muster("configure", "--removal", "act", "--lease", "7s", "--heartbeat-interval", "1s", "--removal-delay", "22s")
        holder, _ = self.lose_machine_with_new_stream()
        self.wait_for_status(holder.name, "APP/new", "--risk-group")
        self.assertEqual(self.engine.size(next(iter(self.nodes.values()))), 4)
        self.muster("remove", self.nodes.pop(holder.name).name, "--risk-group", "APP/new", "--reason", "it has burnt", "--timeout", "5m")
        self.assertEqual(eventually("its size", lambda: self.engine.size(next(iter(self.nodes.values())))), 3)

    def harms_of_removal(self, gone):
        def answer():
            asked = next(node for node in self.nodes.values() if node is not gone)
            done = self.run_hook(asked, "checkStop", MUSTER_STOP="removeMember", MUSTER_ID=peer)
            return done.returncode in (0, 69) and [json.loads(done.stdout or "{}").get("harms", [])]
        peer = json.loads((gone.data / "muster-state/member.json").read_text())["id"]
        return wait_for("the hook answers", answer, every=1)[0]

    def test_the_log_is_read_from_its_snapshot_and_later_records(self):
        self.begin()
        holder = self.create("first")
        durable = {"durable_name": "reader", "ack_policy": "explicit"}
        self.request("$JS.API.CONSUMER.DURABLE.CREATE.first.reader", {"stream_name": "first", "config": durable})
        expected = {"APP/first", "APP/first/reader"}
        # A server writes a snapshot when it stops.
        for node in self.founders:
            self.restart(node)
            self.settle(f"{node.name} has restarted")
        self.assertTrue(list(holder.data.glob("jetstream/*/_js_/_meta_/snapshots/snap.*")))
        for number in range(12):
            if self.create(name := f"later{number}", storage="memory" if number == 0 else "file") is holder and number > 1:
                self.request(f"$JS.API.CONSUMER.DURABLE.CREATE.{name}.reader", {"stream_name": name, "config": durable})
                expected |= {f"APP/{name}", f"APP/{name}/reader"}
        self.request("$JS.API.STREAM.DELETE.later1")
        holder.kill()
        self.assertEqual({name for harm in self.harms_of_removal(holder) for name in harm["names"]}, expected)

    def test_without_a_leader_nothing_is_said_about_a_removal(self):
        self.begin()
        asked, *others = self.founders
        peer = json.loads((others[0].data / "muster-state/member.json").read_text())["id"]

        def check():
            return self.run_hook(asked, "checkStop", MUSTER_STOP="removeMember", MUSTER_ID=peer)
        for node in others:
            node.kill()
        # A leader needs a moment to notice that it is alone.
        wait_for("the hook misses the leader", lambda: "has no leader" in check().stderr, every=1)
        self.assertEqual(check().returncode, 75)
        asked.kill()
        self.assertEqual(check().returncode, 75)

    def test_with_an_encrypted_log_a_silent_server_may_have_any_stream(self):
        self.edit_common("jetstream { ", 'jetstream { key: "a secret", ')
        self.begin()
        gone = self.followers()[0]
        self.assertEqual(self.harms_of_removal(gone), [])
        gone.kill()
        self.assertEqual(self.harms_of_removal(gone), [{"effect": "loss", "kind": "unlisted stream"}])


class LeftoverTests(Copies, unittest.TestCase):
    def test_the_folder_of_a_deleted_stream_is_named_and_holds_up_no_removal(self):
        self.begin(4)
        holder = self.node_of(self.ask(lambda client: self.engine.prepare(client, "deleted", 3))["cluster"]["leader"])
        self.request("$JS.API.CONSUMER.DURABLE.CREATE.deleted.reader",
                     {"stream_name": "deleted", "config": {"durable_name": "reader", "ack_policy": "explicit"}})
        self.request("deleted", "left")
        wait_for("all copies count", lambda: self.working(holder, "APP/deleted/reader") == 3)
        folder = holder.data / "jetstream/APP/streams/deleted"
        saved = shutil.copytree(folder, holder.home / "saved")
        self.request("$JS.API.STREAM.DELETE.deleted")
        wait_for("NATS deletes the folder", lambda: not folder.exists())
        holder.server.terminate()
        holder.server.wait()
        shutil.copytree(saved, folder)
        self.start_founder(holder)
        wait_for("NATS restores the stream", lambda: self.stored(holder, "deleted") == 1)

        # Later releases delete the folder themselves, before or after the hooks have named it.
        is_kept = self.ask(lambda client: client.info["version"]).startswith("2.9.")
        if is_kept:
            self.wait_for_status(holder.name, str(folder))
        else:
            wait_for("NATS deletes the folder again", lambda: not folder.exists())
            wait_for("the status does not name it", lambda: str(folder) not in self.muster("status", code=None), every=1)
        wait_for("the status misses no copies of it", lambda: "APP/deleted" not in self.muster("status", code=None), every=1)
        self.assertEqual(self.stored(holder, "deleted"), 1 if is_kept else 0)
        self.assertEqual(json.loads(self.run_hook(holder, "checkStop", MUSTER_STOP="restart").stdout), {"harms": []})
        other = next(node for node in self.founders if node is not holder)
        peer = json.loads((holder.data / "muster-state/member.json").read_text())["id"]
        wait_for("another node has the evidence too", lambda: '"harms":[]' in self.run_hook(
            other, "checkStop", MUSTER_STOP="removeMember", MUSTER_ID=peer).stdout, every=1)
        self.muster("remove", self.nodes.pop(other.name).name, "--timeout", "3m")
        self.assert_nothing_is_lost()


class CountTests(Copies, unittest.TestCase):
    def test_a_replica_with_another_message_does_not_count_until_its_server_is_replaced(self):
        self.begin()
        sound, _, odd = self.founders

        def create_with(message):
            self.ask(lambda client: self.engine.prepare(client, "audit", 3))
            self.request("audit", message)
            wait_for("the replica has it", lambda: self.stored(odd, "audit") == 1)

        # NATS diverges only by chance, so the replica gets the files of an earlier stream with the same name.
        folder = odd.data / "jetstream/APP/streams/audit/msgs"
        create_with("never acknowledged")
        saved = shutil.copytree(folder, odd.home / "saved")
        self.request("$JS.API.STREAM.DELETE.audit")
        wait_for("NATS deletes the folder", lambda: not folder.exists())
        create_with("kept")
        odd.server.terminate()
        odd.server.wait()
        shutil.rmtree(folder)
        saved.rename(folder)
        self.start_founder(odd)
        wait_for("the server is back", lambda: self.working(sound, "APP/orders") == 3 and self.stored(odd, "audit") == 1)

        self.assertEqual(self.working(sound, "APP/audit"), 2)
        self.wait_for_status("APP/audit", "`muster replace n3 --with n3`")
        self.assertIn("APP/audit", self.permit(sound, code=6))
        self.permit(odd, "--wait", "--id", "repair")
        odd.server.terminate()
        odd.server.wait()
        self.muster("release", "n3", "--permit", "repair")
        self.wait_until_allowed("replace", "n3", "--with", "n3")
        self.muster("replace", "n3", "--with", "n3", "--timeout", "5m")
        self.settle("the replica is copied again")
        # A server that catches up from a snapshot does not begin with the block 1.
        blocks = b"".join(block.read_bytes() for block in folder.glob("*.blk"))
        self.assertIn(b"kept", blocks)
        self.assertNotIn(b"never acknowledged", blocks)
        self.assert_nothing_is_lost()

    def test_zone_tags_that_keep_a_stream_at_two_of_three_are_named(self):
        self.edit_common("jetstream { ", 'jetstream { unique_tag: "zone:", ')
        self.begin(4, [f'server_tags: ["zone:{zone}"]\n' for zone in "aabc"])
        self.assertIn("copiesMissing", self.muster("remove", self.nodes.pop("n4").name, "--timeout", "5m", code=6))
        self.assertIn("3", self.wait_for_status("APP/orders"))
        self.assertNotEqual(self.muster_code("status"), 0)
        entry = self.reported(self.nodes["n3"], "APP/orders")
        self.assertEqual((len(entry["members"]), entry["wanted"], entry["proved"]), (2, 3, True))
        self.assert_nothing_is_lost()

    def test_a_consumer_counts_where_it_has_the_last_delivery(self):
        self.begin()
        self.request("$JS.API.CONSUMER.DURABLE.CREATE.orders.reader",
                     {"stream_name": "orders", "config": {"durable_name": "reader", "ack_policy": "none"}})
        leader = self.node_of(wait_for("it has a leader", lambda: self.request("$JS.API.CONSUMER.INFO.orders.reader")["cluster"].get("leader")))
        self.request("$JS.API.CONSUMER.MSG.NEXT.orders.reader", 1)
        wait_for("all copies count", lambda: self.working(leader, "APP/orders/reader") == 3)
        hanging = next(node for node in self.followers() if node is not leader)
        hanging.server.send_signal(signal.SIGSTOP)
        self.assertEqual(self.working(leader, "APP/orders/reader"), 2)
        hanging.server.send_signal(signal.SIGCONT)
        wait_for("all copies count again", lambda: self.working(leader, "APP/orders/reader") == 3)

    def test_a_stream_that_is_not_listed_is_gone_only_without_its_files_and_after_more_looks(self):
        self.begin()
        holder = self.create("single")
        self.request("single", "kept")
        self.wait_for_protection(holder, "APP/single")
        settings = holder.home / "nats.conf"
        complete = settings.read_text()
        holder.server.terminate()
        holder.server.wait()
        settings.write_text(complete.replace("APP { jetstream: enabled,", "OTHER { jetstream: enabled }\n  APP {"))
        holder.server = self.start("mistaken", [self.engine.program, "-c", settings], MUSTER_DATA=str(holder.data))
        self.assertEqual(self.stored(holder, "single"), 0)
        # Longer than the doubt about a stream without files.
        end = time.monotonic() + 15
        while time.monotonic() < end:
            self.assertEqual(self.working(holder, "APP/single"), 1)
        holder.kill_server()
        self.start_founder(holder)
        self.assertEqual(self.request("$JS.API.STREAM.INFO.single")["state"]["messages"], 1)

        self.request("$JS.API.STREAM.DELETE.single")
        self.assertTrue(self.reported(holder, "APP/single"))
        wait_for("nothing needs it any more", lambda: "APP/single" not in self.muster("remove", holder.name, "--dry-run", code=None), every=1)
