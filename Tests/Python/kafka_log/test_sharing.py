"""Tests managers that share the partitions of a real Kafka. They join, leave, die and pause, with an input every 20 ms."""
import json
import signal
import time
from collections import Counter

import pytest
from confluent_kafka import Consumer, KafkaError, KafkaException, OFFSET_END, TopicPartition
from confluent_kafka.admin import AdminClient

from kafka_log.broker_relay import BrokerRelay
from kafka_log.brokers import LIMIT, Sender, Ticker
from fixtures.patience import wait_for
from manager.test_managers import Cluster, Kafka, JournalCase, World
from fixtures.built import MUSTER

pytestmark = [pytest.mark.step("kafka-sharing", "kafka"), pytest.mark.kafka]


class Flow(Ticker):
    """Publishes an input for each partition every 20 ms until the end of the context."""

    def __init__(self, world):
        super().__init__(0.02, self.send)
        self.world, self.writer = world, Sender(world.log)
        self.admin = AdminClient({"bootstrap.servers": world.log.servers, "log_level": 0})
        self.reader = Consumer({"bootstrap.servers": world.log.servers, "group.id": "test", "enable.auto.commit": False,
                                "log_level": 0})
        clusters = {f"c{number}-1": Cluster(number) for number in range(20)}
        for cluster in clusters.values():
            self.writer.send(cluster.up(1))
        self.writer.wait()
        self.clusters = {place[1]: clusters[name] for place, (name, _) in world.audit().inputs.items() if name in clusters}
        if len(self.clusters) < 4:
            raise AssertionError(f"clusters lie in the partitions {sorted(self.clusters)} only")

    def send(self):
        for cluster in self.clusters.values():
            self.writer.send(cluster.restart(1 + cluster.count % 2))

    def __exit__(self, kind, *rest):
        super().__exit__(kind, *rest)
        self.reader.close()
        if not kind:
            self.writer.wait()
            self.world.acknowledged |= self.writer.acknowledged

    def shares(self):
        """The number of partitions of each member of the managers' consumer group, in ascending order."""
        name = f"{self.world.log.prefix}.muster"
        try:
            group = self.admin.describe_consumer_groups([name], request_timeout=LIMIT)[name].result()
        except KafkaException as error:
            # A new broker creates and loads the topic of its groups with their first use.
            if error.args[0].code() in (KafkaError.COORDINATOR_LOAD_IN_PROGRESS, KafkaError.COORDINATOR_NOT_AVAILABLE,
                                        KafkaError.NOT_COORDINATOR):
                return []
            raise
        return sorted(len(member.assignment.topic_partitions) for member in group.members if member.assignment)

    def wait_for(self, *shares):
        """Waits until the group has distributed the partitions like this and each owner makes decisions, and returns
        the managers. It reads only new records, because reading the whole log repeatedly would slow the managers down.
        """
        limit = time.monotonic() + LIMIT
        while self.shares() != list(shares):
            self.check_time(limit, f"the group has the shares {self.shares()}, not {shares}")
            time.sleep(0.1)
        self.reader.assign(self.journal())
        authors = {}
        while sorted(Counter(authors.values()).values()) != [share for share in shares if share]:
            self.check_time(limit, f"the shares are {shares}, and the partitions are decided by {authors}")
            if (message := self.reader.poll(1)) and not message.error():
                authors[message.partition()] = manager_of(json.loads(message.value())["decision"])
        return set(authors.values())

    def journal(self):
        return [TopicPartition(f"{self.world.log.prefix}.journal", partition, OFFSET_END) for partition in range(4)]

    def ends(self):
        """The current end of each journal partition."""
        return [self.world.log.end(self.reader, partition) for partition in self.journal()]

    @staticmethod
    def check_time(limit, problem):
        if time.monotonic() > limit:
            raise AssertionError(problem)


def manager_of(decision):
    return decision["manager"]["id"]


