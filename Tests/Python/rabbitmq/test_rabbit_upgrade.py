"""Tests agents while the brokers of RabbitMQ are upgraded, one after another."""
import contextlib
import os
import pathlib
import signal
import sys
import unittest

import pytest
from rabbitmq.rabbit_cluster import RabbitCluster
from rabbitmq.harness import POLICY, RabbitMuster, declare, until
from releases import fetching

pytestmark = pytest.mark.step("rabbitmq-upgrade", "rabbitmq-releases")

NEXT = pathlib.Path(os.environ.get("MUSTER_TEST_RABBITMQ_NEXT", ""))


@contextlib.contextmanager
def both_releases():
    with fetching.rabbitmq("4.1.3") as first, fetching.rabbitmq("4.2.5", variable="MUSTER_TEST_RABBITMQ_NEXT") as second:
        yield first | second


@pytest.mark.apart(environment=both_releases)
class UpgradeTests(unittest.TestCase):
    def test_queues_keep_their_members_and_messages_while_two_releases_run(self):
        with RabbitCluster(4) as cluster, RabbitMuster() as muster:
            first, second, third, last = cluster.brokers
            declare(first)
            texts = [f"message {number}" for number in range(20)]
            self.assertTrue(all(first.publish("orders", text) for text in texts))
            for broker in cluster.brokers:
                muster.beside(broker)
            muster.wait("mq", *(f"node/{broker.name}={wish}" for broker in cluster.brokers for wish in ("member", "up")))
            until("the queues are known", lambda: len(muster.voters()) > 1)
            muster.run("configure", "--cluster", "mq", *POLICY, "--replicas", "3")
            for broker in (first, second):
                self.upgrades_empty(muster, cluster, broker)
            # One of the earlier release is gone for good. The other one is upgraded with its replicas.
            muster.loses(last)
            until("the lost broker is replaced", lambda: muster.is_placed(on=[first, second, third]))
            until("RabbitMQ's cluster is without it", lambda: len(first.peers()) == 3)
            muster.run("configure", "--cluster", "mq", "--removal-delay", "1h")
            self.upgrade(third)
            muster.wait("mq", f"node/{third.name}=up")
            self.moves_metadata(muster, cluster.brokers[:3])
            self.assertEqual(third.messages("orders"), texts)

    def upgrades_empty(self, muster, cluster, broker):
        """A broker is upgraded while it has no replicas, and gets its share again."""
        muster.run("drain", broker.name, "--cluster", "mq", "--timeout", "5m")
        until("its replicas are elsewhere", lambda: muster.is_placed(on=[each for each in cluster.brokers if each != broker]))
        self.upgrade(broker)
        muster.run("release", broker.name, "--cluster", "mq")
        until("it has replicas again", lambda: any(broker.name in voters for voters in muster.voters().values()))
        until("all moves are done", lambda: muster.is_placed(on=cluster.brokers))

    def upgrade(self, broker):
        before = broker.ask("overview")["rabbitmq_version"]
        broker.signal(signal.SIGTERM)
        broker.process.wait()
        broker.programs = NEXT
        broker.start()
        broker.until_started()
        after = broker.ask("overview")["rabbitmq_version"]
        print(f"RabbitMQ {before} to {after}", file=sys.stderr)
        self.assertNotEqual(after, before)

    def moves_metadata(self, muster, brokers):
        """The metadata moves to the store Khepri, where each broker has another id. It is the same disk nevertheless."""
        stores = self.stores(muster)
        brokers[0].control("enable_feature_flag", "all")
        brokers[0].control("enable_feature_flag", "khepri_db")
        brokers[0].declare(["later"])
        until("the new queue is known", lambda: "later" in muster.voters())
        self.assertEqual({frozenset(voters) for voters in muster.voters().values()}, {frozenset(each.name for each in brokers)})
        # The new queue may make the leaders uneven.
        until("all moves are done", lambda: muster.is_placed(on=brokers))
        self.assertEqual(self.stores(muster), stores)

    def stores(self, muster):
        return {each["node"]: each["store"] for each in muster.ask("nodes", "--cluster", "mq")["nodes"]}
