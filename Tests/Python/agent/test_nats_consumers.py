"""Tests with real servers of NATS that no removal or join deletes or resets a consumer without a person."""
import json
import unittest

import pytest
from fixtures.patience import wait_for

from agent.test_nats_copies import Copies

pytestmark = pytest.mark.step("nats-consumers", "nats")

HOUR = 3600 * 10**9
MESSAGES, TAKEN = 8, 3


class ConsumerTests(Copies, unittest.TestCase):
    def begin_with_stream(self, **settings):
        self.begin()
        self.spare("n4")
        self.ask(lambda client: self.engine.prepare(client, "jobs", 3, **settings))
        version = self.ask(lambda client: client.info["version"])
        self.moves_consumers = tuple(map(int, version.split(".")[:2])) >= (2, 15)

    def put_consumer(self, name, **settings):
        config = {"name": name, "ack_policy": "explicit", **settings}
        return self.request(f"$JS.API.CONSUMER.CREATE.jobs.{name}", {"stream_name": "jobs", "config": config})

    def info(self, name):
        def led():
            answer = self.request(f"$JS.API.CONSUMER.INFO.jobs.{name}")
            return answer.get("cluster", {}).get("leader") and answer
        return wait_for("the consumer has a leader", led, every=0.5)

    def take(self, name):
        """Fetches and acknowledges one message, and returns its number."""
        with self.engine.connect(self.node_of(self.info(name)["cluster"]["leader"]), patience=20) as client:
            self.engine.send(client, f"$JS.API.CONSUMER.MSG.NEXT.jobs.{name}", None)
            client.flush()
            reply = next(line for line in client if b" $JS.ACK." in line).decode().split()[3]
            self.engine.send(client, reply, None)
            client.flush()
            next(line for line in client if line.startswith(b"MSG"))
        return int(reply.split(".")[-4])

    def publish_and_take(self, names):
        for number in range(MESSAGES):
            self.request("jobs", number)
        for name in names * TAKEN:
            self.take(name)

    def lost_by_removal(self, node):
        """What checkStop says by itself."""
        peer = json.loads((node.data / "muster-state/member.json").read_text())["id"]
        asked = next(each for each in self.founders if each is not node)
        answer = wait_for("it answers", lambda: self.run_hook(asked, "checkStop", MUSTER_STOP="removeMember", MUSTER_ID=peer).stdout, every=1)
        return {name for harm in json.loads(answer)["harms"] if harm["effect"] == "loss" for name in harm["names"]}

    def assert_refuses_removal(self, node, names):
        paths, request = {f"APP/jobs/{name}" for name in names}, ("replace", node.name, "--with", "n4")
        self.assertEqual(self.lost_by_removal(node), paths)
        wait_for("Muster knows a consumer", lambda: any(map(self.muster(*request, "--dry-run", code=None).__contains__, paths)), every=1)
        self.assertIn("APP/jobs/", self.muster(*request, code=6))

    def assert_permits_restart(self, node):
        self.permit(node, "--wait", "--id", "unused")
        self.muster("release", node.name, "--permit", "unused")

    def replace(self, node, *options):
        self.wait_until_allowed("replace", node.name, "--with", "n4", *options)
        self.muster("replace", self.nodes.pop(node.name).name, "--with", "n4", "--timeout", "2m", *options)

    def test_a_consumer_that_is_not_durable_keeps_its_unread_messages(self):
        self.begin_with_stream(retention="interest")
        self.put_consumer(name := "worker", inactive_threshold=HOUR)
        self.publish_and_take([name])
        node = self.founders[-1]
        if not self.moves_consumers:
            self.assert_refuses_removal(node, [name])
            self.assert_permits_restart(node)
            self.wait_for_status("APP/jobs/worker", "create durable consumers")
            self.put_consumer(name := "lasting", durable_name="lasting")
            self.request("$JS.API.CONSUMER.DELETE.jobs.worker")
        self.replace(node)
        self.assertEqual(self.request("$JS.API.STREAM.INFO.jobs")["state"]["messages"], MESSAGES - TAKEN)
        self.assertEqual(self.take(name), TAKEN + 1)

    def test_consumers_with_one_replica_on_other_servers_keep_their_positions(self):
        self.begin_with_stream()
        homes = {name: self.node_of(self.put_consumer(name, durable_name=name, num_replicas=1)["cluster"]["leader"]) for name in "abcdefgh"}
        node = min(self.founders, key=list(homes.values()).count)
        names = [name for name, home in homes.items() if home is not node]
        for name in homes.keys() - names:
            self.request(f"$JS.API.CONSUMER.DELETE.jobs.{name}")
        self.publish_and_take(names)
        if not self.moves_consumers:
            self.assert_refuses_removal(node, names)
            self.assert_permits_restart(node)
            advice = self.wait_for_status(f"APP/jobs/{names[0]}", "before a removal")
            for name in names:
                if "--replicas" in advice:
                    self.put_consumer(name, durable_name=name, num_replicas=3)
                else:
                    self.request(f"$JS.API.CONSUMER.DELETE.jobs.{name}")
                    self.put_consumer(name, durable_name=name, deliver_policy="by_start_sequence", opt_start_seq=TAKEN + 1)
        self.replace(node)
        self.assertEqual([self.take(name) for name in names], [TAKEN + 1] * len(names))

    def test_a_consumer_in_memory_that_is_not_durable_forbids_the_restart_of_its_only_server(self):
        self.begin_with_stream()
        node = self.node_of(self.put_consumer("worker", inactive_threshold=HOUR, mem_storage=True)["cluster"]["leader"])
        self.assertIn("APP/jobs/worker", self.muster("permit", node.name, "--name", "kernel", "--timeout", "1m", code=6))

    def test_a_join_that_could_reset_a_consumer_waits_for_the_remedy(self):
        self.begin_with_stream()
        if self.moves_consumers:
            self.skipTest("this release keeps the replicas of consumers at a join")
        removal = ("remove", "n3", "--below-floor", "--reason", "test")
        self.wait_until_allowed(*removal)
        del self.nodes["n3"]
        self.assertIn("copiesMissing", self.muster(*removal, "--timeout", "2m", code=6))
        self.put_consumer("reader", durable_name="reader", num_replicas=1)
        self.publish_and_take(["reader"])
        self.assertIn("APP/jobs/reader", self.muster("add", "n4", "--timeout", "2m", code=6))
        self.assertEqual(self.engine.size(self.founders[0]), 2)

        self.request("$JS.API.CONSUMER.DELETE.jobs.reader")
        self.put_consumer("reader", durable_name="reader", deliver_policy="by_start_sequence", opt_start_seq=TAKEN + 1)
        self.muster("retry", "n4")
        self.muster("wait", "--for", "node/n4=joined", "--timeout", "2m")
        self.assertEqual(self.take("reader"), TAKEN + 1)

    def test_a_dead_server_leaves_when_a_person_gives_up_its_consumer_and_a_watcher_needs_nobody(self):
        self.begin_with_stream()
        node = self.node_of(self.put_consumer("worker", inactive_threshold=HOUR)["cluster"]["leader"])
        self.put_consumer("watcher", inactive_threshold=HOUR, ack_policy="none", num_replicas=3)
        self.assert_refuses_removal(node, ["worker"])
        node.kill()
        self.nodes = {name: self.nodes[name] for name in sorted(self.nodes, key=node.name.__eq__)}
        self.muster("wait", "--for", f"node/{node.name}=down", "--timeout", "5m")
        self.assert_refuses_removal(node, ["worker"])
        self.replace(node, "--risk-group", "APP/jobs/worker", "--reason", "it can begin again")
        self.assertNotIn("worker", self.request("$JS.API.CONSUMER.NAMES.jobs")["consumers"] or [])
