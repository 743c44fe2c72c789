"""Tests other clients on a real Kafka: which of their messages take effect."""
import json
import os
import re
import subprocess
import threading
import time
import unittest

import pytest
import confluent_kafka
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic, ResourceType

from fixtures.patience import PATIENCE, wait_for
from manager.test_managers import Kafka, World
from fixtures.built import MUSTER

TIMEOUT = PATIENCE


def binary(event):
    """A CloudEvent in binary mode: headers and value."""
    attributes = {name: value for name, value in event.items() if name not in ("data", "datacontenttype")}
    headers = [(f"ce_{name}", value) for name, value in attributes.items()]
    return [*headers, ("content-type", "application/json")], json.dumps(event["data"])


def structured(event):
    return [("content-type", "application/cloudevents+json; charset=UTF-8")], json.dumps(event)


class KafkaCase(unittest.TestCase):
    def setUp(self):
        self.world = World(1, Kafka)
        self.addCleanup(self.world.__exit__, None)
        self.cluster = self.world.clusters[0]
        self.topic = f"{self.world.log.prefix}.events"
        self.admin = AdminClient({"bootstrap.servers": self.world.log.servers})
        self.world.start()
        self.world.wait_for_journal()
        self.world.found()

    def producer(self, **more):
        return confluent_kafka.Producer({"bootstrap.servers": self.world.log.servers, **more})

    def send(self, producer, headers, value, key=b"any", partition=-1):
        """Sends a record to the partition that the client chooses, unless one is given."""
        failed = []
        producer.produce(self.topic, partition=partition, key=key, value=value, headers=headers,
                         on_delivery=lambda error, _: failed.append(error) if error else None)
        self.assertEqual(producer.flush(TIMEOUT), 0)
        self.assertEqual(failed, [])

    def put(self, topic, name, value):
        """Changes a setting of the topic."""
        resource = ConfigResource(ResourceType.TOPIC, f"{self.world.log.prefix}.{topic}")
        resource.add_incremental_config(ConfigEntry(name, value, incremental_operation=AlterConfigOpType.SET))
        for done in self.admin.incremental_alter_configs([resource]).values():
            done.result(TIMEOUT)

    def decided(self, world=None):
        """The ids of the events that took effect, in the order of the journal."""
        audit = (world or self.world).audit()
        return [audit.inputs[cause][0] for cause in audit.causes if cause in audit.inputs]

    def wait_until_decided(self, events):
        wanted = {event["id"] for event in events}
        limit = time.monotonic() + TIMEOUT
        while wanted - set(found := self.decided()):
            self.assertLess(time.monotonic(), limit, f"not decided: {wanted - set(found)}")
            time.sleep(0.2)
        for name in wanted:
            self.assertEqual(found.count(name), 1, f"{name} took effect more than once")


