#!/usr/bin/env python3
"""Tests managers that share the partitions of a real Kafka. They join, leave, die and pause, with an input every 20 ms.

  test_sharing.py MUSTER      MUSTER_TEST_KAFKA names a Kafka (host:port)

The waiting time of an input is the time between its append and the append of its decision.
"""
import json
import pathlib
import signal
import sys
import time
import unittest
from collections import Counter

from confluent_kafka import Consumer, KafkaError, KafkaException, OFFSET_END, TopicPartition
from confluent_kafka.admin import AdminClient

import stoppable
import test_managers
from brokers import LIMIT, Sender, Ticker
from test_managers import SESSION, Cluster, Kafka, JournalCase, World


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

    def newest(self):
        """The name of the last sent input."""
        cluster = self.clusters[0]
        return f"{cluster.name}-{cluster.count}"

    def gaps(self, audit, *inputs):
        """The longest waiting times in milliseconds, for the time between these inputs and after the last one.

        A time without new inputs counts as waiting, too.
        """
        appended, decided = self.world.log.times("events"), self.world.log.times("journal")
        waits = []
        for partition, offset, decision in audit.decisions:
            topic, *place = audit.cause(decision) or [None]
            if topic == "events":
                since = appended[*place]
                waits.append((since, decided[partition, offset] - since))
        times = sorted(appended.values())
        waits += [(since, until - since) for since, until in zip(times, times[1:])]
        places = {name: place[1:] for place, (name, _) in audit.inputs.items()}
        moments = [appended[places[name]] for name in inputs]
        return [max(wait for since, wait in waits if begin <= since < end)
                for begin, end in zip(moments, [*moments[1:], float("inf")])]


def manager_of(decision):
    return decision["manager"]["id"]


class SharingCase(JournalCase):
    """Checks for managers of one group, on any Kafka."""

    def hand_over(self, world):
        """A second manager joins, and then the first one is stopped.

        Returns the longest waiting times in milliseconds: before that, while the second one joins, and while the first
        one leaves.
        """
        first = world.start()
        world.wait_for_journal()
        with Flow(world) as flow:
            before = flow.wait_for(4)
            alone = flow.newest()
            # Measure the usual waiting time without changes.
            for _ in range(10):
                flow.wait_for(4)
            joins = flow.newest()
            second = world.start()
            flow.wait_for(2, 2)
            leaves = flow.newest()
            self.assertEqual(world.stop(first), 0)
            after = flow.wait_for(4)
        self.assertNotEqual(before, after, "nothing was handed over")
        audit = self.check(world, 0)
        gaps = flow.gaps(audit, alone, joins, leaves)
        self.assertEqual(world.stop(second), 0)
        print("the longest gap before: {} ms, while a manager joined: {} ms, while one left: {} ms;".format(*gaps),
              f"{audit.void} void records")
        return gaps


class SharingTests(SharingCase):
    def test_managers_that_join_and_leave_hand_work_over_without_a_gap(self):
        """A busy machine also causes waiting times. So the gap is compared with that of an undisturbed manager, and one of
        five attempts is sufficient.
        """
        attempts = []
        while not any(gap < max(200, 3 * before) for before, gap in attempts):
            self.assertLess(len(attempts), 5, f"the longest gaps before and during the changes in ms: {attempts}")
            with World(0, Kafka) as world:
                before, *handed_over = self.hand_over(world)
                attempts.append((before, max(handed_over)))

    def test_the_work_of_a_killed_manager_goes_on_soon_after_its_session(self):
        """A busy machine also causes waiting times. So one of five attempts is sufficient."""
        attempts = []
        # After a shorter gap, the killed manager had no work, and the attempt proved nothing.
        while not any(SESSION / 2 < gap < SESSION + 3000 + 10 * before for before, gap in attempts):
            self.assertLess(len(attempts), 5, f"the longest gaps before and after a kill in ms: {attempts}")
            attempts.append(self.gap_after_a_kill())

    def gap_after_a_kill(self):
        """The longest waiting times in milliseconds, before a manager is killed and afterwards."""
        with World(0, Kafka) as world:
            managers = [world.start(), world.start()]
            world.wait_for_journal()
            with Flow(world) as flow:
                flow.wait_for(2, 2)
                both = flow.newest()
                for _ in range(10):
                    flow.wait_for(2, 2)
                killed = flow.newest()
                world.kill(managers[0])
                flow.wait_for(4)
            before, gap = flow.gaps(self.check(world, 0), both, killed)
            print(f"the longest gap after a kill: {gap} ms, with a session of {SESSION} ms")
            return before, gap

    def test_what_a_paused_manager_appends_after_another_took_over_is_void(self):
        """The paused manager resumes as if nothing had happened.

        Sometimes it first learns about its successor. Then it is paused again.
        """
        with World(0, Kafka) as world:
            managers = [world.start(), world.start()]
            world.wait_for_journal()
            late, rounds = [], 0
            with Flow(world) as flow:
                while not late:
                    self.assertLess(rounds, 10, "it never decided what its successor had decided")
                    late = self.pause(flow, managers[rounds % 2])
                    rounds += 1
            audit = self.check(world, 0)
            for manager in managers:
                self.assertEqual(world.stop(manager), 0)
            world.run("verify")
            self.replayed(world)
            print(f"paused, {len(late)} inputs were decided that a successor had decided, in round {rounds}; "
                  f"{audit.void} void records")

    @staticmethod
    def pause(flow, zombie):
        """Pauses a manager until its partitions have another owner. Returns inputs that both have decided."""
        both = flow.wait_for(2, 2)
        zombie.send_signal(signal.SIGSTOP)
        (paused,) = both - flow.wait_for(4)
        ends = flow.ends()
        zombie.send_signal(signal.SIGCONT)
        flow.wait_for(2, 2)
        audit = flow.world.audit()
        known = {audit.cause(decision) for partition, offset, decision in audit.decisions if offset < ends[partition]}
        return [audit.cause(decision) for partition, offset, decision in audit.voided
                if offset >= ends[partition] and manager_of(decision) == paused and audit.cause(decision) in known]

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


if __name__ == "__main__":
    if len(sys.argv) < 2 or not test_managers.KAFKA:
        sys.exit(__doc__)
    test_managers.MUSTER = pathlib.Path(sys.argv.pop(1)).resolve()
    stoppable.main()
