"""Tests that the members and settings of each real engine stay as people have made them while Muster only observes.

Each engine goes through the same story, first without a policy and then with one that observes: a machine is away for longer
than the removal delay, and returns.
"""
import json
import unittest

import pytest
from etcd.agents import Members, post
from etcd.harness import EtcdMuster
from fixtures.patience import free_ports, wait_for
from kafka_controllers import test_kraft_controllers
from rabbitmq.harness import RabbitMuster, record, replicas_of_stream
from rabbitmq.rabbit_cluster import RabbitCluster

from agent import test_ordinary_stores
from agent.ordinary_stores import Nats, ZooKeeper

OBSERVING = ["--join-policy", "open", "--voters-min", "1", "--heartbeat-interval", "1s", "--lease", "4s", "--removal-delay", "12s",
             *(word for kind in ("join", "promotion", "removal", "replacement", "placement") for word in (f"--{kind}", "observe"))]


class Story:
    """A test has `text` for the output of a command, `facts` from the engine's own tools, and `leave` and `come_back` for a machine."""

    def tell(self, expected, away):
        def rows():
            return [json.loads(line) for line in self.text("log", "-o", "jsonl").splitlines()]

        def count(event):
            return sum(row["event"] == event and away in row["sentence"] for row in rows())

        # The leader's report can make it a member before its own agent is heard, and only a node that was up goes down.
        self.text("wait", "--for", f"node/{away}=up", "--timeout", "5m")
        self.leave()
        wait_for("the machine is down", lambda: count("nodeDown"), every=1)
        self.assertEqual(self.facts(), expected)
        self.text("configure", *OBSERVING)
        wait_for("its removal is due, and is only reported", lambda: count("changeWithheld") or count("removalBlocked"), every=1)
        self.assertEqual(self.facts(), expected)
        self.come_back()
        self.text("wait", "--for", f"node/{away}=up", "--timeout", "5m")
        self.assertEqual(self.facts(), expected)
        self.assertEqual([row["sentence"] for row in rows() if row["event"] in ("commandIssued", "addressAsked")], [])


@pytest.mark.step("etcd-observing", "etcd")
class EtcdTests(Story, unittest.TestCase):
    def text(self, *words):
        return self.muster.run(*words, "--cluster", "kv").stdout

    def facts(self):
        client = self.etcd.servers[0].client
        keys = post(client, "kv/range", {"key": "AA==", "range_end": "AA==", "keys_only": True}).get("kvs", [])
        # Muster's own keys begin with muster/.
        foreign = [each["key"] for each in keys if not each["key"].startswith("bXVzdGVyL")]
        members = post(client, "cluster/member/list", {})["members"]
        return sorted((each["ID"], each["peerURLs"], each.get("isLearner")) for each in members), foreign

    def leave(self):
        self.muster.kill_agent(self.away.name)
        self.away.kill()

    def come_back(self):
        """It returns at another address, which an acting policy would have corrected."""
        self.away.peer = f"http://127.0.0.1:{free_ports(1)[0]}"
        self.away.start(self.etcd.servers, "existing")
        self.muster.beside(self.etcd, self.away)
        wait_for("status names the request", lambda: f"muster readdress {self.away.name}" in self.muster.run("status", check=False).stdout)

    def test_nothing_changes(self):
        self.etcd, self.muster = self.enterContext(Members(3)), self.enterContext(EtcdMuster())
        self.away, expected = self.etcd.servers[2], self.facts()
        for server in self.etcd.servers:
            self.muster.beside(self.etcd, server)
        self.muster.wait("kv", *(f"node/{server.name}=member" for server in self.etcd.servers))
        self.tell(expected, self.away.name)