@pytest.mark.step("kafka-clients", "kafka")
@pytest.mark.kafka
class ClientTests(KafkaCase):
    """Messages of other clients."""

    def test_any_compression_mode_and_partitioner(self):
        sent = []
        for compression in ("none", "gzip", "snappy", "lz4", "zstd"):
            for partitioner in ("consistent_random", "murmur2_random", "fnv1a_random"):
                producer = self.producer(**{"compression.type": compression, "partitioner": partitioner})
                for form in (binary, structured):
                    # There is no order between partitions, so each start is published after the previous one was
                    # decided.
                    sent.append(self.cluster.restart(1))
                    self.send(producer, *form(sent[-1]), key=f"{compression}-{len(sent)}".encode())
                    self.wait_until_decided(sent[-1:])
        places = {place[1] for place, _ in self.world.audit().inputs.items() if place[0] == "events"}
        self.assertGreater(len(places), 1, "everything lay in one partition")
        self.wait_until_decided(sent)
        self.assertRegex((self.world.folder / "manager.txt").read_text(), "inputs in a wrong partition: [1-9]")

    def test_aborted_transactions_have_no_effect_and_their_marks_hold_nothing_back(self):
        producer = self.producer(**{"transactional.id": self.world.log.prefix})
        producer.init_transactions(TIMEOUT)
        kept, dropped = [], []
        for number in range(6):
            producer.begin_transaction()
            event = self.cluster.restart(2)
            self.send(producer, *binary(event), key=b"t")
            if number % 2:
                producer.commit_transaction(TIMEOUT)
                kept.append(event)
            else:
                producer.abort_transaction(TIMEOUT)
                dropped.append(event)
        self.wait_until_decided(kept)
        self.assertEqual(set(), {event["id"] for event in dropped} & set(self.decided()))
        # The last offset of the partition is now a transaction marker, which readers never receive.

        def nothing_waits():
            # The cluster is not healthy, because its nodes send no heartbeats.
            status = json.loads(self.world.run("status", "-o", "json", check=False).stdout)
            return (status["waiting"], status.get("waitingSince")) == (0, None)

        # The inputs of other partitions may be decided later.
        wait_for("no input waits", nothing_waits)
        # A new manager must read beyond the markers.
        self.world.kill(self.world.managers[0])
        self.world.start()
        last = self.cluster.restart(2)
        self.send(self.producer(), *binary(last))
        self.wait_until_decided([last])

    def test_an_open_transaction_holds_back_only_what_lies_behind_it(self):
        # The transaction stays open longer than the test.
        writer = self.producer(**{"transactional.id": self.world.log.prefix, "transaction.timeout.ms": 900_000})
        writer.init_transactions(TIMEOUT)
        self.world.kill(self.world.managers[0])
        before, inside, behind, beside = map(self.cluster.restart, (1, 2, 3, 0))
        self.send(self.producer(), *binary(before), partition=1)
        writer.begin_transaction()
        self.send(writer, *binary(inside), partition=1)
        opened = time.monotonic()
        self.send(self.producer(), *binary(behind), partition=1)
        self.send(self.producer(), *binary(beside), partition=2)
        # A new manager does not wait for the end of the transaction.
        self.world.start()
        self.wait_until_decided([before, beside])
        held = f"an open transaction of another client blocks the inputs in events 1 from offset {self.place(inside)} on"
        while True:
            asked = time.monotonic()
            status = self.world.run("status", check=False)
            if held in status.stdout:
                break
            self.assertLess(asked - opened, TIMEOUT, status.stdout + status.stderr)
            time.sleep(0.5)
        self.assertEqual(status.returncode, 3)
        self.assertRegex(self.world.run("doctor", check=False).stdout, f"(?m)^lag +failed +{held}")
        self.assertEqual(set(), {inside["id"], behind["id"]} & set(self.decided()))
        writer.commit_transaction(TIMEOUT)
        self.wait_until_decided([inside, behind])
        after = self.world.run("status", check=False)
        self.assertIn(self.cluster.name, after.stdout, after.stderr)
        self.assertNotIn("transaction", after.stdout)

    def place(self, event):
        """The offset of the event."""
        (offset,) = (offset for (_, _, offset), (name, _) in self.world.audit().inputs.items() if name == event["id"])
        return offset

    def test_what_is_no_message_harms_nothing(self):
        producer = self.producer()
        event = self.cluster.restart(1)
        headers, value = binary(event)
        junk = [
            ([], None, b"tombstone"), ([], b"", b""), ([], b"\xff\xfe\x00", None), (headers, None, b"k"),
            (headers + [("ce_id", "twice")], value, b"k"), ([("ce_type", None)], value, b"k"),
            ([(name, text) for name, text in headers if name != "ce_type"], value, b"k"),
            ([("content-type", "application/cloudevents+json")], b"[1]", b"k"), (headers, b"\x00" * 70_000, b"k"),
        ]
        for each in junk:
            self.send(producer, *each[:2], key=each[2])
        # Serializers of a schema registry add a zero byte and the four bytes of the schema id.
        self.send(producer, headers, b"\x00\x00\x00\x00\x07" + value.encode())
        self.wait_until_decided([event])

        def quarantined():
            """The positions of the inputs. A manager whose session has ended reads again, and may publish one twice."""
            return [(record["partition"], record["offset"])
                    for record in (json.loads(value) for *_, value in self.world.log.records("quarantine"))]

        limit = time.monotonic() + TIMEOUT
        while len(found := set(quarantined())) < len(junk):
            self.assertLess(time.monotonic(), limit, f"{len(found)} of {len(junk)} are in quarantine")
            time.sleep(0.2)
        self.assertEqual(len(found), len(junk))
        self.assertEqual(self.world.run("quarantine", "list", "-o", "json").returncode, 0)
        (count,) = re.findall(r"(?m)^quarantine +warning +(\d+) records", self.world.run("doctor").stdout)
        self.assertIn(int(count), range(len(junk), len(quarantined()) + 1))

    def test_events_of_a_library_that_names_no_content_type_take_effect(self):
        """The package `cloudevents` sends no content type, or the one of the data, in both modes."""
        for form in (binary, structured):
            for more in ([], [("content-type", "application/json")]):
                with self.subTest(form=form.__name__, headers=more):
                    event = self.cluster.restart(1)
                    headers, value = form(event)
                    self.send(self.producer(), [each for each in headers if each[0] != "content-type"] + more, value)
                    self.wait_until_decided([event])

    @unittest.skipUnless("MUSTER_TEST_LIBRDKAFKA" in os.environ, "this release of librdkafka is the installed one")
    def test_the_program_runs_with_that_librdkafka(self):
        self.assertIn(f"librdkafka {os.environ['MUSTER_TEST_LIBRDKAFKA']}", self.world.run("doctor", check=False).stdout)

    def test_kcat_publishes_too(self):
        event = self.cluster.restart(1)
        headers, value = binary(event)
        options = [word for name, text in headers for word in ("-H", f"{name}={text}")]
        subprocess.run(["kcat", "-P", "-b", self.world.log.servers, "-t", self.topic, *options], input=value, text=True,
                       check=True, timeout=TIMEOUT)
        self.wait_until_decided([event])