class SharingCase(JournalCase):
    """Checks for managers of one group, on any Kafka."""

    def hand_over(self, world):
        """A second manager joins, and then the first one is stopped.

        The session is longer than the test waits, so the work goes on only if the managers hand it over.
        """
        world.environment["MUSTER_KAFKA_SESSION_TIMEOUT_MS"] = str(2000 * LIMIT)
        first = world.start()
        world.wait_for_journal()
        with Flow(world) as flow:
            before = flow.wait_for(4)
            second = world.start()
            flow.wait_for(2, 2)
            self.assertEqual(world.stop(first), 0)
            after = flow.wait_for(4)
        self.assertNotEqual(before, after, "nothing was handed over")
        self.check(world, 0)
        self.assertEqual(world.stop(second), 0)


class SharingTests(SharingCase):
    def test_managers_that_join_and_leave_hand_their_work_over(self):
        with World(0, Kafka) as world:
            self.hand_over(world)

    def test_the_work_of_a_killed_manager_goes_on(self):
        """How soon it does is a benchmark."""
        with World(0, Kafka) as world:
            managers = [world.start(), world.start()]
            world.wait_for_journal()
            with Flow(world) as flow:
                both = flow.wait_for(2, 2)
                world.kill(managers[0])
                self.assertLess(flow.wait_for(4), both)
            self.check(world, 0)

    def test_what_a_paused_manager_appends_after_another_took_over_is_void(self):
        """The paused manager resumes as if nothing had happened.

        It may learn about its successor before it decides again, so a relay delays one of its appends across the pause.
        """
        with World(0, Kafka) as world, BrokerRelay(world.log.servers) as relay:
            # The relay has to read the records.
            zombie = world.start(["env", f"MUSTER_LOG=kafka://{relay.servers}/{world.log.prefix}", "MUSTER_KAFKA_COMPRESSION_TYPE=none",
                                  MUSTER, "manager", "--checkpoint-interval", "1s"])
            successor = world.start()
            world.wait_for_journal()
            with Flow(world) as flow:
                paused, ends = self.pause_during_append(flow, zombie, relay)
                relay.release()
                zombie.send_signal(signal.SIGCONT)
                flow.wait_for(2, 2)
            audit = self.check(world, 0)
            known = {audit.cause(decision) for partition, offset, decision in audit.decisions if offset < ends[partition]} - {None}
            late = [decision for partition, offset, decision in audit.voided
                    if offset >= ends[partition] and manager_of(decision) == paused and audit.cause(decision) in known]
            self.assertTrue(late, "the delayed append is not among the void records")
            for manager in (zombie, successor):
                self.assertEqual(world.stop(manager), 0)
            world.run("verify")
            self.replayed(world)
            print(f"paused, {len(late)} inputs were decided that a successor had decided; {audit.void} void records")

    def pause_during_append(self, flow, zombie, relay):
        """Returns the id of the paused manager, and the ends of the journal when its successor has decided the same inputs."""
        both = flow.wait_for(2, 2)
        relay.hold(f"{flow.world.log.prefix}.journal", '"topic":"events"')
        self.assertTrue(relay.holds.wait(LIMIT), "it decides no input")
        zombie.send_signal(signal.SIGSTOP)
        undecided = set(flow.world.audit().wanting())
        (paused,) = both - flow.wait_for(4)
        wait_for("the successor has decided the same inputs", lambda: undecided.isdisjoint(flow.world.audit().wanting()))
        return paused, flow.ends()

    def test_five_managers_on_four_partitions_survive_two_of_them(self):
        with World(0, Kafka) as world:
            managers = [world.start() for _ in range(5)]
            world.wait_for_journal()
            with Flow(world) as flow:
                flow.wait_for(0, 1, 1, 1, 1)
                for manager in managers[:2]:
                    world.kill(manager)
                flow.wait_for(1, 1, 2)
            audit = self.check(world, 0)
            for manager in managers[2:]:
                self.assertEqual(world.stop(manager), 0)
            self.replayed(world)
            print(f"five managers, of which two died: {len(audit.inputs)} inputs, {audit.accepted} decisions, "
                  f"{audit.void} void records")