@pytest.mark.step("rabbitmq-observing", "rabbitmq")
class RabbitTests(Story, unittest.TestCase):
    def text(self, *words):
        return self.muster.run(*words, "--cluster", "mq").stdout

    def facts(self):
        first = self.cluster.brokers[0]
        definitions = first.ask("definitions")
        own = [each for each in definitions["global_parameters"] if "muster-disk" not in each["name"]]
        members = first.evaluate(f"maps:get(nodes, amqqueue:get_type_state({record('orders')}))")
        return (first.peers(), sorted(members), replicas_of_stream(first), own,
                [sorted(map(str, definitions[part])) for part in ("queues", "policies", "parameters", "users", "permissions")])

    def leave(self):
        self.muster.ends(self.away)
        self.away.kill()

    def come_back(self):
        self.away.start()
        self.away.until_started()
        self.muster.beside(self.away)

    def test_nothing_changes(self):
        self.cluster, self.muster = self.enterContext(RabbitCluster(3)), self.enterContext(RabbitMuster())
        first, _, self.away = self.cluster.brokers
        first.declare(["orders"])
        first.ask("queues/%2F/stream", {"durable": True, "arguments": {"x-queue-type": "stream"}}, "PUT")
        expected = self.facts()
        for broker in self.cluster.brokers:
            self.muster.beside(broker)
        self.muster.wait("mq", *(f"node/{broker.name}=member" for broker in self.cluster.brokers))
        self.tell(expected, self.away.name)

        # A broker that a person has only emptied of queues stays in RabbitMQ's cluster, also while it is stopped.
        first.control("shrink", self.away.name, tool="rabbitmq-queues")
        self.muster.wait("mq", f"node/{self.away.name}=removed")
        self.leave()
        self.muster.wait("mq", f"node/{self.away.name}=down")
        self.assertEqual((first.peers(), replicas_of_stream(first)), (expected[0], expected[2]))


@pytest.mark.step("kafka-observing", "controllers")
@pytest.mark.kafka
class KafkaTests(Story, test_kraft_controllers.ControllerCase):
    def text(self, *words):
        return self.muster.run(*words).stdout

    def facts(self):
        first = self.kraft.controllers[0]
        return self.kraft.voters(first), self.kraft.tool("FeatureCommand", "--bootstrap-controller", first.address, "describe").count("Feature")

    def leave(self):
        self.agents.pop(self.away).kill()
        self.away.kill()

    def come_back(self):
        self.away.start()
        self.start_agent(self.away)

    def test_nothing_changes(self):
        founders = [self.kraft.new() for _ in range(3)]
        self.kraft.found(*founders)
        for each in founders:
            each.start()
        self.away, expected = founders[2], test_ordinary_stores.eventually("the controllers answer", self.facts)
        for each in founders:
            self.start_agent(each)
        self.muster.wait("kafka", *(f"node/{each.name}=member" for each in founders))
        self.tell(expected, self.away.name)


class HookedStory(Story, test_ordinary_stores.Servers):
    def text(self, *words):
        return self.muster(*words)

    def facts(self):
        members = test_ordinary_stores.eventually("the engine answers", self.members)
        return members, (self.folder / "common.conf").read_text()

    def leave(self):
        self.nodes["n3"].kill()

    def come_back(self):
        self.start_founder(self.nodes["n3"])
        self.agent(self.nodes["n3"])

    def agent(self, node):
        """The facts are taken before the first agent starts."""
        self.expected = getattr(self, "expected", None) or self.facts()
        super().agent(node)

    def test_nothing_changes(self):
        self.found()
        self.tell(self.expected, "n3")


@pytest.mark.step("nats-observing", "nats")
class NatsTests(HookedStory, unittest.TestCase):
    kind = Nats

    def members(self):
        first = self.nodes["n1"]
        with self.engine.connect(first) as client:
            streams = [each["config"] for each in self.engine.ask(client, "$JS.API.STREAM.LIST")["streams"]]
        return self.engine.size(first), streams


@pytest.mark.step("zookeeper-observing", "zookeeper")
class ZooKeeperTests(HookedStory, unittest.TestCase):
    kind = ZooKeeper

    def members(self):
        with self.engine.connect(self.nodes["n1"]) as client:
            return client.get("/zookeeper/config")[0]