@pytest.mark.step("kafka-topics", "kafka")
@pytest.mark.kafka
class TopicTests(KafkaCase):
    """Changed topics, and topics with other settings than those of Muster."""

    def test_a_manager_refuses_topics_that_it_cannot_rest_on(self):
        self.world.stop(self.world.managers[0])
        unsafe = [("journal", "retention.ms", "86400000", "-1"), ("journal", "cleanup.policy", "compact", "delete"),
                  ("events", "message.timestamp.type", "CreateTime", "LogAppendTime"),
                  ("requests", "unclean.leader.election.enable", "true", "false"),
                  ("members", "cleanup.policy", "delete", "compact")]
        for topic, name, bad, good in unsafe:
            self.put(topic, name, bad)
            self.wait_for_setting(topic, f"{name}={bad}")
            done = self.world.run("manager", check=False)
            self.assertNotEqual(done.returncode, 0)
            self.assertIn(f"the topic {topic} of the log", done.stderr)
            self.assertIn(f"{name}={bad}, and Muster needs {name}={good}", done.stderr)
            doctor = self.world.run("doctor", check=False)
            self.assertEqual(doctor.returncode, 3)
            self.assertRegex(doctor.stdout, f"(?m)^topics +failed +{topic} has {name}={bad}, wanted is {name}={good}: ")
            self.put(topic, name, good)
            self.wait_for_setting(topic, f"{name}={bad}", is_there=False)
        self.world.start()
        event = self.cluster.restart(1)
        self.send(self.producer(), *binary(event))
        self.wait_until_decided([event])

    def wait_for_setting(self, topic, setting, is_there=True):
        """Waits until the brokers have applied a change, and the problem is reported or gone."""
        wait_for(f"{topic}: {setting} is {is_there}",
                 lambda: (f"{topic} has {setting}" in self.world.run("doctor", check=False).stdout) == is_there)

    def test_a_prefix_that_differs_from_another_one_in_a_dot_only_is_refused_for_good(self):
        servers, prefix = self.world.log.servers, self.world.log.prefix
        self.world.run("topics", "create", "--log", f"kafka://{servers}/{prefix}.a")
        done = self.world.run("topics", "create", "--log", f"kafka://{servers}/{prefix}_a", check=False)
        self.assertIn("rejects the request: the topics could not be created", done.stderr)
        self.assertIn("collide", done.stderr)
        self.assertNotIn("try again", done.stderr)

    def test_fewer_input_partitions_are_refused_and_more_are_read(self):
        world = World(1, Kafka)
        self.addCleanup(world.__exit__, None)
        world.run("topics", "create", "--partitions", "2")

        def make(topic, partitions):
            """Creates the topic again with another number of partitions."""
            name = f"{world.log.prefix}.{topic}"
            for done in self.admin.delete_topics([name]).values():
                done.result(TIMEOUT)
            for done in self.admin.create_topics([NewTopic(
                    name, partitions, 1, config={"message.timestamp.type": "LogAppendTime", "retention.ms": "-1"})]).values():
                done.result(TIMEOUT)
            limit = time.monotonic() + TIMEOUT
            while (found := self.admin.list_topics(timeout=PATIENCE).topics.get(name)) is None or len(found.partitions) != partitions:
                self.assertLess(time.monotonic(), limit, f"{name} has not {partitions} partitions")

        for topic in ("events", "commands"):
            make(topic, 1)
            done = world.run("manager", check=False)
            self.assertNotEqual(done.returncode, 0)
            self.assertIn(f"the topic {topic} of the log", done.stderr)
            self.assertIn("1 partition, and Muster needs at least 2, as many as the journal has", done.stderr)
            make(topic, 2)
        # More partitions are also allowed if clients use their own partitioner.
        make("events", 4)
        found = world.run("topics", "check", check=False).stdout
        self.assertRegex(found, "events +advice +4 partitions +2, as many as the journal has")
        make("events", 3)
        world.start()
        world.wait_for_journal()
        world.found()
        event = world.clusters[0].restart(1)
        headers, value = binary(event)
        producer = self.producer()
        producer.produce(f"{world.log.prefix}.events", partition=2, key=b"any", value=value, headers=headers)
        self.assertEqual(producer.flush(TIMEOUT), 0)
        limit = time.monotonic() + TIMEOUT
        while event["id"] not in self.decided(world):
            self.assertLess(time.monotonic(), limit, "an event of the third partition is not decided")
            time.sleep(0.2)
        self.assertIn("3 partitions", (world.folder / "manager.txt").read_text())

    def test_a_journal_whose_start_was_deleted_is_refused_and_left_alone(self):
        self.wait_until_decided([{"id": f"c0-{number}"} for number in range(1, 5)])
        self.world.kill(self.world.managers[0])
        partition, offset, _ = self.world.audit().decisions[1]
        start = confluent_kafka.TopicPartition(f"{self.world.log.prefix}.journal", partition, offset)
        for done in self.admin.delete_records([start]).values():
            done.result(TIMEOUT)
        left = self.world.log.records("journal")
        for command in ("manager", "nodes"):
            done = self.world.run(command, check=False)
            self.assertEqual(done.returncode, 4, done.stdout + done.stderr)
            (error,) = (line for line in done.stderr.splitlines() if " notice " not in line)
            self.assertRegex(error, f"journal partition {partition} has no header .* its start is gone")
        self.assertEqual(self.world.log.records("journal"), left)

    def test_a_topic_that_is_deleted_ends_its_manager_with_a_sentence(self):
        worlds = {"events": self.world, "commands": World(1, Kafka), "members": World(1, Kafka)}
        for world in worlds.values():
            if world is not self.world:
                self.addCleanup(world.__exit__, None)
                world.start()
                world.wait_for_journal()
                world.found()
        names = [f"{world.log.prefix}.{topic}" for topic, world in worlds.items()]
        for done in self.admin.delete_topics(names).values():
            done.result(TIMEOUT)
        limit = time.monotonic() + TIMEOUT
        for topic, world in worlds.items():
            try:
                self.assertEqual(world.managers[0].wait(max(0, limit - time.monotonic())), 4)
            except subprocess.TimeoutExpired:
                self.fail(f"without {topic} the manager goes on: {self.said(world)[-2000:]}")
            self.assertRegex(self.said(world).splitlines()[-1],
                             f"the topic {topic} of the log .* was deleted while a manager worked on it")

    def said(self, world):
        """The output of the managers."""
        return (world.folder / "manager.txt").read_text()

    def agent(self):
        """Runs an agent for n5 with the disk of n5. The node has no service yet."""
        for name in ("n5", "hooks"):
            (self.world.folder / name).mkdir(mode=0o700, exist_ok=True)
        agent = subprocess.Popen(
            [MUSTER, "agent", "--cluster", self.cluster.name, "--node", "n5", "--data", self.world.folder / "n5",
             "--hooks", self.world.folder / "hooks"], stderr=subprocess.PIPE, text=True, env=self.world.environment)
        self.addCleanup(agent.communicate)
        self.addCleanup(agent.kill)
        return agent

    def store_of_agent(self):
        """The id of the store on the disk of n5, created by an agent."""
        mark, limit = self.world.folder / "n5/muster-node", time.monotonic() + TIMEOUT
        agent = self.agent()
        while not mark.exists():
            self.assertLess(time.monotonic(), limit, "the agent does not begin")
            time.sleep(0.05)
        agent.kill()
        return json.loads(mark.read_text().partition(" ")[2])["store"]

    def test_what_is_compacted_is_read_across_its_gaps(self):
        topics = ("members", "snapshots")
        for topic in topics:
            self.put(topic, "min.cleanable.dirty.ratio", "0.01")
            self.put(topic, "segment.ms", "200")

        def has_gaps(topic):
            """Whether a partition contains fewer records than were written."""
            kept = {}
            for _, partition, offset, *_ in self.world.log.records(topic):
                kept.setdefault(partition, []).append(offset)
            return any(offsets[-1] >= len(offsets) for offsets in kept.values())

        limit = time.monotonic() + TIMEOUT
        while not all(map(has_gaps, topics)):
            self.assertLess(time.monotonic(), limit, "nothing was compacted")
            event = self.cluster.restart(1)
            self.send(self.producer(), *binary(event))
            self.wait_until_decided([event])
        self.world.kill(self.world.managers[0])
        self.world.start()
        # A much later process of n5 runs elsewhere. The agent must read this record behind the gaps.
        event = self.cluster.up(2)
        event["data"] |= {"node": "n5", "store": self.store_of_agent(), "start": "100"}
        self.send(self.producer(), *binary(event))
        self.wait_until_decided([event])
        self.wait_until_members_are_the_nodes()
        nodes = json.loads(self.world.run("nodes", "-o", "json").stdout)["nodes"]
        self.assertEqual([node["start"] for node in nodes], [*map(str, self.cluster.starts), "100"])
        agent = self.agent()
        limit = threading.Timer(TIMEOUT, agent.kill)
        limit.start()
        self.addCleanup(limit.cancel)
        self.assertTrue(any("the cluster knows start 100" in line for line in agent.stderr))

    def test_the_members_topic_says_what_the_nodes_table_says(self):
        self.wait_until_decided([{"id": f"c0-{number}"} for number in range(1, 5)])
        self.wait_until_members_are_the_nodes()

    def wait_until_members_are_the_nodes(self):
        def row(node, status, leads):
            """A node as described by both: the names of the values differ."""
            return ([node[name] for name in ("membership", "role", "store", "start", status)],
                    {group["group"]: (group.get("role"), group[leads]) for group in node["groups"]})

        limit = time.monotonic() + TIMEOUT
        while True:
            view = {}
            for _, _, _, _, value in self.world.log.records("members"):
                if value:
                    member = json.loads(value)
                    view[member["node"]] = row(member, "liveness", "leader")
            table = {node["node"]: row(node, "status", "leads")
                     for node in json.loads(self.world.run("nodes", "-o", "json").stdout)["nodes"]}
            if view == table and len(view) >= 4:
                break
            self.assertLess(time.monotonic(), limit, f"{view}\n{table}")
            time.sleep(0.2)
